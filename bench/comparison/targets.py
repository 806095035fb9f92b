"""koi's targets, as ratios to its rivals."""

from dataclasses import dataclass
from typing import NamedTuple

from bench.comparison.build import is_baseline
from bench.comparison.metrics import FALSE_FAILOVERS, SILENT_OVERLAP
from bench.comparison.results import Results, Series
from harness.disturbances import DISTURBANCES

BUSY_SECONDS = 600
CONNECTIONS = 1000
NOT_MEASURED = "not measured"


class Verdict(NamedTuple):
    label: str
    target: str
    measured: str
    result: str


def judge(holds: bool, koi: Series) -> str:
    if koi.failures:
        return "missed: a run failed"
    return "met" if holds else "missed"


@dataclass(frozen=True)
class Ratio:
    label: str
    key: str
    rival: str
    rival_key: str
    limit: float
    at_least: bool = False

    def verdict(self, results: Results) -> Verdict:
        label = f"{self.label}, to {self.rival}"
        target = f"{'at least' if self.at_least else 'at most'} {self.limit:g}"
        koi = results.by_product(self.key).get("koi", Series())
        ours, theirs = koi.median(), results.by_product(self.rival_key).get(self.rival, Series()).median()
        if ours is None or not theirs:
            return Verdict(label, target, "", judge(False, koi) if koi.failures else NOT_MEASURED)
        ratio = ours / theirs
        holds = ratio >= self.limit if self.at_least else ratio <= self.limit
        return Verdict(label, target, f"{ratio:.2f}", judge(holds, koi))


FAILOVER = (
    Ratio("planned move", "move gap", "keepalived", "move gap", 4),
    Ratio("daemon killed", "killed takeover", "keepalived", "killed takeover", 0.5),
    Ratio("leader's daemon killed", "killed-leader takeover", "keepalived", "killed takeover", 0.5),
    Ratio("silent node", "silent gap", "keepalived", "silent gap", 2),
    Ratio("silent leader", "silent-leader gap", "keepalived", "silent gap", 2),
    Ratio("silent node", "silent gap", "Pacemaker", "silent gap", 0.2),
    Ratio("silent leader", "silent-leader gap", "Pacemaker", "silent-leader gap", 0.2),
    Ratio("silent node with a gateway", "gateway silent gap", "keepalived", "gateway silent gap", 2),
    Ratio("silent leader with a gateway", "gateway silent-leader gap", "keepalived", "gateway silent gap", 2),
    Ratio("silent node with a fence", "fence silent-leader gap", "Pacemaker", "fence silent gap", 0.5),
    Ratio(
        "silent leader with a fence", "fence silent-leader gap", "Pacemaker", "fence silent-leader gap", 0.5
    ),
)
COST = (
    Ratio("idle CPU of an address node", "vip cpu", "Pacemaker", "vip cpu", 1.1),
    Ratio("memory of a node", "vip memory", "Pacemaker", "vip memory", 1),
    Ratio("idle CPU of an elector", "member cpu", "etcd", "member cpu", 1.1),
    Ratio("idle CPU of a runner", "runner cpu", "etcd", "member cpu", 0.5),
    Ratio("put with one client", "put latency", "etcd", "put latency", 1),
    Ratio("puts a second with 32 clients", "put rate", "etcd", "put rate", 2.5, at_least=True),
)
POSTGRESQL = (
    Ratio("idle CPU of a node with its database", "postgresql cpu", "Patroni", "postgresql cpu", 1.3),
    Ratio("memory of a node with its database", "postgresql memory", "Patroni", "postgresql memory", 1.2),
    Ratio("write outage after a lost node", "postgresql lost", "Patroni", "postgresql lost", 0.11),
    Ratio("write outage in a planned move", "postgresql move", "Patroni", "postgresql move", 0.6),
)


def busy_database(results: Results) -> Verdict:
    label, target = "write outage of a busy database, beyond an idle one", "at most 1,500 ms"
    koi = results.by_product("postgresql lost busy").get("koi", Series())
    busy, idle = koi.median(), results.by_product("postgresql lost").get("koi", Series()).median()
    if busy is None or idle is None:
        return Verdict(label, target, "", judge(False, koi) if koi.failures else NOT_MEASURED)
    holds = busy - idle <= 1500
    is_small = holds and results.parts["postgresql"].connections < CONNECTIONS
    return Verdict(
        label, target, f"{busy - idle:,.0f} ms", "too few connections" if is_small else judge(holds, koi)
    )


def quick_reload(results: Results) -> Verdict:
    label, target = "a setting that needs a reload", "at most 2,000 ms"
    koi = results.by_product("postgresql reload").get("koi", Series())
    if (millis := koi.median()) is None:
        return Verdict(label, target, "", judge(False, koi) if koi.failures else NOT_MEASURED)
    return Verdict(label, target, f"{millis:,.0f} ms", judge(millis <= 2000, koi))


def no_gap(results: Results) -> Verdict:
    """A demotion takes the address away for about 100 ms. A few milliseconds are the client's own delays."""
    label = "silent leader that is not the master, longest outage"
    koi = results.by_product("silent-leader-only gap").get("koi", Series())
    if not koi.values:
        return Verdict(label, "under 10 ms", "", judge(False, koi) if koi.failures else NOT_MEASURED)
    longest = max(koi.values)
    return Verdict(label, "under 10 ms", f"{longest:.0f} ms", judge(longest < 10, koi))


def no_overlap(results: Results) -> Verdict:
    koi = SILENT_OVERLAP.by_product(results).get("koi", Series())
    longest = SILENT_OVERLAP.figure(koi)
    if koi.unhealed:
        return Verdict(SILENT_OVERLAP.label, "0 ms", "until healed", "missed")
    if longest is None:
        return Verdict(SILENT_OVERLAP.label, "0 ms", "", NOT_MEASURED)
    return Verdict(SILENT_OVERLAP.label, "0 ms", SILENT_OVERLAP.format(longest), judge(longest == 0, koi))


def no_false_failover(results: Results) -> Verdict:
    label, target = FALSE_FAILOVERS.label, f"0 in {BUSY_SECONDS} s"
    koi = FALSE_FAILOVERS.by_product(results).get("koi", Series())
    if not koi.values:
        return Verdict(label, target, "", judge(False, koi) if koi.failures else NOT_MEASURED)
    count, seconds = sum(koi.values), results.parts["busy"].seconds
    result = "run too short" if count == 0 and seconds < BUSY_SECONDS else judge(count == 0, koi)
    return Verdict(label, target, f"{count:g} in {seconds:g} s", result)


def quick_resumption(results: Results) -> Verdict:
    label, target = "a new connection after a disturbance", "at most 1,000 ms"
    rows = [
        results.by_product(f"direct {each.name} new").get("koi", Series()).values for each in DISTURBANCES
    ]
    if not all(rows):
        return Verdict(label, target, "", NOT_MEASURED)
    longest = max(map(max, rows))
    return Verdict(label, target, f"{longest:,.0f} ms", judge(longest <= 1000, Series()))


def no_slower_failover(results: Results) -> list[Verdict]:
    labels = {"default failover": "failover", "pooled port wait": "failover for pooled clients"}
    return [
        Ratio(label, key, baseline, key, 1.05).verdict(results)
        for key, label in labels.items()
        for baseline in filter(is_baseline, results.by_product(key))
    ]


def verdicts(results: Results) -> list[Verdict]:
    return [
        *(ratio.verdict(results) for ratio in FAILOVER),
        no_gap(results),
        no_overlap(results),
        no_false_failover(results),
        *(ratio.verdict(results) for ratio in COST + POSTGRESQL),
        busy_database(results),
        quick_reload(results),
        quick_resumption(results),
        *no_slower_failover(results),
    ]
