"""Idle TCP connections between the namespaces of a test. Both ends are sockets of this process."""

import contextlib
import ctypes
import os
import resource
import select
import socket
import struct
import time
from collections.abc import Iterator

from harness.network import Network

CLONE_NEWNET = 0x40000000
PORT = 7000


def enter(descriptor: int) -> None:
    if ctypes.CDLL(None, use_errno=True).setns(descriptor, CLONE_NEWNET) != 0:
        raise OSError(ctypes.get_errno(), os.strerror(ctypes.get_errno()))


@contextlib.contextmanager
def inside(network: Network, host: str) -> Iterator[None]:
    """Sockets that this thread opens meanwhile belong to the host."""
    path = f"/run/netns/{network.machine(host)}"
    with open("/proc/thread-self/ns/net", "rb") as home, open(path, "rb") as there:
        enter(there.fileno())
        try:
            yield
        finally:
            enter(home.fileno())


def abort(sockets: list[socket.socket]) -> None:
    """Closes them so that the kernel keeps nothing."""
    while sockets:
        with sockets.pop() as each:
            each.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))


class Connections:
    """The clients have default settings, and wait for an answer."""

    def __init__(self, network: Network) -> None:
        self.network = network
        self.clients: list[socket.socket] = []
        self.servers: list[socket.socket] = []
        most = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
        resource.setrlimit(resource.RLIMIT_NOFILE, (most, most))

    def open(
        self,
        server: str,
        address: str,
        count: int = 1,
        client: str = "client",
        source: tuple[str, int] | None = None,
        dual_stack: bool = False,
    ) -> None:
        family = socket.AF_INET6 if dual_stack or ":" in address else socket.AF_INET
        with inside(self.network, server):
            listener = socket.create_server(("", PORT), family=family, dualstack_ipv6=dual_stack)
        with listener, inside(self.network, client):
            listener.settimeout(5)
            for _ in range(count):
                self.clients.append(socket.create_connection((address, PORT), 5, source))
                self.servers.append(listener.accept()[0])

    def waiting(self, seconds: float = 0) -> int:
        """Waits this long for all clients to get an error, and returns how many have none."""
        end, left = time.monotonic() + seconds, len(self.clients)
        with select.epoll() as poll:
            for each in self.clients:
                poll.register(each, select.EPOLLONESHOT)
            while left and (ended := poll.poll(max(0, end - time.monotonic()))):
                left -= len(ended)
        return left

    def all_work(self) -> bool:
        for each in self.servers:
            each.sendall(b"x")
        return all(each.recv(1) == b"x" for each in self.clients)

    def close(self) -> None:
        abort(self.clients)
        abort(self.servers)
