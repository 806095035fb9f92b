"""Orders and changes that concern single groups, and the upgrade from the release."""

import time
from collections.abc import Callable

from chaos.faults import GROUPS, LEVEL_1, Draw, Kind, kind
from chaos.orders import obeyed, unsettled
from chaos.stage import Broken, Stage

Repairs = list[Callable[[], object]]

PATIENCE_SECONDS = 40


def wait_until(condition: Callable[[], object], failure: str) -> None:
    end = time.monotonic() + PATIENCE_SECONDS
    while not condition():
        if time.monotonic() > end:
            raise Broken(f"{failure} within {PATIENCE_SECONDS} s")
        time.sleep(0.1)


def insist(stage: Stage, node: str, *words: str) -> None:
    """Repeats an order until it succeeds: just after a fault there may be no leader."""
    wait_until(lambda: obeyed(stage, node, *words) == 0, f"`koi {' '.join(words)}` did not succeed on {node}")


def another_node(stage: Stage, draw: Draw, than: str) -> str:
    return str(draw.dice.choice([name for name in stage.names if name != than]))


def named_group(stage: Stage, draw: Draw) -> str:
    return str(draw.dice.choice(sorted(stage.layout.sections)))


def maybe_disturb(stage: Stage, draw: Draw, node: str) -> Repairs:
    """In half of the rounds a fault hits the node while the order is being carried out."""
    if draw.dice.random() < 0.5:
        return []
    return list(unsettled(stage, Draw(node, draw.seconds, draw.dice)))


def reconfigure(stage: Stage, node: str) -> None:
    """Writes the layout to every koi.conf, and has one node propose it."""
    for name in stage.names:
        stage.configure(name)
    insist(stage, node, "reconfigure")


def reconfigure_all(stage: Stage) -> None:
    for name in stage.names:
        reconfigure(stage, name)


def move_group(stage: Stage, draw: Draw) -> Repairs:
    group = draw.dice.choice(stage.layout.declared())
    obeyed(stage, draw.node, "move", group, another_node(stage, draw, stage.masters[group]), "--no-wait")
    return []


def drain(stage: Stage, draw: Draw) -> Repairs:
    operator = another_node(stage, draw, draw.node)
    insist(stage, operator, "drain", draw.node, "--no-wait")
    repairs = maybe_disturb(stage, draw, draw.node)

    def undrain() -> None:
        wait_until(
            lambda: not any(stage.serves(draw.node, group) for group in stage.layout.declared()),
            f"the drained node {draw.node} did not give up its groups",
        )
        insist(stage, operator, "undrain", draw.node)

    return [*repairs, undrain]


def remove_group(stage: Stage, draw: Draw) -> Repairs:
    group = named_group(stage, draw)
    holder, section = stage.masters[group], stage.layout.sections[group]
    section.removed = True
    # The holder's own file may be the one that removes it, or may still have the group.
    reconfigure(stage, draw.node)
    repairs = maybe_disturb(stage, draw, holder)

    def add_again() -> None:
        wait_until(
            lambda: not any(stage.serves(name, group) for name in stage.names),
            f"the removed group {group} was not demoted",
        )
        reconfigure_all(stage)
        stage.readded[group] = time.monotonic()
        section.removed = False
        reconfigure_all(stage)

    return [*repairs, add_again]


def change_group(stage: Stage, draw: Draw) -> Repairs:
    group = named_group(stage, draw)
    section = stage.layout.sections[group]
    section.profile = draw.dice.choice((stage.options.profile, "normal"))
    section.prefer = draw.dice.choice([None, *stage.names])
    reconfigure(stage, draw.node)
    return [*maybe_disturb(stage, draw, stage.masters[group]), lambda: reconfigure_all(stage)]


def maintain_part(stage: Stage, draw: Draw) -> Repairs:
    group = draw.dice.choice(stage.layout.declared())
    holder = stage.masters[group]
    operator = another_node(stage, draw, holder)
    scope = draw.dice.choice((("--group", group), ("--node", holder)))
    insist(stage, operator, "maintenance", "on", *scope)
    repairs = unsettled(stage, Draw(holder, draw.seconds, draw.dice))
    return [*repairs, lambda: insist(stage, operator, "maintenance", "off", *scope)]


def swap_build(stage: Stage, draw: Draw) -> Repairs:
    if draw.dice.random() < 0.5:
        stage.machine(draw.node).terminate()
    else:
        stage.machine(draw.node).kill_daemon()

    def start() -> None:
        stage.install(draw.node, released=not stage.runs_release(draw.node))
        stage.start(draw.node)

    return [start]


def finalize(stage: Stage, draw: Draw) -> Repairs:
    """Upgrades the remaining nodes one by one, then raises the level while a fault hits."""
    for name in filter(stage.runs_release, stage.names):
        stage.machine(name).terminate()
        stage.install(name, released=False)
        stage.start(name)
        stage.settle(PATIENCE_SECONDS)
    operator = another_node(stage, draw, draw.node)
    stage.finalized = time.monotonic()
    obeyed(stage, operator, "upgrade", "finalize", "--no-wait")
    return [*unsettled(stage, draw), lambda: insist(stage, operator, "upgrade", "finalize")]


ALONE = {"keeps": False, "alone": True, "needs": GROUPS}
kind("move-group", "a planned move of one group", place="orders", needs=GROUPS)(move_group)
kind("drain", "a node is drained, and undrained", **ALONE)(drain)
kind("remove-group", "a held group is removed, and added again", **ALONE)(remove_group)
kind("change-group", "a held group gets another profile and preferred node", **ALONE)(change_group)
kind("part-maintenance", "maintenance of one group or node; its master is lost", **ALONE)(maintain_part)
kind("swap-build", "a daemon ends, and returns upgraded or downgraded", needs=LEVEL_1)(swap_build)
# Not drawn: it is the round in the middle of a run with --upgrade.
FINALIZE = Kind("finalize", "the feature level is raised", finalize, keeps=False, alone=True)
