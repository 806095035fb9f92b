"""Classes of groups, with real daemons: what ends a group when its daemon, or its machine, does not.

The watchdog devices are plain files, and the guards are those of the tests' build: it takes any file for a
device, and "reboots" by writing another one.
"""

import os
import signal
import sys
import time
import unittest

from harness.case import ClusterCase
from harness.machines import now

from chaos import cgroups

SLOW = True

FAST = "time {\n  profile fast\n}\n"


class CrashOnlyTest(ClusterCase):
    rest = FAST + "group default {\n  class crash-only\n}\n"

    @classmethod
    def setUpClass(cls):
        root = cgroups.mounted()
        if root is None:
            raise unittest.SkipTest("no cgroup v2, which class crash-only needs")
        cls.cgroup = cgroups.Cgroup(root)
        cls.addClassCleanup(cls.cgroup.remove)
        super().setUpClass()

    @classmethod
    def build(cls):
        super().build()
        cls.site.environment["KOI_TEST_CGROUP"] = cls.cgroup.name
        for machine in cls.site.machines.values():
            machine.service("1-loop")

    def test_what_a_killed_daemon_leaves_is_killed_and_no_script_runs(self):
        master = self.settle()
        self.eventually(lambda: self.alive(master, 0), "its server works")
        begin = now()
        self.site[master].kill_daemon()
        successor = self.promoted(begin, other_than=master)
        self.eventually(lambda: self.alive(successor.node, successor.seconds), "another one works")
        last = self.alive(master, 0)[-1]
        self.assertLess(last.seconds, successor.seconds)
        self.assertEqual([], [line for line in self.site.log.moves(begin) if line.node == master])
        print(f"crash-only: killed, and promoted elsewhere after {1000 * (successor.seconds - begin):.0f} ms",
              file=sys.stderr)

    def alive(self, node, since):
        return [line for line in self.site.log.lines(since) if (line.word, line.node) == ("alive", node)]


class WatchdogTest(ClusterCase):
    """a and b have a device; c has none."""

    cluster = 'electors "a, b, c"'
    rest = "time {\n  profile watchdog\n}\nwatchdog {\n  device /run/koi/device\n}\n"

    @classmethod
    def build(cls):
        super().build()
        cls.site.use_tested_guards()
        for name in ("a", "b"):
            cls.device(name).touch()

    @classmethod
    def device(cls, name):
        return cls.site[name].folder / "run/device"

    def fed(self, name):
        """When it was last. Its size would not tell: the next guard writes from its beginning again."""
        return self.device(name).stat().st_mtime_ns

    def is_fed(self, name):
        before = self.fed(name)
        self.eventually(lambda: self.fed(name) > before, f"the device of {name} is fed")

    def test_only_who_feeds_a_device_is_master(self):
        self.assertIn(self.settle(), ("a", "b"))
        for name in ("a", "b"):
            self.is_fed(name)
        problems = [problem["text"] for problem in self.site["c"].status()["problems"]]
        self.assertTrue(any(text.startswith("never master: class watchdog") for text in problems), problems)
        refused = self.site["a"].koi("promote", "c")
        self.assertEqual(1, refused.returncode, refused.stdout)
        self.assertIn("cannot hold class watchdog", refused.stdout)

    def test_a_machine_on_which_all_stands_still_is_reset_before_another_is_master(self):
        master = self.settle()
        self.is_fed(master)
        begin = now()
        for pid in self.keepers(master):
            os.kill(pid, signal.SIGSTOP)
        self.starve(master, 1.0)
        reset = now()
        self.site[master].kill()  # as the device does
        successor = self.promoted(begin, other_than=master)
        self.assertGreater(successor.seconds, reset)
        print(f"watchdog: stood still, reset after {1000 * (reset - begin):.0f} ms, promoted elsewhere after"
              f" {1000 * (successor.seconds - begin):.0f} ms", file=sys.stderr)

    def test_the_device_is_fed_on_while_no_daemon_runs_and_when_the_next_begins(self):
        self.settle()
        self.site["b"].terminate()
        self.assertEqual(0, self.site["b"].exit_code())
        self.is_fed("b")
        gaps, last, since = [], self.fed("b"), now()
        self.site["b"].start()

        def is_fed_again():
            nonlocal last, since
            fed = self.fed("b") > last
            if fed:
                gaps.append(now() - since)
                last, since = self.fed("b"), now()
            return fed

        def answers():
            is_fed_again()
            return self.site["b"].ask("local", timeout=0.1)  # while we wait we do not see it fed

        self.eventually(answers, "the next daemon answers")
        is_fed_again()  # that may still have been the guards of before
        self.eventually(is_fed_again, "its guards feed")
        self.assertLess(max(gaps), 1.0, "the machine would have been reset")

    def keepers(self, name):
        """The pids of its daemon and its guards."""
        found = [self.site[name].process.pid, *self.site[name].helpers("guard")]
        self.assertEqual(3, len(found))
        return found

    def starve(self, name, seconds):
        """Returns when the device was not fed for so long."""
        last, since = self.fed(name), now()
        while now() - since < seconds:
            if self.fed(name) > last:
                last, since = self.fed(name), now()
            time.sleep(0.005)  # its own clock


class LastResortTest(ClusterCase):
    names = ("a",)
    cluster = "quorum 1"
    nodes = {"a": "runner true\n  last_resort reboot"}
    rest = FAST

    def test_the_usual_build_is_never_begun_with_it_here(self):
        with self.assertRaisesRegex(AssertionError, "would reboot"):
            self.site["a"].start()

    def test_what_cannot_be_demoted_for_certain_reboots_the_machine(self):
        self.site.use_tested_guards()
        self.settle()
        for action in ("demote", "stop"):
            self.site["a"].order(action, "fails")
        self.site["a"].kill_daemon()
        self.eventually((self.site["a"].folder / "run/rebooted").exists, "it reboots")
        self.site["a"].kill()
