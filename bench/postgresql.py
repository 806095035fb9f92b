"""The write outage of PostgreSQL in failovers, moves and restarts, and idle CPU, under koi and Patroni.

Needs root, and the packages postgresql, patroni and etcd-server. Both run three nodes in network namespaces
with one synchronous standby. One client commits a row every 5 ms; the outage is the longest time between two
acknowledged rows. Nothing else should run meanwhile.
"""

import argparse
import shutil
import statistics
import subprocess
import sys
import time
from pathlib import Path

from bench import report
from bench.patroni_site import PatroniSite
from bench.postgresql_outage import KoiSite, idle_cpu, outage, pauses
from harness.cluster import ROOT, Failure
from harness.pgclient import server_programs
from harness.postgresql_site import missing_for_postgresql

LOST, MOVE = "lost node", "planned move"
TARGETS = {LOST: 6, MOVE: 2}  # koi's outage is at most Patroni's divided by this
RESTART, PAUSES, IDLE = "rolling restart", "pauses over 150 ms in a rolling restart", "idle CPU of a node"


def measure(name: str, site: KoiSite | PatroniSite, rounds: int) -> dict[str, list[float]]:
    try:
        site.install()
        site.start_writer()
        taken = {}
        for kind, fault in ((MOVE, site.move), (LOST, site.power_off)):
            print(f"bench/postgresql: {name}, {kind}", file=sys.stderr)
            taken[kind] = [outage(site, fault) for _ in range(rounds)]
        if isinstance(site, KoiSite):
            taken[RESTART], taken[PAUSES] = [], []
            for _ in range(rounds):
                site.await_replicating()
                begin = time.monotonic()
                taken[RESTART].append(outage(site, site.restart))
                taken[PAUSES].append(pauses(site.writer, begin, 0.15))
        site.await_replicating()
        if lost := site.lost_rows():
            raise Failure(f"{name} lost {len(lost)} acknowledged rows")
        site.writer.stop()
        taken[IDLE] = idle_cpu(site)
        return taken
    finally:
        site.remove()


def compare(programs: Path, profile: str, rounds: int, with_patroni: bool, markdown: bool) -> str:
    koi = measure("koi", KoiSite(profile), rounds)
    rows = [(f"koi, profile {profile}: {kind}", "ms", koi[kind], None) for kind in TARGETS]
    for kind, unit in ((RESTART, "ms"), (PAUSES, ""), (IDLE, "%")):
        rows.append((f"koi, profile {profile}: {kind}", unit, koi[kind], None))
    ratios = []
    if with_patroni:
        patroni = measure("Patroni", PatroniSite(programs), rounds)
        rows += [(f"Patroni, ttl 20, loop_wait 1: {kind}", "ms", patroni[kind], None) for kind in TARGETS]
        for kind, target in TARGETS.items():
            ratio = statistics.median(koi[kind]) / statistics.median(patroni[kind])
            ratios.append(
                f"{kind}: koi / Patroni = {ratio:.3f} (target: at most 1/{target} = {1 / target:.3f})"
            )
        rows.append((f"Patroni with etcd: {IDLE}", "%", patroni[IDLE], None))
        for kind, beside, most in ((RESTART, MOVE, 0.5), (IDLE, IDLE, 1)):
            ratio = statistics.median(koi[kind]) / statistics.median(patroni[beside])
            ratios.append(f"{kind}: koi / Patroni's {beside} = {ratio:.3f} (target: at most {most})")
    return "\n".join([report.table(rows, markdown), "", *ratios, report.where()])


def main() -> None:
    words = argparse.ArgumentParser(prog="bench/postgresql", description=__doc__.splitlines()[0])
    words.add_argument("-n", type=int, default=10, help="how often each is measured (default: 10)")
    words.add_argument("--short", action="store_const", const=3, dest="n", help="-n 3: about six minutes")
    words.add_argument("--profile", choices=("fast", "normal"), default="normal")
    words.add_argument("--koi", action="store_true", help="only koi")
    words.add_argument("--markdown", action="store_true")
    asked = words.parse_args()
    if asked.n < 1:
        words.error("-n must be at least 1")
    programs = server_programs()
    if (reason := missing_for_postgresql()) is not None or programs is None:
        sys.exit(f"bench/postgresql: {reason}")
    if not asked.koi and not (shutil.which("patroni") and shutil.which("etcd")):
        sys.exit("bench/postgresql: install the packages patroni and etcd-server, or give --koi")
    subprocess.run([ROOT / "bin/build"], check=True)
    try:
        print(compare(programs, asked.profile, asked.n, not asked.koi, asked.markdown))
    except Failure as failure:
        sys.exit(f"bench/postgresql: {failure}")
    except KeyboardInterrupt:
        sys.exit(130)


if __name__ == "__main__":
    main()
