"""Debian's Redis. A write counts as acknowledged once WAIT has confirmed it for one replica."""

import contextlib
import hashlib
from collections.abc import Callable, Iterator

from harness.pgclient import DatabaseError

from .checks import Contents
from .database import READ_TIMEOUT_SECONDS, WRITE_TIMEOUT_SECONDS, Database
from .machines import VIP, Machine
from .resp import RedisConnection

FILLER = "x" * 200
WAIT_MILLISECONDS = 3000


class Redis(Database):
    name = "redis"
    port = 6379
    program = "redis-server"
    data_mount = "/var/lib/koi-redis"
    data = f"{data_mount}/default/redis"
    log_files = f"{data}/server.log"
    listen_parameter = "bind"
    listen_values = ("* -::*", "0.0.0.0")
    _passwords: dict[str, str]

    def prepare(self, machine: Machine) -> None:
        machine.run("systemctl disable --now redis-server")

    def create_data(self, master: Machine) -> None:
        self._passwords = {
            user: master.run(f"cat /etc/koi/services/*-redis/secrets/{secret}").strip()
            for user, secret in (("default", "client"), ("koi", "admin"))
        }
        with self.session(master.address) as session:
            session.call("HSET", "ballast", *(word for field in range(1000) for word in (field, FILLER)))

    @contextlib.contextmanager
    def session(
        self, address: str, user: str = "default", timeout: float = READ_TIMEOUT_SECONDS
    ) -> Iterator[RedisConnection]:
        with contextlib.closing(RedisConnection(address, timeout, self.site.client_namespace)) as connection:
            connection.call("AUTH", user, self._passwords[user])
            yield connection

    def administer(self, machine: Machine, *words: object) -> list[str]:
        with self.session(machine.address, "koi") as session:
            return session.call(*words)

    @contextlib.contextmanager
    def connect(self) -> Iterator[Callable[[int], None]]:
        with self.session(VIP, timeout=WRITE_TIMEOUT_SECONDS) as session:

            def write(row: int) -> None:
                session.call("HSET", "written", row, FILLER)
                if session.call("WAIT", 1, WAIT_MILLISECONDS) == ["0"]:
                    raise DatabaseError("WAIT returned 0")

            yield write

    def read(self, address: str, last_row: int) -> Contents:
        def pairs(reply: list[str]) -> dict[int, str]:
            return dict(zip(map(int, reply[::2]), reply[1::2], strict=True))

        with self.session(address) as session:
            is_primary = "role:master" in session.call("INFO", "replication")[0]
            keys = sorted(session.call("KEYS", "*"))
            ballast = pairs(session.call("HGETALL", "ballast"))
            written = {k: v for k, v in pairs(session.call("HGETALL", "written")).items() if k <= last_row}
        digest = hashlib.sha256(repr([sorted(ballast.items()), sorted(written.items())]).encode())
        return Contents(is_primary, frozenset(written), f"keys {keys}, hash {digest.hexdigest()[:16]}")

    def listens(self, machine: Machine) -> str:
        return self.administer(machine, "CONFIG", "GET", "bind")[1]

    def restart_by_hand(self, machine: Machine) -> None:
        """The server has no unit, so the administrator ends it and leaves the start to koi."""
        machine.signal("TERM", machine.processes(self.program)[:1])

    def remove_old_copies(self, machine: Machine) -> None:
        machine.run(f"rm -rf {self.data}/set-aside/*")
