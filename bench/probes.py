"""What continuous probes of PostgreSQL add to the CPU of an idle node.

Needs root and the package postgresql. Three nodes run in network namespaces, first without probes and then
with them. The figures count the daemon, the database and all scripts. Nothing else should run meanwhile.
"""

import argparse
import sys
import time

from bench.postgresql_outage import KoiSite, idle_cpu
from harness.postgresql_site import missing_for_postgresql

TARGET_PERCENT = 0.3


def measure(interval: str, rest: float, seconds: float) -> list[tuple[str, float, float]]:
    """For each node its role, and percent of a core without and with probes."""
    site = KoiSite("normal")
    try:
        site.install()
        site.prepare_changes()
        master = site.await_replicating()
        time.sleep(rest)
        without = idle_cpu(site, seconds)
        template = "template postgresql\n"
        site.apply(master, site.definition.replace(template, f"{template}probe_interval {interval}\n"))
        time.sleep(rest)
        probed = idle_cpu(site, seconds)
    finally:
        site.remove()
    roles = [f"{name} ({'master' if name == master else 'standby'})" for name in "abc"]
    return list(zip(roles, without, probed, strict=True))


def main() -> None:
    words = argparse.ArgumentParser(prog="bench/probes", description=(__doc__ or "").splitlines()[0])
    words.add_argument("--interval", default="15s", help="the key probe_interval (default: 15s)")
    words.add_argument("--rest", type=float, default=120, help="seconds before each part (default: 120)")
    words.add_argument("--seconds", type=float, default=300, help="that each part takes (default: 300)")
    asked = words.parse_args()
    if (reason := missing_for_postgresql()) is not None:
        sys.exit(f"bench/probes: {reason}")
    print(f"{'of one core':14}{'without':>10}{'with':>10}{'added':>10}   target {TARGET_PERCENT} %")
    for role, without, probed in measure(asked.interval, asked.rest, asked.seconds):
        print(f"{role:14}{without:8.2f} %{probed:8.2f} %{probed - without:8.2f} %")


if __name__ == "__main__":
    main()
