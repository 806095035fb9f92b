"""Delays IPv4 traffic on the switches of a Network, since the kernel may lack `tc netem`.

The switch drops what arrives at the chosen ports. This file, run as a program beside the switch, reads those
frames from packet sockets and gives them back to the switch when they are due.
"""

import contextlib
import heapq
import itertools
import json
import os
import random
import select
import socket
import subprocess
import sys
import time
from collections.abc import Mapping

from harness.network import Network, run

ETH_P_ALL, IPV4 = 3, b"\x08\x00"
SOL_PACKET, PACKET_VNET_HDR, PACKET_IGNORE_OUTGOING, SO_RCVBUFFORCE = 263, 15, 23, 33
# Each frame follows a virtio header of 10 bytes, which keeps its pending checksum and segmentation.
ETHER_TYPE = slice(22, 24)
MAX_FRAME, BUFFER = 1 << 17, 1 << 24


class Delay:
    """Lasts until `end`. `ports` maps each port whose incoming frames are delayed to its switch.

    A frame is late by `millis` and up to `jitter` more, so that frames can overtake each other.
    `double` percent arrive twice. A port that is unplugged still stops them, but other cuts do not.
    """

    def __init__(
        self,
        network: Network,
        ports: Mapping[str, str],
        millis: float,
        jitter: float = 0,
        double: float = 0,
        seed: int = 0,
    ) -> None:
        self.inside = ["ip", "netns", "exec", network.middle]
        arguments = json.dumps([dict(ports), millis, jitter, double, seed])
        self.process = subprocess.Popen(
            [*self.inside, sys.executable, "-m", "harness.delay", arguments],
            cwd=os.path.dirname(os.path.dirname(__file__)),
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            start_new_session=True,
        )
        if self.process.stdout is None or not self.process.stdout.readline():
            raise RuntimeError(f"the program that delays frames ended with {self.process.wait()}")
        rules = "".join(f'iifname "{port}" ether type ip drop\n' for port in ports)
        table = (
            f"table bridge delay {{\nchain forward {{\ntype filter hook forward priority 0\n{rules}}}\n}}\n"
        )
        run(*self.inside, "nft", "-f", "-", given=table)

    def end(self) -> None:
        run(*self.inside, "nft", "delete table bridge delay")
        self.process.communicate()


def packet_socket(device: str, protocol: int) -> socket.socket:
    link = socket.socket(socket.AF_PACKET, socket.SOCK_RAW | socket.SOCK_NONBLOCK)
    link.setsockopt(SOL_PACKET, PACKET_VNET_HDR, 1)
    link.setsockopt(SOL_PACKET, PACKET_IGNORE_OUTGOING, 1)
    link.setsockopt(socket.SOL_SOCKET, SO_RCVBUFFORCE, BUFFER)
    link.bind((device, protocol))
    return link


def carry(ports: dict[str, str], millis: float, jitter: float, double: float, seed: int) -> None:
    """Returns when standard input is closed, so it never outlives its test."""
    switch_of = {packet_socket(port, ETH_P_ALL): packet_socket(switch, 0) for port, switch in ports.items()}
    dice, serials = random.Random(seed), itertools.count()
    waiting: list[tuple[float, int, socket.socket, bytes]] = []
    with contextlib.suppress(PermissionError):  # without the priority, a busy machine adds its own delay
        os.sched_setscheduler(0, os.SCHED_RR, os.sched_param(1))
    print("ready", flush=True)
    while True:
        rest = max(0.0, waiting[0][0] - time.monotonic()) if waiting else None
        readable = select.select([sys.stdin, *switch_of], [], [], rest)[0]
        if sys.stdin in readable:
            return
        for link in switch_of.keys() & readable:
            with contextlib.suppress(OSError):  # the port was unplugged
                frame = link.recv(MAX_FRAME)
                copies = 0 if frame[ETHER_TYPE] != IPV4 else 2 if dice.random() * 100 < double else 1
                for _ in range(copies):
                    due = time.monotonic() + (millis + dice.random() * jitter) / 1000
                    heapq.heappush(waiting, (due, next(serials), switch_of[link], frame))
        while waiting and waiting[0][0] <= time.monotonic():
            _, _, switch, frame = heapq.heappop(waiting)
            with contextlib.suppress(OSError):  # a full queue loses the frame
                switch.send(frame)


if __name__ == "__main__":
    carry(*json.loads(sys.argv[1]))
