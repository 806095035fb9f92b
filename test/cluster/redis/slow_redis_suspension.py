"""A suspended Redis keeps its connections and its replica."""

import shutil
import time
import unittest

from redis_cluster import KIND, RedisSite
from suspension_scenarios import TIMES, SuspensionScenarios

from harness.case import ClusterCase, lacking


class SuspensionTest(SuspensionScenarios, ClusterCase):
    @classmethod
    def setUpClass(cls):
        if reason := lacking() if shutil.which(f"{KIND}-server") else f"missing: {KIND}-server":
            raise unittest.SkipTest(reason)
        cls.site = RedisSite(cls.names, ())  # Its writer needs a replica after a failover too.
        cls.addClassCleanup(cls.site.remove)

    def install(self):
        self.site.install(TIMES, services=False)
        self.site.apply_first(self.site.definition())

    def use_connection(self):
        self.connection.call("PING")

    def test_a_master_that_is_killed_after_a_long_outage_loses_no_confirmed_write(self):
        for name in self.site.machines:
            self.site.network.mute(name, "lan")
        self.await_suspended()
        time.sleep(30)  # the least that a suspension lasts
        self.eventually(
            lambda: "is suspended" not in str(self.site[self.name].ask("local", group="default")),
            "the master is killed",
        )
        self.site.network.heal()
        self.site.await_writes()
        self.assertRaises(OSError, self.use_connection)
        self.site.await_replicating()
        self.assertEqual([], self.site.lost_rows())
