"""The actions of a run and their order."""

import random
from collections.abc import Callable, Sequence
from dataclasses import dataclass

from .run import Run

# A cluster can be upgraded from the last release only once, so this action comes first.
UPGRADE = "upgrade"
MAX_ATTEMPTS = 3


@dataclass(frozen=True)
class Action:
    """`perform` begins with a cluster that is OK, and undoes what it broke. Its docstring is the help."""

    perform: Callable[[Run], None]

    @property
    def name(self) -> str:
        return self.perform.__name__.replace("_", "-")

    @property
    def help(self) -> str:
        return (self.perform.__doc__ or "").partition("\n")[0]


class Deck:
    """Deals every name once, in an order that depends only on the seed, and then shuffles again."""

    def __init__(self, names: Sequence[str], seed: int) -> None:
        self._random = random.Random(seed)
        self._repeatable = sorted(set(names) - {UPGRADE})
        self._pile = [UPGRADE] * (UPGRADE in names) + self._shuffled()
        self._attempts = dict.fromkeys(names, 0)
        self.occurred = dict.fromkeys(names, 0)

    def _shuffled(self) -> list[str]:
        return self._random.sample(self._repeatable, len(self._repeatable))

    @property
    def missing(self) -> list[str]:
        return sorted(name for name, count in self.occurred.items() if count == 0)

    def draw(self, time_is_over: bool) -> str | None:
        """None when the run ends: the time is over, and no action that has yet to occur is left."""
        if time_is_over:
            self._pile = [name for name in self._pile if name in self.missing]
        elif not self._pile:
            self._pile = self._shuffled()
        return self._pile.pop(0) if self._pile else None

    def record(self, name: str, applied: bool) -> None:
        self._attempts[name] += 1
        if applied:
            self.occurred[name] += 1
        elif self._attempts[name] < MAX_ATTEMPTS:
            self._pile.append(name)
