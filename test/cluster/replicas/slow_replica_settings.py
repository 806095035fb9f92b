"""Settings and access rules for all nodes, pending restarts and their order, judged by the real servers."""

import shutil

from replica_case import ReplicaCase

from harness.pgclient import Connection, DatabaseError, server_programs
from harness.postgresql_site import APPLICATION


class SettingsTest(ReplicaCase):
    def pending(self):
        return {name: replica.get("restartPending") for name, replica in self.replicas().items()}

    def await_pending(self, text):
        wanted = dict.fromkeys(self.names, text)
        self.eventually(lambda: self.pending() == wanted, f"each node says that {text} is pending")

    def test_setting_is_reloaded_and_stays_data(self):
        starts = self.starts()
        text = "it's \\ $(x) `y` # = %m '; port = 1"
        self.set_keys("settings.work_mem=8MB", f"settings.app.note={text}")
        self.assertEqual("8MB", self.everywhere("SHOW work_mem"))
        self.assertEqual(text, self.everywhere("SHOW app.note"))
        self.set_keys("settings.work_mem=")
        self.assertEqual("4MB", self.everywhere("SHOW work_mem"))
        self.assertEqual(set(), self.restarted(starts))

    def test_wrong_settings_and_rules_are_refused_by_the_server_before_any_change(self):
        revision = self.history()["revision"]
        for keys, cause in (
            ("settings { work_mem 8mb }", 'invalid value for parameter "work_mem": "8mb"'),
            ("settings { max_conections 50 }", 'unrecognized configuration parameter "max_conections"'),
            ("settings { max_connections 2 }", "must be less than max_connections"),
            ("settings { shared_preload_libraries pg_stat_statement }", "pg_stat_statement"),
            (
                "settings {\n shared_preload_libraries pg_stat_statements\n pg_stat_statements.mx 1\n}",
                "pg_stat_statements.mx",
            ),
            ("settings { shared_buffers 7TB }", "MB of memory"),
            ("settings { wal_level minimal }", "wal_level"),
            ("settings { Synchronous_Standby_Names x }", "koi manages Synchronous_Standby_Names"),
            ("settings { include /etc/passwd }", "koi manages include"),
            ('file pg_hba.conf { text "host all all 10.0.0.0/8 scram\\n" }', "host all all 10.0.0.0/8 scram"),
        ):
            with self.subTest(keys):
                lines = self.apply(self.definition(keys), code=1)["message"].splitlines()
                self.assertIn(cause, "\n".join(lines))
                self.assertEqual([], [line for line in lines if "a, a" in line])
        self.assertEqual(revision, self.history()["revision"])

    def test_rules_of_the_service_replace_the_default(self):
        self.site.psql(self.primary, "CREATE ROLE other LOGIN PASSWORD 'app-secret'")
        other = APPLICATION.replace("user=app", "user=other")
        rules = "# ours\\r\\nhost app app \\\\\\r\\n  10.9.0.0/24 scram-sha-256\\r\\nlocal all all reject"
        self.apply(self.definition(f'file pg_hba.conf {{ text "{rules}" }}'))
        self.site.connect().close()
        with self.assertRaisesRegex(DatabaseError, "no pg_hba.conf entry"):
            Connection(other, 10, self.site.network.machine("client"))
        self.apply(self.definition())
        Connection(other, 10, self.site.network.machine("client")).close()

    def test_limit_is_raised_and_lowered_with_one_promotion_each(self):
        for limit, moves in (("150", True), ("60", False)):
            primary, promotions = self.await_replicating(), self.promotions()
            words = f"koi service set postgresql settings.max_connections={limit} --cluster"
            said = self.site.execute(primary, *words.split())
            self.assertIn("restart pending: max_connections; run `koi restart postgresql`", said)
            self.await_pending("max_connections")
            self.assertIn("restart pending: max_connections", self.problems())
            self.change("restart", "postgresql", "--yes")
            self.assertEqual(limit, self.everywhere("SHOW max_connections"))
            self.assertEqual(promotions + 1, self.promotions())
            self.assertEqual(moves, primary != self.await_replicating())
            self.await_pending(None)
        self.set_keys("settings.max_connections=")
        self.change("restart", "postgresql")

    def test_alter_system_is_named(self):
        self.set_keys("settings.work_mem=8MB")
        node = self.standbys[0]
        self.site.psql(node, "ALTER SYSTEM SET work_mem = '9MB'", "SELECT pg_reload_conf()")
        self.await_problem(f"ALTER SYSTEM on {node} overrides the service's settings: work_mem")
        self.await_problem(f"other settings than the master {self.primary}: work_mem")
        self.site.psql(node, "ALTER SYSTEM RESET work_mem")
        self.change("reload", "postgresql")
        self.await_no_problem("work_mem")

    def test_replaced_program_is_a_pending_restart(self):
        copy = self.site.folder / "programs" / self.site.version
        shutil.copytree(server_programs(), copy / "bin")
        (copy / "lib").symlink_to(server_programs().parent / "lib")
        program = copy / "bin/postgres"
        self.set_keys(f"postgres={program}", f"data=/var/lib/postgresql/{self.site.version}/main")
        shutil.copy(program, copy / "new")
        (copy / "new").replace(program)
        self.await_pending("its program was replaced")
        self.change("restart", "postgresql")
        self.await_pending(None)
