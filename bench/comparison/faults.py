"""One fault on a cluster with a virtual IP, from a healthy state to its repair."""

import random
import time
from collections.abc import Callable
from dataclasses import dataclass
from typing import Literal

from cluster import Failure

from comparison import intervals
from comparison.hosts import Host, kill
from comparison.keepalived import Keepalived
from comparison.observer import Observer, Recording
from comparison.product import VipProduct

# A restarted koi elector confirms nothing for one lease wait. The random part spreads the fault over the
# period of heartbeats and adverts.
REST_SECONDS = (1.5, 1.7)
# Two masters that outlast the takeover by this long count as lasting until the fault is repaired.
OVERLAP_PATIENCE = 2.0
# Observed after the takeover in any case, in case a second node takes over too.
AFTERMATH_SECONDS = 0.3


@dataclass(frozen=True)
class Fault:
    name: str
    kind: Literal["kill", "kill parent", "silence", "move"]
    on_leader: bool = False

    def applies_to(self, product: VipProduct) -> bool:
        if self.kind == "kill parent":
            return isinstance(product, Keepalived)
        return product.has_leader or not self.on_leader


FAULTS = (
    Fault("move", "move"),
    Fault("killed", "kill"),
    Fault("killed-leader", "kill", on_leader=True),
    Fault("killed-parent", "kill parent"),
    Fault("silent", "silence"),
    Fault("silent-leader", "silence", on_leader=True),
)


@dataclass(frozen=True)
class Outcome:
    """In seconds. `overlap` is infinite if it lasted until the repair."""

    takeover: float
    gap: float
    overlap: float


def place_master(product: VipProduct, fault: Fault) -> Host:
    """Moves the address to the leader or away from it, as the fault demands."""
    master = product.await_master()
    if not product.has_leader or fault.kind == "move":
        return master
    leader = product.await_leader()
    if (master is leader) != fault.on_leader:
        target = leader if fault.on_leader else successor(product, leader)
        product.move(master, target)
        product.wait_until(target.has_vip, f"{target.name} has the address")
        product.finish_move(master)
        master = product.await_master()
    if (master is product.await_leader()) != fault.on_leader:
        raise Failure("the leader or the master changed without a fault")
    return master


def successor(product: VipProduct, host: Host) -> Host:
    return product.hosts[(product.hosts.index(host) + 1) % len(product.hosts)]


def prepare(product: VipProduct, fault: Fault, master: Host) -> Callable[[], None]:
    """Looks processes up beforehand, so that the search is not timed."""
    if fault.kind == "move":
        return lambda: product.move(master, successor(product, master))
    if fault.kind == "silence":
        return lambda: product.lan.disconnect(master)
    if fault.kind == "kill parent" and isinstance(product, Keepalived):
        pids = product.parent_pids(master)
    else:
        pids = product.daemon_pids(master)
    if not pids:
        raise Failure(f"no daemon runs on {master.name}")
    return lambda: kill(pids)


def repair(product: VipProduct, fault: Fault, old_master: Host) -> None:
    if fault.kind == "move":
        product.finish_move(old_master)
    elif fault.kind == "silence":
        product.lan.reconnect(old_master)
    else:
        old_master.reset()
        product.start(old_master)


def observe_takeover(observer: Observer, old_master: str) -> Recording:
    def new_master_answers(recording: Recording) -> bool:
        last = recording.answers[-1]
        return last.host != old_master and time.monotonic() - last.end < 0.1

    time.sleep(AFTERMATH_SECONDS)
    observer.wait_until(new_master_answers, "another node answers")
    end = time.monotonic() + OVERLAP_PATIENCE
    while True:
        time.sleep(AFTERMATH_SECONDS)
        recording = observer.recording()
        if len(intervals.current_holders(recording.holdings)) < 2 or time.monotonic() > end:
            break
    if not new_master_answers(recording):  # then the outage is not over
        return observe_takeover(observer, old_master)
    return recording


def inject(product: VipProduct, fault: Fault) -> Outcome:
    master = place_master(product, fault)
    strike = prepare(product, fault, master)
    with Observer(product.lan) as observer:
        time.sleep(random.uniform(*REST_SECONDS))
        before = observer.recording()
        undisturbed = len(before.holdings) == 1 and intervals.current_holders(before.holdings) == [
            master.name
        ]
        if not undisturbed or not before.answers:
            raise Failure(f"{master.name} did not keep the address and answer before the fault")
        begin = time.monotonic()
        strike()
        recording = observe_takeover(observer, master.name)
    repair(product, fault, master)
    product.await_master()  # before the next product's turn, which the recovery would slow down
    takeover = intervals.takeover(recording.answers, master.name, begin)
    if takeover is None:
        raise Failure("another node answered before the fault")
    gap = intervals.longest_gap(recording.answers, begin)
    return Outcome(takeover, gap, intervals.overlap(recording.holdings))
