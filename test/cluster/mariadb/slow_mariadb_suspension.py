"""A suspended MariaDB keeps its connections and its synchronous standby."""

import unittest

from suspension_scenarios import SuspensionScenarios

from harness.case import ClusterCase
from harness.mariadb_site import MariadbSite, missing_for_mariadb


class SuspensionTest(SuspensionScenarios, ClusterCase):
    @classmethod
    def setUpClass(cls):
        if reason := missing_for_mariadb():
            raise unittest.SkipTest(reason)
        cls.site = MariadbSite(cls.names, ("c",))
        cls.addClassCleanup(cls.site.remove)
