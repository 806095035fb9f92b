"""Runs real clients with the settings of the manual's page on connecting applications."""

import importlib.util
import re
import shutil
import subprocess
import sys
import time
from pathlib import Path

from manual import blocks

from harness.case import LONG_LEASE, ClusterCase
from harness.jdbc import java_command, missing_for_jdbc
from harness.machines import ROOT
from harness.postgresql_site import PATIENCE, VIP

PAGE = "how-to/connect-applications.md"
PROGRAMS = Path(__file__).with_name("applications")
WAYS = {"hosts": "a list of hosts", "haproxy": "HAProxy"}

# The errors that the page tells an application to retry.
RETRIED = (
    r"^(08...|57P0[123]) |^(Operational|Connection|Timeout|ReadOnly)Error"
    r"|NOREPLICAS|--read-only|Connection is not available|no replica has confirmed"
)


def missing_for_clients():
    missing = [f"python3-{name}" for name in ("psycopg2", "redis") if not importlib.util.find_spec(name)]
    missing += [] if shutil.which("haproxy") else ["haproxy"]
    return f"missing: {', '.join(missing)}" if missing else missing_for_jdbc()


def settings(heading, password):
    return blocks(PAGE, heading, **{"change-me": password})


def through(setting, *ways):
    """The setting for the virtual IP, and for these ways as the page's table changes it."""
    page = (ROOT / "docs" / PAGE).read_text(encoding="utf-8").replace("192.0.2.", "10.9.0.")
    found = {"address": setting}
    for way in ways:
        target = re.search(rf"(?m)^\| {WAYS[way]} \| `(.*)` \|$", page)[1]
        found[way], count = re.subn(rf"{VIP}:\d+", target, setting)
        assert count == 1, setting
    return found


class ApplicationCase(ClusterCase):
    """A subclass has `waiting(master)`, which counts the queries that wait there."""

    @classmethod
    def setUpClass(cls):
        """The test makes its own site."""

    def begin(self, site, definition, port, max_lag="16MB"):
        self.site, self.clients, self.programs = site, [], []
        self.addClassCleanup(site.remove)
        self.output = site.folder / "clients.log"
        self.output.touch()
        changes = {"5432": port, "16MB": max_lag, "timeout check 2s": "timeout check 5s"}
        api, haproxy = blocks(PAGE, "HAProxy", **changes)
        site.folder.chmod(0o755)
        site.install(LONG_LEASE, services=False)
        self.eventually(lambda: site.settled(late=True), "the nodes have joined", PATIENCE)
        file = self.file("cluster.conf", definition + api)
        site.execute("a", "koi", "apply", file, "--yes", "--settle", "200ms", "--ready", "5m")
        self.spawn("haproxy", "-db", "-f", self.file("haproxy.cfg", haproxy))
        site.create_application(self.await_master())

    def await_master(self):
        def replicating():
            view = self.site["a"].status()
            master = view and next(g["master"] for g in view["groups"] if g["name"] == "default")
            well = master and view["verdict"] == "OK"
            return well and self.site.acknowledging(master) == len(self.site.data_nodes) - 1 and master

        return self.eventually(replicating, "all standbys follow the master", PATIENCE)

    def file(self, name, text):
        (self.site.folder / name).write_text(text, encoding="utf-8")
        return str(self.site.folder / name)

    def spawn(self, *command):
        inside = ["ip", "netns", "exec", self.site.network.machine("client"), *command]
        environment = self.site["a"].environment() | {"KOI_DEMO_NODE": "client"}
        with self.output.open("a") as log:
            process = subprocess.Popen(
                inside, stdin=subprocess.PIPE, stdout=log, stderr=log, env=environment, bufsize=0
            )
        self.enterContext(process)
        self.addCleanup(process.kill)
        return process

    def start_clients(self, kind, ways):
        self.clients += [f"{kind}-{way}" for way in ways]
        files = [self.file(f"{kind}-{way}", setting) for way, setting in ways.items()]
        python = [sys.executable, PROGRAMS / "python_clients.py"]
        command = java_command(PROGRAMS / "PoolClients.java") if kind == "jdbc" else python
        self.programs.append(self.spawn(*command, *files))

    def said(self, client, event):
        return re.findall(rf"(?m)^{client} {event} (.*)\n", self.output.read_text())

    def failure_logs(self):
        lines = dict.fromkeys(self.output.read_text().splitlines())
        return "\n".join([super().failure_logs(), *(line for line in lines if " written " not in line)])

    def await_each(self, event, counts):
        for client, count in counts.items():
            self.eventually(lambda c=client, n=count: len(self.said(c, event)) >= n, f"{client}: {event}", 90)

    def await_writes(self):
        """pgJDBC prepares a statement on the server at its fifth use."""
        self.await_each("written", {client: len(self.said(client, "written")) + 8 for client in self.clients})

    def move(self):
        self.await_writes()
        successor = self.site.others(self.await_master())[0]
        self.obeyed(successor, "move", "default", successor.name)
        self.await_writes()

    def cut_power_under_waiting_clients(self):
        master = self.await_master()
        for program in self.programs:
            program.stdin.write(b"\n")
        self.eventually(lambda: self.waiting(master) >= len(self.clients), "each client awaits an answer")
        time.sleep(2.5)  # A successor knows only the connections that are older than 2 s.
        self.assertEqual([], self.said(r"\S+", "released"))
        self.site.power_off(master)
        self.await_each("released", dict.fromkeys(self.clients, 1))
        self.await_writes()
        for client in {"jdbc-address", "jdbc-haproxy"} & set(self.clients):
            self.assertNotIn("timed out", self.said(client, "released")[0], client)

    def assert_only_retries_are_needed(self):
        acknowledged = set(self.said(r"\S+", "written"))
        self.assertEqual(set(), acknowledged - self.rows())
        for client in self.clients:
            for error in self.said(client, "(?:failed|released)"):
                self.assertRegex(error, RETRIED, client)

    def rows(self):
        with self.site.connect() as connection:
            return {row[0] for row in connection.query("SELECT id FROM written")}
