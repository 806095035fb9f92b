"""bin/demo --postgres: three PostgreSQL nodes on loopback, a killed primary under load, and what was lost."""

import contextlib
import os
import pwd
import shutil
import signal
import socket
import sys
import time
from pathlib import Path

from harness.cluster import LATENESS_IS_TOLD, Cluster, Failure, Node, await_that, free_ports
from harness.pgclient import Connection, DatabaseError, Writer, server_programs

ADDRESSES = {"a": "127.0.0.11", "b": "127.0.0.12", "c": "127.0.0.13"}
PATIENCE = 90 + LATENESS_IS_TOLD
ROWS_BEFORE_AND_AFTER = 1000


def say(text: str = "") -> None:
    print(text, flush=True)


class PostgresDemo:
    """Each server has a loopback address, and the client tries them in turn: a virtual IP would need root."""

    def __init__(self, programs: Path, times: str) -> None:
        self.programs = programs
        self.user = "postgres" if os.geteuid() == 0 else pwd.getpwuid(os.geteuid()).pw_name
        self.port = free_ports(socket.SOCK_STREAM, 1)[0]
        services = Path(__file__).parent / "services"
        self.cluster = Cluster(list(ADDRESSES), services, rule='electors "a, b, c"', times=times)
        self.writer = Writer([self.application(name) for name in ADDRESSES], pause=0.001)

    def application(self, name: str) -> str:
        return f"host={ADDRESSES[name]} port={self.port} user=app password=demo dbname=app"

    def administrate(self, node: Node, *statements: str) -> list[list[str]]:
        """Runs them through the Unix socket, which takes the user from the connecting process."""
        own = os.geteuid()
        os.seteuid(pwd.getpwnam(self.user).pw_uid)
        try:
            session = Connection(f"host={node.folder}/pg port={self.port} user={self.user} dbname=postgres")
        finally:
            os.seteuid(own)
        with session:
            return [session.query(statement) for statement in statements][-1]

    def add_services(self) -> None:
        shared = self.cluster.folder / "services"
        shutil.rmtree(shared)
        self.cluster.folder.chmod(0o711)
        hosts = ",".join(f"{name}={address}" for name, address in ADDRESSES.items())
        for name, node in self.cluster.nodes.items():
            node.conf.write_text(node.conf.read_text().replace(str(shared), str(node.folder / "services")))
            node.conf.chmod(0o600)
            (node.folder / "services").mkdir()
            parameters = {
                "data": node.folder / "pg/data",
                "socket_dir": node.folder / "pg",
                "listen": ADDRESSES[name],
                "port": self.port,
                "hosts": hosts,
                "postgres": self.programs / "postgres",
                "user": self.user,
            }
            words = [f"{key}={value}" for key, value in parameters.items()]
            done = self.cluster.koi(node, "service", "add", "postgresql", *words)
            if done.returncode != 0:
                raise Failure(f"koi service add postgresql failed on {name}: {done.stdout}")

    def replicating(self) -> Node | None:
        """The master, once both other nodes are its synchronous standbys."""
        master: Node | None = self.cluster.settled()
        query = "SELECT count(*) FROM pg_stat_replication WHERE state = 'streaming' AND sync_state = 'quorum'"
        try:
            return master if master and self.administrate(master, query) == [["2"]] else None
        except DatabaseError:
            return None  # the master has changed meanwhile

    def await_replicating(self) -> Node:
        master: Node = await_that(self.replicating, PATIENCE, "a primary has two standbys", 0.1)
        say(f"  {master.name} is the primary; each commit waits for one of its two standbys")
        return master

    def await_rows(self) -> None:
        since = time.monotonic()
        await_that(lambda: self.writer.rows_since(since) >= ROWS_BEFORE_AND_AFTER, PATIENCE, "rows", 0.05)

    def run(self) -> None:
        say("koi: PostgreSQL on three nodes of this machine")
        say("\nRun `koi service add postgresql` on a, b and c, and start them")
        self.add_services()
        self.cluster.start()
        first = self.await_replicating()
        self.administrate(first, "CREATE ROLE app LOGIN PASSWORD 'demo'", "CREATE DATABASE app OWNER app")
        with Connection(self.application(first.name)) as connection:
            connection.query(Writer.TABLE)

        say("\nInsert rows, one commit each")
        self.writer.start()
        self.await_rows()
        first = await_that(self.replicating, PATIENCE, "a primary has two standbys", 0.1)
        say(f"\nKill {first.name} after {len(self.writer.acknowledged)} rows: daemon, guards and PostgreSQL")
        killed = time.monotonic()
        first.kill()
        self.await_rows()
        self.writer.stop()
        say("  writes succeed again")

        say(f"\nStart {first.name} again: it returns as a standby")
        first.start()
        master = self.await_replicating()
        say(f"\n$ koi status\n{self.cluster.koi(master, 'status').stdout.rstrip()}")
        with Connection(self.application(master.name)) as connection:
            lost = self.writer.lost_rows(connection)
        say(f"\n  rows acknowledged  {len(self.writer.acknowledged)}")
        say(f"  rows found         {len(self.writer.acknowledged) - len(lost)}")
        say(f"  write outage       {1000 * self.writer.longest_outage(killed):.0f} ms")
        if lost:
            raise Failure(f"{len(lost)} acknowledged rows are lost, the first is {lost[0]}")

    def remove(self) -> None:
        """The daemons get time to stop their servers: a killed one leaves its shared memory behind."""
        if self.writer.is_alive():
            self.writer.stop()
        for node in self.cluster.nodes.values():
            if not node.ended():
                node.terminate()
        with contextlib.suppress(Failure):  # what is left is killed
            await_that(lambda: all(node.ended() for node in self.cluster.nodes.values()), 30, "they end")
        self.cluster.remove()


def run(times: str) -> int:
    programs = server_programs()
    if programs is None:
        print("bin/demo: PostgreSQL is missing: install the package postgresql", file=sys.stderr)
        return 1
    demo = PostgresDemo(programs, times)
    try:
        demo.run()
    except (Failure, DatabaseError) as failure:
        print(f"\nbin/demo: {failure}\n{demo.cluster.complaints()}", file=sys.stderr)
        return 1
    except KeyboardInterrupt:
        print("\nbin/demo: interrupted; stopping and removing everything", file=sys.stderr)
        return 130
    finally:
        for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
            signal.signal(number, signal.SIG_IGN)
        demo.remove()
    say("\nStopped; nothing is left.")
    return 0
