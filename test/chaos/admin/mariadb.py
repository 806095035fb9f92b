"""Debian's MariaDB, also with many clients."""

import contextlib
import shlex
from collections.abc import Callable, Iterator

from harness.mariadb_client import Connection, Writer, application

from .busy import Shape
from .checks import Contents, Violation, abbreviate
from .database import READ_TIMEOUT_SECONDS, WRITE_TIMEOUT_SECONDS, Database
from .machines import VIP, Machine, Site

# A data disk has room for the data, a new copy, and one that is set aside.
SETTINGS = """[mariadbd]
innodb_log_file_size = 8M
innodb_buffer_pool_size = 32M
skip_name_resolve
"""
ROWS_PER_MEGABYTE = 2000
ROWS_PER_CLIENT = 10**9


class MariaDB(Database):
    name = "mariadb"
    port = 3306
    program = "mariadbd"
    data_mount = "/var/lib/mysql"
    log_files = f"{data_mount}/.koi/server.log"
    listen_parameter = "listen"
    listen_values = ("*", "0.0.0.0")
    settings, megabytes = SETTINGS, 2
    real_time = True

    def sql(self, machine: Machine, *statements: str) -> str:
        return machine.run(f"mariadb -NBe {shlex.quote('; '.join(statements))}").strip()

    def prepare(self, machine: Machine) -> None:
        machine.path("/etc/mysql/mariadb.conf.d/90-site.cnf").write_text(self.settings)
        machine.run(f"systemctl disable --now mariadb && chown mysql: {self.data_mount}")

    def create_data(self, master: Machine) -> None:
        self.sql(
            master,
            *application(),
            "USE app",
            "CREATE TABLE ballast (id int PRIMARY KEY, filler text)",
            *(
                f"INSERT INTO ballast SELECT seq, REPEAT(MD5(seq), 12) FROM seq_{first}_to_{first + 19_999}"
                for first in range(0, self.megabytes * ROWS_PER_MEGABYTE, 20_000)
            ),
        )

    def session(self, address: str, timeout: float = READ_TIMEOUT_SECONDS) -> Connection:
        return Connection(f"{address}:3306", timeout, self.site.client_namespace)

    @contextlib.contextmanager
    def connect(self) -> Iterator[Callable[[int], None]]:
        with self.session(VIP, WRITE_TIMEOUT_SECONDS) as connection:

            def write(row: int) -> None:
                connection.query(f"INSERT INTO written VALUES ({row})")

            yield write

    def read(self, address: str, last_row: int) -> Contents:
        with self.session(address, READ_TIMEOUT_SECONDS + self.extra_seconds) as connection:
            ((read_only,),) = connection.query("SELECT @@read_only")
            rows = connection.query(f"SELECT id FROM written WHERE id <= {last_row}")
            ((_, checksum),) = connection.query("CHECKSUM TABLE ballast")
        return Contents(read_only in ("0", "OFF"), frozenset(int(row) for (row,) in rows), checksum)

    def listens(self, machine: Machine) -> str:
        return self.sql(machine, "SELECT @@bind_address")

    def restart_by_hand(self, machine: Machine) -> None:
        """The unit is disabled, so the administrator ends the server and leaves the start to koi."""
        machine.signal("TERM", machine.processes(self.program)[:1])

    def remove_old_copies(self, machine: Machine) -> None:
        machine.run(f"rm -rf {self.data_mount}/.koi/old-*")


class BusyMariaDB(MariaDB):
    """So many clients write that every fault finds commits which wait for their acknowledgement."""

    lease = "time {\n  profile relaxed\n  failcount_reset 2m\n}"

    def __init__(self, site: Site, shape: Shape, cleanup: contextlib.ExitStack) -> None:
        super().__init__(site)
        self.shape, self.cleanup, self.megabytes = shape, cleanup, shape.megabytes
        self.settings = f"{SETTINGS}innodb_log_file_size = 96M\nmax_connections = {shape.connections + 50}\n"
        self.extra_seconds = shape.megabytes // 4 + shape.connections // 4
        self.clients: list[Writer] = []

    def create_data(self, master: Machine) -> None:
        super().create_data(master)
        pause = self.shape.connections / self.shape.rate
        for number in range(1, self.shape.connections + 1):
            client = Writer([f"{VIP}:3306"], self.site.client_namespace, pause, WRITE_TIMEOUT_SECONDS)
            client.first_id = number * ROWS_PER_CLIENT
            client.start()
            self.cleanup.callback(client.stop)
            self.clients.append(client)

    def summary(self) -> list[str]:
        return [f"{sum(len(client.acknowledged) for client in self.clients)} of the other clients"]

    def further_checks(self, master: Machine, thorough: bool) -> list[Callable[[], str | None]]:
        if not thorough:
            return [self._lost_rows]
        for client in self.clients:
            client.stop()
        return [self._lost_rows, self._unequal_checksums]

    def _lost_rows(self) -> str | None:
        acknowledged = {row[0] for client in self.clients for row in client.acknowledged[:]}
        with self.session(VIP) as connection:
            stored = {int(row) for (row,) in connection.query("SELECT id FROM written")}
        if lost := sorted(acknowledged - stored):
            raise Violation(f"{len(lost)} acknowledged rows of the clients are lost: {abbreviate(lost)}")
        return None

    def _unequal_checksums(self) -> str | None:
        query = f"SELECT COUNT(*), SUM(CRC32(id)) FROM app.written WHERE id >= {ROWS_PER_CLIENT}"
        sums = {machine.name: self.sql(machine, query) for machine in self.site.machines}
        return None if len(set(sums.values())) == 1 else f"the clients' rows differ: {sums}"
