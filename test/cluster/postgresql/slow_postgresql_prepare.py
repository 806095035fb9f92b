"""What the PostgreSQL driver says before a planned move and a drill, with real servers and no daemon."""

import os
import signal

from harness.machines import demo
from postgresql_scripts import PATIENCE, PROGRAMS, BusyCase, write_wal


class PrepareTest(BusyCase):
    def prepare(self, code):
        return self.b.run("./prepare", code=code, KOI_PREPARE="successor", KOI_MASTER="a")

    def test_successor_is_ready_only_without_a_backlog_and_on_a_complete_machine(self):
        a, b = self.a, self.b
        self.form(b)
        self.await_rows(b, "1")
        self.prepare(0)
        b.sql("SELECT pg_wal_replay_pause()")
        self.assertIn("its replay is paused", self.prepare(93))
        b.sql("SELECT pg_wal_replay_resume()")
        replay = b.child("startup")
        os.kill(replay, signal.SIGSTOP)
        a.sql("INSERT INTO t VALUES (2); CREATE TABLE large AS SELECT generate_series(1, 9999)")
        self.assertRegex(self.prepare(93), r"it has yet to apply \d+ kB of WAL")
        os.kill(replay, signal.SIGCONT)

        a.sql("CREATE ROLE audited; ALTER ROLE audited SET session_preload_libraries = audit")
        a.sql("INSERT INTO t VALUES (3)")
        self.await_rows(b, "1 2 3")
        self.assertIn("The machine lacks the library audit", self.prepare(1))
        a.sql("DROP ROLE audited; INSERT INTO t VALUES (4)")
        self.await_rows(b, "1 2 3 4")
        a.demote("emergency")
        self.prepare(0)
        b.alter_system("default_transaction_read_only = on")
        b.await_answer("SHOW default_transaction_read_only", "on")
        self.assertIn("would refuse writes", self.prepare(1))

    def test_successor_has_what_only_a_promotion_needs(self):
        b = self.b
        self.form(b)
        self.await_rows(b, "1")
        (b.data / "pg_wal/lost+found").mkdir(0o500)
        for command, code in (("cd . && true", 0), ("/missing/notify.sh %r", 1), ("", 0)):
            b.alter_system(f"recovery_end_command = '{command}'")
            b.await_answer("SHOW recovery_end_command", command)
            self.assertEqual(bool(code), "cannot run /missing/notify.sh" in self.prepare(code))
        for path in (b.data / "pg_wal", b.data / "base/1/pg_filenode.map"):
            path.chmod(0o500)
            self.assertIn(f"cannot write to {path}", self.prepare(1))
            path.chmod(0o700)

    def test_master_writes_its_checkpoint_before_the_demotion(self):
        a = self.a

        def prepare(code, limit=600000):
            return a.run("./prepare", code=code, KOI_PREPARE="master", KOI_TIMEOUT_MS=limit)

        def checkpoints():
            return (a.state / "server.log").read_text().count("checkpoint starting: immediate force wait")

        waiting = "SELECT count(*) FROM pg_stat_activity WHERE query LIKE 'CHECKPOINT%'"
        self.form_with("fsync = off")
        before, checkpointer = checkpoints(), a.child("checkpointer")
        os.kill(checkpointer, signal.SIGSTOP)
        for _ in range(2):
            self.assertIn("it is writing a checkpoint", prepare(93))
        prepare(0, limit=2)
        self.assertEqual("1", a.sql(waiting))
        os.kill(checkpointer, signal.SIGCONT)
        a.await_answer(waiting, "0")
        for _ in range(2):
            prepare(0)
            self.assertEqual(before + 2, checkpoints())

        a.run("./prepare", KOI_PREPARE="cancel")
        prepare(0)
        self.assertEqual(before + 3, checkpoints())
        a.demote("move")
        self.assertEqual(before + 3, checkpoints())
        self.assertRegex(a.run(PROGRAMS / "pg_controldata"), "state: +shut down\n")
        a.run("./prepare", KOI_PREPARE="cancel")
        self.assertIn("Cannot write a checkpoint in advance", prepare(0))

    def test_no_second_checkpoint_begins_when_time_is_short(self):
        a = self.a
        self.form_with("fsync = off")
        checkpointer, log = a.child("checkpointer"), a.state / "server.log"
        before = log.read_text().count("checkpoint starting: immediate force wait")
        (a.service / "pooler.password").write_text("unused")
        variables = {"KOI_PREPARE": "master", "KOI_TIMEOUT_MS": 2, "KOI_SETTINGS": "koi.poolers=127.0.0.1:1"}
        os.kill(checkpointer, signal.SIGSTOP)
        for _ in range(2):
            a.run("./prepare", code=93, **variables)
        os.kill(checkpointer, signal.SIGCONT)
        a.await_answer("SELECT count(*) FROM pg_stat_activity WHERE query LIKE 'CHECKPOINT%'", "0")
        a.run("./prepare", **variables)
        self.assertEqual(before + 1, log.read_text().count("checkpoint starting: immediate force wait"))

    def test_successor_stays_fit_after_a_slow_demotion(self):
        a, b, c = self.a, self.b, self.c
        self.form(b)
        a.demote("move")
        b.status(a)
        since = b.timers / "idle.since"
        expired = " ".join(["-60000", *since.read_text().split()[1:]]) + "\n"
        for master, code in ((a, 93), (b, 91), (c, 91)):
            since.write_text(expired)
            b.status(master, code=code)

    def test_move_leaves_a_short_segment_and_asks_a_standby_for_its_position_once(self):
        a, b, c = self.a, self.b, self.c
        self.form(b, c)
        write_wal(a, 2)
        c.alter_system("log_statement = 'all'")
        a.run("./prepare", KOI_PREPARE="master")
        a.demote("move")
        self.assertLess(b.position()[1] % 2**24, 2**20)
        self.assertEqual(a.position(), c.position())
        b.promote(2, c)
        b.status(b)
        self.assertFalse((b.state / "facts").exists())  # The costly checks leave the machine to c's login.
        self.assertIn("is in the history", c.follow(b))
        self.assertEqual(1, (c.state / "server.log").read_text().count("did not reload its configuration"))
        b.sql("INSERT INTO t VALUES (2)")
        self.await_rows(c, "1 2")
        b.status(b)
        self.assertTrue((b.state / "facts").exists())

    def test_drill_learns_of_a_dump_on_a_standby(self):
        a, b = self.a, self.b

        def busy():
            return b.run("./probe", KOI_PROBE="inspect", KOI_PROBE_SERIES="")

        self.form(b)
        a.run("./probe", KOI_PROBE="setup", KOI_PROBE_SERIES="s")
        a.sql("INSERT INTO t SELECT generate_series(2, 50000)")
        b.await_answer("SELECT count(*) FROM t", "50000")
        self.assertNotIn("KOI_BUSY", busy())
        dump = b.spawn(f"{PROGRAMS}/pg_dump", "-h", str(b.folder), "-d", "postgres")  # nobody reads it
        self.addCleanup(dump.communicate)
        demo.await_that(lambda: "KOI_BUSY a dump by postgres@" in busy(), 60, "the dump is named", 1)

    def test_drill_learns_of_a_dump_and_of_an_old_transaction(self):
        a = self.a

        def busy():
            return a.run("./probe", KOI_PROBE="allow", KOI_DRILL_FAULT="move")

        def start(program, *arguments):
            server = ("-h", str(a.folder), "-d", "postgres")
            process = a.spawn(f"{PROGRAMS}/{program}", *server, *arguments)
            self.addCleanup(process.wait)
            self.addCleanup(process.kill)

        self.form()
        self.assertNotIn("KOI_BUSY", busy())
        start("psql", "-c", "BEGIN; LOCK t; SELECT pg_sleep(600)")
        a.await_answer("SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'PgSleep'", "1")
        start("pg_dump")
        demo.await_that(lambda: "KOI_BUSY a dump by postgres@" in busy(), PATIENCE, "the dump is named", 1)
        old = "KOI_BUSY a transaction of over a minute by postgres@"
        demo.await_that(lambda: old in busy(), PATIENCE + 60, "the transaction is named", 10)
