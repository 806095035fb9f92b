"""Several repositories of pgBackRest."""

import re
import shutil
import unittest
from pathlib import Path

from postgresql_scripts import Replica, ScriptsCase
from slow_replica_restores import RestoresCase

from harness.machines import demo


class SeveralRepositoriesTest(RestoresCase):
    def with_second(self, folder: Path) -> str:
        lines = f"repo2-path={folder}\\nrepo2-bundle=y\\nrepo2-retention-full=1\\nrepo1-bundle"
        return str(self.definition()).replace("repo1-bundle", lines)

    def test_each_gets_backups_and_either_serves_a_restore_or_a_clone(self) -> None:
        second = self.site.folder / "second"
        self.eventually(lambda: self.view()["verdict"] == "OK", "all is well")
        self.eventually(lambda: self.group()["replication"].get("lastBackupMillis"), "the first backup", 180)
        self.assertIn("repo2: its path", self.apply(self.with_second(second), "--yes", code=1)["message"])
        second.mkdir()
        shutil.chown(second, "postgres")
        self.apply(self.with_second(second), "--yes")
        self.primary = self.await_replicating()
        (scheduled,) = self.eventually(lambda: self.listed()["repo2"]["backups"], "repo2 gets a backup", 180)
        self.eventually(lambda: self.group()["replication"].get("lastBackupMillis"), "status has it", 120)
        self.operate("backup")
        listed = self.listed()
        full, ordered = listed["repo2"]["backups"]
        self.assertEqual((scheduled, "full", "incr"), (full, full["type"], ordered["type"]))
        self.assertEqual([1, 1], [len(each["periods"]) for each in listed.values()])
        self.write("CREATE TABLE t_kept ()")
        moment = self.write("SELECT clock_timestamp()")
        self.write("CREATE TABLE t_undone ()")
        self.archive()

        node = next(name for name in self.names if name != self.primary)
        for bundle in self.repository.glob(f"backup/main/{self.backups()[-1]}/bundle/*"):
            bundle.write_bytes(b"damaged")
        said = self.copy(node, "--to", moment)["message"]
        self.assertRegex(said, "repo1: Cannot restore the backup .*\nrepo2: It starts from")
        self.assertEqual({"t_kept"}, self.tables(node, 15432))
        self.copy(node, "--remove")

        self.repository.chmod(0o000)
        self.addCleanup(self.repository.chmod, 0o755)
        listed = self.listed()
        self.assertIn("Permission denied", listed["repo1"]["problem"])
        self.assertEqual([full, ordered], listed["repo2"]["backups"])
        for name in self.names:
            self.await_problem(f"fails on {name}: repo1: ", 120)
        changed = self.with_second(second).replace("retention-full=9", "retention-full=8")
        self.assertIn("repo1: ", str(self.apply(changed, "--dry-run")["warnings"]))
        since = len(self.site[node].said())
        self.operate("reinit", node, "--yes")
        self.assertIn(f"restoring the backup {ordered['label']}", self.site[node].said()[since:])
        self.operate("restore", "--to", moment, "--yes")
        self.assertEqual([{"t_kept"}] * 3, [self.tables(name) for name in self.names])


@unittest.skipIf(shutil.which("pgbackrest") is None, "missing: pgbackrest")
class RepositoryScriptsTest(ScriptsCase):
    def setUp(self) -> None:
        super().setUp()
        scratch = self.a.root / "scratch"
        self.first, self.second = scratch / "first", scratch / "second"
        self.a.run("mkdir", self.first, self.second)
        lines = ["[global]", f"lock-path={scratch}/lock", "compress-type=lz4", "log-level-file=off"]
        for key, folder in enumerate((self.first, self.second), 1):
            lines += [f"repo{key}-path={folder}", f"repo{key}-bundle=y", f"repo{key}-retention-full=1"]
        (self.a.service / "pgbackrest.conf").write_text("\n".join(lines) + "\n")
        for replica in (self.a, self.b):
            replica.variables.update(STANZA="main", KOI_FEATURE_LEVEL=4)
        self.form()
        self.await_archiving(self.a)
        self.a.run("./backup")

    def await_archiving(self, primary: Replica) -> None:
        """The server holds a new timeline back until `status` has run."""

        def archives() -> bool:
            primary.status(primary)
            return not (primary.state / "unshared").exists()

        demo.await_that(archives, 120, "it archives", 0.3)

    def labels(self) -> list[list[str]]:
        parts = self.a.run("./list-backups").split("KOI_REPOSITORY")[1:]
        return [re.findall(r"KOI_BACKUP_SET (\S+)", part) for part in parts]

    def test_backups_expire_in_each_and_a_failure_is_repeated_only_where_it_was(self) -> None:
        a, before = self.a, self.labels()
        oldest = min(self.second.glob("archive/main/*/*/*.lz4"))
        a.run("./backup", FULL_BACKUP_DAYS=0)
        (first,), (second,) = self.labels()
        self.assertEqual(
            (False, False, False), ([first] == before[0], [second] == before[1], oldest.exists())
        )

        (self.first / "backup/main").chmod(0o555)
        for _ in range(2):
            self.assertIn("repo1: ", a.run("./backup", code=1))
            self.assertEqual([1, 2], [len(each) for each in self.labels()])
        (self.first / "backup/main").chmod(0o755)
        a.run("./backup")
        self.assertEqual([2, 2], [len(each) for each in self.labels()])

    def test_a_plan_says_that_another_stanza_leaves_the_backups_behind(self) -> None:
        a = self.a
        self.assertNotIn("KOI_CAUTION", a.run("./validate", KOI_CHANGED="MAX_LAG"))
        said = a.run("./validate", KOI_CHANGED="STANZA", STANZA="mian")
        self.assertIn("KOI_CAUTION gets another stanza", said)

    def test_new_database_claims_no_empty_repository_while_another_has_the_real_one(self) -> None:
        a, b = self.a, self.b
        a.run("./stop")
        shutil.rmtree(self.first / "archive")
        shutil.rmtree(self.first / "backup")
        b.run("./validate")
        b.run("./start")
        b.promote(1)
        text = "The stanza main (repo2) holds the backups of another database"
        demo.await_that(lambda: text in b.status(b), 120, "status names the database", 0.3)
        self.assertEqual([], list(self.first.iterdir()))
        for stage in ("prepare", "install"):
            b.run("./restore", KOI_RESTORE=stage, KOI_RESTORE_TO="latest", KOI_RESTORE_ID=b.port)
        b.promote(2)
        self.await_archiving(b)
        b.run("./backup", KOI_ORDERED=1)
        self.assertEqual(("1", [1, 2]), (b.rows(), [len(each) for each in self.labels()]))
