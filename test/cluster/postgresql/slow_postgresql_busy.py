"""The PostgreSQL driver with a busy or large database. Segments have 1 MB, and the limits are to scale."""

import os
import shutil
import signal
from contextlib import ExitStack

from harness.machines import demo
from harness.pgclient import Connection, DatabaseError
from postgresql_scripts import MEGABYTE, PATIENCE, PROGRAMS, BusyCase, write_wal


class FailoverTest(BusyCase):
    def test_slot_of_the_old_master_outlasts_a_distant_restart_point(self) -> None:
        a, b = self.a, self.b
        self.form_with("max_slot_wal_keep_size = 16MB; wal_keep_size = 0; max_wal_size = 1GB", b)
        write_wal(a, 26)
        b.await_answer("SELECT pg_last_wal_replay_lsn() >= pg_last_wal_receive_lsn()", "t")
        self.diverge()
        write_wal(b, 4)
        b.sql("CHECKPOINT")
        self.assertNotIn("cloning", a.follow(b))
        self.await_rows(a, "1")

    def test_rewind_waits_for_a_master_that_is_out_of_connections(self) -> None:
        a, b = self.a, self.b
        self.form_with("max_connections = 8", b)
        self.diverge()
        with ExitStack() as sessions:
            with self.assertRaisesRegex(DatabaseError, "too many clients"):
                for _ in range(9):
                    sessions.enter_context(Connection(f"host={b.address} port={b.port} user=postgres"))
            self.assertRegex(a.follow(b, code=1), "pg_rewind cannot log in.* Stop some clients")
            self.assertGreater(a.position(), (0,))
        self.assertNotIn("cloning", a.follow(b))
        self.await_rows(a, "1")

    def test_long_backlog_is_not_read_for_a_position_but_verified_before_a_promotion(self) -> None:
        a, b, c = self.a, self.b, self.c
        self.form_with("", b, c)
        for standby in (b, c):
            standby.sql("SELECT pg_wal_replay_pause()")
        write_wal(a, 3)
        middle = a.sql("SELECT pg_walfile_name(pg_current_wal_lsn())")
        write_wal(a, 7)
        a.sql("INSERT INTO t VALUES (2)")
        a.demote("move")
        with open(c.data / "pg_wal" / middle, "r+b") as segment:
            segment.seek(500_000)
            segment.write(b"damage")
        final = a.position()
        self.assertEqual((final, final), (b.position(), c.position()))
        self.assertRegex(b.run("./position", KOI_POSITION="final"), r"(?m)^KOI_READABLE \d+ \d+$")
        for standby in (b, c):
            standby.sql("SELECT pg_wal_replay_resume()")
        self.assertIn("is damaged before", c.promote(2, code=1))
        c.demote("failure")
        self.assertLess(c.position(), final)
        b.promote(3)
        self.assertEqual("1 2", b.rows())

    def test_standby_follows_after_two_promotions_in_one_segment(self) -> None:
        a, b = self.a, self.b
        self.form_with("archive_mode = on; archive_command = true", b)
        b.run("./stop")
        a.sync()
        write_wal(a, 2)
        a.sql("SELECT pg_switch_wal()")
        for epoch in (2, 3):
            a.sql(f"INSERT INTO t VALUES ({epoch})")
            a.demote("lease-lost", 800)
            a.promote(epoch)
        self.assertNotIn("cloning", b.follow(a))
        a.sql("INSERT INTO t VALUES (4)")
        self.await_rows(b, "1 2 3 4")

    def test_history_file_without_its_comment_is_judged_by_the_wal(self) -> None:
        a, b, c = self.a, self.b, self.c
        self.form_with("", b, c)
        a.demote("move")
        self.assertEqual(b.position(), c.position())
        c.promote(2)
        c.demote("move")
        a.promote(3)
        write_wal(a, 1)
        b.follow(a)
        for replica, plan in ((b, "is in the history"), (c, "is not in the history")):
            file = replica.data / "pg_wal/00000003.history"
            file.write_text(file.read_text().rpartition("# promoted")[0])
            self.assertIn(plan, replica.follow(a))

    def test_checkpoint_before_a_move_extends_the_deadline_while_it_writes(self) -> None:
        a = self.a
        self.form_with("checkpoint_timeout = 60s; max_wal_size = 1GB")
        a.sql("CREATE TABLE dirty AS SELECT generate_series(1, 100000)")
        slow = a.wrapped(psql="""exec psql -c "SELECT pg_backup_start('spread')" "$@" """)
        with a.spawn("./demote", KOI_REASON="move", KOI_DEADLINE_MS=60000, POSTGRES=slow) as demote:
            first = demote.stdout.readline()
            self.assertRegex(first, "^KOI_PROGRESS the checkpointer has written")
            a.spawn(PROGRAMS / "psql", "-h", a.folder, "-c", "CHECKPOINT").communicate(timeout=PATIENCE)
            demote.communicate(timeout=PATIENCE)
        self.assertRegex(a.run(PROGRAMS / "pg_controldata"), "state: +shut down\n")


class CloneTest(BusyCase):
    LIMITS = "max_slot_wal_keep_size = 8MB; wal_keep_size = 0"

    def test_slot_moves_on_while_a_clone_replays(self) -> None:
        a, b = self.a, self.b
        self.form_with(self.LIMITS)
        go = a.root / "scratch/go"
        held = b.wrapped(
            # The copy comes with more WAL, and its server takes long until it connects.
            pg_basebackup=f'pg_basebackup "$@" && {self.on_master(MEGABYTE * 6)}'
            f' && cp "{a.data}"/pg_wal/0* "$PGDATA.koi/new/pg_wal"',
            postgres=f'case "$*" in *hot_standby*) until [ -e {go} ]; do sleep 0.2; done; esac\n'
            'exec postgres "$@"',
        )
        with b.spawn("./follow", **a.as_master(), POSTGRES=held) as follow:
            try:
                demo.await_that((b.state / "pid").exists, PATIENCE, "the copy is started")
                near = "SELECT pg_current_wal_lsn() - restart_lsn < 3e6 FROM pg_replication_slots"
                for _ in range(3):
                    a.await_answer(near, "t")
                    write_wal(a, 4)
                    a.sql("CHECKPOINT")
            finally:
                go.touch()
            self.assertIn("standby, streaming", follow.communicate(timeout=PATIENCE)[0])
        a.sql("INSERT INTO t VALUES (2)")
        self.await_rows(b, "1 2")

    def test_clone_that_loses_its_wal_does_not_count_and_is_repeated_only_once(self) -> None:
        a, b = self.a, self.b
        self.form_with(self.LIMITS)
        late = b.wrapped(pg_basebackup=f'pg_basebackup "$@" && {self.on_master(MEGABYTE * 12, "CHECKPOINT")}')
        for _ in range(2):
            self.assertIn("makes no progress", b.follow(a, code=1, POSTGRES=late, STALL_SECONDS=4))
        self.assertIn("Raise the setting max_slot_wal_keep_size", b.follow(a, code=1, POSTGRES=late))
        a.alter_system("max_slot_wal_keep_size = '1GB'")
        b.follow(a, POSTGRES=late)


class FindingsTest(BusyCase):
    def test_archive_that_falls_behind_is_a_problem(self) -> None:
        self.form_with("archive_mode = on; archive_command = 'sleep 1'; wal_keep_size = 4MB")
        write_wal(self.a, 60)
        self.a.await_problem(self.a, "wal_keep_size behind", STALL_SECONDS=2, KOI_FEATURE_LEVEL=4)

    def test_slot_is_named_before_and_after_it_is_lost(self) -> None:
        a = self.a
        self.form_with("max_slot_wal_keep_size = 16MB; wal_keep_size = 0; wal_level = logical")
        a.sql("SELECT pg_create_logical_replication_slot('feed', 'pgoutput')")
        for finding in ("NOTICE .* hold back much WAL", "PROBLEM .* have lost the WAL that they need"):
            write_wal(a, 11)
            a.sql("CHECKPOINT")
            a.run("./reload")
            self.assertRegex(a.status(a, KOI_FEATURE_LEVEL=4), f"{finding}: feed\n")

    def test_library_that_a_standby_lacks_is_a_problem(self) -> None:
        a, b = self.a, self.b
        self.form_with("", b)
        folder = a.sql("SELECT setting FROM pg_config WHERE name = 'PKGLIBDIR'")
        library = shutil.copy(f"{folder}/autoinc.so", a.root / "own.so")
        a.sql(f"CREATE FUNCTION own() RETURNS trigger LANGUAGE c AS '{library}', 'autoinc'")
        a.sql("CREATE EXTENSION autoinc; INSERT INTO t VALUES (2)")
        os.unlink(library)
        self.await_rows(b, "1 2")
        b.await_problem(a, f"lacks the library {library}(?!,)", KOI_FEATURE_LEVEL=4)
        a.demote("move")
        b.promote(2)
        b.await_problem(b, "does not work on .*, which lacks the library", KOI_FEATURE_LEVEL=4)


class ResidentTest(BusyCase):
    def test_frozen_driver_neither_delays_a_demotion_nor_promotes_afterwards(self) -> None:
        a, b = self.a, self.b
        self.form_with("", b)
        os.kill(a.driver(), signal.SIGSTOP)
        self.assertIn("primary, 1 streaming", a.status(a))
        a.status(a)
        os.kill(a.driver(), signal.SIGSTOP)
        a.demote("lease-lost", 800)
        a.run("./status", code=92, KOI_LIB="/none")

        b.position()
        frozen, driver = b.folder / "frozen", b.driver()
        freezing = b.wrapped(psql=f'touch "{frozen}"; kill -STOP 0; psql "$@"')
        with b.spawn("./promote", KOI_SYNC_REPLICAS=0, POSTGRES=freezing) as promote:
            demo.await_that(frozen.exists, PATIENCE, "the promotion has begun")
            promote.kill()
        demo.await_that(lambda: demo.is_dead(driver), PATIENCE, "the driver ends with the script")
        self.assertEqual("t", b.sql("SELECT pg_is_in_recovery()"))
        b.promote(2)
        self.assertEqual("1", b.rows())

    def test_checks_share_one_session(self) -> None:
        a = self.a
        self.form_with("")
        sessions = set()
        for _ in range(40):
            a.status(a)
            a.position("monitor")
            pid = a.sql("SELECT pid FROM pg_stat_activity WHERE query LIKE '%''streaming '' ||%'")
            if pid and pid in sessions:
                return
            sessions.add(pid)
        self.fail(f"no session answered twice: {sessions}")
