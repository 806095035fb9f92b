"""Two guests and a witness keep a file system on an iSCSI disk, fenced by SCSI reservations.

A service on the master writes and syncs numbered files, and acknowledges each on the guest's console,
which the host keeps. The tests share one cluster, and each leaves it well.
"""

import hashlib
import re
import unittest

from harness import iscsi
from harness.guest_cluster import GuestCluster
from harness.guests import Site

SLOW = True

DIRECTORY = "/srv/data"

# In koi.conf from the start: a new class restarts every node, which ends a `koi apply` that runs on w.
SETTINGS = f"""\
fence {{
  timeout 2m
  defaults {{
    agent fence_scsi
    devices {iscsi.DISK}
  }}
  node a {{ }}
  node b {{ }}
}}
group default {{ class fence }}
"""

DEFINITION = f"""\
group default {{
  class fence
  service data {{
    template filesystem
    device {iscsi.DISK}
    directory {DIRECTORY}
    status_interval 30s
    status_timeout 3m
  }}
  service writer {{
    type run
    priority 50
    command "/usr/bin/python3 /opt/writer.py"
  }}
}}
"""

# It keeps unsynced data too, which a resumed kernel tries to write.
WRITER = f"""\
import itertools, os, time
os.chdir("{DIRECTORY}")
folder = os.open(".", os.O_RDONLY)
epoch = os.environ["KOI_EPOCH"]
with open("/dev/ttyS0", "w") as console:
    for number in itertools.count(1):
        name = f"{{epoch}}-{{number}}"
        with open(name, "w") as file:
            print(name, file=file, flush=True)
            os.fsync(file.fileno())
        os.fsync(folder)
        with open("unsynced", "a") as file:
            print(name, file=file)
        print(f"acknowledged {{name}};", file=console, flush=True)
        time.sleep(0.5)
"""

site = cluster = target = None
acknowledged = set()


def setUpModule():
    global site, cluster, target
    site = Site()
    unittest.addModuleCleanup(site.close)
    a, b, target = (site.add(name) for name in ("a", "b", "target"))
    device = target.add_disk("shared")
    cluster = GuestCluster(site, a, b, settings=SETTINGS)
    unittest.addModuleCleanup(cluster.close)
    site.power_on()
    iscsi.connect([a, b], target, device)
    a.run(f"mkfs.ext4 -q -E lazy_itable_init=0,lazy_journal_init=0 {iscsi.DISK}")
    for node in a, b:
        node.write("/opt/writer.py", WRITER)
    cluster.start()
    cluster.settle()
    cluster.apply(DEFINITION)


def written(node):
    """The files that it has acknowledged since its last boot."""
    names = re.findall(r"acknowledged (\S+);", node.console())
    acknowledged.update(names)
    return names


def await_writes(node):
    before = len(written(node))
    cluster.wait(lambda: len(written(node)) >= before + 3, f"{node.name} writes")


def is_mounted(node):
    return node.attempt(f"findmnt {DIRECTORY}")[0] == 0


def journal(node):
    return node.run("journalctl -b -u koinode -o cat --no-pager; cat /var/log/koi/*.log 2>/dev/null || true")


def fences(node, of):
    return len(re.findall(rf"removing key \w+ of {of.name} from", journal(node)))


def digest():
    return hashlib.sha256(target.disks["shared"].read_bytes()).hexdigest()


def power_cycle(node):
    node.power_off()
    written(node)
    node.power_on()


class ScsiFenceTest(unittest.TestCase):
    def setUp(self):
        self.old = cluster.settle()
        self.new = cluster.other(self.old)
        await_writes(self.old)

    def tearDown(self):
        """Nothing that was acknowledged is lost, and only the master has the disk mounted."""
        node = cluster.settle()
        await_writes(node)
        self.assertFalse(is_mounted(cluster.other(node)))
        written(cluster.other(node))
        expected = {f"{name}:{name}" for name in acknowledged}
        found = set(node.run(f"cd {DIRECTORY}; grep -H . [0-9]*").split())
        self.assertEqual(set(), expected - found)

    def await_fenced_failover(self, fault):
        before = fences(self.new, self.old)
        fault()
        cluster.await_master(self.new)
        await_writes(self.new)
        self.assertGreater(fences(self.new, self.old), before)

    def test_1_no_write_of_a_resumed_master_reaches_the_disk_and_it_can_be_master_again(self):
        self.await_fenced_failover(self.old.pause)
        # With no master, any change of the disk is the resumed guest's.
        cluster.koi("demote")
        self.assertFalse(is_mounted(self.new))
        before, count = digest(), len(written(self.old))
        self.old.resume()
        self.old.until(f"sync; ! findmnt {DIRECTORY}")
        self.old.until("dmesg | grep -i 'reservation conflict error.*WRITE'")
        self.old.until(f"sg_persist -n -y -k {iscsi.DISK} | grep '2 registered'")
        self.old.run("sync")
        self.assertEqual(before, digest())
        # The one that was synced before the pause may be acknowledged after it.
        self.assertLessEqual(len(written(self.old)), count + 1)
        cluster.wait(lambda: cluster.witness.koi("promote", self.old.name).returncode == 0, "it is promoted")
        await_writes(self.old)

    def test_2_power_loss(self):
        self.await_fenced_failover(self.old.power_off)
        power_cycle(self.old)

    def test_3_a_cut_from_the_nodes_and_the_disk(self):
        self.await_fenced_failover(self.old.cut)
        count = len(written(self.old))
        site.network.heal()
        self.old.until(f"! findmnt {DIRECTORY}")
        self.assertLessEqual(len(written(self.old)), count + 1)

    def test_4_a_killed_daemon_is_demoted_by_its_guards(self):
        epoch = written(self.old)[-1].split("-")[0]
        self.old.run("systemctl kill --kill-whom=main --signal=KILL koinode")

        def has_new_epoch():
            node = cluster.master()
            return node and any(int(name.split("-")[0]) > int(epoch) for name in written(node))

        cluster.wait(has_new_epoch, "a new master writes")

    def test_5_a_planned_move_needs_no_fence(self):
        before = [fences(node, self.old) for node in cluster.nodes.values()]
        cluster.koi("move", "default", self.new.name)
        self.assertFalse(is_mounted(self.old))
        await_writes(self.new)
        self.assertEqual(before, [fences(node, self.old) for node in cluster.nodes.values()])

    def test_6_a_master_whose_key_is_removed_gives_up_and_registers_again(self):
        keys = {
            node: re.search(r"Key (\w+) is registered", journal(node))[1] for node in cluster.nodes.values()
        }
        preempt = f"--out --preempt-abort --prout-type=5 -K {keys[self.new]} -S {keys[self.old]}"
        self.new.until(f"sg_persist -n {preempt} {iscsi.DISK}")
        cluster.await_master(self.new)

    def test_7_a_rebooted_master_fences_its_earlier_self_while_the_other_is_off(self):
        self.new.power_off()
        power_cycle(self.old)
        await_writes(self.old)
        self.assertGreater(fences(self.old, self.old), 0)
        power_cycle(self.new)

    def test_8_fsck_finds_nothing(self):
        cluster.koi("demote")
        self.new.run(f"blockdev --flushbufs {iscsi.DISK}; e2fsck -f -n {iscsi.DISK}")
        cluster.koi("promote", self.new.name)
