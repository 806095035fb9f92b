"""The short disturbances that must cost no connection; for bench/rivals and the tests."""

import time
from collections.abc import Sequence
from dataclasses import dataclass

from harness.machine_cgroups import MachineCgroups
from harness.network import Network


@dataclass(frozen=True)
class Disturbance:
    name: str
    label: str
    seconds: float
    everywhere: bool  # or only on the master
    pauses: bool  # or takes the link down

    def apply(self, network: Network, cgroups: MachineCgroups, nodes: Sequence[str], master: str) -> None:
        """Returns at its end. A paused machine keeps its link, but its kernel answers nothing."""
        chosen = nodes if self.everywhere else [master]
        try:
            cgroups.freeze(chosen, self.pauses)
            if not (self.pauses and self.everywhere):  # TCP's timers between the nodes would run on
                network.set_links(chosen, "lan", "nomaster" if self.pauses else "down")
            time.sleep(self.seconds)
        finally:
            network.set_links(chosen, "lan", "master lan up")
            cgroups.freeze(chosen, False)


DISTURBANCES = (
    Disturbance("cable", "the master's cable is out for 1 s", 1, everywhere=False, pauses=False),
    Disturbance("pause", "its machine stands still for 1 s", 1, everywhere=False, pauses=True),
    Disturbance("switch", "the switch is out for 1.5 s", 1.5, everywhere=True, pauses=False),
    Disturbance("pause-all", "all machines stand still for 3 s", 3, everywhere=True, pauses=True),
    Disturbance("long-switch", "the switch is out for 10 s", 10, everywhere=True, pauses=False),
)
