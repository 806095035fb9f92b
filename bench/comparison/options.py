"""What a run measures, and for how long."""

import sys
from dataclasses import dataclass

from bench.comparison.build import THIS_BUILD, Build, is_baseline
from bench.comparison.results import Part
from bench.comparison.versions import reason_to_skip

PLAIN = "plain"  # one PostgreSQL server alone
PRODUCTS = ("koi", "keepalived", "Pacemaker", "etcd", "Patroni", PLAIN)
POSTGRESQL_ROWS = ("idle", "move", "lost", "lost-busy", "reload")


@dataclass(frozen=True)
class Options:
    products: tuple[str, ...] = PRODUCTS
    builds: tuple[Build, ...] = (THIS_BUILD,)
    faults: tuple[str, ...] = ()  # of the part vip; none means all
    rows: tuple[str, ...] = POSTGRESQL_ROWS
    profile: str = "instant"
    probe_millis: int | None = None
    token_millis: int = 200
    vip_rounds: int = 5
    cold_rounds: int = 3
    client_rounds: int = 2
    postgresql_rounds: int = 2
    failover_rounds: int = 3  # of the part disturbances
    connections: int = 1000  # to each server of a busy PostgreSQL
    put_rounds: int = 3
    put_seconds: float = 3
    warm_up_seconds: float = 60
    idle_seconds: float = 30
    busy_seconds: float = 600
    busy_processes: int = 40

    def runs(self, product: str, part: Part) -> bool:
        """Whether it was chosen and is installed. Notes a skip in the part."""
        if product_of(product) not in self.products:
            return False
        if (reason := reason_to_skip(product)) is not None:
            part.skipped[product] = reason
        return reason is None


def product_of(column: str) -> str:
    """All builds of koi are one product."""
    return THIS_BUILD.name if is_baseline(column) else column


def say(text: str) -> None:
    print(f"bench/rivals: {text}", file=sys.stderr, flush=True)


def record_failure(part: Part, metric: str, product: str, failure: Exception) -> None:
    say(f"{product}, {metric}: failed: {failure}")
    part.series(metric, product).failures.append(str(failure).partition("\n")[0])
