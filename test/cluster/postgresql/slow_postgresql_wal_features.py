"""Features of newer versions: logical slots, WAL summaries and reserved connections."""

from contextlib import ExitStack

from harness.pgclient import Connection, DatabaseError
from postgresql_scripts import PROGRAMS, BusyCase


class WalFeaturesTest(BusyCase):
    def require_17(self) -> None:
        if not (PROGRAMS / "pg_walsummary").exists():
            self.skipTest("needs PostgreSQL 17 or newer")

    def test_wal_level_stays_while_a_logical_slot_exists(self) -> None:
        a = self.a
        a.variables["KOI_SETTINGS"] = "wal_level=logical"
        self.form()
        a.sql("SELECT pg_create_logical_replication_slot('audit', 'pgoutput')")
        removal = {"KOI_SETTINGS": "", "KOI_CHANGED": "settings.wal_level"}
        self.assertIn("it has the logical slots audit", a.run("./validate", code=1, **removal))
        a.sql("SELECT pg_drop_replication_slot('audit')")
        self.assertEqual("", a.run("./validate", **removal))

    def test_standby_synchronizes_logical_slots(self) -> None:
        self.require_17()
        a, b = self.a, self.b
        self.form(b)
        for replica in (a, b):
            replica.alter_system(
                "wal_level = logical", "hot_standby_feedback = on", "sync_replication_slots = on"
            )
            replica.run("./stop")
            replica.run("./start")
        a.promote(2, b)
        b.follow(a)
        a.sql("SELECT pg_create_logical_replication_slot('feed', 'pgoutput', failover => true)")
        b.await_answer("SELECT slot_name FROM pg_replication_slots WHERE synced", "feed")

    def test_standby_that_copies_no_slots_is_named(self) -> None:
        self.require_17()
        a, b = self.a, self.b
        a.variables["LOGICAL_SLOTS"] = b.variables["LOGICAL_SLOTS"] = "true"
        self.form(b)
        self.assertNotIn("does not copy", b.status(a))
        b.variables["KOI_SETTINGS"] = "hot_standby_feedback=off"
        b.run("./reload")
        self.assertIn("does not copy the master's logical slots", b.status(a))

    def test_limits_stay_if_the_promotion_needs_the_summarizer(self) -> None:
        self.require_17()
        a, b = self.a, self.b
        self.form_with("summarize_wal = on; archive_mode = on; archive_command = 'true'", b)
        b.run("touch", b.state / "lower_limits")
        a.demote("move")
        b.position()
        self.assertIn("keeps its higher limits", b.promote(2))
        b.sql("INSERT INTO t VALUES (2)")
        self.assertEqual("1 2", b.rows())

    def test_rewind_uses_a_reserved_connection(self) -> None:
        self.require_17()
        a, b = self.a, self.b
        self.form_with("max_connections = 12; reserved_connections = 2", b)
        self.diverge()
        b.sql("CREATE ROLE app LOGIN PASSWORD 'x'")
        with ExitStack() as sessions:
            with self.assertRaisesRegex(DatabaseError, "slots are reserved"):
                for _ in range(12):
                    conninfo = f"host={b.address} port={b.port} user=app password=x dbname=postgres"
                    sessions.enter_context(Connection(conninfo))
            self.assertNotIn("cloning", a.follow(b))
        self.await_rows(a, "1")
