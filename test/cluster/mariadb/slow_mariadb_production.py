"""What `defaults 2` asks of the MariaDB scripts, with real servers. The test takes the daemon's part."""

import contextlib
import os
import shutil
import subprocess

from mariadb_scripts import PATIENCE, SERVER, ScriptsCase

from harness.machines import demo
from harness.mariadb_client import presented_certificate
from harness.pgclient import DatabaseError

LEVEL = {"KOI_FEATURE_LEVEL": "6"}


class TlsTest(ScriptsCase):
    def setUp(self):
        super().setUp()
        self.tls = self.folder / "service/tls"
        usage = "-addext", "keyUsage=keyCertSign"
        self.openssl("-subj", "/CN=authority", *usage, "-keyout", "ca.key", "-out", "ca.crt")

    def openssl(self, *words):
        request = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes"
        subprocess.run([*request.split(), *words], cwd=self.folder, check=True, capture_output=True)

    def issue(self, name, *nodes):
        self.tls.mkdir(exist_ok=True)
        addresses = "subjectAltName=" + ",".join(f"IP:{node.address}" for node in nodes)
        self.openssl(
            *("-subj", f"/CN={name}", "-CA", "ca.crt", "-CAkey", "ca.key"),
            *("-addext", addresses, "-addext", "basicConstraints=CA:FALSE"),
            *("-keyout", self.tls / "server.key", "-out", self.tls / "server.crt"),
        )
        shutil.copy(self.folder / "ca.crt", self.tls)
        shutil.chown(self.tls / "server.key", "mysql")
        (self.tls / "id").write_text(name + "\n")

    def choose(self, mode, *nodes):
        for node in nodes:
            node.variables.update(LEVEL, KOI_SETTINGS=f"koi.tls={mode}")

    def presented(self, node):
        """The name in the certificate that a verifying client gets."""
        return presented_certificate(f"{node.address}:{node.port}", self.folder / "ca.crt")["subject"][0][0][
            1
        ]

    def link(self, node):
        """Whether its receiver runs, has TLS, and verifies."""
        client = SERVER.parents[1] / "bin/mariadb", "--no-defaults"
        said = node.run(
            *client, "-S", (node.state / "socket").read_text().strip(), "-Ee", "SHOW SLAVE STATUS"
        )
        values = dict(line.strip().partition(": ")[::2] for line in said.splitlines())
        names = "Slave_IO_Running", "Master_SSL_Allowed", "Master_SSL_Verify_Server_Cert"
        return " ".join(values[name] for name in names)

    def test_files_come_and_change_without_a_restart_and_verifying_loses_no_relay_log(self):
        a, b = self.a, self.b
        self.choose("offer", a, b)
        a.run("./validate")
        self.form(b)
        session = self.enterContext(a.client())
        self.assertNotIn("KOI_CERTIFICATE", a.status(a))
        self.issue("first", a, b)
        self.assertIn("KOI_CERTIFICATE first", a.status(a))
        self.assertEqual("first", self.presented(a))
        # From 11.4 on, the client verifies the server by default, also without an authority.
        client = SERVER.parents[1] / "bin/mariadb", "--no-defaults", f"-h{a.address}", f"-P{a.port}"
        self.assertIn("TLS", a.run(*client, "-uapp", "-papp-secret", "-Ne", "SHOW STATUS LIKE 'Ssl_version'"))
        a.run(*client[:2], "-S", (a.state / "socket").read_text().strip(), "-e", "DO 1")
        self.assertIn("KOI_CERTIFICATE first", b.status(a))
        self.assertEqual("Yes No No", self.link(b))

        # Row 2 is acknowledged, and only in the relay log.
        b.await_rows("1")
        with b.root_session() as reader:
            reader.query("LOCK TABLES app.written READ")
            a.insert(2)
            (self.tls / "verify").touch()
            b.status(a)
            a.insert(3)
            self.assertEqual("Yes No No", self.link(b))
        b.await_rows("1 2 3")
        demo.await_that(lambda: b.status(a) and self.link(b) == "Yes Yes Yes", PATIENCE, "b verifies", 1)
        session.query("INSERT INTO written VALUES (4)")
        self.assertNotIn("KOI_PROBLEM", a.status(a))

        self.issue("second", b)
        self.assertIn("KOI_CERTIFICATE second", a.status(a))
        session.query("INSERT INTO written VALUES (5)")
        self.assertIn(f"IP address {a.address}", b.follow(a, code=1))
        (self.tls / "server.key").write_text("no key")
        (self.tls / "id").write_text("third\n")
        self.assertIn("KOI_CERTIFICATE second", a.status(a))

    def form_with_verification(self):
        self.issue("first", self.a, self.b)
        (self.tls / "verify").touch()
        self.choose("require", self.a, self.b)
        self.form(self.b)
        self.assertEqual("Yes Yes Yes", self.link(self.b))

    def test_a_standby_forgets_the_authority_when_it_stops_verifying(self):
        self.form_with_verification()
        (self.tls / "verify").unlink()
        self.openssl("-subj", "/CN=unrelated", "-keyout", "other.key", "-out", self.tls / "ca.crt")
        self.b.position()
        self.b.follow(self.a)
        self.assertEqual("Yes Yes No", self.link(self.b))

    def test_an_address_with_a_zone_is_verified_by_its_chain(self):
        self.a.variables["LISTEN"] = self.a.address = "::1"
        self.form_with_verification()
        self.a.address = "::1%1"
        self.b.position()
        self.b.follow(self.a)
        self.a.insert(2)
        self.b.await_rows("1 2")

    def test_a_connected_client_is_named_before_tls_is_required(self):
        self.form(self.b)
        change = LEVEL | {"KOI_CHANGED": "TLS_MODE", "KOI_SETTINGS": "koi.tls=require"}
        self.issue("issued", self.a)
        self.assertNotIn("KOI_CAUTION", self.a.run("./validate", **change))
        with self.a.client():
            self.assertRegex(self.a.run("./validate", **change), "KOI_CAUTION .* the user app from 127")

    def test_required_tls_with_an_own_certificate_admits_a_standby_that_has_not_changed_yet(self):
        a, b = self.a, self.b
        self.issue("own", a)
        own = shutil.move(self.tls, self.folder / "own")
        shutil.chown(own / "server.key", "mysql")
        self.issue("issued", a, b)
        options = self.folder / "own.cnf"
        options.write_text(
            (self.folder / "my.cnf").read_text() + f"ssl_cert={own}/server.crt\nssl_key={own}/server.key\n"
        )
        a.variables["MARIADB_CONFIG"] = options
        self.choose("require", a)
        self.choose("off", b)
        self.form(b)
        b.await_rows("1")
        self.assertEqual("Yes Yes No", self.link(b))
        self.assertIn("KOI_CERTIFICATE own", a.status(a))
        self.assertEqual("own", self.presented(a))
        self.assertRaisesRegex(DatabaseError, "insecure transport|Access denied", a.client)
        self.assertNotIn("KOI_LACKS tls", a.status(a))
        self.assertIn("KOI_LACKS tls tls offer", b.status(a))


class SizeTest(ScriptsCase):
    def setUp(self):
        super().setUp()
        options = self.folder / "my.cnf"
        options.write_text(options.read_text().replace("innodb_buffer_pool_size = 32M\n", ""))
        for node in (self.a, self.b):
            settings = "koi.size_memory=true\nkoi.log_megabytes=16\nmax_connections=10"
            node.variables.update(LEVEL, KOI_SETTINGS=settings, KOI_MEMORY_BYTES=str(600 << 20))

    def pool(self, node):
        return int(node.sql("SELECT @@innodb_buffer_pool_size")) >> 20

    def test_new_database_is_sized_on_every_node_and_bounds_its_log_and_reports_refusals(self):
        a, b = self.a, self.b
        self.form(b)
        self.assertEqual((256, 256), (self.pool(a), self.pool(b)))
        self.assertNotRegex(b.status(a), "KOI_LACKS memory|KOI_RESTART_PENDING")
        self.assertIn("share of memory has changed", b.status(a, KOI_MEMORY_BYTES=str(800 << 20)))
        del b.variables["KOI_MEMORY_BYTES"]
        for more, megabytes in (("", 384), ("\ninnodb_buffer_pool_size=64M", 64)):
            b.variables["KOI_SETTINGS"] += more
            b.run("./stop")
            b.run("./start")
            self.assertEqual(megabytes, self.pool(b))
        b.follow(a)

        log = b.state / "server.log"
        os.truncate(log, 17 << 20)
        demo.await_that(lambda: b.status(a) and 0 < log.stat().st_size < 9999, PATIENCE, "it is rotated", 0.3)
        self.assertIn("Slave SQL thread initialized", log.read_text())
        self.assertGreater((b.state / "server.log.1").stat().st_size, 16 << 20)

        # The peak is over before the next status.
        a.sql("GRANT SELECT ON app.* TO app", "REVOKE SUPER, CONNECTION ADMIN ON *.* FROM app")
        b.await_answer("SELECT Super_priv FROM mysql.user WHERE user = 'app'", "N")
        for node in (a, b):
            self.assertNotIn("MARIADB_CONNECTIONS_FULL", node.status(a))
            with contextlib.ExitStack() as sessions, self.assertRaisesRegex(DatabaseError, "Too many"):
                for _ in range(12):
                    sessions.enter_context(node.client())
            node.await_status(a, "has just refused clients")

    def test_adopted_database_keeps_its_memory(self):
        with self.a.start_by_hand() as session:
            session.query("CREATE DATABASE shop")
        self.a.run("./start")
        self.a.promote()
        self.assertEqual(128, self.pool(self.a))
        self.assertIn("KOI_LACKS memory settings { innodb_buffer_pool_size 256M }", self.a.status(self.a))
