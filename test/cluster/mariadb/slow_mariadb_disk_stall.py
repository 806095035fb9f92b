"""MariaDB stays master while its disk stalls."""

import unittest

from disk_stall_scenarios import DiskStallScenarios

from harness.case import ClusterCase
from harness.mariadb_site import MariadbSite, missing_for_mariadb


class DiskStallTest(DiskStallScenarios, ClusterCase):
    folders = ("mariadb/lib",)

    @classmethod
    def setUpClass(cls):
        if reason := missing_for_mariadb():
            raise unittest.SkipTest(reason)
        cls.site = MariadbSite(cls.names, ("c",))
        cls.addClassCleanup(cls.site.remove)

    def server_pid(self, name):
        return int((self.site.data(name) / ".koi/pid").read_text().split()[0])
