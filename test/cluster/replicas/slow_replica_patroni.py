"""From a running Patroni cluster to koi by the manual, and its pages for HAProxy and PgBouncer."""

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
        self.patronis = {}
        for name in self.names:
            self.site.execute(name, "install", "-d", "-o", "postgres", FOLDER)
            configuration = patroni_configuration(name, FOLDER, server_programs())
            configuration["postgresql"]["parameters"]["unix_socket_directories"] += ",/run/postgresql"
            configuration["bootstrap"]["dcs"].update(ttl=120, retry_timeout=50)  # for a busy machine
            configuration["postgresql"]["pg_hba"].insert(0, "local all all peer")
            (self.site[name].folder / "postgresql/lib/patroni/config.yml").write_text(
                json.dumps(configuration)
            )
            self.as_postgres(name, *etcd_command(name), "--heartbeat-interval=200", "--election-timeout=3000")
        try:
            demo.await_that(self.start_patroni, PATIENCE, "Patroni has a leader and two standbys", 1)
        except demo.Failure as failure:
            self.fail(f"{failure}\n{(self.site.folder / 'others.log').read_text()[-8000:]}")
        self.site.psql(
            self.leader, "CREATE ROLE app LOGIN PASSWORD 'app-secret'", "CREATE DATABASE app OWNER app"
        )
        self.site.psql(self.leader, "\\connect app", "SET ROLE app", Writer.TABLE)
        servers = [APPLICATION.replace(VIP, address) for address in ADDRESSES.values()]
        self.site.writer = Writer(servers, self.site.network.machine("client"), pause=0.1, timeout=10)
        self.site.writer.start()
        self.site.await_writes()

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

    def proxy(self, program, text):
        file = self.site.folder / f"{program}.conf"
        file.write_text(text)
        words = ("-f", file) if program == "haproxy" else ("-u", "postgres", file)
        self.spawn(["ip", "netns", "exec", self.site.network.machine("client"), program, *words])

    def in_recovery(self, port):
        target = APPLICATION.replace(VIP, f"127.0.0.1 port={port}")
        with (
            contextlib.suppress(DatabaseError),
            Connection(target, 8, self.site.network.machine("client")) as c,
        ):
            return c.query("SELECT pg_is_in_recovery()")[0][0]

    def await_proxies(self):
        for port, wanted in {5000: "f", 5001: "t", 6432: "f"}.items():
            self.eventually(lambda p=port, w=wanted: self.in_recovery(p) == w, f"port {port} works")

    def test_switch_with_the_data_in_place_and_then_proxies_follow_a_failover(self):
        replaced = {"/etc/patroni/config.yml": f"{FOLDER}/config.yml"}
        definition, pause, _, apply, slots = blocks("how-to/from-patroni.md", "The switch", **replaced)
        self.file(definition)
        inodes = {name: self.site.execute(name, "stat", "-c", "%i", f"{FOLDER}/data") for name in self.names}
        self.settle()
        self.assert_refused_without_a_rule_for_koi()
        added = self.site[self.leader].run("koi", "service", "add", "postgresql", f"data={FOLDER}/data")
        self.assertEqual((1, True), (added.returncode, "Patroni still manages" in added.stdout), added.stdout)
        run_block(self, self.site["a"], pause)
        refusal = self.change("apply", self.site.folder / "cluster.conf", code=1)
        self.assertIn("Patroni still manages", refusal["message"])
        for process in self.patronis.values():  # as its unit does
            os.kill(process.pid, signal.SIGTERM)
            process.wait(60)
        run_block(self, self.site["a"], apply)
        master = self.await_replicating()
        for name in self.names:
            self.site.psql(name, slots)
            self.assertEqual(inodes[name], self.site.execute(name, "stat", "-c", "%i", f"{FOLDER}/data"))
        self.assertEqual("", self.everywhere("SELECT 1 FROM pg_replication_slots WHERE slot_name !~ '^koi_'"))
        self.assert_no_row_lost()

        returned = self.as_postgres(master, "patroni", "config.yml")
        self.await_problem(f"Patroni runs on {master}")
        returned.terminate()
        returned.wait(60)
        self.await_no_problem("Patroni")
        master = self.await_replicating()

        self.set_keys("settings.max_connections=80")
        self.await_problem("restart pending: max_connections")
        self.change("restart", "postgresql", "--yes")
        self.assertEqual("80", self.everywhere("SHOW max_connections"))

        self.apply(self.site["a"].koi("export").stdout + 'api { listen "0.0.0.0:4280" }\n')
        users = self.site.folder / "users"
        users.write_text('"app" "app-secret"\n')
        self.proxy("haproxy", blocks("how-to/connect-applications.md", "HAProxy")[1])
        pgbouncer, *_ = blocks(CLIENTS, "PgBouncer", **{"/etc/pgbouncer/userlist.txt": users})
        self.proxy("pgbouncer", pgbouncer + "unix_socket_dir =\n")
        self.await_proxies()
        self.site.power_off(master)
        self.site.await_writes()
        self.await_proxies()
