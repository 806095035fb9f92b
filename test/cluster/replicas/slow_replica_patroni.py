"""From a running Patroni cluster to koi and back by the manual, and its pages for HAProxy and PgBouncer."""

import contextlib
import json
import os
import shutil
import signal
import subprocess
import unittest

from manual import blocks, run_block
from replica_case import ReplicaCase

from bench.patroni_site import ADDRESSES, etcd_command, patroni_configuration
from harness.machines import demo
from harness.pgclient import Connection, DatabaseError, Writer, server_programs
from harness.postgresql_site import APPLICATION, PATIENCE, VIP

FOLDER = "/var/lib/postgresql/patroni"
CLIENTS = "postgresql/clients.md"
PAGE = "how-to/from-patroni.md"
# The first has HAProxy's default check, as in Patroni's sample configuration.
WRITES, REPLICAS, BY_BODY = 5010, 5011, 5012
CHECKS = {
    WRITES: ("", "status 200"),
    REPLICAS: ("HEAD /replica?lag=16MB", "status 200"),
    BY_BODY: ("GET /health", """string '"role": "replica"'"""),
}


def balancer_for_patroni():
    """With the timers of Patroni's sample configuration."""
    lines = ["defaults", "mode tcp", "retries 2", "timeout connect 4s", "timeout check 5s"]
    lines += ["timeout client 30m", "timeout server 30m"]
    for port, (request, expected) in CHECKS.items():
        lines += [f"listen port{port}", f"bind 127.0.0.1:{port}"]
        lines += [f"option httpchk {request}", f"http-check expect {expected}"]
        lines += ["default-server inter 3s fall 3 rise 2 on-marked-down shutdown-sessions"]
        lines += [f"server {name} {address}:5432 check port 8008" for name, address in ADDRESSES.items()]
    return "\n".join(lines) + "\n"


def through(port):
    return APPLICATION.replace(VIP, f"127.0.0.1 port={port}")


class PatroniTest(ReplicaCase):
    @classmethod
    def setUpClass(cls):
        if missing := [
            name for name in ("patroni", "etcd", "haproxy", "pgbouncer") if not shutil.which(name)
        ]:
            raise unittest.SkipTest(f"missing: {', '.join(missing)}")
        super().setUpClass()

    def spawn(self, command):
        environment = self.site["a"].environment() | {"KOI_DEMO_NODE": "others"}  # they outlive a's power
        with open(self.site.folder / "others.log", "a") as log:
            process = subprocess.Popen(command, env=environment, stdout=log, stderr=log)
        self.addCleanup(lambda: (process.kill(), process.wait()))
        return process

    def as_postgres(self, name, *words):
        setpriv = (shutil.which("setpriv"), "--reuid=postgres", "--regid=postgres", "--init-groups")
        return self.spawn(self.site[name].command(*setpriv, "env", "-C", FOLDER, *words))

    def setUp(self):
        """Patroni runs the database, and koi has no services yet."""
        self.site.install(self.times, services=False)
        self.patronis, self.etcds = {}, {}
        for name in self.names:
            self.site.execute(name, "install", "-d", "-o", "postgres", FOLDER)
            configuration = patroni_configuration(name, FOLDER, server_programs())
            configuration["postgresql"]["parameters"]["unix_socket_directories"] += ",/run/postgresql"
            configuration["bootstrap"]["dcs"].update(ttl=120, retry_timeout=50)  # for a busy machine
            configuration["postgresql"]["pg_hba"].insert(0, "local all all peer")
            (self.site[name].folder / "postgresql/lib/patroni/config.yml").write_text(
                json.dumps(configuration)
            )
            self.start_etcd(name)
        try:
            demo.await_that(self.start_patroni, PATIENCE, "Patroni has a leader and two standbys", 1)
        except demo.Failure as failure:
            self.fail(f"{failure}\n{(self.site.folder / 'others.log').read_text()[-8000:]}")
        self.site.psql(
            self.leader, "CREATE ROLE app LOGIN PASSWORD 'app-secret'", "CREATE DATABASE app OWNER app"
        )
        self.site.psql(self.leader, "\\connect app", "SET ROLE app", Writer.TABLE)
        self.proxy("haproxy", balancer_for_patroni(), "patroni-haproxy")
        self.site.writer = Writer(
            [through(WRITES)], self.site.network.machine("client"), pause=0.1, timeout=10
        )
        self.site.writer.start()
        self.await_balancer()

    def assert_no_row_lost(self):
        self.site.await_writes()
        with Connection(through(WRITES), PATIENCE, self.site.network.machine("client")) as connection:
            self.assertEqual([], self.site.writer.lost_rows(connection))

    def await_balancer(self):
        """HAProxy takes the servers that pass in turn, so three equal answers cover all of them."""
        for port, wanted in {WRITES: "f", REPLICAS: "t", BY_BODY: "t"}.items():
            self.eventually(
                lambda p=port, w=wanted: all(self.in_recovery(p) == w for _ in self.names),
                f"port {port} works",
                PATIENCE,
            )
        self.site.await_writes()

    def passing(self, path):
        curl = ("curl", "-s", "-o", "/dev/null", "-w", "%{http_code}", f"http://127.0.0.1:8008{path}")
        return {name for name in self.names if self.site.execute(name, *curl) == "200"}

    def start_etcd(self, name):
        if name not in self.etcds or self.etcds[name].poll() is not None:
            timers = ("--heartbeat-interval=200", "--election-timeout=3000")
            self.etcds[name] = self.as_postgres(name, *etcd_command(name), *timers)

    def start_patroni(self):
        """Patroni ends if etcd is not ready yet."""
        for name in self.names:
            if name not in self.patronis or self.patronis[name].poll() is not None:
                self.patronis[name] = self.as_postgres(name, "patroni", "config.yml")
            with contextlib.suppress(demo.Failure):
                if (
                    self.site.psql(name, "SELECT count(*) FROM pg_stat_replication WHERE state = 'streaming'")
                    == "2"
                ):
                    self.leader = name
                    return True
        return False

    def assert_refused_without_a_rule_for_koi(self):
        data = self.site[self.leader].folder / "postgresql/lib/patroni/data"
        rules = (data / "pg_hba.conf").read_text()

        def load(text):
            (data / "pg_hba.conf").write_text(text)
            self.as_postgres(self.leader, server_programs() / "pg_ctl", "reload", "-D", "data").wait()

        load(rules.replace("local all all peer", "local all all reject"))
        refusal = self.change("apply", self.site.folder / "cluster.conf", "--dry-run", code=1)
        self.assertIn("Add the rule `local all postgres peer`", refusal["message"])
        load(rules)

    def proxy(self, program, text, name=None):
        file = self.site.folder / f"{name or program}.conf"
        file.write_text(text)
        words = ("-f", file) if program == "haproxy" else ("-u", "postgres", file)
        self.spawn(["ip", "netns", "exec", self.site.network.machine("client"), program, *words])

    def in_recovery(self, port):
        with (
            contextlib.suppress(DatabaseError),
            Connection(through(port), 8, self.site.network.machine("client")) as c,
        ):
            return c.query("SELECT pg_is_in_recovery()")[0][0]

    def await_proxies(self):
        for port, wanted in {5000: "f", 5001: "t", 6432: "f"}.items():
            self.eventually(lambda p=port, w=wanted: self.in_recovery(p) == w, f"port {port} works")

    def go_back(self):
        replaced = {
            "/etc/patroni/config.yml": f"{FOLDER}/config.yml",
            "/usr/lib/postgresql/17/bin": server_programs(),
            "systemctl enable --now patroni\n": "",
        }
        hand_back, start, resume = blocks(PAGE, "Go back", **replaced)
        master = self.await_replicating()
        run_block(self, self.site["a"], hand_back)
        self.assertEqual(set(), self.passing("/read-only"), "the group has a master, but no database")
        for name in self.names:
            self.site[name].terminate()
        for name in self.names:
            self.site[name].process.wait(PATIENCE)
        run_block(self, self.site[master], start)
        self.patronis[master] = self.as_postgres(master, "patroni", "config.yml")

        def leads():
            """The key of Patroni's former leader may not have expired yet."""
            listed = self.site.execute(
                master, "patronictl", "-c", f"{FOLDER}/config.yml", "list", "-f", "json"
            )
            return any(each["Member"] == master and each["Role"] == "Leader" for each in json.loads(listed))

        demo.await_that(leads, PATIENCE, f"Patroni's leader is {master}", 1)
        for name in set(self.names) - {master}:
            self.patronis[name] = self.as_postgres(name, "patroni", "config.yml")
        run_block(self, self.site["a"], resume)
        demo.await_that(self.start_patroni, PATIENCE, "Patroni has a leader and two standbys", 1)
        self.assertEqual(master, self.leader)
        self.await_balancer()

    def test_switch_behind_haproxy_then_proxies_follow_a_failover_then_go_back(self):
        replaced = {"/etc/patroni/config.yml": f"{FOLDER}/config.yml"}
        definition, pause, _, apply, slots = blocks(PAGE, "The switch", **replaced)
        self.file(definition)
        inodes = {name: self.site.execute(name, "stat", "-c", "%i", f"{FOLDER}/data") for name in self.names}
        self.settle()
        self.assert_refused_without_a_rule_for_koi()
        added = self.site[self.leader].run("koi", "service", "add", "postgresql", f"data={FOLDER}/data")
        self.assertEqual((1, True), (added.returncode, "Patroni still manages" in added.stdout), added.stdout)
        run_block(self, self.site["a"], pause)
        refusal = self.change("apply", self.site.folder / "cluster.conf", code=1)
        self.assertIn("Patroni still manages", refusal["message"])
        for name in sorted(self.names, key=lambda name: name == self.leader):  # as its unit does
            os.kill(self.patronis[name].pid, signal.SIGTERM)
            self.patronis[name].wait(60)
        run_block(self, self.site["a"], apply)
        master = self.await_replicating()
        for name in self.names:
            self.site.psql(name, slots)
            self.assertEqual(inodes[name], self.site.execute(name, "stat", "-c", "%i", f"{FOLDER}/data"))
        self.assertEqual("", self.everywhere("SELECT 1 FROM pg_replication_slots WHERE slot_name !~ '^koi_'"))
        self.await_balancer()
        self.assert_no_row_lost()
        standbys = set(self.names) - {master}
        self.eventually(lambda: self.passing("/quorum") == standbys, "both standbys are in the quorum")
        self.assertEqual({master}, self.passing("/leader"))
        self.assertEqual(set(), self.passing("/sync") | self.passing("/async"))

        returned = self.as_postgres(master, "PATRONI_RESTAPI_LISTEN=127.0.0.1:8009", "patroni", "config.yml")
        self.await_problem(f"Patroni runs on {master}")
        returned.terminate()
        returned.wait(60)
        self.await_no_problem("Patroni")
        master = self.await_replicating()

        self.set_keys("settings.max_connections=80")
        self.await_problem("restart pending: max_connections")
        self.change("restart", "postgresql", "--yes")
        self.assertEqual("80", self.everywhere("SHOW max_connections"))

        self.apply(self.site["a"].koi("export").stdout.replace("api {", 'api { listen "0.0.0.0:4280"'))
        users = self.site.folder / "users"
        users.write_text('"app" "app-secret"\n')
        self.proxy("haproxy", blocks("how-to/connect-applications.md", "HAProxy")[1])
        pgbouncer, *_ = blocks(CLIENTS, "PgBouncer", **{"/etc/pgbouncer/userlist.txt": users})
        self.proxy("pgbouncer", pgbouncer + "unix_socket_dir =\n")
        self.await_proxies()
        self.site.power_off(master)
        self.site.await_writes()
        self.await_proxies()

        self.site.power_on()
        self.start_etcd(master)  # it ends with the machine's cgroup, if there is one
        self.go_back()
