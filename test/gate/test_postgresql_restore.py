"""PostgreSQL on three nodes returns to an earlier position, from a backup and the archive."""

from replicas.slow_replica_backups import BackupCase


class RestoreTest(BackupCase):
    def tearDown(self):
        """The restore discards the writer's later rows."""

    def test_every_node_has_the_rows_from_before_the_position_and_no_later_one(self):
        self.site.psql(self.primary, "CREATE TABLE kept (n int)", "INSERT INTO kept VALUES (1)")
        position = self.site.psql(self.primary, "SELECT pg_current_wal_insert_lsn()")
        self.site.psql(self.primary, "INSERT INTO kept VALUES (2)")
        self.operate("restore", "--to-position", position, "--yes")
        self.await_replicating()
        self.assertEqual("1", self.everywhere("SELECT sum(n) FROM kept"))
        self.site.await_writes()
