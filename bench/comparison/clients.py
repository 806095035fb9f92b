"""Clients without time-outs or keepalive settings, and what they see of one fault."""

import random
import threading
import time
from collections.abc import Callable, Sequence
from contextlib import AbstractContextManager
from typing import NamedTuple

from harness.cluster import Failure, await_that
from harness.pgclient import DatabaseError

COUNT = 20
WORK_SECONDS = 0.1  # A transaction takes this long on the server, and a client rests as long on average.
RETRY_SECONDS = 0.1
WARM_UP_SECONDS = (3, 4)
AFTERMATH_SECONDS = 2
PATIENCE = 180

# It opens a connection, and yields a function that runs one transaction there.
Connect = Callable[[], AbstractContextManager[Callable[[], object]]]


class Attempt(NamedTuple):
    begin: float
    end: float
    error: str | None = None


class Outcome(NamedTuple):
    failed: int
    longest_wait: float  # in seconds; infinite if a client had no answer within the limit
    lost: int  # connections; the failed attempts to replace one do not count


def outcome(histories: Sequence[Sequence[Attempt]], since: float, limit: float) -> Outcome:
    """A wait lasts from a transaction's first attempt until one has succeeded."""
    failed, longest, lost = 0, 0.0, 0
    for attempts in histories:
        first = None
        for attempt in (each for each in attempts if each.end > since):
            lost += first is None and attempt.error is not None
            first = attempt.begin if first is None else first
            hung = attempt.end - attempt.begin >= limit
            longest = max(longest, float("inf") if hung else attempt.end - first)
            if attempt.error is None:
                first = None
            else:
                failed += 1
    return Outcome(failed, longest, lost)


class Client(threading.Thread):
    def __init__(self, connect: Connect, stopping: threading.Event) -> None:
        super().__init__(daemon=True)
        self.connect, self.stopping = connect, stopping
        self.attempts: list[Attempt] = []

    def run(self) -> None:
        while not self.stopping.wait(RETRY_SECONDS):
            begin = time.monotonic()
            try:
                with self.connect() as transact:
                    while not self.stopping.is_set():
                        transact()
                        self.attempts.append(Attempt(begin, time.monotonic()))
                        time.sleep(random.uniform(0, 2 * WORK_SECONDS))
                        begin = time.monotonic()
            except (DatabaseError, OSError) as error:
                self.attempts.append(Attempt(begin, time.monotonic(), str(error)))

    def works_since(self, moment: float) -> bool:
        return any(last.begin > moment and last.error is None for last in self.attempts[-1:])


def await_working(clients: Sequence[Client], since: float) -> None:
    try:
        await_that(
            lambda: all(each.works_since(since) for each in clients), PATIENCE, "all clients work", 0.2
        )
    except Failure as failure:
        errors = {last.error for each in clients for last in each.attempts[-1:] if last.error}
        raise Failure("\n".join([str(failure), *errors])) from None


def observe(connect: Connect, fault: Callable[[], None], limit: float) -> Outcome:
    return observe_all({"": connect}, fault, limit, COUNT)[""]


def observe_all(
    ways: dict[str, Connect], fault: Callable[[], None], limit: float, count: int
) -> dict[str, Outcome]:
    """The connections must give up after `limit` seconds, so that a run with a hanging client ends."""
    stopping = threading.Event()
    by_way = {way: [Client(connect, stopping) for _ in range(count)] for way, connect in ways.items()}
    clients = [client for each in by_way.values() for client in each]
    for client in clients:
        client.start()
    try:
        await_working(clients, time.monotonic())
        time.sleep(random.uniform(*WARM_UP_SECONDS))
        begin = time.monotonic()
        fault()
        await_working(clients, time.monotonic() + AFTERMATH_SECONDS)
    finally:
        stopping.set()
        for client in clients:
            client.join()
    return {way: outcome([client.attempts for client in each], begin, limit) for way, each in by_way.items()}
