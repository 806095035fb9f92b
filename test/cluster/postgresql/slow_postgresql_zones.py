"""PostgreSQL in three routed zones, under a writing client."""

from definition_case import DefinitionCase
from zone_scenarios import StartPage, ZoneScenarios, page

from harness.postgresql_site import missing_for_postgresql
from harness.zone_site import TWO_AND_A_WITNESS, PostgresqlZones

ALONE = True


class Postgresql:
    missing = staticmethod(missing_for_postgresql)
    heading = "PostgreSQL"

    def keys(self):
        return "template postgresql"

    def start_client(self):
        return page(self.heading)[2]


class PostgresqlZonesTest(Postgresql, ZoneScenarios, DefinitionCase):
    new_site = PostgresqlZones


class DataInThreeZonesTest(Postgresql, StartPage, DefinitionCase):
    names = ("a", "c", "e")

    @classmethod
    def new_site(cls):
        return PostgresqlZones({name: TWO_AND_A_WITNESS[name] for name in cls.names}, witnesses=())

    def start_client(self):
        return super().start_client().replace("10.9.1.2,10.9.2.1,10.9.2.2", "10.9.2.1,10.9.3.1")

    def test_each_zone_loses_its_power_and_no_row_is_lost(self):
        first = self.primary
        self.survive("the master's zone", [first])
        for name in sorted(set(self.names) - {first}):
            self.survive(f"the zone of {name}", [name])
