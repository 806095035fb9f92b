"""Upgrades running clusters of the releases to this checkout, node by node."""

import contextlib
import itertools
import json
import os
import shutil
import signal
import threading
import unittest

from harness.case import LONG_LEASE, PATIENCE, ClusterCase, configuration
from harness.machines import ROOT, demo, now, only_late
from harness.network import run
from harness.scripts_log import tenures
from harness.versions import CURRENT_LEVEL, HANDOVER_LEASE, VersionedMachine, add_machines, release
from store_case import StoreCase

# A machine's /var/lib is empty, so nginx cannot have its temporary folders there.
TEMPORARY = " ".join(
    f"{kind}_temp_path /run/nginx-{kind};" for kind in ("client_body", "proxy", "fastcgi", "uwsgi", "scgi")
)
NGINX = f"error_log stderr;\nevents {{}}\nhttp {{ access_log off; {TEMPORARY} server {{ listen 80; }} }}\n"


class Writer(threading.Thread):
    """Writes new keys through each node in turn, and remembers the acknowledged ones."""

    def __init__(self, site):
        super().__init__(daemon=True)
        self.site = site
        self.acknowledged = []
        self.stopping = threading.Event()

    def run(self):
        for number, machine in enumerate(itertools.cycle(self.site.machines.values())):
            if self.stopping.wait(0.05):  # limits the rate
                return
            key, value = f"load/{number}", f"Zürich € {number}"
            answer = machine.ask("kv set", 3, kv={"key": key, "value": value}, timeoutMillis=2000)
            if answer and answer["code"] == 0:
                self.acknowledged.append((key, value, answer["kv"]["revision"]))

    def stop(self):
        self.stopping.set()
        self.join()


class InstalledMachine(VersionedMachine):
    """Its daemon starts through a link, so that a handover finds what is installed by then."""

    def executable(self, root, program):
        return [self.folder / "koinode"] if program == "koinode" else super().executable(root, program)

    def install(self):
        (self.folder / "koinode").unlink(missing_ok=True)
        (self.folder / "koinode").symlink_to(self.daemon_root / "bin/koinode")

    def start(self):
        self.install()
        super().start()

    def daemon_pid(self):
        lock = self.folder / "state/lock"
        return int(lock.read_text() or 0) if lock.exists() else 0

    def ended(self):
        """After a handover the daemon is not the process that the test started."""
        return super().ended() and not (self.daemon_pid() and not demo.is_dead(self.daemon_pid()))

    def kill(self):
        super().kill()
        demo.await_that(self.ended, PATIENCE, f"{self.name} has ended", 0.01)


class UpgradeSteps:
    """Steps for both backends. Each ends with a healthy cluster and a check of the scripts' log."""

    names = ()
    level = 1

    @classmethod
    def build(cls):
        cls.old, cls.new = release(cls.level), ROOT
        add_machines(cls.site, InstalledMachine)
        for machine in cls.site.machines.values():
            machine.daemon_root = machine.cli_root = cls.old
            machine.configure(
                configuration("10.9.0.1, 10.9.0.2, 10.9.0.3", cluster=cls.cluster, rest=cls.rest)
            )

    def check(self):
        self.settle()
        self.judge()

    def order(self, command, **fields):
        answer = self.site["a"].ask(command, PATIENCE + 1, timeoutMillis=int(PATIENCE * 1000), **fields)
        self.assertEqual(0, answer and answer["code"], f"{command} {fields}: {answer}")

    def make_master(self, name):
        self.order("promote", node=name)
        self.assertEqual(name, self.settle())

    def restart(self, name, root):
        """Stops the daemon as a package upgrade does, and starts the one of this checkout."""
        machine = self.site[name]
        machine.terminate()
        self.assertEqual(0, machine.exit_code(PATIENCE))
        self.while_down(name)
        machine.daemon_root = machine.cli_root = root
        self.check()

    def while_down(self, name):
        self.eventually(lambda: self.site.settled_but(name), f"the cluster has a master without {name}")

    def fail_over(self, name):
        self.make_master(name)
        since = now()
        self.site[name].kill()
        self.promoted(since, other_than=name)
        self.while_down(name)
        self.check()

    def upgrade_after_crash(self, name):
        """The new daemon starts while the guards of the killed old master still demote."""
        self.make_master(name)
        machine = self.site[name]
        guards, since = machine.helpers("guard"), now()
        self.assertEqual(2, len(guards))
        machine.order("demote", "hangs")
        machine.kill_daemon()
        self.eventually(lambda: self.site.log.first("alive", "demote", name, since), "the guards demote")
        machine.order("demote", None)  # only the running demote hangs
        machine.daemon_root = machine.cli_root = self.new
        machine.start()
        self.assertFalse(all(map(demo.is_dead, guards)), "the old guards ended before the new daemon started")
        self.promoted(since)
        self.check()
        self.eventually(lambda: all(map(demo.is_dead, guards)), "the old guards have ended")

    def finalize_is_refused(self, old_node, asked):
        """Asked of a new leader while one elector still runs the release."""
        done = self.site[asked].koi("upgrade", "finalize")
        self.assertEqual(1, done.returncode, done.stdout)
        self.assertRegex(done.stdout, f"Node {old_node} .* supports only level {self.level}")

    def finalize(self):
        """Nothing has raised the level so far, and raising it moves no master."""
        machine = self.site["a"]
        view = self.koi_json(machine, "upgrade", "status")
        self.assertEqual((self.level, []), (view["level"], view["blockers"]))
        before = self.group("default")
        self.obeyed(machine, "upgrade", "finalize")
        self.assertEqual(CURRENT_LEVEL, self.koi_json(machine, "upgrade", "status")["level"])
        self.check()
        after = self.group("default")
        self.assertEqual((before["master"], before["epoch"]), (after["master"], after["epoch"]))

    def group(self, name, asked="a"):
        groups = (self.site[asked].status() or {}).get("groups", [])
        return next((group for group in groups if group["name"] == name), None)

    def master_of(self, name, asked="a"):
        group = self.group(name, asked)
        return group["master"] if group and group["phase"] == "Promoted" else None

    def downgrade_is_refused(self, name):
        """The release does not start on a state file of version 2, and leaves it as it is."""
        machine = self.site[name]
        machine.terminate()
        self.assertEqual(0, machine.exit_code(PATIENCE))
        state, since = (machine.folder / "state/state").read_bytes(), len(machine.said())
        machine.daemon_root = self.old
        machine.start()
        self.assertEqual(1, machine.exit_code(PATIENCE))
        self.assertIn("version 2; this koi reads version 1", machine.said(since))
        self.assertEqual(state, (machine.folder / "state/state").read_bytes())
        machine.daemon_root = self.new
        self.check()

    def named_group_runs(self):
        for machine in self.site.machines.values():
            folder = machine.folder / "etc/groups/web/server"
            folder.mkdir(parents=True)
            for action in ("start", "stop", "promote", "demote"):
                (folder / action).write_text("#!/bin/sh\nexit 0\n", encoding="ascii")
                (folder / action).chmod(0o755)
            machine.configure(machine.conf.read_text(encoding="ascii") + "group web {\n}\n")
            self.obeyed(machine, "reconfigure")
        master = self.eventually(lambda: self.master_of("web"), "web has a master")
        self.site[master].kill()
        other = self.site.others(master)[0].name
        self.eventually(lambda: self.master_of("web", other) not in (None, master), "web fails over")
        self.eventually(
            lambda: self.master_of("default", other) not in (None, master), "default has a master"
        )

    def koi_json(self, machine, *words):
        return json.loads(self.obeyed(machine, *words, "-o", "json"))

    def use_other_cli(self, name):
        """The CLI of the version that this node's daemon is not."""
        machine = self.site[name]
        machine.cli_root = self.new if machine.daemon_root == self.old else self.old
        self.assertEqual(name, self.koi_json(machine, "local")["name"])
        for words in (["status"], ["status", "-o", "wide"], ["tree"], ["events"], ["failures"]):
            self.obeyed(machine, *words)
        for number, other in enumerate(self.site.machines, 1):
            self.assertEqual(other, self.koi_json(machine, "-H", f"10.9.0.{number}", "local")["name"])
        self.obeyed(machine, "promote", name)
        self.assertEqual(name, self.settle())
        self.assertEqual(name, self.koi_json(machine, "status")["groups"][0]["master"])
        self.use_backend_commands(machine)
        machine.cli_root = machine.daemon_root

    def use_backend_commands(self, machine):
        self.obeyed(machine, "reconfigure")


class StoreSteps(UpgradeSteps):
    # Frequent snapshots: a node that was down needs one from a leader of either version.
    snapshot_period = 20
    rest = LONG_LEASE + f"store {{\n  snapshot_period {snapshot_period}\n}}\n"

    def setUp(self):
        self.settle()
        self.writer = Writer(self.site)
        self.writer.start()
        self.addCleanup(self.writer.stop)

    def await_writes(self, count):
        wanted = len(self.writer.acknowledged) + count
        self.eventually(lambda: len(self.writer.acknowledged) >= wanted, f"{count} more writes succeed")

    def while_down(self, name):
        super().while_down(name)
        self.await_writes(2 * self.snapshot_period + 1)

    def stored(self, machine):
        """The node's own copy of the keys; empty if it does not answer."""
        items, after = set(), None
        while True:
            answer = self.ask(machine, "kv export", stale=True, after=after)
            if not answer or answer["code"] != 0:
                return set()
            items |= {(item["key"], item["value"], item["revision"]) for item in answer["kv"]["items"]}
            if (after := answer["kv"]["next"]) is None:
                return items

    def check(self):
        super().check()
        self.await_writes(3)
        acknowledged = set(self.writer.acknowledged.copy())
        for machine in self.site.machines.values():
            self.eventually(
                lambda machine=machine: acknowledged <= self.stored(machine),
                f"{machine.name} has all {len(acknowledged)} acknowledged writes",
            )

    def make_leader(self, name):
        if self.leads() != name:
            self.order("member transfer", node=name)
        self.settle()

    def fail_over_under(self, master, leader):
        self.make_leader(leader)
        self.fail_over(master)

    def use_backend_commands(self, machine):
        super().use_backend_commands(machine)
        key = f"cli/{machine.name}"
        self.obeyed(machine, "kv", "set", key, "first")
        self.obeyed(machine, "kv", "if", key, "=", "first", "set", "second")
        self.assertEqual("second\n", self.obeyed(machine, "kv", "get", key))
        export = machine.folder / "export.jsonl"
        export.write_text(self.obeyed(machine, "kv", "export", "cli"), encoding="utf-8")
        self.obeyed(machine, "kv", "unset", key)
        self.assertEqual(9, machine.koi("kv", "get", key).returncode)
        self.obeyed(machine, "kv", "import", "--yes", str(export))
        self.assertEqual("second", self.value(machine, key))
        self.assertEqual(3, len(self.koi_json(machine, "member", "list")["members"]))


class StoreUpgrade(StoreSteps, StoreCase):
    def test_rolling_upgrade_under_writes(self):
        members = self.ids()
        self.one_node_upgraded()
        self.two_nodes_upgraded()
        self.one_node_downgraded()
        self.all_nodes_upgraded()
        self.finalize()
        self.downgrade_is_refused("b")
        self.assertEqual(members, self.ids(), "a node lost its journal and joined as a new member")
        self.named_group_runs()

    def one_node_upgraded(self):
        self.make_master("a")
        self.make_leader("a")
        self.restart("a", self.new)
        self.use_other_cli("a")
        self.use_other_cli("b")
        self.fail_over_under(master="b", leader="a")
        self.fail_over_under(master="a", leader="a")

    def two_nodes_upgraded(self):
        self.upgrade_after_crash("b")
        self.make_leader("a")
        self.finalize_is_refused("c", asked="b")
        self.fail_over_under(master="a", leader="c")
        self.fail_over_under(master="c", leader="c")

    def one_node_downgraded(self):
        """The release opens the state file, journal and snapshot that this checkout wrote."""
        self.make_master("a")
        self.make_leader("a")
        self.await_writes(self.snapshot_period + 1)
        self.restart("a", self.old)
        self.make_leader("a")
        self.make_master("a")

    def all_nodes_upgraded(self):
        self.restart("a", self.new)
        self.restart("c", self.new)
        self.fail_over("c")


class Level2Upgrade(StoreSteps, StoreCase):
    """As in a checkout: `koi handover` on each node, with a template's service in a named group."""

    level = 2
    rest = HANDOVER_LEASE + "store {\n  snapshot_period 20\n}\n"

    @classmethod
    def build(cls):
        if shutil.which("nginx") is None:
            raise unittest.SkipTest("nginx is missing")
        super().build()
        for machine in cls.site.machines.values():
            machine.configure(machine.conf.read_text(encoding="ascii") + "group web {\n}\n")
            (machine.folder / "etc/nginx.conf").write_text(NGINX, encoding="ascii")
            done = machine.koi("service", "add", "nginx", "/etc/koi/nginx.conf", "--group", "web")
            assert done.returncode == 0, done.stdout
        cls.addClassCleanup(cls.end_servers)

    @classmethod
    def end_servers(cls):
        """nginx overwrites its environment, by which a site finds its processes."""
        for machine in cls.site.machines.values():
            machine.kill()
            for pid in run("ip", "netns", "pids", cls.site.network.machine(machine.name)).split():
                with contextlib.suppress(ProcessLookupError):
                    os.kill(int(pid), signal.SIGKILL)

    def settle(self):
        """As the manual's loop, on every node."""
        self.site.start()
        for machine in self.site.machines.values():
            self.eventually(
                lambda m=machine: (view := m.status()) and (view["verdict"] == "OK" or only_late(view)),
                f"{machine.name} says OK",
                4 * PATIENCE,
            )
        return self.master_of("default")

    def masters(self):
        return [
            (group["name"], group["master"], group["epoch"]) for group in self.site["a"].status()["groups"]
        ]

    def test_rolling_upgrade_by_handover_under_writes(self):
        self.make_leader("a")
        masters, since = self.masters(), now()
        for machine in self.site.machines.values():  # the leader first, so that both versions answer status
            server = machine.folder / "run/services/web/nginx/process"
            running = server.read_text()
            machine.daemon_root = machine.cli_root = self.new
            machine.install()
            self.assertIn("took over", self.obeyed(machine, "handover"))
            self.check()
            services = self.koi_json(machine, "service", "list", "--group", "web")["services"]
            self.assertEqual(["current"], [service["scripts"] for service in services])
            self.make_leader(machine.name)
            self.assertEqual((masters, running), (self.masters(), server.read_text()))
        self.finalize()
        self.assertEqual(masters, self.masters())
        self.assertEqual([], self.site.log.moves(since))
        self.assertEqual([], self.koi_json(self.site["a"], "failures")["failures"])
        master = self.master_of("default")
        self.site[master].kill()
        self.eventually(lambda: tenures(self.site.log.lines())[-1].node != master, "a failover", 4 * PATIENCE)
        self.await_writes(3)


class Level4Upgrade(Level2Upgrade):
    level = 4


class Level5Upgrade(Level2Upgrade):
    level = 5


class Level6Upgrade(Level2Upgrade):
    level = 6


class Level4Restarts(StoreUpgrade):
    level = 4

    def downgrade_is_refused(self, name):
        """The release reads the state file, but stops at the higher level in the store."""
        machine = self.site[name]
        machine.terminate()
        self.assertEqual(0, machine.exit_code(PATIENCE))
        machine.daemon_root, since = self.old, len(machine.said())
        machine.start()
        self.assertNotEqual(0, machine.exit_code(PATIENCE))
        self.assertIn(f"level {CURRENT_LEVEL}", machine.said(since))
        machine.daemon_root = self.new
        self.check()


class Level2Runner(UpgradeSteps, ClusterCase):
    """Node a keeps the store. Node b is no elector, and stays at the level 2 release."""

    level = 2

    @classmethod
    def build(cls):
        cls.old, cls.new = release(cls.level), ROOT
        add_machines(cls.site, InstalledMachine, "ab")
        for machine in cls.site.machines.values():
            machine.daemon_root = machine.cli_root = cls.old
            folder = machine.folder / "etc/groups/web/server"
            folder.mkdir(parents=True)
            for action in ("start", "stop", "promote", "demote"):
                (folder / action).write_text("#!/bin/sh\nexit 0\n", encoding="ascii")
                (folder / action).chmod(0o755)
            node = "runner true" if machine.name == "a" else "runner true\n  elector false"
            rest = LONG_LEASE + "group web {\n}\n"
            machine.configure(configuration("10.9.0.1, 10.9.0.2", node, 'electors "a"', rest))

    def settle(self):
        self.site.start()
        for name in ("default", "web"):
            self.eventually(lambda n=name: self.master_of(n), f"{name} has a master", 4 * PATIENCE)
        return self.master_of("default")

    def while_down(self, name):
        """Neither node is replaced by the other."""

    def move_all(self, node):
        for name in ("default", "web"):
            self.eventually(lambda n=name: self.site["a"].koi("move", n, node).returncode == 0, "a move")
            self.assertEqual(node, self.master_of(name))

    def test_an_old_runner_takes_its_groups_after_finalize_and_after_its_restart(self):
        self.check()
        for root in (self.new, self.old, self.new):
            self.restart("a", root)
        self.move_all("a")
        add = ("service", "add", "run", "command=/bin/sleep 1000", "--group", "web", "--cluster")
        self.assertIn("koi upgrade finalize", self.site["a"].koi(*add).stdout)
        self.finalize()
        self.assertIn("on b: it runs an older koi", self.obeyed(self.site["a"], *add, "--dry-run"))
        self.move_all("b")
        self.move_all("a")
        self.restart("b", self.old)
        self.move_all("b")
        self.assertNotRegex(self.site["b"].said(), "a change of the agreed state")
        status = json.loads(self.site["b"].koi("status", "-o", "json").stdout)
        self.assertEqual(CURRENT_LEVEL, status["level"])
        texts = [problem["text"] for problem in status["problems"]]
        self.assertEqual(["The quorum needs a: without it, every master stops"], texts)
        self.judge()


class BullyUpgrade(UpgradeSteps, ClusterCase):
    rest = LONG_LEASE

    def test_rolling_upgrade(self):
        self.check()
        # The leader goes first, so that the old nodes follow a new one when it is elected again.
        first = self.leads()
        second, third = (machine.name for machine in self.site.others(first))
        self.restart(first, self.new)
        self.use_other_cli(first)
        self.use_other_cli(second)
        self.fail_over(first)
        self.upgrade_after_crash(second)
        self.fail_over(third)
        self.restart(first, self.old)
        self.make_master(first)
        self.restart(first, self.new)
        self.restart(third, self.new)
        self.make_master(third)
        self.finalize()
        self.downgrade_is_refused(second)
        self.named_group_runs()
