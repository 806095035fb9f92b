"""The same commands on a new PostgreSQL cluster of the last release and of this checkout."""

import unittest
from collections.abc import Iterator

from answers import Answer, answers_of_both, ask, differences
from replicas.slow_replica_backups import BackupCase

from harness.machines import ROOT
from harness.postgresql_site import PATIENCE, PostgresqlSite
from harness.versions import HANDOVER_LEASE

# Before each of these, a is master, and both standbys follow it.
HEALTHY = """
status
status b
status --group default
tree
local
why
why nothing
group list
group show default
doctor
simulate --all
simulate --kill a
simulate --kill a --check
simulate --kill nobody
simulate --drain a
simulate --move default b
simulate --maintenance
replica list
replica backup --dry-run
replica backup
replica backups
replica backups --node nobody
replica copy --to latest --dry-run
replica copy --to latest
replica copy --remove
replica reinit a --yes
replica reinit b
replica reinit b --dry-run
replica reinit b --yes
replica list
replica prune --dry-run
replica prune
replica prune --yes
replica upgrade --to 99 --dry-run
replica forget default nobody
move default a
move default nobody
move default b
failovers
failovers 1
drill report
drill
drill --dry-run
drill --yes --fault fence
drill --yes --node b --settle 200ms
drill report
status
apply FOLDER/cluster.conf
apply FOLDER/reload.conf --dry-run
apply FOLDER/reload.conf --settle 200ms
apply FOLDER/restart.conf --dry-run
apply FOLDER/restart.conf --dry-run --in-place
apply FOLDER/restart.conf --yes --settle 200ms
apply FOLDER/refused.conf --yes
apply FOLDER/failing.conf --yes
apply FOLDER/empty.conf --dry-run
apply FOLDER/empty.conf
config history
config rollback 1 --dry-run
service set postgresql settings.work_mem=9MB --cluster --settle 200ms
service set postgresql no_such_key=1 --cluster
service remove postgresql --cluster
service hand-back postgresql --dry-run
service hand-back postgresql
reload postgresql --settle 200ms
restart postgresql --dry-run
restart postgresql --node b --yes --settle 200ms
restart vip --dry-run
export
service list
service templates postgresql
service refresh
config check
member list
upgrade status
upgrade finalize
handover status
replica restore
replica restore --to latest
replica restore --to '2001-01-01 00:00:00' --yes
replica restore --backup typo --yes
replica restore --to latest --dry-run
replica restore --to latest --yes
replica backups
events -n 1000
failures
"""

# A move loses the rows of an unlogged table. A script is told so at most, and is not refused.
UNLOGGED = """
status
doctor
simulate --all
simulate --kill a --check
restart postgresql --dry-run
drill --yes
move default b -o text
drain a -o text
restart postgresql --settle 200ms -o text
"""

DRAINED = "status\nwhy\nmove default a\ndrill --dry-run\nsimulate --all"
MAINTENANCE = """
maintenance on
status
move default b
drill --yes
restart postgresql
replica backup --dry-run
maintenance off
"""
NO_MASTER = "status\nwhy\nreplica list\nreplica backup\nreplica backups\ndrill --yes\nelect"
ONE_LOST = """
status
why
group show default
tree
doctor
replica list
replica backups
replica backup
replica reinit c --yes
simulate --all
simulate --kill a --check
move default c
drill --yes --node c
restart postgresql --dry-run
apply FOLDER/reload.conf --dry-run
upgrade status
failovers
failovers 1
events -n 1000
failures
"""
TWO_LOST = "status\nwhy\nlocal\nreplica list\nreplica backups\nmove default a --timeout 2s"

# A busy machine has notices and events that an idle one lacks.
BY_CHANCE = [
    r"(healthy|unlogged rows|drained|maintenance): .*\.problems\[\]",
    r"healthy: drill --yes.*\.warnings\[\]",
]


class Cluster(BackupCase):
    __test__ = False
    root = ROOT
    times = HANDOVER_LEASE

    @classmethod
    def new_site(cls) -> PostgresqlSite:
        site = PostgresqlSite()
        site.use_checkout(cls.root)
        return site

    def answers(self) -> Iterator[Answer]:
        self.setUp()
        self.write_definitions()
        self.site.execute("a", "koi", "member", "transfer", "a")
        for line in HEALTHY.strip().splitlines():
            self.make_master("a")
            yield ask(self.site, "healthy", line)
        yield from self.with_unlogged_rows()
        yield from self.under_orders()
        yield from self.after_losses()

    def write_definitions(self) -> None:
        self.file(self.definition().replace("64MB", "96MB"), "reload.conf")
        self.file(self.definition("listen 0.0.0.0"), "restart.conf")
        self.file(self.definition().replace("64MB", "much"), "refused.conf")
        self.file(self.definition("listen 10.9.0.77"), "failing.conf")
        self.file("service app { type run  command true }\n", "empty.conf")

    def with_unlogged_rows(self) -> Iterator[Answer]:
        self.site.psql(self.await_replicating(), "CREATE UNLOGGED TABLE sessions (id int)")
        for line in UNLOGGED.strip().splitlines():
            self.make_master("a")
            self.site.psql("a", "INSERT INTO sessions VALUES (1)")
            yield ask(self.site, "unlogged rows", line)
            if line.startswith("drain"):
                self.site.execute("a", "koi", "undrain", "a")
        self.site.psql(self.await_replicating(), "DROP TABLE sessions")

    def under_orders(self) -> Iterator[Answer]:
        self.make_master("a")
        yield ask(self.site, "drained", "drain a")
        self.eventually(lambda: self.site.settled(late=True) in ("b", "c"), "a is drained", PATIENCE)
        self.await_last_backup()
        yield from self.ask_each("drained", DRAINED)
        yield ask(self.site, "drained", "undrain a")
        self.make_master("a")
        yield from self.ask_each("maintenance", MAINTENANCE)
        self.make_master("a")
        yield ask(self.site, "no master", "demote")
        yield from self.ask_each("no master", NO_MASTER)

    def after_losses(self) -> Iterator[Answer]:
        self.make_master("c")
        self.site.power_off("c")
        self.eventually(lambda: self.master() in ("a", "b"), "a standby takes over", PATIENCE)
        self.site.await_writes()
        self.eventually(lambda: self.site["a"].koi("move", "default", "a").returncode == 0, "a", PATIENCE)
        self.eventually(lambda: self.site.acknowledging("a") == 1, "b follows a", PATIENCE)
        self.await_verdict("DEGRADED")
        self.await_last_backup()
        yield from self.ask_each("one lost", ONE_LOST)
        self.site.power_off("b")
        self.await_verdict("NO QUORUM")
        self.eventually(lambda: self.master() is None, "the lease has ended", PATIENCE)
        yield from self.ask_each("two lost", TWO_LOST)

    def ask_each(self, state: str, commands: str) -> Iterator[Answer]:
        for line in commands.strip().splitlines():
            yield ask(self.site, state, line)

    def make_master(self, name: str) -> None:
        if self.await_replicating() != name:
            self.site.execute("a", "koi", "move", "default", name)
            self.assertEqual(name, self.await_replicating())

    def await_last_backup(self) -> None:
        read = "the new master has read the repository"
        self.eventually(lambda: self.group()["replication"].get("lastBackupMillis"), read, 2 * PATIENCE)

    def await_verdict(self, verdict: str) -> None:
        self.eventually(lambda: self.view()["verdict"] == verdict, f"the verdict is {verdict}", PATIENCE)


class SameDatabaseAnswersTest(unittest.TestCase):
    def test_each_exit_code_and_each_field_of_the_release_is_kept(self) -> None:
        pairs = answers_of_both(Cluster)
        self.assertGreaterEqual({old.code for old, _ in pairs}, {0, 1, 2, 3, 4})
        self.assertGreater(sum(len(old.fields) for old, _ in pairs), 5000)
        self.assertEqual("", differences(pairs, BY_CHANCE))
