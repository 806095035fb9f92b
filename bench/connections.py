"""How soon waiting clients learn of a lost master, and what tracking them costs. Needs root.

The cost is the difference between two clusters that run at the same time with the same connections, one of
them with `reset_connections false`. Nothing else should run meanwhile.
"""

import argparse
import contextlib
import select
import socket
import subprocess
import sys
import time

from bench import processes, report
from bench.stamped import NAMES, SETTLE_SECONDS, STORE
from harness.case import configuration, lacking
from harness.cluster import ROOT, Failure, await_that
from harness.machines import Site
from harness.tcp_clients import Connections, inside
from harness.vip_site import V4, add_vips, ip

AIM_MS = 500
LISTED_SECONDS = 2
RTMGRP_IPV4_IFADDR = 0x10


class Cluster:
    def __init__(self, stack: contextlib.ExitStack, resets: bool) -> None:
        self.site = site = Site(NAMES)
        stack.callback(site.remove)
        assert site.network is not None
        self.network = site.network
        self.connections = Connections(self.network)
        stack.callback(self.connections.close)
        add_vips(site, [V4])
        for number, name in enumerate(NAMES, 1):
            self.network.connect(name, "lan", f"10.9.0.{number}/24")
            site[name].configure(configuration("10.9.0.1, 10.9.0.2, 10.9.0.3", cluster=STORE))
            if not resets:
                file = site[name].folder / "etc/services/2-ipv4/service.conf"
                file.write_text(file.read_text() + "reset_connections false\n")

    def settle(self) -> str:
        self.network.heal()
        self.site.start()
        return str(await_that(lambda: self.site.settled(late=True), SETTLE_SECONDS, "all are well", 0.1))

    def serve_on_leader(self, count: int) -> str:
        """The master leads in both clusters, because a leader has more work than a follower."""
        master = self.site[self.settle()]
        master.ask("promote", timeout=SETTLE_SECONDS, node=master.status()["leader"])
        name = self.settle()
        self.connections.open(name, V4, count)
        return name

    def usage(self, name: str) -> tuple[float, float]:
        """Returns the CPU seconds and resident MB of the daemon and its koi-guard processes."""
        daemon = self.site[name].process.pid
        pids = [daemon, *processes.guards(daemon)]
        return sum(map(processes.nanoseconds, pids)) / 1e9, sum(map(processes.resident_mb, pids))

    def power_cut(self, count: int) -> float:
        """Returns the milliseconds from the kernel's notice of the new address to the last client's error."""
        self.connections.close()
        master = self.settle()
        self.connections.open(master, V4, count)
        time.sleep(LISTED_SECONDS)
        with contextlib.ExitStack() as stack:
            notices = []
            for machine in self.site.others(master):
                with inside(self.network, machine.name):
                    notices.append(stack.enter_context(socket.socket(socket.AF_NETLINK, socket.SOCK_RAW)))
                notices[-1].bind((0, RTMGRP_IPV4_IFADDR))
            poll = stack.enter_context(select.epoll())
            for each in notices:
                poll.register(each, select.EPOLLIN)
            self.network.mute(master, "front")
            self.site[master].kill()
            if poll.poll(0) or not poll.poll(SETTLE_SECONDS):
                raise Failure("the moment at which the address moved was not seen")
            moved = time.monotonic()
            if left := self.connections.waiting(SETTLE_SECONDS):
                raise Failure(f"{left} of {count} clients still wait")
            millis = 1000 * (time.monotonic() - moved)
        ip(self.site, master, f"address flush dev front to {V4}")
        return millis


def cost(tracking: Cluster, count: int, rest: float, seconds: float) -> str:
    with contextlib.ExitStack() as stack:
        masters = [(each, each.serve_on_leader(count)) for each in (tracking, Cluster(stack, resets=False))]
        time.sleep(rest)
        before = [cluster.usage(name) for cluster, name in masters]
        time.sleep(seconds)
        after = [cluster.usage(name) for cluster, name in masters]
    on, off = (100 * (end[0] - start[0]) / seconds for start, end in zip(before, after, strict=True))
    (_, on_mb), (_, off_mb) = after
    return (
        f"tracking {count} idle connections costs the master {on - off:.2f} % of a core ({on:.2f} against "
        f"{off:.2f}; aim 0.3) and {on_mb - off_mb:.1f} MB ({on_mb:.1f} against {off_mb:.1f}; aim 5)"
    )


def main() -> None:
    parser = argparse.ArgumentParser(prog="bench/connections", description=__doc__.splitlines()[0])
    parser.add_argument("-n", type=int, default=5, help="power cuts (default: 5)")
    parser.add_argument("--connections", type=int, default=1000, help="default: 1000")
    parser.add_argument("--rest", type=float, default=40, help="seconds before the cost counts (default: 40)")
    parser.add_argument("--seconds", type=float, default=45, help="for the cost (default: 45)")
    parser.add_argument("--markdown", action="store_true")
    asked = parser.parse_args()
    if min(asked.n, asked.connections, asked.seconds) < 1 or asked.rest < 0:
        parser.error("-n, --connections and --seconds must be at least 1, and --rest at least 0")
    if (reason := lacking()) is not None:
        sys.exit(f"bench/connections: {reason}")
    subprocess.run([ROOT / "bin/build"], check=True)
    try:
        with contextlib.ExitStack() as stack:
            cluster = Cluster(stack, resets=True)
            costs = cost(cluster, asked.connections, asked.rest, asked.seconds)
            times = [cluster.power_cut(asked.connections) for _ in range(asked.n)]
    except Failure as failure:
        sys.exit(f"bench/connections: {failure}")
    except KeyboardInterrupt:
        sys.exit(130)
    row = (f"from the address's move to the reset of {asked.connections} clients", "ms", times, AIM_MS)
    print(f"{report.table([row], asked.markdown)}\n\n{costs}\n\n{report.where()}")


if __name__ == "__main__":
    main()
