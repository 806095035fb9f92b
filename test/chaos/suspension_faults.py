"""Faults that suspend a master, and faults and orders during its suspension."""

import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from typing import Any

from chaos.faults import KINDS, SUSPEND, Draw, kind
from chaos.group_faults import Repairs, another_node, insist, wait_until
from chaos.orders import obeyed
from chaos.stage import LAN, Stage
from chaos.successor import Successor

Strike = Callable[[Stage, Draw], Repairs]

# Seconds after which a lease of profile normal has lapsed, and its holder cannot have been replaced yet.
LAPSE = (0.8, 1.2)


class SuspensionCounter:
    """Counts what the daemons have logged. The oracle does not rely on it."""

    def __init__(self, stage: Stage) -> None:
        self.stage = stage
        self.read = dict.fromkeys(stage.names, 0)

    def take(self) -> tuple[int, int]:
        """The suspensions and the resumptions since the last call."""
        text = ""
        for name in self.read:
            new = self.stage.machine(name).said(self.read[name])
            self.read[name] += len(new)
            text += new
        return text.count(": suspended, epoch "), text.count(": resumed after ")


def cut(stage: Stage, draw: Draw) -> Repairs:
    network: Any = stage.site.network
    network.split([draw.node], [name for name in stage.names if name != draw.node], LAN)
    return [network.heal]


def switch_out(stage: Stage, draw: Draw) -> Repairs:
    """Returns when the leases have lapsed."""
    network: Any = stage.site.network
    for name in stage.names:
        network.mute(name, LAN)
    time.sleep(draw.dice.uniform(*LAPSE))
    return [network.heal]


def freeze(stage: Stage, below: str) -> Repairs:
    assert stage.cgroup
    file = stage.cgroup.folder / below / "cgroup.freeze"
    file.write_text("1")
    return [lambda: file.write_text("0")]


def freeze_machine(stage: Stage, draw: Draw) -> Repairs:
    """It is short, because only a fence covers a machine that wakes after it was replaced."""
    return freeze(stage, draw.node)


def freeze_all(stage: Stage, draw: Draw) -> Repairs:
    repairs = freeze(stage, ".")
    time.sleep(draw.dice.uniform(*LAPSE))
    return repairs


def after_lapse(ways: tuple[str, ...], stage: Stage, draw: Draw) -> Repairs:
    """In half of the rounds the other nodes can replace the master meanwhile."""
    if draw.dice.random() < 0.5:
        repairs = switch_out(stage, draw)
    else:
        repairs = cut(stage, draw)
        time.sleep(draw.dice.uniform(*LAPSE))
    way = draw.dice.choice(ways)
    stage.say(f"by {way}")
    strike: Any = KINDS[way].strike
    return [*repairs, *strike(stage, draw)]


def maintenance(stage: Stage, draw: Draw) -> Repairs:
    """The master learns of the maintenance only when it is suspended."""
    operator = another_node(stage, draw, draw.node)
    repairs = cut(stage, draw)
    time.sleep(draw.dice.uniform(*LAPSE))

    def is_accepted() -> bool:
        # The command koi can take so long to start that the master is replaced first.
        answer = stage.machine(operator).ask("maintenance", 10, on=True, noWait=True)
        return bool(answer and answer["code"] == 0)

    wait_until(is_accepted, "the maintenance did not begin")
    return [*repairs, lambda: time.sleep(1), lambda: insist(stage, operator, "maintenance", "off")]


def handover(stage: Stage, draw: Draw) -> Repairs:
    """The switch fails when the handover is ordered, or when the old daemon has exited."""
    machine = stage.machine(draw.node)
    pool = ThreadPoolExecutor(1)
    order = pool.submit(obeyed, stage, draw.node, "handover")
    pool.shutdown(wait=False)
    if draw.dice.random() < 0.5:
        wait_until(lambda: machine.ended() or order.done(), "the handover did not end")

    def adopt_successor() -> None:
        order.result()
        if machine.ended():
            machine.process = Successor(int((machine.folder / "state/lock").read_text()))

    return [*switch_out(stage, draw), adopt_successor]


def register(name: str, what: str, strike: Strike, lengths: tuple[float, float] | None = None) -> None:
    kind(name, what, keeps=False, alone=True, needs=SUSPEND, hits_master=True, lengths=lengths)(strike)


register("short-cut", "a master is cut off for about a second", cut, LAPSE)
register("switch-out", "no node hears another", switch_out)
register("freeze-machine", "a master's machine stands still for about a second", freeze_machine, LAPSE)
register("freeze-all", "all machines stand still", freeze_all)
register("lapse-maintenance", "maintenance begins during a suspension", maintenance)
register("lapse-handover", "the switch is out during a handover", handover)
for part, event, kinds in (
    ("daemon", "loses its daemon", ("kill-daemon", "kill-daemon-guard", "stop-daemon")),
    ("guard", "loses guards or its launcher", ("kill-guard", "kill-guards", "stop-guards", "kill-launcher")),
    ("shutdown", "is shut down", ("clean-stop",)),
):
    register(f"lapse-{part}", f"a suspended master {event}", partial(after_lapse, kinds))
