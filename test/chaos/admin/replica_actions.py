"""The commands for a database's replicas, and the loss of a node while they run."""

import contextlib
import time
from collections.abc import Iterator
from typing import Any

from .checks import Violation
from .deck import Action
from .definition_actions import await_rollout, change, ensure_adopted, is_under_way
from .machines import VIP, Machine
from .monitor import client_of
from .postgresql_actions import postgresql
from .run import RECOVERY_SECONDS, NotApplied, Run

ASYNCHRONOUS_OK = "OK (ASYNC)"
# SAFETY D7: how much older than the failure the master's last known position can be.
POSITION_AGE_SECONDS = 5
# Longer than a failover, so that one which must not happen would have.
NO_FAILOVER_SECONDS = 30
# Less than the shortest command takes, a backup.
FIRST_LOSS_SECONDS = 2


def operate(run: Run, words: str) -> dict[str, Any]:
    """Returns the roll-out as it has ended. Undisturbed, it must succeed.

    A node is lost in each call until that has interrupted the command once, and then in half of the draws.
    """
    ensure_adopted(run)
    run.settle()
    command = " ".join(words.split()[:2])
    if command in run.interrupted and run.random.random() < 0.5:
        change(run, f"{words} --yes", "done")
    else:
        change(run, f"{words} --yes --no-wait", "running")
        run.pause(run.random.uniform(0, 10 if command in run.interrupted else FIRST_LOSS_SECONDS))
        machine = run.any_machine()
        if is_under_way(run):
            run.interrupted.add(command)
            run.log(f"{run.describe(machine)} is off during `koi {command}`")
        else:
            run.log(f"{run.describe(machine)} is off")
        machine.power_off()
        run.pause(run.random.choice([1, 15]))
        machine.power_on()
        if run.database.name == "redis" and command == "replica reinit" and machine is run.master:
            await_redis_master(run, copied=run.site[words.split()[-1]])
        await_rollout(run)
    run.settle()
    rollout: dict[str, Any] = dict(client_of(run.master).definition_history()["rollout"] or {})
    run.log(f"{rollout['state']}: {rollout['failure'] or words}")
    return rollout


def await_redis_master(run: Run, copied: Machine) -> None:
    """A crashed master and an emptied replica prove nothing, so koi may ask for consent (SAFETY D2).

    The third node has followed all the time. The administrator consents, and no lost write is excused.
    """
    (third,) = (standby for standby in run.standbys if standby is not copied)
    booted = time.monotonic()

    def takes_writes() -> bool:
        run.follow_advice(third)
        return run.writer.acknowledged_since(booted) > 0

    if not run.wait(takes_writes, RECOVERY_SECONDS):
        raise Violation(f"there is no way to a master while {copied} is copied anew: {run.status_text()}")


def set_keys(run: Run, words: str) -> None:
    ensure_adopted(run)
    change(run, f"service set {run.database.name} {words} --cluster", "done")


def reinit(run: Run) -> None:
    """A standby is copied anew, and what was set aside is deleted."""
    ensure_adopted(run)
    run.settle()
    operate(run, f"replica reinit {run.standby().name}")
    run.master.run("koi replica prune --yes")


def limit(run: Run) -> None:
    """max_connections is raised or lowered, and koi restart applies it."""
    database = postgresql(run)
    present = database.sql(run.master, "SHOW max_connections")
    value = run.random.choice([each for each in ("60", "100", "140") if each != present])
    set_keys(run, f"settings.max_connections={value}")
    if operate(run, "restart postgresql")["state"] != "done" or set(limits(run)) != {value}:
        change(run, "restart postgresql --yes", "done")
    run.eventually(lambda: None if set(limits(run)) == {value} else f"max_connections is {limits(run)}")


def limits(run: Run) -> list[str]:
    command = postgresql(run).psql("SHOW max_connections")
    return [machine.attempt(command)[1].strip() for machine in run.site.machines]


def unit_restart(run: Run) -> None:
    """Debian's systemctl restart postgresql."""
    database, started = postgresql(run), "SELECT pg_postmaster_start_time()"
    ensure_adopted(run)
    run.settle()
    machine = run.any_machine()
    run.log(f"systemctl restart postgresql on {run.describe(machine)}")
    before = database.sql(machine, started)
    machine.run("systemctl reset-failed && systemctl restart postgresql")
    run.settle()
    if database.sql(machine, started) == before:
        said = machine.run("journalctl -u postgresql -n 20")
        raise Violation(f"`systemctl restart postgresql` on {machine} has restarted nothing:\n{said}")
    if failed := machine.run("systemctl list-units --no-legend --failed 'postgresql*'").strip():
        raise Violation(f"`systemctl restart postgresql` on {machine} has left: {failed}")


def never_promoted(run: Run) -> None:
    """A standby gets promotable false, and the master dies."""
    ensure_adopted(run)
    run.settle()
    barred = run.standby()
    set_keys(run, f"promotable=false --node {barred.name}")
    run.settle()
    was_master = run.master is barred
    run.probe()
    run.settle()
    if run.master is barred and not was_master:
        raise Violation(f"{barred} was promoted, although it has promotable false")
    set_keys(run, f"promotable= --node {barred.name}")


@contextlib.contextmanager
def asynchronous_mode(run: Run) -> Iterator[None]:
    def is_in_force() -> bool:
        return all(
            monitor.latest and monitor.latest["verdict"] == ASYNCHRONOUS_OK for monitor in run.monitors
        )

    ensure_adopted(run)
    run.settle()
    set_keys(run, "sync_replicas=0 max_failover_lag=1MB")
    if not run.wait(is_in_force, RECOVERY_SECONDS):
        raise Violation(f"the verdict is not {ASYNCHRONOUS_OK}: {run.status_text()}")
    yield
    if not run.wait(is_in_force, RECOVERY_SECONDS):
        raise Violation(f"the verdict is not {ASYNCHRONOUS_OK} again: {run.status_text()}")
    set_keys(run, "sync_replicas= max_failover_lag=")


def asynchronous(run: Run) -> None:
    """Replication is asynchronous and stands still, and the master dies within the lag limit or beyond it."""
    database, beyond = postgresql(run), run.random.random() < 0.5
    with asynchronous_mode(run):
        master, begin = run.master, time.monotonic()
        master.signal("STOP", database.sql(master, "SELECT pid FROM pg_stat_replication").split())
        if beyond:
            database.sql(master, "SELECT pg_logical_emit_message(true, 'chaos', repeat('x', 2000000))")
        run.pause(POSITION_AGE_SECONDS if beyond else 2)
        run.log(f"{master} dies {'beyond' if beyond else 'within'} the limit")
        master.power_off()
        if not beyond:
            run.excuse(begin - 1, time.monotonic())
            run.await_writes("after a failover within the lag limit")
        elif run.writes_within(NO_FAILOVER_SECONDS):
            raise Violation("a standby was promoted beyond max_failover_lag")
        master.power_on()


def backup(run: Run) -> None:
    """The master takes a backup."""
    operate(run, "replica backup")


def restore(run: Run) -> None:
    """The group returns to a moment ago. No earlier write may be lost, and no later one may stay."""
    database = postgresql(run)
    ensure_adopted(run)
    change(run, "replica backup", "done")
    run.await_writes("after a backup", count=20)
    before = time.monotonic()
    target = database.sql(run.master, "SELECT clock_timestamp()")
    after = time.monotonic()
    run.await_writes("after the target time", count=20)
    undone = {write.row for write in run.writer.writes[:] if write.error is None and write.sent > after}
    rollout = operate(run, f"replica restore --to '{target}'")
    if rollout["state"] != "done" and "the restored data" not in rollout["failure"]:
        raise NotApplied(rollout["failure"])  # and nothing is lost, as the next check shows
    run.excuse(before, time.monotonic())
    if kept := undone & database.read(VIP, len(run.writer.writes)).rows:
        raise Violation(f"the restore is done, and {len(kept)} later rows are still there")


COMMON = [Action(reinit)]
POSTGRESQL = [Action(perform) for perform in (limit, unit_restart, never_promoted, asynchronous)]
PGBACKREST = [Action(perform) for perform in (backup, restore)]
