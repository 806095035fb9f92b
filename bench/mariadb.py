"""The write outage of MariaDB in failovers, moves and restarts, and its idle CPU.

Needs root, and the packages mariadb-server and mariadb-backup. It measures as bench/postgresql does: one
client commits a row every 5 ms, and the outage is the longest time between two acknowledged rows.
"""

import argparse
import random
import subprocess
import sys

from bench import report
from bench.postgresql_outage import KoiSite, idle_cpu, outage
from harness.cluster import ROOT, Failure
from harness.mariadb_site import MariadbSite, definition, missing_for_mariadb
from harness.postgresql_site import missing_for_postgresql


def measure(site: MariadbSite, profile: str, rounds: int) -> list[tuple[str, str, list[float], None]]:
    def move(master: str) -> None:
        site.execute(master, "koi", "promote", random.choice([n for n in site.data_nodes if n != master]))

    def restart(master: str) -> None:
        site.execute(master, "koi", "restart", "mariadb")

    site.install(f"time {{\n  profile {profile}\n}}\n", services=False)
    (file := site.folder / "cluster.conf").write_text(definition())
    site.execute("a", "koi", "status", "--wait", "90s")
    site.execute("a", "koi", "apply", str(file))
    site.create_application(site.await_replicating())
    site.start_writer()
    faults = {"lost node": site.power_off, "planned move": move, "rolling restart": restart}
    rows = [
        (kind, "ms", [outage(site, fault) for _ in range(rounds)], None) for kind, fault in faults.items()
    ]
    site.await_replicating()
    if lost := site.lost_rows():
        raise Failure(f"{len(lost)} acknowledged rows are lost")
    site.writer.stop()
    return [*rows, ("idle CPU of a node", "%", idle_cpu(site)[: len(site.data_nodes)], None)]


def postgresql_idle_cpu(profile: str) -> list[float]:
    site = KoiSite(profile)
    try:
        site.install()
        site.start_writer()
        outage(site, site.move)  # so that its programs are past their start too
        site.await_replicating()
        site.writer.stop()
        return idle_cpu(site)
    finally:
        site.remove()


def main() -> None:
    words = argparse.ArgumentParser(prog="bench/mariadb", description=__doc__.splitlines()[0])
    words.add_argument("-n", type=int, default=10, help="how often each is measured (default: 10)")
    words.add_argument("--profile", choices=("fast", "normal"), default="normal")
    words.add_argument("--witness", action="store_true", help="two data nodes and a witness, not three")
    words.add_argument("--postgresql", action="store_true", help="also the idle CPU of three such nodes")
    words.add_argument("--markdown", action="store_true")
    asked = words.parse_args()
    if asked.n < 1:
        words.error("-n must be at least 1")
    if reason := missing_for_mariadb() or (asked.postgresql and missing_for_postgresql()):
        sys.exit(f"bench/mariadb: {reason}")
    subprocess.run([ROOT / "bin/build"], check=True)
    site = MariadbSite(witnesses=("c",) if asked.witness else ())
    try:
        try:
            rows = measure(site, asked.profile, asked.n)
        finally:
            site.remove()
        if asked.postgresql:
            rows.append(("the same with PostgreSQL", "%", postgresql_idle_cpu(asked.profile), None))
        print(report.table(rows, asked.markdown), report.where(), sep="\n\n")
    except Failure as failure:
        sys.exit(f"bench/mariadb: {failure}")
    except KeyboardInterrupt:
        sys.exit(130)


if __name__ == "__main__":
    main()
