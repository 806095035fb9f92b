"""Pausing PgBouncer, and the template pgbouncer, with real servers and no daemon."""

import contextlib
import os
import select
import shutil
import signal
import socket
import subprocess
import time
import unittest
from collections.abc import Callable
from concurrent.futures import Future, ThreadPoolExecutor
from pathlib import Path

from certificates import self_signed
from driver_scripts import PASSWORD, spawn_script
from poolers import CONSOLE_PASSWORD, recent_pgbouncer, scram_login, write_own_pooler

from harness.machines import ROOT, demo
from harness.pgclient import Connection, DatabaseError, libpq
from postgresql_scripts import PATIENCE, PROGRAMS, ScriptsCase, children_of

CONSOLE = f"dbname=pgbouncer user=koi password='{CONSOLE_PASSWORD}'"
SECRET = "p001e7" * 10
TEMPLATE_CONSOLE = f"dbname=pgbouncer user=koi_pooler password={SECRET}"
CLOSE_NEEDED = 12  # a column of SHOW SERVERS in version 1.18
RULES = """host all +blocked 127.0.0.9/8 reject
hostssl all secure all scram-sha-256
host all secure all reject
host all named localhost reject
host all outside 127.0.0.1/32 ident
host samerole teammate samehost md5
host all teammate all reject
host all all samenet scram-sha-256
"""


@unittest.skipIf(shutil.which("pgbouncer") is None, "missing: the package pgbouncer")
class PoolersTest(ScriptsCase):
    server_settings = ""

    def program(self):
        return shutil.which("pgbouncer")

    def begin(self, parameter, *standbys):
        self.port, self.dead = demo.free_ports(socket.SOCK_STREAM, 2)
        (self.a.service / "pooler.password").write_text(f"\ufeff{CONSOLE_PASSWORD}\r\n")
        (self.a.service / "secrets/pooler").write_text(SECRET + "\n")
        for each in (self.a, self.b):
            each.variables["KOI_SETTINGS"] = f"koi.{parameter}=127.0.0.1:{self.port}, 127.0.0.1:{self.dead}"
            each.variables["KOI_SETTINGS"] += self.server_settings
        self.form(*standbys)
        self.a.sql("CREATE USER app PASSWORD 'app-secret'")
        self.a.sql("CREATE DATABASE app OWNER app")

    def connect(self, words="", seconds=30):
        target = f"host=127.0.0.1 port={self.port} user=app password=app-secret dbname=app {words}"
        return self.enterContext(Connection(target, seconds))

    def console(self):
        return self.connect(CONSOLE)

    def serves(self, words="", seconds=30):
        try:
            return self.connect(words, seconds).query("SELECT 1") == [["1"]]
        except DatabaseError:
            return False

    def prepare(self, step, code=0, on=None):
        node = on or self.a
        while True:
            process = node.spawn("./prepare", KOI_PREPARE=step, KOI_MASTER=node.name, KOI_TIMEOUT_MS=60000)
            output = process.communicate(timeout=PATIENCE)[0]
            if "checkpoint" not in output or process.returncode != 93:
                self.assertEqual(code, process.returncode, output)
                return output

    def await_notice(self, pattern):
        self.a.await_checked(self.a, "KOI_NOTICE .*" + pattern)

    def write_own(self, more=""):
        server = f"host={self.a.address} port={self.a.port}"
        changes = {"host=10.9.0.100 port=5432": server + more.replace("SERVER", f"{server} dbname=app")}
        changes["pool_mode = transaction"] = "pool_mode = transaction\napplication_name_add_host = 1"
        return write_own_pooler(self.a.root, changes | {"= 6432": f"= {self.port}", "= *": "= 127.0.0.1"})

    def test_own_pooler(self):
        self.begin("poolers", self.b)
        pooler = self.a.spawn(self.program(), "-q", self.write_own())
        self.addCleanup(lambda: (pooler.kill(), pooler.communicate()))
        demo.await_that(self.serves, PATIENCE, "the pooler serves", 0.1)
        self.await_notice(f"cannot pause PgBouncer at 127.0.0.1:{self.dead}: Connection refused")
        self.prepare("successor", 0, self.b)
        refusal = self.b.run("./prepare", code=1, KOI_PREPARE="successor", KOI_SETTINGS="")
        self.assertIn("It would not resume PgBouncer", refusal)
        self.check_successor_without_login()
        self.check_long_transaction()
        self.check_pause_of_an_administrator()
        self.check_mixed_databases()
        self.check_late_pause_after_a_failover(pooler)

    def test_a_move_waits_for_a_pooler_that_has_just_fallen_silent(self):
        self.begin("poolers", self.b)
        # With a full backlog, the kernel ignores new connections as a lost machine does.
        with socket.create_server(("127.0.0.1", self.port), backlog=0):
            self.enterContext(socket.create_connection(("127.0.0.1", self.port)))
            self.assertIn(f"cannot reach PgBouncer at 127.0.0.1:{self.port}", self.prepare("master", 93))
            time.sleep(10)
            self.prepare("master")

    def check_successor_without_login(self):
        file = self.b.service / "pooler.password"
        password = file.read_text()
        file.write_text("outdated")
        text = f"cannot log in at PgBouncer at 127.0.0.1:{self.port}"
        self.assertIn(text, self.prepare("successor", 93, self.b))
        self.b.await_checked(self.a, "KOI_NOTICE .*" + text)
        file.write_text(password)

    def check_long_transaction(self):
        self.prepare("master")
        self.assertFalse(self.serves(seconds=1))
        self.prepare("resume")
        client = self.connect("application_name=report")
        ((pid,),) = client.query("BEGIN; SELECT pg_backend_pid()")
        self.prepare("master", 93)
        self.assertTrue(self.serves())
        self.assertIn(f"of app in the database app is open (pid {pid}, report", self.prepare("master", 93))
        client.query("COMMIT")

    def check_pause_of_an_administrator(self):
        for what in ("", " app"):
            self.console().query("PAUSE" + what)
            self.prepare("master")
            self.prepare("resume")
            if what:
                self.await_notice("has a pause that is not koi's")
            self.console().query("RESUME" + what)  # This fails unless it is still paused.
            self.assertTrue(self.serves())

    def check_mixed_databases(self):
        self.write_own("\nMy-db = SERVER\nkept = SERVER pool_mode=session\nother = host=127.0.0.1 port=1")
        self.console().query("RELOAD")
        self.assertTrue(self.serves("dbname=kept"))
        self.await_notice("has session pools, which koi does not pause: kept")
        self.prepare("master")
        self.assertEqual({"app", "My-db"}, self.paused())

    def paused(self):
        return {row[0] for row in self.console().query("SHOW DATABASES") if row[-2] == "1"}

    def check_late_pause_after_a_failover(self, pooler):
        session = self.enterContext(contextlib.ExitStack())
        target = f"host=127.0.0.1 port={self.port} {CONSOLE} application_name='koi pause'"
        late = session.enter_context(Connection(target))
        self.a.demote("lease-lost", 800)
        self.b.position()
        self.b.promote(2)
        os.kill(pooler.pid, signal.SIGSTOP)
        self.assertIn("no answer", self.prepare("resume", 93, self.b))
        os.kill(pooler.pid, signal.SIGCONT)
        self.assertIn("is still open", self.prepare("resume", 93, self.b))
        self.assertEqual(set(), self.paused())
        late.query("PAUSE app")
        session.close()
        self.prepare("resume", 0, self.b)
        self.assertEqual(set(), self.paused())

    def template(self, action, code=0, setting="", look=True, hosts=None, **variables):
        """The third node's folder holds the pooler. The file `hosts` replaces /etc/hosts for it."""
        servers = f"koi.servers={self.b.address},{self.a.address}\nkoi.server_port={self.a.port}"
        if look:
            (self.c.folder / "lookup").unlink(missing_ok=True)
        environment = {
            "KOI_ACTION": action,
            "KOI_SERVICE": "pgbouncer",
            "KOI_SETTINGS": f"{servers}\n{setting}",
            "STATE_FOLDER": self.c.folder,
            "POOLER_PORT": self.port,
            "LISTEN": "127.0.0.1",
            "PGBOUNCER": self.program(),
            "PSQL": shutil.which("psql"),
            "TLS_CERT": self.c.folder / "cert",
            "TLS_KEY": self.c.folder / "key",
        }
        script = f"./{action}" if action in ("hand-back", "probe") else "./service"
        command = ("env", "-C", self.a.root / "pgbouncer", script)
        if hosts:
            mount = 'mount --bind "$0" /etc/hosts && mount --bind /dev/null /etc/resolv.conf'
            become = 'exec setpriv --reuid postgres --regid postgres --clear-groups "$@"'
            command = ("unshare", "--mount", "sh", "-c", f"{mount} && {become}", hosts, *command)
        process = spawn_script(self.c, "root" if hosts else "postgres", command, environment | variables)
        output = process.communicate(timeout=PATIENCE)[0]
        self.assertEqual(code, process.returncode, output)
        return output

    def install_template(self):
        folder, certificate, key = self.a.root / "pgbouncer", self.c.folder / "cert", self.c.folder / "key"
        shutil.copytree(ROOT / "templates/pgbouncer", folder)
        for shared in ("common.sh", "koi-pooler-probe.sh", "server.sh"):
            shutil.copy(ROOT / "templates" / shared, folder)
        shutil.copy(ROOT / "templates/certificates.sh", folder / "koi-certificates.sh")
        (folder / "secrets").symlink_to(self.a.service / "secrets")
        self_signed(certificate, key)
        shutil.chown(key, "postgres")
        for each in (self.a, self.b):
            each.variables = {"TLS_CERT": certificate, "TLS_KEY": key}
        (self.a.service / "pg_hba.conf").write_text(RULES)
        self.begin("pooler_nodes", self.b)

    def start_template(self):
        self.install_template()
        self.await_notice("cannot pause")
        self.template("start")

    @contextlib.contextmanager
    def frozen_master(self):
        """The kernel goes on accepting connections and acknowledging data."""
        postmaster = self.a.postmaster()
        os.kill(postmaster, signal.SIGSTOP)
        children = children_of(postmaster)
        try:
            for pid in children:
                os.kill(pid, signal.SIGSTOP)
            yield
        finally:
            for pid in (*children, postmaster):
                os.kill(pid, signal.SIGCONT)

    def check_frozen_master_is_left(self, redirect):
        self.start_template()
        busy, idle, other = self.connect(), self.connect(), self.connect("dbname=postgres")
        busy.query("BEGIN")
        with ThreadPoolExecutor() as threads, self.frozen_master():
            waiting = threads.submit(busy.query, "SELECT 1")
            self.b.position()
            self.b.promote(2)
            redirect()
            self.assertIsInstance(waiting.exception(10), DatabaseError)
            kept = [other, idle] if isinstance(self, RecentPoolersTest) else [other]
            for client in (self.connect(), *kept):
                self.assertEqual([[self.b.address]], client.query("SELECT host(inet_server_addr())"))
            client.query("BEGIN")
            self.template("reload")
            redirect()
            client.query("COMMIT")

    def test_the_successor_ends_transactions_on_a_frozen_master(self):
        self.check_frozen_master_is_left(lambda: self.prepare("resume", 0, self.b))

    def test_the_lookup_ends_transactions_on_a_frozen_master(self):
        self.check_frozen_master_is_left(lambda: self.template("status"))

    def test_idle_clients_stay_while_the_former_masters_kernel_is_silent(self):
        self.start_template()
        self.template("status")
        busy, idle = self.connect(), self.connect()
        busy.query("BEGIN")
        with ThreadPoolExecutor() as threads, self.frozen_master():
            # With a full backlog, the kernel ignores new connections as a lost machine does.
            with contextlib.suppress(TimeoutError):
                while True:
                    socket.create_connection((self.a.address, self.a.port), 0.5).close()
            waiting = threads.submit(busy.query, "SELECT 1")
            self.b.position()
            self.b.promote(2)
            self.prepare("resume", 0, self.b)
            self.assertEqual([[self.b.address]], idle.query("SELECT host(inet_server_addr())"))
            self.template("status")  # No time-out ends this link, so the lookup must.
            self.assertIsInstance(waiting.exception(10), DatabaseError)

    def test_a_master_that_is_frozen_for_4_s_costs_no_client(self):
        self.start_template()
        busy, idle = self.connect("dbname=postgres"), [self.connect() for _ in range(20)]
        busy.query("BEGIN")
        # The idle clients then need a new server connection, as they do after server_idle_timeout.
        self.a.sql("SELECT pg_terminate_backend(pid, 10000) FROM pg_stat_activity WHERE datname = 'app'")
        with ThreadPoolExecutor(21) as threads, self.frozen_master():
            queries = [threads.submit(busy.query, "COMMIT")]
            for client in idle:
                queries.append(threads.submit(client.query, "SELECT 1"))
                time.sleep(0.2)
        self.assertEqual([], [query.exception() for query in queries if query.exception()])

    def begin_stop(self) -> Future[str]:
        """Returns when the pooler has been told of the stop."""
        console = self.connect(TEMPLATE_CONSOLE)
        threads = self.enterContext(ThreadPoolExecutor())
        stop = threads.submit(self.template, "stop", KOI_TIMEOUT_MS=10_000 * PATIENCE)

        def has_begun() -> bool:
            if isinstance(self, RecentPoolersTest):
                return "Connection refused" in self.refusal("user=app")
            return any(row[CLOSE_NEEDED] == "1" for row in console.query("SHOW SERVERS"))

        demo.await_that(has_begun, PATIENCE, "the stop begins", 0.05)
        return stop

    def test_a_stop_lets_open_transactions_end(self) -> None:
        self.start_template()
        long, short, idle = self.connect(), self.connect(), self.connect()
        long.query("BEGIN; CREATE TABLE kept ()")
        short.query("BEGIN")
        stop = self.begin_stop()
        short.query("SELECT pg_sleep(4); COMMIT")
        if not isinstance(self, RecentPoolersTest):
            # It cannot close its port, so it serves all clients while those transactions last.
            later = self.connect()
            later.query("BEGIN")
            long.query("COMMIT")
            long = later
            demo.await_that(lambda: "no more connections" in self.refusal("user=app"), PATIENCE, "a refusal")
            self.connect(TEMPLATE_CONSOLE).query("RESUME")  # as a new master does; it cancels a shutdown
        self.assertTrue(select.select([libpq().PQsocket(idle.handle)], [], [], PATIENCE)[0])

        def is_disconnected() -> bool:
            try:
                return not short.query("SELECT 1")
            except DatabaseError as error:
                self.assertNotIn("no answer", str(error))
                return True

        demo.await_that(is_disconnected, PATIENCE, "the client without a transaction is disconnected", 0.1)
        long.query("SELECT pg_sleep(4); COMMIT")
        stop.result()
        self.template("status", 92)
        self.template("start")
        self.connect().query("SELECT FROM kept")

    def test_a_stop_ends_a_transaction_at_its_limit(self) -> None:
        self.start_template()
        # The guards give no time-out.
        for variables, least, most in (({"KOI_TIMEOUT_MS": 12000}, 7, 12), ({}, 2, 7)):
            client = self.connect()
            client.query("BEGIN")
            begun = time.monotonic()
            self.template("stop", **variables)
            self.assertTrue(least <= (took := time.monotonic() - begun) < most, took)
            self.assertRaises(DatabaseError, client.query, "COMMIT")
            self.template("start")

    def test_a_stop_does_not_wait_for_the_transactions_of_a_frozen_pooler(self) -> None:
        self.start_template()
        self.connect().query("BEGIN")
        os.kill(int((self.c.folder / "pid").read_text()), signal.SIGSTOP)
        self.template("stop", KOI_TIMEOUT_MS=10_000 * PATIENCE)
        self.template("status", 92)

    def test_the_built_in_user_has_no_empty_password(self) -> None:
        self.start_template()
        self.template("reload", setting="stats_users=pgbouncer")
        self.assertFalse(scram_login(self.port, "pgbouncer", "", "pgbouncer"))
        self.assertFalse(scram_login(self.port, "pgbouncer", ""))
        self.a.sql("CREATE USER pgbouncer PASSWORD 'app-secret'")
        self.template("status")
        self.assertEqual("", self.refusal("user=pgbouncer"))

    def test_an_expired_certificate_is_reported_until_a_reload(self) -> None:
        self.start_template()
        certificate, key = self.c.folder / "cert", self.c.folder / "key"
        (self.a.root / "trusted").symlink_to(certificate)
        verified = f"user=app sslmode=verify-full sslrootcert={self.a.root}/trusted"
        expired = r"KOI_PROBLEM \[CERTIFICATE_EXPIRING.*\n.*`koi reload pgbouncer`"
        self_signed(certificate, key, days=(-2, -1))
        shutil.chown(key, "postgres")
        self.template("reload")
        self.assertIn("certificate verify failed", self.refusal(verified))
        self.assertRegex(self.template("status", KOI_FEATURE_LEVEL=5), expired)
        self_signed(certificate, key)
        shutil.chown(key, "postgres")
        self.assertRegex(self.template("status", KOI_FEATURE_LEVEL=5), expired)
        self.template("reload")
        self.assertNotIn("CERTIFICATE", self.template("status"))
        self.assertEqual("", self.refusal(verified))

    def test_new_passwords_work_and_are_not_logged(self) -> None:
        self.server_settings = "\nshared_preload_libraries=auto_explain\nauto_explain.log_min_duration=0"
        self.start_template()
        file, log = self.a.service / "secrets/pooler", self.a.state / "server.log"
        self.a.sql("ALTER ROLE koi_replication PASSWORD 'other'")
        self.a.await_checked(self.a, "restored the password")
        # libpq normalizes the second password, and not the third.
        for password in ("renewed'\\", "renewed\u00a0\u00b2\u00ade\u0301", "renewed\u00b2\u20b9"):
            file.write_text(password + "\n")
            self.template("validate")
            self.a.run("./reload")

            def is_in_force() -> bool:
                self.a.await_checked(self.a, "")
                self.template("reload")
                return f'"{file.read_text().strip()}"' in (self.c.folder / "logins").read_text()

            demo.await_that(is_in_force, 60, "the pooler logs in with the new password", 0.3)
            self.assertTrue(self.serves())
        self.assertFalse(scram_login(self.port, "koi_pooler", SECRET, "pgbouncer"))
        self.assertTrue("COMMENT ON ROLE koi_pooler" in log.read_text(), "the extension logs koi's queries")
        self.assertEqual([], [each for each in (PASSWORD, SECRET, "renewed") if each in log.read_text()])
        file.write_text('a"b\n')
        self.assertIn("without double quotes", self.template("validate", 1))

    def test_a_name_that_gets_another_address(self) -> None:
        self.install_template()
        self.await_notice("cannot pause")
        hosts, where = self.a.root / "hosts", "SELECT host(inet_server_addr()), pg_backend_pid()"
        options = {"hosts": hosts, "setting": "koi.servers=db.test\ndns_max_ttl=0.1"}
        hosts.write_text(f"{self.a.address} db.test\n")
        self.template("start", **options)
        client = self.connect()
        session = client.query(where)
        self.template("status", **options)
        self.assertEqual(session, client.query(where))
        self.b.position()
        self.b.promote(2)
        hosts.write_text(f"{self.b.address} db.test\n")

        def follows() -> bool:
            self.template("status", **options)
            return client.query(where)[0][0] == self.b.address

        demo.await_that(follows, 30, "the pooler leaves the former master", 1)

    def probe(self, code: int = 0) -> str:
        variables = {"KOI_PROBE": "use", "KOI_PROBE_ADDRESS": "127.0.0.1", "KOI_TIMEOUT_MS": 30000}
        return self.template("probe", code, KOI_NODE="c", **variables)

    def test_a_disabled_database_is_a_critical_problem(self) -> None:
        self.start_template()
        self.connect()  # PgBouncer lists a database of the wildcard entry only while it has a connection
        for command in ("DISABLE", "ENABLE"):
            psql = ("psql", "-h", self.c.folder, "-p", self.port, "-U", "pgbouncer", "pgbouncer")
            self.c.run(*map(str, psql), "-c", f"{command} app")
            (self.c.folder / "lookup").write_text("1 0\n")
            said = self.template("status")
            self.assertEqual(command == "DISABLE", "of the database app away" in said, said)

    def test_clients_beyond_a_limit_are_a_critical_problem(self) -> None:
        self.start_template()
        self.probe()
        self.template("reload", setting="max_client_conn=2")
        self.connect()
        self.assertNotIn("LIMIT", self.template("status", setting="max_client_conn=2"))
        self.connect()
        self.assertIn("max_client_conn", self.probe(1))
        self.assertIn(
            "AT_LIMIT critical] PgBouncer turns", self.template("status", setting="max_client_conn=2")
        )
        self.template("reload")
        self.assertNotIn("LIMIT", self.template("status"))
        pid = (self.c.folder / "pid").read_text().strip()
        files = len(os.listdir(f"/proc/{pid}/fd"))
        limit = ["runuser", "-u", "postgres", "--", "prlimit", "--pid", pid, f"--nofile={files}:"]
        subprocess.run(limit, check=True)
        (self.c.folder / "lookup").write_text("1 0\n")
        self.assertIn(f"limit of {files} open files", self.template("status", 93, look=False))

    def issue(self, identity: str, authority: Path | None = None) -> str:
        """Does the daemon's part. Returns the words with which a client verifies the new certificate."""
        folder = self.a.root / "pgbouncer/tls"
        folder.mkdir(exist_ok=True)
        self_signed(folder / "server.crt", folder / "server.key")
        shutil.chown(folder / "server.key", "postgres")
        shutil.copy(authority or folder / "server.crt", folder / "ca.crt")
        (folder / "id").write_text(identity + "\n")
        return f"user=app sslmode=verify-full sslrootcert={folder}/server.crt"

    def test_the_clusters_certificate_is_taken_and_renewed_without_a_restart(self) -> None:
        self.install_template()
        self.await_notice("cannot pause")
        folder, none = self.a.root / "pgbouncer/tls", {"TLS_CERT": "", "TLS_KEY": "", "KOI_FEATURE_LEVEL": 6}

        def status(mode: str = "offer", code: int = 0) -> str:
            return self.template("status", code, f"koi.tls={mode}", **none)

        self.template("start", setting="koi.tls=require", **none)
        self.assertIn("has no certificate yet", status("require", 93))
        self.assertIn("Connection refused", self.refusal("user=app"))
        self.template("reload", **none)
        self.assertIn("KOI_LACKS tls tls offer", status("off"))
        client = self.connect()
        self.template("reload", setting="koi.tls=offer", **none)
        self.assertNotIn("KOI_CERTIFICATE", status())
        for identity in ("first", "second"):
            verified = self.issue(identity)
            self.assertIn(f"KOI_CERTIFICATE {identity}", status() + status())
            self.assertEqual("", self.refusal(verified))
        self_signed(self.a.root / "unrelated", folder / "server.key")
        shutil.chown(folder / "server.key", "postgres")
        (folder / "id").write_text("mismatched\n")
        self.assertRegex(status(), "(?s)CERTIFICATE_REJECTED.*KOI_CERTIFICATE second")
        self.assertEqual("", self.refusal(verified))

        self.issue("third")
        self.template("reload", setting="koi.tls=require", **none)
        self.assertIn("SSL required", self.refusal("user=app"))
        self.assertEqual("", self.refusal(verified))
        self.probe()
        self.assertEqual([["1"]], client.query("SELECT 1"))
        self.assertIn("KOI_CERTIFICATE own", self.template("status", setting="koi.tls=require"))
        self.check_verification(status, verified)

    def check_verification(self, status: Callable[..., str], verified: str) -> None:
        """The server's certificate has its address as its only name."""
        certificate, key = self.c.folder / "cert", self.c.folder / "key"
        self_signed(certificate, key, names=f"IP:{self.a.address}")
        shutil.chown(key, "postgres")
        self.a.run("./reload")
        (self.a.root / "pgbouncer/tls/verify").touch()
        self.issue("trusted", certificate)
        self.assertIn("KOI_CERTIFICATE trusted", status("require") + status("require"))
        self.assertEqual("", self.refusal(verified))
        self.issue("untrusted")
        self.assertIn("certificate verify failed", status("require", 93))
        self.assertNotEqual("", self.refusal(f"{verified} dbname=postgres connect_timeout=3"))

    def test_a_linked_pooler_follows_the_databases_nodes(self) -> None:
        self.install_template()
        self.await_notice("cannot pause")
        known = f"db/a={self.a.address}"

        def run(action: str, nodes: str, code: int = 0) -> str:
            variables = {"KOI_LINKED_NODES": nodes, "KOI_NODE": "c"}
            return self.template(action, code, "koi.database=db/postgresql", **variables)

        run("validate", "")
        run("start", "db/a= db/b= ...")
        self.assertIn("has heard no node", run("status", "...", 93))
        run("status", known)
        client = self.connect()
        client.query("BEGIN")
        for nodes in (f"db/_b={self.b.address} {known}", "...", "db/_b=", "db/a= db/_b="):
            self.assertIn(f"to {self.a.address}", run("status", nodes))
            self.assertEqual([[self.a.address]], self.connect().query("SELECT host(inet_server_addr())"))
            self.assertIn(self.b.address, (self.c.folder / "nodes").read_text())
        client.query("COMMIT")
        run("status", "db/a=")
        self.assertNotIn(self.b.address, (self.c.folder / "koi_server_0.ini").read_text())

    def test_template(self):
        self.install_template()
        certificate = self.c.folder / "cert"
        self.check_refusals()
        self.template("start")
        self.assertIn("finds no master", self.template("status", 93))
        self.assertIn("Connection refused", self.refusal("user=app"))
        self.a.sql("ALTER DEFAULT PRIVILEGES GRANT ALL ON FUNCTIONS TO app")
        self.await_notice("cannot pause")
        self.assertEqual(f"KOI_REPORT to {self.a.address}\n", self.template("status"))
        self.assertIn("does not match host name", self.template("status", 93, TLS_CA=certificate))
        self.check_logins()
        self.check_missing_server()
        self.check_silent_server()
        self.check_move()
        self.check_changed_rules()
        self.template("stop")
        self.template("status", 92)

    def check_refusals(self):
        self.template("validate", setting="default_pool_size=5")
        self.assertIn("pool_sise", self.template("validate", 1, "pool_sise=5"))
        self.assertIn("koi manages auth_type", self.template("validate", 1, "auth_type=trust"))
        self.assertIn("found 'a:5432'", self.template("validate", 1, "koi.servers=a:5432"))
        self.assertIn("does not start", self.template("validate", 1, TLS_KEY="/etc/hostname"))

    def refusal(self, words):
        """Why the login fails; empty if it works. Unlike `connect`, this can use TLS."""
        target = f"host=127.0.0.1 port={self.port} password=app-secret dbname=app sslmode=disable {words}"
        command = [PROGRAMS / "psql", "-Xw", target, "-c", "SELECT 1"]
        return subprocess.run(command, capture_output=True, text=True, timeout=60, check=False).stderr

    def check_logins(self):
        hidden = {"boss": "SUPERUSER", "deputy": "IN ROLE boss", "copier": "REPLICATION"}
        hidden["expired"] = "VALID UNTIL '2001-01-01'"
        rejected = {"member": "IN ROLE blocked", "named": "", "outside": "", "secure": ""}
        self.a.sql("CREATE ROLE blocked")
        for name, options in (hidden | rejected | {"teammate": "IN ROLE app", "former": ""}).items():
            self.a.sql(f"CREATE USER {name} PASSWORD 'app-secret' {options}")
        self.template("status")
        known = self.a.sql("SELECT name FROM koi_pooler.logins(NULL)").split()
        self.assertEqual({"app", "teammate", "former", *rejected}, set(known))
        self.assertEqual(
            "f", self.a.sql("SELECT has_function_privilege('app', 'koi_pooler.logins(text)', 'EXECUTE')")
        )
        for name in (*hidden, "app password=wrong", "app dbname=pgbouncer"):
            self.assertIn("FATAL", self.refusal(f"user={name}"), name)
        # These words are the pooler's own, so the server's rules were not what stopped the client.
        for name in (*rejected, "teammate dbname=postgres", f"koi_pooler dbname=postgres password={SECRET}"):
            self.assertIn("login rejected", self.refusal(f"user={name}"), name)
        verified = f"sslmode=verify-full sslrootcert={shutil.copy(self.c.folder / 'cert', self.a.root)}"
        for name in ("app", "teammate", f"secure {verified}"):
            self.assertEqual("", self.refusal(f"user={name}"), name)
        self.assertTrue(scram_login(self.port, "former", "app-secret"))
        self.a.sql("ALTER USER former VALID UNTIL '2001-01-01'")
        self.template("status")
        self.assertIn("FATAL", self.refusal("user=former"))
        self.assertFalse(scram_login(self.port, "former", ""))
        self.a.sql("REVOKE CONNECT ON DATABASE app FROM PUBLIC")
        self.template("status")
        self.assertIn("FATAL", self.refusal(f"user=secure {verified}"))
        self.assertEqual("", self.refusal("user=app"))

    def check_missing_server(self):
        # A standby leaves out the poolers that its master has not reached, and this one has started late.
        self.a.await_checked(self.a, rf"(?s)\A(?!.*127.0.0.1:{self.port}:).*cannot pause")
        self.template("reload", setting=f"koi.server_port={self.dead}")
        self.b.await_checked(self.a, "KOI_PROBLEM .*would not find a master on " + self.b.name)
        self.assertIn("to the parameter servers", self.prepare("successor", 93, self.b))
        self.template("reload")
        self.prepare("successor", 0, self.b)

    def check_silent_server(self):
        """The check does not wait for the lookup, whose result a later check prints."""
        lookup = self.c.folder / "lookup"
        self.template("status")
        lookup.write_text("1 1\nKOI_REPORT earlier\n")
        server = int((self.a.data / "postmaster.pid").read_text().split()[0])
        os.kill(server, signal.SIGSTOP)
        try:
            self.assertEqual("KOI_REPORT earlier\n", self.template("status", look=False))
            demo.await_that(lambda: "no master" in lookup.read_text(), PATIENCE, "the lookup ends")
            self.assertIn("no master", self.template("status", look=False))
        finally:
            os.kill(server, signal.SIGCONT)

    def check_move(self):
        client, where = self.connect(), "SELECT host(inet_server_addr())"
        self.assertEqual([[self.a.address]], client.query(where))
        self.prepare("master")
        self.a.demote("move")
        self.b.position()
        self.b.promote(2)
        self.prepare("resume", 0, self.b)
        self.assertEqual([[self.b.address]], client.query(where))
        self.b.sql("CREATE USER later PASSWORD 'app-secret'")
        self.template("reload", setting="default_pool_size=5")
        self.prepare("master", 0, self.b)
        self.prepare("resume", 0, self.b)
        self.assertEqual([[self.b.address]], client.query(where))
        self.assertIn("koi_server_0.ini", self.template("hand-back"))

    def check_changed_rules(self):
        (self.a.service / "pg_hba.conf").write_text("host all all 198.51.100.0/24 md5\n")
        rules = self.b.data / "pg_hba.conf"
        rules.write_text(rules.read_text() + "nonsense\n")
        self.assertIn("PGBOUNCER_RULES_OUTDATED", self.template("status"))
        self.assertTrue(self.serves())
        self.template("stop")
        self.template("start")
        self.assertIn("gets no access rules, so it admits nobody", self.template("status", 93))
        rules.write_text("hostssl all all all md5\n")
        self.assertNotIn("has no rule", self.template("status"))
        self.assertIn("has no rule", self.template("status", TLS_CERT=""))
        rules.write_text("")
        self.b.run("./reload", KOI_SETTINGS="koi.pooler_nodes=127.0.0.1:1")
        self.assertRegex(self.template("status"), "(?s)has no rule.*PGBOUNCER_NOT_LISTED")
        self.assertFalse(self.serves())
        self.b.run("./reload", KOI_SETTINGS="")
        self.assertEqual("", self.b.sql("SELECT to_regrole('koi_pooler')"))


class RecentPoolersTest(PoolersTest):
    def program(self):
        return recent_pgbouncer()
