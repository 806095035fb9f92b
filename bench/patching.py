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
import json
import os
import re
import subprocess
import sys
import tempfile
import time
from dataclasses import dataclass
from pathlib import Path

from bench import report
from cluster.manual import blocks
from harness import debian
from harness.container import Container
from harness.debian import eventually
from harness.engine_site import install_checkout, share_checkout
from harness.jdbc import java_command, missing_for_jdbc
from harness.network import Network

PYTHON = os.environ.get("KOI_TEST_PYTHON", "/usr/bin/python3")
HERE = Path(__file__).parent
PLACE = Path("/opt/koi")  # of the checkout on the machines, so that fixtures name no folder of this one
ADDRESSES = {"a": "10.9.0.1", "b": "10.9.0.2", "c": "10.9.0.3"}
# The length and the period of each client's transactions, in milliseconds.
SHORT_CLIENTS, LONG_PERIOD = ("20/97", "20/101", "20/103"), 8000
ERRORS = ("interrupted", "closed", "refused")


@dataclass(frozen=True)
class Event:
    time: float
    client: str
    kind: str
    detail: str


class Site:
    def __init__(self, cleanup: contextlib.ExitStack) -> None:
        root = debian.pooler_root(13)
        self.folder = Path(cleanup.enter_context(tempfile.TemporaryDirectory(dir=debian.CACHE)))
        self.network = Network()
        cleanup.callback(self.network.remove)
        self.network.connect("client", "lan", "10.9.0.99/24")
        self.machines = [
            Container(name, root, self.folder / name, self.network.machine(name)) for name in ADDRESSES
        ]
        for machine in self.machines:
            cleanup.callback(machine.cut_power)
            share_checkout(machine, PLACE)
            self.boot(machine)
            install_checkout(machine, PLACE)
            machine.run("mkdir -p /etc/koi/services && systemctl disable --now pgbouncer")

    def boot(self, machine: Container) -> None:
        self.network.connect(machine.name, "lan", f"{ADDRESSES[machine.name]}/24")
        machine.boot()

    def form_cluster(self, keys: dict[str, str], settle: str) -> None:
        """`keys` has further keys for the services of these templates."""
        first, *others = self.machines
        joins = re.findall(
            r"koi join \S+", first.run("cd /etc/koi && koi init && systemctl enable --now koinode")
        )
        for machine, join in zip(others, joins, strict=False):
            machine.run(f"cd /etc/koi && {join} && systemctl enable --now koinode")
        (commands,) = blocks("../README.md", "PostgreSQL on three machines")
        (definition,) = re.findall(r"(?ms)<<END.*?\n(.*?)^END$", commands)
        for template, more in keys.items():
            definition = definition.replace(f"template {template}", f"template {template}  {more}")
        definition += f'patching {{ command "true"  reboot always  settle {settle} }}\n'
        first.path("/root/cluster.conf").write_text(definition)
        first.run("koi status --wait 90s && koi apply cluster.conf --yes && koi status --wait 5m")
        psql = "runuser -u postgres -- psql -v ON_ERROR_STOP=1"
        master = next(each for each in self.machines if "10.9.0.100/" in each.run("ip address"))
        master.run(f"""{psql} -c "CREATE USER app PASSWORD 'change-me'" -c 'CREATE DATABASE app OWNER app'""")
        master.run(f"{psql} app -c 'SET ROLE app' -c 'CREATE TABLE orders (amount int)'")

    def restart_after_shutdown(self, machine: Container, seconds: float) -> None:
        """A machine in namespaces ends at its reboot. Its address is silent until it has booted again."""
        self.network.disconnect(machine.name, "lan")
        machine.cut_power()
        time.sleep(seconds)
        self.boot(machine)

    def patch(self, down: float) -> None:
        """Runs one round. The command does not wait for it, because its own machine reboots too."""
        self.machines[0].run("koi status --wait 5m && koi patch --yes --no-wait")
        for _ in self.machines:
            self.restart_after_shutdown(eventually(self.find_ended, "a machine reboots", 600), down)
        eventually(lambda: self.round()["phase"] != "running", "the round ends", 600)
        if (ended := self.round())["phase"] != "done":
            raise RuntimeError(ended["text"])

    def find_ended(self) -> Container | None:
        return next(
            (each for each in self.machines if each.process and each.process.poll() is not None), None
        )

    def round(self) -> dict[str, str]:
        """The latest. Each call starts a JVM, so the pause keeps it from loading the machine."""
        time.sleep(3)
        status = json.loads(self.machines[0].attempt("koi status -o json -t 60").stdout)
        return dict(status["patching"]["round"])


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
