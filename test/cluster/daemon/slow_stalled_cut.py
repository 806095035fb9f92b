"""A cut that waits for a disk says so in `koi status` and `koi failovers`."""

import json
import struct
import subprocess
import time

from harness import disks
from harness.case import LONG_LEASE, ClusterCase

SUSPENSION, NO_COMMANDS = 4096 + 256 + 248, 32  # of cell 1 in RUN_DIR/cells (guard/README.md)


class StalledCutTest(ClusterCase):
    rest = LONG_LEASE

    @classmethod
    def build(cls):
        disks.require()
        cls.site.use_cgroups()
        super().build()

    def has_no_commands(self, machine):
        (word,) = struct.unpack_from("=Q", (machine.folder / "run/cells").read_bytes(), SUSPENSION)
        return bool(word & NO_COMMANDS)

    def test_the_messages_name_the_disk(self):
        if self.site.cgroups is None:
            self.skipTest("no cgroup v2")
        master = self.site[self.settle()]
        other = self.site.others(master.name)[0]
        disk = self.enterContext(disks.new(self.site.folder / "image", self.site.folder / "disk", "16M"))
        self.assertTrue(self.has_no_commands(master))
        writer = f"while :; do echo >>{disk}/file; sleep 0.05; done"
        command = master.command("koi", "exec", "--if-master", "default", "--", "sh", "-c", writer)
        process = self.enterContext(subprocess.Popen(command, env=master.environment()))
        self.addCleanup(process.kill)
        self.eventually((disk / "file").exists, "the command runs")
        self.assertFalse(self.has_no_commands(master))

        with disks.frozen(disk):
            self.site.network.unplug(master.name, "lan")
            time.sleep(5)  # longer than lease_soft, and shorter than the electors wait
            self.site.network.heal()
            text = f"a process on {master.name} waits for a stalled disk"
            status = self.eventually(
                lambda: text in (said := other.koi("status").stdout) and said, "status names the disk"
            )
            self.assertNotIn("script", status)

        self.settle()
        (failover,) = self.eventually(
            lambda: [
                each
                for each in json.loads(other.koi("failovers", "-o", "json").stdout)["failovers"]
                if each["to"]
            ],
            "the failover is on record",
        )
        self.assertEqual(("disk-stalled", master.name), (failover["cause"], failover["from"]))
