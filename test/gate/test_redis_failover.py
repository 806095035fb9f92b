"""Redis on three nodes survives a lost master."""

import shutil
import unittest

from redis_cluster import KIND, RedisSite

from harness.case import LONG_LEASE, ClusterCase, lacking


class FailoverTest(ClusterCase):
    @classmethod
    def setUpClass(cls):
        if reason := lacking() if shutil.which(f"{KIND}-server") else f"missing: {KIND}-server":
            raise unittest.SkipTest(reason)
        cls.site = RedisSite(cls.names, ())
        cls.addClassCleanup(cls.site.remove)

    def test_no_confirmed_write_is_lost_with_the_master(self):
        self.site.install(LONG_LEASE, services=False)
        self.site.apply_first(self.site.definition())
        master = self.site.await_replicating()
        self.site.start_writer(pause=0.05, timeout=3)
        self.site.power_off(master)
        self.site.await_writes()
        self.assertEqual([], self.site.lost_rows())
        self.assertNotEqual(master, self.eventually(lambda: self.site.settled_but(master), "they agree"))
