"""The scripts of the PostgreSQL template with real servers on loopback, called in the order that koi uses."""

import os
import signal
from contextlib import ExitStack

from harness.machines import demo
from harness.pgclient import Connection, DatabaseError
from driver_scripts import PASSWORD, sync_variables
from postgresql_scripts import INSERT_POSITION, PROGRAMS, ScriptsCase


class ScriptsTest(ScriptsCase):
    def test_planned_move_gives_equal_positions_and_needs_no_rewind(self):
        a, b, c = self.a, self.b, self.c
        self.form(b, c)
        a.run("./status", code=90)
        before = a.position("monitor")
        a.demote("move")
        a.run("./status", code=92)
        final = a.position()
        self.assertGreater(final, before)
        self.assertEqual([final, final], [b.position(), c.position()])
        a.run("./start")
        self.assertEqual(("t", final), (a.sql("SELECT pg_is_in_recovery()"), a.position()))
        b.promote(2, a, c)
        self.assertEqual("2", b.sql("SELECT count(*) FROM pg_replication_slots"))
        self.assertNotIn("rewind", a.follow(b) + c.follow(b))
        b.sql("INSERT INTO t VALUES (2)")
        self.await_rows(a, "1 2")
        self.assertGreater(a.position("monitor"), final)
        self.assertEqual("0", a.sql("SELECT count(*) FROM pg_replication_slots"))
        self.assertEqual([], a.set_aside() + c.set_aside())

    def test_a_master_that_is_stopped_leaves_no_settings_that_make_commits_wait(self):
        a, config = self.a, self.a.folder / "config"
        self.form(self.b)
        a.demote("move")
        a.run("mkdir", "-p", config / "conf.d")
        (config / "postgresql.conf").write_text("include_dir 'conf.d'\n")
        a.variables["CONFIG_DIR"] = config
        for epoch, reason in enumerate(("stop", "move"), 2):
            a.promote(epoch, self.b)
            self.assertEqual(["zz-koi.conf"], os.listdir(config / "conf.d"))
            a.demote(reason)
            a.run("./status", code=92)  # so koi does not run `stop`
            self.assertEqual([], os.listdir(config / "conf.d"))

    def test_hand_back_without_debians_layout_names_a_command_that_accepts_commits(self):
        a, b = self.a, self.b
        self.form(b)
        variables = {"KOI_HAND_BACK": "apply", "KOI_MASTER": a.name, "KOI_SETTINGS": "work_mem=9MB\n"}
        self.assertIn("still runs", a.run("./hand-back", code=1, **variables))
        a.demote("move")
        b.run("./stop")
        self.assertNotIn("KOI_RUN", b.run("./hand-back", **variables))
        self.assertTrue((b.data / "standby.signal").exists())
        said = a.run("./hand-back", **variables)
        self.assertEqual(said, a.run("./hand-back", **variables))
        server = a.spawn(*(line[8:] for line in said.splitlines() if line.startswith("KOI_RUN ")))
        self.addCleanup(lambda: (server.send_signal(signal.SIGINT), server.communicate()))
        self.assertTrue(any("ready to accept connections" in line for line in server.stdout))
        a.sql("INSERT INTO t VALUES (2)")
        self.assertEqual(("1 2", "9MB"), (a.rows(), a.sql("SHOW work_mem")))

    def test_members_of_the_set_have_slots_until_they_leave_the_cluster(self):
        a, slots = self.a, "SELECT string_agg(slot_name, ' ' ORDER BY slot_name) FROM pg_replication_slots"
        a.promote(1, KOI_SET_MEMBERS="db-1 dead listed", KOI_CLUSTER_MEMBERS="db-1 dead witness")
        self.assertEqual("koi_dead koi_listed", a.sql(slots))
        a.run("./sync", KOI_SYNC_STANDBYS="dead", KOI_SYNC_REPLICAS=1, KOI_CLUSTER_MEMBERS="db-1 witness")
        a.sync(KOI_CLUSTER_MEMBERS="")
        self.assertEqual("koi_dead koi_listed", a.sql(slots))
        a.sync(KOI_CLUSTER_MEMBERS="db-1 witness")
        self.assertEqual("koi_listed", a.sql(slots))
        (a.state / "members").unlink()  # as after an upgrade
        a.sql("SELECT pg_create_physical_replication_slot(name) FROM unnest('{koi_gone,own}'::name[]) name")
        a.sync(KOI_SET_MEMBERS="db-1 listed", KOI_CLUSTER_MEMBERS="db-1 witness")
        self.assertEqual("koi_listed own", a.sql(slots))

    def test_standby_names_the_database_that_synchronizing_logical_slots_needs(self):
        self.form(self.b)
        self.assertIn("dbname=postgres", self.b.sql("SHOW primary_conninfo"))

    def test_commits_wait_for_exactly_the_named_standbys(self):
        a, b, c = self.a, self.b, self.c
        self.form(b)
        a.sync(c)
        a.sql("ALTER SYSTEM SET synchronous_standby_names = ''")
        a.sql("SELECT pg_reload_conf()")
        self.assertIn("koi manages them", a.run("./status", code=90))
        insert = a.spawn(PROGRAMS / "psql", "-h", a.folder, "-c", "INSERT INTO t VALUES (2)")
        waiting = "SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'SyncRep'"
        demo.await_that(lambda: a.sql(waiting) == "1", 60, "the commit waits", 0.1)
        self.await_rows(b, "1 2")
        self.assertIsNone(insert.poll())
        a.sync(b, c)
        a.sql("INSERT INTO t VALUES (3)")
        self.assertEqual("INSERT 0 1\n", insert.communicate(timeout=60)[0])

    def test_waiting_commit_ends_when_a_standby_that_has_it_is_named(self):
        a, b, c = self.a, self.b, self.c
        self.form(b)
        a.sync(c)
        # Nothing else may make the standby report again.
        a.alter_system("wal_sender_timeout = 0", "autovacuum = off")
        b.alter_system("wal_receiver_status_interval = 0", "wal_receiver_timeout = 0")
        writer = a.child("background writer")
        os.kill(writer, signal.SIGSTOP)
        try:
            insert = a.spawn(PROGRAMS / "psql", "-h", a.folder, "-c", "INSERT INTO t VALUES (2)")
            self.await_rows(b, "1 2")
            a.sync(b, c)
            self.assertEqual("INSERT 0 1\n", insert.communicate(timeout=30)[0])
        finally:
            os.kill(writer, signal.SIGCONT)

    def test_final_position_covers_wal_that_was_not_replayed(self):
        a, b = self.a, self.b
        self.form(b)
        b.sql("SELECT pg_wal_replay_pause()")
        written = (2, int(a.sql("INSERT INTO t SELECT generate_series(1, 300000); " + INSERT_POSITION)))
        a.demote("lease-lost", 800)
        self.assertLess(int(b.sql("SELECT pg_last_wal_replay_lsn() - '0/0'")), written[1])
        final = b.position()
        self.assertLessEqual(written, final)
        self.assertLessEqual(final, a.position())
        b.run("./stop", KOI_REASON="emergency")
        self.assertEqual(final, b.position())
        b.run("./start")
        self.assertEqual((final, final), (b.position("monitor"), b.position()))

    def test_position_at_the_end_of_a_segment(self):
        a, b = self.a, self.b
        self.form(b)
        a.sql("SELECT pg_switch_wal()")
        a.demote("lease-lost", 800)
        final = a.position()
        a.run("./start")
        self.assertEqual(final, a.position())
        self.assertLessEqual(b.position(), final)

    def test_standby_takes_nothing_after_its_final_position(self):
        a, b = self.a, self.b
        self.form(b)
        final = b.position()
        self.write_unreplicated(a, 2)
        self.assertEqual("0", b.sql("SELECT count(*) FROM pg_stat_wal_receiver"))
        self.assertEqual(final, b.position())
        self.assertIn("accepts writes", a.run("./position", code=1, KOI_POSITION="final"))

    def test_restarted_standby_follows_a_primary_that_writes_nothing(self):
        a, b = self.a, self.b
        self.form(b)
        for title in ("background writer", "checkpointer", "autovacuum launcher"):
            os.kill(a.child(title), signal.SIGSTOP)
        b.run("./stop")
        b.run("./start")
        b.follow(a)
        b.run("./status", code=91, KOI_MASTER=a.name)

    def test_former_primary_is_rewound(self):
        a, b = self.a, self.b
        self.form(b)
        b.position()
        self.write_unreplicated(a, 99)
        a.demote("lease-lost", 800)
        b.promote(2)
        b.sql("INSERT INTO t VALUES (2)")
        a.run("./start")
        self.assertIn("rewinding", a.follow(b))
        self.await_rows(a, "1 2")
        self.assertEqual([], a.set_aside())

    def test_two_promotions_to_the_same_timeline_number_are_told_apart(self):
        a, b, c = self.a, self.b, self.c
        self.form(b, c)
        a.demote("move")
        self.assertEqual(b.position(), c.position())
        b.promote(2)
        b.sql("INSERT INTO t VALUES (99)")
        b.demote("lease-lost", 800)
        c.promote(3)
        c.sql("INSERT INTO t SELECT 2 FROM generate_series(1, 9000); DELETE FROM t WHERE id = 2")
        self.assertEqual(b.position()[0], c.position("monitor")[0])
        b.run("./start")
        b.follow(c)
        self.await_rows(b, "1")
        self.assertEqual(1, len(b.set_aside()))

    def test_interrupted_rewind_has_no_position_and_is_replaced_by_a_clone(self):
        a, b = self.a, self.b
        self.form(b)
        b.position()
        self.write_unreplicated(a, 99)
        a.demote("lease-lost", 800)
        b.promote(2)
        self.interrupt(a, "pg_rewind", "./follow", KOI_MASTER=b.name, KOI_MASTER_ADDRESS=b.address)
        self.assertIn("has not finished", a.run("./position", code=1, KOI_POSITION="final"))
        self.assertIn("has not finished", a.run("./promote", code=1, **sync_variables([])))
        a.run("./start")
        a.run("./status", code=93, KOI_MASTER=b.name)
        a.follow(b)
        self.await_rows(a, "1")
        self.assertEqual(1, len(a.set_aside()))

    def test_interrupted_initdb_and_clone_are_repeated(self):
        a, b = self.a, self.b
        self.interrupt(a, "initdb", "./promote", KOI_EPOCH=1, **sync_variables([]))
        self.form()
        b.run("./start")
        self.interrupt(b, "pg_basebackup", "./follow", KOI_MASTER=a.name, KOI_MASTER_ADDRESS=a.address)
        b.run("./position", code=1, KOI_POSITION="final")
        b.follow(a)
        self.await_rows(b, "1")

    def test_clone_that_does_not_start_is_not_repeated(self):
        a, b = self.a, self.b
        self.form()
        with open(a.data / "postgresql.conf", "a") as settings:
            settings.write("shared_preload_libraries = 'absent'\n")
        b.run("./start")
        self.assertIn("cloning", b.follow(a, code=1))
        again = b.follow(a, code=1)
        self.assertIn("absent", again)
        self.assertNotIn("cloning", again)
        (b.data / "postgresql.conf").write_text("")
        b.follow(a)
        self.assertEqual(("1", []), (b.rows(), b.set_aside()))

    def interrupt(self, replica, tool, script, **variables):
        """Kills the script when the tool has done its work, and before the script can record that."""
        programs = replica.folder / "bin"
        programs.mkdir()
        for program in PROGRAMS.iterdir():
            command = f'"{program}" "$@"; kill -KILL 0' if program.name == tool else f'exec "{program}" "$@"'
            (programs / program.name).write_text(f"#!/bin/sh\n{command}\n")
            (programs / program.name).chmod(0o755)
        replica.run(script, code=-signal.SIGKILL, POSTGRES=programs / "postgres", **variables)

    def test_unrelated_database_is_replaced_only_without_user_data(self):
        a, b, c = self.a, self.b, self.c
        self.form()
        for replica in (b, c):
            replica.run(PROGRAMS / "initdb", "--no-sync")
        c.run(PROGRAMS / "pg_ctl", "start", "-l", c.folder / "log", "-o", f'-h "" -k "{c.folder}"')
        c.sql("CREATE TABLE t AS SELECT 7 AS id")
        for replica in (b, c):
            replica.run("./start")
        self.assertEqual((0,), b.position())
        self.assertLess((0,), c.position())
        b.follow(a)
        self.assertEqual(("1", 1), (b.rows(), len(b.set_aside())))
        self.assertIn("holds user data and is not a replica", c.follow(a, code=1))
        self.assertEqual(("7", []), (c.rows(), c.set_aside()))

    def test_copy_that_ran_as_a_primary_is_no_replica(self):
        a, b = self.a, self.b
        a.run(PROGRAMS / "initdb", "--no-sync")
        b.run("cp", "-a", a.data, b.data)
        for replica, row in ((a, 1), (b, 2)):
            options = f'-h "" -k "{replica.folder}"'
            replica.run(PROGRAMS / "pg_ctl", "start", "-l", replica.folder / "log", "-o", options)
            replica.sql(f"CREATE TABLE t AS SELECT {row} AS id")
            replica.run("./start")
        a.promote(1)
        self.assertIn("is not a replica", b.follow(a, code=1))
        self.assertEqual("2", b.rows())

    def adopt_with_the_standby_as_master(self, settings):
        a, b = self.a, self.b
        a.run(PROGRAMS / "initdb", "--no-sync")
        with open(a.data / "postgresql.conf", "a") as conf:
            conf.write(settings)
        a.start_by_hand()
        b.run(PROGRAMS / "pg_basebackup", "-h", a.address, "-D", b.data, "-R", "-c", "fast", "--no-sync")
        b.start_by_hand()
        a.sql("CREATE TABLE t AS SELECT 1 AS id")
        b.await_answer("SELECT to_regclass('t')", "t")
        for replica in (a, b):
            replica.run("./start")
        self.assertEqual(a.position(), b.position())
        b.promote(1)
        a.follow(b)
        b.sql("INSERT INTO t VALUES (2)")
        self.await_rows(a, "1 2")
        self.assertEqual([], a.set_aside())

    def test_adopted_primary_follows_its_standby_that_has_all_its_wal(self):
        self.adopt_with_the_standby_as_master("")

    def test_adopted_primary_that_archives_follows_its_standby_too(self):
        self.adopt_with_the_standby_as_master("archive_mode=on\narchive_command=true\nwal_keep_size=128MB\n")

    def test_standby_whose_wal_is_gone_is_cloned(self):
        a, b = self.a, self.b
        self.form(b)
        b.run("./stop")
        a.sync()
        for statement in ("max_slot_wal_keep_size = 0", "wal_keep_size = 0"):
            a.sql(f"ALTER SYSTEM SET {statement}")
        a.sql("SELECT pg_reload_conf()")
        for row in (2, 3, 4):
            a.sql(f"INSERT INTO t VALUES ({row}); SELECT pg_switch_wal()")
            a.sql("CHECKPOINT")
        b.run("./start")
        self.assertIn("no longer has the WAL", b.follow(a))
        self.await_rows(b, "1 2 3 4")

    def test_standby_adopts_the_higher_limits_of_its_primary(self):
        a, b = self.a, self.b
        self.form(b)
        a.sql("ALTER SYSTEM SET max_connections = 120")
        a.demote("move")
        b.position()
        a.run("./start")
        a.promote(2, b)
        b.follow(a)
        a.sql("INSERT INTO t VALUES (2)")
        b.follow(a)
        self.await_rows(b, "1 2")
        self.assertEqual("120", b.sql("SHOW max_connections"))

        b.run("touch", b.state / "lower_limits")
        a.demote("move")
        b.position()
        b.promote(3, a)
        a.run("./start")
        a.follow(b)
        b.sql("INSERT INTO t VALUES (3)")
        self.assertEqual(("100", "1 2 3"), (b.sql("SHOW max_connections"), b.rows()))
        self.assertNotIn("KOI_PROBLEM", b.status(b))

    def test_busy_server_is_not_a_failure(self):
        a = self.a
        self.form()
        a.sql("CREATE ROLE app SUPERUSER LOGIN PASSWORD 'x'")
        with ExitStack() as sessions:
            with self.assertRaisesRegex(DatabaseError, "too many clients"):
                for _ in range(200):
                    conninfo = f"host={a.address} port={a.port} user=app password=x dbname=postgres"
                    sessions.enter_context(Connection(conninfo))
            report = a.run("./status", code=90)
            self.assertIn("primary, 0 streaming", report)
            self.assertRegex(report, "KOI_PROBLEM .* out of connections")
            a.position("monitor")
        os.kill(a.postmaster(), signal.SIGSTOP)
        self.assertRegex(a.run("./status", code=90), "KOI_PROBLEM .* not answering")
        (a.timers / "silent.since").write_text("-60000\n")
        self.assertIn("has not answered for 60 s", a.run("./status", code=1))
        a.demote("lease-lost", 800)
        a.run("./status", code=92)

    def test_a_server_without_its_socket_fails_only_if_it_also_hangs(self):
        a = self.a
        self.form()
        (a.folder / f".s.PGSQL.{a.port}").unlink()
        os.kill(a.driver(), signal.SIGKILL)
        self.assertIn("has been removed", a.run("./status", code=90))
        os.kill(a.postmaster(), signal.SIGSTOP)
        self.assertRegex(a.run("./status", code=90), "KOI_PROBLEM .* not answering")
        (a.timers / "silent.since").write_text("-60000\n")
        self.assertIn("has not answered for 60 s", a.run("./status", code=1))
        a.demote("lease-lost", 800)

    def test_demote_ends_backends_that_outlive_the_postmaster(self):
        a = self.a
        self.form()
        os.kill(a.child("checkpointer"), signal.SIGSTOP)
        os.kill(a.postmaster(), signal.SIGKILL)
        self.assertIn("these processes remain", a.run("./status", code=1))
        for _ in range(2):
            a.demote("failure")
            a.run("./stop")
        a.run("./status", code=92)
        a.run("./start")
        self.assertEqual("1", a.rows())

    def test_server_that_accepts_no_connection_as_a_standby_can_be_promoted(self):
        a = self.a
        self.form()
        subtransactions = "SAVEPOINT s; INSERT INTO t VALUES (0);" * 100
        crash = f"COPY t FROM PROGRAM 'kill -QUIT {a.postmaster()}; sleep 5'"
        a.run(
            PROGRAMS / "psql", "-h", a.folder, "-c", f"BEGIN; {subtransactions} CHECKPOINT; {crash}", code=2
        )
        a.demote("failure")
        final = a.position()
        a.run("./start")
        self.assertIn("recovering", a.run("./status", code=91))
        self.assertEqual(final, a.position())
        a.promote(2)
        self.assertEqual("1", a.rows())

    def test_password_is_in_no_log_and_no_command_line(self):
        a, b = self.a, self.b
        self.form(b)
        a.sql("ALTER SYSTEM SET log_statement = 'all'")
        a.demote("move")
        a.run("./start")
        a.promote(2)
        b.follow(a)
        self.assertIn("statement: ", (a.state / "server.log").read_text())
        for replica in (a, b):
            for file in ("data.koi/server.log", "data.koi/role.conf", "data/postmaster.opts"):
                self.assertNotIn(PASSWORD, (replica.folder / file).read_text())
        self.assertIn("SCRAM", a.sql("SELECT rolpassword FROM pg_authid WHERE rolname = 'koi_replication'"))
        (a.root / "service/secrets/replication").write_text("another\n")
        self.assertIn("--secrets-from", b.follow(a, code=1))
