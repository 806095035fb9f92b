"""A PostgreSQL client on libpq, and a writer that records which of its rows were acknowledged.

Shared by bin/demo --postgres, bench/postgresql and the tests. It needs no Python package.
"""

import ctypes
import itertools
import os
import select
import threading
import time
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from functools import cache
from pathlib import Path
from typing import Protocol, Self

# From libpq-fe.h and sched.h.
POLLING_FAILED, POLLING_READING, POLLING_OK = 0, 1, 3
COMMAND_OK, TUPLES_OK = 1, 2
CLONE_NEWNET = 0x40000000

# By default libpq prints a server's warnings, such as that it shuts down.
IGNORE_NOTICE = ctypes.CFUNCTYPE(None, ctypes.c_void_p, ctypes.c_char_p)(lambda _argument, _message: None)


class DatabaseError(Exception):
    """A connection or a statement failed, or took too long."""


def server_programs() -> Path | None:
    """The folder of the newest installed server, or of the one that KOI_TEST_POSTGRES names."""
    if chosen := os.environ.get("KOI_TEST_POSTGRES"):
        return Path(chosen).parent
    found = Path("/usr/lib/postgresql").glob("*/bin/postgres")
    return max((path.parent for path in found), key=lambda path: float(path.parent.name), default=None)


@cache
def libpq() -> ctypes.CDLL:
    library = ctypes.CDLL("libpq.so.5")
    library.PQconnectStart.restype = library.PQgetResult.restype = ctypes.c_void_p
    for name in ("PQerrorMessage", "PQresultErrorMessage", "PQgetvalue"):
        getattr(library, name).restype = ctypes.c_char_p
    return library


@contextmanager
def network_namespace(name: str | None) -> Iterator[None]:
    """Sockets that this thread opens meanwhile belong to that namespace of `ip netns`."""
    if name is None:
        yield
        return
    libc = ctypes.CDLL(None, use_errno=True)

    def enter(descriptor: int) -> None:
        if libc.setns(descriptor, CLONE_NEWNET) != 0:
            raise OSError(ctypes.get_errno(), f"cannot switch to or from the network namespace {name}")

    with open("/proc/thread-self/ns/net") as own, open(f"/run/netns/{name}") as other:
        enter(other.fileno())
        try:
            yield
        finally:
            enter(own.fileno())


class Session(Protocol):
    """What the writer needs of any database's connection."""

    def __enter__(self) -> Self: ...

    def __exit__(self, *_: object) -> None: ...

    def query(self, statement: str) -> list[list[str]]: ...


class Connection:
    """One session. In seconds, `timeout` limits connecting and each statement, and `handshake` TCP's."""

    def __init__(
        self, conninfo: str, timeout: float = 30, namespace: str | None = None, handshake: float | None = None
    ) -> None:
        self.timeout = timeout
        with network_namespace(namespace):
            options = f"sslmode=disable gssencmode=disable {conninfo}"
            self.handle = ctypes.c_void_p(libpq().PQconnectStart(options.encode()))
            libpq().PQsetNoticeProcessor(self.handle, IGNORE_NOTICE, None)
            try:
                if handshake is not None:
                    self._wait(reading=False, end=time.monotonic() + handshake)
                self._complete_connection()
            except DatabaseError:
                self.close()
                raise

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def close(self) -> None:
        libpq().PQfinish(self.handle)

    def query(self, statement: str) -> list[list[str]]:
        """Returns the rows of the last result, once the server is ready again: the commit is over then."""
        pq, end = libpq(), time.monotonic() + self.timeout
        if not pq.PQsendQuery(self.handle, statement.encode()):
            raise self._error()
        rows: list[list[str]] = []
        error = None
        while True:
            while pq.PQisBusy(self.handle):
                self._wait(reading=True, end=end)
                if not pq.PQconsumeInput(self.handle):
                    raise self._error()
            result = ctypes.c_void_p(pq.PQgetResult(self.handle))
            if not result:
                break
            if pq.PQresultStatus(result) not in (COMMAND_OK, TUPLES_OK):
                error = DatabaseError(pq.PQresultErrorMessage(result).decode())
            columns = range(pq.PQnfields(result))
            rows = [
                [pq.PQgetvalue(result, row, column).decode() for column in columns]
                for row in range(pq.PQntuples(result))
            ]
            pq.PQclear(result)
        if error is not None:
            raise error
        return rows

    def _complete_connection(self) -> None:
        state, end = None, time.monotonic() + self.timeout
        while state != POLLING_OK:
            if state == POLLING_FAILED:
                raise self._error()
            self._wait(reading=state == POLLING_READING, end=end)
            state = libpq().PQconnectPoll(self.handle)

    def _wait(self, reading: bool, end: float) -> None:
        socket = libpq().PQsocket(self.handle)
        if socket < 0:
            raise self._error()
        sets = ([socket], []) if reading else ([], [socket])
        if not any(select.select(*sets, [], max(0, end - time.monotonic()))):
            raise DatabaseError(f"no answer within {self.timeout} s")

    def _error(self) -> DatabaseError:
        return DatabaseError(libpq().PQerrorMessage(self.handle).decode())


class Writer(threading.Thread):
    """Inserts numbered rows, one commit each. After an error it connects to the next of the servers."""

    TABLE = "CREATE TABLE IF NOT EXISTS written (id bigint PRIMARY KEY)"

    def __init__(
        self, servers: Sequence[str], namespace: str | None = None, pause: float = 0.005, timeout: float = 0.5
    ) -> None:
        super().__init__(daemon=True)
        self.servers, self.namespace, self.pause, self.timeout = servers, namespace, pause, timeout
        self.acknowledged: list[tuple[int, float, float]] = []  # id, when it was sent, when acknowledged
        self.last_error, self.first_id = "", 1
        self.handshake: float | None = None
        self._stopping = threading.Event()

    def run(self) -> None:
        ids = itertools.count(self.first_id)
        for server in itertools.cycle(self.servers):
            try:
                with self.connect(server) as connection:
                    self._write(connection, ids)
            except DatabaseError as error:
                self.last_error = str(error)
            if self._stopping.wait(0.02):
                return

    def connect(self, server: str) -> Session:
        return Connection(server, self.timeout, self.namespace, self.handshake)

    def write_one(self, row: int) -> None:
        """Through a new connection to the first server. It is not recorded."""
        with self.connect(self.servers[0]) as connection:
            connection.query(f"INSERT INTO written VALUES ({row})")

    def _write(self, connection: Session, ids: Iterator[int]) -> None:
        while not self._stopping.wait(self.pause):
            row, sent = next(ids), time.monotonic()
            connection.query(f"INSERT INTO written VALUES ({row})")
            self.acknowledged.append((row, sent, time.monotonic()))

    def stop(self) -> None:
        self._stopping.set()
        self.join()

    def rows_since(self, moment: float) -> int:
        """How many rows were sent after this reading of time.monotonic(), and acknowledged."""
        return sum(1 for _ in itertools.takewhile(lambda row: row[1] > moment, self.acknowledged[::-1]))

    def longest_outage(self, moment: float) -> float:
        """The longest time in seconds between two acknowledgements, of which the later is after `moment`."""
        times = [row[2] for row in self.acknowledged]
        return max(later - earlier for earlier, later in itertools.pairwise(times) if later > moment)

    def lost_rows(self, connection: Session) -> list[int]:
        expected = {row[0] for row in self.acknowledged[:]}
        return sorted(expected - {int(row[0]) for row in connection.query("SELECT id FROM written")})
