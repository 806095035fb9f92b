"""Counts the traffic of bench/scale, on the loopback interface of a network namespace of its own."""

import os
import socket
import struct
import subprocess
import sys
import time
from collections import Counter
from pathlib import Path

from harness.cluster import Failure

INSIDE = "KOI_BENCH_NAMESPACE"
ETH_P_IP, SOL_PACKET, PACKET_STATISTICS = 0x0800, 263, 6


def enter_namespace() -> None:
    """Runs this program again in a new network namespace, where all traffic is the cluster's."""
    if os.environ.get(INSIDE) != str(os.getpid()):
        unshare = ["unshare", "--net", *([] if os.geteuid() == 0 else ["--map-root-user"])]
        tried = subprocess.run([*unshare, "true"], text=True, capture_output=True, check=False)
        if tried.returncode != 0:
            raise Failure(f"cannot make a network namespace, run it as root: {tried.stderr.strip()}")
        environment = dict(os.environ, **{INSIDE: str(os.getpid())})
        os.execvpe("unshare", [*unshare, sys.executable, *sys.argv], environment)
    subprocess.run(["ip", "link", "set", "lo", "up"], check=True)


def totals() -> tuple[int, int]:
    """Datagrams and bytes so far, with their IP and UDP headers."""
    line = next(line for line in Path("/proc/self/net/dev").read_text().splitlines() if " lo:" in line)
    size, datagrams = map(int, line.partition(":")[2].split()[:2])
    return datagrams, size


def dropped() -> int:
    """Datagrams so far for which a receiver's buffer had no room."""
    lines = Path("/proc/self/net/snmp").read_text().splitlines()
    names, values = (line.split() for line in lines if line.startswith("Udp:"))
    return int(values[names.index("RcvbufErrors")])


def by_port(seconds: float) -> tuple[Counter[int], Counter[int]]:
    """Datagrams and bytes that each UDP port sends or receives within that time."""
    datagrams: Counter[int] = Counter()
    size: Counter[int] = Counter()
    with socket.socket(socket.AF_PACKET, socket.SOCK_DGRAM, 0) as capture:
        capture.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 1 << 22)
        capture.settimeout(0.05)
        capture.bind(("lo", ETH_P_IP))
        end = time.monotonic() + seconds
        while time.monotonic() < end:
            try:
                head = capture.recv(24)
            except TimeoutError:
                continue
            if head[9] == socket.IPPROTO_UDP:
                length, source, target = struct.unpack("!2xH16xHH", head)
                for port in (source, target):
                    datagrams[port] += 1
                    size[port] += length
        seen, lost = struct.unpack("II", capture.getsockopt(SOL_PACKET, PACKET_STATISTICS, 8))
    if lost:  # what the capture missed is spread over the ports like the rest
        for counter in (datagrams, size):
            for port in counter:
                counter[port] = round(counter[port] * seen / (seen - lost))
    return datagrams, size
