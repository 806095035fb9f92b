"""PostgreSQL in two routed zones with a witness in a third, under a writing client."""

from definition_case import DefinitionCase
from zone_scenarios import ZoneScenarios, page

from harness.postgresql_site import missing_for_postgresql
from harness.zone_site import PostgresqlZones

ALONE = True


class PostgresqlZonesTest(ZoneScenarios, DefinitionCase):
    missing = staticmethod(missing_for_postgresql)
    new_site = PostgresqlZones
    heading = "PostgreSQL"

    def keys(self):
        return "template postgresql"

    def start_client(self):
        return page(self.heading)[2]
