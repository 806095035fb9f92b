"""The rounds of a soak: orders, reconfiguration, and the faults that leave the measured daemons alive.

Orders go to the socket, because the start of a JVM for each would cost more than all daemons together.
"""

import dataclasses
import random
import shutil
import signal

from chaos.faults import ETCD, KINDS, Draw, Kind, aim, lasting
from chaos.group_faults import Repairs, another_node, named_group, wait_until
from chaos.layout import Section, folder_of
from chaos.stage import Stage

ELECTORS = 3
NODES = 5
# Its daemon is restarted, so that the others see new incarnations. It is not measured.
RESTARTED_NODE = "e"
# Its guards and launcher are restarted, so that its daemon replaces them.
RESTARTED_GUARDS_NODE = "c"
MOVES_A_ROUND = 20

# The only node that a fault may hit; None: any.
FAULTS: dict[str, str | None] = {
    **dict.fromkeys(("stop-daemon", "kill-services", "slow-disk", "full-disk")),
    **dict.fromkeys(("cut", "mute", "deaf", "cut-pair", "loss")),
    **dict.fromkeys(("kill-guard", "stop-guards", "kill-launcher"), RESTARTED_GUARDS_NODE),
    **dict.fromkeys(("kill-daemon", "clean-stop", "power"), RESTARTED_NODE),
}


def order(stage: Stage, operator: str, command: str, **fields: object) -> bool:
    answer = stage.machine(operator).ask(command, 20, timeoutMillis=15_000, **fields)
    stage.say(f"{command} {fields} on {operator}: {answer and (answer['code'], answer['message'])}")
    return answer is not None and answer["code"] == 0


def insist(stage: Stage, operator: str, command: str, **fields: object) -> None:
    failure = f"`{command}` {fields} did not succeed on {operator}"
    wait_until(lambda: order(stage, operator, command, **fields), failure)


def reconfigure_all(stage: Stage) -> None:
    for name in stage.names:
        stage.configure(name)
    for name in stage.names:
        insist(stage, name, "reconfigure")


def moves(stage: Stage, draw: Draw) -> Repairs:
    masters = dict(stage.masters)
    for _ in range(MOVES_A_ROUND):
        group = draw.dice.choice(sorted(masters))
        masters[group] = another_node(stage, draw, masters[group])
        order(stage, draw.dice.choice(stage.names), "move", group=group, node=masters[group])
    return []


def replace_group(stage: Stage, draw: Draw) -> Repairs:
    """A name is never used again, so whatever a daemon keeps by name adds up."""
    sections = stage.layout.sections
    old, new = named_group(stage, draw), f"g{max(int(name[1:]) for name in sections) + 1}"
    sections[new] = Section(sections.pop(old).profile)
    for name in stage.names:
        stage.add_services(stage.machine(name), new)
    reconfigure_all(stage)

    def remove_scripts() -> None:
        wait_until(lambda: all(has_left(stage, name, old) for name in stage.names), f"{old} was not stopped")
        for name in stage.names:
            shutil.rmtree(stage.machine(name).folder / "etc" / folder_of(old))

    return [remove_scripts]


def has_left(stage: Stage, node: str, group: str) -> bool:
    view = stage.machine(node).status()
    return view is not None and all(each["name"] != group for each in view["groups"])


def change_group(stage: Stage, draw: Draw) -> Repairs:
    section = stage.layout.sections[named_group(stage, draw)]
    section.prefer = draw.dice.choice([None, *stage.names])
    reconfigure_all(stage)
    return []


def reload(stage: Stage, _draw: Draw) -> Repairs:
    stage.signal([stage.machine(name).process.pid for name in stage.names], signal.SIGUSR1)
    return []


def drain(stage: Stage, draw: Draw) -> Repairs:
    operator = draw.dice.choice(stage.names)
    order(stage, operator, "drain", node=draw.node)
    return [lambda: insist(stage, operator, "undrain", node=draw.node)]


def maintain_group(stage: Stage, draw: Draw) -> Repairs:
    group = named_group(stage, draw)
    insist(stage, draw.node, "maintenance", on=True, group=group)
    return [lambda: insist(stage, draw.node, "maintenance", on=False, group=group)]


# With the number of rounds in 100. The others are faults.
ORDERS = (
    (Kind("moves", "planned moves of groups", moves), 25),
    (Kind("replace-group", "a group is removed, and one with a new name is added", replace_group), 20),
    (Kind("change-group", "a group gets another preferred node", change_group), 5),
    (Kind("reload", "every daemon reads its configuration again", reload), 5),
    (Kind("drain", "a node is drained, and undrained", drain), 5),
    (Kind("maintenance", "maintenance of one group", maintain_group), 5),
)


def plan(dice: random.Random, stage: Stage) -> list[tuple[Kind, Draw]]:
    draw = Draw(aim(dice, stage), lasting(dice, stage.options.shortest, stage.options.longest), dice)
    of_etcd = [each for each in KINDS.values() if each.needs == ETCD and stage.etcd]
    fault = dice.choice([*(KINDS[name] for name in FAULTS), *of_etcd])
    weights = [weight for _, weight in ORDERS]
    chosen = dice.choices([*(each for each, _ in ORDERS), fault], [*weights, 100 - sum(weights)])[0]
    if chosen is not fault:
        return [(chosen, dataclasses.replace(draw, seconds=min(draw.seconds, 1)))]
    return [(fault, dataclasses.replace(draw, node=FAULTS.get(fault.name) or draw.node))]
