"""The rows in which this build of koi is slower, or takes more, than its baseline."""

from typing import NamedTuple

from bench.comparison.metrics import SECTIONS, Metric
from bench.comparison.results import Results, Series

TOLERANCE = 0.05


class Regression(NamedTuple):
    label: str
    metric: Metric
    ours: Series
    before: Series

    def ratio(self) -> str:
        ours, before = self.metric.figure(self.ours), self.metric.figure(self.before)
        return f"{ours / before:.2f}" if ours and before else ""

    def evidence(self) -> str:
        """Helps to tell a change from noise."""
        ours, before = self.ours.values, self.before.values
        if min(len(ours), len(before)) < 2:
            return "too few runs for a range"
        is_apart = min(ours) > max(before) or max(ours) < min(before)
        return "in every run" if is_apart else "the ranges overlap"


def regressions(results: Results, baseline: str) -> list[Regression]:
    found = []
    for title, metrics in SECTIONS.items():
        for metric in metrics:
            products = metric.by_product(results)
            if "koi" in products and baseline in products:
                ours, before = products["koi"], products[baseline]
                if metric.cost(ours) > metric.cost(before) + TOLERANCE * abs(metric.cost(before)):
                    found.append(Regression(f"{title}: {metric.label}", metric, ours, before))
    return found
