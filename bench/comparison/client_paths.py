"""The ways from a client to a service: an address, HAProxy and PgBouncer."""

import itertools
import socket
import socketserver
import subprocess
import tempfile
import threading
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from pathlib import Path

from bench.comparison.clients import WORK_SECONDS
from bench.comparison.hosts import CLIENT, ENVIRONMENT, VIP
from bench.patroni_site import ADDRESSES
from harness.pgclient import Connection, DatabaseError, network_namespace
from harness.postgresql_site import APPLICATION

# A client that has waited for so many seconds counts as hanging.
DATABASE_LIMIT, ECHO_LIMIT = 45, 15
ECHO_PORT = 7000
ROW_IDS = itertools.count(-1, -1)  # a Writer has the positive ones
CONNECT_TIMEOUT = 2  # for each host of a list
WRITABLE = " target_session_attrs=read-write"

HAPROXY_CHECKS = "inter 250ms fastinter 100ms fall 2 rise 1 on-marked-down shutdown-sessions"
THROUGH_HAPROXY = "host=127.0.0.1 port=5000 user=postgres password=bench dbname=postgres"
HAPROXY = f"""\
listen writes
    mode tcp
    maxconn 200
    timeout connect 2s
    timeout client 1h
    timeout server 1h
    timeout check 2s
    bind 127.0.0.1:5000
    option httpchk GET /primary
    default-server check port 8008 {HAPROXY_CHECKS}
""" + "".join(f"    server {name} {address}:5432\n" for name, address in ADDRESSES.items())

POOLER_KEYS = f'poolers "{CLIENT}:6432"\nsecret pooler.password {{ text "console-secret" }}'
THROUGH_PGBOUNCER = APPLICATION.replace(VIP, f"{CLIENT} port=6432")
PGBOUNCER_USERS = '"app" "app-secret"\n"koi" "console-secret"\n'
PGBOUNCER = f"""\
[databases]
app = host={VIP} port=5432

[pgbouncer]
listen_addr = {CLIENT}
listen_port = 6432
unix_socket_dir =
auth_type = scram-sha-256
auth_file = users
admin_users = koi
pool_mode = transaction
server_connect_timeout = 2
server_login_retry = 1
tcp_keepidle = 2
tcp_keepintvl = 1
tcp_user_timeout = 5000
"""


@contextmanager
def proxy(namespace: str, command: list[str], **files: str) -> Iterator[None]:
    """Runs a program on the client's machine, in a folder with these files."""
    with tempfile.TemporaryDirectory(prefix="koi-proxy-", dir="/tmp") as folder:
        Path(folder).chmod(0o755)
        for name, text in files.items():
            Path(folder, name).write_text(text)
            Path(folder, name).chmod(0o644)
        with network_namespace(namespace):
            process = subprocess.Popen(command, cwd=folder, env=ENVIRONMENT, user="postgres")
        try:
            yield
        finally:
            process.kill()
            process.wait()


def insert_row(connection: Connection) -> None:
    connection.query(f"INSERT INTO written SELECT {next(ROW_IDS)} FROM pg_sleep({WORK_SECONDS})")


@contextmanager
def database_session(conninfo: str, namespace: str) -> Iterator[Callable[[], object]]:
    with Connection(conninfo, DATABASE_LIMIT, namespace) as connection:
        yield lambda: insert_row(connection)


def connect_to_master(servers: list[str], namespace: str) -> Connection:
    """As libpq's blocking call does with a list of hosts; the other one has no time-out for each host."""
    for server in servers[:-1]:
        with suppress(DatabaseError):  # The next one may be the master.
            return Connection(server + WRITABLE, CONNECT_TIMEOUT, namespace)
    return Connection(servers[-1] + WRITABLE, CONNECT_TIMEOUT, namespace)


@contextmanager
def host_list_session(servers: list[str], namespace: str) -> Iterator[Callable[[], object]]:
    with connect_to_master(servers, namespace) as connection:
        connection.timeout = DATABASE_LIMIT
        yield lambda: insert_row(connection)


class SlowEcho(socketserver.BaseRequestHandler):
    def handle(self) -> None:
        self.request.settimeout(ECHO_LIMIT)
        with suppress(OSError):  # The client has gone to another node.
            while request := self.request.recv(1):
                time.sleep(WORK_SECONDS)
                self.request.sendall(request)


class EchoServer(socketserver.ThreadingTCPServer):
    daemon_threads = True
    request_queue_size = 128


@contextmanager
def echo_server(namespace: str) -> Iterator[None]:
    with network_namespace(namespace):
        server = EchoServer(("", ECHO_PORT), SlowEcho)
    with server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        try:
            yield
        finally:
            server.shutdown()


@contextmanager
def echo_session(namespace: str) -> Iterator[Callable[[], object]]:
    def ask() -> None:
        link.sendall(b"?")
        if not link.recv(1):
            raise ConnectionError("the server has closed the connection")

    with network_namespace(namespace):
        link = socket.create_connection((VIP, ECHO_PORT), ECHO_LIMIT)
    with link:
        yield ask
