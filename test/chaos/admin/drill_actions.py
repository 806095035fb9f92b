"""Drills, and what interrupts them. The run itself checks that the client loses no write."""

import contextlib
import json
from collections.abc import Iterator
from typing import Any

from .checks import Violation
from .deck import Action
from .definition_actions import FAULTS, await_rollout, change
from .installation import SECOND_GROUP
from .run import NotApplied, Run

# The template for Redis refuses the others, since its clients need not confirm their writes.
DRILL_FAULTS = {"redis": ["move"], "postgresql": ["move", "daemon", "silence"]}
DRILL_FAULTS["mariadb"] = DRILL_FAULTS["postgresql"]


def latest_drill(run: Run) -> dict[str, Any]:
    found: dict[str, Any] = {}

    def read() -> bool:
        for machine in run.site.machines:
            answered, output = machine.attempt("koi drill report -o json")
            if answered:
                found.update(json.loads(output.splitlines()[-1])["drills"][0])
                return True
        return False

    if not run.wait(read, 60):
        raise Violation(f"`koi drill report` does not answer: {run.status_text()}")
    run.log(f"the drill has {found['outcome']}: {found['message'] or 'nothing is lost'}")
    if any(result["step"] == "count" and "are lost" in result["text"] for result in found["results"]):
        raise Violation(f"a drill has lost test writes: {found['message']}")
    return found


@contextlib.contextmanager
def without_second_master(run: Run) -> Iterator[None]:
    """koi refuses a fault that would also hit the master of another group."""
    run.master.run(f"koi demote --group {SECOND_GROUP}")
    try:
        yield
    finally:
        run.wait(lambda: run.any_machine().attempt(f"koi elect --group {SECOND_GROUP}")[0], 120)


def begin(run: Run, faults: list[str]) -> None:
    run.master.run("koi upgrade finalize")
    change(run, f"drill default --yes --fault {run.random.choice(faults)} --no-wait", "running")


def end(run: Run) -> dict[str, Any]:
    await_rollout(run)
    return latest_drill(run)


def repeat_after_failure(run: Run, drill_record: dict[str, Any]) -> None:
    """As status advises: it is DEGRADED until a drill passes."""
    if drill_record["outcome"] != "failed":
        return
    if not run.wait(lambda: run.master.attempt("koi drill default --dry-run")[0], 300):
        raise Violation(f"no drill is possible after the faults have ended: {run.status_text()}")
    begin(run, ["move"])
    if (again := end(run))["outcome"] == "failed":
        raise Violation(f"a drill fails again after the faults have ended: {again['message']}")


def require_return(run: Run, what: str) -> None:
    home = run.master
    run.await_ok()
    if run.master is not home:
        raise Violation(f"{what} has left the group on {run.master}, and not on {home}")


def drill(run: Run) -> None:
    """koi drill, by a move, a crash or silence."""
    with without_second_master(run):
        begin(run, DRILL_FAULTS[run.database.name])
        result = end(run)
    if result["outcome"] == "failed":
        raise Violation(f"a drill of a sound cluster has failed: {result['message']}")
    if result["outcome"] == "stopped":
        raise NotApplied(result["message"])  # a busy machine can move the master
    require_return(run, "a drill that has passed")


def cancelled_drill(run: Run) -> None:
    """koi cancel during a drill."""
    with without_second_master(run):
        begin(run, DRILL_FAULTS[run.database.name])
        run.pause(run.random.uniform(0, 20))
        run.wait(lambda: run.any_machine().attempt("koi cancel --yes")[0], 120)
        result = end(run)
    if result["outcome"] == "failed":
        raise Violation(f"a cancelled drill blames a node: {result['message']}")
    if "meanwhile" in (result["message"] or ""):
        raise NotApplied(result["message"])
    require_return(run, "a cancelled drill")


def fault_in_drill(run: Run) -> None:
    """A fault strikes during a drill."""
    fault = run.random.choice(FAULTS[run.database.name])
    begin(run, ["move"])
    run.pause(run.random.uniform(0, 15))
    run.log(Action(fault).name)
    with contextlib.suppress(NotApplied):  # the drill has stopped the server that was to be killed
        fault(run)
    repeat_after_failure(run, end(run))


ACTIONS = [Action(perform) for perform in (drill, cancelled_drill, fault_in_drill)]
