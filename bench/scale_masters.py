"""Who was master of which group when, by the runners' own records."""

import math
from dataclasses import dataclass

from harness.overlaps import overlapping


@dataclass
class Term:
    """From the start of a promote script to the end of the demote script, or to the node's death."""

    node: str
    group: str
    begin: float
    end: float = math.inf
    demoted: bool = False

    epoch = None  # the records have none

    @property
    def until(self) -> float:
        return self.end


class Masters:
    def __init__(self, group_of: dict[str, str]) -> None:
        self.group_of = group_of
        self.terms: list[Term] = []
        self.open: dict[str, Term] = {}

    def script(self, when: float, node: str, word: str) -> None:
        if word == "promote-begins" and node not in self.open:
            self.open[node] = Term(node, self.group_of[node], when)
            self.terms.append(self.open[node])
        elif word == "demote-ends" and node in self.open:
            term = self.open.pop(node)
            term.end, term.demoted = when, True

    def killed(self, node: str, when: float) -> None:
        if node in self.open:
            self.open.pop(node).end = when

    def holders(self) -> dict[str, str]:
        """The master of each group that has one."""
        return {term.group: term.node for term in self.open.values()}

    def demotions(self, since: float) -> int:
        """How many masters that were alive gave their group up."""
        return sum(term.demoted and term.end >= since for term in self.terms)

    def overlaps(self) -> list[tuple[Term, Term]]:
        """Pairs of terms of one group of which the second began before the first had ended."""
        return overlapping(self.terms)
