"""The rules Q1 to Q8 of docs/safety.md, with real servers and without a daemon."""

import os
import shutil
import signal
import subprocess
import threading
import time

from mariadb_scripts import PATIENCE, SERVER, ScriptsCase

from harness.machines import demo
from harness.mariadb_client import Connection, Writer
from harness.pgclient import DatabaseError


class FailoverTest(ScriptsCase):
    def test_planned_move_closes_every_connection_and_copies_nothing(self):
        a, b = self.a, self.b
        self.form(b)
        b.await_rows("1")
        early = self.enterContext(b.client())
        early.query("LOCK TABLES written READ")  # it holds the applier up
        a.insert(0)
        with a.client() as privileged:
            self.assertEqual("", a.demote("move"))
            self.assertRaises(DatabaseError, privileged.query, "INSERT INTO written VALUES (99)")
        self.assertEqual(a.position(), b.position())
        b.promote(a)
        self.assertRaises(DatabaseError, early.query, "SELECT 1")
        a.run("./start")
        a.status(b, 93)
        waiting = self.begin_insert(b, 2)
        self.assertNotIn("because", a.follow(b))
        waiting.answer()
        a.await_rows("0 1 2")
        self.assertEqual("1", a.sql("SELECT @@read_only = 1 OR @@read_only = 'ON'"))
        self.assertEqual(b.position("monitor"), a.position("monitor"))
        self.assertNotIn("KOI_PROBLEM", a.status(b) + b.status(b))

    def test_commits_that_are_only_in_the_relay_log_survive_a_power_cut_of_all(self):
        a, b = self.a, self.b
        self.form(b)
        b.await_rows("1")
        b.sql("STOP SLAVE SQL_THREAD")
        a.insert(2, 3)
        a.sql("CREATE TABLE app.later (n int)", "INSERT INTO app.later VALUES (1)")
        self.assertEqual(a.position("monitor") - 4, b.position("monitor"))
        a.kill()
        b.kill()
        last = sorted(b.data.glob("koi-relay.0*"))[-1]
        last.write_bytes(last.read_bytes() + last.read_bytes()[4:60])
        (b.data / "koi-relay.index").write_text("./koi-relay.000000\n")
        (b.state / "relay-log.info").write_text("")
        self.assertIn("MariaDB has ended", b.status(None, 92))
        self.assertEqual(a.position(), b.position())
        b.run("./start")
        b.kill()
        b.run("./start")
        self.assertEqual(a.position(), b.position())
        b.promote()
        b.await_rows("1 2 3")
        self.assertEqual("1", b.sql("SELECT n FROM app.later"))

    def test_commits_without_checksums_are_counted_and_survive_in_the_relay_log(self):
        a, b = self.a, self.b
        self.form(b)
        b.await_rows("1")
        b.sql("STOP SLAVE SQL_THREAD")
        a.sql("SET GLOBAL binlog_checksum = NONE")
        a.insert(2, 3)
        self.assertEqual(a.position("monitor"), b.position())
        a.status(a)
        a.await_answer("SELECT @@binlog_checksum", "CRC32")
        a.kill()
        b.kill()
        self.assertEqual(a.position(), b.position())
        b.promote()
        b.await_rows("1 2 3")

    def test_privileged_write_during_a_promotion_is_reported_as_a_lapse(self):
        a, b = self.a, self.b
        self.form(b)
        a.demote("move")
        b.position()
        # The promotion reads the secret before commits wait, and a pipe holds it up there.
        secret = self.folder / "service/secrets/replication"
        kept = secret.rename(self.folder / "secret")
        os.mkfifo(secret)
        promotion = b.spawn("./promote", KOI_MASTER=b.name, KOI_SYNC_STANDBYS=a.name, KOI_SYNC_REPLICAS=1)
        with secret.open("w") as pipe:
            b.insert(2)
            pipe.write(kept.read_text())
            kept.replace(secret)
        b.finish(promotion)
        self.assertIn("KOI_UNPROTECTED", b.run("./position", KOI_POSITION="monitor"))
        b.sql("SET GLOBAL gtid_domain_id = 7, GLOBAL read_only = ON")  # as after an interruption
        b.promote(a)
        self.assertEqual("0", b.sql("SELECT @@gtid_domain_id"))

    def test_unacknowledged_commit_is_rolled_back_or_kept_as_koi_says(self):
        a, b = self.a, self.b
        self.form(b)
        b.position()
        waiting = self.begin_insert(a, 2)
        a.demote("lease-lost")
        self.assertRaises(DatabaseError, waiting.answer)
        self.assertEqual(b.position() + 1, a.position())
        b.promote()
        b.insert(3)
        a.run("./start")
        self.assertIn("Rolling back", a.follow(b))
        a.await_rows("1 3")
        self.assertEqual([], a.set_aside())

        a.position()
        b.insert(4)  # acknowledged, since b waits for nobody
        b.demote("lease-lost")
        a.promote()
        b.run("./start")
        self.assertIn("commits that the master lacks", b.follow(a, KOI_KEEP_DATA=1))
        b.await_rows("1 3")
        (kept,) = b.set_aside()
        self.assertIn(f"KOI_SOLE_COPY {kept}", b.status(a))
        reader = "mariadbd --no-defaults --datadir=$PWD --log-bin=koi-bin --skip-networking --socket=$PWD/s"
        b.run(
            "sh",
            "-c",
            f"cd {kept}; {SERVER.parent}/{reader} >/dev/null 2>&1 & until [ -S s ]; do sleep 1; done",
        )
        with Connection(str(kept / "s")) as session:
            self.assertEqual([["4"]], session.query("SELECT MAX(id) FROM app.written"))
            self.assertIn("is not deleted", b.run("./prune", code=1))
            session.query("SHUTDOWN")
        demo.await_that(lambda: b.spawn("./prune").wait() == 0, PATIENCE, "the copy is unused", 1)
        self.assertEqual([], b.set_aside())

    def test_crashed_primary_that_is_promoted_again_keeps_its_whole_log(self):
        a, b = self.a, self.b
        self.form(b)
        b.position()
        self.begin_insert(a, 2)
        a.kill()
        position = a.position()
        a.run("./start")
        a.promote(b)
        self.assertEqual(position, a.position("monitor"))
        b.follow(a)
        b.await_rows("1 2")

    def test_unacknowledged_ddl_needs_a_copy_which_blocked_commits_do_not_prevent(self):
        a, b = self.a, self.b
        self.form(b)
        b.position()
        self.enterContext(a.client()).send("CREATE TABLE never (n int)")
        a.await_waiting_commit()
        a.demote("lease-lost")
        b.promote(KOI_SYNC_REPLICAS=1)
        waiting = self.begin_insert(b, 2)
        a.run("./start")
        self.assertIn("Copying the master", a.follow(b))
        self.assertRaises(DatabaseError, waiting.answer)
        self.assertEqual("written", a.sql("SHOW TABLES FROM app"))
        self.assertIn("KOI_SET_ASIDE", a.status(b))

    def test_only_named_standbys_acknowledge(self):
        a, b, c = self.a, self.b, self.c
        self.form(b, c)
        a.sync(b)
        c.await_unfit(a)
        c.follow(a)
        b.position()
        first = self.begin_insert(a, 2)
        second = self.enterContext(a.client())
        second.send("INSERT INTO written VALUES (3)")
        c.await_rows("1 2 3")
        self.assertFalse(first.has_answer(1))
        a.sync(c)  # c has both already, so the master sends it nothing to acknowledge
        demo.await_that(lambda: c.status(a) and second.has_answer(), PATIENCE, "c acknowledges", 0.3)
        self.assertEqual([[], []], [first.answer(), second.answer()])
        self.assertNotIn("KOI_PROBLEM", a.status(a))

    def test_write_on_a_standby_is_named_and_keeps_it_from_promotion(self):
        a, b = self.a, self.b
        self.form(b)
        b.insert(99)
        self.assertRegex(b.status(a, 93), r"OWN_WRITES] Db.2 has transactions of its own \(GTID \d+-\d+-1\)")
        self.assertIn("koi replica reinit Db.2", b.follow(a, code=1))
        b.run("./stop")
        self.assertIn("transactions of its own", b.run("./position", code=1, KOI_POSITION="final"))
        a.sync()
        b.run("./reinit")
        b.run("./start")
        b.follow(a)
        b.await_rows("1")
        self.assertIn("KOI_SOLE_COPY", b.status(a))
        self.assertEqual(a.position("monitor"), b.position("monitor"))

    def test_lapses_are_reported_until_a_standby_has_everything(self):
        a, b = self.a, self.b
        self.form(b)
        self.assertNotIn("KOI_PROBLEM", a.status(a))
        b.position()
        waiting = self.begin_insert(a, 2)
        (session,) = a.sql("SELECT id FROM information_schema.processlist WHERE user = 'app'").split()
        a.sql(f"KILL QUERY {session}")
        self.assertTrue(waiting.has_answer(60))
        self.assertIn("ended without an acknowledgement", a.status(a))
        self.assertIn("KOI_UNPROTECTED", a.run("./position", KOI_POSITION="monitor"))
        a.sql("SET GLOBAL rpl_semi_sync_master_enabled = OFF, GLOBAL sync_binlog = 0")
        self.assertIn("changed outside koi", a.status(a))
        self.assertEqual("1 1", a.sql("SELECT @@rpl_semi_sync_master_enabled, @@sync_binlog"))
        b.follow(a)
        a.await_status(a, "KOI_PROBLEM", present=False)
        self.assertNotIn("KOI_UNPROTECTED", a.run("./position", KOI_POSITION="monitor"))

        a.sql("CREATE USER stranger", "GRANT REPLICATION SLAVE ON *.* TO stranger")
        b.sql("STOP SLAVE", "CHANGE MASTER TO MASTER_USER = 'stranger', MASTER_PASSWORD = ''", "START SLAVE")
        a.await_status(a, "a replica that koi has not named")

    def test_planned_demotion_tells_no_waiting_client_that_it_succeeded(self):
        self.form(self.b)
        self.b.position()
        waiting = self.begin_insert(self.a, 2)
        self.assertIn("killing it", self.a.demote("stop"))
        self.assertRaises(DatabaseError, waiting.answer)

    def test_standby_that_needs_a_purged_log_is_copied(self):
        a, b = self.a, self.b
        self.form(b)
        a.sync()
        b.run("./stop")
        a.insert(2)
        a.sql("FLUSH BINARY LOGS", "FLUSH BINARY LOGS", "SET GLOBAL binlog_expire_logs_seconds = 0")

        def purged():
            a.sql("PURGE BINARY LOGS TO '" + a.sql("SHOW MASTER STATUS").split()[0] + "'")
            return "\n" not in a.sql("SHOW BINARY LOGS")

        demo.await_that(purged, PATIENCE, "the master purges its log", 0.3)
        b.run("./start")
        self.assertIn("no longer has the binary log", b.follow(a))
        b.await_rows("1 2")

    def test_full_disk_and_a_receiver_that_stands_still_end_a_role(self):
        a, b = self.a, self.b
        for node in (a, b):
            subprocess.run(
                ["mount", "-t", "tmpfs", "-o", "size=200m,uid=mysql", "none", node.data], check=True
            )
            self.addCleanup(subprocess.run, ["umount", "--lazy", node.data], check=True)
        self.form(b)
        for node in (a, b):
            with open(node.data / "filler", "wb") as filler:
                os.posix_fallocate(filler.fileno(), 0, shutil.disk_usage(node.data).free - 2**20)
            self.assertIn("disk is full", node.status(a, 93))
            if node is b:
                self.assertIn("is full", b.follow(a, code=1))
            (node.data / "filler").unlink()
        for _ in range(3):
            b.status(a, STALL_SECONDS=2)
            time.sleep(1.5)
        a.signal(signal.SIGSTOP)  # the receiver gives up only after 4 s
        time.sleep(0.3)
        b.status(a)
        self.assertIn("stands still", b.status(a, 93, STALL_SECONDS=0))

    def test_a_master_that_stalls_for_32_s_keeps_its_role_and_its_protection(self):
        a, b = self.a, self.b
        self.form(b)
        a.status(a)
        a.signal(signal.SIGSTOP)
        timer = threading.Timer(32, a.signal, [signal.SIGCONT])
        self.addCleanup(timer.cancel)
        timer.start()
        a.status(a, 90)
        a.insert(2)
        self.assertNotIn("UNPROTECTED", a.status(a, 90))

    def test_many_clients_lose_no_row_when_both_servers_are_killed_again_and_again(self):
        master, standby = self.a, self.b
        self.form(standby)
        servers = [f"{node.address}:{node.port}" for node in (master, standby)]
        # Unlike the user of the other tests, these clients cannot write on a standby.
        master.sql("REVOKE ALL, GRANT OPTION FROM app", "GRANT ALL ON app.* TO app")
        master.sql("SET GLOBAL max_relay_log_size = 4096, GLOBAL max_binlog_size = 8192")
        writers = [Writer(servers, pause=0.01, timeout=30) for _ in range(12)]
        for number, writer in enumerate(writers, 1):
            writer.first_id = number * 10**9
            writer.start()
            self.addCleanup(writer.stop)
        for _ in range(4):
            standby.sql("SET GLOBAL max_relay_log_size = 4096")
            with standby.root_session() as reader:
                reader.query("LOCK TABLES app.written READ")  # the applier falls behind
                since = time.monotonic()
                demo.await_that(
                    lambda since=since: all(writer.rows_since(since) > 15 for writer in writers),
                    PATIENCE,
                    "all clients write",
                )
                standby.kill()
            master.await_waiting_commit()
            master.kill()
            master, standby = standby, master
            master.run("./start")
            master.promote(standby)
            with master.client() as session:
                self.assertEqual([], [row for writer in writers for row in writer.lost_rows(session)])
            standby.run("./start")
            self.assertNotIn("Copying", standby.follow(master))
            standby.status(master)
        for writer in writers:
            writer.stop()
        checksum = "CHECKSUM TABLE app.written"
        standby.await_answer(checksum, master.sql(checksum))

    def test_planned_move_waits_for_a_standby_that_logs_in_again(self):
        a, b = self.a, self.b
        self.form(b)
        a.sync(b, KOI_SYNC_REPLICAS=0)
        b.sql("STOP SLAVE IO_THREAD")
        a.insert(*range(2, 100))
        demotion = a.spawn("./demote", KOI_REASON="move", KOI_DEADLINE_MS=120000)
        time.sleep(1)
        b.sql("START SLAVE IO_THREAD")
        self.assertEqual("", a.finish(demotion))
        self.assertEqual(b.position(), a.position())
