"""A daemon on a busy machine: it goes ahead of the services, and of all else."""

import contextlib
import os
import subprocess
import sys
import time
import unittest
from pathlib import Path

from harness.machines import now
from cluster.daemon.test_daemon import FAST, alone
from test_scripts import ScriptsCase

# It measures time: see test/side_by_side.py.
ALONE = True

BUSY = 60
SECONDS = 8

# These threads give the priority up, so that they cannot delay a lease.
BACKGROUND = ("koi-history", "koi-probe")


def may_go_ahead():
    """Whether this machine lets us have real-time priority."""
    child = "import os; os.sched_setscheduler(0, os.SCHED_RR, os.sched_param(1))"
    return subprocess.run([sys.executable, "-c", child], stderr=subprocess.DEVNULL).returncode == 0


class PriorityTest(ScriptsCase):
    def policies(self):
        """Of the other threads of the daemon and of its launcher; not of scripts, which are never ahead."""
        found = set()
        for pid in (self.machine.process.pid, self.launcher()):
            for task in os.listdir(f"/proc/{pid}/task"):
                with contextlib.suppress(ProcessLookupError, FileNotFoundError):  # it has just ended
                    policy = os.sched_getscheduler(int(task))
                    if Path(f"/proc/{pid}/task/{task}/comm").read_text().strip() not in BACKGROUND:
                        found.add(policy)
        return found

    def test_the_daemon_goes_ahead_and_says_where_it_may_not(self):
        before = self.machine.said().count("normal priority")
        self.foreground()
        allowed = may_go_ahead()
        self.assertEqual({os.SCHED_RR if allowed else os.SCHED_OTHER}, self.policies())
        self.assertEqual(before + (0 if allowed else 1), self.machine.said().count("normal priority"))

    @unittest.skipUnless(may_go_ahead(), "real-time priority is not allowed here")
    def test_the_launcher_stays_behind_the_daemon_with_all_that_it_begins(self):
        self.foreground()
        daemon, launcher = (os.sched_getparam(pid).sched_priority
                            for pid in (self.machine.process.pid, self.launcher()))
        self.assertLess(launcher, daemon)

    @unittest.skipUnless(may_go_ahead(), "real-time priority is not allowed here")
    def test_the_guards_are_ahead_of_the_daemon_and_their_children_are_not(self):
        self.foreground()
        guards = self.machine.helpers("guard")
        self.assertEqual(2, len(guards))
        for pid in guards:
            self.assertEqual(os.SCHED_RR | os.SCHED_RESET_ON_FORK, os.sched_getscheduler(pid))
            self.assertGreater(os.sched_getparam(pid).sched_priority,
                               os.sched_getparam(self.machine.process.pid).sched_priority)

    def test_it_does_not_when_it_shall_not(self):
        self.addCleanup(os.environ.pop, "KOI_PRIORITY")
        os.environ["KOI_PRIORITY"] = "normal"
        self.foreground()
        self.assertEqual({os.SCHED_OTHER}, self.policies())

    @unittest.skipUnless(may_go_ahead(), "real-time priority is not allowed here")
    def test_a_busy_machine_costs_no_lease(self):
        """Each in a session of its own, since the kernel shares the processors out by sessions."""
        self.machine.configure(alone(rest=FAST))
        self.foreground()
        self.eventually(lambda: (self.machine.sees() or {}).get("master") == "a", "it is master")
        begin = now()
        command = ["sh", "-c", "while :; do :; done"]
        busy = [subprocess.Popen(command, start_new_session=True) for _ in range(BUSY)]
        try:
            time.sleep(SECONDS)  # how long it is busy: nothing is awaited
        finally:
            for each in busy:
                each.kill()
                each.wait()
        self.assertEqual([], self.site.log.moves(begin))
