"""PostgreSQL on nodes in different subnets, with a router between them."""

import contextlib
import re
import shutil
import subprocess
import unittest

from definition_case import DefinitionCase
from manual import blocks
from postgresql_case import PostgresqlCase

from harness.case import LONG_LEASE
from harness.pgclient import Connection, DatabaseError, Writer
from harness.postgresql_site import PATIENCE, PostgresqlSite, missing_for_postgresql
from harness.routed import RoutedSite

LOGIN = "user=app password=app-secret dbname=app connect_timeout=2"
CLIENTS = "clients 10.9.9.0/24"


class Site(RoutedSite, PostgresqlSite):
    def target(self):
        return f"host={','.join(map(self.address, self.machines))} target_session_attrs=primary {LOGIN}"

    def connect(self, timeout=60):
        return Connection(self.target(), timeout, self.network.machine("client"))

    def new_writer(self, **options):
        return Writer([self.target()], self.network.machine("client"), **options)


def database(keys=""):
    return f"service postgresql {{ template postgresql  probe_interval 2s  {keys} }}\n"


class RoutedTest(PostgresqlCase, DefinitionCase):
    """The last machine, d, runs only from the moment at which a test lets it join."""

    names = ("a", "b", "c", "d")

    @classmethod
    def setUpClass(cls):
        if (reason := missing_for_postgresql()) is not None:
            raise unittest.SkipTest(reason)
        cls.site = Site(cls.names)
        cls.addClassCleanup(cls.site.remove)
        cls.spare = cls.site.machines.pop("d")
        cls.site.data_nodes.remove("d")
        cls.site.install(LONG_LEASE, services=False)

    def setUp(self):
        if self.site.writer is None:
            self.settle()
            self.assertEqual("done", self.apply(database())["state"])
            self.site.psql(
                self.site.await_replicating(),
                "CREATE ROLE app LOGIN PASSWORD 'app-secret'",
                "CREATE DATABASE app OWNER app",
            )
            self.assertRaisesRegex(DatabaseError, "no pg_hba.conf entry", self.site.connect)
        self.reload(database(CLIENTS))
        if self.site.writer is None:
            with self.site.connect() as connection:
                connection.query(Writer.TABLE)
            self.site.start_writer(pause=0.1, timeout=10)
        self.primary = self.site.await_replicating()

    def tearDown(self):
        self.assert_no_row_lost()

    def reload(self, text):
        """Applies a change that must restart no server. Returns all that koi says."""

        def starts():
            return [self.site.psql(name, "SELECT pg_postmaster_start_time()") for name in self.site.machines]

        before = starts()
        said = self.site.execute("a", "koi", "apply", self.file(text), "--settle", "200ms")
        self.assertEqual(before, starts())
        return said

    def admitted(self, name):
        query = (
            "SELECT address FROM pg_hba_file_rules"
            " WHERE user_name = '{koi_replication}' AND auth_method <> 'reject'"
        )
        return set(self.site.psql(name, query).split())

    def await_admitted(self, *members):
        """Each of them admits its own subnets and exactly the others."""
        for name in members:
            wanted = {"samenet"} | {self.site.address(other) for other in members if other != name}
            self.eventually(lambda n=name, w=wanted: self.admitted(n) == w, f"{name} admits {wanted}")

    def test_a_failover_and_the_return_of_the_old_master(self):
        self.await_admitted("a", "b", "c")
        self.site.power_off(self.primary)
        self.assert_no_row_lost()
        self.site.power_on()
        self.site.await_replicating()

    def test_the_rules_follow_a_node_that_joins_stops_and_is_removed(self):
        token = re.search(r"koi\d-\S+", self.site.execute("a", "koi", "join-token"))[0]
        self.site.machines["d"] = self.spare
        self.site.data_nodes.append("d")
        self.site.execute("d", "koi", "join", token, "-f", "/etc/koi/koi.conf")
        conf = self.spare.conf
        conf.write_text(re.sub(r"(?ms)^time \{.*?\}\n", "", conf.read_text()) + LONG_LEASE)
        self.spare.start()
        self.site.await_replicating()
        self.await_admitted(*self.names)

        self.spare.process.terminate()
        self.assertEqual(0, self.spare.exit_code())
        del self.site.machines["d"]
        self.site.data_nodes.remove("d")
        self.change("reload", "postgresql")
        self.assertIn(self.site.address("d"), self.admitted(self.primary))
        self.site.execute("a", "koi", "member", "remove", "d", "--yes")
        self.await_admitted("a", "b", "c")

    def test_explicit_peers_only_reload_and_are_not_widened(self):
        said = self.reload(database(f'{CLIENTS}  peers "10.9.1.0/24, 10.9.2.0/24, 10.9.3.0/24"'))
        self.assertNotIn("does not cover", said)
        for name in self.site.machines:
            self.assertEqual({"10.9.1.0", "10.9.2.0", "10.9.3.0"}, self.admitted(name))
        narrow = self.file(database(f'{CLIENTS}  peers "10.9.1.0/24, 10.9.2.0/24"'))
        said = self.site.execute("a", "koi", "apply", narrow, "--dry-run")
        self.assertIn("peers does not cover c (10.9.3.1)", said)
        self.reload(database(CLIENTS))
        self.await_admitted("a", "b", "c")

    def test_apply_names_the_nodes_that_cannot_carry_a_virtual_ip(self):
        for keys, code, cause in (
            ("", 1, "no interface is in its subnet"),
            ("interface lan", 0, "caution: 10.9.2.100/24 is in no subnet of lan"),
        ):
            text = database(CLIENTS) + f"service vip {{ template vip  address 10.9.2.100/24  {keys} }}\n"
            done = self.site["a"].koi("apply", self.file(text), "--dry-run")
            self.assertEqual(code, done.returncode, done.stdout)
            lines = [line for line in done.stdout.splitlines() if cause in line]
            named = {name for line in lines for name in re.findall(r"\b[abc](?=[:,])", line)}
            self.assertEqual({"a", "c"}, named, done.stdout)

    @unittest.skipUnless(shutil.which("pgbouncer"), "missing: pgbouncer")
    def test_poolers_in_every_subnet_find_the_master(self):
        hosts = list(map(self.site.address, self.site.machines))
        nodes = ",".join(hosts)
        pool = f'group pool {{ service pgbouncer {{ template pgbouncer  servers "{nodes}" }} }}\n'
        self.reload(database(f'clients 10.9.0.0/16  pooler_nodes "{nodes}"') + pool)
        self.addCleanup(self.apply, database(CLIENTS), "--yes")

        for _ in self.before_and_after_a_move():
            self.eventually(lambda: all(self.serves(host, 6432) for host in hosts), "all serve", PATIENCE)

    @unittest.skipUnless(shutil.which("haproxy"), "missing: haproxy")
    def test_a_load_balancer_in_another_subnet_follows_the_master(self):
        hosts = {f"10.9.0.{number}": self.site.address(name) for number, name in enumerate("abc", 1)}
        api, haproxy = blocks("how-to/connect-applications.md", "HAProxy", **hosts)
        self.reload(database(CLIENTS) + api)
        client = ["ip", "netns", "exec", self.site.network.machine("client")]
        command = [*client, "haproxy", "-q", "-db", "-f", self.file(haproxy, "haproxy.cfg")]
        self.addCleanup(self.enterContext(subprocess.Popen(command)).kill)
        for _ in self.before_and_after_a_move():
            self.eventually(lambda: self.serves("127.0.0.1", 5000), "it leads to the master", PATIENCE)

    def before_and_after_a_move(self):
        yield
        successor = self.site.others(self.primary)[0].name
        self.site.execute(successor, "koi", "move", "default", successor)
        yield

    def serves(self, host, port):
        target, client = f"host={host} port={port} {LOGIN}", self.site.network.machine("client")
        with contextlib.suppress(DatabaseError), Connection(target, 5, client) as connection:
            return connection.query("SELECT pg_is_in_recovery()") == [["f"]]
        return False
