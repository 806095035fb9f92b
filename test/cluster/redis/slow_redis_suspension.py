"""A suspended Redis keeps its connections and its replica."""

import shutil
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
