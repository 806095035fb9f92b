"""Interrupted and obstructed servers, without a daemon."""

import contextlib
import fcntl
import signal
import subprocess
from concurrent.futures import ThreadPoolExecutor

from mariadb_scripts import PATIENCE, SERVER, ScriptsCase

from harness.machines import demo
from harness.pgclient import DatabaseError


class RecoveryTest(ScriptsCase):
    def test_copy_of_a_master_that_has_not_written_since_its_promotion(self):
        a, b = self.a, self.b
        self.form()
        a.sql("SET gtid_domain_id = 1", "INSERT INTO app.written VALUES (2)")
        a.demote("move")
        a.promote()
        b.run("./start")
        b.follow(a)
        a.insert(3)
        b.await_rows("1 2 3")
        self.assertEqual(a.position(), b.position())

    def close_binary_log(self, node):
        node.data.chmod(0o555)
        self.assertRaises(DatabaseError, node.sql, "FLUSH LOCAL BINARY LOGS")
        node.data.chmod(0o755)

    def test_commits_without_a_binary_log_outrank_the_standby_and_reach_it_by_a_copy(self):
        a, b = self.a, self.b
        self.form(b)
        self.close_binary_log(a)
        a.insert(2)
        self.assertIn("closed its binary log", a.status(a))
        self.assertIn("KOI_UNPROTECTED", a.run("./position", KOI_POSITION="monitor"))
        a.await_unfit(a)
        a.demote("failure")
        self.assertGreater(a.position(), b.position())
        a.run("./start")
        a.promote()
        b.follow(a)
        b.await_rows("1 2")

        self.close_binary_log(b)
        self.assertIn("closed its binary log", b.status(a, 93))
        self.assertIn("Copying the master", b.follow(a))
        self.assertEqual(a.position(), b.position())

    def test_final_position_ends_a_receiver_that_has_not_connected_yet(self):
        a, b = self.a, self.b
        self.form(b)
        b.sql("STOP SLAVE IO_THREAD")
        a.signal(signal.SIGSTOP)
        b.sql("START SLAVE IO_THREAD")
        b.position()
        a.signal(signal.SIGCONT)
        session = self.enterContext(a.client())
        session.send("INSERT INTO written VALUES (2)")
        self.assertFalse(session.has_answer(6))

    def use_up_connections(self, node, first_row):
        node.status(node)
        node.sql("SET GLOBAL max_connections = 10")
        sessions = []
        with contextlib.suppress(DatabaseError):
            while True:
                sessions.append(self.enterContext(node.client()))
                sessions[-1].send(f"INSERT INTO written VALUES ({first_row + len(sessions)})")
        return sessions

    def test_standby_returns_although_waiting_commits_have_all_connections(self):
        a, b = self.a, self.b
        self.form(b)
        a.sql("REVOKE ALL, GRANT OPTION FROM app", "GRANT ALL ON app.* TO app")
        b.position()
        a.sync(KOI_SYNC_REPLICAS=1)
        sessions = self.use_up_connections(a, 10)
        b.follow(a)
        self.assertIn("all 10 connections are in use", a.status(a))
        a.sync(b)
        demo.await_that(
            lambda: a.status(a) and b.status(a) and all(session.has_answer() for session in sessions),
            PATIENCE,
            "b acknowledges",
            0.3,
        )
        self.assertEqual([], [row for session in sessions for row in session.answer()])

    def test_commits_are_released_although_privileged_clients_have_all_connections(self):
        self.form()
        self.a.sync(KOI_SYNC_REPLICAS=1)
        sessions = self.use_up_connections(self.a, 10)
        self.a.sync()
        self.assertEqual([], sessions[-1].answer())

    def test_commits_are_released_although_a_check_has_the_lock(self):
        a = self.a
        self.form()
        a.sync(KOI_SYNC_REPLICAS=1)
        waiting = self.enterContext(a.client())
        waiting.send("CREATE DATABASE late")

        def waits():
            return "semi-sync ACK" in a.sql("SHOW PROCESSLIST")

        demo.await_that(waits, PATIENCE, "it waits", 0.1)
        with ThreadPoolExecutor() as pool, open(a.state / "assignment.lock", "a") as lock:
            fcntl.lockf(lock, fcntl.LOCK_EX)
            sync = pool.submit(a.sync)
            demo.await_that(lambda: not waits(), 30, "the commit is released", 0.1)
            self.assertFalse(sync.done())
        sync.result()
        self.assertEqual([], waiting.answer())

    def test_standby_returns_although_a_waiting_commit_has_locked_the_accounts(self):
        a, b = self.a, self.b
        self.form(b)
        b.position()
        a.sync(KOI_SYNC_REPLICAS=1)
        waiting = self.enterContext(a.client())
        waiting.send("CREATE USER late")
        demo.await_that(lambda: "semi-sync ACK" in a.sql("SHOW PROCESSLIST"), PATIENCE, "it waits", 0.1)
        b.follow(a)
        self.assertRaises(DatabaseError, waiting.answer)

    def test_master_that_was_killed_in_ddl_returns_by_itself(self):
        a, b = self.a, self.b
        self.form(b)
        tables = [f"app.t{number}" for number in range(60)]
        a.sql(*(f"CREATE TABLE {table} (n int)" for table in tables))
        b.position()
        self.enterContext(a.client()).send("DROP TABLE " + ", ".join(tables))
        demo.await_that(lambda: not (a.data / "app/t1.frm").exists(), PATIENCE, "it has begun", 0.001)
        a.signal()
        a.demote("failure")
        b.promote()
        a.run("./start")
        self.assertIn("Copying the master", a.follow(b))
        self.assertEqual(b.sql("SHOW TABLES FROM app"), a.sql("SHOW TABLES FROM app"))

    def test_relay_log_with_two_domains_is_applied_after_a_crash(self):
        a, b = self.a, self.b
        self.form(b)
        a.sql("CREATE TABLE app.slow (n int)")
        b.await_answer("SHOW TABLES FROM app LIKE 'slow'", "slow")
        self.enterContext(b.client()).query("LOCK TABLES slow READ")
        for row in (2, 3):
            a.sql("SET gtid_domain_id = 1", f"INSERT INTO app.slow VALUES ({row})")
            a.insert(row)
            b.await_answer("SELECT COUNT(*) > 1 FROM app.written", "1")
        b.kill()
        a.kill()
        b.promote()
        self.assertEqual("5", b.sql("SELECT SUM(n) FROM app.slow"))
        b.await_rows("1 2 3")

    def test_probe_allows_a_move_without_the_server(self):
        self.assertEqual(
            "", self.a.run("./probe", KOI_PROBE="allow", KOI_DRILL_FAULT="move", KOI_DRILL_RETURN=1)
        )

    def test_count_of_a_probe_outlasts_a_killed_attempt(self):
        a = self.a
        self.form()
        a.variables.update(KOI_PROBE_ADDRESS=a.address, KOI_PROBE_SERIES="s", KOI_TIMEOUT_MS=180000)
        a.run("./probe", KOI_PROBE="setup")
        waiting = "SELECT COUNT(*) FROM information_schema.processlist WHERE state LIKE 'Waiting for table%'"
        with a.root_session() as session:
            session.query("LOCK TABLES koi_probe.writes WRITE")
            count = a.spawn("./probe", KOI_PROBE="count")
            a.await_answer(waiting, "1")
            with a.spawn("./probe", KOI_PROBE="use", KOI_PROBE_NUMBER=2) as attempt:
                a.await_answer(waiting, "2")
                attempt.kill()
        self.assertEqual("KOI_FOUND 0\n", count.communicate(timeout=PATIENCE)[0])

    def test_memory_tables_are_never_allowed(self):
        self.form()
        self.a.sql("CREATE TABLE app.cache (n int) ENGINE = MEMORY")
        self.a.await_status(self.a, "app.cache")
        self.assertIn("app.cache", self.a.status(self.a, ALLOW_OTHER_ENGINES="true"))
        moving = self.a.run("./impact", KOI_IMPACT="move", KOI_IS_PROMOTED=1)
        self.assertEqual("KOI_ENDANGERS the rows of app.cache (MEMORY)", moving.strip())
        self.assertIn("not InnoDB", self.a.run("./impact", KOI_IMPACT="failover", KOI_IS_PROMOTED=1))

    def test_standby_is_killed_only_if_its_applier_holds_up_the_shutdown(self):
        a, b = self.a, self.b
        self.form(b)
        a.sql("CREATE TABLE app.unindexed SELECT seq, 0 AS n FROM app.seq_1_to_400000")
        a.insert(2)
        b.await_rows("1 2")
        b.sql("STOP SLAVE SQL_THREAD")
        b.signal(signal.SIGSTOP)  # it stands for a shutdown that has many pages to write
        stop = b.spawn("./stop", KOI_TIMEOUT_MS=3600000)
        self.assertRaises(subprocess.TimeoutExpired, stop.wait, 8)
        b.signal(signal.SIGCONT)
        self.assertEqual("", b.finish(stop))

        b.run("./start")
        b.follow(a)
        a.sync(b)
        a.sql("UPDATE app.unindexed SET n = 1 WHERE seq > 300000")
        b.await_answer("SELECT COUNT(*) FROM information_schema.innodb_trx WHERE trx_rows_modified > 1", "1")
        self.assertIn("killing it", b.run("./stop", KOI_TIMEOUT_MS=3600000))
        b.run("./start")
        self.assertEqual(a.position(), b.position())
        self.assertEqual("0", b.sql("SELECT SUM(n) FROM app.unindexed"))

    def test_server_is_stopped_while_it_starts(self):
        a = self.a
        self.form()
        a.demote("move")
        (a.state / "server.log").unlink()
        promotion = a.spawn("./promote", KOI_SYNC_REPLICAS=0)
        demo.await_that(lambda: "InnoDB" in a.log(), PATIENCE, "the server starts", 0.001)
        promotion.kill()
        promotion.communicate()
        self.assertEqual("", a.run("./stop", KOI_TIMEOUT_MS=40000))
        a.promote()
        a.await_rows("1")

    def test_restart_generates_no_certificate_and_clients_keep_their_tls(self):
        a = self.a
        self.form()
        has_tls = a.sql("SELECT @@have_ssl") == "YES"
        a.demote("move")
        a.promote()
        self.assertEqual(has_tls, a.sql("SELECT @@ssl_cert") != "")
        client = SERVER.parents[1] / "bin/mariadb", "--no-defaults", f"-h{a.address}", f"-P{a.port}"
        said = a.run(*client, "-uapp", "-papp-secret", "-Ne", "SHOW STATUS LIKE 'Ssl_version'")
        self.assertEqual(has_tls, "TLS" in said)
