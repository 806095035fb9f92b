"""`flush_relay_log false` (SAFETY Q10). test/storage/vm_mariadb_scripts.py cuts real power against it."""

from mariadb_scripts import ScriptsCase


class UnflushedTest(ScriptsCase):
    def setUp(self):
        super().setUp()
        for node in (self.a, self.b):
            node.variables["FLUSH_RELAY_LOG"] = "false"
        self.form(self.b)
        self.record = self.b.data / "koi_unflushed"
        self.b.await_rows("1")
        self.b.status(self.a)
        self.assertEqual("0", self.b.sql("SELECT @@sync_relay_log"))
        self.b.sql("STOP SLAVE SQL_THREAD")
        self.a.insert(2)
        self.relay_log = max(self.b.data.glob("koi-relay.0*"))
        self.end_of_row_2 = self.relay_log.stat().st_size
        self.a.insert(3, 4)

    def boot(self):
        self.b.kill()
        if self.record.exists():
            self.record.write_text("an earlier boot\n")

    def lose_row_3(self):
        self.boot()
        with self.relay_log.open("r+b") as log:
            log.seek(self.end_of_row_2 + 19)
            log.write(bytes(8))

    def assert_no_position(self):
        for kind in ("final", "monitor"):
            self.assertIn("its machine crashed", self.b.run("./position", code=1, KOI_POSITION=kind))

    def test_after_a_crash_it_counts_only_when_it_has_caught_up(self):
        a, b = self.a, self.b
        self.lose_row_3()
        del b.variables["FLUSH_RELAY_LOG"]
        b.run("./stop")
        self.assert_no_position()
        b.run("./start")
        self.assert_no_position()
        b.follow(a)
        self.assertEqual(a.position("monitor"), b.position("monitor"))
        b.await_rows("1 2 3 4")
        self.assertEqual([], b.set_aside())
        self.assertEqual("1", b.sql("SELECT @@sync_relay_log"))
        self.assertFalse(self.record.exists())

    def test_a_reload_with_the_default_makes_it_count_through_a_crash_again(self):
        del self.b.variables["FLUSH_RELAY_LOG"]
        self.b.run("./reload")
        self.assertEqual("1", self.b.sql("SELECT @@sync_relay_log"))
        self.a.insert(5)
        self.boot()
        self.assertEqual(self.a.position("monitor"), self.b.position())

    def test_a_forced_promotion_has_what_precedes_the_damage(self):
        self.lose_row_3()
        self.a.kill()
        self.b.run("./start")
        self.b.promote()
        self.b.await_rows("1 2")
        self.assertGreater(self.b.position("monitor"), 0)

    def test_a_killed_server_counts_and_a_final_position_or_a_stop_outlasts_a_boot(self):
        a, b = self.a, self.b
        everything = a.position("monitor")
        b.kill()
        self.assertEqual(everything, b.position())
        self.boot()
        self.assertEqual(everything, b.position())
        b.run("./start")
        b.follow(a)
        self.assertTrue(self.record.exists())
        b.run("./stop")
        self.boot()
        self.assertEqual(everything, b.position())
