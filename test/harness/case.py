"""What the tests share: a site for each class, the judge after each test, and how they wait."""

import os
import re
import shutil
import signal
import unittest

from harness.machines import PASSWORD, Site, demo, now, only_late
from harness.scripts_log import epochs_that_do_not_grow, overlaps, tenures
from harness.tiers import SLOW_TIER, also_quick, slow  # noqa: F401 (for the modules)

# Bounded, not awaited: how long something that has to happen may take on a machine that does much else.
PATIENCE = 40.0 if SLOW_TIER else 90.0

# Between two looks. What is measured stands in the scripts' log; to look a hundred times a second, as one
# does for that, takes a quarter of what the daemons of two modules have to run on.
PAUSE = 0.05 if SLOW_TIER else 0.15

# For who asserts that nothing moves, and is not about times. Beside another module, and without real-time
# priority, a daemon may stand still for the quarter of a second that rightly ends a lease of profile fast.
STEADY = "time {\n  profile fast\n  heartbeat_interval 100ms\n  lease_soft 1500ms\n  lease_hard 1700ms\n}\n"

# For the modules of bin/test: a daemon may stand still for a second, and neither lease nor leader changes.
# Guards that are late by half of guard_budget move the master, so the budget is long too.
LONG_LEASE = """\
time {
  profile fast
  heartbeat_interval 250ms
  election_timeout 1500ms
  renew_interval 500ms
  lease_soft 4s
  lease_hard 6s
  guard_budget 4s
}
"""


def timing(short=""):
    """The `time` section for tests of both tiers: this one in the slow tier, else a lease of 10 s.

    These tests assert who is master, so no lease may lapse while other modules start their daemons.
    """
    longer = LONG_LEASE.replace("lease_soft 4s", "lease_soft 8s").replace("lease_hard 6s", "lease_hard 10s")
    return short if SLOW_TIER else longer


def interrupted(number, _frame):
    # Not SystemExit: unittest would take that for a test's failure and go on with the next one.
    raise KeyboardInterrupt(signal.Signals(number).name)


for ending in (signal.SIGTERM, signal.SIGHUP):
    signal.signal(ending, interrupted)


def lacking():
    """Why these tests cannot run here; None if they can."""
    if os.geteuid() != 0:
        return "not root: network namespaces cannot be made"
    missing = [name for name in ("ip", "nft", "unshare", "ping") if shutil.which(name) is None]
    return f"missing: {', '.join(missing)}" if missing else None


def configuration(transport, node="runner true", cluster="quorum 2", rest=""):
    return f"""\
node {{
  {node}
}}
cluster {{
  {cluster}
  password "{PASSWORD}"
  transport "{transport}"
}}
{rest}
"""


class ClusterCase(unittest.TestCase):
    """A site with machines a, b and c on one switch; `build` says otherwise."""

    names = ("a", "b", "c")
    nodes = {}
    cluster = "quorum 2"
    rest = ""

    @classmethod
    def setUpClass(cls):
        reason = lacking()
        if reason is not None:
            raise unittest.SkipTest(reason)
        cls.site = Site(cls.names)
        cls.addClassCleanup(cls.site.remove)
        cls.build()

    @classmethod
    def build(cls):
        addresses = {name: f"10.9.0.{number}" for number, name in enumerate(cls.names, 1)}
        for name, address in addresses.items():
            cls.site.network.connect(name, "lan", address + "/24")
            cls.site[name].configure(configuration(
                ", ".join(addresses.values()), cls.nodes.get(name, "runner true"), cls.cluster, cls.rest))
            cls.site[name].service("1-witness")

    def failure_logs(self):
        """Shown with a failure, by conftest.py."""
        return self.site.complaints() if hasattr(self, "site") else ""

    def tearDown(self):
        self.judge()

    def judge(self):
        self.assertEqual([], overlaps(self.site.log.lines()), "two masters by the scripts' log")
        self.assertEqual([], epochs_that_do_not_grow(self.site.log.lines()))

    def eventually(self, condition, what, seconds=PATIENCE):
        """The condition's first true value; a daemon that ends meanwhile ends the waiting."""
        running = self.site.running()

        def ended():
            return next((machine.name for machine in running if machine.ended()), None)

        found = None

        def over():
            nonlocal found
            found = condition()
            return found or ended()

        try:
            demo.await_that(over, seconds, what, PAUSE)
        except demo.Failure as failure:
            raise self.failureException(str(failure)) from None
        return found or self.fail(f"{ended()} ended while we waited until {what}")

    def settle(self):
        """All machines run, connected and well. Returns the master's name."""
        self.site.network.heal()
        self.site.start()
        return self.eventually(self.site.settled, "all machines are well", PATIENCE + demo.LATENESS_IS_TOLD)

    def settle_with(self, master_leads):
        """The same, and the master leads or does not, as wanted. Returns its name and the leader's."""
        while True:
            master, leader = self.settle(), self.leads()
            if (master == leader) == master_leads:
                return master, leader
            other = leader if master_leads else next(n for n in self.site.machines if n != leader)
            self.eventually(lambda m=master, o=other: self.site[m].koi("promote", o).returncode == 0,
                            f"{other} is ready, and promoted")

    def leads(self):
        return self.eventually(lambda: (self.site.running()[0].status() or {}).get("leader"), "one leads")

    def obeyed(self, machine, *words):
        done = machine.koi(*words)
        if (words[0], done.returncode) == ("status", 4) and not SLOW_TIER and only_late(machine.status()):
            return done.stdout
        self.assertEqual(0, done.returncode, f"koi {' '.join(words)} on {machine.name}: {done.stdout}")
        return done.stdout

    def promoted(self, since, other_than=None):
        """The first promotion that began since then elsewhere: its line in the log."""
        return self.eventually(
            lambda: next((line for line in self.site.log.lines(since) if line.word == "begin"
                          and line.action == "promote" and line.node != other_than), None),
            "another node is promoted")

    def assert_nothing_moves(self, since, seconds):
        """No script promotes, demotes or stops; that takes a time, since nothing happens to be awaited."""
        end = now() + seconds
        while now() < end:
            self.assertEqual([], self.site.log.moves(since))
            try:
                left = min(0.5, max(0, end - now()))
                demo.await_that(lambda: self.site.log.moves(since), left, "a move", PAUSE)
            except demo.Failure:
                pass  # as it should be
        self.assertEqual([], self.site.log.moves(since))

    def assert_in_time(self, seconds, bound):
        """Only the slow tier asserts latency: the quick one must pass on any machine."""
        if SLOW_TIER:
            self.assertLess(seconds, bound)

    def assert_proof(self, machine, words):
        """How the epoch before the present one ended, as `koi failures` and `koi events` tell it."""
        epoch = tenures(self.site.log.lines())[-2].epoch
        for command in ("failures", "events"):
            texts = self.obeyed(machine, command, "-o", "json").split('"')
            about = [text for text in texts if re.search(rf"epoch {epoch}\b", text)]
            self.assertIn(words, "\n".join(about), command)

    def promises(self, machine):
        """What `koi config check` prints, in seconds."""
        text = self.obeyed(machine, "config", "check")
        patterns = {
            "silent": r"a node falls silent: .* within ",
            "led": r"it also led: within ",
            "soft": r"its holder demotes after ",
            "wait": r"the next holder waits ",
        }
        found = {}
        for name, pattern in patterns.items():
            match = re.search(pattern + r"(\d+)(ms|s)\b", text)
            self.assertIsNotNone(match, f"{pattern} is not in:\n{text}")
            found[name] = int(match[1]) / (1000 if match[2] == "ms" else 1)
        return found
