"""pgBackRest under koi: the archive, backups, clones from them, and recovery to a point in time."""

import contextlib
import fcntl
import os
import re
import shutil
import signal
import unittest

from replica_case import ReplicaCase

from harness import conda
from harness.machines import demo
from harness.network import run
from harness.pgclient import server_programs


class BackupCase(ReplicaCase):
    @classmethod
    def setUpClass(cls):
        if shutil.which("pgbackrest") is None:
            raise unittest.SkipTest("missing: pgbackrest")
        super().setUpClass()
        cls.repository = cls.site.folder / "repository"
        for folder in (cls.repository, cls.site.folder / "pgbackrest"):
            folder.mkdir()
            shutil.chown(folder, "postgres")

    def definition(self, *keys, repository=None):
        lines = [
            "[global]",
            f"repo1-path={repository or self.repository}",
            "repo1-retention-full=9",
            "repo1-bundle=y",
            "compress-type=lz4",
            "log-level-file=off",
            f"lock-path={self.site.folder}/pgbackrest",
        ]
        text = "".join(f"{line}\\n" for line in lines)
        return super().definition(
            "stanza main",
            "backup_time 02:00",
            "settings { wal_keep_size 64MB }",
            f'secret pgbackrest.conf {{ text "{text}" }}',
            *keys,
        )

    def setUp(self):
        super().setUp()
        self.eventually(lambda: self.group()["replication"].get("lastBackupMillis"), "a backup is taken", 120)

    def backups(self):
        return sorted(path.name for path in (self.repository / "backup/main").glob("2*"))

    def switch_wal(self, node, times=1):
        for _ in range(times):
            self.site.psql(node, "SELECT pg_logical_emit_message(true, 'test', '')", "SELECT pg_switch_wal()")

    def hide_segment(self, name):
        """Takes it out of the archive until the test ends, once the master cannot archive it again."""
        master = self.group()["master"]
        self.switch_wal(master, 6)

        def is_recycled():
            self.site.psql(master, "CHECKPOINT")
            return not (self.site.data(master) / "pg_wal" / name).exists()

        self.eventually(is_recycled, f"the master no longer has {name}", 90)
        (segment,) = self.eventually(
            lambda: list(self.repository.glob(f"archive/main/*/*/{name}-*")), "it is archived"
        )
        hidden = segment.rename(self.repository / name)
        self.addCleanup(hidden.rename, segment)

    def previous_segment(self):
        return self.site.psql(self.primary, "SELECT pg_walfile_name(pg_current_wal_lsn() - 16777216)")

    def set_aside(self):
        return {name: len(replica.get("setAside") or []) for name, replica in self.replicas().items()}


class ArchiveTest(BackupCase):
    def segments(self):
        """The archive's complete segments, whatever their timelines."""
        names = (path.name for path in self.repository.glob("archive/main/*/*/*"))
        return {int(name[8:24], 16) for name in names if re.match(r"[0-9A-F]{24}-", name)}

    def assert_no_hole(self, primary):
        self.switch_wal(primary)
        last = int(self.site.psql(primary, "SELECT pg_walfile_name(pg_current_wal_lsn())")[8:], 16) - 1
        wanted = set(range(min(self.segments()), last + 1))
        self.eventually(lambda: wanted <= self.segments(), "the archive has every segment", 90)

    def test_scheduled_backup_is_taken_once_and_an_ordered_one_is_incremental(self):
        before = self.backups()
        self.obeyed(self.site["a"], "promote", self.standbys[0])
        self.await_replicating()
        self.operate("backup")
        (new,) = set(self.backups()) - set(before)
        self.assertTrue(new.endswith("I"), new)
        self.eventually(lambda: self.group()["replication"].get("lastBackupMillis"), "status has a backup")
        self.assertRegex(self.site["a"].koi("status").stdout, r"LAST BACKUP +ARCHIVER\ndefault +.* ago +ok")
        metrics = self.metrics()
        self.assertRegex(metrics, r'\nkoi_group_backup_age_seconds\{group="default"\} \d')
        self.assertIn('\nkoi_group_archiver_failing{group="default"} 0', metrics)
        self.assertIn('\nkoi_replica_restart_pending{group="default",replica="a"} 0', metrics)
        self.assertRegex(metrics, r'\nkoi_group_position\{group="default"\} [1-9][0-9.]+E[7-9]')

    def test_ordered_backup_waits_for_one_that_runs(self):
        before = self.backups()
        with open(self.site.data(self.primary).with_name("main.koi") / "backup.lock", "a") as lock:
            fcntl.lockf(lock, fcntl.LOCK_EX)
            self.operate("backup", "--no-wait")
            self.eventually(lambda: "waiting for the backup" in str(self.rollout()), "it says that it waits")
            self.assertEqual(before, self.backups())
        self.eventually(lambda: not self.is_rolling(), "the backup ends", 120)
        self.assertEqual(("done", None), (self.rollout()["state"], self.rollout()["failure"]))

    def test_new_master_takes_no_backup_on_what_it_saw_as_a_standby(self):
        before, node = self.backups(), self.standbys[0]
        seen = self.site.data(node).with_name("main.koi") / "repository"
        self.eventually(lambda: seen.read_text().startswith("ok 1"), "the standby has looked", 120)
        seen.write_text("ok 0 \nok\n")  # as before the first backup
        self.obeyed(self.site["a"], "promote", node)
        self.await_replicating()
        self.eventually(lambda: self.group()["replication"].get("lastBackupMillis"), "it looks again")
        self.assertNotIn("Running postgresql/backup", self.site[node].said().rpartition(": promoting")[2])
        self.assertEqual(before, self.backups())

    def test_backup_before_the_first_checkpoint_of_a_new_master_succeeds(self):
        node = self.standbys[0]
        query = "SELECT pid FROM pg_stat_activity WHERE backend_type = 'checkpointer'"
        checkpointer = int(self.site.psql(node, query))
        os.kill(checkpointer, signal.SIGSTOP)
        try:
            self.obeyed(self.site["a"], "promote", node)
            self.await_replicating()
            self.operate("backup", "--no-wait")
            query = "SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'CheckpointStart'"
            self.eventually(lambda: self.site.psql(node, query) == "2", "the promotion and the backup wait")
        finally:
            os.kill(checkpointer, signal.SIGCONT)
        self.eventually(lambda: not self.is_rolling(), "the backup ends", 120)
        self.assertEqual(("done", None), (self.rollout()["state"], self.rollout()["failure"]))

    def test_new_master_archives_what_the_lost_one_could_not(self):
        self.repository.chmod(0o000)
        self.addCleanup(self.repository.chmod, 0o755)
        self.switch_wal(self.primary, 3)
        self.eventually(lambda: self.group()["replication"].get("archiverFailing"), "status says so")
        self.site.await_writes()
        self.site.power_off(self.primary)
        self.site.await_writes()
        self.repository.chmod(0o755)
        self.assert_no_hole(self.group()["master"])

    def test_alter_system_that_replaces_the_archive_command_is_a_problem(self):
        node = self.standbys[0]
        self.assertEqual("1min", self.everywhere("SHOW archive_timeout"))
        self.site.psql(node, "ALTER SYSTEM SET archive_command = 'true'")
        self.await_problem(f"ALTER SYSTEM on {node} overrides the service's settings: archive_command")
        self.assertEqual("DEGRADED", self.view()["verdict"])
        self.site.psql(node, "ALTER SYSTEM RESET archive_command")
        self.await_no_problem("archive_command")

    def test_unreachable_repository_and_a_misspelt_option_are_refused(self):
        starts = self.starts()
        missing = self.definition(repository=self.site.folder / "unmounted")
        self.assertIn(
            "unmounted, is no folder that postgres can write", self.apply(missing, code=1)["message"]
        )
        misspelt = self.definition().replace("repo1-bundle", "repo1-bundel")
        self.assertIn("invalid option 'repo1-bundel'", self.apply(misspelt, code=1)["message"])
        self.assertEqual(set(), self.restarted(starts))

    def test_standby_is_cloned_from_a_backup_and_its_former_data_is_pruned(self):
        node = self.standbys[0]
        self.assertIn("only a standby", self.operate("reinit", self.primary, "--yes", code=1)["message"])
        self.operate("reinit", node, code=2)
        since = len(self.site[node].said())
        self.operate("reinit", node, "--yes")
        self.assertIn("restoring the backup", self.site[node].said()[since:])
        self.assertEqual(self.primary, self.await_replicating())
        self.eventually(lambda: self.set_aside()[node], "the former data is listed")
        self.assertRegex(
            self.site["a"].koi("replica", "list").stdout, rf"default +{node} +/var/.*/main\.old-"
        )
        self.assertIn("is deleted", self.operate("prune", "--dry-run")["interruptions"][0])
        self.operate("prune", "--yes")
        self.assertEqual([], list(self.site.data(node).parent.glob("main.old-*")))
        self.eventually(lambda: not any(self.set_aside().values()), "nothing is listed")
        self.assertFalse(self.operate("prune")["changed"])

    def test_backup_that_lacks_its_wal_gives_way_to_a_clone_and_displaces_no_real_data(self):
        self.apply(self.definition("keep_aside 1"), "--yes")
        self.primary = self.await_replicating()
        node = next(name for name in self.names if name != self.primary)
        self.operate("backup")
        self.hide_segment(max(self.repository.glob("archive/main/*/*/*.backup")).name[:24])
        (self.site.data(node) / "real").touch()
        shutil.chown(self.site.data(node) / "real", "postgres")
        since = len(self.site[node].said())
        self.operate("reinit", node, "--yes", "--no-wait")
        self.eventually(lambda: "cloning" in self.site[node].said()[since:], "the master is copied", 180)
        self.await_problem("The WAL archive lacks", 120)
        self.doCleanups()
        self.await_replicating()
        self.assertEqual(1, len(list(self.site.data(node).parent.glob("main.old-*/real"))))
        self.assertEqual([], list(self.site.data(node).parent.glob("main.old-0000*")))
        self.eventually(lambda: not self.is_rolling(), "the order has ended")

    @unittest.skipIf(conda.MISSING, conda.MISSING)
    def test_stanza_of_an_older_version_is_upgraded_only_by_order(self):
        folder = self.site.folder / "older"
        folder.mkdir()
        shutil.chown(folder, "postgres")
        programs = conda.install_postgresql(self.site.folder / "14", "14")
        postgres = ("runuser", "-u", "postgres", "--", "env", "-C", folder)
        run(*postgres, programs / "initdb", "--no-sync", folder / "data")
        options = (f"--repo1-path={folder}/repository", f"--pg1-path={folder}/data", f"--lock-path={folder}")
        options += ("--stanza=main", "--no-online", "--no-config", "--log-level-file=off")
        run(*postgres, "pgbackrest", *options, "stanza-create")
        self.repository.rename(folder / "former")
        (folder / "repository").rename(self.repository)
        self.await_problem("holds the backups of an older version of PostgreSQL", 120)
        self.assertIn('db-version="14"', (self.repository / "backup/main/backup.info").read_text())
        self.operate("backup")
        self.await_no_problem("older version")

    def test_standby_that_was_away_takes_wal_from_the_archive(self):
        node = self.standbys[0]
        self.obeyed(self.site["a"], "stop", node)
        self.obeyed(self.site["a"], "promote", self.standbys[1])
        primary = self.standbys[1]
        self.site.psql(primary, "SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots"
                       f" WHERE slot_name = 'koi_{node}'")  # fmt: skip
        self.switch_wal(primary, 8)
        self.assert_no_hole(primary)
        self.site.psql(primary, "CHECKPOINT")
        since, aside = len(self.site[node].said()), list(self.site.data(node).parent.glob("main.old-*"))
        self.obeyed(self.site["a"], "start", node)
        self.await_replicating()
        self.assertIn("fetching WAL from the archive", self.site[node].said()[since:])
        self.assertEqual(aside, list(self.site.data(node).parent.glob("main.old-*")))
        self.obeyed(self.site["a"], "promote", node)


class RestoreTest(BackupCase):
    def tearDown(self):
        """Each test says which rows must be there."""

    def mark(self, table):
        """Creates a table. Returns a time after that, and the rows that were acknowledged by then."""
        with self.site.connect() as connection:
            connection.query(f"CREATE TABLE {table} ()")
            rows = {row[0] for row in self.site.writer.acknowledged[:]}
            return connection.query("SELECT clock_timestamp()")[0][0], rows

    def tables(self, name):
        query = "SELECT string_agg(tablename, ' ' ORDER BY 1) FROM pg_tables WHERE tablename LIKE 't\\_%'"
        return set(self.site.psql(name, "\\connect app", query).split())

    def assert_restored(self, rows, present, absent):
        self.await_replicating()
        for name in self.names:
            self.assertEqual(
                (present, set()), (self.tables(name) & present, self.tables(name) & absent), name
            )
        with self.site.connect() as connection:
            self.assertEqual(
                set(), rows - {int(row[0]) for row in connection.query("SELECT id FROM written")}
            )
        self.site.await_writes()
        self.site.writer.acknowledged.clear()

    def test_group_returns_to_a_time_and_then_to_a_later_one(self):
        early, early_rows = self.mark("t_early")
        self.obeyed(self.site["a"], "promote", self.standbys[0])
        self.await_replicating()
        self.operate("backup")  # the first restore leaves its timeline
        late, late_rows = self.mark("t_late")
        with self.site.connect() as connection:
            connection.query("DROP TABLE t_early, t_late")
        starts, aside = self.starts(), self.set_aside()
        preview = self.operate("restore", "--to", early, "--dry-run")
        self.assertIn("It starts from the backup", preview["warnings"][0])
        self.operate("restore", "--to", early, code=2)
        self.assertEqual(set(), self.restarted(starts))
        self.operate("restore", "--to", early, "--yes")
        self.assert_restored(early_rows, {"t_early"}, {"t_late"})
        self.eventually(
            lambda: all(self.set_aside()[n] > aside[n] for n in self.names), "all kept their data"
        )
        self.mark("t_between")
        self.operate("restore", "--to", late, "--yes")
        self.assert_restored(late_rows, {"t_early", "t_late"}, {"t_between"})

    def test_time_outside_the_archive_is_refused_and_nothing_stops(self):
        starts = self.starts()
        for time, cause in (
            ("2020-01-01 00:00", "before the oldest backup"),
            ("2999-01-01 00:00", "in the future"),
            ("yesterday", "expected a time"),
        ):
            self.assertIn(cause, self.operate("restore", "--to", time, "--yes", code=1)["message"])
        self.assertEqual(set(), self.restarted(starts))
        self.assert_no_row_lost()

    def test_gap_in_the_archive_stops_it_before_the_group(self):
        self.switch_wal(self.primary, 2)
        time, _ = self.mark("t_gap")
        self.hide_segment(self.previous_segment())
        starts = self.starts()
        self.assertIn(
            "The archive ends before", self.operate("restore", "--to", time, "--yes", code=1)["message"]
        )
        self.assertIn("has a gap", self.operate("restore", "--to", "latest", "--yes", code=1)["message"])
        self.assertEqual(set(), self.restarted(starts))
        self.assert_no_row_lost()

    def test_gap_before_a_promotion_is_found_too(self):
        self.switch_wal(self.primary, 2)
        self.mark("t_before_the_move")
        segment = self.previous_segment()
        self.switch_wal(self.primary, 2)
        self.obeyed(self.site["a"], "promote", self.standbys[0])
        pending = "SELECT count(*) FROM pg_ls_archive_statusdir() WHERE name LIKE '%.ready'"
        master = self.await_replicating()
        self.eventually(lambda: self.site.psql(master, pending) == "0", "it would not close the gap")
        self.hide_segment(segment)
        self.assertIn("has a gap", self.operate("restore", "--to", "latest", "--yes", code=1)["message"])
        self.assert_no_row_lost()

    def test_no_other_node_takes_over_while_the_restored_one_is_away(self):
        time, rows = self.mark("t_kept")
        self.mark("t_undone")
        marker = self.site.data(self.primary) / "koi_restored"
        before = marker.read_text() if marker.exists() else None
        self.operate("restore", "--to", time, "--yes", "--no-wait")

        def is_installed():
            with contextlib.suppress(FileNotFoundError):
                return marker.read_text() != before

        demo.await_that(is_installed, 180, "the copy is in place", 0.005)
        self.site.power_off(self.primary)
        machine = self.site[self.standbys[0]]
        self.eventually(lambda: machine.koi("elect", "--timeout", "2s") and self.is_blocked(), "koi waits")
        self.assertIsNone(self.group()["master"])
        self.site.power_on()
        self.eventually(lambda: self.rollout().get("state") == "done", "the restore is done", 180)
        self.assert_restored(rows, {"t_kept"}, {"t_undone"})

    def test_cancel_before_the_group_stops_changes_nothing(self):
        time, _ = self.mark("t_stays")
        archiver = self.site.psql(
            self.primary, "SELECT pid FROM pg_stat_activity WHERE backend_type = 'archiver'"
        )
        os.kill(int(archiver), signal.SIGSTOP)  # the restore waits for it
        self.addCleanup(os.kill, int(archiver), signal.SIGCONT)
        self.operate("restore", "--to", time, "--yes", "--no-wait")
        self.assertIn("no data is changed", self.obeyed(self.site.running()[0], "cancel"))
        self.assert_no_row_lost()

    def is_blocked(self):
        return re.search("its restore waits for|could lose", self.problems())


class LostClusterCase(BackupCase):
    """All nodes are new, and only the repository is left."""

    def setUp(self):
        folder = self.site.folder / "lost"
        folder.mkdir()
        shutil.chown(folder, "postgres")
        postgres = ("runuser", "-u", "postgres", "--", "env", "-C", folder)
        pgbackrest = f"pgbackrest --no-config --stanza=main --repo1-path={self.repository}"
        pgbackrest += f" --pg1-path={folder}/data --log-level-file=off"
        run(*postgres, server_programs() / "initdb", "--no-sync", "--locale=C.UTF-8", "-k", "data")
        settings = f"listen_addresses = ''\nunix_socket_directories = '{folder}'\narchive_mode = on\n"
        settings += f"archive_command = '{pgbackrest} archive-push %p'\n"
        file = folder / "data/postgresql.conf"
        file.write_text(settings)
        pg_ctl = (*postgres, server_programs() / "pg_ctl", "-D", "data", "-l", "log")
        run(*pg_ctl, "start")
        try:
            online = (*postgres, *pgbackrest.split(), f"--pg1-socket-path={folder}", f"--lock-path={folder}")
            run(*online, "stanza-create")
            run(*online, "--start-fast", "backup")
            run(*postgres, "psql", "-h", folder, "-c", "CREATE TABLE saved AS SELECT 7 AS id")
        finally:
            run(*pg_ctl, "stop")

    def tearDown(self):
        """There is no writer."""


class RehearsalTest(LostClusterCase):
    def test_rehearsal_restores_and_writes_nothing_to_the_stanza(self):
        def files():
            return {path: path.stat().st_mtime_ns for path in self.repository.rglob("*")}

        before = files()
        self.site.install(self.times, services=False)
        self.settle()
        self.apply(self.definition("rehearsal true"))
        for timeline, cause in (("9", "has no timeline 9"), ("0A", "expected a decimal number")):
            refused = self.operate("restore", "--to", "latest", "--timeline", timeline, "--yes", code=1)
            self.assertIn(cause, refused["message"])
        self.operate("restore", "--to", "latest", "--yes")
        self.switch_wal(self.await_replicating())
        self.assertEqual("7", self.everywhere("SELECT id FROM saved"))
        self.await_problem("is a rehearsal")
        self.assertIn("takes no backup", self.operate("backup", code=1)["message"])
        self.assertIn("comes from a rehearsal", self.apply(self.definition(), "--yes", code=1)["message"])
        self.assertEqual(before, files())


class LostClusterTest(LostClusterCase):
    def test_new_cluster_takes_the_definition_and_then_the_data(self):
        self.site.install(self.times, services=False)
        self.settle()
        self.apply(self.definition())
        self.await_problem("holds the backups of another database")
        self.operate("restore", "--to", "latest", "--yes")
        self.await_replicating()
        self.assertEqual("7", self.everywhere("SELECT id FROM saved"))
        self.await_no_problem("another database")
