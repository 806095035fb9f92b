"""What continuous probes of PostgreSQL add to the CPU of an idle node.

Needs root and the package postgresql. Three nodes run in network namespaces, first without probes and then
with them. The figures count the daemon, the database and all scripts. Nothing else should run meanwhile.
With --defaults the nodes also run the pooler, and the second part has the line `defaults 2`.
With --baseline that second part is compared with the same cluster of the last release, which runs beside it.
"""

import argparse
import contextlib
import sys
import time
from concurrent.futures import ThreadPoolExecutor

from bench.comparison.build import THIS_BUILD, last_release
from bench.postgresql_outage import KoiSite, idle_cpu
from harness.postgresql_site import missing_for_postgresql

TARGET_PERCENT = 0.3
TARGET_PERCENT_OF_DEFAULTS = 0.5
TARGET_RATIO = 1.1
POOLER = "group pool { service pgbouncer { template pgbouncer  database postgresql } }\n"


def measure(interval: str, rest: float, seconds: float, defaults: bool) -> list[tuple[str, float, float]]:
    """For each node its role, and percent of a core without and with probes."""
    site = KoiSite("normal")
    try:
        site.install()
        site.prepare_changes()
        master = site.await_replicating()
        template = "template postgresql\n"
        probing = site.definition.replace(template, f"{template}probe_interval {interval}\n")
        if defaults:
            probing = "defaults 2\n" + site.definition + POOLER
            site.apply(master, site.definition + POOLER)
        time.sleep(rest)
        without = idle_cpu(site, seconds)
        site.apply(master, probing)
        time.sleep(rest)
        probed = idle_cpu(site, seconds)
    finally:
        site.remove()
    roles = [f"{name} ({'master' if name == master else 'standby'})" for name in "abc"]
    return list(zip(roles, without, probed, strict=True))


def compare_with_release(rest: float, seconds: float) -> None:
    builds = [last_release(), THIS_BUILD]
    with contextlib.ExitStack() as cleanup:
        sites = []
        for build in builds:
            site = KoiSite("normal", root=build.root)
            cleanup.callback(site.remove)
            site.install()
            site.prepare_changes()
            site.apply(site.await_replicating(), "defaults 2\n" + site.definition + POOLER)
            sites.append(site)
        time.sleep(rest)
        with ThreadPoolExecutor() as threads:
            figures = list(threads.map(lambda each: idle_cpu(each, seconds), sites))
    for build, nodes in zip(builds, figures, strict=True):
        print(f"{build.name:14}" + "".join(f"{each:8.2f} %" for each in sorted(nodes, reverse=True)))
    print(f"ratio of the sums: {sum(figures[1]) / sum(figures[0]):.2f}, target {TARGET_RATIO}")


def main() -> None:
    words = argparse.ArgumentParser(prog="bench/probes", description=(__doc__ or "").splitlines()[0])
    words.add_argument("--interval", default="15s", help="the key probe_interval (default: 15s)")
    words.add_argument("--defaults", action="store_true", help="measure all that `defaults 2` adds")
    words.add_argument("--baseline", action="store_true", help="compare `defaults 2` with the last release")
    words.add_argument("--rest", type=float, default=120, help="seconds before each part (default: 120)")
    words.add_argument("--seconds", type=float, default=300, help="that each part takes (default: 300)")
    asked = words.parse_args()
    if (reason := missing_for_postgresql()) is not None:
        sys.exit(f"bench/probes: {reason}")
    if asked.baseline:
        compare_with_release(asked.rest, asked.seconds)
        return
    target = TARGET_PERCENT_OF_DEFAULTS if asked.defaults else TARGET_PERCENT
    print(f"{'of one core':14}{'without':>10}{'with':>10}{'added':>10}   target {target} %")
    for role, without, probed in measure(asked.interval, asked.rest, asked.seconds, asked.defaults):
        print(f"{role:14}{without:8.2f} %{probed:8.2f} %{probed - without:8.2f} %")


if __name__ == "__main__":
    main()
