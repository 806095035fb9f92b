"""Faults of the etcd cluster that keeps koi's store, and of the way to it."""

from collections.abc import Callable
from typing import Any

from chaos.faults import ETCD, Draw, kind
from chaos.group_faults import Repairs
from chaos.stage import LAN, Stage

Victims = Callable[[Any, Draw], list[Any]]

# While one lasts there may be no quorum, so the bound counts from the healing. As faults of the network they
# exclude each other, and are combined with faults of koi's processes and disks.
OF_ETCD = {"keeps": False, "place": "network", "needs": ETCD}
VICTIMS: dict[str, tuple[str, Victims]] = {
    "etcd-leader": ("the leader of etcd", lambda etcd, _: [etcd.leader()]),
    "etcd-member": ("any member of etcd", lambda etcd, draw: [draw.dice.choice(etcd.members)]),
    "etcd": ("all members of etcd", lambda etcd, _: list(etcd.members)),
}


def strike(victims: Victims, kills: bool) -> Callable[[Stage, Draw], Repairs]:
    def struck(stage: Stage, draw: Draw) -> Repairs:
        etcd: Any = stage.etcd
        for member in victims(etcd, draw):
            stage.say(f"{'kills' if kills else 'stops'} {member.name}")
            (member.kill if kills else member.pause)()
        return [etcd.start]

    return struck


for name, (who, chosen) in VICTIMS.items():
    kind(f"kill-{name}", f"SIGKILL to {who}", **OF_ETCD)(strike(chosen, kills=True))
    kind(f"stop-{name}", f"SIGSTOP to {who}, then SIGCONT", **OF_ETCD)(strike(chosen, kills=False))


def separate(stage: Stage, nodes: list[str], members: list[Any]) -> Repairs:
    network: Any = stage.site.network
    for node in nodes:
        for member in members:
            network.part(node, member.name, LAN)
    return [network.heal]


def cut_from_etcd(stage: Stage, draw: Draw) -> Repairs:
    etcd: Any = stage.etcd
    nodes = draw.dice.choice(([draw.node], [stage.leader() or draw.node], stage.names))
    stage.say(f"cuts {nodes} from etcd")
    return separate(stage, nodes, etcd.members)


def isolate_leader(stage: Stage, _draw: Draw) -> Repairs:
    """Its clients still reach it, and it must not confirm a lease for them."""
    etcd: Any = stage.etcd
    leader = etcd.leader()
    others = [member for member in etcd.members if member is not leader]
    return [*separate(stage, [leader.name], others), etcd.start]


def compact(stage: Stage, draw: Draw) -> Repairs:
    """The node misses revisions that are gone when its watch resumes."""
    etcd: Any = stage.etcd
    return [etcd.compact, *separate(stage, [draw.node], etcd.members)]


kind("cut-etcd", "one node, or all, cannot reach etcd", **OF_ETCD)(cut_from_etcd)
kind("split-etcd", "the leader of etcd is cut from the other members, not from koi", **OF_ETCD)(
    isolate_leader
)
kind("compact-etcd", "etcd drops its history while a node cannot reach it", **OF_ETCD)(compact)
