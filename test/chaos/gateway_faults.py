"""Faults of a pair with `tiebreak gateway`."""

from chaos.cables import network
from chaos.faults import GATEWAY, Draw, kind
from chaos.stage import LAN, Stage
from chaos.tiebreaks import Gateway
from harness.network import Network


def port_blocked(cables: Network, _stage: Stage, draw: Draw) -> None:
    cables.block_udp(draw.node, LAN)


def gateway_down(cables: Network, _stage: Stage, _draw: Draw) -> None:
    cables.mute(Gateway.ROUTER, LAN)


def blocked_reboot(cables: Network, stage: Stage, draw: Draw) -> None:
    cables.block_udp(draw.node, LAN)
    stage.kill_all_of(draw.node)
    stage.start(draw.node)


OF_NETWORK = {"place": "network", "needs": GATEWAY}
ALONE = {"keeps": False, "alone": True, "needs": GATEWAY}
kind("port-blocked", "a firewall drops koi's datagrams, but not ARP", **OF_NETWORK)(network(port_blocked))
kind("gateway-down", "the gateway answers nobody", **OF_NETWORK)(network(gateway_down))
kind("blocked-reboot", "a node reboots while koi's port is blocked", **ALONE)(network(blocked_reboot))
