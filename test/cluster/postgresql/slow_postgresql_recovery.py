"""The PostgreSQL template loses no commit and no WAL when it rewinds, restores or clones."""

import contextlib
import os
import shutil
import signal
import time

from harness.machines import demo
from postgresql_scripts import PATIENCE, PROGRAMS, ScriptsCase

IN_CRASH_RECOVERY = 4


def control_state(replica):
    with open(replica.data / "global/pg_control", "rb") as file:
        return int.from_bytes(file.read(20)[16:], "little")


def is_stopping(replica):
    with contextlib.suppress(FileNotFoundError):
        return "stopping" in (replica.data / "postmaster.pid").read_text()
    return False


class RewindTest(ScriptsCase):
    def hold_crash_recovery(self, replica):
        """Starts the server, and stops its startup process when that has begun to replay."""
        with replica.spawn("./start") as start:
            end = time.monotonic() + PATIENCE
            while control_state(replica) != IN_CRASH_RECOVERY:
                self.assertLess(time.monotonic(), end)
                time.sleep(0.001)
            startup = replica.child("startup")
            os.kill(startup, signal.SIGSTOP)
            start.kill()
        self.assertEqual(IN_CRASH_RECOVERY, control_state(replica))
        return startup

    def test_rewind_waits_for_crash_recovery(self):
        a, b = self.a, self.b
        self.form(b)
        a.sql("CREATE TABLE large AS SELECT generate_series(1, 200000) AS id")
        b.position()
        self.write_unreplicated(a, 99)
        a.sql("CHECKPOINT")
        a.sql("SET synchronous_commit = local; DELETE FROM large")
        # As after a crash at the end of the next checkpoint: the pages are written, the control file is not.
        control = (a.data / "global/pg_control").read_bytes()
        a.sql("CHECKPOINT")
        a.demote("lease-lost", 800)
        (a.data / "global/pg_control").write_bytes(control)
        b.promote(2)
        for _ in range(5):  # so that the number of the deleting transaction is that of a committed one
            b.sql("INSERT INTO t VALUES (2)")

        startup = self.hold_crash_recovery(a)
        a.await_problem(b, "recovery makes no progress", STALL_SECONDS=1)
        with a.spawn("./follow", **b.as_master(), STALL_SECONDS=2) as follow:
            demo.await_that(lambda: follow.poll() is not None or is_stopping(a), PATIENCE, "it decides", 0.1)
            os.kill(startup, signal.SIGCONT)
            output = follow.communicate(timeout=PATIENCE)[0]
        again = a.follow(b)
        self.await_rows(a, "1 2 2 2 2 2")
        self.assertEqual("200000", a.sql("SELECT count(*) FROM large"))
        self.assertIn("KOI_PROGRESS recovery", output)
        self.assertIn("It must finish before the rewind", output)
        self.assertIn("rewinding", again)
        self.assertEqual([], a.set_aside())

    def test_crashed_primary_has_a_position_before_its_recovery_begins(self):
        a = self.a
        self.form()
        a.sql("CHECKPOINT")  # before the first one after a promotion, a crash leads to archive recovery
        a.sql("CREATE TABLE large AS SELECT generate_series(1, 200000) AS id")
        written = a.position("monitor")
        a.demote("lease-lost", 800)
        control = (a.data / "global/pg_control").read_bytes()
        startup = self.hold_crash_recovery(a)
        self.addCleanup(os.kill, startup, signal.SIGCONT)
        # As while the server flushes its files: the control file still says "in production".
        (a.data / "global/pg_control").write_bytes(control)
        self.assertGreaterEqual(a.position(), written)

    def test_follow_fails_when_replication_makes_no_progress(self):
        a, b = self.a, self.b
        self.form(b)
        b.position()
        startup = b.child("startup")
        os.kill(startup, signal.SIGSTOP)
        self.assertIn("makes no progress", b.follow(a, code=1, STALL_SECONDS=1))
        os.kill(startup, signal.SIGCONT)
        self.assertIn("standby, streaming", b.follow(a))

    def fork_long_after_a_redo_point(self):
        """Leaves a as the diverged primary, and b detached. Returns the segment of that redo point."""
        a, b = self.a, self.b
        self.form(b)
        a.sql("CREATE TABLE dirty AS SELECT generate_series(1, 20000)")
        log = a.state / "server.log"
        begun = log.read_text().count("checkpoint starting: force wait")
        with a.spawn(PROGRAMS / "psql", "-h", a.folder, "-c", "SELECT pg_backup_start('slow')") as checkpoint:
            demo.await_that(
                lambda: log.read_text().count("checkpoint starting: force wait") > begun,
                PATIENCE,
                "it begins",
            )
            for row in (2, 3):
                a.sql(f"INSERT INTO t VALUES ({row}); SELECT pg_switch_wal()")
            a.alter_system("checkpoint_completion_target = 0")
            checkpoint.communicate(timeout=PATIENCE)
        a.sql("INSERT INTO t VALUES (4)")
        b.position()
        self.write_unreplicated(a, 99)
        return a.sql("SELECT redo_wal_file FROM pg_control_checkpoint()")

    def fail_over_without(self, redo):
        a, b = self.a, self.b
        a.demote("lease-lost", 800)
        b.alter_system("wal_keep_size = 0")
        b.promote(2)
        b.sql("CHECKPOINT")
        self.assertFalse((b.data / "pg_wal" / redo).exists())
        a.run("./start")

    def test_node_is_cloned_if_neither_has_the_wal_of_the_last_common_checkpoint(self):
        a, b = self.a, self.b
        redo = self.fork_long_after_a_redo_point()
        a.sql("CHECKPOINT")
        (a.data / "pg_wal" / redo).unlink(missing_ok=True)
        self.fail_over_without(redo)
        self.assertRegex(a.follow(b), "(?s)Neither this node nor .* cloning instead")
        self.await_rows(a, "1 2 3 4")

    def test_rewound_node_keeps_the_wal_that_the_master_lacks(self):
        a, b = self.a, self.b
        self.fail_over_without(self.fork_long_after_a_redo_point())
        self.assertIn("rewinding", a.follow(b))
        a.run("touch", a.state / "incomplete")  # as if that call had ended before the recovery did
        a.follow(b)
        self.await_rows(a, "1 2 3 4")
        self.assertEqual([], a.set_aside())


class RestoreTest(ScriptsCase):
    def back_up(self, source, target, *options):
        target.run(
            PROGRAMS / "pg_basebackup", "-h", source.folder, "-D", target.data, "-Nc", "fast", *options
        )

    def test_recovery_target_of_an_earlier_restore_is_ignored(self):
        a = self.a
        a.run(PROGRAMS / "initdb", "--no-sync")
        a.start_by_hand()
        a.sql("CREATE TABLE t AS SELECT 1 AS id")
        targets = {"_time": "2099-01-01", "": "immediate", "_lsn": "0/1", "_name": "good", "_xid": "3"}
        for epoch, (kind, value) in enumerate(targets.items(), 1):
            with self.subTest(kind):
                a.sql("ALTER SYSTEM RESET ALL")
                a.sql(f"ALTER SYSTEM SET recovery_target{kind} = '{value}'")
                a.sql(f"UPDATE t SET id = {epoch}")
                a.demote("lease-lost", 800)
                a.run("./start")
                a.promote(epoch)
                self.assertEqual((str(epoch), "f"), (a.rows(), a.sql("SELECT pg_is_in_recovery()")))

    def test_backup_without_wal_becomes_a_standby(self):
        a, b = self.a, self.b
        self.form()
        self.back_up(a, b, "--wal-method=none")
        a.sql("INSERT INTO t VALUES (2)")
        b.run("./start")
        position = b.run("./position", code=1, KOI_POSITION="final")
        self.assertNotIn("cloning", b.follow(a))
        self.await_rows(b, "1 2")
        self.assertIn("restored backup that waits for WAL", position)

    def test_restore_to_the_end_of_the_archive_is_left_alone(self):
        a, b, c = self.a, self.b, self.c
        self.form()
        for replica in (b, c):
            self.back_up(a, replica)
            replica.run("touch", replica.data / "recovery.signal")
            with open(replica.data / "postgresql.auto.conf", "a") as settings:
                settings.write(f"restore_command = 'cp {a.root}/scratch/archive/%f %p'\n")
        a.sql("INSERT INTO t VALUES (2); SELECT pg_switch_wal()")
        a.run("cp", "-r", a.data / "pg_wal", a.root / "scratch/archive")
        (b.data / "standby.signal").unlink()
        for replica in (b, c):
            self.assertIn("is being restored from the WAL archive", replica.run("./start", code=1))
            replica.run("./position", code=1, KOI_POSITION="final")
            self.assertIn("is being restored", replica.promote(2, code=1))

        # The two ways on that the message names.
        b.start_by_hand()
        b.await_answer("SELECT pg_is_in_recovery()", "f")
        b.run("./start")
        self.assertEqual("1 2", b.rows())
        (c.data / "recovery.signal").unlink()
        c.run("./start")
        self.assertNotIn("cloning", c.follow(a))
        self.await_rows(c, "1 2")

    def test_restore_to_a_point_in_time_is_left_alone(self):
        a, b = self.a, self.b
        self.form()
        self.back_up(a, b)
        a.sql("SELECT pg_create_restore_point('good')")
        a.sql("INSERT INTO t VALUES (2); SELECT pg_switch_wal()")
        b.run("touch", b.data / "recovery.signal")
        b.run("cp", "-r", a.data / "pg_wal", b.root / "scratch/archive")
        with open(b.data / "postgresql.auto.conf", "a") as settings:
            settings.write(f"restore_command = 'cp {b.root}/scratch/archive/%f %p'\n")
            settings.write("recovery_target_name = 'good'\n")
        self.assertIn("is being restored to a point in time", b.run("./start", code=1))

        (b.data / "standby.signal").unlink()
        self.assertIn("is being restored to a point in time", b.run("./start", code=1))
        b.start_by_hand()
        b.await_answer("SELECT pg_is_wal_replay_paused()", "t")
        self.assertIn("is left as it is", b.run("./position", code=1, KOI_POSITION="final"))
        b.sql("SELECT pg_promote(wait_seconds => 180)")
        b.stop_by_hand()
        b.run("./start")
        self.assertIn("was restored to a point in time", b.follow(a, code=1))
        self.assertEqual(("1", []), (b.rows(), b.set_aside()))


class ForeignPrimaryTest(ScriptsCase):
    def test_standby_that_ran_as_a_primary_outranks_nobody(self):
        a, b, c = self.a, self.b, self.c
        self.form(b, c)
        b.sql("SELECT pg_promote(wait_seconds => 180)")
        b.demote("failure")
        c.stop_by_hand()
        (c.data / "standby.signal").unlink()
        c.start_by_hand()
        c.sql("INSERT INTO t VALUES (99); CREATE TABLE large AS SELECT generate_series(1, 9000)")
        c.demote("failure")
        a.sync()
        a.sql("INSERT INTO t VALUES (2)")
        for replica in (b, c):
            self.assertLess(replica.position(), a.position("monitor"))
            replica.run("./start")
            self.assertLess(replica.position(), a.position("monitor"))
        self.assertIn("is left as it is", c.follow(a, code=1))
        self.assertEqual("1 99", c.rows())

        older = b.folder / "data.old-20200101T000000Z"
        b.run("mkdir", older, b.folder / "data.old-mine")
        b.run("mkdir", newer := b.folder / "data.old-20210101T000000Z")
        b.run("touch", older / "koi_expires", newer / "koi_expires")
        b.follow(a, KEEP_ASIDE=1)
        self.await_rows(b, "1 2")
        kept = sorted(b.set_aside())
        self.assertEqual((3, newer), (len(kept), kept[0]))
        self.assertIn(f"KOI_SOLE_COPY {kept[1]}\n", b.status(a))


class ArchiveTest(ScriptsCase):
    def test_standby_archives_on_although_the_archive_has_the_history_file_without_the_comment(self):
        a, b = self.a, self.b
        archive = a.root / "scratch"
        a.run(PROGRAMS / "initdb", "--no-sync", "--wal-segsize=1")
        command = f"cp %p {archive}/.$$; ln {archive}/.$$ {archive}/%f; cmp %p {archive}/%f"
        with open(a.data / "postgresql.conf", "a") as settings:
            settings.write(f"archive_mode = always\narchive_command = '{command}'\n")
        a.run("./start")
        a.promote(1)
        b.follow(a)
        a.demote("move")
        b.position()
        b.promote(2)
        markers = [replica.data / "pg_wal/archive_status" for replica in (a, b)]
        demo.await_that((markers[1] / "00000003.history.done").exists, PATIENCE, "b has archived it")
        # Which version the archiver has read depends on timing.
        history = (b.data / "pg_wal/00000003.history").read_text()
        first_version = history[: history.rindex("# promoted")]
        (archive / "00000003.history").write_text(first_version)
        a.run("./start")
        a.follow(b)
        segment = b.sql("CREATE TABLE t (id int); SELECT pg_walfile_name(pg_switch_wal())")

        def has_archived():
            a.status(b)
            return (markers[0] / f"{segment}.done").exists()

        demo.await_that(has_archived, PATIENCE, "the standby archives the next segment", 1)
        a.await_no_problem(b)
        self.assertEqual(first_version, (archive / "00000003.history").read_text())
        self.assertEqual(history, (a.data / "pg_wal/00000003.history").read_text())

    def test_partial_segment_that_the_archive_refuses_holds_nothing_up(self):
        a, b = self.a, self.b
        archive = a.root / "scratch"
        a.run(PROGRAMS / "initdb", "--no-sync", "--wal-segsize=1")
        # As if the archive had each from a node that was lost just after its promotion.
        command = f"case %f in *.partial) exit 1; esac; cp %p {archive}/%f"
        with open(a.data / "postgresql.conf", "a") as settings:
            settings.write(f"archive_mode = on\narchive_command = '{command}'\n")
        a.run("./start")
        a.promote(1)
        b.follow(a)
        first = a.sql("CREATE TABLE t (id int); SELECT pg_walfile_name(pg_switch_wal())")
        a.demote("move")
        b.position()
        b.promote(2)
        second = b.sql("CREATE TABLE u (id int); SELECT pg_walfile_name(pg_switch_wal())")
        a.run("./start")
        a.follow(b)
        self.assertTrue(any(a.data.glob("pg_wal/*.partial")) and any(b.data.glob("pg_wal/*.partial")))

        def has_archived(node, segment):
            return "WAL archiv" not in node.status(b) and (archive / segment).exists()

        demo.await_that(lambda: has_archived(a, first), 60, "the former master has nothing left", 1)
        demo.await_that(lambda: has_archived(b, second), 60, "the master archives its next segment", 1)

    def test_archive_has_no_hole_after_a_move_and_a_failover(self):
        a, b = self.a, self.b
        archive = a.root / "scratch/archive"
        a.run(PROGRAMS / "initdb", "--no-sync", "--wal-segsize=1")
        with open(a.data / "postgresql.conf", "a") as settings:
            settings.write(f"archive_mode = on\narchive_command = 'cp %p {archive}/%f'\n")
        a.run("./start")
        a.promote(1)
        b.follow(a)
        a.sync(b)
        a.sql("CREATE TABLE t (id int)")

        def write_segments(master):
            insert = "INSERT INTO t VALUES (1); SELECT pg_walfile_name(pg_switch_wal())"
            return {master.sql(insert) for _ in range(3)}

        expected = write_segments(a)  # the archive's folder is missing
        a.await_problem(a, "WAL archiving fails")
        a.demote("move")
        b.position()
        b.promote(2, a)
        a.run("./start")
        a.follow(b)
        a.await_problem(b, "The WAL archive lacks files", STALL_SECONDS=1)

        expected |= write_segments(b)
        a.position()
        self.write_unreplicated(b, 99)
        b.demote("lease-lost", 800)
        (b.data / f"pg_wal/archive_status/{max(expected)}.ready").unlink()  # as a power cut may
        originals = {name: (b.data / "pg_wal" / name).read_bytes() for name in expected}
        archive.mkdir()
        shutil.chown(archive, "postgres")
        a.promote(3, b)
        b.run("./start")
        self.assertIn("rewinding", b.follow(a))

        def is_archived():
            return all("WAL archiv" not in replica.status(a) for replica in (a, b))

        demo.await_that(is_archived, PATIENCE, "both have archived their files", 1)
        self.assertEqual(set(), expected - {file.name for file in archive.iterdir()})
        self.assertEqual([], [name for name in expected if (archive / name).read_bytes() != originals[name]])
