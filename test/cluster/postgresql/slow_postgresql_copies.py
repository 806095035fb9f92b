"""`koi replica copy --definition` beside a real primary, with each kind of target and no daemon."""

import json
import re
import shutil
import subprocess
import unittest
from typing import Any

from harness.machines import ROOT, demo
from postgresql_scripts import PATIENCE, PROGRAMS, ScriptsCase


@unittest.skipIf(shutil.which("pgbackrest") is None, "missing: pgbackrest")
class CopyTest(ScriptsCase):
    def setUp(self) -> None:
        super().setUp()
        a = self.a
        self.scratch = a.root / "scratch"
        a.folder, a.data, a.state = self.scratch, self.scratch / "data", self.scratch / "data.koi"
        a.run("mkdir", self.scratch / "repository", self.scratch / "space")
        (a.service / "pgbackrest.conf").write_text(
            f"[global]\nrepo1-path={self.scratch}/repository\nlock-path={self.scratch}/lock\n"
            "repo1-bundle=y\nrepo1-retention-full=9\ncompress-type=lz4\nlog-level-file=off\n"
        )
        (a.service / "cluster.conf").write_text(
            f"service postgresql {{\n  template postgresql\n  stanza main\n  port {a.port}\n"
            f"  data {a.data}\n  socket_dir {self.scratch}\n  postgres {PROGRAMS}/postgres\n"
            "  secret pgbackrest.conf { }\n}\n"
        )
        a.variables.update(STANZA="main", KOI_FEATURE_LEVEL=4)
        self.form()
        self.archive()

    def archive(self) -> None:
        self.a.sql("SELECT pg_logical_emit_message(true, 'test', '')")
        segment = self.a.sql("SELECT pg_walfile_name(pg_switch_wal() - 1)")

        def is_archived() -> bool:
            self.a.status(self.a)
            return bool((self.a.data / f"pg_wal/archive_status/{segment}.done").exists())

        demo.await_that(is_archived, PATIENCE, f"{segment} is archived", 0.5)

    def copy(self, *words: str, code: int = 0) -> Any:
        command = [ROOT / "bin/koi", "replica", "copy", "--definition", self.a.service / "cluster.conf"]
        environment = {"PATH": "/usr/sbin:/usr/bin:/sbin:/bin", "KOI_DEMO": str(self.a.root)}
        done = subprocess.run(
            [*command, *words, "-o", "json"], env=environment, capture_output=True, text=True, check=False
        )
        self.assertEqual(code, done.returncode, done.stdout + done.stderr)
        return json.loads(done.stdout)

    def ask(self, made: Any, statement: str) -> str:
        return str(self.a.run(PROGRAMS / "psql", "-XAtq", made["connect"], "-c", statement)).strip()

    def test_the_first_field_of_a_drills_query_decides(self) -> None:
        self.a.run("./backup")
        drill = {"KOI_COPY": "verify", "KOI_RESTORE_TO": "latest", "KOI_RESTORE_ID": "1"}
        said = self.a.run("./copy", code=1, KOI_DRILL_QUERY="SELECT 0.00, 7", **drill)
        self.assertIn("drill_query returns 0.00 in", said)
        self.a.run("./copy", KOI_DRILL_QUERY="SELECT count(*), 0 FROM t", **drill)

    def test_each_target_has_its_rows_and_the_copy_affects_nothing(self) -> None:
        a, rows = self.a, "SELECT string_agg(id::text, ' ' ORDER BY id) FROM t"
        a.sql(f"CREATE TABLESPACE space LOCATION '{self.scratch}/space'")
        a.sql("ALTER TABLE t SET TABLESPACE space")
        a.sql("CREATE SUBSCRIPTION feed CONNECTION 'host=/none' PUBLICATION p WITH (connect = false)")
        a.run("./backup")
        (label,) = re.findall(r"KOI_BACKUP_SET (\S+) full .*\nKOI_PERIOD \d+ \d+\n", a.run("./list-backups"))
        a.sql("INSERT INTO t VALUES (2)")
        a.sql("SELECT pg_create_restore_point('it''s 2')")
        a.sql("INSERT INTO t VALUES (3)")
        position = a.sql("BEGIN; INSERT INTO t VALUES (4); SELECT pg_current_wal_insert_lsn(); COMMIT")
        self.archive()
        a.sql("ALTER SYSTEM SET archive_timeout = 0")
        a.sql("SELECT pg_reload_conf()")
        repository = {path: path.stat().st_mtime_ns for path in (self.scratch / "repository").rglob("*")}

        self.assertIn("no restore point typo", self.copy("--to-point", "typo", code=1)["message"])
        self.assertFalse((a.state / "copy").exists())
        for words, expected in (
            (("--backup", label), "1"),
            (("--to-point", "it's 2", "--folder", str(self.scratch)), "1 2"),
        ):
            self.assertEqual(expected, self.ask(self.copy(*words), rows))
            self.copy("--remove")
        self.assertEqual([], list(self.scratch.glob("koi-copy-*")))

        made = self.copy("--to-position", position)
        self.assertEqual("1 2 3", self.ask(made, rows))
        self.assertIn("has a restored copy", a.status(a))
        self.assertEqual("f|", self.ask(made, "SELECT subenabled, subslotname FROM pg_subscription"))
        for statement in (
            "ALTER SYSTEM SET archive_mode = on",
            "ALTER SUBSCRIPTION feed SET (slot_name = feed)",
            "ALTER SUBSCRIPTION feed ENABLE",
            "DELETE FROM t",
        ):
            self.ask(made, statement)
        a.run(PROGRAMS / "pg_ctl", "restart", "-D", a.state / "copy/data", "-l", self.scratch / "log")
        self.ask(made, "SELECT pg_switch_wal(); CHECKPOINT")
        self.assertEqual(
            "off|", self.ask(made, "SELECT current_setting('archive_mode'), pid FROM pg_stat_subscription")
        )
        self.assertIn("Removed", self.copy("--remove")["message"])
        self.assertEqual("1 2 3 4", a.rows())
        self.assertEqual(
            repository, {path: path.stat().st_mtime_ns for path in (self.scratch / "repository").rglob("*")}
        )
