"""PostgreSQL with much data, many clients, a standby that lags, and WAL limits that a run can reach."""

import contextlib
import math
from collections.abc import Callable
from dataclasses import dataclass
from functools import partial

from harness.pgbench import MEGABYTES_PER_SCALE, SlowReplay, cheap_verifier, startup_processes
from harness.pgclient import Connection

from . import load
from .checks import Violation, abbreviate, unbalanced_accounts
from .clone_watch import CloneWatch
from .clones import CLONE, REWIND
from .database import READ_TIMEOUT_SECONDS
from .machines import VIP, Machine, Site
from .postgresql import SCHEMA, PostgreSQL

SPARE_CONNECTIONS = 50
# The replay of one standby stands still, and then runs, for so many seconds. koi reports a stall after 20.
REPLAY_HELD, REPLAY_FREE = 4, 1
# The least that a run waits for in a second: megabytes of a clone, and logins of pgbench.
SLOWEST_COPY, SLOWEST_LOGINS = 4, 4
SCAN_TIMEOUT_SECONDS = 600
ACCOUNTS_PER_SCALE = 100_000
WAL_MEGABYTE = "SELECT pg_logical_emit_message(true, 'chaos', repeat('x', 65536)) FROM generate_series(1, 16)"


@dataclass(frozen=True)
class Shape:
    megabytes: int
    connections: int
    rate: float  # of transactions a second

    @property
    def scale(self) -> int:
        return math.ceil(self.megabytes / MEGABYTES_PER_SCALE)

    @property
    def slot_megabytes(self) -> int:
        return max(64, self.megabytes // 4)

    @property
    def keep_megabytes(self) -> int:
        return self.slot_megabytes // 4

    def settings(self) -> str:
        return f"""listen_addresses = '*'
max_connections = {self.connections + SPARE_CONNECTIONS}
shared_buffers = {self.keep_megabytes}MB
hot_standby_feedback = on
min_wal_size = 2MB
max_wal_size = {self.slot_megabytes // 2}MB
wal_keep_size = {self.keep_megabytes}MB
max_slot_wal_keep_size = {self.slot_megabytes}MB
"""


class BusyPostgreSQL(PostgreSQL):
    """It has no WAL archive, so what the master has removed is gone."""

    # The daemons share the processors with a thousand sessions, and need the package's priority.
    real_time = True
    lease = "time {\n  profile relaxed\n  failcount_reset 2m\n}"
    watch: CloneWatch

    def __init__(self, site: Site, shape: Shape, cleanup: contextlib.ExitStack, log: Callable[[str], None]):
        super().__init__(site)
        self.shape, self.cleanup, self.log = shape, cleanup, log
        self.settings = shape.settings()
        self.extra_seconds = shape.megabytes // SLOWEST_COPY + shape.connections // SLOWEST_LOGINS
        self.slow_replay = SlowReplay(self._lagging_replay, REPLAY_HELD, REPLAY_FREE)
        self.load = load.Load(
            f"host={VIP} user=app password=app",
            site.client_namespace,
            shape.connections,
            shape.rate,
            shape.scale * ACCOUNTS_PER_SCALE,
        )

    def _start(self, thread: CloneWatch | SlowReplay | load.Load) -> None:
        thread.start()
        self.cleanup.callback(thread.stop)

    def prepare(self, machine: Machine) -> None:
        super().prepare(machine)
        if machine is self.site.machines[0]:
            self._fill(machine)
            self.watch = CloneWatch(self.site, self.version, self.log)
            self._start(self.watch)
        self.watch.wrap_programs(machine)

    def _fill(self, machine: Machine) -> None:
        """Before koi is installed, because the rows then need no WAL."""
        cluster = f"pg_ctlcluster {self.version} main"
        machine.run(f"{cluster} stop && {cluster} start -o '-c wal_level=minimal -c max_wal_senders=0'")
        user = f"CREATE USER app PASSWORD '{cheap_verifier('app')}'"
        machine.run(self.psql(user, "CREATE DATABASE app OWNER app"))
        machine.run(f"{self.tool('pgbench')} --initialize --init-steps=dtGp --scale={self.shape.scale} app")
        self.sql(machine, "GRANT ALL ON pgbench_accounts TO app", "VACUUM FREEZE ANALYZE")
        size = self.sql(machine, "SELECT pg_database_size('app') >> 20")
        self.log(f"the database has {size} MB")
        machine.run(f"{cluster} stop && {cluster} start && {cluster} stop")

    def create_data(self, master: Machine) -> None:
        limit = self.sql(master, "SELECT pg_size_bytes(current_setting('max_slot_wal_keep_size')) >> 20")
        if int(limit) != self.shape.slot_megabytes:
            raise Violation(f"max_slot_wal_keep_size is {limit} MB, not what postgresql.conf says")
        self.sql(master, SCHEMA, load.TABLE)
        self._start(self.load)
        self._start(self.slow_replay)

    def _lagging_replay(self) -> list[int]:
        """That of the last machine on which a server replays."""
        replays = (startup_processes(machine.host_pids()) for machine in reversed(self.site.machines))
        return next(filter(None, replays), [])

    def write_wal(self, master: Machine, megabytes: int) -> None:
        """Each megabyte is a commit, so a standby keeps up."""
        self.sql(master, *[WAL_MEGABYTE] * megabytes)

    def take_connection(self) -> Connection:
        return self._connection(VIP, READ_TIMEOUT_SECONDS)

    def violation(self) -> str | None:
        return self.watch.violation

    def summary(self) -> list[str]:
        counts = self.watch.counts
        return [
            f"{len(self.load.acknowledged())} of pgbench",
            f"{counts[REWIND]} rewinds",
            f"{counts[CLONE]} clones",
        ]

    def further_checks(self, master: Machine, thorough: bool) -> list[Callable[[], str | None]]:
        self.watch.all_are_standbys()
        if not thorough:
            return [self.load.obstacle, self._lost_payments]
        self.load.stop()
        self.slow_replay.stop()
        structure = [partial(self.corruption, machine, "--schema=public") for machine in self.site.machines]
        return [self._lost_payments, self._balances, *structure]

    def _lost_payments(self) -> str | None:
        acknowledged = self.load.acknowledged()
        with self._connection(VIP, READ_TIMEOUT_SECONDS) as connection:
            if connection.query("SELECT pg_is_in_recovery()") != [["f"]]:
                return "the virtual IP does not lead to a primary"
            ((rows,),) = connection.query("SELECT string_agg(id::text, ' ') FROM payments")
        if lost := sorted(set(acknowledged) - set(map(int, rows.split()))):
            raise Violation(f"{len(lost)} acknowledged payments of pgbench are lost: {abbreviate(lost)}")
        return None

    def _balances(self) -> str | None:
        totals = {}
        for machine in self.site.machines:
            with self._connection(machine.address, SCAN_TIMEOUT_SECONDS) as connection:
                ((paid, balance, weighted),) = connection.query(
                    """SELECT (SELECT sum(amount) FROM payments), sum(abalance), sum(abalance::int8 * aid)
                    FROM pgbench_accounts"""
                )
            totals[machine.name] = (int(paid), int(balance), int(weighted))
        return unbalanced_accounts(totals)
