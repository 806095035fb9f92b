"""What HTTP costs: three electors on loopback with a store, profile fast, one run.

Compares a failover while wrk and 100 event subscribers load the leader with one without them, and the memory
of a daemon with HTTP on and off. Nothing else should run meanwhile.
"""

import argparse
import contextlib
import re
import shutil
import signal
import socket
import statistics
import subprocess
import sys
import time
from collections.abc import Iterator

from bench import report
from bench.processes import resident_mb
from bench.stamped import REST_SECONDS, SETTLE_SECONDS, STORE, first, three_nodes
from harness.cluster import ROOT, Cluster, Failure, Node, await_that, free_ports

SUBSCRIBERS = 100
WRK = ["wrk", "--threads", "1", "--connections", "32", "--duration", "60s"]


class Bench:
    def __init__(self, cluster: Cluster) -> None:
        self.cluster = cluster
        self.ports = dict(zip(cluster.nodes, free_ports(socket.SOCK_STREAM, 3), strict=True))
        self.token = ""
        self.requests_per_second: list[float] = []

    def settle(self) -> Node:
        master: Node = await_that(self.cluster.settled, SETTLE_SECONDS, "the cluster is well", 0.1)
        time.sleep(REST_SECONDS)
        return master

    def koi(self, node: Node, *words: str) -> str:
        done = self.cluster.koi(node, *words)
        if done.returncode:
            raise Failure(f"koi {' '.join(words)}: {done.stdout}")
        return str(done.stdout)

    def leader(self) -> Node:
        leader: Node = self.cluster.nodes[self.cluster.nodes["a"].status()["leader"]]
        return leader

    def switch_http_on(self) -> None:
        for node in self.cluster.nodes.values():
            node.conf.write_text(
                node.conf.read_text() + f'api {{ listen "127.0.0.1:{self.ports[node.name]}" }}\n'
            )
            self.koi(node, "reconfigure")
        self.token = next(
            w for w in self.koi(self.leader(), "token", "create").split() if w.startswith("koi_")
        )

    @contextlib.contextmanager
    def load(self, node: Node) -> Iterator[None]:
        port = self.ports[node.name]
        request = f"GET /v1/events/stream HTTP/1.1\r\nAuthorization: Bearer {self.token}\r\n\r\n".encode()
        with contextlib.ExitStack() as stack:
            streams = [
                stack.enter_context(socket.create_connection(("127.0.0.1", port))) for _ in range(SUBSCRIBERS)
            ]
            for stream in streams:
                stream.sendall(request)
            if not all(stream.recv(4096).startswith(b"HTTP/1.1 200") for stream in streams):
                raise Failure("a subscriber was refused")
            with subprocess.Popen(
                [*WRK, f"http://127.0.0.1:{port}/v1/status"], stdout=subprocess.PIPE, text=True
            ) as wrk:
                try:
                    yield
                finally:
                    wrk.send_signal(signal.SIGINT)
                    output = wrk.communicate()[0]
        rate = re.search(r"Requests/sec: *([0-9.]+)", output)
        if rate is None or "Non-2xx" in output:
            raise Failure(f"wrk was not served: {output}")
        self.requests_per_second.append(float(rate[1]))

    def failover(self, loaded: bool, whole_node: bool) -> float:
        """From the death of a master that does not lead to the next promote, in ms."""
        self.settle()
        leader = self.leader()
        master = self.cluster.others(leader)[0]
        self.koi(leader, "promote", master.name)
        with self.load(leader) if loaded else contextlib.nullcontext():
            self.settle()
            zero = time.time()
            master.kill() if whole_node else master.kill_daemon()
            promoted: float = first(self.cluster.scripts_log, "promote-begins", zero, master.name)
        master.start()
        return 1000 * (promoted - zero)

    def megabytes(self) -> float:
        processes = [node.process for node in self.cluster.nodes.values() if node.process]
        return float(statistics.mean(resident_mb(process.pid) for process in processes))


def measure(bench: Bench, repeats: int) -> None:
    bench.cluster.start()
    bench.settle()
    for node in bench.cluster.nodes.values():
        bench.koi(node, "reconfigure")  # so that its own classes do not count as those of HTTP
    time.sleep(5)
    off = bench.megabytes()
    bench.switch_http_on()
    for node in bench.cluster.nodes.values():
        await_that(
            lambda node=node: "HTTP listens" in node.log.read_text(), SETTLE_SECONDS, "HTTP listens", 0.1
        )
    on = bench.megabytes()
    for node in bench.cluster.nodes.values():
        with bench.load(node):
            time.sleep(3)
    print(f"memory of a daemon: {off:.0f} MB with HTTP off, +{on - off:.0f} MB on, ", end="")
    print(f"+{bench.megabytes() - off:.0f} MB after load (aim: +25 MB)")
    for whole_node, what in ((True, "node killed"), (False, "daemon killed")):
        pairs = [
            (bench.failover(False, whole_node), bench.failover(True, whole_node)) for _ in range(repeats)
        ]
        quiet, loaded = (statistics.median(times) for times in zip(*pairs, strict=True))
        print(f"{what}, median of {repeats}: {quiet:.0f} ms, under load {loaded:.0f} ms: ", end="")
        print(f"{loaded / quiet:.2f} x (aim: 1.1 x)")
    print(f"wrk got {statistics.median(bench.requests_per_second):.0f} statuses a second on 32 connections")


def main() -> int:
    parser = argparse.ArgumentParser(prog="bench/api", description=__doc__.partition("\n")[0])
    parser.add_argument("-n", type=int, default=9, choices=range(1, 100), metavar="N", help="repeats (9)")
    asked = parser.parse_args()
    if shutil.which("wrk") is None:
        parser.error("wrk is missing: install Debian's wrk")
    subprocess.run([ROOT / "bin/build"], check=True)
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))
    cluster = three_nodes(STORE)
    try:
        measure(Bench(cluster), asked.n)
    except Failure as failure:
        print(f"bench/api: {failure}", file=sys.stderr)
        return 1
    finally:
        cluster.remove()
    print(report.where())
    return 0


if __name__ == "__main__":
    sys.exit(main())
