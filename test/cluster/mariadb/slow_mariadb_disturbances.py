"""Short disturbances cost MariaDB's clients no connection."""

import unittest

from disturbance_scenarios import DisturbanceScenarios, LongPauseScenarios

from harness.case import ClusterCase
from harness.mariadb_site import MariadbSite, missing_for_mariadb

ALONE = True


class ThreeNodesTest(DisturbanceScenarios, ClusterCase):
    witnesses = ()

    @classmethod
    def setUpClass(cls):
        if reason := missing_for_mariadb():
            raise unittest.SkipTest(reason)
        cls.site = MariadbSite(cls.names, cls.witnesses)
        cls.addClassCleanup(cls.site.remove)


class WitnessTest(ThreeNodesTest):
    witnesses = ("c",)


class LongPauseTest(LongPauseScenarios, ThreeNodesTest):
    pass
