"""Three machines with Debian's Patroni and etcd, at the shortest timers that Patroni's manual allows."""

import contextlib
import json
import os
import pwd
import shutil
import subprocess
import tempfile
import urllib.request
from functools import partial
from pathlib import Path
from typing import Any

from harness.cluster import Failure, await_that, kill_marked
from harness.machine_cgroups import MachineCgroups
from harness.network import Network
from harness.pgclient import Connection, Writer, network_namespace
from harness.postgresql_site import PATIENCE, end_killed_server

ADDRESSES = {"a": "10.9.0.1", "b": "10.9.0.2", "c": "10.9.0.3"}
PROGRAM = shutil.which("patroni") or "patroni"  # test/with-debian-13 puts a newer one into the path
TIMERS = {"ttl": 20, "loop_wait": 1, "retry_timeout": 3}
# The client repeats an unanswered SYN after this time, or the outage would be rounded up to its time-out.
HANDSHAKE = 0.02


def application(name: str) -> str:
    return f"host={ADDRESSES[name]} user=postgres password=bench dbname=postgres"


def patroni_configuration(
    name: str, folder: Path | str, programs: Path, max_connections: int = 100, default_timers: bool = False
) -> dict[str, Any]:
    address = ADDRESSES[name]
    users = {"superuser": "postgres", "replication": "replicator"}
    postgresql = {"use_pg_rewind": True, "parameters": {"max_connections": max_connections}}
    return {
        "scope": "bench",
        "name": name,
        "restapi": {"listen": f"{address}:8008", "connect_address": f"{address}:8008"},
        "etcd3": {"hosts": [f"{address}:2379"], "use_proxies": True},
        "watchdog": {"mode": "off"},
        "bootstrap": {
            "dcs": {**({} if default_timers else TIMERS), "synchronous_mode": True, "postgresql": postgresql},
            "initdb": [{"encoding": "UTF8"}, {"locale": "C.UTF-8"}],
        },
        "postgresql": {
            "listen": f"{address}:5432",
            "connect_address": f"{address}:5432",
            "data_dir": f"{folder}/data",
            "bin_dir": str(programs),
            "pgpass": f"{folder}/pgpass",
            "authentication": {key: {"username": user, "password": "bench"} for key, user in users.items()},
            "parameters": {"unix_socket_directories": str(folder)},
            "pg_hba": ["host all,replication all samenet scram-sha-256"],
            "basebackup": {"checkpoint": "fast"},
        },
    }


def etcd_command(name: str, default_timers: bool = False) -> list[str]:
    url = f"http://{ADDRESSES[name]}"
    members = ",".join(f"{each}=http://{address}:2380" for each, address in ADDRESSES.items())
    options = {
        "name": name,
        "data-dir": "etcd",
        "initial-cluster": members,
        "listen-peer-urls": f"{url}:2380",
        "initial-advertise-peer-urls": f"{url}:2380",
        "listen-client-urls": f"{url}:2379",
        "advertise-client-urls": f"{url}:2379",
        **({} if default_timers else {"heartbeat-interval": "30", "election-timeout": "300"}),
    }
    return ["etcd", *(f"--{key}={value}" for key, value in options.items())]


class PatroniSite:
    """The client tries the servers in turn, so no proxy and no health check adds to Patroni's outage."""

    def __init__(self, programs: Path, max_connections: int = 100, default_timers: bool = False) -> None:
        self.programs, self.max_connections, self.default_timers = programs, max_connections, default_timers
        self.folder = Path(tempfile.mkdtemp(prefix="koi-patroni-", dir="/tmp"))
        shutil.chown(self.folder, "postgres")
        self.network, self.cgroups = Network(), MachineCgroups.create(self.folder.name)
        self.client: str = self.network.machine("client")
        self.processes: dict[str, list[subprocess.Popen[bytes]]] = {}
        self.writer = Writer([application(name) for name in ADDRESSES], self.client)

    def install(self) -> None:
        self.network.connect("client", "lan", "10.9.0.99/24")
        for name, address in ADDRESSES.items():
            self.network.connect(name, "lan", f"{address}/24")
            (self.folder / name).mkdir()
            shutil.chown(self.folder / name, "postgres")
            (self.folder / name / "patroni.yml").write_text(
                json.dumps(
                    patroni_configuration(
                        name, self.folder / name, self.programs, self.max_connections, self.default_timers
                    )
                )
            )
        self.power_on()
        self.as_superuser(self.await_replicating(), Writer.TABLE)

    def start_writer(self) -> None:
        self.writer.handshake = HANDSHAKE
        self.writer.start()

    def conninfo(self, name: str) -> str:
        return application(name)

    def as_superuser(self, name: str, *statements: str) -> None:
        with Connection(application(name), PATIENCE, self.client) as connection:
            for statement in statements:
                connection.query(statement)

    def prepare_changes(self) -> None:
        """Its settings are in etcd from the start."""

    def set(self, master: str, setting: str, value: str) -> None:
        self.request(master, "/config", {"postgresql": {"parameters": {setting: value}}}, method="PATCH")

    def spawn(self, name: str, command: list[str]) -> subprocess.Popen[bytes]:
        user = pwd.getpwnam("postgres")
        with open(self.folder / f"{name}.log", "ab") as log, network_namespace(self.network.machine(name)):
            process = subprocess.Popen(
                command,
                cwd=self.folder / name,
                env={"PATH": os.defpath, "KOI_DEMO": str(self.folder), "KOI_DEMO_NODE": name},
                user=user.pw_uid,
                group=user.pw_gid,
                stdin=subprocess.DEVNULL,
                stdout=log,
                stderr=log,
                start_new_session=True,
            )
        if self.cgroups:
            self.cgroups.add(name, process.pid)
        return process

    def power_on(self) -> None:
        self.network.heal()
        names = ADDRESSES.keys() - self.processes.keys()
        for name in names:
            self.processes[name] = [self.spawn(name, etcd_command(name, self.default_timers))]
        for name in names:
            await_that(partial(self.etcd_is_ready, name), PATIENCE, f"etcd on {name} is ready", 0.1)
            self.processes[name].append(self.spawn(name, [PROGRAM, "patroni.yml"]))

    def etcd_is_ready(self, name: str) -> bool:
        """Patroni ends with an error if it meets an etcd that has not decided on its version."""
        try:
            return b"not_decided" not in self.request(name, "/version", port=2379)
        except OSError:
            return False  # it is still starting

    def power_off(self, name: str) -> None:
        self.network.unplug(name, "lan")
        kill_marked(self.folder, name)
        for process in self.processes.pop(name):
            process.wait()

    def request(
        self,
        name: str,
        path: str,
        body: dict[str, Any] | None = None,
        port: int = 8008,
        method: str | None = None,
    ) -> bytes:
        opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        data = None if body is None else json.dumps(body).encode()
        request = urllib.request.Request(f"http://{ADDRESSES[name]}:{port}{path}", data, method=method)
        with network_namespace(self.client), opener.open(request, timeout=60) as reply:
            return bytes(reply.read())

    def roles(self) -> dict[str, str] | None:
        """The node of each role, once all three run on one timeline."""
        with contextlib.suppress(OSError):  # it is still starting
            members = json.loads(self.request("a", "/cluster"))["members"]
            roles = {
                each["role"]: each["name"] for each in members if each["state"] in ("running", "streaming")
            }
            timelines = {each.get("timeline") for each in members}
            if roles.keys() == {"leader", "sync_standby", "replica"} and len(timelines) == 1:
                return roles
        return None

    def await_roles(self) -> dict[str, str]:
        try:
            return dict(await_that(self.roles, PATIENCE, "Patroni has a leader and two standbys", 0.3))
        except Failure as failure:
            logs = (log.read_text(errors="replace")[-2000:] for log in self.folder.glob("*.log"))
            raise Failure("\n".join([str(failure), *logs])) from None

    def await_replicating(self) -> str:
        return self.await_roles()["leader"]

    def move(self, master: str) -> None:
        self.request(
            master, "/switchover", {"leader": master, "candidate": self.await_roles()["sync_standby"]}
        )

    def lost_rows(self) -> list[int]:
        with Connection(application(self.await_replicating()), namespace=self.client) as connection:
            return self.writer.lost_rows(connection)

    def remove(self) -> None:
        if self.writer.is_alive():
            self.writer.stop()
        kill_marked(self.folder)
        for processes in self.processes.values():
            for process in processes:
                process.wait()
        for file in self.folder.glob("*/data/postmaster.pid"):
            end_killed_server(file)
        if self.cgroups:
            self.cgroups.remove()
        self.network.remove()
        shutil.rmtree(self.folder)
