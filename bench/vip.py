"""How long a virtual IP answers no pings in a planned move. Needs root, for network namespaces.

A client pings every millisecond; the figure is the longest time between two replies. Nothing else should run
meanwhile.
"""

import argparse
import subprocess
import sys
import time
from pathlib import Path

from bench import report
from bench.stamped import NAMES, SETTLE_SECONDS, STORE
from harness.case import configuration, lacking
from harness.cluster import ROOT, Failure, await_that
from harness.machines import Site
from harness.vip_site import V4, V6, add_vips, holders

HERE = Path(__file__).resolve().parent

AIM_MS = 100
REST_SECONDS = 0.5


def start(site: Site, address: str) -> None:
    assert site.network is not None
    own = {name: f"10.9.0.{number}" for number, name in enumerate(NAMES, 1)}
    for name in NAMES:
        site.network.connect(name, "lan", own[name] + "/24")
        site[name].configure(
            configuration(", ".join(own.values()), cluster=STORE, rest="time { profile fast }")
        )
    add_vips(site, [address])
    site.start()


def move(site: Site, address: str) -> float:
    master = await_that(lambda: site.settled(late=True), SETTLE_SECONDS, "all are well", pause=0.1)
    target = NAMES[(NAMES.index(master) + 1) % len(NAMES)]
    assert site.network is not None
    client = ["ip", "netns", "exec", site.network.machine("client")]
    command = [*client, sys.executable, str(HERE / "pinger.py"), address]
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as pinger:
        if pinger.stdout is None or pinger.stdout.readline() != "ready\n":
            raise Failure(f"{address} does not answer on {master}")
        site[master].ask("promote", timeout=SETTLE_SECONDS, node=target)
        time.sleep(REST_SECONDS)  # to look would take a processor from the move
        await_that(lambda: holders(site, address) == [target], SETTLE_SECONDS, f"{target} has {address}")
        gap = pinger.communicate()[0]
    if pinger.returncode != 0:
        raise Failure(f"{address} does not answer on {target}")
    return float(gap)


def measure(address: str, count: int) -> list[float]:
    site = Site(NAMES)
    try:
        start(site, address)
        return [move(site, address) for _ in range(count)]
    except Failure as failure:
        raise Failure(f"{failure}\n{site.complaints()}") from failure
    finally:
        site.remove()


def main() -> None:
    parser = argparse.ArgumentParser(prog="bench/vip", description=__doc__.splitlines()[0])
    parser.add_argument("-n", type=int, default=20, help="moves of each address (default: 20)")
    parser.add_argument("--markdown", action="store_true")
    asked = parser.parse_args()
    if asked.n < 1:
        parser.error("-n must be at least 1")
    if (reason := lacking()) is not None:
        sys.exit(f"bench/vip: {reason}")
    subprocess.run([ROOT / "bin/build"], check=True)
    try:
        rows = [
            (f"planned move, {family} pings unanswered", "ms", measure(address, asked.n), AIM_MS)
            for family, address in (("IPv4", V4), ("IPv6", V6))
        ]
    except Failure as failure:
        sys.exit(f"bench/vip: {failure}")
    except KeyboardInterrupt:
        sys.exit(130)
    print(f"{report.table(rows, asked.markdown)}\n\n{report.where()}")


if __name__ == "__main__":
    main()
