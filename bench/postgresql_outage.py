"""The write outage of PostgreSQL in one fault; for bench/postgresql and bench/rivals."""

import contextlib
import itertools
import os
import random
import re
import time
from collections.abc import Callable
from pathlib import Path

from bench.patroni_site import ADDRESSES, HANDSHAKE, PatroniSite
from harness.cluster import ROOT, await_that
from harness.network import run
from harness.pgclient import Writer
from harness.postgresql_site import APPLICATION, PATIENCE, VIP, DatabaseSite, PostgresqlSite, with_poolers


class KoiSite:
    """The same operations as PatroniSite. The client writes through the virtual IP."""

    def __init__(self, profile: str, max_connections: int = 100, root: Path = ROOT) -> None:
        self.profile, self.max_connections, self.site = profile, max_connections, PostgresqlSite()
        self.site.use_checkout(root)
        self.power_off, self.power_on = self.site.power_off, self.site.power_on
        self.await_replicating, self.lost_rows = self.site.await_replicating, self.site.lost_rows
        self.remove, self.network, self.cgroups = self.site.remove, self.site.network, self.site.cgroups

    def install(self) -> None:
        for name in self.site.data_nodes:
            folder = self.site[name].folder / "postgresql/etc" / self.site.version / "main/conf.d"
            (folder / "bench.conf").write_text(f"max_connections = {self.max_connections}\n")
            (folder / "bench.conf").chmod(0o644)
        self.site.install(f"time {{\n  profile {self.profile}\n}}\n")
        self.site.create_application(self.await_replicating())

    def install_with_poolers(self) -> None:
        self.site.install(f"time {{\n  profile {self.profile}\n}}\n", services=False)
        self.site.apply_first(with_poolers(ADDRESSES.values()))
        self.site.create_application(self.await_replicating())

    def start_writer(self) -> None:
        self.writer: Writer = self.site.start_writer()
        self.writer.handshake = HANDSHAKE

    def conninfo(self, name: str) -> str:
        return APPLICATION.replace(VIP, ADDRESSES[name])

    def as_superuser(self, name: str, *statements: str) -> None:
        self.site.psql(name, *statements)

    def prepare_changes(self) -> None:
        """Takes the services into the cluster's definition."""
        master = self.await_replicating()
        export = self.site.execute(master, "koi", "export", "--local")
        self.definition: str = re.sub(r"(?m)^revision .*\n", "", export)
        self.apply(master, self.definition)

    def apply(self, name: str, definition: str) -> None:
        file = self.site[name].folder / "cluster.conf"
        file.write_text(definition)
        self.site.execute(name, "koi", "apply", str(file), "--settle", "0")

    def set(self, master: str, setting: str, value: str) -> None:
        self.add_keys(master, f"settings {{ {setting} {value} }}")

    def add_keys(self, master: str, keys: str) -> None:
        template = "template postgresql\n"
        self.apply(master, self.definition.replace(template, f"{template}{keys}\n"))

    def move(self, master: str) -> None:
        self.site.execute(master, "koi", "promote", random.choice(self.site.others(master)).name)

    def restart(self, master: str) -> None:
        self.site.execute(master, "koi", "restart", "postgresql")


def idle_cpu(site: KoiSite | PatroniSite | DatabaseSite, seconds: float = 30) -> list[float]:
    """Percent of a core for each node, with its database and all scripts. Stop the client first."""

    network = site.network
    assert network is not None

    def used(name: str) -> float:
        ticks = 0
        for pid in run("ip", "netns", "pids", network.machine(name)).split():
            with contextlib.suppress(OSError):  # it has ended, and counts with its parent
                ticks += sum(
                    map(int, Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()[11:15])
                )
        return ticks / os.sysconf("SC_CLK_TCK")

    before = [used(name) for name in "abc"]
    time.sleep(seconds)
    return [100 * (used(name) - start) / seconds for name, start in zip("abc", before, strict=True)]


def pauses(writer: Writer, since: float, longer_than: float) -> int:
    """How often writes have paused for more than so many seconds."""
    times = [row[2] for row in writer.acknowledged if row[2] > since]
    return sum(later - earlier > longer_than for earlier, later in itertools.pairwise(times))


def outage(
    site: KoiSite | PatroniSite | DatabaseSite,
    fault: Callable[[str], None],
    finish: Callable[[str], None] = lambda _: None,
) -> float:
    """In milliseconds. `finish` completes the fault after the measurement."""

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
    finish(master)
    site.power_on()
    return measured
