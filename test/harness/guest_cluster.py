"""Two guests that run koinode, and a third node `w` in a namespace, from which the tests watch them."""

import json
import sys
import time
from collections.abc import Callable
from typing import Any, TypeVar

from harness import machines
from harness.guests import SWITCH, Guest, Site, each

PATIENCE = 900
WITNESS_ADDRESS = "192.0.2.9"

# Emulated guests stand still for seconds.
TIME = """\
time {
  profile relaxed
  heartbeat_interval 1500ms
  election_timeout 6s
  renew_interval 3s
  lease_soft 24s
  lease_hard 34s
  guard_budget 16s
}
"""

T = TypeVar("T")


class GuestCluster:
    """With a `tiebreak`, w only watches, and does not get the `settings`."""

    def __init__(self, site: Site, a: Guest, b: Guest, tiebreak: str = "", settings: str = "") -> None:
        self.site, self.nodes = site, {a.name: a, b.name: b}
        self.settings, self.witness_votes = settings, not tiebreak
        electors = [*self.nodes] if tiebreak else [*self.nodes, "w"]
        self.configuration = f"""\
cluster {{
  electors "{", ".join(electors)}"
  tiebreak {tiebreak or "none"}
  password "{machines.PASSWORD}"
  transport "{a.address}, {b.address}, {WITNESS_ADDRESS}"
}}
{TIME}"""
        self.place = machines.Site(["w"], site.network)
        self.place.environment["KOI_PRIORITY"] = "normal"
        site.network.connect("w", SWITCH, f"{WITNESS_ADDRESS}/24")
        self.witness = self.place["w"]
        self.leader: str | None = None

    def start(self, witness_leads: bool = False) -> None:
        """The guests must be on. A test is much faster if w, which is not emulated, leads."""
        priority = 0 if witness_leads else -1000
        role = f"priority {priority}" if self.witness_votes else "elector false"
        rest = self.configuration + (self.settings if self.witness_votes else "")
        self.witness.configure(f"node {{\n  runner false\n  {role}\n}}\n{rest}")
        self.witness.start()
        each(self.nodes.values(), self.start_node)
        if witness_leads:
            self.wait(self.pass_lead_to_witness, "w leads")

    def pass_lead_to_witness(self) -> bool:
        if self.status().get("leader") in self.nodes:
            self.witness.koi("member", "transfer", "w")
        return self.leader == "w"

    def start_node(self, node: Guest) -> None:
        node.write("/etc/koi/koi.conf", f"node {{ runner true }}\n{self.configuration}{self.settings}", "600")
        node.run("mkdir -p /etc/koi/services; systemctl enable --now koinode; sync")

    def close(self) -> None:
        self.place.remove()

    def status(self) -> dict[str, Any]:
        view: dict[str, Any] = self.witness.status() or {}
        self.leader = view.get("leader")
        return view if self.witness_votes else self.status_of_leader()

    def status_of_leader(self) -> dict[str, Any]:
        """An emulated leader answers too late for w, which has no view of its own without a vote."""
        if self.leader not in self.nodes:
            return {}
        said = self.witness.koi("status", "-o", "json", "-t", "30s", "-H", self.nodes[self.leader].address)
        view: dict[str, Any] = json.loads(said.stdout) if said.stdout.startswith("{") else {}
        return view if view.get("observer") == view.get("leader") == self.leader else {}

    def problems(self) -> str:
        return "\n".join(problem["text"] for problem in self.status().get("problems", []))

    def koi(self, *words: str) -> str:
        """The output of a command on w that must succeed."""
        limits = "-t", f"{PATIENCE}s", "--timeout", f"{PATIENCE}s"
        done = self.witness.run("koi", *words, *limits, seconds=2 * PATIENCE)
        assert done.returncode == 0, f"koi {' '.join(words)} ended with {done.returncode}:\n{done.stdout}"
        return str(done.stdout)

    def apply(self, definition: str) -> str:
        (self.witness.folder / "etc/cluster.conf").write_text(definition)
        return self.koi("apply", "/etc/koi/cluster.conf", "--yes", "--ready", "10m")

    def wait(self, condition: Callable[[], T | None], what: str) -> T:
        """The condition's first true value."""
        end = time.monotonic() + PATIENCE
        while not (found := condition()):
            if time.monotonic() > end:
                for node in self.nodes.values():
                    if node.vm:
                        print(node.attempt("journalctl -b -u koinode -o cat -n 80")[1], file=sys.stderr)
                raise AssertionError(f"waited in vain until {what}: {self.status()}")
            # w passes each request on, and an emulated leader needs seconds for it.
            time.sleep(1 if self.leader == "w" else 8)
        return found

    def master(self) -> Guest | None:
        return self.master_in(self.status())

    def master_in(self, view: dict[str, Any]) -> Guest | None:
        groups = view.get("groups", [])
        return next((self.nodes[group["master"]] for group in groups if group["phase"] == "Promoted"), None)

    def await_master(self, node: Guest) -> None:
        self.wait(lambda: self.master() is node, f"{node.name} is master")

    def other(self, node: Guest) -> Guest:
        return next(one for one in self.nodes.values() if one is not node)

    def settle(self) -> Guest:
        """The master, once both nodes are well."""

        def well_master() -> Guest | None:
            view = self.status()
            is_well = view and (view["verdict"] == "OK" or machines.only_late(view))
            return self.master_in(view) if is_well else None

        return self.wait(well_master, "the cluster is well")
