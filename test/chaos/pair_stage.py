"""The stage of `--tiebreak manual` and `fence`: two machines on a power switch."""

import re
import time
import uuid
from functools import cached_property
from typing import Any

from chaos.stage import Broken, Stage
from harness.power_switch import PowerSwitch

# In seconds: shorter than the default, so that a run has more rounds.
FENCE_DELAY = 7


def lease_wait(text: str) -> float:
    """In seconds, from the text of `koi config check`."""
    if (match := re.search(r"the next holder waits (\d+)ms", text)) is None:
        raise Broken(f"koi config check names no lease wait: {text}")
    return int(match[1]) / 1000


class PairStage(Stage):
    """A machine that was fenced stays off until a fault starts it, or the round is healed."""

    def __init__(self, *arguments: Any) -> None:
        super().__init__(*arguments)
        self.fenced: set[str] = set()
        # When all was well, and who led then: at the last `settle`, and at the one before.
        self.rest = self.previous_rest = (0.0, "")
        self.switch = PowerSwitch(self.folder, self._fence)
        if self.options.tiebreak == "fence":
            self.settings += self.switch.section(self.names, FENCE_DELAY)
            for name in self.names:
                self.configure(name)

    @cached_property
    def wait(self) -> float:
        return lease_wait(self.machine(self.names[0]).koi("config", "check").stdout)

    def _fence(self, name: str) -> None:
        self.say(f"{name} is fenced")
        self.kill_all_of(name)
        self.fenced.add(name)

    def kill_all_of(self, name: str) -> None:
        with self.switch.lock:
            super().kill_all_of(name)
            (self.site[name].folder / "boot_id").write_text(f"{uuid.uuid4()}\n")

    def start(self, name: str) -> None:
        with self.switch.lock:
            self.fenced.discard(name)
            super().start(name)

    def start_fenced(self) -> bool:
        """Returns whether there was any."""
        with self.switch.lock:
            names = sorted(self.fenced)
            for name in names:
                self.start(name)
        return bool(names)

    def peer(self, name: str) -> str:
        return next(other for other in self.names if other != name)

    def well(self) -> Any:
        masters = super().well()
        if masters and 2 * list(masters.values()).count(self.leader()) < len(masters):
            return self._lacks("the node with more masters does not lead")
        return masters

    def settle(self, seconds: float) -> None:
        self.previous_rest, end = self.rest, time.monotonic() + seconds
        while True:
            try:
                super().settle(seconds)
                break
            except Broken:
                if time.monotonic() > end or not self.start_fenced():
                    raise
        self.rest = (time.monotonic(), self.leader())

    def close(self) -> None:
        if hasattr(self, "switch"):  # also called when the constructor has failed
            self.switch.close()
        super().close()
