"""The actions that are particular to Redis."""

import contextlib
import os
from collections.abc import Iterator

from harness.pgclient import DatabaseError

from .deck import Action
from .machines import Machine
from .operations import in_maintenance
from .redis import Redis
from .run import CONVERGENCE_SECONDS, NotApplied, Run

RECOVERY_HOLD_SECONDS = 15
MAX_CLIENTS = 20


def redis(run: Run) -> Redis:
    assert isinstance(run.database, Redis)
    return run.database


@contextlib.contextmanager
def configured(run: Run, setting: str, value: object) -> Iterator[None]:
    database, master = redis(run), run.master
    run.log(f"CONFIG SET {setting} {value} on {master}")
    _, original = database.administer(master, "CONFIG", "GET", setting)
    server = master.processes(database.program)[:1]
    database.administer(master, "CONFIG", "SET", setting, value)
    yield

    def is_undone() -> bool:
        if master.processes(database.program)[:1] != server:
            return True  # the setting has ended with the process
        try:
            database.administer(master, "CONFIG", "SET", setting, original)
        except DatabaseError:
            return False
        return True

    if not run.wait(is_undone, CONVERGENCE_SECONDS):
        raise DatabaseError(f"{master} does not take CONFIG SET {setting} {original}")


def harmless_setting(run: Run) -> None:
    """CONFIG SET changes the slow log."""
    with configured(run, "slowlog-max-len", 256):
        run.await_writes("with a longer slow log", count=20)


def unsafe_setting(run: Run) -> None:
    """CONFIG SET lowers appendfsync."""
    with configured(run, "appendfsync", run.random.choice(["no", "everysec"])):
        run.watch()


def replication_setting(run: Run) -> None:
    """CONFIG SET asks for more replicas than there are."""
    with configured(run, "min-replicas-to-write", 5):
        run.watch()


def blocking_setting(run: Run) -> None:
    """CONFIG SET lowers maxmemory below what is in use."""
    with configured(run, "maxmemory", "100kb"):
        run.watch()


def too_many_clients(run: Run) -> None:
    """A pool of connections reaches maxclients."""
    with configured(run, "maxclients", MAX_CLIENTS), contextlib.ExitStack() as pool:
        for _ in range(MAX_CLIENTS):
            with contextlib.suppress(DatabaseError):  # the last ones are refused
                pool.enter_context(redis(run).session(run.master.address))
        run.watch()


def endless_script(run: Run) -> None:
    """A Lua script on the master never ends."""
    database, master = redis(run), run.master
    with database.session(master.address) as session:
        session.send("EVAL", "while true do end", 0)
        run.watch()
    with contextlib.suppress(DatabaseError):  # koi may have ended the script or the server
        database.administer(master, "SCRIPT", "KILL")


def manual_primary(run: Run) -> None:
    """In maintenance, a replica is made a master by hand, and takes a write."""
    database, replica = redis(run), run.standby()
    with in_maintenance(run):
        run.log(f"REPLICAOF NO ONE on {replica}")
        database.administer(replica, "REPLICAOF", "NO", "ONE")
        with contextlib.suppress(DatabaseError):  # a former master may still refuse writes
            database.administer(replica, "SET", "stray", 1)
        run.writes_within(10, count=10)


def newest_aof(run: Run, machine: Machine) -> os.PathLike[str]:
    folder = machine.data_disk / os.path.relpath(redis(run).data, Redis.data_mount) / "appendonlydir"
    return max(folder.glob("appendonly.aof.*.incr.aof"), key=lambda file: int(file.name.split(".")[2]))


def shortened_aof(run: Run) -> None:
    """While one replica is stopped, the master dies and loses the end of its append-only file."""
    master, stopped = run.master, run.standby()
    stopped.run("systemctl stop koinode")
    file = newest_aof(run, master)
    size = os.path.getsize(file)
    # The manual says that koi may miss the loss of the last 5 s.
    run.await_writes(f"without the replica {stopped}", count=80)
    master.power_off()
    applies = newest_aof(run, master) == file
    if applies:
        run.log(f"{master} loses {os.path.getsize(file) - size} bytes")
        os.truncate(file, size)
    master.power_on()
    run.writes_within(20)  # koi may promote the complete replica, or wait for the other
    stopped.run("systemctl start koinode")
    if not applies:
        raise NotApplied("the file was rewritten meanwhile")


def long_recovery(run: Run) -> None:
    """The master dies, and its server takes long to start again."""
    master, program = run.master, run.database.program
    master.power_off()
    run.await_writes(f"after the loss of {master}")
    master.power_on()
    if not run.wait(lambda: master.processes(program), CONVERGENCE_SECONDS):
        raise NotApplied("no server has started")
    master.signal("STOP", master.processes(program))
    run.log(f"the server on {master} is held")
    run.pause(RECOVERY_HOLD_SECONDS)
    master.signal("CONT", master.processes(program))


ACTIONS = [
    Action(perform)
    for perform in (
        harmless_setting,
        unsafe_setting,
        replication_setting,
        blocking_setting,
        too_many_clients,
        endless_script,
        manual_primary,
        shortened_aof,
        long_recovery,
    )
]
