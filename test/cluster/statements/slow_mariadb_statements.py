"""Tries the table of MariaDB's statements and tools."""

import shutil
import time
import unittest

from mariadb_scripts import SERVER, ScriptsCase
from mariadb_statements import EXPRESSIONS, TABLE
from statement_case import StatementScenarios

from harness.mariadb_site import MariadbSite, definition, missing_for_mariadb
from harness.statement_table import entries_of, table_faults


class TableTest(ScriptsCase):
    def test_table_has_every_topic_and_tool(self):
        with self.a.start_by_hand() as session:
            topics = session.query(
                "SELECT c.name, t.name FROM mysql.help_topic t JOIN mysql.help_category c"
                " USING (help_category_id)"
            )
        self.assertGreater(len(topics), 700)
        whole = entries_of([EXPRESSIONS])
        listed = [category if category.lower() in whole else topic for category, topic in topics]
        listed = [name.replace("\\", "").replace(",", "") for name in listed]
        tools = [file.name for file in SERVER.parents[1].glob("bin/mariadb-*")]
        self.maxDiff = None
        self.assertEqual([], table_faults(TABLE, listed + tools))


class ScenarioTest(StatementScenarios, unittest.TestCase):
    table = TABLE
    has_backups = True

    def new_site(self):
        if reason := missing_for_mariadb():
            self.skipTest(reason)
        return MariadbSite("abc", witnesses="c")

    def definition(self):
        (folder := self.site.folder / "backups").mkdir()
        shutil.chown(folder, "mysql")
        return definition(f"backup_folder {folder}", "probe_interval 10s")

    def execute(self, node, statement):
        return self.site.sql(node, *statement.split("; "))

    def await_check(self, node):
        state, since = self.site.data(node) / ".koi", time.time()
        for file in state.glob("*.found"):
            self.site[node].remove_timers(f"{file.stem}.since")
        self.eventually(lambda: (state / "login.found").stat().st_mtime > since, "the driver has checked")
        time.sleep(3)  # The next status carries the result to the leader.

    def assert_replicas_agree(self):
        self.site.await_equal_checksums()
