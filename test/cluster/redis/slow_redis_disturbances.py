"""Short disturbances cost Redis's clients no connection."""

import shutil
import unittest

from disturbance_scenarios import DisturbanceScenarios
from redis_cluster import KIND, RedisSite

from harness.case import ClusterCase, lacking

ALONE = True


class ThreeNodesTest(DisturbanceScenarios, ClusterCase):
    witnesses = ()

    @classmethod
    def setUpClass(cls):
        if reason := lacking() if shutil.which(f"{KIND}-server") else f"missing: {KIND}-server":
            raise unittest.SkipTest(reason)
        cls.site = RedisSite(cls.names, cls.witnesses)
        cls.addClassCleanup(cls.site.remove)

    def install(self):
        self.site.install("", services=False)
        self.site.apply_first(self.site.definition())

    def write(self, connection):
        connection.call("SADD", "written", next(self.rows))


class WitnessTest(ThreeNodesTest):
    witnesses = ("c",)
