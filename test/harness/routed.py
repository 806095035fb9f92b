"""Machines in several subnets with a router between them, as in availability zones."""

import contextlib
from collections.abc import Iterator, Mapping, Sequence

from harness.delay import Delay
from harness.network import Network, run
from harness.postgresql_site import DatabaseSite

ROUTER = "router"
CLIENTS = 9


class RoutedSubnets:
    """Subnet N is 10.9.N.0/24 on the switch netN. On each machine the interface is called lan."""

    def __init__(self, network: Network) -> None:
        self.network = network
        self.subnet_of: dict[str, int] = {}
        self.addresses: dict[str, str] = {}
        forward = "echo 1 >/proc/sys/net/ipv4/ip_forward"
        run("ip", "netns", "exec", network.machine(ROUTER), "sh", "-c", forward)

    def attach(self, who: str, subnet: int) -> None:
        """Gives the machine the next address of the subnet, and a default route."""
        switch, gateway = f"net{subnet}", f"10.9.{subnet}.254"
        if subnet not in self.subnet_of.values():
            self.network.connect(ROUTER, switch, f"{gateway}/24")
        self.subnet_of[who] = subnet
        self.addresses[who] = f"10.9.{subnet}.{list(self.subnet_of.values()).count(subnet)}"
        self.network.connect(who, switch, f"{self.addresses[who]}/24", device="lan")
        run("ip", "-n", self.network.machine(who), "route", "add", "default", "via", gateway)

    def readdress(self, who: str, address: str) -> None:
        """Gives the machine another address of its subnet."""
        self.network.readdress(who, "lan", f"{self.addresses[who]}/24", f"{address}/24")
        self.addresses[who] = address
        gateway = f"10.9.{self.subnet_of[who]}.254"
        run("ip", "-n", self.network.machine(who), "route", "replace", "default", "via", gateway)

    def switch(self, who: str) -> str:
        """For the faults of Network. Unplugging ROUTER from it cuts the whole subnet off."""
        return f"net{self.subnet_of[who]}"

    def unplug(self, subnet: int) -> None:
        """Until `Network.heal`, its machines reach only each other."""
        self.network.unplug(ROUTER, f"net{subnet}")

    @contextlib.contextmanager
    def partitioned(self, subnet: int) -> Iterator[None]:
        """The router drops what passes between this subnet and any other but that of the clients."""
        rule = "ip", "-n", self.network.machine(ROUTER), "rule"
        own, clients = f"10.9.{subnet}.0/24", f"10.9.{CLIENTS}.0/24"
        rules: list[tuple[object, ...]] = [(1, side, clients, "table", "main") for side in ("from", "to")]
        rules += [(2, side, own, "blackhole") for side in ("from", "to")]
        for each in rules:
            run(*rule, "add", "priority", *each)
        try:
            yield
        finally:
            for each in reversed(rules):
                run(*rule, "delete", "priority", *each)

    @contextlib.contextmanager
    def delayed(self, round_trip_millis: float) -> Iterator[None]:
        """Adds this much to the round trip between any two subnets."""
        switches = set(map(self.switch, self.subnet_of))
        delay = Delay(self.network, {f"{ROUTER}-{each}": each for each in switches}, round_trip_millis / 2)
        try:
            yield
        finally:
            delay.end()


class RoutedSite(DatabaseSite):
    """Put it before a database's site among the base classes. No virtual IP can move here.

    `layout` gives each machine's subnet. By default each has its own, and the client is in subnet 9.
    """

    layout: Mapping[str, int] | None = None

    def connect_machines(self, names: Sequence[str]) -> None:
        assert self.network is not None
        self.subnets = RoutedSubnets(self.network)
        layout = self.layout or {name: number for number, name in enumerate(names, 1)}
        for who, subnet in {"client": CLIENTS, **layout}.items():
            self.subnets.attach(who, subnet)

    def address(self, name: str) -> str:
        return self.subnets.addresses[name]

    def switch(self, name: str) -> str:
        return self.subnets.switch(name)
