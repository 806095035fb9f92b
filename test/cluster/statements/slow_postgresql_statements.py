"""Tries the table of PostgreSQL's statements, functions and programs."""

import contextlib
import shutil
import unittest

from postgresql_scenarios import SCENARIOS
from postgresql_scripts import PROGRAMS, BusyCase
from postgresql_statements import FAMILIES, UNTRIED
from replica_case import ADDRESS, database
from statement_case import StatementScenarios

from harness.machines import demo
from harness.postgresql_site import PostgresqlSite, missing_for_postgresql
from harness.statement_table import table_faults

# A function that changes anything is volatile. Those for administrators alone have a list of rights.
FUNCTIONS = """
SELECT DISTINCT proname FROM pg_proc WHERE (provolatile = 'v' OR proacl IS NOT NULL)
  AND prorettype::regtype::text !~ 'trigger|handler|internal'
"""


class TableTest(BusyCase):
    def test_table_has_all_that_the_server_lists(self):
        self.form_with("")
        lines = self.a.sql(r"\help *").splitlines()
        commands = [line.removeprefix("Command:") for line in lines if line.startswith("Command:")]
        functions = [
            next((f"{family}*" for family in FAMILIES if name.startswith(family)), name)
            for name in self.a.sql(FUNCTIONS).split()
        ]
        programs = [file.name for file in PROGRAMS.iterdir() if b" (PostgreSQL) " in file.read_bytes()]
        self.assertTrue(len(commands) > 180 and len(functions) > 140 and len(programs) > 20)
        self.assertEqual([], table_faults([*UNTRIED, *SCENARIOS], commands + functions + programs))


class ScenarioTest(StatementScenarios, unittest.TestCase):
    table = SCENARIOS
    has_backups = True

    def new_site(self):
        if reason := missing_for_postgresql() if shutil.which("pgbackrest") else "missing: pgbackrest":
            self.skipTest(reason)
        return PostgresqlSite("abc", witnesses="c")

    def definition(self):
        repository = self.site.folder / "repository"
        repository.mkdir()
        shutil.chown(repository, "postgres")
        (self.site.folder / "pgbackrest.conf").write_text(
            f"[global]\nrepo1-path={repository}\nrepo1-bundle=y\nrepo1-retention-full=2\ncompress-type=lz4\n"
            "log-level-file=off\nlock-path=/var/lib/postgresql/lock\n"
        )
        copies_slots = int(self.site.version) >= 17
        level = "" if copies_slots else "wal_level logical"
        return ADDRESS + database(
            "stanza main",
            "secret pgbackrest.conf { }",
            "probe_interval 5s",
            f"logical_slots {str(copies_slots).lower()}",
            f"settings {{ max_prepared_transactions 2  wal_keep_size 128MB  {level} }}",
        )

    def execute(self, node, statement):
        return self.site.psql(node, statement)

    def shell(self, node, script):
        """Runs it as postgres, in a folder of that machine."""
        cluster = f"postgresql/{self.site.version}/main"
        setup = (
            f"export BIN={PROGRAMS} PATH={PROGRAMS}:$PATH PGDATA=/var/lib/{cluster} CONFIG=/etc/{cluster}\n"
            "export HOME=/var/lib/postgresql; mkdir -p ~/work; cd ~/work\n"
        )
        return self.site.execute(node, "runuser", "-u", "postgres", "--", "sh", "-ec", setup + script)

    def state(self, node):
        return self.site.data(node).with_suffix(".koi")

    def make_checks_due(self):
        for node in self.site.data_nodes:
            for name in ("objects", "standby", "archive", "machine", "configuration"):
                self.site[node].remove_timers(f"{name}.since")

    def await_check(self, node):
        """A check that cannot run is a problem from its second attempt on."""
        results = [self.state(node) / name for name in ("facts", "machine.found")]
        results += [self.state(self.master) / "objects.found", self.state(self.standby) / "standby.found"]
        for _ in range(2):
            for file in results:
                file.unlink(missing_ok=True)
            self.make_checks_due()
            self.eventually(lambda: all(file.exists() for file in results), "the driver has checked")

    def drop_slot_of_standby(self, node):
        def is_dropped():
            with contextlib.suppress(demo.Failure):  # The standby has connected again in between.
                return self.execute(
                    node,
                    "SELECT pg_terminate_backend(active_pid, 5000), pg_drop_replication_slot(slot_name)"
                    f" FROM pg_replication_slots WHERE slot_name = 'koi_{self.standby}'",
                )

        self.eventually(is_dropped, "the slot is dropped", 0.05)
