"""The application: it writes numbered rows through the virtual IP, and records each attempt."""

import threading
import time

from harness.pgclient import DatabaseError

from .checks import Write
from .database import Database

PAUSE_SECONDS = 0.1
RECONNECT_SECONDS = 0.5


class Writer(threading.Thread):
    def __init__(self, database: Database) -> None:
        super().__init__(daemon=True)
        self.database = database
        self.writes: list[Write] = []
        self._sent = 0.0
        self._stopping = threading.Event()

    def run(self) -> None:
        while not self._stopping.wait(RECONNECT_SECONDS):
            self._sent = time.monotonic()
            try:
                self._write_until_error()
            except DatabaseError as error:
                self._record(" ".join(str(error).split()) or "the connection was closed")

    def _write_until_error(self) -> None:
        with self.database.connect() as write:
            while not self._stopping.wait(PAUSE_SECONDS):
                self._sent = time.monotonic()
                write(len(self.writes) + 1)
                self._record(None)

    def _record(self, error: str | None) -> None:
        self.writes.append(Write(len(self.writes) + 1, self._sent, time.monotonic(), error))

    def stop(self) -> None:
        self._stopping.set()
        self.join()

    def acknowledged_since(self, moment: float) -> int:
        return sum(write.error is None and write.sent >= moment for write in self.writes[:])

    def last_error(self) -> str:
        return next((write.error for write in reversed(self.writes[:]) if write.error), "none")
