"""koi exec: a command runs only on the master, as its caller would run it, and ends before the next one."""

import os
import signal
import subprocess
import unittest

from chaos import cgroups
from harness.case import LONG_LEASE, PATIENCE, ClusterCase, slow
from harness.machines import ROOT

EXEC = ("exec", "--if-master", "default", "--")
NOBODY = 65534

# Each promotion notes whether a process of the command still holds the lock. A file holds back a demotion.
PROBE = """\
#!/bin/sh
cd "$KOI_DEMO" || exit 1
case $1 in
  promote) if flock -n lock true; then echo free; else echo held; fi >"promoted.$KOI_EPOCH" ;;
  demote) while [ -e gate ]; do touch at-gate; sleep 0.05; done ;;
esac
"""

# Its child leaves the session, clears its environment and ignores SIGTERM.
HOLDER = """\
exec 9>"$KOI_DEMO/lock"
flock 9
trap '' TERM
setsid env -i sleep 300 >/dev/null 2>&1 &
echo running
exec sleep 300
"""


class ExecTest(ClusterCase):
    rest = LONG_LEASE

    @classmethod
    def setUpClass(cls):
        root = cgroups.mounted()
        if root is None or os.geteuid() != 0:
            raise unittest.SkipTest("koi exec needs root and cgroup v2")
        cls.cgroup = cgroups.Cgroup(root)
        cls.addClassCleanup(cls.cgroup.remove)
        super().setUpClass()

    @classmethod
    def build(cls):
        super().build()
        cls.site.environment["KOI_TEST_CGROUP"] = cls.cgroup.name
        for machine in cls.site.machines.values():
            probe = machine.folder / "etc/services/2-probe"
            probe.write_text(PROBE, encoding="ascii")
            probe.chmod(0o755)

    def master(self):
        machine = self.site[self.settle()]
        self.eventually(lambda: self.epoch(machine), "it is promoted")
        return machine

    def epoch(self, machine):
        return machine.ask("local", group="default")["local"]["lease"]["promotedEpoch"]

    def start(self, machine, *words, **options):
        options = {"env": machine.environment(), "stdin": subprocess.DEVNULL, **options}
        process = subprocess.Popen(
            machine.command("koi", *words),
            stdout=subprocess.PIPE,
            stderr=subprocess.PIPE,
            text=True,
            **options,
        )
        self.enterContext(process)
        self.addCleanup(process.kill)
        return process

    def assert_ended_before_next_promotion(self, epoch):
        def later():
            files = self.site.folder.glob("promoted.*")
            return "".join(file.read_text() for file in files if int(file.suffix[1:]) > epoch)

        self.assertEqual({"free"}, set(self.eventually(later, "another node is promoted").split()))

    def test_the_command_keeps_what_its_caller_has_and_runs_nowhere_else(self):
        master = self.master()
        environment = {name: value for name, value in master.environment().items() if name[:3] != "LC_"}
        environment.update(LANG="C", root="the caller's")
        script = 'cat; pwd; echo "$KOI_GROUP $KOI_NODE $KOI_EPOCH $root ${LC_ALL-}${LC_CTYPE-}$0"; exit 7'
        # Without --, picocli reads the line.
        words = (*EXEC[:-1], "sh", "-c", script, "@koi.conf")
        process = self.start(master, *words, stdin=subprocess.PIPE, env=environment, cwd=master.conf.parent)
        told = f"default {master.name} {self.epoch(master)} the caller's @koi.conf"
        self.assertEqual(
            (f"input\n{master.conf.parent}\n{told}\n", ""), process.communicate("input\n", PATIENCE)
        )
        self.assertEqual(7, process.returncode)

        standby = self.site.others(master.name)[0].koi(*EXEC, "echo", "ran")
        self.assertEqual(75, standby.returncode)
        self.assertRegex(
            standby.stdout, r"\Akoi exec: not started: default is not promoted on this node.*\n\Z"
        )
        self.assertEqual(127, master.koi(*EXEC, "no-such-program").returncode)
        self.assertEqual(1, master.koi("exec", "--if-master", "typo", "--", "true").returncode)

    def test_sigterm_reaches_the_command(self):
        script = "trap 'exit 9' TERM; echo running; while :; do sleep 0.05; done"
        process = self.start(self.master(), *EXEC, "sh", "-c", script)
        self.assertEqual("running\n", process.stdout.readline())
        process.send_signal(signal.SIGTERM)
        self.assertEqual(9, process.wait(PATIENCE))

    @slow
    def test_a_cgroup_that_it_makes_belongs_to_the_daemons_user(self):
        master = self.master()
        group = next((cgroups.mounted() / self.cgroup.name / master.name).glob("koi-*/default"))
        tree = group / f"e{self.epoch(master)}"
        tree.rmdir()  # as the guards do during maintenance
        for path in (group, master.folder / "run/cells"):
            os.chown(path, NOBODY, NOBODY)
            self.addCleanup(os.chown, path, 0, 0)
        self.assertEqual("ran\n", master.koi(*EXEC, "echo", "ran").stdout)
        self.assertEqual(NOBODY, (tree / "cgroup.kill").stat().st_uid)

    @slow
    def test_a_move_ends_the_command_and_admits_no_other(self):
        master = self.master()
        epoch = self.epoch(master)
        process = self.start(master, *EXEC, "sh", "-c", HOLDER)
        self.assertEqual("running\n", process.stdout.readline())
        gate = self.site.folder / "gate"
        gate.touch()
        self.addCleanup(gate.unlink, missing_ok=True)
        successor = self.site.others(master.name)[0].name
        self.assertEqual(0, master.ask("promote", node=successor, noWait=True)["code"])
        self.eventually((self.site.folder / "at-gate").exists, "the demotion is under way")
        # A koi exec that was told "promoted" just before. The guards are still armed.
        guard = [ROOT / "build/koi-guard", "exec", "/run/koi", "default", str(epoch), "echo", "ran"]
        late = subprocess.run(
            master.command("koi")[:-1] + guard,
            env=master.environment(),
            text=True,
            capture_output=True,
            check=False,
            timeout=PATIENCE,
        )
        gate.unlink()
        self.assertEqual((75, ""), (late.returncode, late.stdout), late.stderr)
        self.assert_ended_before_next_promotion(epoch)
        self.assertIn(f"killed: epoch {epoch} of default has ended", process.communicate(timeout=PATIENCE)[1])
        self.assertEqual(137, process.returncode)

    def test_the_guards_end_the_command_when_koi_and_the_daemon_are_killed(self):
        master = self.master()
        epoch = self.epoch(master)
        process = self.start(master, *EXEC, "sh", "-c", HOLDER)
        self.assertEqual("running\n", process.stdout.readline())
        process.kill()
        master.kill_daemon()
        self.assert_ended_before_next_promotion(epoch)


@slow
class WithoutCgroupsTest(ClusterCase):
    """`ip netns exec` hides cgroup v2."""

    names = ("a",)
    cluster = "quorum 1"
    rest = LONG_LEASE.replace("4s", "2s").replace("6s", "3s")

    def test_it_refuses(self):
        machine = self.site[self.settle()]
        done = machine.koi(*EXEC, "echo", "ran")
        self.assertEqual(1, done.returncode)
        self.assertRegex(done.stdout, r"\Akoi exec: the command was not started: without cgroup v2.*\n\Z")
