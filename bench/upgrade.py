"""How long a major upgrade of PostgreSQL stops writes, with little and with much data. Needs root.

Each size gets a new cluster with the installed version, which is upgraded to each later one in turn.
"""

import argparse
import signal
import sys
import time

from bench import report
from bench.postgresql_outage import KoiSite
from harness import conda
from harness.cluster import Failure
from harness.pgbench import MEGABYTES_PER_SCALE, pgbench_program

AIM_SECONDS = 20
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


def main() -> int:
    parser = argparse.ArgumentParser(prog="bench/upgrade", description=__doc__.partition("\n")[0])
    parser.add_argument("--megabytes", type=int, nargs="+", default=[500, 5000], help="sizes (500 5000)")
    parser.add_argument("-n", type=int, choices=(1, 2, 3), default=3, help="upgrades of each size (3)")
    parser.add_argument("--markdown", action="store_true", help="print a block for the manual")
    asked = parser.parse_args()
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))
    try:
        rows = [(f"pause at {size} MB", "s", pauses(size, asked.n), AIM_SECONDS) for size in asked.megabytes]
    except Failure as failure:
        print(f"bench/upgrade: {failure}", file=sys.stderr)
        return 1
    print(report.table(rows, asked.markdown), end="\n\n")
    print(report.where())
    return 0


if __name__ == "__main__":
    sys.exit(main())
