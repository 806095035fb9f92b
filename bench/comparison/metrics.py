"""The rows of the table."""

from dataclasses import dataclass

from bench.comparison.results import Results, Series
from harness.disturbances import DISTURBANCES


@dataclass(frozen=True)
class Metric:
    label: str
    unit: str
    keys: tuple[str, ...]  # the runs of several keys are pooled
    charted: bool = False
    more_is_better: bool = False
    leaderless_key: str = ""  # stands in for keepalived, which has no leader
    endless: str = "until healed"  # what the report says of a run without an end

    def by_product(self, results: Results) -> dict[str, Series]:
        pooled: dict[str, Series] = {}
        for key in self.keys:
            for product, series in results.by_product(key).items():
                pool = pooled.setdefault(product, Series())
                pool.values += series.values
                pool.failures += series.failures
                pool.unhealed += series.unhealed
        if pooled and (stand_in := results.by_product(self.leaderless_key).get("keepalived")) is not None:
            pooled["keepalived"] = stand_in
        return pooled

    def figure(self, series: Series) -> float | None:
        """The median; of two masters the longest, because a single overlap matters."""
        return max(series.values, default=None) if self.is_overlap() else series.median()

    def cost(self, series: Series) -> float:
        """Lower is better."""
        figure = self.figure(series)
        if figure is None or series.unhealed:
            return float("inf")
        return -figure if self.more_is_better else figure

    def is_overlap(self) -> bool:
        return self.keys[0].endswith("overlap")

    def format(self, value: float) -> str:
        digits = 2 if self.unit == "%" else 0 if value >= 10 or value == int(value) else 1 + (value < 5)
        return f"{value:,.{digits}f} {self.unit}".strip()


KILLED_OVERLAP = Metric("two masters, daemon killed", "ms", ("killed overlap", "killed-leader overlap"), True)
SILENT_OVERLAP = Metric(
    "two masters, silent node",
    "ms",
    ("silent overlap", "silent-leader overlap", "silent-leader-only overlap"),
    True,
)
FALSE_FAILOVERS = Metric("false failovers under load", "", ("false failovers",))


def client_metrics(path: str, charted: bool) -> tuple[Metric, ...]:
    return tuple(
        Metric(f"{fault}, {figure}", unit, (f"{path} {kind} {key}",), charted, endless="hangs")
        for kind, fault in (("move", "planned move"), ("cut", "power cut"))
        for key, figure, unit in (("failed", "failed transactions", ""), ("wait", "longest wait", "ms"))
    )


def disturbance_metrics(path: str, key: str, unit: str) -> tuple[Metric, ...]:
    return tuple(
        Metric(each.label, unit, (f"{path} {each.name} {key}",), endless="hangs") for each in DISTURBANCES
    )


SECTIONS = {
    "Lost connections of 10": disturbance_metrics("direct", "lost", ""),
    "Lost connections of 10 through PgBouncer": disturbance_metrics("pooled", "lost", ""),
    "Longest wait of a connected client": disturbance_metrics("direct", "wait", "ms"),
    "Longest wait of a client of PgBouncer": disturbance_metrics("pooled", "wait", "ms"),
    "From a disturbance's end until a new connection is served": disturbance_metrics("direct", "new", "ms"),
    "Failover with default time-outs": (
        Metric("lost node, write outage", "ms", ("default failover",)),
        Metric("only koi's port is cut, longest wait", "ms", ("direct port wait",), endless="hangs"),
        Metric("the same through PgBouncer", "ms", ("pooled port wait",), endless="hangs"),
        Metric("the same with a list of hosts", "ms", ("hosts port wait",), endless="hangs"),
    ),
    "Clients of PostgreSQL": client_metrics("direct", True),
    "Clients of PostgreSQL through PgBouncer": client_metrics("pooled", False),
    "Clients of a TCP service": client_metrics("echo", True),
    "Virtual IP": (
        Metric("daemon killed, until a new master answers", "ms", ("killed takeover",), True),
        Metric(
            "leader's daemon killed, until a new master answers",
            "ms",
            ("killed-leader takeover",),
            True,
            leaderless_key="killed takeover",
        ),
        Metric(
            "only the parent process killed, until a new master answers", "ms", ("killed-parent takeover",)
        ),
        Metric("daemon killed, outage", "ms", ("killed gap",)),
        Metric("leader's daemon killed, outage", "ms", ("killed-leader gap",), leaderless_key="killed gap"),
        Metric("silent node, outage", "ms", ("silent gap",), True),
        Metric("silent leader, outage", "ms", ("silent-leader gap",), True, leaderless_key="silent gap"),
        Metric("silent leader that is not the master, outage", "ms", ("silent-leader-only gap",)),
        KILLED_OVERLAP,
        SILENT_OVERLAP,
        Metric("two masters, planned move", "ms", ("move overlap",)),
        Metric("planned move, outage", "ms", ("move gap",), True),
        Metric("cold start", "ms", ("cold start",), True),
        FALSE_FAILOVERS,
        Metric("idle CPU of a node", "%", ("vip cpu",), True),
        Metric("memory of a node", "MB", ("vip memory",), True),
    ),
    "Two nodes and a gateway": (
        Metric("silent master, outage", "ms", ("gateway silent gap", "gateway silent-leader gap")),
        Metric("silent standby, outage", "ms", ("gateway silent-leader-only gap",)),
        Metric(
            "daemon killed, until a new master answers",
            "ms",
            ("gateway killed takeover", "gateway killed-leader takeover"),
        ),
        Metric(
            "two masters, daemon killed", "ms", ("gateway killed overlap", "gateway killed-leader overlap")
        ),
        Metric("two masters, silent node", "ms", ("gateway silent overlap", "gateway silent-leader overlap")),
        Metric("planned move, outage", "ms", ("gateway move gap",)),
    ),
    "Two nodes and a fence": (
        Metric("silent master that leads, outage", "ms", ("fence silent-leader gap",)),
        Metric("silent master that does not lead, outage", "ms", ("fence silent gap",)),
        Metric(
            "daemon killed, until a new master answers",
            "ms",
            ("fence killed takeover", "fence killed-leader takeover"),
        ),
        Metric("two masters, daemon killed", "ms", ("fence killed overlap", "fence killed-leader overlap")),
        Metric("two masters, silent node", "ms", ("fence silent overlap", "fence silent-leader overlap")),
        Metric("planned move, outage", "ms", ("fence move gap",)),
    ),
    "PostgreSQL": (
        Metric("lost node, write outage", "ms", ("postgresql lost",), True),
        Metric("the same with many connections and a standby that lags", "ms", ("postgresql lost busy",)),
        Metric("planned move, write outage", "ms", ("postgresql move",), True),
        Metric("a setting that needs a reload, until all servers have it", "ms", ("postgresql reload",)),
        Metric("idle CPU of a node with its database", "%", ("postgresql cpu",)),
        Metric("memory of a node with its database", "MB", ("postgresql memory",)),
    ),
    "Store": (
        Metric("put with one client", "ms", ("put latency",), True),
        Metric("puts a second with 32 clients", "", ("put rate",), True, more_is_better=True),
        Metric("idle CPU of a member", "%", ("member cpu",), True),
        Metric("idle CPU of a runner that is no elector", "%", ("runner cpu",)),
        Metric("memory of a member", "MB", ("member memory",), True),
        Metric("memory of a runner that is no elector", "MB", ("runner memory",)),
    ),
}
