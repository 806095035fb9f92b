"""Two major versions of PostgreSQL on one node, with the template's scripts and no daemon."""

import os
import re
import subprocess
import sys
import unittest
from datetime import UTC, datetime
from pathlib import Path

from harness import conda
from harness.machines import ROOT, demo
from postgresql_scripts import PATIENCE, PROGRAMS, ScriptsCase

NEW = 17


@unittest.skipIf(conda.MISSING, str(conda.MISSING))
class VersionsTest(ScriptsCase):
    def setUp(self) -> None:
        super().setUp()
        a = self.a
        a.folder = a.root / "scratch"  # pg_upgrade needs a plain path
        a.data, a.state = a.folder / "data", a.folder / "data.koi"
        self.old, self.program = PROGRAMS.parent.name, conda.cached_postgresql(NEW)

    def upgrade(self, task: str, code: int = 0) -> str:
        variables = {
            "KOI_UPGRADE_TO": NEW,
            "KOI_UPGRADE_PROGRAM": self.program,
            "KOI_UPGRADE_MASTER": self.a.name,
            "KOI_UPGRADE_LINK": 1,
        }
        return str(self.a.run("./upgrade", code=code, KOI_UPGRADE=task, **variables))

    def use_backups(self) -> None:
        a = self.a
        command = [sys.executable, "-m", "harness.debian_13", "pgbackrest"]
        program = Path(subprocess.check_output(command, cwd=ROOT / "test", text=True).splitlines()[-1])
        a.run("mkdir", a.folder / "repository")
        (a.service / "pgbackrest.conf").write_text(
            f"[global]\nrepo1-path={a.folder}/repository\nlock-path={a.folder}/lock\n"
            "repo1-bundle=y\nrepo1-retention-full=1\ncompress-type=lz4\nlog-level-file=off\n"
        )
        path = f"{program.parents[2] / 'programs'}:{os.environ['PATH']}"
        a.variables.update(STANZA="main", KOI_FEATURE_LEVEL=5, KOI_RESTORE_ID=1, PATH=path)

    def archive(self) -> None:
        segment = self.a.sql("SELECT pg_walfile_name(pg_switch_wal() - 1)")

        def is_archived() -> bool:
            self.a.status(self.a)
            return bool((self.a.data / f"pg_wal/archive_status/{segment}.done").exists())

        demo.await_that(is_archived, PATIENCE, f"{segment} is archived", 0.5)

    def copy(self, to: str, code: int = 0, **variables: str) -> str:
        return str(self.a.run("./copy", code=code, KOI_COPY="create", KOI_RESTORE_TO=to, **variables))

    def version_and_row(self, to: str, **variables: str) -> str:
        (connect,) = re.findall("KOI_CONNECT (.*)", self.copy(to, 0, **variables))
        query = "SELECT current_setting('server_version_num')::int / 10000, id FROM t"
        answer = str(self.a.run(PROGRAMS / "psql", "-XAtq", connect, "-c", query))
        self.a.run("./copy", KOI_COPY="remove")
        return answer.strip()

    def test_a_copy_reaches_across_an_upgrade(self) -> None:
        a = self.a
        self.use_backups()
        self.form()
        self.archive()
        a.run("./backup")
        a.sql("UPDATE t SET id = 2; SELECT pg_sleep(1)")  # a period begins a second after its backup
        before = datetime.now(UTC).isoformat()
        a.sql("UPDATE t SET id = 3")
        self.archive()
        self.upgrade("prepare")
        a.demote("stop")
        self.upgrade("convert")
        a.data, a.state = a.folder / f"data-{NEW}", a.folder / f"data-{NEW}.koi"
        # The earlier version does not know this setting.
        a.variables.update(POSTGRES=self.program, KOI_SETTINGS="transaction_timeout=1h")
        a.run("./start")
        a.promote(2)
        a.sql("UPDATE t SET id = 4")
        between = datetime.now(UTC).isoformat()
        a.status(a)
        self.upgrade("finish")
        a.run("./backup")

        listed = a.run("./list-backups")
        self.assertEqual([self.old, ""], re.findall(r"KOI_PERIOD \d+ \d+ ?(.*)", listed))
        label = re.findall(r"KOI_BACKUP_SET (\S+)", listed)[0]
        self.assertEqual(f"{self.old}|2", self.version_and_row(before))
        self.assertIn(f"--to latest --backup {label}", self.copy(between, 1))
        self.assertEqual(f"{self.old}|3", self.version_and_row("latest", KOI_RESTORE_BACKUP=label))
        self.assertEqual(f"{NEW}|4", self.version_and_row("latest"))
        said = a.run("./restore", code=1, KOI_RESTORE="check", KOI_RESTORE_TO=before)
        self.assertRegex(said, f"is of PostgreSQL {self.old}.*\n`koi replica copy`")

        # Another cluster of the earlier version may restore it, unless it would write to the stanza.
        self.b.variables.update(a.variables, POSTGRES=PROGRAMS / "postgres", KOI_SETTINGS="")
        self.b.run("./restore", code=1, KOI_RESTORE="check", KOI_RESTORE_TO=before)
        self.b.run("./restore", KOI_RESTORE="prepare", KOI_RESTORE_TO=before, REHEARSAL="true")

        for bundle in a.folder.glob(f"repository/backup/main/{label}/bundle/*"):
            bundle.write_bytes(b"damaged")
        log = a.state / "failed/pgbackrest-restore.log"
        self.assertIn(str(log), self.copy(before, 1))
        self.assertIn("ERROR: [", log.read_text())

        a.run("./backup", KOI_BACKUP_FULL=1)
        self.assertNotIn(label, a.run("./list-backups"))

    def test_a_failed_rehearsal_keeps_its_first_error_and_its_log(self) -> None:
        self.form()
        columns = "".join(f", 1 AS c{number}" for number in range(40))
        self.a.sql(f"CREATE VIEW monitoring AS SELECT buffers_backend{columns} FROM pg_stat_bgwriter")
        said = self.upgrade("check", 1)
        self.assertRegex(said, "pg_upgrade fails: column .*buffers_backend.* does not exist")
        log = self.a.state / "failed/pg_upgrade.log"
        self.assertIn(str(log), said)
        self.assertIn('CREATE VIEW "public"."monitoring"', log.read_text())
        self.assertFalse((self.a.state / "rehearsal").exists())

    def test_programs_that_were_replaced_in_place_are_critical_until_they_are_back(self) -> None:
        a = self.a
        link = a.folder / "bin"
        link.symlink_to(PROGRAMS)
        a.variables["POSTGRES"] = link / "postgres"
        self.form()
        link.unlink()
        link.symlink_to(self.program.parent)
        advice = f"install version {self.old} there again"
        a.await_checked(a, f"POSTGRESQL_PROGRAM_MISMATCH critical.*\nKOI_ADVICE {advice}")
        self.assertIn(advice, self.upgrade("describe", 1))
        a.run("./stop")
        self.assertIn(advice, a.run("./start", code=1))
        link.unlink()
        link.symlink_to(PROGRAMS)
        a.run("./start")
        link.unlink()
        link.symlink_to(self.program.parent)
        # A failover chooses by the first status without a master.
        self.assertIn("POSTGRESQL_PROGRAM_MISMATCH", a.run("./status", code=91))
        link.unlink()
        link.symlink_to(PROGRAMS)
        a.promote(2)
        a.await_no_problem(a)
        self.assertIn(f"KOI_UPGRADE conversion {self.old}", self.upgrade("describe"))
