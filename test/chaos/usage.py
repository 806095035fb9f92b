"""The resources of a soak's nodes over time, and the table that judges them."""

import dataclasses
from collections import Counter, defaultdict
from dataclasses import dataclass

from chaos.flatness import RULE, Sample, Trend, trend
from chaos.resources import KIB, Resource


@dataclass(frozen=True)
class Row:
    node: str
    part: str
    resource: Resource
    trend: Trend | None
    restarts: int

    @property
    def verdict(self) -> str:
        if self.trend is None:
            return "too few samples"
        return "flat" if self.trend.is_flat(self.resource.allowed) else "GROWS"

    def amount(self, value: int) -> str:
        return f"{value / KIB:.0f} KiB" if self.resource.is_bytes else str(value)

    def violation(self) -> str | None:
        subject = f"{self.resource.name} of {self.node} ({self.part})"
        if self.trend is None:
            return f"{subject}: a quarter of the run has no sample; raise --minutes"
        if self.trend.is_flat(self.resource.allowed):
            return None
        first, last = self.amount(self.trend.after_warm_up), self.amount(self.trend.end)
        return f"{subject} grew from {first} to {last}; allowed are {self.amount(self.resource.allowed)} more"


class Usage:
    def __init__(self) -> None:
        self.series: dict[tuple[str, str, Resource], list[Sample]] = defaultdict(list)
        self.pids: dict[tuple[str, str], set[int]] = defaultdict(set)

    def record(self, seconds: float, node: str, part: str, values: dict[Resource, int]) -> None:
        for resource, value in values.items():
            self.series[node, part, resource].append((seconds, value))

    def rows(self, seconds: float) -> list[Row]:
        return [
            Row(node, part, resource, trend(samples, seconds), max(0, len(self.pids[node, part]) - 1))
            for (node, part, resource), samples in sorted(self.series.items(), key=lambda each: each[0][:2])
        ]

    def csv(self) -> str:
        lines = ["seconds,node,part,resource,value"]
        for (node, part, resource), samples in self.series.items():
            lines += [f"{moment:.1f},{node},{part},{resource.name},{value}" for moment, value in samples]
        return "\n".join(lines) + "\n"


def text(rows: list[Row]) -> str:
    form = "{:<5}{:<9}{:<16}{:>14}{:>12}{:>12}{:>11}{:>11}  {}"
    titles = ("NODE", "PART", "RESOURCE", "AFTER WARM-UP", "END", "PEAK", "GROWTH", "ALLOWED", "VERDICT")
    lines = [form.format(*titles)]
    for row in rows:
        found = row.trend
        values = (found.after_warm_up, found.end, found.peak, found.growth) if found else ()
        amounts = [row.amount(value) for value in values] or ["-"] * 4
        verdict = row.verdict + (f" (restarts: {row.restarts})" if row.restarts else "")
        allowed = row.amount(row.resource.allowed)
        lines.append(form.format(row.node, row.part, row.resource.name, *amounts, allowed, verdict))
    return "\n".join([*lines, RULE])


def as_json(rows: list[Row]) -> list[dict[str, object]]:
    return [
        {
            "node": row.node,
            "part": row.part,
            "resource": row.resource.name,
            "allowed": row.resource.allowed,
            "trend": dataclasses.asdict(row.trend) if row.trend else None,
            "restarts": row.restarts,
            "verdict": row.verdict,
        }
        for row in rows
    ]


def largest_growth(before: Counter[str], after: Counter[str], count: int) -> str:
    """The classes whose live objects grew most."""
    return ", ".join(f"{name} +{size / KIB:.0f} KiB" for name, size in (after - before).most_common(count))
