"""Faults of the network: cuts and losses by the switch (nftables), lateness and disorder by our relay."""

from chaos.faults import kind
from chaos.stage import LAN
from harness.delay import Delay


def network(strike):
    """All of these are healed alike."""
    def struck(stage, draw):
        strike(stage.site.network, stage, draw)
        return [stage.site.network.heal, stage.end_helpers]
    return struck


@kind("cut", "a node hears nobody and is not heard", place="network")
@network
def cut(cables, _stage, draw):
    cables.mute(draw.node, LAN)
    cables.deafen(draw.node, LAN)


@kind("mute", "a node is not heard, but hears", place="network")
@network
def mute(cables, _stage, draw):
    cables.mute(draw.node, LAN)


@kind("deaf", "a node hears nobody, but is heard", place="network")
@network
def deaf(cables, _stage, draw):
    cables.deafen(draw.node, LAN)


# Two that do not hear each other may both keep what they have: who leads and who holds need not meet.
@kind("cut-pair", "two nodes do not hear each other; the third hears both", place="network", keeps=False)
@network
def cut_pair(cables, stage, draw):
    other = draw.dice.choice([name for name in stage.names if name != draw.node])
    cables.part(draw.node, other, LAN)


@kind("loss", "10 to 50 % of a node's datagrams are lost", place="network", keeps=False)
@network
def loss(cables, _stage, draw):
    cables.lossy(draw.node, LAN, draw.dice.randint(10, 50))


def relayed(stage, draw, delay, jitter, double):
    cables = stage.site.network
    ports = dict.fromkeys(cables.switches[LAN], LAN)
    return [Delay(cables, ports, delay, jitter, double, draw.dice.getrandbits(30)).end]


@kind("delay", "every packet is 5 to 80 ms late, and up to 20 ms more", place="network", keeps=False)
def delay(stage, draw):
    return relayed(stage, draw, draw.dice.randint(5, 80), draw.dice.randint(0, 20), 0)


@kind("disorder", "packets overtake each other by up to 30 ms, a third comes twice", place="network")
def disorder(stage, draw):
    return relayed(stage, draw, 0, draw.dice.randint(5, 30), 33)
