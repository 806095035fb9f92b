"""The scripts of the Redis template with real servers: what they claim about data, and about health."""

import contextlib
import os
import shutil
import signal
import socket
import subprocess
import threading
import unittest

from dated_certificates import issue
from redis_client import Refused
from redis_site import KIND, ScriptsCase, await_that, template_files

from harness.machines import demo

DAMAGED = (0, 1, 0)


class CrashedMasterTest(ScriptsCase):
    def restart(self):
        self.a.run("start")
        return self.a.position()

    def test_with_whole_files_it_is_ahead_of_replicas_at_its_last_record(self):
        self.form(self.b)
        self.a.write(200)
        self.a.admin("PUBLISH", "news", "x" * 5000)
        behind = self.b.position()
        reported = self.a.position("monitor")
        self.a.write(1, "later", 0)
        self.a.crash()
        self.assertGreater(self.restart(), max(behind, reported))

    def test_after_a_total_power_cut_only_it_has_a_position_and_all_writes(self):
        self.form(self.b)
        reported = self.a.position("monitor")
        self.a.write(50)
        self.a.admin("BGREWRITEAOF")
        self.a.await_rewrite()
        self.a.write(1, "last")
        for replica in (self.b, self.a):
            replica.crash()
        self.b.run("start")
        self.assertIsNone(self.b.position())
        self.assertGreater(self.restart(), reported)
        self.a.promote(2)
        self.b.follow(self.a)
        self.assertEqual(61, self.b.admin("DBSIZE"))

    def test_lost_writes_put_it_behind_also_with_few_waits_or_published_messages(self):
        for epoch, messages in ((2, 0), (3, 2)):
            with self.subTest(messages=messages):
                self.a.run("start")
                self.a.promote(epoch)
                self.b.run("start")
                self.b.follow(self.a)
                self.a.position("monitor")
                for _ in range(messages):
                    self.a.admin("PUBLISH", "news", "x")
                    self.a.position("monitor")
                with self.a.client() as client:
                    for number in range(1000):
                        client.call("SET", f"key{number}", "x")
                        if number % 10 == 9:
                            client.call("WAIT", 1, 0)
                self.a.crash()
                self.a.shorten(0.8)
                self.assertLess(self.restart(), self.b.position())

    def test_a_torn_last_command_is_no_loss(self):
        self.form(self.b)
        reported = self.a.position("monitor")
        self.a.crash()
        with self.a.last_file().open("ab") as file:
            file.write(b"*3\r\n$3\r\nSE")
        position = self.restart()
        self.assertGreater(position, reported)
        self.a.crash()
        self.assertEqual(position, self.restart())

    def test_a_file_below_its_recorded_size_ranks_below_every_promotion(self):
        self.form(self.b)
        self.a.write(200)
        self.a.position("monitor")
        self.a.crash()
        self.a.shorten()
        self.assertEqual(DAMAGED, self.restart())

    def test_writes_lost_since_the_last_record_put_it_behind_its_replica(self):
        self.form(self.b)
        self.a.write(200)
        self.a.crash()
        self.a.shorten(0.9)
        self.assertLess(self.restart(), self.b.position())

    def kill_by_guards(self):
        self.a.crash()
        self.a.run("demote", KOI_REASON="emergency", KOI_BY_GUARD=1)

    def lose_appendonly_and_be_killed(self):
        """Only the replica keeps the last five confirmed writes."""
        self.form(self.b)
        self.a.admin("CONFIG", "SET", "appendonly", "no")
        self.a.write(5)
        self.kill_by_guards()

    def assert_the_replica_takes_over(self, keys):
        self.assertLess(self.restart(), self.b.position())
        self.b.promote(2)
        self.a.follow(self.b)
        self.assertEqual(keys, self.a.admin("DBSIZE"))

    def test_killed_by_the_guards_just_after_appendonly_no_it_is_behind_its_replica(self):
        self.lose_appendonly_and_be_killed()
        self.assert_the_replica_takes_over(15)

    def test_killed_by_the_guards_under_level_6_it_is_behind_its_replica(self):
        self.a.install_release(6)
        self.lose_appendonly_and_be_killed()
        self.assertTrue((self.a.data / "koi.killed").exists())
        self.a.install()
        self.assert_the_replica_takes_over(15)
        self.assertFalse((self.a.data / "koi.killed").exists())

    def test_killed_by_the_guards_just_after_its_file_was_shortened_it_is_behind_its_replica(self):
        self.form(self.b)
        self.a.write(200)
        self.a.shorten(0.9)
        self.kill_by_guards()
        self.assert_the_replica_takes_over(210)

    def test_killed_by_the_guards_it_keeps_the_position_that_it_has_reported(self):
        self.form(self.b)
        reported = self.a.position("monitor")
        self.a.write(20)
        self.kill_by_guards()
        self.assertGreater(self.restart(), reported)
        self.a.promote(2)
        self.assertEqual(30, self.a.admin("DBSIZE"))

    def promote_it_without_the_replica(self):
        self.restart()
        self.a.promote(2)
        self.assertEqual(10, self.a.admin("DBSIZE"))

    def assert_the_replica_keeps_its_copy(self, master):
        self.b.follow(master)
        (copy,) = self.b.set_aside()
        self.assertIn(b"key4", b"".join(file.read_bytes() for file in copy.glob("appendonlydir/*")))
        self.assertIn(f"KOI_SOLE_COPY {copy}", self.b.run("status", 91))

    def test_promoted_from_its_record_it_leaves_a_replica_that_was_ahead_its_copy(self):
        self.lose_appendonly_and_be_killed()
        self.promote_it_without_the_replica()
        self.assert_the_replica_keeps_its_copy(self.a)

    def test_a_replica_that_was_ahead_also_keeps_its_copy_under_a_later_master(self):
        self.lose_appendonly_and_be_killed()
        self.promote_it_without_the_replica()
        self.c.install_release(6)
        self.c.run("start")
        self.c.follow(self.a)
        self.c.install()
        self.a.demote()
        self.c.position()
        self.c.promote(3)
        self.assert_the_replica_keeps_its_copy(self.c)

    def test_the_copy_of_a_replica_that_was_not_ahead_of_its_record_expires(self):
        self.form(self.b)
        self.b.position()
        self.a.position("monitor")
        self.kill_by_guards()
        self.promote_it_without_the_replica()
        self.b.follow(self.a)
        (copy,) = self.b.set_aside()
        self.assertIn(f"KOI_SET_ASIDE {copy}", self.b.run("status", 91))

    def test_writes_without_appendonly_are_not_claimed(self):
        self.form(self.b)
        self.a.admin("CONFIG", "SET", "appendonly", "no")
        self.a.write(20)
        self.a.demote("failure")
        self.a.run("stop")
        self.assertEqual(DAMAGED, self.restart())


class DamagedFilesTest(ScriptsCase):
    def test_a_stopped_replica_does_not_claim_what_was_cut_off(self):
        self.form(self.b)
        self.b.run("stop")
        self.b.shorten()
        self.assertEqual(DAMAGED, self.b.position())
        self.b.run("start")
        self.assertEqual(DAMAGED, self.b.position())
        self.b.follow(self.a)
        self.assertEqual(10, self.b.admin("DBSIZE"))

    def test_with_a_file_missing_it_starts_empty_and_keeps_the_rest(self):
        self.form(self.b)
        self.b.run("stop")
        self.b.last_file().unlink()
        self.assertEqual((0, 0, 0), self.b.position())
        self.b.run("start")
        self.assertEqual((0, 0, 0), self.b.position())
        self.assertEqual(1, len(self.b.set_aside()))
        self.b.follow(self.a)
        self.assertEqual(10, self.b.admin("DBSIZE"))

    def test_a_running_server_rewrites_files_that_were_shortened_or_removed(self):
        self.form()
        for damage in (self.a.shorten, lambda: shutil.rmtree(self.a.data / "appendonlydir")):
            damage()
            self.assertIn("lack data that is in memory", self.a.run("status", 90))
            self.a.await_healthy(90)
            self.a.crash()
            self.a.run("start")
            self.a.promote(2)
            self.assertEqual(10, self.a.admin("DBSIZE"))
            self.a.write(10, "first", 0)
            self.a.position("monitor")

    def test_a_rewrite_keeps_the_position_of_a_frozen_replica(self):
        self.form(self.b)
        position = self.b.position()
        self.b.admin("CONFIG", "SET", "auto-aof-rewrite-min-size", 1, "auto-aof-rewrite-percentage", 1)
        await_that(lambda: self.b.last_file().stat().st_size == 0, "a rewrite has begun")
        self.b.await_rewrite()
        self.b.crash()
        self.b.run("start")
        self.assertEqual(position, self.b.position())


class ByHandTest(ScriptsCase):
    def start_by_hand(self, replica, *arguments):
        server = subprocess.Popen([f"{KIND}-server", *arguments], cwd=replica.data, stdout=subprocess.DEVNULL)
        self.addCleanup(server.wait)
        self.addCleanup(server.kill)

        def answers():
            with contextlib.suppress(OSError, Refused):
                return replica.info("loading") == "0"

        await_that(answers, "the server answers")
        return server

    def test_a_master_that_was_restarted_by_hand_is_replaced_and_has_a_position(self):
        self.form(self.b)
        reported = self.a.position("monitor")
        self.a.crash()
        server = self.start_by_hand(self.a, "./koi.conf")
        self.assertIn("restarted outside koi", self.a.run("status", 1, KOI_IS_PROMOTED=1))
        self.a.run("status", 92)
        self.a.run("start")
        server.wait()
        self.assertGreater(self.a.position(), reported)

    def test_writes_of_another_server_in_the_data_folder_void_the_position(self):
        self.form(self.b)
        self.b.run("stop")
        login = ["--user", "koi", "on", ">admin-password", "~*", "+@all"]
        listen = ["--bind", self.b.address, "--port", str(self.b.port)]
        server = self.start_by_hand(self.b, *listen, "--appendonly", "yes", *login)
        self.b.admin("DEL", "first0")
        server.terminate()
        server.wait()
        self.assertIsNone(self.b.position())
        self.b.run("start")
        self.assertIsNone(self.b.position())
        self.b.follow(self.a)
        self.assertEqual(10, self.b.admin("DBSIZE"))

    def test_config_rewrite_leaves_no_file_that_starts_a_master(self):
        self.form(self.b)
        self.a.admin("CONFIG", "REWRITE")
        self.a.run("status", 90)
        self.a.crash()
        self.start_by_hand(self.a, "./koi.conf")
        self.assertEqual("slave", self.a.info("role"))

    def test_a_replica_that_was_promoted_by_hand_keeps_its_writes_aside(self):
        self.form(self.b)
        self.b.admin("REPLICAOF", "NO", "ONE")
        self.b.admin("SET", "stray", "x")
        self.b.run("status", 90)
        self.b.demote("failure")
        self.assertIsNone(self.b.position())
        self.b.follow(self.a)
        self.assertIsNone(self.b.admin("GET", "stray"))
        (kept,) = self.b.set_aside()
        self.assertIn(b"stray", b"".join(f.read_bytes() for f in kept.glob("appendonlydir/*")))

    def test_data_from_another_master_has_no_position(self):
        self.form(self.b)
        self.b.position("monitor")
        self.c.run("start")
        self.c.promote(7)
        for replica in (self.a, self.b):
            replica.admin("CONFIG", "SET", "masteruser", "koi", "masterauth", "admin-password")
        for replica in (self.b, self.a):
            replica.admin("REPLICAOF", self.c.address, self.c.port)
            await_that(lambda r=replica: r.info("master_link_status") == "up", "it replicates from c")
            replica.await_rewrite()
        self.b.run("status", 93)
        self.a.demote("failure")
        self.assertEqual((None, None), (self.a.position(), self.b.position()))

    def test_a_frozen_replica_that_was_attached_by_hand_has_no_position(self):
        self.form(self.b)
        self.b.position()
        self.c.run("start")
        self.c.promote(7)
        self.b.admin("CONFIG", "SET", "masteruser", "koi", "masterauth", "admin-password")
        self.b.admin("REPLICAOF", self.c.address, self.c.port)
        await_that(lambda: self.b.info("master_link_status") == "up", "it replicates from c")
        self.b.await_rewrite()
        self.assertIsNone(self.b.position())

    def test_a_writable_replica_is_copied_anew(self):
        self.form(self.b)
        self.b.admin("CONFIG", "SET", "replica-read-only", "no")
        self.b.admin("DEL", "first0")
        self.assertIn("replica-read-only", self.b.run("status", 1))
        self.assertIsNone(self.b.position())
        self.b.follow(self.a)
        self.assertEqual(10, self.b.admin("DBSIZE"))

    def test_persistence_is_turned_on_again_without_a_restart(self):
        self.form(self.b)
        self.a.admin("CONFIG", "SET", "appendonly", "no", "appendfsync", "no", "replica-read-only", "no")
        self.a.write(20)
        self.assertIn("KOI_REPAIRED the setting appendfsync", self.a.run("status", 90))
        self.a.await_healthy(90)
        self.assertEqual("always", self.a.admin("CONFIG", "GET", "appendfsync")[1])
        self.a.position("monitor")
        self.a.crash()
        self.a.run("start")
        self.assertGreater(self.a.position(), self.b.position())
        self.a.promote(2)
        self.assertEqual(30, self.a.admin("DBSIZE"))


class RoleChangeTest(ScriptsCase):
    def test_demote_disconnects_clients_and_keeps_them_away_for_a_moment(self):
        self.form(self.b)
        with self.a.client() as subscriber, self.a.client() as idle:
            subscriber.call("SUBSCRIBE", "news")
            self.a.demote()
            self.assertRaises(ConnectionError, idle.call, "ECHO", "x")
            self.assertRaises(ConnectionError, subscriber.reply)
        self.a.run("status", 91)
        self.assertRaises(ConnectionRefusedError, self.a.client)
        self.assertEqual(self.a.position(), self.b.position())

        def listens():
            self.a.run("status", 91)
            with contextlib.suppress(ConnectionRefusedError):
                return self.a.info("role") == "slave"

        await_that(listens, "the port is open again")

    def test_a_replica_keeps_its_position_until_the_copy_replaces_its_data(self):
        self.form(self.b)
        self.b.run("stop")
        position = self.b.position()
        self.a.write(5, "later", 0)
        self.a.admin("CONFIG", "SET", "repl-diskless-sync-delay", 3600)
        self.b.run("start")
        self.b.variables["REDIS_STALL_SECONDS"] = 1
        for _ in range(2):
            self.b.follow(self.a, code=1)
        self.assertEqual(position, self.b.position())

        self.b.follow(self.a, code=1)
        self.a.admin("CONFIG", "SET", "repl-diskless-sync-delay", 0)
        await_that(lambda: self.b.info("master_link_status") == "up", "the copy has arrived")
        self.b.await_rewrite()
        self.assertIsNone(self.b.position())

    def test_promote_applies_the_configured_min_replicas(self):
        included = self.a.config.with_suffix(".included")
        included.write_text("min-slaves-to-write 1\n")
        self.a.configure("min-replicas-max-lag 7", f'include "{included}"')
        self.form(self.b)
        self.a.demote()
        self.a.promote(2)
        self.assertEqual("1", self.a.admin("CONFIG", "GET", "min-replicas-to-write")[1])
        self.assertEqual("7", self.a.admin("CONFIG", "GET", "min-replicas-max-lag")[1])

    def test_old_data_sets_are_listed_and_only_routine_ones_expire(self):
        self.form(self.b)
        of_release = self.b.data / "set-aside/20200101T000000.000Z-epoch-1"
        of_release.mkdir(parents=True)
        for epoch in range(2, 7):
            self.a.crash()
            self.a.run("start")
            self.a.promote(epoch)
            self.b.follow(self.a)
        self.assertEqual(4, len(self.b.set_aside()))
        self.assertTrue(of_release.exists())
        report = self.b.run("status", 91)
        self.assertEqual((3, 1), (report.count("KOI_SET_ASIDE"), report.count("KOI_SOLE_COPY")))

    def test_writes_that_a_promotion_gave_up_outlast_keep_aside(self):
        self.form(self.b)
        self.a.demote()
        self.b.promote(2)
        self.b.write(1, "alone", 0)
        self.b.demote()
        for epoch in (3, 4, 5):
            self.a.crash()
            self.a.run("start")
            self.a.promote(epoch)
            self.b.variables.update(REDIS_KEEP_ASIDE=1, KOI_KEEP_DATA=int(epoch == 3))
            self.b.follow(self.a)
        self.assertEqual(2, len(self.b.set_aside()))
        kept = self.b.set_aside()[0]
        self.assertTrue(any(b"alone0" in file.read_bytes() for file in kept.glob("appendonlydir/*")))
        self.assertIn(f"KOI_SOLE_COPY {kept}\n", self.b.run("status", 91))

    def test_hand_back_keeps_the_data_if_the_own_settings_name_other_paths(self):
        a = self.a
        a.configure(f"dir {a.service}", f"unixsocket {a.service}/socket")
        self.form()
        a.demote()
        a.run("stop")
        said = a.run("hand-back", KOI_HAND_BACK="apply")
        command = [line[8:] for line in said.splitlines() if line.startswith("KOI_RUN ")]
        server = self.enterContext(subprocess.Popen(command, stdout=subprocess.PIPE, text=True))
        self.addCleanup(server.kill)
        self.assertTrue(any("Ready to accept connections" in line for line in server.stdout))
        self.assertEqual((10, "master"), (a.admin("DBSIZE"), a.info("role")))
        self.assertFalse((a.service / "socket").exists())

    def test_master_that_was_handed_back_outranks_its_replica_when_it_returns(self):
        a = self.a
        self.form(self.b)
        a.demote()
        a.run("stop")
        said = a.run("hand-back", KOI_HAND_BACK="apply")
        command = [line[8:] for line in said.splitlines() if line.startswith("KOI_RUN ")]
        server = self.enterContext(subprocess.Popen(command, stdout=subprocess.PIPE, text=True))
        self.addCleanup(server.kill)
        self.assertTrue(any("Ready to accept connections" in line for line in server.stdout))
        a.admin("SET", "outside", "1")
        server.terminate()
        server.wait()
        a.run("start")
        self.assertGreater(a.position(), self.b.position())
        a.promote(2)
        self.b.follow(a)
        self.assertEqual(11, self.b.admin("DBSIZE"))

    def test_hand_back_refuses_own_settings_that_name_a_master(self):
        variables = {"KOI_HAND_BACK": "check", "KOI_MASTER": self.a.name}
        self.a.configure("replicaof no one")
        self.a.run("hand-back", **variables)
        self.a.configure(f"SlaveOf {self.b.address} {self.b.port}")
        self.assertIn("remove replicaof", self.a.run("hand-back", 1, **variables))

    def test_expired_certificate_for_clients_is_a_problem(self):
        certificate, key = issue(self.a.service, "a", -1)
        port = demo.free_ports(socket.SOCK_STREAM, 1)[0]
        self.a.configure(f"tls-port {port}", "tls-auth-clients no")
        self.a.configure(f"tls-cert-file {certificate}", f"tls-key-file {key}")
        self.form()
        self.assertRegex(self.a.run("status", 90, KOI_FEATURE_LEVEL=4), "KOI_PROBLEM .*a.crt expired on")

    def test_servers_and_files_of_level_2_are_taken_over(self):
        self.take_over(2)

    def test_servers_and_files_of_level_4_are_taken_over(self):
        self.take_over(4)

    def take_over(self, level):
        for replica in (self.a, self.b, self.c):
            replica.install_release(level)
        self.form(self.b, self.c)
        self.c.run("stop")
        frozen = self.c.position()
        servers = self.a.info("run_id"), self.b.info("run_id")
        for name in reversed(template_files()):
            for replica, code in ((self.a, 90), (self.b, 91)):
                replica.install(name)
                self.assertEqual("", replica.run("status", code))
                self.assertGreaterEqual(replica.position("monitor"), frozen)
        self.c.run("start")
        self.a.demote()
        self.assertEqual(self.a.position(), self.b.position())
        self.b.promote(2)
        self.a.follow(self.b)
        self.assertEqual(servers, (self.a.info("run_id"), self.b.info("run_id")))
        self.c.install()
        self.assertEqual(frozen, self.c.position())
        self.c.install_release(level)
        self.c.follow(self.b)
        self.b.write(1, replicas=2)


class HealthTest(ScriptsCase):
    def test_a_server_that_has_ended_is_stopped_also_without_its_client_program(self):
        self.form(self.b)
        self.b.run("status", 126, REDIS_CLI="/nonexistent")
        self.b.crash()
        self.b.run("status", 92, REDIS_CLI="/nonexistent")

    def test_a_server_at_maxclients_lives_and_moves_without_a_loss(self):
        self.form(self.b)
        with self.a.client("koi") as client:
            client.call("CONFIG", "SET", "maxclients", 2)
            for _ in range(10):
                self.assertRegex(self.a.run("status", 90), "KOI_PROBLEM .*maxclients")
            client.call("SET", "unconfirmed", "x")
            self.a.demote()
        self.b.position()
        self.b.promote(2)
        self.assertEqual("x", self.b.admin("GET", "unconfirmed"))

    def run_script(self, client, script):
        client.send("EVAL", script, 0)
        self.a.await_status(90, "KOI_PROBLEM [REDIS_SCRIPT_BUSY critical]")
        self.a.variables["REDIS_BUSY_SECONDS"] = 1

    def test_an_endless_script_is_killed(self):
        self.a.configure("busy-reply-threshold 100")
        self.form()
        with self.a.client() as client:
            self.run_script(client, "while true do end")
            self.a.await_status(90, "koi killed it")
            self.assertRaisesRegex(Refused, "killed", client.reply)
        self.a.await_healthy(90)

    def test_an_endless_script_that_has_written_fails_the_server(self):
        self.a.configure("busy-reply-threshold 100")
        self.form()
        with self.a.client() as client:
            self.run_script(client, "redis.call('SET', 'half', 'x') while true do end")
            self.a.await_status(1, "cannot be killed")
            self.a.demote("failure")
        self.assertEqual([], self.a.pids())

    def test_refused_writes_are_a_problem(self):
        self.form()
        for setting, value, text in (("maxmemory", 1, "maxmemory"), ("min-replicas-to-write", 5, "fewer")):
            self.a.admin("CONFIG", "SET", setting, value)
            self.assertRegex(self.a.run("status", 90), f"KOI_PROBLEM .*refuses writes.*{text}")
            self.a.admin("CONFIG", "SET", setting, 0)
            self.assertEqual("", self.a.run("status", 90))
        (self.a.data / "koi-sync.rdb").mkdir()
        self.a.admin("CONFIG", "SET", "save", "3600 1")
        self.a.admin("BGSAVE")
        self.a.await_status(90, "MISCONF")

    def test_a_replica_that_could_not_serve_is_a_problem(self):
        self.form(self.b)
        self.b.admin("CONFIG", "SET", "maxmemory", 1)
        self.assertRegex(self.b.run("status", 91), "KOI_PROBLEM .*more data than its maxmemory")
        self.b.admin("CONFIG", "SET", "maxmemory", 0)
        self.b.admin("CLIENT", "PAUSE", 3_600_000, "WRITE")
        self.a.write(2, "later", 0)
        self.b.await_status(91, "KOI_PROBLEM [REDIS_REPLICA_PAUSED]")
        self.b.admin("CLIENT", "UNPAUSE")
        self.b.await_healthy(91)

    def test_a_server_that_listens_elsewhere_is_a_problem(self):
        self.form()
        with self.a.client("koi") as client:
            for setting, value in (("port", self.a.port + 1), ("bind", self.c.address)):
                before = client.call("CONFIG", "GET", setting)[1]
                client.call("CONFIG", "SET", setting, value)
                self.assertRegex(self.a.run("status", 90), f"KOI_PROBLEM .* {setting} {value} instead of")
                client.call("CONFIG", "SET", setting, before)
                self.assertEqual("", self.a.run("status", 90))

    def test_a_silent_link_is_a_problem_on_both_sides(self):
        for replica in (self.a, self.b, self.c):
            replica.configure("repl-timeout 600", "repl-ping-replica-period 1")
        self.form(self.b, self.c)
        self.b.signal(signal.SIGSTOP)
        self.a.await_status(
            90, f"[REDIS_REPLICA_SILENT] The replica at {self.b.address} has stopped confirming"
        )
        self.a.signal(signal.SIGSTOP)
        self.c.await_status(91, "[REDIS_MASTER_SILENT] The server receives nothing from a")

    def test_a_master_that_stalls_for_30_s_has_not_failed(self):
        self.form()
        self.a.signal(signal.SIGSTOP)  # It is as silent while it flushes to a stalled disk.
        timer = threading.Timer(30, self.a.signal, [signal.SIGCONT])
        self.addCleanup(timer.cancel)
        timer.start()
        self.a.run("status", 90)

    def test_a_load_reports_its_progress(self):
        self.form()
        with self.a.client() as client:
            client.call("EVAL", "for i = 1, 300 do redis.call('SET', i, string.rep(i, 400)) end", 0)
        self.b.configure("key-load-delay 10000", "loading-process-events-interval-bytes 1024")
        self.a.admin("CONFIG", "SET", "rdbcompression", "no")
        self.b.run("start")
        self.assertIn("KOI_PROGRESS loaded", self.b.follow(self.a))
        self.b.crash()
        self.assertIn("KOI_PROGRESS loaded", self.b.run("start"))

    def test_a_synchronisation_without_progress_fails(self):
        self.form()
        self.a.admin("CONFIG", "SET", "repl-diskless-sync-delay", 3600)
        self.b.run("start")
        self.b.variables["REDIS_STALL_SECONDS"] = 2
        self.assertIn("no progress", self.b.follow(self.a, code=1))
        self.b.run("status", 93)


@unittest.skipIf(os.geteuid() != 0, "needs root")
class FullDiskTest(ScriptsCase):
    def setUp(self):
        super().setUp()
        for replica in (self.a, self.b):
            subprocess.run(["mount", "-t", "tmpfs", "-o", "size=16m", "tmpfs", replica.data], check=True)
            self.addCleanup(subprocess.run, ["umount", "--lazy", replica.data], check=True)
            replica.variables["KOI_TIMERS"] = replica.service
            self.addCleanup(replica.crash)
        self.form(self.b)

    def fill(self, replica, leave):
        with (replica.data / "filler").open("ab", buffering=0) as file:
            file.write(bytes(shutil.disk_usage(replica.data).free - leave))

    def let_a_minute_pass(self):
        for timer in self.a.service.glob("koi.since-full"):
            os.utime(timer, (0, timer.stat().st_mtime - 60))

    def test_the_master_warns_and_gives_way_only_to_a_replica_with_room(self):
        self.fill(self.a, 512 << 10)
        self.assertIn("nearly full", self.a.run("status", 90))
        self.fill(self.b, 64 << 10)
        self.assertIn("nearly full", self.b.run("status", 91))
        self.fill(self.a, 64 << 10)
        self.a.run("status", 90)
        self.let_a_minute_pass()
        self.assertIn("nearly full", self.a.run("status", 90))
        (self.b.data / "filler").unlink()
        self.assertEqual("", self.b.run("status", 91))
        (self.a.data / "filler").unlink()
        self.a.run("status", 90)
        self.fill(self.a, 64 << 10)
        self.assertIn("nearly full", self.a.run("status", 90))  # only for a moment so far
        self.let_a_minute_pass()
        self.assertIn("is full, and a replica has room", self.a.run("status", 1))
        self.assertIn("nearly full", self.a.run("status", 90))

    def test_a_master_can_be_demoted_restarted_and_promoted_on_a_full_disk(self):
        self.fill(self.a, 0)
        self.a.demote()
        self.a.run("stop")
        self.fill(self.a, 0)
        self.a.run("start")
        self.assertEqual(self.b.position(), self.a.position())
        self.a.promote(2)
        self.assertEqual(10, self.a.admin("DBSIZE"))


class ProbeTest(ScriptsCase):
    def use(self, code: int, **more: str) -> str:
        variables = {"KOI_PROBE_SERIES": "s", "KOI_PROBE_NUMBER": 1, "KOI_TIMEOUT_MS": 60000, **more}
        return str(self.a.run("probe", code, KOI_PROBE="use", KOI_PROBE_ADDRESS=self.a.address, **variables))

    def test_it_writes_to_the_database_15(self) -> None:
        self.form()
        self.use(0)
        self.assertIn("db15:keys=1", self.a.admin("INFO", "keyspace"))

    def test_it_writes_nothing_without_that_database(self) -> None:
        self.a.configure("databases 4")
        self.form()
        self.assertNotIn("KOI_", self.use(0))
        self.assertEqual([], self.a.admin("KEYS", "koi:probe:*"))
        self.a.admin("CONFIG", "SET", "maxmemory", 1)
        self.assertIn("takes no write: OOM", self.use(1))

    def test_an_address_that_the_server_does_not_bind_is_no_fault(self) -> None:
        self.form(self.b)
        self.assertIn("KOI_UNPROBED", self.use(0, REDIS_BIND="127.0.0.1 -::*"))
        self.assertIn("KOI_WRITTEN", self.use(0, REDIS_BIND="127.0.0.1", KOI_PROBE_NODE="a"))

    def test_the_log_of_a_master_is_rotated(self) -> None:
        self.form()
        os.truncate(self.a.data / "server.log", 11 << 20)
        self.a.run("status", 90)
        self.assertTrue((self.a.data / "server.log.1").exists())

    def test_refusals_between_two_checks_are_critical_until_they_end(self) -> None:
        def status() -> str:
            return str(self.a.run("status", 90, KOI_FEATURE_LEVEL=6))

        self.form()
        self.assertNotIn("REDIS_MAX", status())
        self.a.admin("CONFIG", "SET", "maxmemory", 1)
        self.use(1)
        self.a.admin("CONFIG", "SET", "maxmemory", 0)
        with self.a.client("koi") as client:
            client.call("CONFIG", "SET", "maxclients", 1)
            self.use(1)
            client.call("CONFIG", "SET", "maxclients", 100)
        self.assertRegex(status(), r"(?s)REDIS_MAXCLIENTS critical.*REDIS_MAXMEMORY critical")
        await_that(lambda: "REDIS_MAX" not in status(), "the refusals have ended")
