"""The manual's repository in S3, against SeaweedFS, up to the loss of all nodes."""

import os
import shutil
import tempfile
import unittest
from pathlib import Path

from manual import blocks
from replica_case import ADDRESS, ReplicaCase

from harness import conda, seaweedfs
from harness.postgresql_site import PostgresqlSite

PAGE = "postgresql/backups.md"
CIPHER_PASS = "dummy-cipher-pass"
VALUES = {
    "REGION": "us-east-1",
    "BUCKET": seaweedfs.BUCKET,
    "ACCESS_KEY": seaweedfs.ACCESS_KEY,
    "SECRET_KEY": seaweedfs.SECRET_KEY,
    "CIPHER_PASS": CIPHER_PASS,
}


@unittest.skipIf(conda.MISSING and not os.environ.get("CI"), conda.MISSING)
class S3Case(ReplicaCase):
    # The tests assert who is master, and none loses a single node.
    times = "time { profile relaxed  election_timeout 5s  lease_soft 20s  lease_hard 30s }\n"

    @classmethod
    def setUpClass(cls):
        if missing := [name for name in ("pgbackrest", "openssl", "curl") if shutil.which(name) is None]:
            raise unittest.SkipTest(f"missing: {', '.join(missing)}")
        super().setUpClass()
        # Not in /tmp, of which the server has its own.
        cls.outside = Path(cls.enterClassContext(tempfile.TemporaryDirectory(dir="/var/tmp")))
        cls.s3 = seaweedfs.SeaweedFs(cls.outside)
        cls.addClassCleanup(cls.s3.stop)
        cls.connect_s3()
        shutil.copy(cls.s3.certificate, cls.site.folder / "s3-ca.crt")

    @classmethod
    def connect_s3(cls):
        cls.s3.start(cls.site.network)
        for name in cls.names:
            (cls.site[name].folder / "etc/hosts").write_text(cls.s3.hosts())

    def failure_logs(self):
        return f"{super().failure_logs()}\n--- SeaweedFS\n{self.s3.log()}"

    def definition(self, edit=lambda text: text):
        common, own_server = blocks(PAGE, "S3", **VALUES)[:2]
        # The machines share /tmp, and /var/log but for PostgreSQL's folder.
        harness = "lock-path=/run/postgresql/pgbackrest\nlog-level-file=off\n"
        self.file(edit(common + own_server) + harness, "pgbackrest.conf")
        service = blocks(PAGE, "2. Add it to the definition")[0]
        return service.replace("\n}", "\n  file s3-ca.crt { }\n}") + ADDRESS

    def setUp(self):
        super().setUp()
        self.eventually(lambda: self.group()["replication"].get("lastBackupMillis"), "a backup is taken", 180)

    def archive_all(self):
        """Returns the rows that the archive has."""
        rows = {row[0] for row in self.site.writer.acknowledged[:]}
        master = self.await_replicating()
        self.site.psql(master, "SELECT pg_logical_emit_message(true, 'test', '')")
        segment = self.site.psql(master, "SELECT pg_walfile_name(pg_switch_wal() - 1)")
        query = f"SELECT last_archived_wal >= '{segment}' FROM pg_stat_archiver"
        self.eventually(lambda: self.site.psql(master, query) == "t", f"{segment} is archived", 120)
        return rows

    def assert_has_rows(self, rows):
        self.assertTrue(rows)
        with self.site.connect() as connection:
            present = {int(row[0]) for row in connection.query("SELECT id FROM written")}
        self.assertEqual(set(), rows - present)


class S3Test(S3Case):
    def test_backup_is_encrypted_and_a_standby_is_cloned_from_it(self):
        self.operate("backup")
        self.assertTrue(self.s3.read("koi/backup/main/backup.info").startswith(b"Salted__"))
        node = self.standbys[0]
        since = len(self.site[node].said())
        self.operate("reinit", node, "--yes")
        self.assertEqual(self.primary, self.await_replicating())
        self.assertIn("restoring the backup", self.site[node].said(since))
        self.assertNotIn("cloning", self.site[node].said(since))

    def test_group_returns_to_a_time_after_a_move(self):
        self.obeyed(self.site["a"], "promote", self.standbys[0])
        self.await_replicating()
        with self.site.connect() as connection:
            connection.query("CREATE TABLE dropped AS SELECT 7 AS id")
            rows = {row[0] for row in self.site.writer.acknowledged[:]}
            time = connection.query("SELECT clock_timestamp()")[0][0]
            connection.query("DROP TABLE dropped")
        self.operate("restore", "--to", time, "--yes")
        self.await_replicating()
        self.assertEqual("7", self.site.psql(self.primary, "\\connect app", "SELECT id FROM dropped"))
        self.assert_has_rows(rows)
        self.site.await_writes()
        self.site.writer.acknowledged.clear()

    def test_bucket_in_the_host_name_archives_too(self):
        starts = self.starts()
        self.apply(self.definition(lambda text: text.replace("repo1-s3-uri-style=path\n", "")))
        self.archive_all()
        self.assertEqual(set(), self.restarted(starts))

    def test_wrong_keys_are_refused_and_no_key_is_shown(self):
        shown = []
        for old, new, cause in (
            (seaweedfs.SECRET_KEY, "dummy-wrong-key", "403"),
            (CIPHER_PASS, "dummy-wrong-pass", "cannot be read"),
            ("repo1-storage-ca-file=s3-ca.crt\n", "", "certificate"),
        ):
            definition = self.definition(lambda text, old=old, new=new: text.replace(old, new))
            shown.append(self.apply(definition, code=1)["message"])
            self.assertIn(cause, shown[-1])
        plain = self.definition().replace("secret pgbackrest.conf", "file pgbackrest.conf")
        self.assertIn("holds repo1-s3-key-secret", str(self.apply(plain, "--dry-run")["warnings"]))
        shown += [self.site["a"].koi(command).stdout for command in ("export", "status", "events")]
        shown += [self.site[name].said() for name in self.names]
        shown += self.ask_all("SELECT setting FROM pg_settings").values()
        for secret in (seaweedfs.SECRET_KEY, CIPHER_PASS, "dummy-wrong"):
            self.assertNotIn(secret, "\n".join(shown))


class LostNodesTest(S3Case):
    def test_new_machines_need_only_the_export_and_the_bucket(self):
        export, passphrase = self.outside / "cluster.export", self.outside / "passphrase"
        passphrase.write_text("correct horse battery\n")
        option = ("--passphrase-file", str(passphrase))
        said = self.site.execute("b", "koi", "export", "--encrypted", str(export), *option)
        self.assertNotIn("warning", said)
        old_password = self.installed("a", "services/85-postgresql/secrets/replication")
        self.site.await_writes()
        rows = self.archive_all()

        self.replace_all_machines()
        self.change("apply", str(export), *option)
        self.await_problem("holds the backups of another database")
        self.operate("restore", "--to", "latest", "--yes")

        self.await_replicating()
        self.assert_has_rows(rows)
        self.assertNotEqual(old_password, self.installed("a", "services/85-postgresql/secrets/replication"))
        self.operate("backup")
        with self.site.connect() as connection:
            connection.query("TRUNCATE written")
        self.site.start_writer(pause=0.1, timeout=10)
        self.archive_all()

    def replace_all_machines(self):
        for name in self.names:
            self.site.power_off(name)
        self.site.writer.stop()
        self.s3.stop()
        site = type(self).site = PostgresqlSite(self.names)
        self.addClassCleanup(site.remove)
        site.folder.chmod(0o755)
        self.connect_s3()
        site.install(self.times, services=False)
        self.settle()
