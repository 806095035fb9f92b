"""How long a major upgrade of a database stops writes. Needs root.

For PostgreSQL each size gets a new cluster with the installed version, which is upgraded to each later one in
turn. For MariaDB each round gets a new cluster, which makes a planned move and then goes from 10.11 to 11.8.
"""

import argparse
import signal
import statistics
import sys
import time
from pathlib import Path

from bench import report
from bench.postgresql_outage import KoiSite, outage
from harness import conda, mariadb_packages
from harness.cluster import Failure
from harness.mariadb_site import MariadbSite, definition
from harness.pgbench import MEGABYTES_PER_SCALE, pgbench_program

AIM_SECONDS = 20
AIM_PERCENT = 20
NEWEST = 18


def pauses(megabytes: int, repeats: int) -> list[float]:
    cluster = KoiSite("normal")
    site = cluster.site
    try:
        cluster.install()
        cluster.prepare_changes()
        master = cluster.await_replicating()
        fill = ("-i", "-I", "dtG", "-q", "-s", str(max(1, megabytes // MEGABYTES_PER_SCALE)), "app")
        program = str(pgbench_program())
        done = site[master].run("/usr/sbin/runuser", "-u", "postgres", "--", program, *fill, seconds=3600)
        if done.returncode != 0:
            raise Failure(done.stdout)
        cluster.start_writer()
        measured = []
        for version in range(int(site.version) + 1, NEWEST + 1)[-repeats:]:
            words = ("--to", str(version), "--program", str(conda.cached_postgresql(version)), "--yes")
            begun = time.monotonic()
            done = site[master].run("koi", "replica", "upgrade", *words, seconds=3600)
            if done.returncode != 0 or cluster.lost_rows():
                raise Failure(f"the upgrade has failed, or lost rows: {done.stdout}")
            measured.append(cluster.writer.longest_outage(begun))
            site.execute(master, "koi", "replica", "prune", "--yes")
        return measured
    finally:
        cluster.remove()


def mariadb_pauses() -> tuple[float, float]:
    """Those of a planned move and of the upgrade, in milliseconds."""
    site = MariadbSite()

    def install(version: str) -> None:
        for name in site.data_nodes:
            mariadb_packages.install(site[name].folder / "mariadb/run/usr", version)

    def move(master: str) -> None:
        site.execute(master, "koi", "promote", next(name for name in site.data_nodes if name != master))

    def upgrade(master: str) -> None:
        install(mariadb_packages.NEW)
        words = ("replica", "upgrade", "--to", mariadb_packages.NEW, "--yes")
        done = site[master].run("koi", *words, seconds=1200)
        if done.returncode != 0:
            raise Failure(done.stdout)

    try:
        install(mariadb_packages.OLD)
        site.install("time {\n  profile normal\n}\n", services=False)
        file = site.folder / "cluster.conf"
        file.write_text(definition(server=Path("/run/mysqld/usr/sbin/mariadbd")))
        site.execute("a", "koi", "status", "--wait", "90s")
        site.execute("a", "koi", "apply", str(file))
        site.create_application(site.await_replicating())
        site.start_writer()
        measured = outage(site, move), outage(site, upgrade)
        if site.lost_rows():
            raise Failure("the upgrade has lost rows")
        return measured
    finally:
        site.remove()


def main() -> int:
    parser = argparse.ArgumentParser(prog="bench/upgrade", description=__doc__.partition("\n")[0])
    parser.add_argument("--megabytes", type=int, nargs="+", default=[500, 5000], help="sizes (500 5000)")
    parser.add_argument("-n", type=int, choices=(1, 2, 3), default=3, help="upgrades of each size (3)")
    parser.add_argument("--only", choices=("postgresql", "mariadb"), help="leave the other database out")
    parser.add_argument("--markdown", action="store_true", help="print a block for the manual")
    asked = parser.parse_args()
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))
    rows: list[tuple[str, str, list[float], int | None]] = []
    try:
        if asked.only != "mariadb":
            for size in asked.megabytes:
                rows.append((f"PostgreSQL with {size} MB", "s", pauses(size, asked.n), AIM_SECONDS))
            growth = statistics.median(rows[-1][2]) / statistics.median(rows[0][2]) - 1
            rows.append(("the last size beyond the first", "%", [100 * growth], AIM_PERCENT))
        if asked.only != "postgresql":
            moves, upgrades = zip(*(mariadb_pauses() for _ in range(asked.n)), strict=True)
            rows.append(("MariaDB, planned move", "ms", list(moves), None))
            rows.append(("MariaDB, upgrade", "ms", list(upgrades), None))
    except Failure as failure:
        print(f"bench/upgrade: {failure}", file=sys.stderr)
        return 1
    print(report.table(rows, asked.markdown), end="\n\n")
    print(report.where())
    return 0


if __name__ == "__main__":
    sys.exit(main())
