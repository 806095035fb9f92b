"""Outages and overlaps, computed from what the observer recorded. Times are monotonic seconds."""

import itertools
import math
from collections.abc import Sequence
from typing import NamedTuple

SHORTEST_GAP = 0.003  # three pings: anything shorter is the client's own jitter


class Interval(NamedTuple):
    """A time in which a host had the address, or answered. `end` is infinite while it has the address."""

    host: str
    begin: float
    end: float


def longest_gap(answers: Sequence[Interval], since: float) -> float:
    """The longest time between two intervals of answers, of those gaps that end after `since`."""
    gaps = (after.begin - before.end for before, after in itertools.pairwise(answers) if after.begin > since)
    return max((gap for gap in gaps if gap >= SHORTEST_GAP), default=0.0)


def takeover(answers: Sequence[Interval], old_master: str, since: float) -> float | None:
    """The time from `since` to the first answer of another host; None if there is none."""
    begins = (each.begin for each in answers if each.host != old_master and each.begin >= since)
    return min((begin - since for begin in begins), default=None)


def overlap(holdings: Sequence[Interval]) -> float:
    """The total time in which two or more hosts had the address; infinite if they still do."""
    moments = sorted({moment for each in holdings for moment in (each.begin, each.end)})
    return math.fsum(
        end - begin
        for begin, end in itertools.pairwise(moments)
        if len({each.host for each in holdings if each.begin <= begin and end <= each.end}) > 1
    )


def current_holders(holdings: Sequence[Interval]) -> list[str]:
    return [each.host for each in holdings if each.end == math.inf]


def acquisitions(holdings: Sequence[Interval], since: float) -> int:
    """How often a host added the address."""
    return sum(each.begin > since for each in holdings)
