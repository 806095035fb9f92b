"""How long requests for the status keep the leader's event loop from other work."""

import socket
import statistics
import threading
import time
from concurrent.futures import ThreadPoolExecutor

from harness.cluster import Failure, Node

READERS = 20
SECONDS = 5
TIMEOUT = 60


def round_trip(node: Node, command: str) -> float:
    """Milliseconds until the answer begins. It is not parsed, which would delay the other threads."""
    with socket.socket(socket.AF_UNIX) as link:
        link.settimeout(TIMEOUT)
        link.connect(str(node.folder / "run/koi.sock"))
        begin = time.monotonic()
        link.sendall(f'{{"version": 1, "command": "{command}"}}\n'.encode())
        link.recv(1, socket.MSG_PEEK)
        millis = 1000 * (time.monotonic() - begin)
        with link.makefile("rb", buffering=1 << 20) as answer:
            line = answer.readline()
    if f'"{command}":{{'.encode() not in line:
        raise Failure(f"{node.name} answered {command} with {line[:200]!r}")
    return millis


def single_status(leader: Node) -> float:
    times = []
    for _ in range(9):
        time.sleep(0.2)
        times.append(round_trip(leader, "status"))
    return statistics.median(times)


def longest_wait_beside_readers(leader: Node) -> float:
    """Of a trivial request, which waits for the loop as a renewal does."""
    ended = threading.Event()

    def read() -> None:
        while not ended.is_set():
            round_trip(leader, "status")

    with ThreadPoolExecutor(READERS) as pool:
        readers = [pool.submit(read) for _ in range(READERS)]
        longest, end = 0.0, time.monotonic() + SECONDS
        try:
            while time.monotonic() < end:
                time.sleep(0.02)
                longest = max(longest, round_trip(leader, "local"))
        finally:
            ended.set()
        for reader in readers:
            reader.result()
    return longest
