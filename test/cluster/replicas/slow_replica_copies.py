"""A restored copy beside production."""

import re
import shutil
import subprocess
from pathlib import Path

from slow_replica_restores import RestoresCase

from harness.pgclient import server_programs


class CopyTest(RestoresCase):
    def test_copy_has_the_dropped_table_and_touches_neither_the_group_nor_the_repository(self) -> None:
        node = self.primary
        for name in self.names:
            self.site.execute(name, "install", "-d", "-o", "postgres", "/var/lib/postgresql/space")
        self.write("CREATE TABLESPACE space LOCATION '/var/lib/postgresql/space'")
        self.assertIn("could overwrite it", self.copy(node, "--to", "latest", code=1)["message"])
        self.await_problem("A tablespace is newer than the last backup", 150)
        self.operate("backup")
        self.await_no_problem("A tablespace is newer")
        self.write("CREATE TABLE t_dropped TABLESPACE space AS SELECT 7 AS id")
        self.write("CREATE TABLE t_stays TABLESPACE space AS SELECT 1 AS id")
        self.write("CREATE SUBSCRIPTION feed CONNECTION 'host=/none' PUBLICATION p WITH (connect = false)")
        self.write("ALTER SUBSCRIPTION feed ENABLE")
        moment = self.write("SELECT clock_timestamp()")
        self.write("DROP TABLE t_dropped; UPDATE t_stays SET id = 2; ALTER SUBSCRIPTION feed DISABLE")
        self.archive()

        def foreign_files() -> set[Path]:
            timeline = f"{self.promotions():08X}"
            return {path for path in self.repository.rglob("*") if not path.name.startswith(timeline)}

        starts, files = self.starts(), foreign_files()
        self.assertIn(
            "the service itself", self.copy(node, "--to", moment, "--port", "5432", code=1)["message"]
        )
        self.assertIn("It starts from the backup", self.copy(node, "--to", moment, "--dry-run")["message"])
        made = self.copy(node, "--to", moment)
        self.assertIn("port=15432", made["connect"])
        self.assertIn("There is a copy", self.copy(node, "--to", "latest", code=1)["message"])
        self.await_problem(f"{node} has a restored copy")

        def in_copy(*statements: str) -> str:
            command = re.findall("Connect with: runuser (.*)", made["message"])[0].split()
            options = [word for statement in statements for word in ("-c", statement)]
            return str(self.site.execute(node, "runuser", *command, "-XAtq", *options)).strip()

        def assert_isolated() -> None:
            query = (
                "SELECT current_setting('archive_mode'), subenabled, subslotname, pid FROM pg_subscription"
            )
            self.assertEqual("off|f||", in_copy(f"{query} JOIN pg_stat_subscription USING (subname)"))
            self.assertEqual("0", in_copy("SHOW max_logical_replication_workers"))

        self.assertEqual("7\n1", in_copy("TABLE t_dropped", "TABLE t_stays"))
        in_copy("UPDATE t_stays SET id = 3", "SELECT pg_switch_wal()", "CHECKPOINT")
        assert_isolated()
        data = in_copy("SHOW data_directory")
        pg_ctl = ("runuser", "-u", "postgres", "--", str(server_programs() / "pg_ctl"), "-D", data)
        self.site.execute(node, *pg_ctl, "stop")
        self.site.execute(node, *pg_ctl, "start", "-l", f"{data}/../server.log")
        assert_isolated()
        self.assertEqual(files, foreign_files())
        self.assertEqual((set(), "2"), (self.restarted(starts), self.everywhere("TABLE t_stays")))

        self.obeyed(self.site["a"], "promote", self.standbys[0])
        self.primary = self.await_replicating()
        self.assertEqual("3", in_copy("TABLE t_stays"))
        self.assertIn("Removed the copy", self.copy(node, "--remove")["message"])
        self.assertFalse((self.site.data(node).with_name("main.koi") / "copy").exists())
        self.assertIn("has no copy", self.copy(node, "--remove")["message"])
        self.await_no_problem("restored copy")
        self.assertEqual("2", self.everywhere("TABLE t_stays"))
        self.write(
            "ALTER SUBSCRIPTION feed SET (slot_name = NONE); DROP SUBSCRIPTION feed; DROP TABLE t_stays"
        )
        self.write("DROP TABLESPACE space")
        self.operate("backup")
        self.assert_no_row_lost()

    def test_replay_ends_before_a_tablespace_whose_folder_is_not_its_own(self) -> None:
        node, folder = self.primary, "/var/lib/postgresql/passing"
        for name in self.names:
            self.site.execute(name, "install", "-d", "-o", "postgres", folder)
        self.write("CREATE TABLE t_before ()")
        before = self.write("SELECT clock_timestamp()")
        self.write("CREATE TABLE t_between ()")
        self.write(f"CREATE TABLESPACE passing LOCATION '{folder}'")
        self.write("CREATE TABLE t_inside TABLESPACE passing AS SELECT 1 AS id")
        inside = self.write("SELECT clock_timestamp()")
        self.write("DROP TABLE t_inside")
        self.write("DROP TABLESPACE passing")
        self.archive()

        for target in (inside, "latest"):
            self.assertIn("outside the copy's folder", self.copy(node, "--to", target, code=1)["message"])
        self.assertEqual("", self.site.execute(node, "ls", folder))
        self.copy(node, "--to", before)
        self.assertEqual({"t_before"}, self.tables(node, 15432) & {"t_before", "t_between"})
        self.copy(node, "--remove")

        spare = self.site.folder / "no-node"
        spare.mkdir()
        shutil.chown(spare, "postgres")
        (spare / "cluster.conf").write_text(self.definition(f"data {spare}/unused/data"))
        words = ("--definition", str(spare / "cluster.conf"))
        self.copy(node, *words, "--to", inside, "--folder", str(spare), "--port", "6001")
        self.assertEqual("", self.site.execute(node, "ls", folder))
        self.assertEqual("1", self.site.psql(node, "\\connect - - - 6001", "TABLE t_inside"))
        self.copy(node, *words, "--remove")

        self.site.execute(node, "mkdir", f"{folder}/PG_{self.site.version}_of_another_server")
        refused = self.operate("restore", "--to", inside, "--yes", code=1)
        self.assertIn("overwrite the files there", refused["message"])
        self.operate("backup")
        self.assert_no_row_lost()

    def test_copy_from_a_definition_goes_into_a_folder_that_has_room(self) -> None:
        self.write("CREATE TABLE t_fetched ()")
        self.archive()
        node, folder = self.standbys[0], self.site.folder / "spare"
        folder.mkdir()
        shutil.chown(folder, "postgres")
        file = self.site.folder / "spare.conf"
        file.write_text(self.definition(f"data {folder}/unused/data"))
        words = ("--definition", str(file), "--to", "latest")

        small = ("sh", "-c", 'mount -t tmpfs -o size=200m none "$0" && exec "$@"', folder)
        command = self.site[node].command("koi", "replica", "copy", *words, "--folder", str(folder))
        refused = subprocess.run(
            ("unshare", "--mount", *small, *command), env=self.site[node].environment(), text=True,
            capture_output=True, check=False,
        )  # fmt: skip
        self.assertIn("must not get nearly full", refused.stderr)

        self.assertIn("no folder that", self.copy(node, *words, "--folder", "/none", code=1)["message"])
        missed = self.copy(node, *words[:2], "--to-position", "FF/0", "--folder", str(folder), code=1)
        self.assertIn("The archive ends before the position FF/0", missed["message"])
        self.assertEqual([], list(folder.glob("koi-copy-*")))
        self.copy(node, *words, "--folder", str(folder), "--port", "6000")
        self.assertIn("t_fetched", self.tables(node, 6000))
        self.assertEqual(1, len(list(folder.glob("koi-copy-*/data/PG_VERSION"))))
        self.copy(node, *words[:2], "--remove")
        self.assertEqual([], list(folder.glob("koi-copy-*")))
        self.assert_no_row_lost()
