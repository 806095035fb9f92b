"""The observer's process: pings the virtual IP from the client, and follows the addresses of each host.

It asks the kernel only, never a cluster manager. The sender of a reply is known by its MAC address, and
address changes come by netlink. Each line of input is answered with the recording so far, as JSON.
"""

import contextlib
import json
import math
import select
import socket
import struct
import sys
import time

from bench.comparison.hosts import INTERFACE, VIP
from bench.comparison.intervals import SHORTEST_GAP, Interval
from bench.comparison.priority import real_time
from harness.pgclient import network_namespace

PING_INTERVAL = 0.001
ECHO_REQUEST = bytes([8, 0, 0xF7, 0xFF, 0, 0, 0, 0])
# From rtnetlink.h and if_ether.h.
RTMGRP_IPV4_IFADDR, RTM_NEWADDR, RTM_GETADDR, NLM_F_DUMP_REQUEST, IFA_LOCAL = 0x10, 20, 22, 0x301, 2
ETH_P_IP = 0x0800
VIP_BYTES = socket.inet_aton(VIP)
VIP_ATTRIBUTE = struct.pack("HH", 8, IFA_LOCAL) + VIP_BYTES


def vip_changes(data: bytes) -> list[bool]:
    """For each netlink message about the virtual IP, whether it was added."""
    changes = []
    while data:
        length, kind = struct.unpack_from("IH", data)
        if VIP_ATTRIBUTE in data[:length]:
            changes.append(kind == RTM_NEWADDR)
        data = data[(length + 3) & ~3 :]
    return changes


class Probe:
    def __init__(self, client: str, namespaces: dict[str, str]) -> None:
        self.answers: list[Interval] = []
        self.holdings: list[Interval] = []
        self.hosts_by_mac: dict[bytes, str] = {}
        self.netlinks: dict[socket.socket, str] = {}
        for host, namespace in namespaces.items():
            with network_namespace(namespace), socket.socket(socket.AF_PACKET, socket.SOCK_DGRAM) as link:
                link.bind((INTERFACE, 0))
                self.hosts_by_mac[link.getsockname()[4]] = host
                netlink = socket.socket(socket.AF_NETLINK, socket.SOCK_RAW, socket.NETLINK_ROUTE)
            netlink.bind((0, RTMGRP_IPV4_IFADDR))
            netlink.send(struct.pack("IHHIIB7x", 24, RTM_GETADDR, NLM_F_DUMP_REQUEST, 1, 0, socket.AF_INET))
            self.netlinks[netlink] = host
            self.read_addresses(netlink, time.monotonic())
        with network_namespace(client):
            self.requests = socket.socket(socket.AF_INET, socket.SOCK_RAW, socket.IPPROTO_ICMP)
            self.requests.setblocking(False)
            self.replies = socket.socket(socket.AF_PACKET, socket.SOCK_DGRAM)
            self.replies.bind((INTERFACE, ETH_P_IP))

    def read_addresses(self, netlink: socket.socket, now: float) -> None:
        host = self.netlinks[netlink]
        for added in vip_changes(netlink.recv(65536)):
            held = [i for i, each in enumerate(self.holdings) if each.host == host and each.end == math.inf]
            if added and not held:
                self.holdings.append(Interval(host, now, math.inf))
            elif held and not added:
                self.holdings[held[0]] = self.holdings[held[0]]._replace(end=now)

    def read_reply(self, now: float) -> None:
        packet, sender = self.replies.recvfrom(64)
        if packet[9] != socket.IPPROTO_ICMP or packet[12:16] != VIP_BYTES or packet[20] != 0:
            return
        host = self.hosts_by_mac[sender[4]]
        if self.answers and self.answers[-1].host == host and now - self.answers[-1].end < SHORTEST_GAP:
            self.answers[-1] = self.answers[-1]._replace(end=now)
        else:
            self.answers.append(Interval(host, now, now))

    def serve(self, pings: bool) -> None:
        due = time.monotonic()
        sources = [sys.stdin.fileno(), self.replies.fileno(), *(each.fileno() for each in self.netlinks)]
        while True:
            now = time.monotonic()
            if pings and now >= due:
                with contextlib.suppress(BlockingIOError):  # ARP is unanswered, so this ping is too
                    self.requests.sendto(ECHO_REQUEST, (VIP, 0))
                due = now + PING_INTERVAL
            readable = select.select(sources, [], [], due - now if pings else None)[0]
            now = time.monotonic()
            if self.replies.fileno() in readable:
                self.read_reply(now)
            for netlink in self.netlinks:
                if netlink.fileno() in readable:
                    self.read_addresses(netlink, now)
            if sys.stdin.fileno() in readable:
                if not sys.stdin.readline():
                    return
                print(json.dumps([self.answers, self.holdings]), flush=True)


if __name__ == "__main__":
    arguments = json.loads(sys.argv[1])
    probe = Probe(arguments["client"], arguments["hosts"])
    with real_time():
        probe.serve(arguments["pings"])
