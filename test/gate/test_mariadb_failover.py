"""MariaDB on two data nodes and a witness survives a lost master."""

import unittest

from harness.case import LONG_LEASE, ClusterCase
from harness.mariadb_site import MariadbSite, definition, missing_for_mariadb


class FailoverTest(ClusterCase):
    @classmethod
    def setUpClass(cls):
        if reason := missing_for_mariadb():
            raise unittest.SkipTest(reason)
        cls.site = MariadbSite(cls.names, ("c",))
        cls.addClassCleanup(cls.site.remove)

    def test_no_acknowledged_row_is_lost_with_the_master(self):
        self.site.install(LONG_LEASE, services=False)
        self.site.apply_first(definition())
        master = self.site.await_replicating()
        self.site.create_application(master)
        self.site.start_writer(pause=0.05, timeout=3)
        self.site.power_off(master)
        self.site.await_writes()
        self.assertEqual([], self.site.lost_rows())
        self.assertNotEqual(master, self.eventually(lambda: self.site.settled_but(master), "they agree"))
