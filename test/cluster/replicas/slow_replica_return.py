"""PostgreSQL returns to koi after a hand-back (SAFETY D10)."""

from replica_case import ReplicaCase


class ReturnTest(ReplicaCase):
    def test_kept_copy_becomes_the_master_with_what_was_written_meanwhile(self) -> None:
        site, keeper = self.site, self.primary
        self.hand_back("postgresql")
        site.execute(keeper, "pg_ctlcluster", "--skip-systemctl-redirect", site.version, "main", "start")
        site.psql(keeper, "CREATE TABLE outside AS SELECT 7 AS n")

        self.apply(self.definition(), "--yes")
        self.assertEqual(keeper, self.await_replicating())
        self.assertEqual("7", self.everywhere("SELECT n FROM outside"))
