"""Several repositories of pgBackRest."""

import re
import shutil
import unittest

from postgresql_scripts import Replica, ScriptsCase

from harness.machines import demo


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
