"""PostgreSQL in two zones with a witness in a third, under a writing client."""

from definition_case import DefinitionCase
from zone_scenarios import ZoneScenarios

from harness.mariadb_site import ADDRESS
from harness.postgresql_site import PostgresqlSite, missing_for_postgresql

ALONE = True


class PostgresqlZonesTest(ZoneScenarios, DefinitionCase):
    missing = staticmethod(missing_for_postgresql)
    new_site = PostgresqlSite

    def definition(self, key=""):
        return f"service postgresql {{\n  template postgresql\n  {key}\n}}\n{ADDRESS}"
