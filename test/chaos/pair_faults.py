"""Faults of a pair with `tiebreak manual` or `fence`."""

import time

from chaos.cables import cut
from chaos.faults import FENCE, PAIR, Draw, kind
from chaos.group_faults import Repairs
from chaos.orders import obeyed
from chaos.pair_stage import FENCE_DELAY, PairStage
from chaos.stage import Broken
from harness.cluster import await_that

PATIENCE = 40


def await_daemon(stage: PairStage, name: str) -> None:
    """The peer may fence it once more while it starts."""

    def answers() -> object:
        stage.start_fenced()
        return stage.machine(name).status()

    await_that(answers, PATIENCE, f"the daemon of {name} answers", 0.2)


def cut_reboot(stage: PairStage, draw: Draw) -> Repairs:
    heal: Repairs = cut(stage, draw)
    time.sleep(draw.dice.uniform(0, 3) * stage.wait)
    stage.kill_all_of(draw.node)
    stage.start(draw.node)
    await_daemon(stage, draw.node)
    earlier = len(stage.switch.requests)
    time.sleep(3 * stage.wait)
    if stage.peer(draw.node) in stage.switch.requests[earlier:]:
        raise Broken(f"{draw.node} fenced its peer without having heard it since its start")
    return heal


def both_fence(stage: PairStage, draw: Draw) -> Repairs:
    with stage.switch.lock:
        heal: Repairs = cut(stage, draw)
        await_that(lambda: len(set(stage.switch.requests)) == 2, PATIENCE, "both agents run")
    await_that(lambda: len(stage.fenced) == 2, PATIENCE, "both machines are off")
    return heal


def slow_switch(stage: PairStage, draw: Draw) -> Repairs:
    stage.switch.seconds = draw.dice.uniform(FENCE_DELAY / 2, FENCE_DELAY - 2)
    heal: Repairs = cut(stage, draw)
    await_that(lambda: stage.fenced, PATIENCE, "a machine is off")
    stage.switch.seconds = 0
    if len(set(stage.switch.requests)) > 1:
        raise Broken("each node fenced the other, although the switch took less than fence.delay")
    return heal


def confirm_dead(stage: PairStage, draw: Draw) -> Repairs:
    """In half of the rounds the leader has continued alone before, so the survivor's log is behind."""
    _, lost = stage.rest
    survivor = stage.peer(lost)
    behind = draw.dice.random() < 0.5
    if behind:
        stage.kill_all_of(survivor)
        time.sleep(2 * stage.wait)
    stage.switch.unreachable.add(lost)
    stage.kill_all_of(lost)
    if behind:
        stage.start(survivor)
        await_daemon(stage, survivor)
    time.sleep(draw.dice.uniform(1, 3) * stage.wait)
    order = ("confirm-dead", lost, "--reason", "switched off", "--yes")
    await_that(lambda: obeyed(stage, survivor, *order) == 0, PATIENCE, "koi confirm-dead succeeds", 0.5)
    await_that(
        lambda: all(stage.serves(survivor, group) for group in stage.masters),
        PATIENCE,
        f"{survivor} is master of all groups",
        0.2,
    )
    stage.switch.unreachable.clear()
    return [lambda: stage.start(lost)]


ALONE = {"keeps": False, "alone": True}
kind("cut-reboot", "a node reboots during a cut", needs=PAIR, **ALONE)(cut_reboot)
kind("both-fence", "in a cut, each node switches the other off", needs=FENCE, **ALONE)(both_fence)
kind("slow-switch", "in a cut, the power switch takes seconds", needs=FENCE, **ALONE)(slow_switch)
kind("confirm-dead", "the leader is lost, and the operator says so", needs=PAIR, **ALONE)(confirm_dead)
