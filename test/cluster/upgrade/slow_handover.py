"""`koi handover` with real daemons, guards and launchers on loopback (SAFETY G7)."""

import os
import shutil
import signal
import socket
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

from harness.case import PATIENCE
from harness.machines import ROOT, demo

# A successor without real-time priority may need seconds on a busy machine, and the lease must outlast that.
TIMES = """profile normal
heartbeat_interval 250ms
election_timeout 1500ms
renew_interval 500ms
lease_soft 4s
lease_hard 6s
guard_budget 4s
status_interval 300ms"""

# One file for all actions. Start and promote each leave a process behind.
SERVICE = """#!/bin/sh
here=$KOI_DEMO/$KOI_NODE
started=$here/$KOI_GROUP.started promoted=$here/$KOI_GROUP.promoted
echo "$KOI_NODE $KOI_GROUP $1 $KOI_EPOCH" >>"$KOI_DEMO/scripts.log"
case $1 in
  start) sleep 600 & echo $! >"$started" ;;
  promote) sleep 600 & echo $! >"$promoted" ;;
  demote) [ -e "$here/deaf" ] && exit 1; kill $(cat "$promoted"); rm -f "$promoted" ;;
  stop) [ -e "$here/deaf" ] && exit 1; kill $(cat "$started"); rm -f "$started" ;;
  status)
    kill -0 $(cat "$promoted") && exit 90
    exit 91 ;;
esac 2>/dev/null
exit 0
"""

# A foreground program that prints whatever is appended to a file.
PROGRAM = """#!/bin/sh
echo $$ >"$KOI_DEMO/$KOI_NODE/program"
exec tail -n 0 -F "$KOI_DEMO/lines" 2>/dev/null
"""


def write_script(path, text):
    path.write_text(text, encoding="utf-8")
    path.chmod(0o755)


class HandoverCase(unittest.TestCase):
    names = ("a", "b", "c")
    environment = {}

    def setUp(self):
        empty = self.enterContext(tempfile.TemporaryDirectory())
        rule = f'electors "{", ".join(self.names)}"'
        self.cluster = demo.Cluster(self.names, empty, rule=rule, times=TIMES)
        self.addCleanup(self.cluster.remove)
        self.folder = self.cluster.folder
        self.cluster.environment.update(self.environment)
        write_script(self.folder / "services/app", SERVICE)
        write_script(self.folder / "program", PROGRAM)
        (self.folder / "lines").touch()
        other = self.folder / "other"
        (other / "program").mkdir(parents=True)
        write_script(other / "second", SERVICE)
        (other / "program/service.conf").write_text(f'type run\ncommand "{self.folder}/program"\n')
        self.installed = self.folder / "koinode"
        self.installed.symlink_to(ROOT / "bin/koinode")
        for node in self.cluster.nodes.values():
            with node.conf.open("a") as conf:
                conf.write(f'group other {{ folder "{other}" }}\nnode {{ logfile "{node.log}" }}\n')

    last_lines = ()

    def tearDown(self):
        """Reads the logs before the cleanups remove them."""
        nodes = self.cluster.nodes.values()
        self.last_lines = [line for node in nodes for line in (f"--- {node.name}", *node.tail(40))]

    def failure_logs(self):
        return "\n".join(self.last_lines)

    def start(self, *options):
        """Through a link, as an installation does. Returns the master of both groups."""
        for node in self.cluster.nodes.values():
            with node.log.open("ab") as log:
                node.process = subprocess.Popen(
                    [self.installed, "-f", node.conf, *(options or ("--log", "console"))],
                    stdin=subprocess.DEVNULL,
                    stdout=log,
                    stderr=log,
                    env=dict(os.environ, **self.cluster.environment, KOI_DEMO_NODE=node.name),
                    start_new_session=True,
                )
        master = self.cluster.nodes["a"]
        for group in ("default", "other"):
            self.eventually(
                lambda g=group: (master.ask("move", 30, group=g, node="a") or {}).get("code") in (0, 5),
                f"a is master of {group}",
            )
        self.eventually(lambda: self.pid(master, "program"), "the program runs")
        return master

    def eventually(self, condition, what):
        demo.await_that(condition, PATIENCE, what, 0.1)

    def install(self, text):
        self.installed.unlink()
        write_script(self.installed, "#!/bin/sh\n" + text + "\n")

    def pid(self, node, name):
        file = node.folder / name
        return int(file.read_text() or 0) if file.exists() else 0

    def changes(self):
        return [line for line in self.cluster.scripts_log.read_text().splitlines() if " status " not in line]

    def masters(self, node):
        return {group["name"]: (group["master"], group["epoch"]) for group in node.status()["groups"]}

    def hand_over(self, node):
        """Expects a new daemon with the same masters, and no script but status."""
        before = self.changes(), self.masters(node)
        old = self.pid(node, "state/lock")
        done = self.cluster.koi(node, "handover")
        self.assertEqual(0, done.returncode, done.stdout)
        print(done.stdout, end="", file=sys.stderr)
        self.assertTrue(demo.is_dead(old))
        checks = self.cluster.scripts_log.read_text().count(f"{node.name} other status")
        self.eventually(
            lambda: self.cluster.scripts_log.read_text().count(f"{node.name} other status") >= checks + 2,
            "the new daemon has checked its services twice",
        )
        self.assertEqual(before, (self.changes(), self.masters(node)))
        return done.stdout

    def assert_refused(self, node, cause):
        old = self.pid(node, "state/lock")
        done = self.cluster.koi(node, "handover")
        self.assertEqual(1, done.returncode, done.stdout)
        self.assertIn(cause, done.stdout)
        self.assertEqual(old, self.pid(node, "state/lock"))
        self.assertFalse(demo.is_dead(old))


class ThreeNodesTest(HandoverCase):
    def test_two_handovers_keep_everything_and_a_killed_daemon_is_still_cut_whole(self):
        master = self.start()
        left = [
            self.pid(master, name)
            for name in ("default.started", "default.promoted", "other.promoted", "program")
        ]
        if master.status()["leader"] != "a":
            self.assertEqual(0, self.cluster.koi(master, "member", "transfer", "a").returncode)
        guard = self.folder / "koi-guard"
        shutil.copy(ROOT / "build/koi-guard", guard)
        self.install(f'_JAVA_OPTIONS=-Dkoi.guard={guard} exec "{ROOT}/bin/koinode" "$@"')

        self.assertIn("a stays master of default (epoch", self.hand_over(master))
        self.assertEqual(0, master.process.wait(PATIENCE))
        self.assertEqual({"guard": [guard, guard], "launcher": [guard]}, self.companions(master))
        self.hand_over(master)
        self.assertIn("b is master of no group", self.hand_over(self.cluster.nodes["b"]))
        self.assertEqual([], [pid for pid in left if demo.is_dead(pid)])
        self.assertEqual(left[-1], self.pid(master, "program"))
        (self.folder / "lines").write_text("still in the log\n")
        self.eventually(
            lambda: "still in the log" in master.log.read_text(), "the program's output is logged"
        )

        (master.folder / "deaf").touch()  # demote and stop fail, so only a cut ends the processes
        os.kill(self.pid(master, "state/lock"), signal.SIGKILL)
        self.eventually(lambda: all(demo.is_dead(pid) for pid in left), "the guards have killed everything")
        other = self.cluster.nodes["b"]
        self.eventually(
            lambda: all(name in ("b", "c") for name, _ in self.masters(other).values()),
            "both groups fail over",
        )

    def companions(self, node):
        found = {"guard": [], "launcher": []}
        for pid in demo.marked(self.folder, node.name):
            try:
                words = Path(f"/proc/{pid}/cmdline").read_text().split("\0")
                if len(words) > 2 and words[1] in found:
                    found[words[1]].append(Path(f"/proc/{pid}/exe").readlink())
            except (FileNotFoundError, ProcessLookupError):
                pass  # a status that has just ended
        return found


class WithoutCgroupsTest(ThreeNodesTest):
    environment = {"KOI_CGROUP": "off"}


class OneNodeTest(HandoverCase):
    names = ("a",)

    def test_a_refused_handover_leaves_the_old_daemon_running(self):
        node = self.start()
        before = self.changes(), self.masters(node)
        self.install("exit 7")
        self.assert_refused(node, "ended with exit code 7")
        self.install(f'_JAVA_OPTIONS=-Dkoi.guard=/missing exec "{ROOT}/bin/koinode" "$@"')
        self.assert_refused(node, "koi-guard is missing")
        self.install(f'exec "{ROOT}/bin/koinode" "$@"')
        text = node.conf.read_text()
        node.conf.write_text(text + "node { priority 7 }\n")
        self.assert_refused(node, "`koi reconfigure` has not applied: node.priority")
        node.conf.write_text(text)
        self.assertEqual(before, (self.changes(), self.masters(node)))
        self.assertEqual(0, self.cluster.koi(node, "maintenance", "on").returncode)
        self.assert_refused(node, "is in maintenance")

    def test_the_service_manager_and_the_pid_file_get_the_new_process(self):
        manager = self.enterContext(socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM))
        manager.bind(f"\0{self.folder}")
        manager.settimeout(PATIENCE)
        self.cluster.environment["NOTIFY_SOCKET"] = f"@{self.folder}"
        node = self.start("--daemonize", self.folder / "a/pid", "--log", "file")
        while not manager.recv(4096).startswith(b"STATUS=Master of default, other"):
            pass
        self.hand_over(node)
        new = self.pid(node, "state/lock")
        self.assertEqual(new, self.pid(node, "pid"))
        while (message := manager.recv(4096)).startswith(b"STATUS=Master"):
            pass
        self.assertEqual(f"MAINPID={new}".encode(), message)
        self.assertRegex(manager.recv(4096), b"^READY=1")

        program = self.pid(node, "program")
        os.kill(new, signal.SIGTERM)
        self.eventually(lambda: demo.is_dead(new), "the successor stops in good order")
        self.assertTrue(demo.is_dead(program))
        self.assertEqual(
            ["demote", "stop"], [line.split()[2] for line in self.changes() if " default " in line][-2:]
        )

    def test_a_late_successor_starts_as_after_a_crash(self):
        node = self.start()
        epochs = self.masters(node)
        # The successor waits for the end of its parent, which here is a shell that outlives the old daemon.
        self.install(
            f'"{ROOT}/bin/koinode" "$@" &\n'
            f'until grep -q "default demote" "$KOI_DEMO/scripts.log"; do sleep 0.1; done'
        )
        done = self.cluster.koi(node, "handover")
        self.assertEqual(1, done.returncode, done.stdout)
        self.assertIn("expired before the new daemon was ready", done.stdout)
        self.eventually(
            lambda: (self.masters(node)["default"][1] or 0) > epochs["default"][1], "a new epoch is granted"
        )
