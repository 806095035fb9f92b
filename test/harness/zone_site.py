"""A database in zones, each of which is a routed subnet, as on docs/start/zones.md."""

import contextlib
from collections.abc import Mapping, Sequence
from typing import Any

from harness import mariadb_client, pgclient
from harness.mariadb_site import ADDRESS, MariadbSite, definition
from harness.postgresql_site import PostgresqlSite
from harness.routed import RoutedSite

TWO_AND_A_WITNESS = {"a": "east", "b": "east", "c": "west", "d": "west", "e": "north"}
SUBNETS = {"east": 1, "west": 2, "north": 3}


class ZoneSite(RoutedSite):
    """Put it before a database's site among the base classes."""

    def __init__(
        self, zones: Mapping[str, str] = TWO_AND_A_WITNESS, witnesses: Sequence[str] = ("e",)
    ) -> None:
        self.layout = {name: SUBNETS[zone] for name, zone in zones.items()}
        super().__init__(tuple(zones), witnesses)
        self.zones = dict(zones)

    def cut_power(self, nodes: Sequence[str]) -> None:
        """Of a whole zone. Its link goes first, so that no machine outlives another."""
        self.subnets.unplug(self.subnets.subnet_of[nodes[0]])
        for name in nodes:
            self.power_off(name)

    def writer_to(self, nodes: Sequence[str], place: str = "client", **options: Any) -> pgclient.Writer:
        """A writer on the machine `place` that tries these nodes in turn."""
        raise NotImplementedError

    def new_writer(self, **options: Any) -> pgclient.Writer:
        return self.writer_to(self.data_nodes, **options)


class PostgresqlZones(ZoneSite, PostgresqlSite):
    login = "user=app password=app-secret dbname=app"

    def target(self, nodes: Sequence[str]) -> str:
        hosts = ",".join(map(self.address, nodes))
        return f"host={hosts} target_session_attrs=read-write {self.login}"

    def connect(self, timeout: float = 60) -> pgclient.Connection:
        """Tries each node by itself: libpq's list ends at a standby that has yet to replay the database."""
        *others, last = [machine.name for machine in self.running() if machine.name in self.data_nodes]
        client = self.subnets.network.machine("client")
        for name in others:
            with contextlib.suppress(pgclient.DatabaseError):
                return pgclient.Connection(self.target([name]), timeout, client)
        return pgclient.Connection(self.target([last]), timeout, client)

    def writer_to(self, nodes: Sequence[str], place: str = "client", **options: Any) -> pgclient.Writer:
        targets = [self.target([name]) for name in nodes]
        return pgclient.Writer(targets, self.subnets.network.machine(place), **options)


class MariadbZones(ZoneSite, MariadbSite):
    def create_application(self, master: str) -> None:
        """A standby refuses this user's writes."""
        self.sql(master, *mariadb_client.application())

    def connect(self, timeout: float = 60) -> mariadb_client.Connection:
        """To the master, as the first running node knows it."""
        groups = (self.running()[0].status() or {}).get("groups")
        if not groups or groups[0]["phase"] != "Promoted":
            raise pgclient.DatabaseError("there is no master")
        server = f"{self.address(groups[0]['master'])}:3306"
        return mariadb_client.Connection(server, timeout, self.subnets.network.machine("client"))

    def writer_to(self, nodes: Sequence[str], place: str = "client", **options: Any) -> pgclient.Writer:
        servers = [f"{self.address(name)}:3306" for name in nodes]
        return mariadb_client.Writer(servers, self.subnets.network.machine(place), **options)


def mariadb_keys() -> str:
    """What the service needs on a test's machines, its template included."""
    section: str = definition().removesuffix("}\n" + ADDRESS)
    return section.removeprefix("service mariadb {")
