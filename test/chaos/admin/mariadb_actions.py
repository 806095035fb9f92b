"""The actions that are particular to MariaDB."""

from . import replica_actions
from .checks import Violation
from .deck import Action
from .definition_actions import change, ensure_adopted
from .mariadb import MariaDB
from .run import CONVERGENCE_SECONDS, NotApplied, Run

WAITING = "SHOW STATUS LIKE 'Rpl_semi_sync_master_wait_sessions'"


def mariadb(run: Run) -> MariaDB:
    assert isinstance(run.database, MariaDB)
    return run.database


def before_acknowledgement(run: Run) -> None:
    """The master dies while a commit is in its binary log, and no standby has acknowledged it."""
    database, master, standbys = mariadb(run), run.master, run.standbys
    for standby in standbys:
        standby.signal("STOP", standby.processes(database.program))
    waits = run.wait(lambda: not database.sql(master, WAITING).endswith("\t0"), 2)
    master.power_off()
    for standby in standbys:
        # A killed server never reads what its socket holds, so that commit is on the master alone.
        standby.signal(run.random.choice(["CONT", "KILL"]), standby.processes(database.program))
    run.await_writes(f"after the loss of {master}")
    master.power_on()
    if not waits:
        raise NotApplied("no commit was waiting")


def unsafe_setting(run: Run) -> None:
    """SET GLOBAL turns semi-synchronous replication or a flush off."""
    setting = run.random.choice(
        ["rpl_semi_sync_master_enabled", "rpl_semi_sync_master_timeout", "sync_binlog"]
    )
    database, master = mariadb(run), run.master
    run.log(f"SET GLOBAL {setting} = 0 on {master}")
    database.sql(master, f"SET GLOBAL {setting} = 0")
    if not run.wait(lambda: database.sql(master, f"SELECT @@{setting}") != "0", CONVERGENCE_SECONDS):
        raise Violation(f"{setting} stays 0 on {master}")
    run.settle()
    run.probe()


def write_on_standby(run: Run) -> None:
    """root writes on a standby. Status must name that, and koi replica reinit undoes it."""
    ensure_adopted(run)
    run.settle()
    standby = run.standby()
    mariadb(run).sql(standby, "DELETE FROM app.ballast LIMIT 1")
    if not run.wait(lambda: "transactions of its own" in run.status_text(), CONVERGENCE_SECONDS):
        raise Violation(f"status does not name the write on {standby}: {run.status_text()}")
    change(run, f"replica reinit {standby.name} --yes", "done")


ACTIONS = [
    Action(perform)
    for perform in (before_acknowledgement, unsafe_setting, write_on_standby, replica_actions.never_promoted)
]
BUSY = [Action(before_acknowledgement), *replica_actions.COMMON]
