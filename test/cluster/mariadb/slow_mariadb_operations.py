"""Adoption, refusals, settings, TLS and handing back, with real servers and without a daemon."""

import shutil
import subprocess

from mariadb_scripts import SERVER, ScriptsCase

from harness.machines import demo
from harness.mariadb_client import application


class AdoptionTest(ScriptsCase):
    def test_primary_keeps_its_data_and_its_replica_and_other_data_is_set_aside(self):
        a, b, c = self.a, self.b, self.c
        primary = self.enterContext(a.start_by_hand("--log-bin=old", "--server-id=1"))
        for statement in (*application("ALL ON *.*"), "INSERT INTO app.written VALUES (1)"):
            primary.query(statement)
        primary.query("CREATE TABLE app.legacy (n int) ENGINE = MyISAM")
        other = self.enterContext(c.start_by_hand("--log-bin=old", "--server-id=1"))
        for statement in (*application(), "INSERT INTO app.written VALUES (7)", "CREATE DATABASE more"):
            other.query(statement)
        self.assertEqual(primary.query("SELECT @@gtid_binlog_pos"), other.query("SELECT @@gtid_binlog_pos"))
        replica = self.enterContext(b.start_by_hand("--server-id=2"))
        primary.query("SET sql_log_bin = 0")
        primary.query("GRANT REPLICATION SLAVE ON *.* TO old IDENTIFIED BY 'old'")
        ((tip,),) = primary.query("SELECT @@gtid_binlog_pos")
        replica.query(f"CHANGE MASTER TO MASTER_HOST = '{a.address}', MASTER_PORT = {a.port}")
        replica.query("CHANGE MASTER TO MASTER_USER = 'old', MASTER_PASSWORD = 'old'")
        replica.query("START SLAVE")
        self.assertEqual([["0"]], replica.query(f"SELECT MASTER_GTID_WAIT('{tip}', 50)"))

        self.assertIn("koi will restart the server", a.run("./check"))
        (self.folder / "my.cnf").write_text((self.folder / "my.cnf").read_text() + "log_bin = old\n")
        for node in (a, b, c):
            self.assertIn("runs outside koi", node.status(None, 92))
            node.run("./start")
        self.assertEqual(a.position(), b.position())
        a.promote()
        self.assertNotIn("because", b.follow(a, KOI_KEEP_DATA=1))
        self.assertIn("not known to be the master's", c.follow(a, KOI_KEEP_DATA=1))
        a.insert(2)
        for node in (a, b, c):
            node.await_rows("1 2")
        self.assertIn("KOI_SOLE_COPY", c.status(a))
        a.await_status(a, "not InnoDB: app.legacy (MyISAM)")
        self.assertNotIn("KOI_PROBLEM", a.status(a, ALLOW_OTHER_ENGINES="true"))

    def test_server_that_is_started_by_hand_is_stopped_and_not_trusted(self):
        self.form(self.b)
        self.b.run("./stop")
        self.b.start_by_hand().close()
        self.assertIn("runs outside koi", self.b.status(self.a, 90))
        self.b.demote("failure")
        self.assertIn("has run outside koi", self.b.run("./position", code=1, KOI_POSITION="final"))

    def test_program_that_only_prints_its_options_is_no_server(self):
        """The script `units` runs it at each boot, and it works in the data directory."""
        a, b = self.a, self.b
        self.form(b)
        a.demote("failure")
        b.run("./stop")
        for node, option in ((a, "--help"), (b, "-?")):
            command = [SERVER, "--no-defaults", f"--datadir={node.data}", "--skip-grant-tables"]
            # It stays, because its output is longer than the pipe.
            program = self.enterContext(
                subprocess.Popen(
                    [*command, option, "--verbose"],
                    stdout=subprocess.PIPE,
                    bufsize=0,
                    pipesize=4096,
                    user="mysql",
                    group="mysql",
                )
            )
            program.stdout.read(1)
            self.assertTrue(node.data.samefile(f"/proc/{program.pid}/cwd"))
            self.assertNotIn("outside", node.status(None, 92))
            node.run("./start")
            node.position()
            node.run("./stop")
            self.assertIsNone(program.poll())


class RefusalTest(ScriptsCase):
    def test_mysql_galera_and_wrong_settings_are_refused_and_nothing_changes(self):
        a = self.a
        mysql = self.folder / "mysqld"
        mysql.write_text("#!/bin/sh\necho 'mysqld  Ver 8.4.3 for Linux on x86_64 (MySQL Community Server)'\n")
        mysql.chmod(0o755)
        self.assertIn("Oracle's MySQL", a.run("./check", code=1, MARIADBD=mysql))
        (self.folder / "galera.cnf").write_text("[galera]\nwsrep_on = ON\n")
        self.assertIn("Galera", a.run("./check", code=1, MARIADB_CONFIG=self.folder / "galera.cnf"))
        for setting, cause in {
            "no_such=1": "unknown variable 'no_such=1'",
            "max_connections=lots": "Unknown suffix",
            "max_connections=1": "adjusted to 10",
            "slow_query_log=maybe": "wasn't recognized",
            "innodb_buffer_pool_size=7T": "MB of memory",
            "sync-binlog=0": "koi manages sync-binlog",
        }.items():
            self.assertIn(cause, a.run("./validate", code=1, KOI_SETTINGS=setting))
        self.assertEqual("", a.run("./validate", KOI_SETTINGS="max_connections=200\nsql_mode=ANSI"))
        self.assertIn("one replica at most", a.run("./promote", code=1, KOI_SYNC_REPLICAS=2))
        self.assertEqual([], list(a.data.iterdir()))


class SettingsTest(ScriptsCase):
    def test_reload_sets_what_it_can_and_names_the_rest(self):
        a = self.a
        a.variables["KOI_SETTINGS"] = "max_connections=77\nevent_scheduler=ON"
        self.form()
        self.assertEqual("77 ON", a.sql("SELECT @@max_connections, @@event_scheduler"))
        a.variables["KOI_SETTINGS"] = "max_heap_table_size=32M\nback_log=99\ninit_connect=DO 'it''s \"\\\\'"
        a.run("./reload")
        self.assertEqual(
            "151 OFF 33554432 DO 'it''s \"\\\\'",
            a.sql(
                "SELECT @@max_connections, @@event_scheduler, @@global.max_heap_table_size, @@init_connect"
            ),
        )
        self.assertIn("KOI_RESTART_PENDING back_log\n", a.status(a))
        self.assertEqual("", a.demote("stop"))
        a.run("./start")
        a.promote()
        self.assertEqual("99", a.sql("SELECT @@back_log"))
        self.assertNotIn("KOI_RESTART_PENDING", a.status(a))

    def make_certificate(self, name, *addresses):
        service = self.folder / "service"
        names = "subjectAltName=" + ",".join(f"IP:{address}" for address in addresses)
        request = ["openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj", f"/CN={name}"]
        files = ["-keyout", service / f"{name}.key", "-out", service / f"{name}.crt"]
        subprocess.run([*request, "-addext", names, *files], check=True, capture_output=True)
        shutil.chown(service / f"{name}.key", "mysql")

    def test_replication_uses_tls_and_verifies_the_master(self):
        a, b, service = self.a, self.b, self.folder / "service"
        self.make_certificate("good", a.address, b.address)
        self.make_certificate("other", b.address)
        a.variables = b.variables = {"TLS_CERT": "good.crt", "TLS_KEY": "good.key", "TLS_CA": "good.crt"}
        a.run("./validate")
        self.assertIn("tls_key", a.run("./validate", code=1, TLS_KEY="missing.key"))
        self.form(b)
        b.await_rows("1")
        self.assertEqual("ANY", a.sql("SELECT DISTINCT ssl_type FROM mysql.user WHERE user LIKE 'koi%'"))
        for kind in ("key", "crt"):
            (service / f"good.{kind}").write_bytes((service / f"other.{kind}").read_bytes())
        a.run("./reload")
        self.assertIn(f"IP address {a.address}", b.follow(a, code=1))

    def test_master_that_is_handed_back_runs_writable_without_koi(self):
        a = self.a
        a.variables["KOI_SETTINGS"] = "max_connections=77"
        self.form()
        self.assertNotIn("KOI_RUN", self.b.run("./hand-back", KOI_HAND_BACK="apply", KOI_MASTER=a.name))
        a.run("./stop")
        self.run_standalone(a)
        with a.client() as session:
            session.query("INSERT INTO written VALUES (2)")
            self.assertEqual([["77", "0"]], session.query("SELECT @@max_connections, @@read_only + 0"))
        a.await_rows("1 2")

    def test_handed_back_master_serves_tls_with_the_files_in_their_new_place(self):
        a, place = self.a, self.folder / "handed-back"
        self.make_certificate("server", a.address)
        a.variables = {"TLS_CERT": "server.crt", "TLS_KEY": "server.key"}
        self.form()
        a.run("./stop")
        place.symlink_to(self.folder / "service")
        self.run_standalone(a, PWD=str(place))
        client = SERVER.parents[1] / "bin/mariadb", "--no-defaults", f"-h{a.address}", f"-P{a.port}"
        verified = f"--ssl-ca={place}/server.crt", "--ssl-verify-server-cert"
        query = "SELECT @@ssl_cert, @@ssl_key; SHOW STATUS LIKE 'Ssl_version'"
        said = a.run(*client, *verified, "-uapp", "-papp-secret", "-Ne", query)
        self.assertIn(f"{place}/server.crt\t{place}/server.key\nSsl_version\tTLS", said)

    def run_standalone(self, a, **variables):
        lines = a.run("./hand-back", KOI_HAND_BACK="apply", KOI_MASTER=a.name, **variables).splitlines()
        words = [line.removeprefix("KOI_RUN ") for line in lines if line.startswith("KOI_RUN ")]
        self.assertEqual(str(SERVER), words[0])
        (a.state / "server.pid").unlink(missing_ok=True)
        a.run(
            "sh",
            "-c",
            f'"$@" >/dev/null 2>&1 & until [ -s {a.state}/server.pid ]; do sleep 0.1; done',
            "sh",
            *words,
        )

    def test_return_after_a_hand_back_keeps_what_was_written_meanwhile(self):
        a, b = self.a, self.b
        self.form(b)
        before = a.position()
        for node in (a, b):
            node.run("./stop")
        b.run("./hand-back", KOI_HAND_BACK="apply", KOI_MASTER=a.name)
        self.run_standalone(a)
        a.insert(2, 3)
        a.kill()
        for node in (a, b):
            node.run("./start")
        self.assertEqual(before + 2, a.position())
        self.assertEqual(1, b.position())
        a.promote()
        self.assertIn("before the service returned", b.follow(a))
        b.await_rows("1 2 3")
        self.assertEqual(a.position(), b.position())
        self.assertFalse((a.data / "koi_handed_back").exists())

    def test_other_server_that_has_taken_the_socket_is_left_alone(self):
        a = self.a
        self.form()
        other = self.enterContext(self.b.start_by_hand())
        other.query("GRANT ALL ON *.* TO mysql@localhost IDENTIFIED VIA unix_socket")
        (a.state / "socket").write_text(f"{self.b.data}/hand.sock\n")
        self.assertIn(f"has its data in {self.b.data}", a.run("./sync", code=1, KOI_SYNC_REPLICAS=0))
        self.assertIn("killing it", a.demote("stop"))
        self.assertEqual([["1"]], other.query("SELECT 1"))

    def test_replication_password_is_in_no_log_also_where_a_plugin_judges_it(self):
        a, b = self.a, self.b
        logs = "general_log=ON\ngeneral_log_file=all.log\nslow_query_log=ON\nslow_query_log_file=slow.log"
        a.variables["KOI_SETTINGS"] = b.variables["KOI_SETTINGS"] = logs + "\nlong_query_time=0"
        self.form(b)
        a.sql("SET sql_log_bin = 0", "INSTALL SONAME 'simple_password_check'")
        a.run("./sync", KOI_SYNC_REPLICAS=0, KOI_SYNC_STANDBYS="new")
        self.assertEqual("1", a.sql("SELECT COUNT(*) FROM mysql.user WHERE user = 'koi_standby_new'"))
        self.assertIn("INSERT INTO app.written", (a.data / "all.log").read_text())
        for file in (node.data / name for node in (a, b) for name in ("all.log", "slow.log")):
            self.assertNotIn("'Ko-", file.read_text())

    def test_password_plugins_allow_repeated_promotions_and_new_accounts(self) -> None:
        a, b = self.a, self.b
        self.form(b)
        for node in (a, b):
            node.sql("INSTALL SONAME 'password_reuse_check'", "INSTALL SONAME 'simple_password_check'")
        for old, new in ((a, b), (b, a), (a, b), (b, a)):
            old.demote("move")
            new.position()
            new.promote()
            old.run("./start")
            old.follow(new)
            new.sync(old)
        # The start has granted koi's own login, and `sync` the standby's. The shared account was left alone.
        self.assertEqual("Com_alter_user 2", a.sql("SHOW GLOBAL STATUS LIKE 'Com_alter_user'"))
        a.sql("SET GLOBAL simple_password_check_minimal_length = 100")
        a.sync()
        a.run("./sync", KOI_SYNC_REPLICAS=1, KOI_SYNC_STANDBYS=b.name)
        a.insert(2)
        b.await_rows("1 2")
        self.assertEqual("1", a.sql("SELECT @@strict_password_validation"))

        # This is what a driver leaves that is killed while it sets a password.
        a.sql("SET GLOBAL strict_password_validation = OFF")
        (a.state / "validation_relaxed").touch()

        def is_strict() -> bool:
            a.status(a)
            return a.sql("SELECT @@strict_password_validation") == "1"

        demo.await_that(is_strict, 60, "the validation is strict again", 0.5)
