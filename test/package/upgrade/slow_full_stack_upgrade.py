"""Upgrades a running cluster with PostgreSQL, poolers, zones and a container, as docs/how-to/upgrade.md says.

The zones are those of docs/start/zones.md: a and b in east, c and d in west, and the witness e in north.
"""

import contextlib
import json
import shutil
import sys
import time
import unittest
from typing import Any

from slow_deb_upgrade import INSTALL_NEW, MAIN_PID, RELEASED_LOOP

from harness import debian
from harness.container import Container, cgroup_mount
from harness.debian import eventually, require
from harness.engine_site import REGISTRY, EngineSite
from harness.pgclient import Connection, Writer
from harness.versions import CURRENT_LEVEL, HANDOVER_LEASE, RELEASES
from harness.zone_site import TWO_AND_A_WITNESS

DATA_NODES, WITNESS = "abcd", "e"
SERVERS = "192.0.2.1,192.0.2.2,192.0.2.3,192.0.2.4"
WEB_ADDRESS = "192.0.2.12"
DEFINITION = f"""\
service postgresql {{ template postgresql  pooler_nodes "{SERVERS}"  pause_seconds 10 }}
group pool {{
  service pgbouncer {{ template pgbouncer  servers "{SERVERS}" }}
}}
group web {{
  service shop {{
    template container
    image {REGISTRY}/plain:1
    publish 80:8080
    health_command "test -e /www/index.html"
    health_seconds 10
  }}
  service vip {{ template vip  address {WEB_ADDRESS}/24 }}
}}
"""
# Prints the process ids of the server and of the pooler.
PROCESSES = "head -n 1 /var/lib/postgresql/*/main/postmaster.pid && pidof pgbouncer"
PATIENCE = 300


class ReleaseSite(EngineSite):
    """The machines have the last release, and the new package in /root/new."""

    node_names, registry_name = DATA_NODES + WITNESS, "f"

    def install_koi(self, machine: Container) -> None:
        shutil.copy(debian.released_deb(), machine.home)
        (machine.home / "new").mkdir()
        shutil.copy(debian.deb(), machine.home / "new")
        (machine.home / "lease.conf").write_text(HANDOVER_LEASE)
        machine.run("dpkg --install koi_*.deb && systemctl stop pgbouncer")
        if machine.name in DATA_NODES:
            machine.run('pg_createcluster --start "$(ls /usr/lib/postgresql)" main')

    def form_cluster(self) -> None:
        first = self.machines["a"]
        for name, machine in self.machines.items():
            command = "koi init"
            if machine is not first:
                command = "koi join " + json.loads(first.run("koi join-token -o json"))["token"]
            machine.run(f"{command} --zone {TWO_AND_A_WITNESS[name]} {'--witness' * (name == WITNESS)}")
            machine.run("cat lease.conf >>/etc/koi/koi.conf && systemctl enable --now koinode")
            machine.run("timeout 180 sh -c 'until koi local; do sleep 1; done'")
        self.await_ok()


class FullStackUpgradeTest(unittest.TestCase):
    def setUp(self) -> None:
        require("debootstrap", "ip", "nft", "nsenter", "unshare", "git")
        if cgroup_mount() is None:
            self.skipTest("cgroup v2 is not mounted")
        self.site = ReleaseSite(self.enterContext(contextlib.ExitStack()), debian.engine_and_pooler_root())
        self.machines, self.a = self.site.machines, self.site.machines["a"]
        self.addCleanup(self.print_logs)
        self.site.form_cluster()
        self.site.apply(DEFINITION)
        self.site.await_ok()
        self.a.run("koi move default a && koi move pool b && koi move web d")
        self.site.await_ok()
        self.start_writers()

    def print_logs(self) -> None:
        print(self.a.attempt("koi status; koi events -n 100").stdout, file=sys.stderr)
        for machine in self.machines.values():
            if machine.init:
                print(machine.attempt("journalctl -u koinode -n 40 -o cat").stdout, file=sys.stderr)

    def test_the_upgrade_disturbs_nothing_and_failovers_work_afterwards(self) -> None:
        self.assertEqual(max(RELEASES), self.ask("upgrade status")["level"])
        before = self.running()
        for name in "ecbda":  # the masters last
            self.upgrade(self.machines[name])
            self.assert_serves(database="a", web="d", synchronous="cd")
            self.assertEqual(before, self.running(), f"after the upgrade of {name}")
        self.finalize()
        self.assert_serves(database="a", web="d", synchronous="cd")
        self.assertEqual(before, self.running(), "after koi upgrade finalize")
        self.assertIn("Nothing to do", self.site.apply(DEFINITION))
        self.assert_no_client_had_an_error()

        self.a.run("koi move default c && koi move web c")
        self.site.await_ok()
        self.assert_serves(database="c", web="c", synchronous="ab")
        self.assert_no_client_had_an_error()

        self.site.reboot("c", lambda: self.site.reboot("d", self.assert_east_takes_over))
        self.site.await_ok()
        masters = self.masters()
        self.assert_serves(database=masters["default"], web=masters["web"], synchronous="cd")
        self.assertEqual("OK", self.ask("status")["verdict"])
        self.assertEqual(["d", "c", masters["web"]], [run[0] for run in self.site.runs()[-3:]])

    def upgrade(self, machine: Container) -> None:
        daemon = machine.run(MAIN_PID)
        self.assertIn("took over", machine.run(INSTALL_NEW))
        self.assertNotEqual(daemon, machine.run(MAIN_PID))
        machine.run(RELEASED_LOOP)
        if machine.name in DATA_NODES:
            services = json.loads(machine.run("koi service list -o json"))["services"]
            self.assertEqual(["current"] * 4, [service["scripts"] for service in services])

    def finalize(self) -> None:
        print(self.a.run("koi upgrade status && koi status && koi upgrade finalize"))
        self.assertEqual(CURRENT_LEVEL, self.ask("upgrade status")["level"])
        self.site.await_ok()
        # That takes 40 s or more, in which each periodic check runs at the new level.
        self.await_rows(DATA_NODES, 200)
        status = self.ask("status")
        print(self.a.run("koi status"))
        self.assertEqual("OK", status["verdict"])
        self.assertNotRegex(json.dumps(status["problems"]), "koi (restart|reload)")

    def assert_east_takes_over(self) -> None:
        self.await_rows("ab")
        self.assertIn(self.site.await_writer(but="c"), "ab")
        self.assert_no_row_lost()

    def assert_serves(self, database: str, web: str, synchronous: str) -> None:
        self.await_rows(DATA_NODES)
        masters = self.masters()
        self.assertEqual((database, web), (masters["default"], masters["web"]))
        self.assertEqual(web, self.site.await_writer())
        self.assertEqual("1\n", self.site.registry.run(f"curl -sS --retry 5 --max-time 30 {WEB_ADDRESS}"))
        query = "SELECT client_addr FROM pg_stat_replication WHERE sync_state = 'quorum' ORDER BY 1"
        expected = [self.site.address(name) for name in synchronous]
        eventually(lambda: self.psql(database, query).split() == expected, "commits wait for the other zone")
        self.assert_no_row_lost()

    def assert_no_row_lost(self) -> None:
        with self.connect() as connection:
            self.assertEqual(
                [], [row for each in self.writers.values() for row in each.lost_rows(connection)]
            )
        print("acknowledged rows:", {name: len(each.acknowledged) for name, each in self.writers.items()})

    def assert_no_client_had_an_error(self) -> None:
        """So each still has the connection that it opened before the upgrade."""
        errors = {name: writer.last_error for name, writer in self.writers.items()}
        self.assertEqual(dict.fromkeys(DATA_NODES, ""), errors)

    def running(self) -> dict[str, object]:
        """What a restart or a move would change."""
        return {
            "processes": {name: self.machines[name].run(PROCESSES).split() for name in DATA_NODES},
            "container runs": self.site.runs(),  # each start of the container writes another id
            "epochs": {group["name"]: group["epoch"] for group in self.ask("status")["groups"]},
        }

    def start_writers(self) -> None:
        """One for each pooler, on the registry's machine."""
        self.psql("a", "CREATE USER app PASSWORD 'app'")
        self.psql("a", "CREATE DATABASE app OWNER app")
        self.writers = {}
        for number, name in enumerate(DATA_NODES):
            login = f"psql '{self.login(name)}' -c '{Writer.TABLE}'"
            eventually(lambda c=login: self.site.registry.attempt(c).returncode == 0, "the pooler admits app")
            writer = Writer([self.login(name)], self.site.registry.namespace, pause=0.2, timeout=60)
            writer.first_id = number * 10**9
            writer.start()
            self.addCleanup(writer.stop)
            self.writers[name] = writer

    def await_rows(self, poolers: str, count: int = 10) -> None:
        since = time.monotonic()
        writers = [self.writers[name] for name in poolers]
        eventually(
            lambda: all(writer.rows_since(since) >= count for writer in writers),
            f"rows are written through {poolers}",
            PATIENCE,
        )

    def login(self, pooler: str) -> str:
        return f"host={self.site.address(pooler)} port=6432 user=app password=app dbname=app"

    def connect(self) -> Connection:
        return Connection(self.login("a"), 60, self.site.registry.namespace)

    def psql(self, name: str, statement: str) -> str:
        return str(self.machines[name].run(f'cd / && runuser -u postgres -- psql -XAtc "{statement}"'))

    def ask(self, command: str) -> Any:
        return json.loads(self.a.attempt(f"koi {command} -o json").stdout)

    def masters(self) -> dict[str, str]:
        return {group["name"]: group["master"] for group in self.ask("status")["groups"]}
