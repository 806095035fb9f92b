"""What administrators do with the cluster definition. The first of these actions adopts the services."""

import contextlib
import json
from typing import Any

from koi import KoiError

from . import checks, faults
from .checks import Violation
from .deck import Action
from .machines import UNUSED_ADDRESS, Machine
from .monitor import client_of
from .run import RECOVERY_SECONDS, NotApplied, Run

UNDER_WAY = ("running", "taking-back")
# After a Redis master has crashed, a replica that has just restarted can make --accept-data-loss necessary.
FAULTS = {
    "redis": [faults.power_standby, faults.cable, faults.kill_daemon],
    "postgresql": [
        faults.power_standby,
        faults.cable,
        faults.kill_daemon,
        faults.kill_database,
        faults.power_all,
    ],
}
FAULTS["mariadb"] = FAULTS["postgresql"]


def change(run: Run, words: str, expected: str) -> dict[str, Any]:
    """Runs a command that rolls something out, and returns its JSON."""
    machine = run.any_machine()
    run.log(f"koi {words} on {run.describe(machine)}")
    output = machine.attempt(f"koi {words} --timeout {RECOVERY_SECONDS}s -o json")[1]
    result: dict[str, Any] = json.loads(output.splitlines()[-1])
    run.log(f"{result['state']}: {' '.join(result['message'].split())}")
    if result["state"] != expected:
        if expected == "taken-back" and result["state"] == "done":
            raise Violation(f"`koi {words}` has succeeded, although no server can start with that")
        await_rollout(run)
        raise NotApplied(f"it ended as {result['state']}")  # a busy machine can disturb a roll-out
    return result


def is_under_way(run: Run) -> bool | None:
    """Whether a roll-out is; None while there is no leader to ask."""
    with contextlib.suppress(KoiError):
        rollout = client_of(run.master).definition_history()["rollout"]
        return rollout is not None and rollout["state"] in UNDER_WAY
    return None


def await_rollout(run: Run) -> None:
    if not run.wait(lambda: is_under_way(run) is False, RECOVERY_SECONDS):
        raise Violation(f"a roll-out has not ended after {RECOVERY_SECONDS} s: {run.status_text()}")


def servers(run: Run) -> dict[Machine, list[str]]:
    return {machine: machine.processes(run.database.program)[:1] for machine in run.site.machines}


def defined_addresses(run: Run) -> str:
    database, export = run.database, run.master.run("koi export")
    return checks.defined_value(export, database.listen_parameter) or database.listen_values[0]


def verify_servers(run: Run, expected: str | None = None) -> None:
    """Every server listens as the definition says."""
    run.settle()
    defined = defined_addresses(run)
    if expected not in (None, defined):
        raise Violation(f"the definition has {run.database.listen_parameter} {defined!r}, not {expected!r}")
    run.eventually(
        lambda: checks.unequal_setting(defined, {m.name: run.database.listens(m) for m in run.site.machines})
    )


def set_addresses(run: Run, value: str) -> str:
    return f"service set {run.database.name} '{run.database.listen_parameter}={value}' --cluster"


def other_addresses(run: Run) -> str:
    present = defined_addresses(run)
    return next(value for value in run.database.listen_values if value != present)


def is_adopted(run: Run) -> bool:
    return f"service {run.database.name} " in run.master.attempt("koi export")[1]


def adopt(run: Run) -> None:
    """koi export --local is applied, which must restart nothing."""
    run.master.run("koi upgrade finalize")
    before, is_new = servers(run), not is_adopted(run)
    export = run.master.run("koi export --local >/root/cluster.conf 2>/dev/null && cat /root/cluster.conf")
    for machine in run.site.machines:
        machine.path("/root/cluster.conf").write_text(export)
    change(run, "apply /root/cluster.conf", "done" if is_new else "unchanged")
    if servers(run) != before:
        raise Violation("applying `koi export --local` has restarted a server")
    verify_servers(run)


def ensure_adopted(run: Run) -> None:
    if not is_adopted(run):
        adopt(run)


def good_change(run: Run) -> None:
    """A parameter of the database is changed in the definition."""
    ensure_adopted(run)
    value = other_addresses(run)
    change(run, set_addresses(run, value), "done")
    verify_servers(run, value)


def bad_change(run: Run) -> None:
    """The definition gets an address with which no server starts, and koi takes that back."""
    ensure_adopted(run)
    former = defined_addresses(run)
    change(run, set_addresses(run, UNUSED_ADDRESS), "taken-back")
    verify_servers(run, former)


def rollback(run: Run) -> None:
    """A good change, and koi config rollback."""
    ensure_adopted(run)
    former = defined_addresses(run)
    good_change(run)
    change(run, "config rollback", "done")
    verify_servers(run, former)


def restart_words(run: Run) -> str:
    return f"restart {run.database.name}" + run.random.choice(["", " --in-place"])


def rolling_restart(run: Run) -> None:
    """koi restart of the database, with a move or in place."""
    ensure_adopted(run)
    before = servers(run)
    change(run, restart_words(run), "done")
    if left_out := [machine.name for machine, pids in servers(run).items() if pids == before[machine]]:
        raise Violation(f"`koi restart` has not restarted the server on {', '.join(left_out)}")


def fault_in_rollout(run: Run) -> None:
    """A fault strikes during a good change, a bad one or a restart."""
    ensure_adopted(run)
    former, fault = defined_addresses(run), run.random.choice(FAULTS[run.database.name])
    bad = set_addresses(run, UNUSED_ADDRESS)
    words = run.random.choice([set_addresses(run, other_addresses(run)), bad, restart_words(run)])
    change(run, f"{words} --no-wait", "running")
    run.pause(run.random.uniform(0, 12))
    run.log(Action(fault).name)
    with contextlib.suppress(NotApplied):  # the roll-out has stopped the server that was to be killed
        fault(run)
    await_rollout(run)
    verify_servers(run, former if words == bad else None)


ACTIONS = [
    Action(perform)
    for perform in (adopt, good_change, bad_change, rollback, rolling_restart, fault_in_rollout)
]
