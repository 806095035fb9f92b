"""When writes resume after a zone is lost, and what the distance between zones costs a commit.

Needs root, and the packages mariadb-server, mariadb-backup and postgresql. Two zones have two nodes each, and
a third has a witness. Each zone is a routed subnet, and the profile is normal.
"""

import argparse
import contextlib
import itertools
import statistics
import subprocess
import sys
import time
from collections.abc import Iterator, Sequence
from typing import Any

from bench import report
from harness import cluster as demo
from harness.cluster import ROOT
from harness.mariadb_site import missing_for_mariadb
from harness.pgclient import Writer
from harness.postgresql_site import PATIENCE, missing_for_postgresql
from harness.zone_site import MariadbZones, PostgresqlZones, mariadb_keys

Row = tuple[str, str, list[float], int | None]

TIMES = "time {\n  profile normal\n}\n"
OUTAGE_AIM_MILLIS = 2046 + 2000  # the lease wait of that profile, and 2 s
ROUND_TRIPS_MILLIS = (2, 30, 100)
COMMITS = 40
# The return of a zone loads this machine, which can suspend the master and so delay the grace (SAFETY S7).
REST_SECONDS = 5
FIRST_IDS = itertools.count(1, 10**7)


@contextlib.contextmanager
def writing(site: Any, nodes: Sequence[str], **options: Any) -> Iterator[Writer]:
    """Fails at the end if a row that was acknowledged is missing."""
    writer = site.writer_to(nodes, **options)
    writer.first_id = next(FIRST_IDS)
    writer.start()
    try:
        yield writer
    finally:
        writer.stop()
    site.writer = writer
    if lost := site.lost_rows():
        raise demo.Failure(f"{len(lost)} acknowledged rows are lost")


def await_rows(writer: Writer, since: float, count: int) -> list[tuple[int, float, float]]:
    """The rows that were sent after that moment, and acknowledged."""
    demo.await_that(lambda: writer.rows_since(since) >= count, PATIENCE, "writes succeed", 0.1)
    return [row for row in writer.acknowledged if row[1] > since]


def outage_millis(site: Any, of_master: bool) -> float:
    """From the cut to the first acknowledgement after it. The client knows which nodes are left."""
    site.await_replicating()
    time.sleep(REST_SECONDS)
    master = site.await_replicating()
    remote = site.synchronous_standbys(master)
    lost, left = (site.zone_of(master), remote) if of_master else (remote, [master])
    with contextlib.ExitStack() as writers:
        before = writers.enter_context(writing(site, [master], timeout=1 if of_master else PATIENCE))
        await_rows(before, time.monotonic(), 50)
        after = writers.enter_context(writing(site, left, timeout=5)) if of_master else before
        cut = time.monotonic()
        site.subnets.unplug(site.subnets.subnet_of[lost[0]])
        unplugged = time.monotonic()
        site.cut_power(lost)
        await_rows(after, unplugged, 1)
        # An answer that had left the zone may arrive just after the cut.
        resumed = min(row[2] for row in after.acknowledged if row[2] > unplugged + 0.1)
    site.power_on()
    return (resumed - cut) * 1000


def commit_millis(site: Any) -> float:
    """The median of one client on the master's machine."""
    master = site.await_replicating()
    with writing(site, [master], place=master, pause=0.02, timeout=PATIENCE) as writer:
        rows = await_rows(writer, 0, COMMITS)
    return statistics.median(acknowledged - sent for _, sent, acknowledged in rows) * 1000


def measure(database: str, rounds: int) -> list[Row]:
    site: Any = MariadbZones() if database == "mariadb" else PostgresqlZones()
    try:
        keys = mariadb_keys() if database == "mariadb" else "template postgresql  clients 10.9.0.0/16"
        site.install(TIMES, services=False)
        (file := site.folder / "cluster.conf").write_text(f"service {database} {{ {keys} }}\n")
        site.execute("a", "koi", "status", "--wait", "90s")
        site.execute("a", "koi", "apply", str(file), "--yes")
        site.create_application(site.await_replicating())
        added: dict[int, list[float]] = {millis: [] for millis in ROUND_TRIPS_MILLIS}
        for _ in range(rounds):
            near = commit_millis(site)
            for millis, values in added.items():
                with site.subnets.delayed(millis):
                    values.append((commit_millis(site) - near) / millis)
        rows: list[Row] = [
            (f"{database}, what {millis} ms add to a commit", "round trips", values, None)
            for millis, values in added.items()
        ]
        with site.subnets.delayed(ROUND_TRIPS_MILLIS[0]):
            for whose, of_master in (("master's", True), ("standbys'", False)):
                values = [outage_millis(site, of_master) for _ in range(rounds)]
                rows.append((f"{database}, outage without the {whose} zone", "ms", values, OUTAGE_AIM_MILLIS))
        return rows
    finally:
        site.remove()


def main() -> None:
    words = argparse.ArgumentParser(prog="bench/zones", description=__doc__.splitlines()[0])
    words.add_argument("-n", type=int, default=5, help="how many rounds (default: 5)")
    words.add_argument("--only", choices=("mariadb", "postgresql"))
    words.add_argument("--markdown", action="store_true", help="print the table as Markdown")
    words.add_argument("--no-build", action="store_true", help="use the programs as they are built")
    asked = words.parse_args()
    if asked.n < 1:
        words.error("-n must be at least 1")
    databases = [asked.only] if asked.only else ["postgresql", "mariadb"]
    for database in databases:
        if reason := missing_for_mariadb() if database == "mariadb" else missing_for_postgresql():
            sys.exit(f"bench/zones: {reason}")
    if not asked.no_build:
        subprocess.run([ROOT / "bin/build"], check=True)
    try:
        rows = [row for database in databases for row in measure(database, asked.n)]
    except demo.Failure as failure:
        sys.exit(f"bench/zones: {failure}")
    except KeyboardInterrupt:
        sys.exit(130)
    print(f"{report.table(rows, asked.markdown)}\n\n{report.where()}")


if __name__ == "__main__":
    main()
