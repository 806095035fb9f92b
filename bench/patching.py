"""What the poolers' clients notice of a round of `koi patch` that reboots every node.

Needs root, debootstrap, and Debian's HikariCP, pgJDBC and python3-psycopg. The README's cluster runs on three
Debian 13 machines in namespaces. Each driver has three applications with the manual's settings, whose lists
begin with different poolers, so that every reboot affects one. Nothing else should run meanwhile.

$KOI_TEST_JARS is a class path with other versions of the Java libraries, and $KOI_TEST_PYTHON a Python with
another psycopg.
"""

import argparse
import collections
import contextlib
import os
import subprocess
import sys
import time
from dataclasses import dataclass
from pathlib import Path

from bench import report
from cluster.manual import blocks
from cluster.readme_site import ADDRESSES, Site
from harness import debian
from harness.debian import eventually
from harness.jdbc import java_command, missing_for_jdbc

PYTHON = os.environ.get("KOI_TEST_PYTHON", "/usr/bin/python3")
HERE = Path(__file__).parent
# The length and the period of each client's transactions, in milliseconds.
SHORT_CLIENTS, LONG_PERIOD = ("20/97", "20/101", "20/103"), 8000
ERRORS = ("interrupted", "closed", "refused")


@dataclass(frozen=True)
class Event:
    time: float
    client: str
    kind: str
    detail: str


def manual_settings() -> dict[str, str]:
    """Each driver's settings for the poolers."""
    page = "how-to/connect-applications.md"
    direct, url = blocks(page, "pgJDBC with HikariCP")
    return {"HikariCP": url + direct.partition("\n")[2], "psycopg": blocks(page, "libpq")[1]}


def start_clients(cleanup: contextlib.ExitStack, site: Site, driver: str, clients: list[str]) -> Path:
    """Returns the file with their events."""
    poolers = [f"{address}:6432" for address in ADDRESSES.values()]
    files = [site.folder / f"{driver}-{name}" for name in ADDRESSES]
    for first, file in enumerate(files):
        rotated = ",".join(poolers[first:] + poolers[:first])
        file.write_text(manual_settings()[driver].replace(",".join(poolers), rotated))
    program = {
        "HikariCP": java_command(HERE / "PatchingClient.java"),
        "psycopg": [PYTHON, "-P", str(HERE / "patching_client.py")],
    }[driver]
    log = site.folder / f"{driver}.log"
    command = ["ip", "netns", "exec", site.network.machine("client"), *program, ",".join(clients), *files]
    with log.open("w") as output:
        process = cleanup.enter_context(subprocess.Popen(command, stdin=subprocess.PIPE, stdout=output))
    cleanup.callback(process.kill)
    return log


def read_events(log: Path, since: float) -> list[Event]:
    lines = (line.split(" ", 3) for line in log.read_text().split("\n")[:-1])
    events = (Event(int(millis) / 1000, *fields) for millis, *fields in lines)
    return [event for event in events if event.time >= since]


def await_commits(log: Path, clients: int) -> None:
    """Returns when every client has committed anew, so that the log lacks no wait."""
    now = time.time()
    eventually(
        lambda: len({each.client for each in read_events(log, now) if each.kind == "committed"}) == clients,
        f"every client in {log.name} commits",
    )


def summary(events: list[Event]) -> str:
    counts = collections.Counter(event.kind for event in events)
    longest = max(int(event.detail) for event in events if event.kind == "committed")
    return (
        f"{counts['committed']} commits, {counts['interrupted']} interrupted, "
        f"{counts['closed']} errors on closed connections, {counts['refused']} failed attempts to connect, "
        f"longest wait {longest} ms"
    )


def main() -> None:
    words = argparse.ArgumentParser(prog="bench/patching", description=(__doc__ or "").splitlines()[0])
    words.add_argument("-n", "--rounds", type=int, default=3, help="(default: 3)")
    words.add_argument("--down", type=float, default=10, help="seconds until a machine boots (default: 10)")
    words.add_argument(
        "--long", type=int, default=5, choices=range(8), help="seconds of the long transactions (default: 5)"
    )
    words.add_argument("--settle", default="30s", help="that key of the section patching (default: 30s)")
    words.add_argument("--postgresql", default="", metavar="KEYS", help="such as 'pause_seconds 1'")
    words.add_argument("--pgbouncer", default="", metavar="KEYS", help="such as 'stop_timeout 10s'")
    words.add_argument("-v", "--verbose", action="store_true", help="print each error and long wait")
    options = words.parse_args()
    debian.require("debootstrap", "ip", "nsenter", "unshare")
    if missing := missing_for_jdbc():
        sys.exit(f"bench/patching: {missing}")
    clients = [*SHORT_CLIENTS, f"{1000 * options.long}/{LONG_PERIOD}"]
    with contextlib.ExitStack() as cleanup:
        site = Site(cleanup)
        site.form_cluster({"postgresql": options.postgresql, "pgbouncer": options.pgbouncer}, options.settle)
        logs = {driver: start_clients(cleanup, site, driver, clients) for driver in manual_settings()}
        for log in logs.values():
            await_commits(log, len(ADDRESSES) * len(clients))
        for number in range(1, options.rounds + 1):
            begun = time.time()
            site.patch(options.down)
            print(f"round {number}, {time.time() - begun:.0f} s, load {os.getloadavg()[1]:.1f} in 5 minutes")
            for driver, log in logs.items():
                await_commits(log, len(ADDRESSES) * len(clients))
                events = read_events(log, begun)
                print(f"  {driver}: {summary(events)}", flush=True)
                for event in events if options.verbose else ():
                    if event.kind in ERRORS or int(event.detail) > 1000:
                        print(f"    {event.time:.1f} {event.kind} {event.detail}")
    print(report.where())
    print("The target with HikariCP is no interrupted transaction, and no wait above 2000 ms.")


if __name__ == "__main__":
    main()
