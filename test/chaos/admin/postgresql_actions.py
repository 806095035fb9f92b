"""The actions that are particular to PostgreSQL."""

import contextlib
import fcntl
import signal
from collections.abc import Callable, Iterator
from pathlib import Path

from .deck import Action
from .machines import Machine
from .operations import in_maintenance, move_to
from .postgresql import SLOW_ARCHIVE_FLAG, PostgreSQL
from .run import RECOVERY_SECONDS, NotApplied, Run

# Longer than `start` waits for a recovery, so that koi must decide what to do with one that goes on.
RECOVERY_HOLD_SECONDS = 40
BACKLOG_SEGMENTS = 12


def postgresql(run: Run) -> PostgreSQL:
    assert isinstance(run.database, PostgreSQL)
    return run.database


def reload(run: Run, machine: Machine) -> None:
    """A server that does not run reads its files when it starts."""
    machine.signal("HUP", machine.processes(run.database.program)[:1])


@contextlib.contextmanager
def altered_system(run: Run, setting: str, value: str) -> Iterator[None]:
    database = postgresql(run)
    run.log(f"{setting} = '{value}' on {run.master}")
    database.sql(run.master, f"ALTER SYSTEM SET {setting} = '{value}'", "SELECT pg_reload_conf()")
    yield
    for machine in run.site.machines:  # a rewind or a clone copies the setting
        if not machine.attempt(database.psql(f"ALTER SYSTEM RESET {setting}"))[0]:
            machine.attempt(f"sed -i '/^{setting} /d' {database.data}/postgresql.auto.conf")
        reload(run, machine)


def harmless_setting(run: Run) -> None:
    """ALTER SYSTEM sets work_mem."""
    with altered_system(run, "work_mem", "8MB"):
        run.await_writes("with another work_mem", count=20)


def unsafe_setting(run: Run) -> None:
    """ALTER SYSTEM lowers synchronous_commit."""
    run.begin_unprotected()
    with altered_system(run, "synchronous_commit", run.random.choice(["off", "local"])):
        run.watch()


def replication_setting(run: Run) -> None:
    """ALTER SYSTEM empties synchronous_standby_names."""
    run.begin_unprotected()
    with altered_system(run, "synchronous_standby_names", ""):
        run.watch()


def blocking_setting(run: Run) -> None:
    """ALTER SYSTEM makes transactions read-only."""
    with altered_system(run, "default_transaction_read_only", "on"):
        run.watch()


def database_typo(run: Run) -> None:
    """The standbys get a configuration file with a syntax error."""
    file, standbys = f"{postgresql(run).config}/conf.d/tuning.conf", run.standbys
    for machine in standbys:
        machine.path(file).write_text("work_mem = 8 MB\n")
        reload(run, machine)
    run.watch()
    for machine in standbys:
        machine.path(file).unlink()
        reload(run, machine)


def manual_primary(run: Run) -> None:
    """In maintenance, the primary is started by hand without standby.signal."""
    database = postgresql(run)
    with in_maintenance(run):
        run.master.run(f"pg_ctlcluster {database.version} main stop && rm {database.data}/standby.signal")
        run.begin_unprotected()
        run.master.run(f"pg_ctlcluster --skip-systemctl-redirect {database.version} main start")
        run.writes_within(10, count=10)
    run.settle()
    run.watch()


def archive_backlog(run: Run) -> None:
    """A planned move while the archive is slow and many segments wait for it."""
    database, master = postgresql(run), run.master
    master.path(SLOW_ARCHIVE_FLAG).touch()
    try:
        segment = ["SELECT pg_logical_emit_message(false, 'backlog', '')", "SELECT pg_switch_wal()"]
        database.sql(master, *segment * BACKLOG_SEGMENTS)
        move_to(run, run.standby())
    finally:
        master.path(SLOW_ARCHIVE_FLAG).unlink()


@contextlib.contextmanager
def blocked_opening(file: Path) -> Iterator[Callable[[], bool]]:
    """Whoever opens the file meanwhile waits. Gives a function that says whether somebody does."""
    with open(file) as held:
        fcntl.fcntl(held, fcntl.F_SETSIG, signal.SIGURG)  # unlike SIGIO, it is ignored
        fcntl.fcntl(held, fcntl.F_SETLEASE, fcntl.F_WRLCK)
        yield lambda: fcntl.fcntl(held, fcntl.F_GETLEASE) != fcntl.F_WRLCK


def is_stopping(pid_file: Path) -> bool:
    try:
        return "stopping" in pid_file.read_text().split()
    except FileNotFoundError:
        return True


def long_recovery(run: Run) -> None:
    """The master dies with changes that no standby has, and its crash recovery takes long.

    The changes are in its files and follow its last checkpoint, so only a complete recovery lets a rewind
    find them. Their transaction id is used again by the next master, where it commits.
    """
    database, master = postgresql(run), run.master
    # A rewind copies each page that has changed since the last checkpoint that all nodes have.
    table = database.sql(master, "CHECKPOINT", "SELECT pg_relation_filepath('ballast')")
    run.await_writes("after a checkpoint")
    senders = database.sql(master, "SELECT pid FROM pg_stat_replication WHERE state = 'streaming'")
    master.signal("STOP", senders.split())
    database.sql(master, "CHECKPOINT", "BEGIN", "DELETE FROM ballast", "ROLLBACK")
    master.power_off()
    if not run.writes_within(RECOVERY_SECONDS / 3, count=20):
        master.power_on()
        raise NotApplied("koi had given up the standbys before the master died")
    with blocked_opening(master.data_disk / database.version / "main" / table) as is_opened:
        master.power_on()
        run.wait(is_opened, RECOVERY_SECONDS / 3)
        startup = master.attempt("pgrep -f '^postgres: .*startup'")[1].split()
        master.signal("STOP", startup)
    if not startup:
        raise NotApplied("no crash recovery has begun")
    run.log(f"the recovery on {master} is held")
    pid_file = f"{database.data}/postmaster.pid"
    if run.wait(lambda: is_stopping(master.path(pid_file)), RECOVERY_HOLD_SECONDS):
        run.log("koi stops the server before the recovery has ended")
    master.signal("CONT", startup)


ACTIONS = [
    Action(perform)
    for perform in (
        harmless_setting,
        unsafe_setting,
        replication_setting,
        blocking_setting,
        database_typo,
        manual_primary,
        archive_backlog,
        long_recovery,
    )
]
