"""The MariaDB scripts across major versions (SAFETY Q11), with real servers and no daemon."""

import shutil
import time
from pathlib import Path

from mariadb_scripts import PATIENCE, SMALL, ScriptsCase

from harness.machines import demo
from harness.mariadb_packages import NEW, OLD, install

ROWS = "SELECT COUNT(*) FROM app.written"
# A column that only the newer system tables have.
UPGRADED = "SELECT COUNT(Show_create_routine_priv) >= 0 FROM mysql.db"


class VersionsTest(ScriptsCase):
    def setUp(self):
        super().setUp()
        for node in (self.a, self.b, self.c):
            node.prefix = self.folder / f"usr-{node.address}"
            node.options = self.folder / f"{node.address}.cnf"
            node.options.write_text(f"{SMALL}basedir = {node.prefix}\n")
            node.variables.update(
                MARIADBD=node.prefix / "sbin/mariadbd", MARIADB_CONFIG=node.options, KOI_FEATURE_LEVEL=5
            )
            install(node.prefix, OLD)

    def assert_version(self, version, node):
        self.assertTrue(node.sql("SELECT @@version").startswith(version))
        if version == NEW:
            self.assertEqual("1", node.sql(UPGRADED))
        self.assertEqual("0", node.sql("SELECT @@skip_networking"))

    def restart(self, node, version):
        install(node.prefix, version)
        node.run("./stop")
        return node.run("./start")

    def check(self, node, to=NEW, code=0):
        return node.run("./upgrade", code=code, KOI_UPGRADE="check", KOI_UPGRADE_TO=to)

    def test_standbys_go_first_and_an_older_node_never_follows(self):
        a, b, c = self.a, self.b, self.c
        self.form(b, c)
        a.sql("CREATE TABLE app.history (n int) WITH SYSTEM VERSIONING", "INSERT INTO app.history SET n = 1")
        b.sql("STOP SLAVE SQL_THREAD")
        a.insert(2)
        self.assertIn(f"upgrading the tables to MariaDB {NEW}", self.restart(b, NEW))
        self.assertEqual(a.position("monitor"), b.position())
        b.follow(a)
        a.sql("UPDATE app.history SET n = 2", "CREATE TABLE app.texts (s text) CHARSET utf8mb4")
        a.insert(3)
        b.await_rows("1 2 3")
        self.assert_version(NEW, b)
        self.assertEqual("2", b.sql("SELECT n FROM app.history"))
        self.assertIn("utf8mb4_general_ci", b.sql("SHOW CREATE TABLE app.texts"))
        peers = {"KOI_PEERS": f"{a.name}={a.address} {c.name}={c.address}", "KOI_REPLICAS": c.name}
        b.await_status(a, "MARIADB_VERSIONS_DIFFER", **peers)
        refusal = b.run("./prepare", code=1, KOI_PREPARE="successor", KOI_MASTER=a.name)
        self.assertIn(f"Upgrade {c.name} first", refusal)
        self.assertNotIn("upgrading", self.restart(b, NEW))
        b.follow(a)

        a.kill()
        self.assertIn(f"KOI_VERSION {OLD}", c.run("./position", KOI_POSITION="final"))
        self.assertIn(f"KOI_VERSION {NEW}", b.run("./position", KOI_POSITION="final"))
        b.promote()
        b.insert(4)
        a.run("./start")
        for node in (a, c):
            self.assertIn(f"{OLD} cannot follow a master of version {NEW}", node.follow(b, code=1))
        self.assertEqual("3", c.sql(ROWS))
        # One has crashed with the old version, and the other still runs it.
        for node in (a, c):
            install(node.prefix, NEW)
            node.follow(b)
            node.await_rows("1 2 3 4")
            self.assert_version(NEW, node)
            self.assertEqual([], node.set_aside())
            self.assertEqual(b.position("monitor"), node.position("monitor"))

    def test_versioned_rows_of_an_old_log_stay_current_on_a_node_that_was_away(self):
        a, b, c = self.a, self.b, self.c
        self.form(b, c)
        a.sql("CREATE TABLE app.history (n int) WITH SYSTEM VERSIONING", "INSERT INTO app.history SET n = 1")
        c.await_answer("SELECT @@gtid_slave_pos", a.sql("SELECT @@gtid_binlog_pos"))
        c.run("./stop")
        a.sql("INSERT INTO app.history SET n = 10")
        b.await_answer("SELECT @@gtid_slave_pos", a.sql("SELECT @@gtid_binlog_pos"))
        b.sql("STOP SLAVE SQL_THREAD")
        a.sql("INSERT INTO app.history SET n = 100")
        a.demote("move")
        self.restart(b, NEW)
        b.position()
        b.promote()
        b.insert(2)
        self.assertEqual("111", b.sql("SELECT SUM(n) FROM app.history"))
        for node in (a, c):
            self.restart(node, NEW)
            node.follow(b)
            node.await_rows("1 2")
            self.assertEqual("111", node.sql("SELECT SUM(n) FROM app.history"))
        self.assertEqual([], a.set_aside())

    def test_demote_stops_a_server_whose_directory_a_package_has_moved(self):
        a = self.a
        self.form()
        server = Path("/proc", (a.state / "pid").read_text().strip())
        a.data.rename(a.data.with_name("mysql-11.8"))
        a.demote("failure")
        demo.await_that(lambda: not (server / "cwd").exists(), 10, "the server has ended", 0.1)

    def test_master_shuts_down_cleanly_and_a_receiver_leaves_it_when_it_returns_newer(self):
        a, b = self.a, self.b
        self.form(b)
        a.sql("CREATE TABLE app.large SELECT seq, REPEAT('x', 200) AS x FROM app.seq_1_to_20000")
        install(a.prefix, NEW)
        status = a.status(a)
        self.assertIn("KOI_PROBLEM [MARIADB_UPGRADE_PENDING]", status)
        self.assertIn(f"koi replica upgrade --to {NEW}", status)
        self.assertNotIn("KOI_RESTART_PENDING", status)
        self.assertEqual("", a.demote("move"))
        (a.state / "server.log").write_text("")
        a.run("./start")
        a.promote(b)
        self.assert_version(NEW, a)
        self.assertNotIn("crash recovery", (a.state / "server.log").read_text().lower())

        # This standby has missed the change of master.
        connected = "SELECT COUNT(*) FROM information_schema.processlist WHERE command = 'Binlog Dump'"
        a.await_answer(connected, "1")
        demo.await_that(lambda: "has a newer version" in b.status(None), PATIENCE, "it notices", 0.3)
        a.await_answer(connected, "0")
        self.assertIn(f"Install {NEW} on {b.name}", b.follow(a, code=1))

    def test_interrupted_upgrade_is_repeated_and_the_old_program_is_refused(self):
        a, b = self.a, self.b
        self.form(b)
        install(b.prefix, NEW)
        b.run("./stop")
        with b.spawn("./start") as start:
            log = b.state / "upgrade.log"
            demo.await_that(lambda: log.exists() or start.poll(), PATIENCE, "the upgrade begins", 0.01)
            b.kill()
            start.communicate()
        self.assertEqual(f"{NEW} unfinished\n", (b.data / "koi_version").read_text())
        install(b.prefix, OLD)
        self.assertIn(f"MariaDB {OLD} cannot use data of version {NEW}", b.run("./start", code=1))
        self.assertIn("upgrading the tables", self.restart(b, NEW))
        b.follow(a)
        self.assert_version(NEW, b)

        install(b.prefix, OLD)
        self.assertIn("MARIADB_PROGRAM_OLDER", b.status(a))
        b.run("./stop")
        self.assertIn("koi replica reinit", b.run("./start", code=1))
        b.run("./reinit")
        b.run("./start")
        b.follow(a)
        b.await_rows("1")
        self.assert_version(OLD, b)

    def test_newer_node_copies_an_older_master_and_restores_its_backup(self):
        a, b = self.a, self.b
        (backups := self.folder / "backups").mkdir()
        shutil.chown(backups, "mysql")
        for node in (a, b):
            node.variables["BACKUP_FOLDER"] = backups
        install(b.prefix, NEW)
        self.form(b)
        b.await_rows("1")
        self.assert_version(NEW, b)
        a.sql("CREATE TABLE app.history (n int) WITH SYSTEM VERSIONING")
        a.run("./backup")
        a.sql("INSERT INTO app.history SET n = 1", "UPDATE app.history SET n = 2")
        install(a.prefix, NEW)
        time.sleep(1)  # a backup is named by its second
        self.assertIn(f"does not work with a server of version {OLD}", a.run("./backup", code=1))
        a.insert(2)
        a.demote("move")
        b.position()
        b.promote()
        b.insert(3)
        b.run("./restore", KOI_RESTORE="check", KOI_RESTORE_TO="latest")
        query = f"SELECT ({ROWS}) = 3 AND ({UPGRADED}) AND (SELECT SUM(n) FROM app.history) = 2"
        b.run("./copy", KOI_COPY="verify", KOI_RESTORE_TO="latest", KOI_DRILL_QUERY=query)
        install(a.prefix, OLD)
        said = a.run("./copy", code=1, KOI_COPY="verify", KOI_RESTORE_TO="latest")
        self.assertIn(f"MariaDB {OLD} cannot apply the log of version {NEW}", said)

    def test_check_refuses_what_would_not_start_and_names_changed_defaults(self):
        a = self.a
        self.form()
        self.assertIn(f"MariaDB {OLD} is installed, not {NEW}", self.check(a, code=1))
        self.assertIn("cannot go back to 10.6", self.check(a, to="10.6", code=1))
        install(a.prefix, NEW)
        before = a.options.read_text()
        a.options.write_text(before + "max_tmp_tables = 3\n")
        self.assertIn("unknown variable 'max_tmp_tables=3'", self.check(a, code=1))
        a.run("./stop")
        a.run("./start")
        self.assertIn("max_tmp_tables", a.promote(code=1))
        a.options.write_text(before)
        self.restart(a, OLD)  # The newer server has not opened the data.
        a.promote()
        install(a.prefix, NEW)
        a.options.write_text(before + "innodb_defragment = 1\n")
        said = self.check(a)
        self.assertIn(f"KOI_UPGRADE node-by-node {OLD}", said)
        self.assertIn('collation_server changes to "utf8mb4_uca1400_ai_ci"', said)
        changed = [line.split()[0] for line in said.splitlines() if " changes to " in line]
        advice = [line.rpartition(": ")[2].replace(" ", " = ") for line in said.splitlines()[: len(changed)]]
        names = "character_set_server collation_server character_set_collations innodb_snapshot_isolation"
        self.assertEqual(names.split(), changed)
        a.options.write_text(before + "\n".join(advice) + "\n")
        self.assertNotIn("changes to", self.check(a))
        self.assert_version(OLD, a)
