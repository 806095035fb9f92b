"""What the Redis template restores and reports after changes by hand, and what it says before a move."""

import contextlib
import signal

from redis_site import ScriptsCase, await_that


class ChecklistCase(ScriptsCase):
    def check(self, replica, level=5):
        """Runs a `status` in which the periodic checks are due."""
        (replica.data / "koi.checked").unlink(missing_ok=True)
        return replica.run("status", 90 if replica is self.a else 91, KOI_FEATURE_LEVEL=level)

    def reconnect(self):
        self.a.admin("CLIENT", "KILL", "TYPE", "replica")
        self.a.write(1, "reconnected")


class RepairTest(ChecklistCase):
    def test_its_own_accounts_are_restored_once(self):
        self.form(self.b)
        (replicas,) = (name for name in self.a.admin("ACL", "USERS") if name.startswith("koi-replica-"))
        for name, right in (("koi", "replicaof"), ("koi-repair", "acl"), (replicas, "psync")):
            for change in ("DELUSER {}", "SETUSER {} off", "SETUSER {} resetpass", f"SETUSER {{}} -{right}"):
                with contextlib.suppress(ConnectionError):  # a deleted account loses its connections
                    self.a.admin("ACL", *change.format(name).split())
                self.assertRegex(self.check(self.a), r"\AKOI_REPAIRED .*account.*\n\Z", change.format(name))
                self.assertEqual("", self.check(self.a))
        self.reconnect()

    def test_a_failover_before_the_next_check_restores_the_account_too(self):
        self.form(self.b)
        self.b.admin("ACL", "SETUSER", "koi", "off")
        self.a.crash()
        self.assertIsNotNone(self.b.position())
        self.b.admin("ACL", "SETUSER", "koi", "-replicaof")
        self.b.promote(2)
        self.assertIn("KOI_REPAIRED the account koi", self.b.run("status", 90))

    def test_settings_for_the_next_connection_are_restored(self):
        self.form(self.b)
        for setting in ("masteruser koi", "masterauth x", "repl-diskless-load swapdb", "repl-backlog-ttl 1"):
            self.b.admin("CONFIG", "SET", *setting.split())
            self.assertRegex(self.check(self.b), f"KOI_REPAIRED .*{setting.split()[0]}")
            self.reconnect()
        self.assertEqual("", self.check(self.b))

    def test_a_file_that_was_truncated_between_two_writes_is_rewritten(self):
        self.form()
        self.a.admin("BGREWRITEAOF")
        self.a.await_rewrite()
        self.a.write(10, "cut off", 0)
        self.assertEqual("", self.check(self.a))
        self.a.shorten()
        self.a.write(1, "later", 0)
        self.assertIn(bytes(100), self.a.last_file().read_bytes())
        self.assertIn("REDIS_AOF_INCOMPLETE", self.check(self.a))
        self.a.await_healthy(90)
        self.a.crash()
        self.a.run("start")
        self.a.promote(2)
        self.assertEqual(21, self.a.admin("DBSIZE"))

    def test_failover_by_hand_is_aborted(self):
        self.form(self.b)
        self.a.admin("FAILOVER")
        await_that(lambda: self.a.info("role") == "slave", "the master has stepped down")
        self.assertIn("KOI_REPAIRED the master's role", self.check(self.a))
        self.a.write(1, "later")

    def test_a_master_that_was_detached_for_a_moment_leaves_all_their_positions(self):
        self.form(self.b)
        for _ in range(2):
            before = max(self.a.position("monitor"), self.b.position("monitor"))
            self.a.admin("REPLICAOF", "127.0.0.1", 0)
            self.a.admin("REPLICAOF", "NO", "ONE")
            self.a.write(1, "later")
            self.assertEqual(("", ""), (self.check(self.a), self.check(self.b)))
        self.a.demote()
        self.assertGreater(self.a.position(), before)
        self.assertEqual(self.a.position(), self.b.position())


class ReportTest(ChecklistCase):
    def test_changes_that_a_failover_would_lose_are_named_and_left_alone(self):
        self.a.configure("user reader on >secret ~* +get")
        self.form()
        self.assertEqual("", self.check(self.a))
        self.assertEqual("", self.a.run("impact", KOI_IMPACT="move", KOI_IS_PROMOTED=1))
        self.a.admin("ACL", "SETUSER", "app", "on", ">hidden")
        lost = self.a.run("impact", KOI_IMPACT="failover", KOI_IS_PROMOTED=1)
        self.assertRegex(lost, "^KOI_ENDANGERS .*WAIT\nKOI_LOSES the accounts .*: app$")
        self.a.admin("ACL", "DELUSER", "reader")
        self.a.admin("CONFIG", "SET", "requirepass", "hidden", "maxmemory", "1gb")
        said = self.check(self.a)
        self.assertRegex(said, r"KOI_PROBLEM \[REDIS_ACCOUNTS_UNSAVED.*: app, default, reader\.")
        self.assertRegex(said, r"KOI_NOTICE \[REDIS_SETTINGS_UNSAVED.*: maxmemory\.")
        self.assertNotIn("hidden", said)
        self.assertEqual(said, self.a.run("status", 90, KOI_FEATURE_LEVEL=5))
        self.assertNotIn("KOI_PROBLEM", self.check(self.a, level=4))

    def test_an_account_from_before_the_upgrade_is_named(self):
        self.a.install_release(4)
        self.form()
        self.a.admin("ACL", "SETUSER", "app", "on")
        self.a.install()
        self.assertRegex(self.check(self.a), r"\AKOI_PROBLEM \[REDIS_ACCOUNTS_UNSAVED.*: app\.")

    def test_a_check_that_cannot_run_is_a_problem(self):
        (self.a.data / "koi.started-with.new").mkdir()
        self.form()
        self.assertIn("KOI_PROBLEM [REDIS_CHECK_FAILED]", self.check(self.a))

    def test_a_foreign_replica_is_a_lapse_until_the_standby_has_what_it_confirmed(self):
        def is_unprotected():
            self.check(self.a)
            return "KOI_UNPROTECTED" in self.a.run("position", KOI_POSITION="monitor")

        self.form(self.b)
        self.assertFalse(is_unprotected())
        self.c.run("start")
        self.c.admin("CONFIG", "SET", "masteruser", "koi", "masterauth", "admin-password")
        self.c.admin("REPLICAOF", self.b.address, self.b.port)
        self.b.await_status(91, "KOI_NOTICE [REDIS_FOREIGN_REPLICA]")
        self.c.admin("REPLICAOF", self.a.address, self.a.port)
        self.b.signal(signal.SIGSTOP)
        self.a.write(1, "confirmed elsewhere")
        self.assertRegex(self.check(self.a), f"REDIS_FOREIGN_REPLICA.* at {self.c.address},")
        self.c.crash()
        self.assertEqual([True] * 3, [is_unprotected() for _ in range(3)])
        self.b.signal(signal.SIGCONT)
        await_that(lambda: not is_unprotected(), "the lapse has ended")

    def test_a_replica_that_rejects_writes_has_no_position_until_it_is_copied(self):
        self.b.configure("databases 4")
        self.form(self.b)
        self.a.admin("MOVE", "first0", 9)
        self.a.write(1)
        self.assertIn("KOI_PROBLEM [REDIS_REPLICA_DIFFERS]", self.check(self.b))
        self.b.admin("CONFIG", "RESETSTAT")
        self.b.follow(self.a)
        self.assertIsNone(self.b.position())
        self.b.run("stop")
        self.b.configure("databases 16")
        self.b.run("start")
        self.assertIsNone(self.b.position())
        self.b.follow(self.a)
        self.assertIn("db9:keys=1", self.b.admin("INFO", "keyspace"))
        self.assertIsNotNone(self.b.position())

    def test_errors_that_a_former_master_sent_are_no_rejected_writes(self):
        self.form(self.b)
        self.a.admin("ACL", "SETUSER", self.b.admin("CONFIG", "GET", "masteruser")[1], "-@all")
        await_that(lambda: self.a.info("unexpected_error_replies") != "0", "the master has sent an error")
        self.check(self.a)
        self.reconnect()
        self.a.demote()
        self.b.position()
        self.b.promote(2)
        self.a.follow(self.b)
        self.assertNotIn("KOI_PROBLEM", self.a.run("status", 91, KOI_FEATURE_LEVEL=5))


class PrepareTest(ScriptsCase):
    def prepare(self, code, step="successor"):
        return self.b.run("prepare", code, KOI_PREPARE=step, KOI_MASTER_ADDRESS=self.a.address)

    def test_a_move_waits_for_a_replica_that_is_behind(self):
        self.form(self.b)
        self.prepare(0)
        self.b.admin("CLIENT", "PAUSE", 3_600_000, "WRITE")
        self.a.write(2, "later", 0)
        self.assertIn("still to be applied", self.prepare(93))
        self.prepare(0, "master")
        self.b.admin("CLIENT", "UNPAUSE")
        self.a.write(1)
        self.prepare(0)

    def test_a_move_is_given_up_for_a_replica_that_could_not_serve(self):
        self.form(self.b)
        self.b.admin("CONFIG", "SET", "maxmemory", 1)
        self.assertIn("maxmemory", self.prepare(1))
        self.b.admin("CONFIG", "SET", "maxmemory", 0, "bind", self.c.address)
        self.assertIn("another port or bind", self.prepare(1))
