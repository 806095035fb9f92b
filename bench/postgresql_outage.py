"""The write outage of PostgreSQL in one fault; for bench/postgresql and bench/rivals."""

import random
import time
from collections.abc import Callable

from bench.patroni_site import PatroniSite
from harness.cluster import await_that
from harness.pgclient import Writer
from harness.postgresql_site import PATIENCE, PostgresqlSite


class KoiSite:
    """The same operations as PatroniSite. The client writes through the virtual IP."""

    def __init__(self, profile: str) -> None:
        self.profile, self.site = profile, PostgresqlSite()
        self.power_off, self.power_on = self.site.power_off, self.site.power_on
        self.await_replicating, self.lost_rows = self.site.await_replicating, self.site.lost_rows
        self.remove, self.network = self.site.remove, self.site.network

    def begin(self) -> None:
        self.site.install(f"time {{\n  profile {self.profile}\n}}\n")
        self.site.create_application(self.await_replicating())
        self.writer: Writer = self.site.start_writer()

    def move(self, master: str) -> None:
        self.site.execute(master, "koi", "promote", random.choice(self.site.others(master)).name)


def outage(site: KoiSite | PatroniSite, fault: Callable[[str], None]) -> float:
    """In milliseconds."""

    def await_writes() -> None:
        since = time.monotonic()
        await_that(lambda: site.writer.rows_since(since) >= 50, PATIENCE, "writes succeed", 0.1)

    master = site.await_replicating()
    await_writes()
    time.sleep(random.uniform(1, 2))  # anywhere between two renewals
    begin = time.monotonic()
    fault(master)
    await_writes()
    measured = 1000 * site.writer.longest_outage(begin)
    site.power_on()
    return measured
