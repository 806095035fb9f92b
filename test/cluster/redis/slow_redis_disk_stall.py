"""Redis stays master while its disk stalls."""

import re
import shutil
import unittest

from redis_cluster import KIND, RedisSite
from disk_stall_scenarios import DiskStallScenarios

from harness.case import LONG_LEASE, ClusterCase, lacking


class DiskStallTest(DiskStallScenarios, ClusterCase):
    folders = ("redis",)

    @classmethod
    def setUpClass(cls):
        if reason := lacking() if shutil.which(f"{KIND}-server") else f"missing: {KIND}-server":
            raise unittest.SkipTest(reason)
        cls.site = RedisSite(cls.names, ())  # Its writer needs a replica after a failover too.
        cls.addClassCleanup(cls.site.remove)
        cls.site.folder.chmod(0o755)
        for name in cls.site.data_nodes:
            cls.site.data(name).mkdir(mode=0o700)
            shutil.chown(cls.site.data(name), "nobody")

    def install(self):
        self.site.install(LONG_LEASE, services=False)
        file = self.site.folder / "cluster.conf"
        file.write_text(self.site.definition())
        self.site.execute("a", "koi", "status", "--wait", "90s")
        self.site.execute("a", "koi", "apply", str(file), "--yes")

    def use_connection(self, connection):
        connection.call("PING")

    def server_pid(self, name):
        return int(re.search(r"process_id:(\d+)", self.site.admin(name, "INFO", "server"))[1])
