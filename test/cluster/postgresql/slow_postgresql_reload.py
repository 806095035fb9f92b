"""The script `reload` of the PostgreSQL template, with a real server."""

from postgresql_scripts import ScriptsCase


class ReloadTest(ScriptsCase):
    def test_it_refuses_errors_and_takes_what_needs_a_restart(self):
        self.a.run("./start")
        self.a.promote(1)
        conf, rules = self.a.data / "postgresql.conf", self.a.data / "pg_hba.conf"
        good = conf.read_text()

        for line in ("shared_buffers = much", "work_mem = much", "nonsense = 1", "= ="):
            with self.subTest(line):
                conf.write_text(f"{good}{line}\n")
                self.assertIn(line.split()[0], self.a.run("./reload", code=1))

        with self.subTest("a setting that needs a restart is removed"):
            conf.write_text(good.replace("\nmax_connections", "\n#") + "work_mem = 7MB\n")
            self.a.run("./reload")
            self.assertEqual("7MB", self.a.sql("SHOW work_mem"))

        with self.subTest("pg_hba.conf"):
            conf.write_text(good)
            rules.write_text(rules.read_text() + "local all all nonsense\n")
            self.assertRegex(self.a.run("./reload", code=1), r"pg_hba\.conf:\d+: .*nonsense")
