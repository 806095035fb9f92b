"""`koi replica upgrade` for PostgreSQL, as the manual describes it."""

import os
import shutil
import subprocess
import time

from manual import blocks, run_block
from poolers import CONSOLE_PASSWORD, recent_pgbouncer, write_own_pooler
from slow_replica_backups import BackupCase
from upgrade_case import UpgradeCase

from harness import conda
from harness.pgbench import Pgbench
from harness.versions import HANDOVER_LEASE

PAGE = "postgresql/upgrades.md"
POOLER = "10.9.0.99"
TRANSACTION = "BEGIN;\nINSERT INTO orders VALUES (:client_id);\n\\sleep 20 ms\nCOMMIT;\n"


class PooledTest(UpgradeCase, BackupCase):
    times = HANDOVER_LEASE

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.use_recent_pgbackrest()

    def definition(self, *keys):
        secret = f'secret pooler.password {{ text "{CONSOLE_PASSWORD}" }}'
        return super().definition(f"poolers {POOLER}", secret, "pause_seconds 10", *keys)

    def start_clients(self):
        client = self.site.network.machine("client")
        pooler = (recent_pgbouncer(), "-q", "-u", "postgres", write_own_pooler(self.site.folder, {}))
        process = self.enterContext(subprocess.Popen(["ip", "netns", "exec", client, *pooler]))
        self.addCleanup(process.kill)
        with self.site.connect() as connection:
            connection.query("CREATE TABLE orders (client int)")
        self.await_no_problem("PgBouncer")
        login = f"host={POOLER} port=6432 user=app password=app-secret dbname=app"
        bench = Pgbench(login, client, 10, 10, TRANSACTION)
        self.addCleanup(bench.stop)
        return bench

    def test_15_to_17_and_18_with_no_failed_transaction(self):
        self.site.psql(self.primary, "CREATE EXTENSION pgcrypto", "ALTER SYSTEM SET work_mem = '7MB'")
        for name in self.names:
            with open(self.site[name].folder / "postgresql/etc/15/main/pg_hba.conf", "a") as rules:
                rules.write("host all all 10.77.0.0/16 reject\n")
        locales = (
            "SELECT string_agg(datname || encoding || datcollate, ' ' ORDER BY datname) FROM pg_database"
        )
        before = self.everywhere(locales)
        bench = self.start_clients()
        command = blocks(PAGE, "A major version")[2]
        for version, program in ((17, f" --program {conda.cached_postgresql(17)}"), (18, "")):
            conda.cached_postgresql(version)
            begun, backups = time.monotonic(), self.backups()
            words = command.strip().replace("18", str(version)) + program + " --yes"
            print(run_block(self, self.site[self.standbys[0]], words, seconds=1200))
            print("longest pause:", self.site.writer.longest_outage(begun))
            self.assertEqual(self.primary, self.await_replicating())
            self.assertEqual((version, None), (self.version(), bench.error))
            self.assertEqual("F", self.backups()[len(backups)][-1])
            self.assert_no_row_lost()
        self.assertEqual((before, "7MB"), (self.everywhere(locales), self.everywhere("SHOW work_mem")))
        self.assertEqual(
            "1", self.everywhere("SELECT count(*) FROM pg_hba_file_rules WHERE address = '10.77.0.0'")
        )
        self.assertEqual("/etc/postgresql/18/main/pg_hba.conf", self.everywhere("SHOW hba_file"))
        with self.site.connect() as connection:
            committed = bench.commits.total()
            self.assertLessEqual(committed, int(connection.query("SELECT count(*) FROM orders")[0][0]))
            self.assertEqual(
                [["1"]], connection.query("SELECT count(*) FROM pg_stats WHERE tablename = 'written'")
            )
        self.assertGreater(committed, 100)
        self.assertTrue(list(self.repository.glob("archive/main/18-*/*")))

        self.assertIn(
            "has replaced /var/lib/postgresql/1", self.apply(self.old_conf(), "--yes", code=1)["message"]
        )
        self.assertEqual("unchanged", self.operate("upgrade", "--to", "18")["state"])
        self.assertEqual({name: 2 * (name != self.primary) for name in self.names}, self.set_aside())

        drill = self.site[self.primary].run("koi", "drill", "--yes", "--ready", "5m", seconds=1200)
        self.assertEqual(0, drill.returncode, drill.stdout)
        proofs = {each["subject"]: each["state"] for each in self.group()["proofs"]}
        self.assertEqual({"failover": "proven", "backup": "proven"}, proofs)
        self.assertIsNone(bench.error)
        self.operate("prune", "--yes")
        self.assertEqual([], list(self.site.folder.glob("*/postgresql/lib/*/main.old-*")))

    def old_conf(self):
        return self.definition(f"postgres {conda.cached_postgresql(17)}", "data /var/lib/postgresql/17/main")


class OldBackrestTest(UpgradeCase, BackupCase):
    def test_one_that_koi_takes_for_recent_but_that_cannot_archive_is_refused(self):
        if int(subprocess.check_output(["pgbackrest", "version"], text=True).split(".")[1]) >= 52:
            self.skipTest("this pgBackRest supports PostgreSQL 17")
        message = self.operate(*self.upgrade_words(17), "--dry-run", code=1)["message"]
        self.assertIn("pgBackRest cannot archive for", message)

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        program = cls.site.folder / "programs/pgbackrest"
        program.parent.mkdir()
        real = shutil.which("pgbackrest")
        program.write_text(f'#!/bin/sh\n[ "$1" != version ] || exec echo pgBackRest 2.99\nexec {real} "$@"\n')
        program.chmod(0o755)
        cls.site.environment["PATH"] = f"{program.parent}:{os.environ['PATH']}"


class RefusalsTest(UpgradeCase):
    def refusal(self, *words):
        revision, starts = self.history()["revision"], self.starts()
        message = self.operate(*words, "--yes", code=1)["message"]
        self.assertEqual((revision, set()), (self.history()["revision"], self.restarted(starts)))
        self.assertEqual([], list(self.site.folder.glob("*/postgresql/*/17")))
        return message

    def test_1_versions_that_cannot_be_had(self):
        self.assertIn("PostgreSQL 99 is not installed", self.refusal("upgrade", "--to", "99"))
        self.assertIn("cannot go from version 15 to 14", self.refusal("upgrade", "--to", "14"))
        wrong = ("--program", str(conda.cached_postgresql(18)))
        self.assertIn("is version 18, not 17", self.refusal("upgrade", "--to", "17", *wrong))

    def test_2_what_the_new_version_cannot_take(self):
        for change, undo, cause in (
            (
                "ALTER SYSTEM SET vacuum_defer_cleanup_age = 1",
                "ALTER SYSTEM RESET vacuum_defer_cleanup_age",
                'unrecognized configuration parameter "vacuum_defer_cleanup_age"',
            ),
            ("CREATE EXTENSION adminpack", "DROP EXTENSION adminpack", "lacks the extension adminpack"),
            ("CREATE TABLE odd (name regproc)", "DROP TABLE odd", "public.odd.name"),
            (
                "ALTER DATABASE template1 ALLOW_CONNECTIONS false",
                "ALTER DATABASE template1 ALLOW_CONNECTIONS true",
                "database template1",
            ),
        ):
            self.site.psql(self.primary, change)
            message = self.refusal(*self.upgrade_words(17))
            self.site.psql(self.primary, undo)
            self.assertIn(cause, message)

    def test_3_cancel_during_the_conversion_returns_to_the_old_version(self):
        self.operate(*self.upgrade_words(17), "--yes", "--no-wait")
        self.await_step(2)
        self.eventually(
            lambda: list(self.site.folder.glob("*/postgresql/lib/17/main.koi/*/pg_upgrade_*")),
            "pg_upgrade runs",
        )
        print(self.obeyed(self.site["a"], "cancel"))
        self.assertEqual("taken-back", self.await_end())
        self.await_replicating()
        self.assertEqual(15, self.version())


class CopyTest(UpgradeCase):
    def test_without_a_standby_that_follows_the_files_are_copied(self):
        for name in self.standbys:
            self.obeyed(self.site[self.primary], "stop", name)
        self.site.await_writes()
        self.site.psql(self.primary, "SELECT pg_create_physical_replication_slot('barman')")
        master = self.site[self.primary]
        said = master.run("koi", "replica", *self.upgrade_words(17), "--dry-run", seconds=600).stdout
        self.assertRegex(" ".join(said.split()), "slot barman will be gone.*all data is copied")
        self.operate(*self.upgrade_words(17), "--yes")
        self.site.await_writes()
        (kept,) = master.folder.glob("postgresql/lib/17/main.old-*/global/pg_control")
        self.assertEqual(1, (kept.parent / "1262").stat().st_nlink)
        for name in self.standbys:
            self.obeyed(master, "start", name)
        self.await_replicating()
        self.assertEqual(17, self.version())
        self.assert_no_row_lost()


class ManualTest(UpgradeCase):
    def test_collations_and_the_way_back(self):
        self.site.psql(
            self.primary, "CREATE DATABASE shop TEMPLATE template0 LOCALE_PROVIDER icu ICU_LOCALE 'de'"
        )
        self.site.psql(self.primary, "UPDATE pg_database SET datcollversion = '1' WHERE datname = 'shop'")
        with self.site.connect() as connection:
            connection.query('CREATE TABLE names (name text COLLATE "de-x-icu" PRIMARY KEY)')
        self.site.psql(
            self.primary,
            "\\connect app",
            "UPDATE pg_collation SET collversion = '1' WHERE collname = 'de-x-icu'",
        )
        replacements = {"--to 17": f"--to 17 --program {conda.cached_postgresql(17)} --yes"}
        upgrade, rebuild = blocks(PAGE, "From Debian 12 to 13", **replacements)[1:]
        self.assertIn(
            "another version than the database shop", run_block(self, self.site["a"], upgrade, seconds=1200)
        )
        run_block(self, self.site[self.await_replicating()], rebuild, user="postgres")
        stale = "datcollversion <> pg_database_collation_actual_version(oid)"
        self.assertEqual("", self.site.psql(self.primary, f"SELECT datname FROM pg_database WHERE {stale}"))
        self.assert_no_row_lost()
        with self.site.connect() as connection:
            kept = connection.query("SELECT collversion FROM pg_collation WHERE collname = 'de-x-icu'")
        self.assertEqual([["1"]], kept)
        self.assertEqual(
            {"manual"},
            {
                line
                for file in self.site.folder.glob("*/postgresql/etc/15/main/start.conf")
                for line in file.read_text().splitlines()
                if line[:1] not in ("", "#")
            },
        )

        self.site.writer.stop()
        keeper = self.standbys[0]
        stop, move, restore, start = blocks(
            PAGE,
            "Go back",
            **{
                "postgresql/17": "OLD",
                "postgresql/18": "postgresql/17",
                "OLD": "postgresql/15",
                "20260314T020001Z": "*",
                "rollback 4": "rollback 1 --yes",
                "promote b": f"promote {keeper}",
            },
        )
        run_block(self, self.site["a"], stop)
        for name in self.names:
            run_block(self, self.site[name], move)
        run_block(self, self.site[keeper], restore)
        run_block(self, self.site["a"], start)
        self.assertEqual((keeper, 15), (self.await_replicating(), self.version()))
        with self.site.connect() as connection:
            self.assertEqual([["1"]], connection.query("SELECT min(id) FROM written"))
            connection.query("TRUNCATE written")
        self.site.start_writer(pause=0.1, timeout=10)
