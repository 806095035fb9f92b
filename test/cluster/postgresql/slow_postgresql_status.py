"""The status of the PostgreSQL template says OK only for what the server confirms."""

import os
import shutil
import signal
import subprocess

from harness.machines import ROOT, demo
from driver_scripts import sync_variables
from postgresql_scripts import PATIENCE, PROGRAMS, ScriptsCase

LAST_RELEASE = "2a4f82ef"
SYNC_STATES = "SELECT string_agg(sync_state, ' ') FROM pg_stat_replication WHERE state <> 'startup'"


def is_unprotected(master):
    return "KOI_UNPROTECTED\n" in master.run("./position", KOI_POSITION="monitor")


class SynchronousTest(ScriptsCase):
    def assert_lapse_lasts_until_the_standby_has_all(self, master, standby):
        master.await_problem(master, "Commits did not wait for a standby")
        for _ in range(3):
            self.assertIn("Commits did not wait", master.status(master))
        self.assertTrue(is_unprotected(master))
        standby.follow(master)
        demo.await_that(lambda: "did not wait" not in master.status(master), PATIENCE, "the lapse ends", 0.3)
        self.assertFalse(is_unprotected(master))
        self.assertEqual("quorum", master.sql(SYNC_STATES))

    def test_checks_do_not_pile_up_behind_a_slow_checkpoint(self):
        a = self.a
        self.form(self.b)
        checkpointer = a.child("checkpointer")
        os.kill(checkpointer, signal.SIGSTOP)
        self.addCleanup(os.kill, checkpointer, signal.SIGCONT)
        a.sql("ALTER SYSTEM SET synchronous_standby_names = ''")
        for _ in range(4):
            self.assertIn("Commits did not wait", a.status(a))
        self.assertEqual("1", a.sql("SELECT count(*) FROM pg_stat_activity WHERE query = 'CHECKPOINT'"))

    def test_lapse_is_recorded_while_the_login_is_refused(self):
        a, b = self.a, self.b
        self.form(b)
        b.position()
        a.alter_system("synchronous_standby_names = ''")
        a.sql("INSERT INTO t VALUES (2)")
        rules = a.data / "pg_hba.conf"
        before = rules.read_text()
        rules.write_text("local all all scram-sha-256\n" + before)
        os.kill(a.postmaster(), signal.SIGHUP)

        def is_refused():
            with a.spawn(PROGRAMS / "psql", "-Xw", "-h", a.folder, "-c", "") as client:
                return "no password supplied" in client.communicate(timeout=PATIENCE)[0]

        demo.await_that(is_refused, PATIENCE, "the login is refused", 0.1)
        self.assertIn("refusing koi's login", a.status(a))
        rules.write_text(before)
        os.kill(a.postmaster(), signal.SIGHUP)
        self.assert_lapse_lasts_until_the_standby_has_all(a, b)

    def test_commits_that_waited_for_no_standby_are_reported_until_one_has_them(self):
        a, b = self.a, self.b
        self.form(b)
        self.assertNotIn("KOI_PROBLEM", a.status(a))
        self.assertFalse(is_unprotected(a))

        b.position()
        a.alter_system("synchronous_standby_names = ''")
        a.sql("INSERT INTO t VALUES (2)")
        self.assert_lapse_lasts_until_the_standby_has_all(a, b)

        b.position()
        a.stop_by_hand()
        (a.data / "standby.signal").unlink()
        a.start_by_hand()
        a.sql("INSERT INTO t VALUES (3)")
        a.sync(b)  # after maintenance it may come before any status
        self.assert_lapse_lasts_until_the_standby_has_all(a, b)
        self.assertIn("was started outside koi\n", a.status(a))
        self.assertIn("listens on '127.0.0.11' instead of '*'", a.status(a, LISTEN="*"))
        self.assertTrue((a.data / "standby.signal").exists())
        a.sync()
        self.assertEqual("async", a.sql(SYNC_STATES))
        a.run("./stop")
        self.assertNotIn("synchronous", (a.data / "postgresql.auto.conf").read_text())

    def test_commits_that_only_the_former_master_has_are_set_aside(self):
        a, b = self.a, self.b
        self.form(b)
        b.position()
        a.stop_by_hand()
        (a.data / "standby.signal").unlink()
        a.start_by_hand()
        a.sql("INSERT INTO t VALUES (2)")
        a.demote("lease-lost", 800)
        b.promote(2)
        a.run("./start")
        self.assertIn("its data is kept", a.follow(b))
        self.assertEqual(1, len(a.set_aside()))

    def test_client_that_acknowledges_as_a_standby_is_reported(self):
        a, b = self.a, self.b
        self.form()
        a.sync(a)
        connection = f"host='{str(a.folder).replace(chr(39), chr(92) + chr(39))}' application_name=koi_db_1"
        with b.spawn(PROGRAMS / "pg_receivewal", "--synchronous", "-d", connection, "-D", b.folder) as client:
            try:
                a.await_problem(a, "acknowledges commits in the name of a standby")
                self.assertTrue(is_unprotected(a))
            finally:
                client.kill()


class HealthTest(ScriptsCase):
    def test_settings_that_endanger_commits_are_problems(self):
        a = self.a
        self.form()
        a.sql('CREATE ROLE "batch\nKOI_REPORT"')
        cases = {
            "SYSTEM SET synchronous_commit = off": "PROBLEM [POSTGRESQL_ASYNC_COMMITS]",
            "SYSTEM SET fsync = off": "PROBLEM [POSTGRESQL_FSYNC_OFF] fsync is off",
            "SYSTEM SET default_transaction_read_only = on": "critical] PostgreSQL refuses writes",
            "DATABASE template1 SET synchronous_commit = local": "is local for the database template1",
            'ROLE "batch\nKOI_REPORT" SET synchronous_commit = 0': 'is 0 for the role "batch KOI_REPORT"',
            "DATABASE postgres SET default_transaction_read_only = on": "NOTICE [POSTGRESQL_DATABASE_READ",
        }
        for change, text in cases.items():
            with self.subTest(change):
                self.alter(a, change)
                self.assertIn(text, a.status(a))
                if "synchronous_commit" in change:
                    self.assertNotIn("KOI_PROBLEM", a.status(a, ALLOW_ASYNC_COMMITS="true"))
                    (a.service / ".cluster").touch()
                    self.assertIn("allow_async_commits in the cluster definition", a.status(a))
                    (a.service / ".cluster").unlink()
            self.alter(a, change.partition(" = ")[0].replace(" SET ", " RESET "))
        self.alter(a, "DATABASE postgres SET synchronous_commit = 'remote_apply'")
        self.assertEqual("KOI_REPORT primary, 0 streaming, commits wait for no standby\n", a.status(a))

    def test_settings_of_a_standby_that_would_spoil_a_failover_are_problems(self):
        a, b = self.a, self.b
        self.form(b)
        cases = {
            "synchronous_commit = off": f"_COMMITS] synchronous_commit is off on {b.name}: ",
            "default_transaction_read_only = on": f"critical] PostgreSQL on {b.name} would refuse writes",
        }
        for setting, text in cases.items():
            with self.subTest(setting):
                self.alter(b, f"SYSTEM SET {setting}")
                self.assertIn(text, b.status(a))
            self.alter(b, f"SYSTEM RESET {setting.split()[0]}")
        self.assertEqual("KOI_REPORT standby, streaming\n", b.status(a))

    def test_access_rules_that_were_removed_are_added_again(self):
        a, b = self.a, self.b
        self.form()
        rules = a.data / "pg_hba.conf"
        rules.write_text("local all all peer\n")
        a.sql("SELECT pg_reload_conf()")
        a.status(a)
        b.run("./start")
        b.follow(a)
        self.assertIn("\nlocal all all peer\n", rules.read_text())

    def test_access_rule_that_was_commented_out_is_added_again(self):
        a = self.a
        self.form()
        rules = a.data / "pg_hba.conf"
        rules.write_text(rules.read_text().replace("host replication,postgres", "#host replication,postgres"))
        a.status(a)
        self.assertRegex(rules.read_text(), "(?m)^host replication,postgres ")

    def test_access_rules_that_are_being_written_are_left_alone(self):
        a = self.a
        self.form()
        rules = a.data / "pg_hba.conf"
        with rules.open("w") as output:
            self.assertIn("pg_hba.conf on db-1 is empty", a.status(a))
            output.write("local all all peer\n")
        a.await_no_problem(a)
        self.assertIn("\nlocal all all peer\n", rules.read_text())

    def test_server_that_refuses_the_login_stays_master(self):
        a = self.a
        self.form()
        rules = a.data / "pg_hba.conf"
        before = rules.read_text()
        rules.write_text("local all all scram-sha-256\n" + before)
        os.kill(a.postmaster(), signal.SIGHUP)
        a.await_problem(a, "refusing koi's login")
        rules.write_text(before)
        os.kill(a.postmaster(), signal.SIGHUP)
        a.await_no_problem(a)

    def test_session_defaults_do_not_reach_the_scripts(self):
        a, b = self.a, self.b
        self.form(b)
        a.sql("CREATE ROLE plain")
        a.sql("ALTER SYSTEM SET default_transaction_isolation = serializable")
        b.alter_system("default_transaction_isolation = serializable")
        a.sql(
            "ALTER ROLE postgres SET role = plain; ALTER ROLE ALL SET standard_conforming_strings = off;"
            " ALTER ROLE ALL SET idle_session_timeout = 1;"
            " ALTER ROLE ALL SET idle_in_transaction_session_timeout = 1"
        )
        self.assertEqual("KOI_REPORT standby, streaming\n", b.status(a))
        self.assertEqual("KOI_REPORT primary, 1 streaming\n", a.status(a))
        a.demote("move")
        b.position()
        b.promote(2)
        a.run("./start")
        self.assertNotIn("WARNING", a.follow(b))
        self.assertEqual("KOI_REPORT standby, streaming\n", a.status(b))

    def alter(self, replica, change):
        psql = (
            PROGRAMS / "psql",
            "-h",
            replica.folder,
            "-c",
            f"ALTER {change}",
            "-c",
            "SELECT pg_reload_conf()",
        )
        replica.run(*psql, PGOPTIONS="-c default_transaction_read_only=off")

    def test_standby_that_stands_still_is_reported(self):
        a, b = self.a, self.b
        self.form(b)
        startup = b.child("startup")
        os.kill(startup, signal.SIGSTOP)
        a.sql("INSERT INTO t VALUES (2)")
        b.await_problem(a, "has WAL that it does not replay", STALL_SECONDS=1)
        os.kill(startup, signal.SIGCONT)
        b.await_no_problem(a)

        b.alter_system("wal_receiver_timeout = '1s'")
        os.kill(b.child("walreceiver"), signal.SIGSTOP)

        def must_follow_again():
            with b.spawn("./status", KOI_MASTER=a.name) as status:
                return status.communicate()[0] and status.returncode == 93

        demo.await_that(must_follow_again, PATIENCE, "the silent receiver is noticed", 1)

    def test_messages_name_the_cause(self):
        a, b = self.a, self.b
        self.form()
        refused = f"Cannot connect to the master {b.name} at {b.address}, port {b.port}: Connection refused"
        self.assertEqual(refused, self.c.follow(b, code=1).splitlines()[-1])

        a.run("mkdir", a.data / "conf.d")
        (a.data / "conf.d/x.conf").write_text("work_mem = 8mb\n")
        with open(a.data / "postgresql.conf", "a") as settings:
            settings.write("include_dir = 'conf.d'\n")
        cause = r'invalid value for parameter "work_mem": "8mb".*conf\.d/x\.conf'
        a.await_problem(a, f"would not start again: {cause}")
        (a.data / "conf.d/x.conf").write_text("what is this\n")
        last_line = a.run("./sync", code=1, **sync_variables([b])).splitlines()[-1]
        self.assertRegex(last_line, r'syntax error in file ".*conf\.d/x\.conf" line 1')
        self.assertNotIn("did not wait", a.status(a))

        os.kill(a.child("checkpointer"), signal.SIGKILL)
        demo.await_that(lambda: not (a.data / "postmaster.pid").exists(), PATIENCE, "the server ends")
        self.assertRegex(a.status(a, code=92), "KOI_PROBLEM .* crashed: checkpointer .* signal 9")
        (a.data / "conf.d/x.conf").write_text("work_mem = 8mb\n")
        self.assertRegex(a.run("./start", code=1).splitlines()[-1], cause)


class FullDiskTest(ScriptsCase):
    def mount_disk(self, replica):
        subprocess.run(["mount", "-t", "tmpfs", "-o", "size=500m", "tmpfs", replica.folder], check=True)
        self.addCleanup(subprocess.run, ["umount", "--lazy", replica.folder], check=True)
        self.addCleanup(replica.run, "./stop", KOI_REASON="emergency")

    def leave_free(self, replica, megabytes):
        filler = replica.folder / "filler"
        filler.unlink(missing_ok=True)
        with open(filler, "wb") as file:
            # In steps, because the server writes meanwhile.
            while (surplus := shutil.disk_usage(replica.folder).free - (megabytes << 20)) > 0:
                os.posix_fallocate(file.fileno(), filler.stat().st_size, max(surplus >> 13 << 12, 4096))

    def assert_stays_although_full_for_a_minute(self, master):
        self.leave_free(master, 1)  # with nothing, the checkpoint after a promotion would end the server
        master.status(master)
        master.age_timer("full.since")
        self.assertRegex(master.status(master), "KOI_PROBLEM .* The disk .* is full")

    def test_full_disk_prevents_neither_a_final_position_nor_a_change_of_standbys(self):
        a, b = self.a, self.b
        for replica in (a, b):
            self.mount_disk(replica)
        self.form(b)
        for replica in (a, b):
            replica.status(a)
            self.leave_free(replica, 0)
        self.assertGreater(b.position(), (1, 0))
        a.sync()
        self.assertEqual("", a.sql("SHOW synchronous_standby_names"))

    def test_full_master_gives_way_only_to_a_standby_with_room(self):
        a, b = self.a, self.b
        for replica in (a, b):
            self.mount_disk(replica)
        b.variables["LISTEN"] = f"{b.address},127.0.0.1"  # its connections come from there
        self.form(b)
        self.assertNotIn("disk", a.status(a))
        self.leave_free(a, 70)
        self.assertRegex(a.status(a), "^KOI_NOTICE .* The disk .* is over 85 % full")
        for replica in (b, a):
            self.leave_free(replica, 30)
            self.assertRegex(replica.status(a), "KOI_PROBLEM .* The disk .* is nearly full")
        self.assert_stays_although_full_for_a_minute(a)

        (b.folder / "filler").unlink()
        self.assertNotIn("KOI_PROBLEM", b.status(a))
        self.leave_free(a, 30)
        a.status(a)
        self.leave_free(a, 0)
        self.assertRegex(a.status(a), "KOI_PROBLEM .* The disk .* is full")  # only for a moment so far
        a.age_timer("full.since")
        self.assertIn("giving way", a.status(a, code=93))
        a.demote("failure")
        a.run("./start")
        a.run("./status", code=93)
        # If no other node takes the group, it is a candidate again, and then stays master.
        a.age_timer("gave_way.at")
        a.run("./status", code=91)
        b.position()
        a.promote(2, b)
        b.follow(a)
        b.status(a)
        self.assert_stays_although_full_for_a_minute(a)


class UpgradeTest(ScriptsCase):
    def test_servers_of_the_last_release_are_taken_over_and_work_beside_it(self):
        a, b = self.a, self.b
        service = a.root / "service"
        tree = f"{LAST_RELEASE}:cli/src/main/resources/dev/koi/cli/templates/postgresql"
        released = subprocess.run(["git", "-C", ROOT, "archive", tree], capture_output=True, check=False)
        if released.returncode != 0:
            self.skipTest(f"missing: the commit {LAST_RELEASE}")
        shutil.copytree(service, a.root / "new")
        subprocess.run(["tar", "-xC", service], input=released.stdout, check=True)
        self.form(b)
        servers = a.postmaster(), b.postmaster()

        a.service = a.root / "new"
        self.assertEqual("KOI_REPORT primary, 1 streaming\n", a.status(a))
        self.assertFalse(is_unprotected(a))
        b.status(a)
        b.service = a.service
        self.assertEqual("KOI_REPORT standby, streaming\n", b.status(a))
        self.assertEqual(servers, (a.postmaster(), b.postmaster()))

        b.service = service
        for epoch, old, new in ((2, a, b), (3, b, a)):
            new.position()
            self.write_unreplicated(old, 99)
            old.demote("lease-lost", 800)
            new.promote(epoch, old)
            old.run("./start")
            self.assertIn("rewinding", old.follow(new))
        self.assertEqual(("1", "1", []), (a.rows(), b.rows(), a.set_aside() + b.set_aside()))
