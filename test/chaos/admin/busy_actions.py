"""The actions of a run with --busy. None says whether a clone is right: clones.py judges each one."""

import contextlib
import time
from collections.abc import Iterator

from harness.pgclient import DatabaseError

from . import faults, operations
from .busy import BusyPostgreSQL
from .checks import Violation
from .clones import CLONE
from .deck import Action
from .definition_actions import await_rollout, change
from .machines import CommandFailed, Machine
from .run import RECOVERY_SECONDS, NotApplied, Run

# While a node is cloned, the master writes as much WAL as a slot may keep in this time.
LIMIT_SECONDS = 40
# Long enough for the former master to start, to recover and to ask for a connection.
OUT_OF_CONNECTIONS_SECONDS = 45


def busy(run: Run) -> BusyPostgreSQL:
    assert isinstance(run.database, BusyPostgreSQL)
    return run.database


@contextlib.contextmanager
def same_master(run: Run) -> Iterator[Machine]:
    """A busy machine can move the master at any time, and the statements on the former one then fail."""
    try:
        yield run.master
    except CommandFailed as failure:
        raise NotApplied(f"a statement on {run.master} has failed: {str(failure)[-200:]}") from None


def miss_wal(run: Run, standby: Machine, megabytes: int) -> bool:
    """The standby is off while so much is written. Returns whether its slot has kept that."""
    database = busy(run)
    slot = f"SELECT wal_status FROM pg_replication_slots WHERE slot_name = 'koi_{standby}'"
    run.log(f"{standby} is off and misses {megabytes} MB of WAL")
    standby.power_off()
    try:
        with same_master(run) as master:
            database.write_wal(master, megabytes)
            return database.sql(master, "CHECKPOINT", slot) in ("reserved", "extended")
    finally:
        standby.power_on()


def write_during_clone(run: Run, standby: Machine, clones_before: int) -> None:
    """Until the clone is a standby, or twice the slots' limit is written."""
    database = busy(run)
    if not run.wait(lambda: database.watch.counts[CLONE] > clones_before, RECOVERY_SECONDS):
        raise Violation(f"no clone of {standby} begins: {run.status_text()}")
    limit, begin, written = database.shape.slot_megabytes, time.monotonic(), 0
    streams = (
        f"SELECT 1 FROM pg_stat_replication WHERE client_addr = '{standby.address}' AND replay_lsn > '0/0'"
    )
    with same_master(run) as master:
        while written < 2 * limit and not database.sql(master, streams):
            due = int(limit * (time.monotonic() - begin) / LIMIT_SECONDS) - written
            portion = max(1, min(limit // 8, due))
            database.write_wal(master, portion)
            written += portion
            run.pause(1)
    run.log(f"{written} MB of WAL were written during the clone; a slot keeps {limit} MB")


def behind_within_limit(run: Run) -> None:
    """A standby misses more WAL than wal_keep_size, and less than its slot keeps."""
    if not miss_wal(run, run.standby(), 2 * busy(run).shape.keep_megabytes):
        raise NotApplied("pgbench has written the rest of the limit meanwhile")


def behind_beyond_limit(run: Run) -> None:
    """A standby misses more WAL than its slot keeps, and much is written while it is cloned."""
    database, standby = busy(run), run.standby()
    clones = database.watch.counts[CLONE]
    if miss_wal(run, standby, database.shape.slot_megabytes * 9 // 8):
        raise NotApplied("the slot has kept all WAL")
    write_during_clone(run, standby, clones)


def busy_reinit(run: Run) -> None:
    """A standby is copied anew by order, and much is written meanwhile."""
    database, standby = busy(run), run.standby()
    clones, database.watch.ordered = database.watch.counts[CLONE], standby
    change(run, f"replica reinit {standby} --yes --no-wait", "running")
    write_during_clone(run, standby, clones)
    run.settle()
    await_rollout(run)


def failover_with_lag(run: Run) -> None:
    """The master dies while one standby has not received half of wal_keep_size."""
    database, standby = busy(run), run.standby()
    query = f"SELECT pid FROM pg_stat_replication WHERE client_addr = '{standby.address}'"
    run.log(f"{standby} receives nothing")
    with same_master(run) as master:
        sender = database.sql(master, query).split()
        master.signal("STOP", sender)
        database.write_wal(master, database.shape.keep_megabytes // 2)
    with run.lost(master, "with a standby that lags"):
        pass


def failover_with_backlog(run: Run) -> None:
    """The master dies while one standby has more WAL to replay than a slot keeps."""
    database = busy(run)
    database.slow_replay.standing_still = True
    try:
        with same_master(run) as master:
            database.write_wal(master, database.shape.slot_megabytes * 9 // 8)
    finally:
        database.slow_replay.standing_still = False
    with run.lost(master, "with a standby that has a backlog"):
        pass


def out_of_connections(run: Run) -> None:
    """The master dies, and its successor has no connection left when it returns."""
    database = busy(run)
    with contextlib.ExitStack() as taken:

        def take_all() -> None:
            with contextlib.suppress(DatabaseError):  # none is left
                while True:
                    taken.enter_context(database.take_connection())

        sessions = len(database.load.sessions)
        with run.lost(run.master, "before its successor runs out of connections"):
            run.wait(lambda: len(database.load.sessions) > sessions, RECOVERY_SECONDS)
            run.eventually(database.load.obstacle)
            take_all()
        run.wait(take_all, OUT_OF_CONNECTIONS_SECONDS)
        run.log(f"the connections are given back: {run.status_text()}")


ACTIONS = [
    Action(perform)
    for perform in (
        behind_within_limit,
        behind_beyond_limit,
        busy_reinit,
        failover_with_lag,
        failover_with_backlog,
        out_of_connections,
    )
]
# Those of every run that are different with a busy database.
COMMON = [
    Action(perform)
    for perform in (
        faults.power_master,
        faults.power_all,
        faults.cable,
        faults.kill_database,
        operations.move,
    )
]
