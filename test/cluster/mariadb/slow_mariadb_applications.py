"""What applications and administrators had before koi, with real servers and without a daemon."""

import re
import shutil
import subprocess

from mariadb_scripts import PATIENCE, SERVER, ScriptsCase

from harness.machines import demo

STATES = "SELECT name, status FROM mysql.event ORDER BY name"
DEFINITIONS = """SELECT name, definer, modified, character_set_client, collation_connection, HEX(body)
    FROM mysql.event ORDER BY name"""
UNRECORDED = """SELECT COUNT(*) FROM mysql.event e WHERE NOT EXISTS (SELECT 1 FROM mysql.koi_events r
    WHERE r.name = e.name AND r.status = e.status AND r.modified = UNIX_TIMESTAMP(e.modified))"""


class ApplicationCase(ScriptsCase):
    def setUp(self):
        super().setUp()
        self.a.variables = self.b.variables = self.variables = {"KOI_FEATURE_LEVEL": 5}

    def add_options(self, *lines):
        with (self.folder / "my.cnf").open("a") as file:
            file.writelines(line + "\n" for line in lines)

    def await_on_master(self, master, query, answer):
        def is_so():
            master.status(master)
            return master.sql(query) == answer

        demo.await_that(is_so, PATIENCE, f"{query} gives {answer}", 0.3)

    def fail_over(self, old, new):
        old.kill()
        new.position()
        self.assertNotIn("Cannot", new.promote())


class EventsTest(ApplicationCase):
    def test_events_keep_their_states_and_definers_through_two_failovers(self):
        a, b = self.a, self.b
        self.variables["KOI_SETTINGS"] = "event_scheduler=ON"
        self.form(b)
        every = "ON SCHEDULE EVERY 1 SECOND"
        with a.client() as app:
            app.query("SET NAMES latin1")
            app.query("CREATE TABLE runs (what text, who text)")
            app.query(f"CREATE EVENT `it's` {every} DO INSERT INTO runs VALUES ('on', CURRENT_USER())")
            app.query(f"CREATE EVENT off {every} DISABLE DO INSERT INTO runs VALUES ('off', '')")
            app.query(f"CREATE EVENT late {every} DO DO 1")
            app.query("CREATE ROLE jobs")
            app.query(f"CREATE DEFINER = jobs EVENT role {every} DO DO 1")
            once = "ON SCHEDULE AT NOW() ON COMPLETION PRESERVE"
            app.query(f"CREATE EVENT once {once} DO INSERT INTO runs VALUES ('once', '')")
        a.await_answer("SELECT COUNT(*) FROM app.runs WHERE what = 'once'", "1")
        self.await_on_master(a, "SHOW TABLES FROM mysql LIKE 'koi_events'", "koi_events")
        self.await_on_master(a, UNRECORDED, "0")
        b.run("./prepare", KOI_PREPARE="successor")
        # The later time gives a slow machine longer to ask.
        a.sql("SET timestamp = UNIX_TIMESTAMP() + 9", "ALTER DEFINER = app EVENT app.late DISABLE")
        b.await_answer(DEFINITIONS, a.sql(DEFINITIONS))
        self.assertIn("a changed event", b.run("./prepare", code=93, KOI_PREPARE="successor"))
        definitions = a.sql(DEFINITIONS)

        self.fail_over(a, b)
        states = "it's ENABLED\nlate {}\noff DISABLED\nonce DISABLED\nrole {}"
        self.assertEqual(states.format("SLAVESIDE_DISABLED", "ENABLED"), b.sql(STATES))
        self.assertEqual(definitions, b.sql(DEFINITIONS))
        b.sql("DELETE FROM app.runs")
        b.await_answer("SELECT DISTINCT * FROM app.runs", "on app@%")
        b.await_status(b, "KOI_PROBLEM [MARIADB_EVENTS_STOPPED]")
        b.sql(re.search("as in: (.*)", b.status(b))[1], "ALTER EVENT app.role DISABLE")
        b.await_status(b, "MARIADB_EVENTS_STOPPED", present=False)

        a.run("./start")
        a.follow(b)
        b.sync(a)
        self.await_on_master(b, UNRECORDED, "0")
        self.fail_over(b, a)
        self.assertEqual(states.format("ENABLED", "DISABLED"), a.sql(STATES))
        a.sql("DELETE FROM app.runs WHERE what = 'on'")
        a.await_answer("SELECT DISTINCT * FROM app.runs", "on app@%")

    def test_event_that_a_dump_has_written_runs_after_a_failover(self):
        a, b = self.a, self.b
        self.variables["KOI_SETTINGS"] = "event_scheduler=ON"
        self.form(b)
        with a.client() as app:
            app.query("CREATE TABLE runs (what text)")
            app.query("CREATE EVENT e ON SCHEDULE EVERY 1 SECOND DO INSERT INTO runs VALUES ('on')")
        options = ["--no-defaults", "-S", a.sql("SELECT @@socket")]
        dump = subprocess.check_output(["mariadb-dump", *options, "--events", "mysql", "event"])
        subprocess.run(["mariadb", *options, "mysql"], input=dump, check=True)
        b.await_answer(STATES, "e ENABLED")
        self.fail_over(a, b)
        b.sql("DELETE FROM app.runs")
        b.await_answer("SELECT DISTINCT * FROM app.runs", "on")


class DefaultsTest(ApplicationCase):
    def test_owner_of_a_schema_creates_triggers_and_a_standby_expires_its_log(self):
        a, b = self.a, self.b
        self.variables["KOI_SETTINGS"] = "binlog_expire_logs_seconds=1"
        self.form(b)
        a.sql("REVOKE ALL ON *.* FROM app", "GRANT ALL ON app.* TO app")
        with a.client() as app:
            app.query("CREATE FUNCTION twice(n int) RETURNS int RETURN 2 * n")
            app.query("CREATE TRIGGER t BEFORE INSERT ON written FOR EACH ROW SET NEW.id = twice(NEW.id)")
        a.insert(2)
        b.await_rows("1 4")

        def has_expired():
            return "koi-bin.000001" not in b.sql("FLUSH LOCAL BINARY LOGS", "SHOW BINARY LOGS")

        demo.await_that(has_expired, 60, "the standby's first log expires", 1)
        self.assertEqual("", a.sql("SHOW TABLES FROM mysql LIKE 'koi_events'"))
        a.sql("SET GLOBAL event_scheduler = ON")
        a.await_status(a, "MARIADB_SCHEDULER_TEMPORARY")

    def test_options_that_would_keep_standbys_out_are_refused_unless_the_service_runs(self):
        a = self.a
        self.add_options("require_secure_transport = ON")
        self.assertIn("locks the standbys out", a.run("./check", code=1))
        self.assertIn("locks the standbys out", a.run("./validate", code=1, KOI_CHANGED="TLS_CA"))
        a.run("./check", KOI_SETTINGS="require_secure_transport=OFF")
        (a.data / "koi_member").touch()
        self.assertIn("locks the standbys out", a.run("./check", KOI_ACTION="change"))
        a.run("./validate", KOI_CHANGED="settings.max_connections")
        self.add_options("require_secure_transport = OFF", "file_key_management_filename = keys")
        self.assertIn("is in the data directory", self.b.run("./check", code=1))

    def test_replaced_program_and_expiring_certificate_are_named(self):
        a, program = self.a, self.folder / "sbin/mariadbd"

        def make_certificate(days):
            request = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=db"
            command = f"{request} -days {days} -keyout db.key -out db.crt && chown mysql db.key"
            subprocess.run(command, shell=True, cwd=self.folder, check=True, capture_output=True)

        make_certificate(3)
        self.add_options(f"ssl_cert = {self.folder}/db.crt", f"ssl_key = {self.folder}/db.key")
        self.form()
        a.await_status(a, "db.crt expires on")
        make_certificate(300)
        a.run("./reload")
        a.await_status(a, "db.crt", present=False)

        a.run("./stop")
        program.parent.mkdir()
        self.variables["MARIADBD"] = shutil.copy(SERVER, program)
        a.promote()
        self.assertNotIn("KOI_RESTART_PENDING", a.status(a))
        program.unlink()
        shutil.copy(SERVER, program)
        self.assertIn("KOI_RESTART_PENDING its program was replaced", a.status(a))
        (a.state / "options_version").unlink()  # as if release 0.3.0 had started the server
        self.assertIn("koi's new defaults", a.status(a))


class EncryptionTest(ApplicationCase):
    def test_encrypted_tables_are_cloned_backed_up_and_restored(self):
        a, b, keys = self.a, self.b, self.folder / "keys"
        (password := self.folder / "password").write_text("secret")
        encrypt = f"openssl enc -aes-256-cbc -md sha1 -pass file:{password} -out {keys}"
        subprocess.run(encrypt.split(), input=b"1;" + b"ab" * 32 + b"\n", check=True, capture_output=True)
        self.add_options(
            "plugin_load_add = file_key_management",
            f"file_key_management_filename = {keys}",
            f"file_key_management_filekey = FILE:{password}",
            "innodb_encrypt_tables = FORCE",
            "innodb_encrypt_log = ON",
            "innodb_page_size = 8K",
        )
        self.variables["BACKUP_FOLDER"] = self.c.data
        self.assertIn("not encrypted in the binary log", a.run("./check"))
        self.form(b)
        a.sql("CREATE TABLE app.private AS SELECT 'confidential' AS note")
        a.await_status(a, "MARIADB_NO_BACKUP")
        for backup in [a.spawn("./backup"), a.spawn("./backup")]:
            a.finish(backup)
        a.await_status(a, "MARIADB_NO_BACKUP", present=False)
        files = self.c.data.glob("backups/*/app/private.ibd")
        self.assertEqual([False, False], [b"confidential" in file.read_bytes() for file in files])
        a.insert(2)
        self.fail_over(a, b)
        b.await_rows("1 2")
        b.insert(3)
        restore = {"KOI_RESTORE_TO": "latest", "KOI_RESTORE_ID": 1}
        b.run("./restore", KOI_RESTORE="prepare", **restore)
        b.sql("DROP DATABASE app")
        b.run("./stop")
        b.run("./restore", KOI_RESTORE="install", **restore)
        b.promote()
        b.await_rows("1 2 3")
        self.assertEqual("confidential", b.sql("SELECT note FROM app.private"))

    def test_standby_with_other_keys_is_named(self):
        a, b = self.a, self.b
        self.add_options("plugin_load_add = file_key_management")
        for node, key in ((a, "ab"), (b, "cd")):
            (file := self.folder / key).write_text(f"1;{key * 32}\n")
            node.variables = self.variables | {"KOI_SETTINGS": f"file_key_management_filename={file}"}
        self.form()
        a.sql("CREATE TABLE app.private ENCRYPTED = YES AS SELECT 7 AS n")
        a.run("./stop")
        a.promote()
        b.run("./start")
        b.follow(a)
        b.await_status(a, "cannot decrypt or read app.private")
        shutil.copy(self.folder / "ab", self.folder / "cd")
        b.run("./reinit")
        b.follow(a)
        self.assertEqual("7", b.sql("SELECT n FROM app.private"))
        b.await_status(a, "cannot decrypt", present=False)
