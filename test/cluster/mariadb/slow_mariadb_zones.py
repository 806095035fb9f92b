"""MariaDB in two zones with a witness in a third, under a writing client."""

from definition_case import DefinitionCase
from zone_scenarios import ZoneScenarios

from harness.mariadb_site import MariadbSite, definition, missing_for_mariadb

ALONE = True


class MariadbZonesTest(ZoneScenarios, DefinitionCase):
    missing = staticmethod(missing_for_mariadb)
    new_site = MariadbSite
    definition = staticmethod(definition)
