"""One fault on a cluster with a virtual IP, from a healthy state to its repair."""

import random
import time
from collections.abc import Callable
from dataclasses import dataclass
from typing import Literal

from bench.comparison import intervals
from bench.comparison.hosts import Host, kill
from bench.comparison.keepalived import Keepalived
from bench.comparison.observer import Observer, Recording
from bench.comparison.priority import real_time
from bench.comparison.product import VipProduct
from harness.cluster import Failure

# A restarted koi elector confirms nothing for one lease wait. The random part spreads the fault over the
# period of heartbeats and adverts.
REST_SECONDS = (1.5, 1.7)
# Two masters that outlast the takeover by this long count as lasting until the fault is repaired.
OVERLAP_PATIENCE = 2.0
# Observed after the takeover in any case, in case a second node takes over too.
AFTERMATH_SECONDS = 0.3
# Observed after a fault that should not move the address.
BYSTANDER_SECONDS = 2.0


@dataclass(frozen=True)
class Fault:
    name: str
    kind: Literal["kill", "kill parent", "silence", "move"]
    on_leader: bool = False  # the master is the leader
    hits_master: bool = True  # else the leader

    def applies_to(self, product: VipProduct) -> bool:
        if self.kind == "kill parent":
            return isinstance(product, Keepalived)
        if product.master_leads:
            return self.on_leader or self.kind == "move"
        return product.has_leader or (self.hits_master and not self.on_leader)


FAULTS = (
    Fault("move", "move"),
    Fault("killed", "kill"),
    Fault("killed-leader", "kill", on_leader=True),
    Fault("killed-parent", "kill parent"),
    Fault("silent", "silence"),
    Fault("silent-leader", "silence", on_leader=True),
    Fault("silent-leader-only", "silence", hits_master=False),
)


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


def prepare(product: VipProduct, fault: Fault, victim: Host) -> Callable[[], None]:
    """Looks processes up beforehand, so that the search is not timed."""
    if fault.kind == "move":
        return lambda: product.move(victim, successor(product, victim))
    if fault.kind == "silence":
        return lambda: product.silence(victim)
    if fault.kind == "kill parent" and isinstance(product, Keepalived):
        pids = product.parent_pids(victim)
    else:
        pids = product.daemon_pids(victim)
    if not pids:
        raise Failure(f"no daemon runs on {victim.name}")
    return lambda: kill(pids)


def repair(product: VipProduct, fault: Fault, victim: Host) -> None:
    if fault.kind == "move":
        product.finish_move(victim)
    elif fault.kind == "silence":
        product.end_silence(victim)
    else:
        victim.reset()
        product.start(victim)


def observe(observer: Observer, lost: str | None) -> Recording:
    """Until a node other than `lost` answers, and has had the address alone or shared it for long."""

    def is_served(recording: Recording) -> bool:
        last = recording.answers[-1]
        return last.host != lost and time.monotonic() - last.end < 0.1

    time.sleep(AFTERMATH_SECONDS if lost else BYSTANDER_SECONDS)
    for _ in range(3):  # an outage that begins again is part of the same run
        observer.wait_until(is_served, "a master answers")
        end = time.monotonic() + OVERLAP_PATIENCE
        while True:
            time.sleep(AFTERMATH_SECONDS)
            recording = observer.recording()
            if len(intervals.current_holders(recording.holdings)) < 2 or time.monotonic() > end:
                break
        if is_served(recording):
            return recording
    raise Failure("the address keeps coming and going")


def inject(product: VipProduct, fault: Fault) -> dict[str, float]:
    """Gap, overlap and, if the master was hit, takeover; in seconds. An overlap may be infinite."""
    master = place_master(product, fault)
    victim = master if fault.hits_master else product.await_leader()
    strike = prepare(product, fault, victim)
    with Observer(product.lan) as observer:
        time.sleep(random.uniform(*REST_SECONDS))
        answers, holdings = observer.recording()
        if not answers or len(holdings) > 1 or intervals.current_holders(holdings) != [master.name]:
            text = f"{master.name} did not keep the address and answer before the fault"
            raise Failure(product.with_logs(text))
        with real_time():
            begin = time.monotonic()
            strike()
        answers, holdings = observe(observer, master.name if fault.hits_master else None)
    repair(product, fault, victim)
    product.await_master()  # before the next product's turn, which the recovery would slow down
    figures = {"gap": intervals.longest_gap(answers, begin), "overlap": intervals.overlap(holdings)}
    if fault.hits_master:
        takeover = intervals.takeover(answers, master.name, begin)
        if takeover is None:
            raise Failure("another node answered before the fault")
        figures["takeover"] = takeover
    return figures
