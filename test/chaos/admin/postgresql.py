"""Debian's PostgreSQL with a WAL archive that all machines share."""

import contextlib
import shlex
from collections.abc import Callable, Iterator
from functools import partial

from harness.pgclient import Connection

from .checks import Contents, archive_holes
from .database import READ_TIMEOUT_SECONDS, WRITE_TIMEOUT_SECONDS, Database
from .machines import VIP, Machine, Site

SEGMENT_MEGABYTES = 1
SLOW_ARCHIVE_FLAG = "/run/archive-is-slow"

# As PostgreSQL's manual asks: a file appears whole, and an archived one is never replaced by another.
ARCHIVE_COMMAND = f"""#!/bin/sh
[ ! -e {SLOW_ARCHIVE_FLAG} ] || sleep 1
[ ! -e "/archive/$2" ] || exec cmp "$1" "/archive/$2"
partial=/archive/partial.$(hostname).$$
cp "$1" "$partial" && mv "$partial" "/archive/$2"
"""

# The table `ballast` is larger than shared_buffers, so a change to all of it reaches the files at once.
# With syncfs, crash recovery opens a table only when it replays a change to it.
SETTINGS = """listen_addresses = '*'
shared_buffers = 2MB
archive_mode = on
archive_command = '/usr/local/bin/archive-wal %p %f'
recovery_init_sync_method = syncfs
"""

SCHEMA = """CREATE EXTENSION amcheck;
SET ROLE app;
CREATE TABLE written (id bigint PRIMARY KEY, filler text DEFAULT repeat('x', 400));
CREATE TABLE ballast (id int PRIMARY KEY, filler text);
INSERT INTO ballast SELECT i, repeat(md5(i::text), 12) FROM generate_series(1, 10000) AS i"""


class PostgreSQL(Database):
    name = "postgresql"
    port = 5432
    program = "postgres"
    data_mount = "/var/lib/postgresql"
    log_files = "/var/log/postgresql/*.log"
    listen_parameter = "listen"
    listen_values = ("*", "0.0.0.0")
    settings = SETTINGS

    def __init__(self, site: Site) -> None:
        super().__init__(site)
        self.archive = site.folder / "archive"
        self.archive.mkdir()
        self.archive.chmod(0o777)
        for machine in site.machines:
            machine.container.share(self.archive, "/archive")
        self.version = self.first_segment = ""

    @property
    def data(self) -> str:
        return f"{self.data_mount}/{self.version}/main"

    @property
    def config(self) -> str:
        return f"/etc/postgresql/{self.version}/main"

    def tool(self, name: str) -> str:
        return f"cd / && runuser -u postgres -- /usr/lib/postgresql/{self.version}/bin/{name}"

    def psql(self, *statements: str) -> str:
        """The shell line that runs them in one session of the superuser."""
        options = " ".join(f"-c {shlex.quote(statement)}" for statement in statements)
        return f"{self.tool('psql')} -XqAt -v ON_ERROR_STOP=1 {options}"

    def sql(self, machine: Machine, *statements: str) -> str:
        return machine.run(self.psql(*statements) + " -d app").strip()

    def prepare(self, machine: Machine) -> None:
        self.version = machine.run("ls /usr/lib/postgresql").strip()
        machine.run(
            f"chown postgres: {self.data_mount} && "
            f"pg_createcluster --start {self.version} main -- --wal-segsize={SEGMENT_MEGABYTES}"
        )
        machine.path(f"{self.config}/conf.d/site.conf").write_text(self.settings)
        command = machine.path("/usr/local/bin/archive-wal")
        command.write_text(ARCHIVE_COMMAND)
        command.chmod(0o755)

    def create_data(self, master: Machine) -> None:
        master.run(self.psql("CREATE USER app PASSWORD 'app'", "CREATE DATABASE app OWNER app"))
        self.first_segment = self.sql(master, "SELECT pg_walfile_name(pg_current_wal_lsn())")
        # Else a new master sets hint bits, and the page images of that repair a damaged standby.
        self.sql(master, SCHEMA, "VACUUM FREEZE ballast")

    def _connection(self, address: str, timeout: float) -> Connection:
        return Connection(f"host={address} user=app password=app", timeout, self.site.client_namespace)

    @contextlib.contextmanager
    def connect(self) -> Iterator[Callable[[int], None]]:
        with self._connection(VIP, WRITE_TIMEOUT_SECONDS) as connection:

            def write(row: int) -> None:
                connection.query(f"INSERT INTO written VALUES ({row})")

            yield write

    def read(self, address: str, last_row: int) -> Contents:
        with self._connection(address, READ_TIMEOUT_SECONDS) as connection:
            # Asked first: a server that is promoted during the next query has read as a standby.
            ((in_recovery,),) = connection.query("SELECT pg_is_in_recovery()")
            ((rows, digest),) = connection.query(
                f"""SELECT (SELECT string_agg(id::text, ' ') FROM written WHERE id <= {last_row}),
                format('%s rows of ballast, hashes %s and %s', count(*), sum(hashtext(ballast::text)),
                  (SELECT sum(hashtext(written::text)) FROM written WHERE id <= {last_row})) FROM ballast"""
            )
        return Contents(in_recovery == "f", frozenset(map(int, rows.split())), digest)

    def listens(self, machine: Machine) -> str:
        with self._connection(machine.address, READ_TIMEOUT_SECONDS) as connection:
            return connection.query("SHOW listen_addresses")[0][0]

    def restart_by_hand(self, machine: Machine) -> None:
        # It fails if koi has started the server in between.
        machine.attempt(f"pg_ctlcluster --skip-systemctl-redirect {self.version} main restart")

    def remove_old_copies(self, machine: Machine) -> None:
        machine.run(f"rm -rf {self.data}.old-*")

    def further_checks(self, master: Machine, thorough: bool) -> list[Callable[[], str | None]]:
        options = "--heapallindexed" if thorough else "--heapallindexed --schema=public"
        checks = [partial(self.corruption, machine, options) for machine in self.site.machines]
        return [self._archive_check(master), *checks]

    def corruption(self, machine: Machine, options: str) -> str | None:
        passed, output = machine.attempt(f"{self.tool('pg_amcheck')} {options} app")
        return None if passed else f"pg_amcheck fails on {machine}: {output.strip()[:1000]}"

    def archived_files(self) -> set[str]:
        return {file.name for file in self.archive.iterdir()}

    def _archive_check(self, master: Machine) -> Callable[[], str | None]:
        """Completes the current segment. The archive must then get all WAL up to its end."""
        last = self.sql(master, "SELECT pg_walfile_name(pg_switch_wal() - 1)")
        history = master.run(f"cat {self.data}/pg_wal/{last[:8]}.history")

        def check() -> str | None:
            files = self.archived_files()
            return archive_holes(files, history, self.first_segment, last, SEGMENT_MEGABYTES * 2**20)

        return check
