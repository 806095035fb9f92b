"""Faults of a whole zone, also just after the master has moved between zones."""

import time
from collections.abc import Callable
from typing import Any

from chaos.faults import ZONES, Draw, kind
from chaos.orders import obeyed
from chaos.stage import LAN, Stage
from chaos.stage import ZONES as LABELS

Heals = list[Callable[[], object]]
Strike = Callable[[Stage, Draw], Heals]


def zone_of(node: str) -> list[str]:
    return [name for name, zone in LABELS.items() if zone == LABELS[node]]


def cut(stage: Stage, draw: Draw) -> Heals:
    network: Any = stage.site.network
    inside = zone_of(draw.node)
    network.split(inside, [name for name in stage.names if name not in inside], LAN)
    return [network.heal]


def power(stage: Stage, draw: Draw) -> Heals:
    """The cut comes first, so that no machine is heard after another has died."""
    heals = cut(stage, draw)
    for name in zone_of(draw.node):
        stage.kill_all_of(name)
    return [*heals, stage.site.start]


def after_move(strike: Strike) -> Strike:
    def struck(stage: Stage, draw: Draw) -> Heals:
        former = stage.master()
        target = draw.dice.choice([name for name in stage.names if name not in zone_of(former)])
        obeyed(stage, former, "promote", target, "--no-wait")
        time.sleep(draw.dice.uniform(0, 0.3))
        node = draw.dice.choice((target, target, former))
        stage.say(f"the zone of {node}")
        return strike(stage, Draw(node, draw.seconds, draw.dice))

    return struck


for word, what, fault in (("power", "loses its power", power), ("cut", "hears only itself", cut)):
    options = {"place": "network", "alone": True, "needs": ZONES}
    kind(f"zone-{word}", f"a zone {what}", **options)(fault)
    kind(f"move-zone-{word}", f"just after a move, a zone {what}", **options)(after_move(fault))
