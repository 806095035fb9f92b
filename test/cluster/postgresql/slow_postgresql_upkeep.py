"""The PostgreSQL driver keeps true what it relies on, with real servers and no daemon."""

import os
import signal

from postgresql_scripts import PATIENCE, PROGRAMS, BusyCase

from harness.machines import demo

SESSIONS = (
    "SELECT count(*) FROM pg_stat_activity"
    " WHERE application_name = 'koi check' AND backend_type = 'client backend' AND state = 'idle'"
)


class UpkeepTest(BusyCase):
    def setUp(self):
        super().setUp()
        for replica in (self.a, self.b):
            replica.variables["KOI_FEATURE_LEVEL"] = 5

    def elsewhere(self, replica, statement):
        return replica.run(PROGRAMS / "psql", "-XAtq", "-h", replica.folder, "-c", statement, "template1")

    def probe(self, step):
        return self.a.run(
            "./probe",
            KOI_PROBE=step,
            KOI_PROBE_ADDRESS=self.a.address,
            KOI_PROBE_SERIES="s",
            KOI_PROBE_NUMBER=1,
            KOI_TIMEOUT_MS=60000,
        )

    def test_each_damage_to_the_role_and_the_probe_is_repaired(self):
        a, b = self.a, self.b
        (a.service / "service.conf").touch(0o000)  # as for a service with tls_key
        a.variables["KOI_PROBE_INTERVAL_MS"] = 5000
        self.form_with("", b)
        self.probe("setup")
        a.sql(
            "CREATE FUNCTION forbid() RETURNS event_trigger LANGUAGE plpgsql AS $$BEGIN RAISE 'no'; END$$;"
            "CREATE EVENT TRIGGER frozen ON ddl_command_start WHEN TAG IN ('GRANT') EXECUTE FUNCTION forbid()"
        )
        for statement, restored in {
            "ALTER ROLE koi_replication PASSWORD 'other'": "the password",
            "ALTER ROLE koi_replication NOLOGIN VALID UNTIL '2001-01-01'": "the attributes",
            "REVOKE pg_checkpoint FROM koi_replication": "the rights",
            "REVOKE ALL ON ALL TABLES IN SCHEMA pg_catalog FROM PUBLIC": "the rights",
            "ALTER ROLE koi_replication RENAME TO former": "the probe",
            "DROP SCHEMA koi_probe CASCADE": "the probe",
            "ALTER TABLE koi_probe.writes DROP token": "the probe",
            "ALTER TABLE koi_probe.writes ENABLE ROW LEVEL SECURITY": "the probe",
            "DROP EXTENSION plpgsql CASCADE": "the language",
        }.items():
            a.sql(statement)
            a.await_checked(a, f"KOI_REPAIRED restored {restored}")
            self.assertIn("KOI_WRITTEN", self.probe("use"), statement)
        b.follow(a)

        a.sql("ALTER SCHEMA koi_probe OWNER TO former")
        a.await_checked(a, "POSTGRESQL_PROBE_DAMAGED")
        del a.variables["KOI_PROBE_INTERVAL_MS"]
        a.await_no_problem(a)
        a.sql("DROP SCHEMA koi_probe CASCADE; ALTER ROLE koi_replication PASSWORD 'other'")
        a.await_checked(a, "KOI_REPAIRED restored the password")
        self.assertEqual("", a.sql("SELECT to_regnamespace('koi_probe')"))

    def test_failover_works_before_any_check_has_seen_the_damage(self):
        master, standby = self.a, self.b
        self.form_with("", standby)
        for epoch, statement in enumerate(
            (
                "DROP EXTENSION plpgsql",
                "ALTER DATABASE postgres ALLOW_CONNECTIONS false",
                "DROP DATABASE postgres",
            ),
            2,
        ):
            if "EXTENSION" in statement:
                master.sql(statement)
            else:
                self.elsewhere(master, statement)
                self.assertIn("POSTGRESQL_LOGIN_REFUSED", master.status(master))
            self.elsewhere(master, f"SET synchronous_commit = remote_apply; CREATE ROLE r{epoch}")
            master.demote("lease-lost", 800)
            standby.position()
            standby.promote(epoch, master)
            master, standby = standby, master
            standby.run("./start")
            standby.follow(master)

    def test_role_that_is_locked_delays_no_promotion_for_good(self):
        a, b = self.a, self.b
        self.form_with("max_prepared_transactions = 1", b)
        a.sql("BEGIN; ALTER ROLE koi_replication NOLOGIN; PREPARE TRANSACTION 'held'")
        a.demote("lease-lost", 800)
        b.position()
        self.assertIn("lock timeout", b.promote(2))
        b.await_checked(b, "KOI_PROBLEM .*cannot check its role")
        b.sql("COMMIT PREPARED 'held'")
        b.await_checked(b, "KOI_REPAIRED restored the attributes")

    def test_own_session_lets_the_database_be_dropped(self):
        a = self.a
        self.form_with("")
        for is_watched in (True, False):
            demo.await_that(lambda: a.status(a) and a.sql(SESSIONS) == "1", 60, "a session stays", 0.1)
            with a.spawn(PROGRAMS / "dropdb", "-h", a.folder, "postgres") as drop:
                while is_watched and drop.poll() is None:
                    a.status(a)
                self.assertEqual("", drop.communicate()[0])
            self.elsewhere(a, "CREATE DATABASE postgres")
            a.await_checked(a, "KOI_REPAIRED restored the rights")

    def test_server_has_not_failed_while_the_database_is_locked(self):
        a = self.a
        self.form_with("max_prepared_transactions = 1")
        self.elsewhere(a, "BEGIN; ALTER DATABASE postgres RENAME TO other; PREPARE TRANSACTION 'slow'")
        a.await_problem(a, "has locked the database postgres")
        self.assertEqual("", "".join(file.read_text() for file in a.timers.glob("silent.since")))

    def test_what_an_administrator_did_is_reported_and_left_alone(self):
        a, b = self.a, self.b
        self.form_with("max_replication_slots = 1", b)
        b.sql("SELECT pg_create_physical_replication_slot('feed', true)")
        b.await_checked(a, "KOI_NOTICE .POSTGRESQL_SLOT_LEFT_BEHIND.* feed")
        b.await_checked(a, "POSTGRESQL_SLOTS_EXHAUSTED")
        a.sql("ALTER DATABASE postgres CONNECTION LIMIT 0")
        b.await_checked(a, "POSTGRESQL_MASTER_REFUSES_STANDBY")
        for setting in ("wal_level = 'minimal'", "max_wal_senders = '0'", "shared_preload_libraries = 'no'"):
            a.sql(f"ALTER SYSTEM SET {setting}")
            a.await_checked(a, f"POSTGRESQL_CONFIGURATION_INVALID.* {setting}")
        a.sql("ALTER SYSTEM RESET ALL")
        a.sql("ALTER SYSTEM SET shared_preload_libraries = auto_explain, pg_stat_statements")
        a.await_no_problem(a)
        b.sql("SELECT pg_wal_replay_pause()")
        a.sql("INSERT INTO t VALUES (2)")
        b.await_checked(a, "POSTGRESQL_REPLAY_PAUSED")
        a.demote("lease-lost", 800)
        b.position()
        b.promote(2, a)
        self.assertEqual("1 2", b.rows())

    def test_server_that_rejects_the_query_has_not_failed(self):
        a = self.a
        self.form_with("")
        for kind in ("integer", "bigint", "numeric", "oid"):
            a.sql(f"CREATE CAST ({kind} AS text) WITH INOUT AS IMPLICIT")
        self.assertNotIn("KOI_PROBLEM", a.status(a, KOI_FEATURE_LEVEL=6))
        demo.await_that((a.data / "koi_serving").exists, PATIENCE, "the rules for clients are recorded")
        a.sql("CREATE FUNCTION pg_catalog.pg_conf_load_time(int = 0) RETURNS int RETURN 1")
        a.run("sh", "-c", 'echo -60000 >"$KOI_TIMERS/silent.since"')
        self.assertRegex(a.status(a), "KOI_PROBLEM .CHECK_IMPOSSIBLE.* is not unique")

    def test_demotion_during_replay_waits_for_no_restart_point(self):
        self.form_with("", self.b)
        os.kill(self.b.child("checkpointer"), signal.SIGSTOP)
        self.b.demote("move", deadline=3_600_000)
        self.b.run("./status", code=92)

    def test_standby_whose_wal_was_reset_has_no_position(self):
        a, b = self.a, self.b
        self.form_with("", b)
        b.run("./stop")
        b.run(PROGRAMS / "pg_resetwal", "-f", b.data)
        for script in ("./position", "./start"):
            self.assertIn("koi replica reinit", b.run(script, code=1, KOI_POSITION="final"))
        b.run("./reinit")
        b.run("./start")
        b.follow(a)
        self.await_rows(b, "1")

        b.run("./stop")
        a.run("./stop")
        a.run(PROGRAMS / "pg_resetwal", "-f", a.data)
        self.assertIn("If this is the last copy", a.run("./start", code=1))
        (a.data / "standby.signal").unlink()
        a.start_by_hand()
        a.stop_by_hand()
        a.position()
        a.promote(2)
        self.assertEqual("1", a.rows())

    def test_node_without_checksums_is_not_rewound_from_one_with_them(self):
        a, b = self.a, self.b
        self.form_with("", b)
        is_default = a.sql("SHOW data_checksums") == "on"
        changed = a if is_default else b
        self.diverge()
        changed.run("./start")
        changed.run("./stop")
        changed.run(PROGRAMS / "pg_checksums", "--no-sync", "--disable" if is_default else "--enable")
        b.promote(3)
        self.assertIn("has data checksums", a.follow(b))
        self.assertEqual("1", a.rows())

    def test_subscriptions_and_libraries_that_would_fail_later_are_reported(self):
        a = self.a
        self.form_with("")
        a.sql("CREATE SUBSCRIPTION s CONNECTION 'host=/none' PUBLICATION p WITH (connect = false)")
        a.sql("ALTER SUBSCRIPTION s ENABLE")
        a.await_checked(a, "KOI_PROBLEM .* The subscription s ")
        refusal = a.run("./probe", code=1, KOI_PROBE="allow", KOI_DRILL_FAULT="daemon")
        self.assertIn("synchronous_commit is lowered", refusal)
        a.sql("ALTER SUBSCRIPTION s SET (synchronous_commit = on)")
        a.sql("ALTER SYSTEM SET shared_preload_libraries = pg_stat_statements, auto_explain")
        a.await_no_problem(a)
        a.sql("ALTER SYSTEM SET shared_preload_libraries = 'pg_stat_statements,auto_explain'")
        a.await_checked(a, "POSTGRESQL_CONFIGURATION_INVALID")
        a.alter_system("session_preload_libraries = absent")
        a.await_checked(a, "lacks the library absent")
