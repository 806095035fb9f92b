"""The client against which the verdict is held: it logs in anew for each write."""

import threading
import time
from collections.abc import Callable

from harness.pgclient import DatabaseError

from .checks import Write

PAUSE_SECONDS = 1.0
# Above the rows of the writers, so that their checks leave these out.
FIRST_ROW = 500_000_000


class LoginClient(threading.Thread):
    def __init__(self, log_in_and_write: Callable[[int], None], first_row: int = FIRST_ROW) -> None:
        super().__init__(daemon=True)
        self.attempts: list[Write] = []
        self._log_in_and_write, self._first_row = log_in_and_write, first_row
        self._stopping = threading.Event()

    def run(self) -> None:
        while not self._stopping.wait(PAUSE_SECONDS):
            row, sent, failure = self._first_row + len(self.attempts), time.monotonic(), None
            try:
                self._log_in_and_write(row)
            except (DatabaseError, OSError) as error:
                failure = " ".join(str(error).split()) or "the connection was closed"
            self.attempts.append(Write(row, sent, time.monotonic(), failure))

    def stop(self) -> None:
        self._stopping.set()
        self.join()

    def fails(self) -> bool:
        return any(attempt.error for attempt in self.attempts[-1:])

    def works_since(self, moment: float) -> bool:
        return any(each.error is None and each.sent >= moment for each in self.attempts[:])
