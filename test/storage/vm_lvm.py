"""Two guests and a witness keep a volume group and its file system on an iSCSI disk.

A service on the master writes and syncs numbered files, and acknowledges each on the guest's console, which
the host keeps. The tests share one cluster, and run in the order of their names.
"""

import re
import time
import unittest

from harness import iscsi
from harness.guest_cluster import GuestCluster
from harness.guests import Site, each

SLOW = True

DEFINITION = """\
service files {
  template filesystem
  device /dev/data/files
  directory /srv/data
  status_timeout 2m
}
service volumes {
  template lvm
  volume_group data
  status_timeout 2m
}
service writer {
  type run
  priority 50
  command "/usr/bin/python3 /opt/writer.py"
}
"""

LOCAL_CONFIGURATION = """\
node { runner true }
cluster { password long-enough-secret }
service { folder /root/local/services }
group other { folder /root/local/other }
"""

WRITER = """\
import itertools, os, time
os.chdir("/srv/data")
folder = os.open(".", os.O_RDONLY)
with open("/dev/ttyS0", "w") as console:
    for number in itertools.count(1):
        name = f"{os.environ['KOI_EPOCH']}-{number}"
        with open(name, "w") as file:
            print(name, file=file, flush=True)
            os.fsync(file.fileno())
        os.fsync(folder)
        print(f"acknowledged {name};", file=console, flush=True)
        time.sleep(0.5)
"""


class LvmClusterTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.acknowledged = set()
        site = Site()
        cls.addClassCleanup(site.close)
        a, b, target = (site.add(name) for name in ("a", "b", "target"))
        device = target.add_disk("shared")
        cls.target = target
        cls.cluster = GuestCluster(site, a, b)
        cls.addClassCleanup(cls.cluster.close)
        site.power_on()
        iscsi.connect((a, b), target, device)
        each((a, b), lambda node: node.write("/opt/writer.py", WRITER))
        a.run(
            f"""vgcreate data {iscsi.DISK}
            lvcreate --name files --size 64M data
            mkfs.ext4 -q /dev/data/files
            vgchange -an data"""
        )
        cls.cluster.start(witness_leads=True)

    def written(self, node):
        """The files that it has acknowledged since its last boot."""
        names = re.findall(r"acknowledged (\S+);", node.console())
        self.acknowledged.update(names)
        return names

    def await_writes(self, node):
        before = len(self.written(node))
        self.cluster.wait(lambda: len(self.written(node)) >= before + 3, f"{node.name} writes")

    def active(self, node):
        return node.run("cat /sys/block/dm-*/dm/name 2>/dev/null || true").split()

    def assert_only_master(self, node):
        """It writes, has every file that was acknowledged, and the other node has no volume."""
        self.await_writes(node)
        other = self.cluster.other(node)
        self.written(other)
        if other.vm:
            self.assertEqual([], self.active(other))
        expected = {f"{name}:{name}" for name in self.acknowledged}
        self.assertEqual(set(), expected - set(node.run("cd /srv/data; grep -H . [0-9]*").split()))

    def test_0_local_services_are_added_one_by_one(self):
        node = self.cluster.nodes["a"]
        node.write("/root/local/koi.conf", LOCAL_CONFIGURATION, "600")
        add = "koi -f /root/local/koi.conf service add"
        self.assertIn("class fence or watchdog", node.run(f"{add} lvm data 2>&1"))
        node.run(f"{add} filesystem device=/dev/data/files directory=/srv/data")
        self.assertIn("already", node.run(f"! {add} lvm data --group other 2>&1"))

    def test_1_one_apply_adds_the_volume_group_and_its_mount(self):
        node = self.cluster.nodes["a"]
        self.cluster.settle()
        with self.assertRaisesRegex(AssertionError, "has no volume /dev/data/flies"):
            self.cluster.apply(DEFINITION.replace("/dev/data/files", "/dev/data/flies"))
        output = self.cluster.apply(DEFINITION)
        self.assertIn("until the first promotion", output)
        self.assert_only_master(self.cluster.settle())
        self.assertIn("may corrupt the volume group data", node.run("koi config check"))

    def test_2_a_planned_move_takes_along_what_was_changed_on_the_master(self):
        old = self.cluster.settle()
        new = self.cluster.other(old)
        old.run("lvcreate --name more --size 8M data; lvextend --size +16M data/files")
        old.run(f"resize2fs /dev/data/files; koi move default {new.name} --yes -t 10m --timeout 10m")
        self.assert_only_master(new)
        self.assertEqual(["data-files", "data-more"], sorted(self.active(new)))
        self.assertEqual(80 << 20, int(new.run("blockdev --getsize64 /dev/data/files")))

    def test_3_volumes_that_are_changed_by_hand_are_put_right_without_a_move(self):
        master = self.cluster.settle()
        standby = self.cluster.other(master)
        epoch = self.written(master)[-1].split("-")[0]
        standby.run("lvchange -ay data/more")
        master.run("lvchange -an data/more")
        self.cluster.wait(lambda: not self.active(standby), "the standby has deactivated it")
        master.until("test -b /dev/data/more")
        self.assert_only_master(self.cluster.settle())
        self.assertEqual(epoch, self.written(master)[-1].split("-")[0])

    def test_4_a_standby_activates_nothing_when_it_boots(self):
        master = self.cluster.settle()
        standby = self.cluster.other(master)
        # koinode would deactivate what the boot has activated.
        standby.run("systemctl disable koinode")
        self.written(standby)
        standby.reboot()
        standby.until(f"test -b {iscsi.DISK}")
        standby.run("udevadm settle --timeout 600")
        standby.until("journalctl -b -u lvm-activate-data | grep -q 'Deactivated successfully'")
        self.assertEqual([], self.active(standby))
        standby.run("systemctl enable --now koinode; sync")
        self.assertIs(master, self.cluster.settle())
        self.assert_only_master(master)

    def test_5_the_guards_of_a_killed_daemon_deactivate_the_volumes(self):
        old = self.cluster.settle()
        # Without a restart, only the guards can have done it.
        old.write("/run/systemd/system/koinode.service.d/stay-down.conf", "[Service]\nRestart=no\n")
        old.run("systemctl daemon-reload; systemctl kill --kill-whom=main --signal=KILL koinode")
        self.cluster.await_master(self.cluster.other(old))
        self.assert_only_master(self.cluster.other(old))
        old.run("systemctl start koinode")

    def test_6_a_stall_and_a_long_flush_at_a_move_are_no_failures(self):
        old = self.cluster.settle()
        new = self.cluster.other(old)
        self.target.pause()
        try:
            time.sleep(100)  # open-iscsi holds the I/O for 120 s
            self.assertIn("has not answered", str(self.cluster.status()))
        finally:
            self.target.resume()
        self.assertIs(old, self.cluster.settle())
        self.addCleanup(self.target.throttle_disk, "shared", 0)
        self.target.throttle_disk("shared", 256)
        # Short queues keep each request within the time-out of SCSI.
        old.run("cd /sys/block/sda; echo 2 >device/queue_depth; echo 128 >queue/max_sectors_kb")
        old.run("head -c 20M /dev/zero >/srv/data/cached")
        self.cluster.koi("move", "default", new.name)
        self.assert_only_master(new)
        self.assertEqual(20 << 20, int(new.run("stat -c %s /srv/data/cached")))
        self.assertNotIn("may still be promoted", old.run("journalctl -b -u koinode -o cat"))

    def test_7_a_power_loss_loses_no_acknowledged_file_and_leaves_nothing_for_fsck(self):
        old = self.cluster.settle()
        new = self.cluster.other(old)
        self.await_writes(old)
        old.power_off()
        self.cluster.await_master(new)
        self.assert_only_master(new)
        new.run("systemctl stop koinode")
        self.assertEqual([], self.active(new))
        new.run("vgck data; vgchange -ay data; e2fsck -f -n /dev/data/files")
