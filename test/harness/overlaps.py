"""Checks promotions for two masters at once, and for epochs that do not grow.

The promotions come from a log: `harness.scripts_log` reads that of the tests' scripts, `chaos.oracle` that
of the chaos service, and `bench.scale_masters` that of many runners.
"""

from collections.abc import Iterable
from typing import Protocol, TypeVar


class Promotion(Protocol):
    """The time during which a node may have acted as a group's master."""

    @property
    def group(self) -> str: ...
    @property
    def node(self) -> str: ...
    @property
    def epoch(self) -> int | None: ...
    @property
    def begin(self) -> float: ...
    @property
    def until(self) -> float: ...


P = TypeVar("P", bound=Promotion)


def overlapping(promotions: Iterable[P]) -> list[tuple[P, P]]:
    """The pairs of one group and two nodes that share an instant, each with its earlier one first."""
    ordered = sorted(promotions, key=lambda each: each.begin)
    return [
        (first, second)
        for index, second in enumerate(ordered)
        for first in ordered[:index]
        if first.group == second.group and first.node != second.node and first.until > second.begin
    ]


def out_of_order(promotions: Iterable[P]) -> list[tuple[P | None, P]]:
    """Each promotion whose epoch is not above its group's highest, after the one that had that."""
    found: list[tuple[P | None, P]] = []
    highest: dict[str, tuple[int, P]] = {}
    for promotion in sorted(promotions, key=lambda each: each.begin):
        epoch, before = highest.get(promotion.group, (-1, None))
        if promotion.epoch is None or promotion.epoch <= epoch:
            found.append((before, promotion))
        else:
            highest[promotion.group] = (promotion.epoch, promotion)
    return found
