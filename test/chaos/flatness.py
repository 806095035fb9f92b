"""Decides whether a series of measurements is flat. No I/O."""

from collections.abc import Sequence
from dataclasses import dataclass

QUARTERS = 4
RULE = (
    "The first quarter of the run is warm-up. Each later quarter is represented by its lowest sample.\n"
    "A resource GROWS if the last quarter is above the second by more than ALLOWED, and above the\n"
    "third by more than a quarter of ALLOWED."
)

# Seconds since the run began, and the value.
Sample = tuple[float, int]


@dataclass(frozen=True)
class Trend:
    """The lowest samples of the second, third and last quarter of a run, and the highest of all three."""

    after_warm_up: int
    middle: int
    end: int
    peak: int

    @property
    def growth(self) -> int:
        return self.end - self.after_warm_up

    def is_flat(self, allowed: int) -> bool:
        """The lowest samples ignore a saw-tooth. The second condition passes a cache that has filled."""
        return self.growth <= allowed or self.end - self.middle <= allowed / 4


def trend(samples: Sequence[Sample], seconds: float) -> Trend | None:
    """None if a quarter after the warm-up has no sample."""
    quarters: list[list[int]] = [[] for _ in range(QUARTERS)]
    for moment, value in samples:
        quarters[min(QUARTERS - 1, int(QUARTERS * moment / seconds))].append(value)
    _, second, third, last = quarters
    if not (second and third and last):
        return None
    return Trend(min(second), min(third), min(last), max(second + third + last))
