"""What `--tiebreak` changes in a run. A subclass in TIEBREAKS adds one."""

import re
from typing import TYPE_CHECKING, Any

from chaos.layout import folder_of
from chaos.table import Round
from harness.network import run

if TYPE_CHECKING:
    from chaos.stage import Stage


class Majority:
    """No tiebreak."""

    store = False
    epochs_grow = fails_over = True
    # Kinds of faults that are outside its promise.
    excluded: tuple[str, ...] = ()

    def cluster_keys(self, usual: str) -> str:
        return usual

    def build(self, stage: "Stage") -> None:
        """Adds to the site, before a daemon starts."""

    def power_off(self, stage: "Stage", name: str) -> None:
        """Removes what the machine loses beside its processes."""

    def bound(self, text: str) -> float | None:
        """Seconds without a master, by the text of `koi config check`; None if it has no bound."""
        match = re.search(r"it also led: within (\d+)ms", text)
        return int(match[1]) / 1000 if match else None

    def violations(self, stage: "Stage", row: Round, masters: dict[str, str]) -> list[str]:
        """Of a round that began with these masters, beyond those that the oracle finds."""
        return []


class Gateway(Majority):
    """A router on the switch, and an address in each group."""

    ROUTER, ADDRESS = "router", "10.9.0.254"
    epochs_grow = False
    excluded = ("cut-pair",)

    def __init__(self) -> None:
        self.marks: dict[str, int] = {}

    def cluster_keys(self, usual: str) -> str:
        return f"tiebreak gateway {self.ADDRESS}"

    def build(self, stage: "Stage") -> None:
        network: Any = stage.site.network
        network.connect(self.ROUTER, "lan", f"{self.ADDRESS}/24")
        for machine in stage.site.machines.values():
            for number, group in enumerate(stage.layout.declared(), 128):
                folder = machine.folder / "etc" / folder_of(group) / "2-vip"
                folder.mkdir()
                (folder / "service.conf").write_text(f"type vip\naddress 10.9.0.{number}\n")

    def power_off(self, stage: "Stage", name: str) -> None:
        network: Any = stage.site.network
        run("ip", "-n", network.machine(name), "address", "flush", "to", "10.9.0.128/26")

    def bound(self, text: str) -> float | None:
        """The address of a stopped daemon answers until its lease ends, and the probes count from then."""
        match = re.search(r"(?s)the next holder waits (\d+)ms.*takes over within (\d+)ms", text)
        return (int(match[1]) + int(match[2])) / 1000 if match else None

    def violations(self, stage: "Stage", row: Round, masters: dict[str, str]) -> list[str]:
        # The duplicate check of the vip service would hide such a grant from the oracle.
        found = [
            f"{name} was promoted while the other node had the address"
            for name in stage.names
            if "already in use" in stage.machine(name).said(self.marks.get(name, 0))
        ]
        self.marks = stage.site.marks()
        standby_lost = row.kind in ("power", "cut", "kill-daemon") and row.nodes[0] not in masters.values()
        if row.failovers and (standby_lost or row.kind in ("port-blocked", "gateway-down")):
            found.append("a master was replaced, although the fault should not have disturbed it")
        return found


TIEBREAKS = {"none": Majority, "gateway": Gateway}
