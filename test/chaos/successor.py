"""The daemon that a handover has started."""

import contextlib
import os
import signal

from harness.cluster import await_that, is_dead


class Successor:
    """Replaces a machine's `Popen`. The process is not our child, so its exit code is unknown."""

    def __init__(self, pid: int) -> None:
        self.pid = pid
        self.outcome: str | None = None

    def poll(self) -> str | None:
        if is_dead(self.pid):
            self.outcome = "an unknown exit code"
        return self.outcome

    def wait(self, seconds: float = 60) -> str:
        return str(await_that(self.poll, seconds, f"the daemon {self.pid} ends"))

    def send_signal(self, number: int) -> None:
        if self.poll() is None:
            with contextlib.suppress(ProcessLookupError):
                os.kill(self.pid, number)

    def kill(self) -> None:
        self.send_signal(signal.SIGKILL)
