"""Addresses, mounts and units that outlive their processes: how `koi-guard remove` ends them.

Each test has a network and mounts of its own, and a systemctl of its own: nothing here touches the machine's.
"""

import os
import shutil
import subprocess
import unittest

from harness import native
from case import EPOCH, FAR, SOON, GuardCase
from board import UNCONFIRMED, epoch_body, frame

ADDRESSES = "ip -o address show | grep -ow -e '10[.]9[.]9[.][0-9]*' -e 'fd00::9'"


class RemoveTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        if native.compiler() is None:
            raise unittest.SkipTest("no C compiler")
        if os.geteuid() != 0 or shutil.which("ip") is None:
            raise unittest.SkipTest("not root, or no ip: namespaces cannot be made")
        cls.binary = native.compiled(sanitized=False)

    def inside(self, *lines):
        """The lines that a shell says in namespaces of its own, where `remove` is koi-guard's."""
        text = "\n".join((f'remove() {{ "$0" remove "$1" 2>&1; echo "$1: $?"; }}', *lines))
        done = subprocess.run(["unshare", "-n", "-m", "/bin/sh", "-c", text, self.binary], text=True,
                              timeout=60, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, check=False)
        return done.stdout.splitlines()

    def test_an_address_is_removed_from_wherever_it_is_and_no_other(self):
        said = self.inside(
            "ip link add left type veth peer name right",
            "for each in 10.9.9.8/24@left 10.9.9.9/24@left 10.9.9.9/32@right fd00::9/64@left; do",
            "  ip address add ${each%@*} dev ${each#*@}", "done",
            "remove 10.9.9.9", "remove fd00::9", ADDRESSES)
        self.assertEqual(["10.9.9.9: 0", "fd00::9: 0", "10.9.9.8"], said)

    def test_the_address_lock_delays_a_removal_for_at_most_ten_naps(self):
        if shutil.which("strace") is None:
            self.skipTest("no strace")
        said = self.inside(
            "ip address add 10.9.9.9/32 dev lo",
            'flock /proc/self/ns/net strace -e flock "$0" remove 10.9.9.9 2>&1 | grep -c ^flock',
            ADDRESSES)
        self.assertIn(said, [[str(tries)] for tries in range(1, 12)])

    def test_what_is_not_there_is_gone(self):
        self.assertEqual(["10.9.9.9: 0", "fd00::9: 0", "/nowhere: 0", "/usr: 0"], self.inside(
            "remove 10.9.9.9", "remove fd00::9", "remove /nowhere", "remove /usr"))

    def test_whoever_may_not_remove_it_says_so(self):
        said = self.inside(
            "ip address add 10.9.9.9/32 dev lo",
            'setpriv --reuid 65534 --clear-groups "$0" remove 10.9.9.9 2>&1; echo $?', ADDRESSES)
        self.assertEqual(["cannot remove 10.9.9.9: Operation not permitted", "1", "10.9.9.9"], said)

    def test_a_mount_is_gone_only_when_nobody_can_write_to_it_any_more(self):
        said = self.inside(
            "mount -t tmpfs one /mnt", "mount -t tmpfs two /mnt",
            "cd /mnt", "remove /mnt", "cd /", "remove /mnt", "grep -c ' /mnt ' /proc/self/mountinfo")
        self.assertEqual(["cannot remove /mnt: Device or resource busy", "/mnt: 1", "/mnt: 0", "0"], said)

    def test_a_unit_is_stopped_by_systemctl_and_one_that_is_unknown_does_not_run(self):
        said = self.inside(
            "mount -t tmpfs programs /mnt", "PATH=/mnt:$PATH",
            "echo '#!/bin/sh' >/mnt/systemctl", """echo 'echo "$*"' >>/mnt/systemctl""",
            """echo 'case $3 in none*) exit 5 ;; bad*) exit 1 ;; esac' >>/mnt/systemctl""",
            "chmod 755 /mnt/systemctl",
            "remove good.service", "remove none.service", "remove bad.service")
        self.assertEqual([
            "stop -- good.service", "good.service: 0", "stop -- none.service", "none.service: 0",
            "stop -- bad.service", "bad.service: 1"], said)


class CutTest(GuardCase):
    def test_a_cut_removes_leftovers_in_their_order_before_anything_is_demoted(self):
        self.begin()
        late = self.order("L", "mount", service=8, rank=2)
        first = self.order("L", "address", service=9, rank=0)
        self.arm(*self.service(), late, first, soft=FAR, hard=FAR, cut=2 * FAR)
        self.send("guard0", frame("C", 1, epoch_body(EPOCH)))
        self.confirmed()
        self.assertEqual(["address", "mount", "demote", "stop"], self.names())

    def test_what_was_in_use_is_removed_again_before_a_stop_that_may_take_long(self):
        self.begin()
        busy = self.order("L", "address", "test -e used || { touch used; exit 1; }", service=9, rank=0)
        self.arm(*self.service(), busy, soft=FAR, hard=FAR, cut=2 * FAR)
        self.send("guard0", frame("C", 1, epoch_body(EPOCH)))
        self.confirmed()
        self.assertEqual(["address", "demote", "address", "stop"], self.names())

    def test_what_only_a_stop_sets_free_is_removed_after_it(self):
        self.begin()
        busy = self.order("L", "mount", "test -e stopped", service=9, rank=0)
        self.arm(*self.service(stop="touch stopped"), busy, soft=FAR, hard=FAR, cut=2 * FAR)
        self.send("guard0", frame("C", 1, epoch_body(EPOCH)))
        self.confirmed()
        self.assertEqual(["mount", "demote", "mount", "stop", "mount"], self.names())

    def test_a_removal_that_outlasts_the_cut_is_not_killed_and_later_ones_begin(self):
        self.begin()
        slow = self.order("L", "address", "until [ -e free ]; do sleep 0.01; done", service=8, millis=600_000)
        unit = self.order("L", "unit", 'test -n "$KOI_CUT_MS" && touch killed', service=9, rank=1)
        self.arm(*self.service(), slow, unit, cut=SOON, retry=SOON)
        self.eventually(lambda: self.cell.get("phase") == UNCONFIRMED, "the cut is over")
        self.eventually((self.folder / "killed").exists, "the next removal runs")
        self.assertEqual(1, self.names().count("address"))
        (self.folder / "free").touch()
        self.confirmed()


class CutWithoutCgroupsTest(CutTest):
    cgroup = "off"


if __name__ == "__main__":
    unittest.main()
