"""What the MariaDB driver says before a planned move and a drill, with real servers and no daemon."""

import signal
import subprocess

from mariadb_scripts import PATIENCE, ScriptsCase

from harness.machines import demo


class PrepareTest(ScriptsCase):
    def prepare(self, code):
        return self.b.run("./prepare", code=code, KOI_PREPARE="successor", KOI_MASTER="a")

    def test_a_failed_probe_ends_with_the_error_number_and_not_the_servers_text(self):
        self.form(self.b)
        probe = {"KOI_PROBE_ADDRESS": self.a.address, "KOI_PROBE_SERIES": "s", "KOI_TIMEOUT_MS": 60000}
        *earlier, last = self.b.run("./probe", code=1, KOI_PROBE="use", **probe).splitlines()
        self.assertRegex(earlier[-1], "^KOI_QUOTE .*koi_probe")
        self.assertRegex(last, r"answers with the error 1\d+; koinode's log has its text$")

    def test_successor_is_ready_only_without_a_backlog_and_with_the_plugins_for_logins(self):
        a, b = self.a, self.b
        self.form(b)
        b.await_rows("1")
        self.prepare(0)
        with b.client() as reader:
            reader.query("LOCK TABLES written READ")
            a.insert(2, 3)
            self.assertIn("it has yet to apply 2 transactions", self.prepare(93))
            a.signal(signal.SIGSTOP)
            self.assertIn("it has yet to apply 2 transactions", self.prepare(93))
        b.await_rows("1 2 3")
        self.prepare(0)
        a.signal(signal.SIGCONT)

        a.sql("INSTALL SONAME 'auth_ed25519'")
        self.assertIn("lacks the master's login plugin ed25519", self.prepare(1))
        b.sql("INSTALL SONAME 'auth_ed25519'")
        self.prepare(0)
        b.sql("SET GLOBAL tx_read_only = ON")
        self.assertIn("would refuse writes", self.prepare(1))

    def test_final_position_tells_of_a_backlog(self):
        a, b = self.a, self.b
        self.form(b)
        b.await_rows("1")
        applied = b.position("monitor")
        b.sql("STOP SLAVE SQL_THREAD")
        a.insert(2)
        self.assertIn("replication is stopped", self.prepare(93))
        expected = rf"^KOI_READABLE {applied}\nKOI_VERSION \d+\.\d+\n{applied + 1}$"
        self.assertRegex(b.run("./position", KOI_POSITION="final"), expected)

    def test_final_position_tells_of_a_crash_but_not_of_a_shutdown(self):
        self.form(self.b)
        self.a.kill()
        self.b.run("./stop")
        self.assertIn("KOI_READABLE 0\n", self.a.run("./position", KOI_POSITION="final"))
        self.assertNotIn("KOI_READABLE", self.b.run("./position", KOI_POSITION="final"))

    def test_drill_learns_of_a_dump_on_a_standby(self):
        a, b = self.a, self.b

        def busy():
            return b.run("./probe", KOI_PROBE="inspect")

        self.form(b)
        a.sql("CREATE TABLE app.large SELECT seq, REPEAT('x', 200) AS x FROM app.seq_1_to_30000")
        a.insert(2)
        b.await_rows("1 2")
        self.assertNotIn("KOI_BUSY", busy())
        command = ["mariadb-dump", "--no-defaults", "-S", b.sql("SELECT @@socket"), "app", "large"]
        with subprocess.Popen(command, stdout=subprocess.PIPE):  # nobody reads it, so it waits
            demo.await_that(lambda: "KOI_BUSY a dump by root@" in busy(), 60, "the dump is named", 1)

    def test_drill_learns_of_a_dump_and_of_an_old_transaction(self):
        a = self.a

        def busy():
            return a.run("./probe", KOI_PROBE="allow", KOI_DRILL_FAULT="move")

        self.form()
        a.sql("CREATE TABLE app.large SELECT seq, REPEAT('x', 200) AS x FROM app.seq_1_to_30000")
        session = self.enterContext(a.client())
        self.assertNotIn("KOI_BUSY", busy())
        session.query("BEGIN")
        session.query("INSERT INTO written VALUES (7)")
        command = ["mariadb-dump", "--no-defaults", "-S", a.sql("SELECT @@socket"), "app", "large"]
        with subprocess.Popen(command, stdout=subprocess.PIPE):  # nobody reads it, so it waits
            demo.await_that(lambda: "KOI_BUSY a dump by root@" in busy(), PATIENCE, "the dump is named", 1)
        old = "KOI_BUSY a transaction of over a minute by app@"
        demo.await_that(lambda: old in busy(), PATIENCE + 60, "the transaction is named", 10)
