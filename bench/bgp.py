"""How long an address that is announced by BGP answers no pings. Needs root, BIRD and FRR.

Three nodes in three subnets have the manual's configuration and the default profile. A client behind the
router pings every millisecond; the figure is the longest time between two replies. After a fault the aim is
the lease wait plus 1 s. Nothing else should run meanwhile.
"""

import argparse
import re
import subprocess
import sys
import time
from collections.abc import Callable
from pathlib import Path

from bench import report
from harness.bgp_site import HEADINGS, V4, BgpSite, missing_for_bgp
from harness.cluster import LATENESS_IS_TOLD, ROOT, Failure, await_that

HERE = Path(__file__).resolve().parent

MARGIN_MS = 1000
SETTLE_SECONDS = 30 + LATENESS_IS_TOLD

Row = tuple[str, str, list[float], int | None]


def move(site: BgpSite, master: str) -> None:
    site[master].ask("promote", timeout=SETTLE_SECONDS, node=site.others(master)[0].name)


def kill(site: BgpSite, master: str) -> None:
    site[master].process.kill()
    site[master].exit_code()


FAULTS: dict[str, Callable[[BgpSite, str], None]] = {
    "planned move": move,
    "killed koinode": kill,
    "power cut": BgpSite.power_off,
    "partition": BgpSite.cut_off,
}


def lease_wait_ms(site: BgpSite) -> int:
    said = site.execute(site["a"], "koi", "config", "check")
    found = re.search(r"the next holder waits (\d+)(ms|s)\b", said)
    if found is None:
        raise Failure(f"koi config check names no lease wait:\n{said}")
    return int(found[1]) * (1 if found[2] == "ms" else 1000)


def outage(site: BgpSite, fault: Callable[[BgpSite, str], None], wait_ms: int) -> float:
    site.restore()
    master = await_that(site.serving, SETTLE_SECONDS, "all are well", pause=0.2)
    time.sleep(wait_ms / 1000)  # an elector that has just started confirms nothing for so long
    assert site.network is not None
    client = ["ip", "netns", "exec", site.network.machine("client")]
    command = [*client, sys.executable, str(HERE / "pinger.py"), V4]
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as pinger:
        if pinger.stdout is None or pinger.stdout.readline() != "ready\n":
            raise Failure(f"{V4} does not answer on {master}")
        fault(site, master)
        await_that(lambda: site.routed_to() not in (None, master), SETTLE_SECONDS, "it moves", pause=0.5)
        gap = pinger.communicate()[0]
    if pinger.returncode != 0:
        raise Failure(f"{V4} does not answer on the successor of {master}")
    return float(gap)


def measure(daemon: str, count: int) -> tuple[list[Row], int]:
    site = BgpSite(daemon)
    try:
        site.install()
        wait = lease_wait_ms(site)
        rows: list[Row] = []
        for name, fault in FAULTS.items():
            gaps = [outage(site, fault, wait) for _ in range(count)]
            aim = None if fault is move else wait + MARGIN_MS
            rows.append((f"{HEADINGS[daemon]}, {name}", "ms", gaps, aim))
        return rows, wait
    except Failure as failure:
        raise Failure(f"{failure}\n{site.complaints()}") from failure
    finally:
        site.remove()


def main() -> None:
    parser = argparse.ArgumentParser(prog="bench/bgp", description=__doc__.splitlines()[0])
    parser.add_argument("-n", type=int, default=5, help="rounds of each fault (default: 5)")
    parser.add_argument("--daemon", choices=HEADINGS, help="only this one")
    parser.add_argument("--no-build", action="store_true", help="use the last build")
    parser.add_argument("--markdown", action="store_true")
    asked = parser.parse_args()
    if asked.n < 1:
        parser.error("-n must be at least 1")
    if (reason := missing_for_bgp()) is not None:
        sys.exit(f"bench/bgp: {reason}")
    if not asked.no_build:
        subprocess.run([ROOT / "bin/build"], check=True)
    rows: list[Row] = []
    try:
        for daemon in [asked.daemon] if asked.daemon else HEADINGS:
            measured, wait = measure(daemon, asked.n)
            rows += measured
    except Failure as failure:
        sys.exit(f"bench/bgp: {failure}")
    except KeyboardInterrupt:
        sys.exit(130)
    print(f"{report.table(rows, asked.markdown)}\n\nThe lease wait is {wait} ms.\n{report.where()}")


if __name__ == "__main__":
    main()
