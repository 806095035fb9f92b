"""Backups, restores and copies, with real servers and without a daemon."""

import re
import shutil
import subprocess
import time
from datetime import UTC, datetime

from mariadb_scripts import ScriptsCase

from harness.mariadb_client import Connection

ROWS = "SELECT GROUP_CONCAT(id ORDER BY id SEPARATOR ' ') FROM app.written"


def moment():
    """A whole second that lies between what came before and what follows."""
    second = int(time.time()) + 1
    time.sleep(second + 0.1 - time.time())
    return datetime.fromtimestamp(second, UTC).isoformat()


class BackupTest(ScriptsCase):
    def setUp(self):
        super().setUp()
        self.backups = self.folder / "backups"
        self.backups.mkdir()
        shutil.chown(self.backups, "mysql")
        for node in (self.a, self.b):
            node.variables["BACKUP_FOLDER"] = self.backups

    def rows_of_copy(self, node, to, query=ROWS):
        output = node.run("./copy", KOI_COPY="create", KOI_RESTORE_TO=to)
        with Connection(re.search("KOI_CONNECT --socket=(.*)", output)[1]) as session:
            ((rows,),) = session.query(query)
        self.assertIn("Removed", node.run("./copy", KOI_COPY="remove"))
        return rows

    def test_copy_leaves_the_logs_of_the_running_server_alone(self):
        a = self.a
        folders = "innodb_data_home_dir innodb_log_group_home_dir innodb_undo_directory aria_log_dir_path"
        with (self.folder / "my.cnf").open("a") as file:
            file.writelines(f"{name} = {a.data}\n" for name in folders.split())
            file.write(f"tmpdir = {self.b.data}\n")
        self.form()
        a.status(a)
        a.run("./backup")
        a.insert(2)
        a.run("./restore", KOI_RESTORE="check", KOI_RESTORE_TO="latest")
        (table := self.b.data / "#sql-temptable-1.MAI").touch()
        self.assertEqual("1 2", self.rows_of_copy(a, "latest"))
        self.assertTrue(table.exists())
        a.insert(3)
        a.kill()
        a.promote()
        a.await_rows("1 2 3")

    def test_data_on_a_mount_point_is_cloned_and_backed_up(self):
        a, b = self.a, self.b
        for node in (a, b):
            (node.data / "lost+found").mkdir(0o700)
        self.form(b)
        b.await_rows("1")
        self.assertEqual(
            "0", a.sql("SELECT COUNT(*) FROM information_schema.schemata WHERE schema_name LIKE '%lost%'")
        )
        a.status(a)
        a.run("./backup")
        self.assertEqual("1", self.rows_of_copy(a, "latest"))

    def test_a_folder_beside_the_schemas_gives_no_position_and_should_be_readable(self):
        a, logs = self.a, self.a.data / "logs"
        with a.start_by_hand():
            logs.mkdir(0o700)
        self.assertRegex(a.run("./check"), f"KOI_CAUTION .* mysql cannot read {re.escape(str(logs))}")
        shutil.chown(logs, "mysql")
        self.assertNotIn("KOI_CAUTION", a.run("./check"))
        a.run("./start")
        self.assertEqual(0, a.position())

    def test_a_schema_of_root_is_named_before_a_restore_stops_the_server(self):
        a, schema = self.a, self.a.data / "app"
        self.form()
        a.status(a)
        a.run("./backup")
        shutil.chown(schema, "root")

        def refusal(stage, mode):
            schema.chmod(mode)
            return a.run("./restore", code=1, KOI_RESTORE=stage, KOI_RESTORE_TO="latest", KOI_RESTORE_ID="1")

        self.assertIn(f"mysql cannot move {schema}", refusal("check", 0o755))
        self.assertIn(f"mysql cannot read {schema}", refusal("check", 0o700))
        # Now only the restored copy shows that it is a schema.
        with (self.folder / "my.cnf").open("a") as file:
            file.write("ignore_db_dirs = app\n")
        self.assertIn(f"mysql cannot move {schema}", refusal("prepare", 0o700))

    def test_a_schema_on_a_mount_point_is_named_before_any_data_is_replaced(self):
        a, b = self.a, self.b
        self.form(b)
        b.await_rows("1")
        a.status(a)
        a.run("./backup")
        b.run("./stop")
        for node in (a, b):
            subprocess.run(["mount", "--bind", node.data / "app", node.data / "app"], check=True)
            self.addCleanup(subprocess.run, ["umount", "--lazy", node.data / "app"], check=True)
        refusal = a.run("./restore", code=1, KOI_RESTORE="check", KOI_RESTORE_TO="latest")
        self.assertIn(f"{a.data}/app is a mount point", refusal)
        self.assertIn(f"{b.data}/app is a mount point", b.run("./reinit", code=1))
        b.run("./start")
        self.assertNotIn("Copying", b.follow(a))
        a.insert(2)
        b.await_rows("1 2")

    def test_an_unreadable_folder_is_a_problem_on_a_standby_without_backups(self):
        a, b = self.a, self.b
        del b.variables["BACKUP_FOLDER"]
        self.form(b)
        (b.data / "private").mkdir(0o700)
        b.await_status(a, "MARIADB_UNREADABLE_FOLDER", KOI_PEERS=f"{a.name}={a.address}")
        self.assertNotIn("MARIADB_UNREADABLE_FOLDER", b.status(a, KOI_PEERS=""))

    def test_an_unreadable_folder_is_a_problem_unless_the_running_server_ignores_it(self):
        a, options = self.a, self.folder / "my.cnf"
        options.write_text(options.read_text() + "ignore-db-dir = one,two\n")
        (a.data / "two").mkdir(0o700)
        self.assertNotIn("KOI_CAUTION", a.run("./check"))
        self.form()
        a.status(a)
        a.run("./backup")
        (a.data / "three").mkdir(0o700)
        options.write_text(options.read_text() + "ignore_db_dirs = three\n")
        self.assertIn(f"mysql cannot read {a.data}/three", a.run("./backup", code=1))
        a.await_status(a, "MARIADB_UNREADABLE_FOLDER")
        shutil.chown(a.data / "three", "mysql")
        a.await_status(a, "MARIADB_UNREADABLE_FOLDER", present=False)

    def test_folders_without_tables_stay_in_place_when_a_copy_replaces_the_data(self):
        a = self.a
        self.form()
        (a.data / "dumps").mkdir(0o755)  # the backup has it, without its file
        a.status(a)
        a.run("./backup")
        for name in ("notes", "#rocksdb"):
            (a.data / name).mkdir(0o700)
            shutil.chown(a.data / name, "mysql")
        files = [a.data / name / "file" for name in ("dumps", "notes", "#rocksdb")]
        for file in files:
            file.write_text("mine")
        for stage in ("check", "prepare", "install"):
            a.run("./restore", KOI_RESTORE=stage, KOI_RESTORE_TO="latest", KOI_RESTORE_ID="1")
        self.assertEqual([True, True, False], [file.exists() for file in files])
        self.assertTrue((a.data / "app/written.ibd").exists())

    def test_an_empty_database_waits_for_a_restore_from_the_folder_of_another_cluster(self):
        a, b = self.a, self.b
        self.form()
        a.status(a)
        a.run("./backup")
        a.demote("stop")
        (self.backups / "owner").write_text("another\n")
        b.run("./start")
        b.promote()
        b.await_status(b, "belongs to another cluster")
        said = b.status(b)
        self.assertIn("KOI_NOTICE [DATABASE_AWAITS_RESTORE]", said)
        self.assertIn("restore its data, and only then delete", said)
        self.assertNotIn("writable", said)

    def test_failed_copy_keeps_the_log_of_its_server(self) -> None:
        a = self.a
        self.form()
        a.status(a)
        a.run("./backup")
        (file,) = self.backups.glob("backups/*/ibdata1")
        file.write_bytes(b"damaged" * 10000)
        said = a.run("./copy", code=1, KOI_COPY="create", KOI_RESTORE_TO="latest")
        log = a.state / "failed/private-server.log"
        self.assertIn(str(log), said)
        self.assertIn(re.findall(r"\[ERROR\] (.*)", log.read_text())[0], said)
        self.assertFalse((a.state / "copy").exists())

    def test_copy_has_its_own_file_of_a_table_with_a_data_directory(self):
        a, outside = self.a, self.b.data
        self.form()
        a.sql("DROP TABLE app.written", f"CREATE TABLE app.written (id int) DATA DIRECTORY '{outside}'")
        a.insert(1)
        a.run("./backup")
        a.sql(f"CREATE TABLE app.later (id int) DATA DIRECTORY '{outside}'")
        a.insert(2)
        a.run("./restore", KOI_RESTORE="check", KOI_RESTORE_TO="latest")
        self.assertEqual("1 2", self.rows_of_copy(a, "latest"))
        self.assertEqual(["later.ibd", "written.ibd"], sorted(file.name for file in outside.glob("app/*")))

    def test_copy_needs_a_backup_after_an_import_that_replaced_the_table_of_the_applier(self):
        a = self.a
        self.form()
        a.status(a)
        a.run("./backup")
        before = moment()
        a.sql("CREATE TABLE app.model LIKE mysql.gtid_slave_pos", "DROP TABLE mysql.gtid_slave_pos")
        a.insert(2)
        a.sql("CREATE TABLE mysql.gtid_slave_pos LIKE app.model")
        a.insert(3)
        a.run("./restore", KOI_RESTORE="check", KOI_RESTORE_TO="latest")
        said = a.run("./copy", code=1, KOI_COPY="create", KOI_RESTORE_TO="latest")
        self.assertRegex(said, "gtid_slave_pos.* Restore to a moment before that, or from a later backup")
        self.assertEqual("1", self.rows_of_copy(a, before))
        a.run("./backup")
        self.assertEqual("1 2 3", self.rows_of_copy(a, "latest"))

    def test_copy_has_a_changed_sequence(self):
        a = self.a
        self.form()
        a.sql("CREATE SEQUENCE app.ids")
        a.status(a)
        a.run("./backup")
        a.sql("ALTER SEQUENCE app.ids RESTART WITH 1000000")
        a.run("./restore", KOI_RESTORE="check", KOI_RESTORE_TO="latest")
        self.assertEqual("1000000", self.rows_of_copy(a, "latest", "SELECT NEXTVAL(app.ids)"))

    def test_standby_without_the_shared_folder_is_named(self):
        a, b = self.a, self.b
        self.form(b)
        b.await_status(a, "does not see the master's backups", BACKUP_FOLDER=self.c.data)
        b.await_status(a, "KOI_PROBLEM", present=False)

    def test_restore_crosses_a_failover_and_can_be_undone(self):
        a, b = self.a, self.b
        self.form(b)
        a.await_status(a, "KOI_BACKUP 0\n")
        a.run("./backup")
        a.insert(2)
        a.sql("FLUSH BINARY LOGS")
        a.insert(3)
        b.position()
        self.begin_insert(a, 99)
        a.run("./restore", KOI_RESTORE="check", KOI_RESTORE_TO="latest")  # which archives row 99
        a.demote("lease-lost")
        b.promote()
        b.insert(4)
        before = moment()
        b.sql("DELETE FROM app.written")
        b.insert(5)
        after = moment()

        target = {"KOI_RESTORE_TO": before, "KOI_RESTORE_ID": 7}
        b.run("./restore", KOI_RESTORE="prepare", **target)
        self.assertEqual("5", b.sql(ROWS))
        b.run("./stop")
        for _ in range(2):
            b.run("./restore", KOI_RESTORE="install", **target)
        b.run("./start")
        b.promote()
        b.insert(6)
        b.await_rows("1 2 3 4 6")
        a.run("./start")
        a.follow(b, KOI_KEEP_DATA=1)
        a.await_rows("1 2 3 4 6")
        self.assertEqual(1, b.status(b).count("KOI_SOLE_COPY"))
        b.run("./restore", KOI_RESTORE="check", KOI_RESTORE_TO="latest")
        self.assertEqual("1 2 3 4 6", self.rows_of_copy(a, "latest"))
        self.assertEqual("5", self.rows_of_copy(a, after))
        self.assertEqual(1, a.run("./list-backups").count("KOI_PERIOD"))

    def test_old_backups_expire_and_a_gap_or_another_owner_is_named(self):
        a = self.a
        a.variables["KEEP_BACKUPS"] = 1
        self.form()
        for row in (2, 3):
            a.sql("FLUSH BINARY LOGS")
            a.run("./backup")
            a.insert(row)
        gtid, log = a.sql("SELECT @@gtid_binlog_pos"), a.sql("SHOW MASTER STATUS").split()[0]
        for row in (4, 5):
            a.sql("FLUSH BINARY LOGS")
            a.insert(row)
        a.run("./restore", KOI_RESTORE="check", KOI_RESTORE_TO="latest")
        self.assertEqual(1, a.run("./list-backups").count("KOI_BACKUP_SET"))
        first, second, _ = sorted(self.backups.glob("binlogs/*/koi-bin.*"))
        self.assertEqual(log, first.name)
        second.unlink()
        failure = a.run("./copy", code=1, KOI_COPY="create", KOI_RESTORE_TO="latest")
        self.assertIn(f"The archive lacks what follows GTID {gtid}", failure)
        self.assertEqual("1 2 3", self.rows_of_copy(a, f"position {gtid}"))
        (self.backups / "owner").write_text("another\n")
        self.assertIn("belongs to another cluster", a.run("./backup", code=1))
        a.await_status(a, "KOI_ARCHIVER failing")

    def test_probe_writes_counts_and_its_rows_are_in_a_verified_copy(self):
        a, b = self.a, self.b
        self.form(b)
        a.run("./backup")

        def probe(node, step, number=1, code=0, **more):
            given = {"KOI_PROBE_ADDRESS": a.address, "KOI_PROBE_SERIES": "s", "KOI_TIMEOUT_MS": 30000, **more}
            return node.run("./probe", code=code, KOI_PROBE=step, KOI_PROBE_NUMBER=number, **given)

        self.assertIn("not the primary", probe(b, "setup", code=1))
        probe(a, "setup")
        for number in (1, 1, 2):
            self.assertEqual("KOI_WRITTEN\n", probe(b, "use", number))
        self.assertEqual("KOI_FOUND 2\n", probe(b, "count", 3))
        probe(a, "reach", KOI_PROBE_ADDRESS=b.address)
        self.assertIn("Cannot connect", probe(a, "reach", code=1, KOI_PROBE_ADDRESS=self.c.address))
        self.assertIn("read-only", probe(a, "use", code=1, KOI_PROBE_ADDRESS=b.address))
        probe(a, "allow", KOI_DRILL_FAULT="daemon")
        a.sql("CREATE TABLE app.`odd``name` (n int) ENGINE = MyISAM")
        self.assertIn("not InnoDB", probe(a, "allow", code=1, KOI_DRILL_FAULT="daemon"))

        a.run("./restore", KOI_RESTORE="check", KOI_RESTORE_TO="latest")
        drill = {"KOI_COPY": "verify", "KOI_RESTORE_TO": "latest", "KOI_DRILL_DATABASE": "koi_probe"}
        passed = b.run("./copy", KOI_DRILL_QUERY="SELECT COUNT(*) = 2, 0 FROM writes", **drill)
        self.assertRegex(passed, r"KOI_NEWEST_COMMIT \d{4}-\d\d-\d\d \d\d:\d\d:\d\d\+00")
        self.assertIn("drill_query gives 0", b.run("./copy", code=1, KOI_DRILL_QUERY="SELECT 0", **drill))
        self.assertFalse((b.state / "copy").exists())

        b.position()
        self.assertIn("did not answer", probe(b, "use", code=1, KOI_TIMEOUT_MS=3000))
        self.assertIn("commits wait for a standby", probe(b, "use", code=1))
