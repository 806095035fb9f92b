"""PostgreSQL under real daemons, and what an administrator does to it by hand."""

import os
import signal
from pathlib import Path

from harness.case import LONG_LEASE
from harness.postgresql_site import PATIENCE
from postgresql_case import PostgresqlCase

SPACE = "/var/lib/postgresql/a=space"


class AdministrationTest(PostgresqlCase):
    """One cluster serves all cases, and each leaves it replicating."""

    def test_no_acknowledged_row_is_lost(self):
        self.begin(LONG_LEASE, pause=0.2, timeout=3)
        for case in (
            self.start_the_primary_by_hand,
            self.lose_the_master_after_its_commits_did_not_wait,
            self.promote_a_standby_with_a_tablespace_by_hand,
            self.lower_max_connections,
        ):
            case(self.site.await_replicating())
            self.assert_no_row_lost()
        self.remove_a_member(self.site.await_replicating())

    def await_status(self, name, text):
        def says():
            return text in " ".join(self.site[name].koi("status").stdout.split())  # it wraps long lines

        self.eventually(says, f"status says {text}", PATIENCE)

    def pg_ctlcluster(self, name, action):
        words = ("--skip-systemctl-redirect", self.site.version, "main", action)
        self.site.execute(name, "pg_ctlcluster", *words)

    def restart(self, name):
        for command in ("stop", "start"):
            self.site.execute(name, "koi", command, name)

    def start_the_primary_by_hand(self, master):
        site = self.site
        site.execute(master, "koi", "maintenance", "on")
        self.pg_ctlcluster(master, "stop")
        (site.data(master) / "standby.signal").unlink()
        self.pg_ctlcluster(master, "start")
        self.assertRegex(site.psql(master, "SHOW synchronous_standby_names"), r"ANY 1 \(koi_.,koi_.\)")
        site.await_writes()
        site.execute(master, "koi", "maintenance", "off")
        self.await_status(master, f"`koi stop {master}`, then `koi start {master}`")
        self.restart(master)

    def lose_the_master_after_its_commits_did_not_wait(self, master):
        site, standby = self.site, self.site.others(master)[0].name
        checkpointer = site.psql(
            master, "SELECT pid FROM pg_stat_activity WHERE backend_type = 'checkpointer'"
        )
        os.kill(int(checkpointer), signal.SIGSTOP)  # so the repair is not confirmed
        site.psql(master, "ALTER SYSTEM SET synchronous_standby_names = ''", "SELECT pg_reload_conf()")
        self.await_status(standby, "Commits did not wait for a standby")
        self.await_status(standby, "may be on the master alone, so no failover is possible")
        site.power_off(master)
        self.await_status(standby, "--accept-data-loss")
        for other in site.others(master):
            self.assertEqual("t", site.psql(other.name, "SELECT pg_is_in_recovery()"))
        site.power_on()

    def promote_a_standby_with_a_tablespace_by_hand(self, master):
        site, standby = self.site, self.site.others(master)[0].name
        for name in self.names:
            site.execute(name, "install", "-d", "-o", "postgres", SPACE)
        site.psql(
            master, f"CREATE TABLESPACE s LOCATION '{SPACE}'", "CREATE TABLE t TABLESPACE s AS SELECT 7"
        )
        created = "SELECT count(*) FROM pg_class WHERE relname = 't'"
        self.eventually(lambda: site.psql(standby, created) == "1", "the standby has the table", PATIENCE)
        site.psql(standby, "SELECT pg_promote(false)")
        self.await_status(master, "Former data of default")
        self.assertEqual(master, site.await_replicating())
        self.assertEqual("7", site.psql(standby, "TABLE t"))
        copy = max(site.data(standby).parent.glob("main.old-*"))
        (link,) = (copy / "pg_tblspc").iterdir()
        self.assertEqual(Path(SPACE, copy.suffix[1:]), link.readlink())
        self.assertTrue(any((site[standby].folder / "postgresql/lib/a=space").glob("old-*/PG_*/*/*")))

    def lower_max_connections(self, master):
        """As docs/templates/postgresql.md says."""
        site, target = self.site, self.site.others(master)[0].name
        for name in self.names:
            site.execute(name, "pg_conftool", site.version, "main", "set", "max_connections", "50")
        site.execute(target, "touch", f"/var/lib/postgresql/{site.version}/main.koi/lower_limits")
        site.execute(target, "koi", "promote", target)
        for other in site.others(target):
            self.assertEqual(target, site.await_replicating())
            self.restart(other.name)
        site.await_replicating()
        self.assertEqual({"50"}, {site.psql(name, "SHOW max_connections") for name in self.names})

    def remove_a_member(self, master):
        site = self.site
        slots = "SELECT string_agg(slot_name, ' ' ORDER BY slot_name) FROM pg_replication_slots"
        site.power_off(master)
        successor = self.eventually(lambda: site.settled_but(master), "another node is master", PATIENCE)
        self.assert_no_row_lost()
        self.assertIn(f"koi_{master}", site.psql(successor, slots))
        site.execute(successor, "koi", "member", "remove", master, "--yes")
        self.eventually(
            lambda: f"koi_{master}" not in site.psql(successor, slots), "its slot is gone", PATIENCE
        )
        self.assertRegex(site.psql(successor, slots), "^koi_.$")
