"""Statements that harm what the driver relies on, also with a crash before its next check."""

import shutil
import signal
import time

from mariadb_scripts import PATIENCE, ScriptsCase

from harness.machines import demo
from harness.mariadb_client import Writer


def await_link(node, text):
    demo.await_that(lambda: text in node.sql("SHOW SLAVE STATUS"), PATIENCE, f"its link has {text}", 0.2)


def refused_position(node):
    return node.run("./position", code=1, KOI_POSITION="final")


def await_checked(node, master, *texts):
    """Runs the periodic checks until they have printed all these texts."""
    printed = []

    def found():
        for name in ("login", "accounts", "source", "archive"):
            (node.state / f"{name}.since").unlink(missing_ok=True)
        printed.append(node.status(master))
        return all(text in "".join(printed) for text in texts)

    try:
        demo.await_that(found, 60, f"{node.name} reports {texts}", 0.5)
    except demo.Failure as failure:
        raise demo.Failure(f"{failure}: {set(printed)}\n{node.log()}") from None


def purge_log(node):
    newest = node.sql("FLUSH BINARY LOGS", "SHOW MASTER STATUS").split()[0]
    statements = f"PURGE BINARY LOGS TO '{newest}'", "SHOW BINARY LOGS"
    demo.await_that(lambda: "\n" not in node.sql(*statements), PATIENCE, "it purges", 0.3)


def swap(master, standby):
    """Kills the master and promotes the standby. Returns what the former master's `follow` prints."""
    master.kill()
    standby.position()
    standby.promote()
    master.run("./start")
    output = master.follow(standby)
    standby.sync(master)
    return output


class HistoryTest(ScriptsCase):
    def start_writer(self, node):
        writer = Writer([f"{node.address}:{node.port}"], pause=0.001, timeout=2)
        writer.first_id = 1000
        writer.start()
        self.addCleanup(writer.stop)
        return writer

    def await_rows(self, writer, count):
        since = time.monotonic()
        demo.await_that(lambda: writer.rows_since(since) >= count, PATIENCE, "the client writes")

    def assert_nothing_lost(self, writer, node):
        writer.stop()
        with node.client() as session:
            self.assertEqual([], writer.lost_rows(session))

    def test_master_that_crashes_after_a_reset_and_before_any_check_outranks_its_standby(self):
        a, b = self.a, self.b
        self.form(b)
        writer = self.start_writer(a)
        self.await_rows(writer, 50)
        a.sql("RESET MASTER")
        await_link(b, "fatal error 1236")
        a.sql("SET GLOBAL rpl_semi_sync_master_enabled = OFF")  # A late acknowledgement does the same.
        self.await_rows(writer, 5)
        a.kill()
        writer.stop()
        self.assertIn("master's binary log was reset", refused_position(b))
        self.assertGreater(a.position(), int(b.sql("SELECT @@gtid_slave_pos").split("-")[-1]) + 1)
        a.run("./start")
        a.promote()
        self.assertIn("in no binary log", b.follow(a))
        a.sync(b)
        self.assertNotIn("Copying", swap(a, b))
        self.assert_nothing_lost(writer, b)

        # The standby ends exactly where this master has stopped replicating, so it may connect again.
        b.sql("RESET MASTER TO 700")
        a.sql("STOP SLAVE IO_THREAD", "START SLAVE IO_THREAD")
        await_link(a, "koi-bin.000700")
        b.insert(2)
        b.kill()
        await_link(a, "out-of-order")
        self.assertIn("may lack commits", refused_position(a))

    def test_standby_that_has_not_noticed_a_reset_has_every_acknowledged_row(self):
        a, b = self.a, self.b
        self.form(b)
        writer = self.start_writer(a)
        self.await_rows(writer, 50)
        a.sql("RESET MASTER")
        a.await_waiting_commit()
        a.kill()
        b.promote()
        self.assert_nothing_lost(writer, b)
        a.follow(b)
        self.assertIn("KOI_SOLE_COPY", a.status(b))

    def test_standby_that_hides_its_writes_by_a_reset_is_promoted_with_a_history_of_its_own(self):
        a, b = self.a, self.b
        self.form(b)
        b.await_rows("1")
        b.insert(9)
        b.sql("RESET MASTER")
        a.kill()
        self.assertIn("its binary log was reset", refused_position(b))
        b.promote()
        self.assertIn("in no binary log", a.follow(b))
        a.await_rows("1 9")

    def test_deleted_gtid_domain_does_not_lower_the_position(self):
        a = self.a
        self.form()
        a.sql("SET gtid_domain_id = 7", "INSERT INTO app.written VALUES (2)")
        before = a.position("monitor")
        purge_log(a)
        a.sql("FLUSH BINARY LOGS DELETE_DOMAIN_ID = (7)")
        self.assertIn("MARIADB_HISTORY_BROKEN", a.status(a))
        self.assertGreater(a.position("monitor"), before)

    def test_standby_has_no_position_after_its_relay_log_was_deleted(self):
        a, b = self.a, self.b
        self.form(b)
        b.sql("STOP SLAVE SQL_THREAD")
        a.insert(2)
        self.assertIn("MARIADB_APPLIER_STOPPED", b.status(a))
        a.kill()
        b.sql("STOP SLAVE", "START SLAVE")
        b.kill()
        self.assertIn("lost its relay log", refused_position(b))
        a.promote()
        self.assertNotIn("Copying", b.follow(a))
        b.await_rows("1 2")
        self.assertEqual(a.position(), b.position())

    def test_promotion_that_is_given_up_does_not_wait_for_its_replay(self):
        a, b = self.a, self.b
        self.form(b)
        b.sql("STOP SLAVE SQL_THREAD")
        a.insert(2)
        b.signal(signal.SIGSTOP)  # Like a server in a long transaction, it does not end on SIGTERM.
        self.assertNotIn("did not shut down", b.demote("move"))
        self.assertEqual(a.position(), b.position())

    def test_move_shuts_the_master_down_although_it_cannot_make_temporary_tables(self):
        temporary = self.folder / "temporary"
        temporary.mkdir()
        shutil.chown(temporary, "mysql")
        with (self.folder / "my.cnf").open("a") as file:
            file.write(f"tmpdir = {temporary}\n")
        self.form(self.b)
        temporary.chmod(0o500)
        self.assertNotIn("did not shut down", self.a.demote("move"))
        temporary.chmod(0o700)
        self.assertEqual(self.a.position(), self.b.position())

    def crash_in(self, master, standby, *statements):
        """The last statement is in the binary log, and waits for the standby before InnoDB runs it."""
        with master.client() as session:
            for statement in statements[:-1]:
                session.query(statement)
            master.sync(KOI_SYNC_REPLICAS=1)
            standby.follow(master)
            session.send(statements[-1])
            master.await_waiting_commit()
            standby.await_answer("SELECT @@gtid_binlog_pos", master.sql("SELECT @@gtid_binlog_pos"))
            return swap(master, standby)

    def test_xa_is_the_same_on_both_nodes_after_a_crash(self):
        def prepare(row):
            return "XA START 'x'", f"INSERT INTO written VALUES ({row})", "XA END 'x'", "XA PREPARE 'x'"

        a, b = self.a, self.b
        self.form(b)
        self.assertNotIn("Copying", self.crash_in(a, b, *prepare(2), "XA COMMIT 'x'"))
        self.assertEqual("", a.sql("XA RECOVER"))
        a.await_rows("1 2")
        self.crash_in(b, a, *prepare(3))
        self.assertEqual(a.sql("XA RECOVER"), b.sql("XA RECOVER"))
        a.sql("XA COMMIT 'x'")
        b.await_rows("1 2 3")

    def test_log_that_is_purged_before_it_is_archived_asks_for_a_backup(self):
        a = self.a
        a.variables["BACKUP_FOLDER"] = folder = self.folder / "backups"
        folder.mkdir()
        shutil.chown(folder, "mysql")
        self.form()
        a.run("./backup")
        a.insert(2)
        purge_log(a)
        await_checked(a, a, "MARIADB_ARCHIVE_GAP", "KOI_BACKUP 0")
        self.assertNotIn("KOI_PERIOD", a.run("./list-backups"))
        a.run("./backup")
        a.await_status(a, "MARIADB_ARCHIVE_GAP", present=False)
        self.assertIn("KOI_PERIOD", a.run("./list-backups"))

    def test_archived_log_that_is_deleted_asks_for_a_backup(self):
        a = self.a
        a.variables.update(BACKUP_FOLDER=self.folder / "backups", KEEP_BACKUPS=1)
        a.variables["BACKUP_FOLDER"].mkdir()
        shutil.chown(self.folder / "backups", "mysql")

        def archive(*statements):
            """Returns the copy of the newest log, after a whole check."""
            name = a.sql(*statements, "SHOW MASTER STATUS").split()[0]
            for _ in range(2):  # the first may have begun earlier
                (a.state / "last_backup").unlink(missing_ok=True)
                await_checked(a, a, "KOI_BACKUP ")
            return max(self.folder.glob(f"backups/binlogs/*/{name}"), key=lambda file: file.stat().st_mtime)

        def write(row):
            return archive("FLUSH BINARY LOGS", f"INSERT INTO app.written VALUES ({row})")

        def assert_gap(expected):
            archive()
            self.assertEqual(expected, "MARIADB_ARCHIVE_GAP" in a.status(a))

        def assert_gap_without(path):
            path.rename(self.folder / "aside")
            assert_gap(True)
            self.assertNotIn("KOI_PERIOD", a.run("./list-backups"))
            (self.folder / "aside").rename(path)
            assert_gap(False)

        self.form()
        a.run("./backup")
        middle = write(2)
        archive("FLUSH BINARY LOGS", "FLUSH BINARY LOGS")  # the archive skips an empty file
        last = write(3)
        assert_gap(False)
        assert_gap_without(middle)

        a.demote("move")
        a.promote()
        write(4)
        assert_gap(False)
        assert_gap_without(last.parent)
        last.unlink()
        assert_gap(True)
        a.run("./backup")  # the older logs expire
        assert_gap(False)
        self.assertFalse(middle.exists())


class AccountTest(ScriptsCase):
    def test_each_damage_is_repaired_without_a_restart_or_a_transaction(self):
        a, b = self.a, self.b
        self.form(b)
        own = a.sql("SELECT User FROM mysql.global_priv WHERE User LIKE 'koi_standby%'")
        accounts = ("mysql@localhost", "koi_replication", own)
        for damage in (
            "DROP USER {}",
            "ALTER USER {} IDENTIFIED BY 'other'",
            "ALTER USER {} ACCOUNT LOCK",
            "ALTER USER {} PASSWORD EXPIRE",
            "ALTER USER {} REQUIRE X509",
            "REVOKE ALL, GRANT OPTION FROM {}",
            "REVOKE CONNECTION ADMIN ON *.* FROM {}",
        ):
            a.sql(*map(damage.format, accounts))
            position = a.position("monitor")
            repairs = [f"KOI_REPAIRED the account {account}" for account in accounts]
            if "EXPIRE" in damage:  # A login through the socket may have no password that expires.
                repairs = repairs[1:]
            await_checked(a, a, *repairs)
            b.follow(a)
            self.assertEqual([position] * 2, [node.position("monitor") for node in (a, b)], damage)
        a.sql("CREATE USER koi_standby_gone")
        await_checked(a, a, "by dropping koi_standby_gone", "MARIADB_COMMITS_UNPROTECTED")

    def test_promotion_after_a_dump_that_no_flush_has_loaded(self):
        a, b = self.a, self.b
        self.form(b)
        a.sql(
            "CREATE USER koi_standby_gone",
            "DELETE FROM mysql.global_priv WHERE User = 'koi_standby_gone'",
        )
        a.demote("move")
        b.position()
        b.sql("SET sql_log_bin = 0", "DELETE FROM mysql.global_priv WHERE User = 'koi_replication'")
        b.promote(a)
        self.assertNotIn("koi_standby_gone", b.sql("SELECT grantee FROM information_schema.user_privileges"))
        a.run("./start")
        a.follow(b)
        b.insert(2)
        a.await_rows("1 2")

    def test_failover_right_after_the_own_account_is_lost(self):
        a, b = self.a, self.b
        self.form(b)
        b.sql("STOP SLAVE SQL_THREAD")
        a.sql("DROP USER mysql@localhost")
        swap(a, b)
        b.sql("ALTER USER mysql@localhost IDENTIFIED BY 'other' ACCOUNT LOCK")
        b.insert(2)
        a.await_rows("1 2")
        a.sql("KILL USER mysql")
        swap(b, a)
        a.insert(3)
        b.await_rows("1 2 3")

    def test_standby_names_what_differs_from_the_master(self):
        a, b = self.a, self.b
        self.form(b)
        a.sql("INSTALL SONAME 'auth_ed25519'", "ALTER USER app IDENTIFIED VIA ed25519 USING PASSWORD('new')")
        await_checked(b, a, "lacks the master's login plugin ed25519")
        a.sql("ALTER USER koi_replication ACCOUNT LOCK")
        await_checked(b, a, "MARIADB_LOGIN_REFUSED")
        await_checked(a, a, "KOI_REPAIRED")
        b.sql("SET gtid_domain_id = 7", "INSERT INTO app.written VALUES (2)")
        await_checked(b, a, "transactions that the master lacks")
        a.insert(2)
        b.await_unfit(a)
        self.assertRegex(b.status(a, 93), r"APPLIER_FAILED.*1062.*\nKOI_ADVICE run `koi replica reinit")
