"""What the benchmark needs from a product that runs on the hosts of a Lan."""

from abc import ABC, abstractmethod
from collections.abc import Callable, Sequence
from pathlib import Path
from typing import Self, TypeVar

from bench.comparison.hosts import NAMES, PATIENCE, Host, Lan
from harness.cluster import Failure, await_that

T = TypeVar("T")


class Product(ABC):
    name: str

    def __init__(self, names: Sequence[str] = NAMES) -> None:
        self.names = names

    def __enter__(self) -> Self:
        """Creates and configures the hosts, and starts nothing."""
        self.lan = Lan(self.names)
        self.hosts = list(self.lan.hosts.values())
        try:
            for host in self.hosts:
                self.configure(host)
        except BaseException:
            self.lan.remove()
            raise
        return self

    def __exit__(self, *_: object) -> None:
        self.lan.remove()

    @abstractmethod
    def describe(self) -> str:
        """Version and settings, for the report."""

    @abstractmethod
    def configure(self, host: Host) -> None: ...

    @abstractmethod
    def start(self, host: Host) -> None: ...

    @abstractmethod
    def is_healthy(self) -> bool:
        """Whether all hosts are members and nothing is in progress."""

    def leader(self) -> Host | None:
        """The host that decides for the cluster; None if there is none."""
        return None

    def start_all(self) -> None:
        for host in self.hosts:
            self.start(host)

    def await_healthy(self) -> None:
        self.wait_until(self.is_healthy, "all nodes are healthy")

    def await_leader(self) -> Host:
        return self.wait_until(self.leader, "there is a leader")

    def wait_until(self, condition: Callable[[], T | None], what: str) -> T:
        try:
            found: T = await_that(condition, PATIENCE, what, pause=0.2)
        except Failure as failure:
            raise Failure(self.with_logs(str(failure))) from None
        return found

    def with_logs(self, text: str) -> str:
        return "\n".join([text, *(host.log_tail() for host in self.hosts)])


class VipProduct(Product):
    has_leader = True
    master_leads = False  # whether the lead follows the address

    @abstractmethod
    def daemon_pids(self, host: Host) -> list[int]:
        """What the fault "daemon killed" kills."""

    @abstractmethod
    def move(self, master: Host, target: Host) -> None:
        """Orders a planned move. A product that cannot be given a target picks one."""

    def finish_move(self, old_master: Host) -> None:
        """Takes back what `move` left behind."""

    def silence(self, host: Host) -> None:
        self.lan.disconnect(host)

    def end_silence(self, host: Host) -> None:
        self.lan.reconnect(host)

    def await_master(self) -> Host:
        def master() -> Host | None:
            holders = self.lan.holders() if self.is_healthy() else []
            return holders[0] if len(holders) == 1 else None

        return self.wait_until(master, "all nodes are healthy and one has the address")


class StoreProduct(Product):
    @abstractmethod
    def client_endpoint(self) -> Path | int:
        """The socket or loopback port on a host, for kvload.c."""
