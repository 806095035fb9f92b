"""The list of backups, and the targets of a restore."""

import json
import time
from datetime import datetime
from typing import Any

from slow_replica_backups import BackupCase


class RestoresCase(BackupCase):
    def tearDown(self) -> None:
        """Each test says which tables must be there."""

    def write(self, statement: str) -> str:
        return str(self.site.psql(self.primary, statement))

    def tables(self, name: str, port: int = 5432) -> set[str]:
        query = "SELECT tablename FROM pg_tables WHERE tablename LIKE 't\\_%'"
        return set(self.site.psql(name, f"\\connect - - - {port}", query).split())

    def archive(self) -> None:
        self.write("SELECT pg_logical_emit_message(true, 'test', '')")
        segment = self.write("SELECT pg_walfile_name(pg_switch_wal() - 1)")
        done = self.site.data(self.primary) / f"pg_wal/archive_status/{segment}.done"
        self.eventually(done.exists, "the segment is archived", 90)

    def listed(self, *words: str) -> dict[str, Any]:
        return {each["name"]: each for each in self.operate("backups", *words)["repositories"]}

    def copy(self, node: str, *words: str, code: int = 0) -> Any:
        done = self.site[node].run("koi", "replica", "copy", *words, "-o", "json", seconds=300)
        self.assertEqual(code, done.returncode, done.stdout)
        return json.loads(done.stdout)

    def restore(self, *words: str) -> set[str]:
        self.operate("restore", *words, "--yes")
        self.primary = self.await_replicating()
        (tables,) = {frozenset(self.tables(name)) for name in self.names}
        return set(tables)


class TargetsTest(RestoresCase):
    def test_group_returns_to_a_point_a_position_and_a_backup(self) -> None:
        (first,) = self.listed()["repo1"]["backups"]
        self.write("CREATE TABLE t_early ()")
        self.write("SELECT pg_create_restore_point('it''s early')")
        self.write("CREATE TABLE t_saved ()")
        self.operate("backup")
        second = self.listed()["repo1"]["backups"][-1]
        self.write("CREATE TABLE t_kept ()")
        position = self.write("SELECT pg_current_wal_insert_lsn()")
        self.write("CREATE TABLE t_late ()")

        starts = self.starts()
        for words, cause in (
            (("--backup", "typo"), "there is no backup 'typo'"),
            (("--to-position", "12"), "expected a position"),
            (("--to-position", "0/1"), f"The earliest possible position is {first['position']}"),
            (("--to-point", "it's early"), "name an earlier one with --backup"),
        ):
            self.assertIn(cause, self.operate("restore", *words, "--yes", code=1)["message"])
        self.assertEqual(set(), self.restarted(starts))

        self.assertEqual({"t_early", "t_saved", "t_kept"}, self.restore("--to-position", position))
        self.assertEqual({"t_early"}, self.restore("--to-point", "it's early", "--backup", first["label"]))
        self.assertEqual({"t_early", "t_saved"}, self.restore("--backup", second["label"]))
        self.site.await_writes()


class FullBackupTest(RestoresCase):
    def test_full_backup_does_not_build_on_a_damaged_one(self) -> None:
        for bundle in self.repository.glob("backup/main/*F/bundle/*"):
            bundle.write_bytes(bytes(bundle.stat().st_size))
        self.operate("backup")
        self.copy(self.primary, "--to", "latest", code=1)
        self.operate("backup", "--full")
        self.assertEqual("full", self.listed()["repo1"]["backups"][-1]["type"])
        self.copy(self.primary, "--to", "latest")
        self.copy(self.primary, "--remove")


class ListTest(RestoresCase):
    def test_a_gap_in_the_archive_divides_the_period(self) -> None:
        self.switch_wal(self.primary, 3)
        segment = self.previous_segment()
        time.sleep(2)  # the repository's times are whole seconds
        self.operate("backup")
        repository = self.listed()["repo1"]
        self.assertEqual(self.backups(), [each["label"] for each in repository["backups"]])
        (whole,) = repository["periods"]
        begin = datetime.fromisoformat(whole["from"]) - datetime.fromisoformat(
            repository["backups"][0]["ended"]
        )
        self.assertEqual(1, begin.total_seconds())
        self.operate("restore", "--to", whole["from"], "--dry-run")
        self.assertRegex(
            self.site["a"].koi("replica", "backups").stdout,
            r"sees them:\n\nrepo1 can restore from 2\S+ \S+ to 2.*\nBACKUP +TYPE .*\n\S+F +full .* \d+ MB",
        )
        self.hide_segment(segment)
        before, after = self.listed()["repo1"]["periods"]
        self.assertEqual(whole["from"], before["from"])
        self.assertLess(before["to"], after["from"])

    def test_list_needs_no_master_no_quorum_and_no_end_of_a_roll_out(self) -> None:
        labels = self.backups()

        def assert_listed() -> None:
            self.assertEqual(labels, [each["label"] for each in self.listed()["repo1"]["backups"]])

        self.change("restart", "postgresql", "--settle", "10m", "--no-wait", "--yes")
        assert_listed()
        self.assertTrue(self.is_rolling())
        self.obeyed(self.site["a"], "cancel")
        self.await_replicating()

        service = next(self.site["a"].conf.parent.glob("services/*-postgresql"))
        script = service / "list-backups"
        script.chmod(0o644)
        self.assertNotEqual("a", self.operate("backups")["node"])
        self.assertIn("has no script", self.operate("backups", "--node", "a", code=1)["message"])
        script.chmod(0o755)

        for name in ("b", "c"):
            self.site.power_off(name)
        self.eventually(lambda: "NO QUORUM" in self.site["a"].koi("status").stdout, "the quorum is lost")
        assert_listed()
