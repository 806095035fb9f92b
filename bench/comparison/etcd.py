"""Debian's etcd, with the heartbeat of koi's profile normal."""

import http.client
import json
from typing import Any

from bench.comparison.hosts import Host
from bench.comparison.product import StoreProduct
from bench.comparison.versions import version
from harness.pgclient import network_namespace

CLIENT_PORT = 2379


class Etcd(StoreProduct):
    name = "etcd"

    def describe(self) -> str:
        return f"{version('etcd')}, heartbeat-interval 50, election-timeout 500, with fsync, without TLS"

    def configure(self, host: Host) -> None:
        host.path("/var/lib/etcd").mkdir(mode=0o700)

    def start(self, host: Host) -> None:
        options = {
            "name": host.name,
            "data-dir": "/var/lib/etcd",
            "initial-cluster": ",".join(f"{each.name}=http://{each.address}:2380" for each in self.hosts),
            "listen-peer-urls": f"http://{host.address}:2380",
            "initial-advertise-peer-urls": f"http://{host.address}:2380",
            "listen-client-urls": f"http://127.0.0.1:{CLIENT_PORT}",
            "advertise-client-urls": f"http://127.0.0.1:{CLIENT_PORT}",
            "heartbeat-interval": 50,
            "election-timeout": 500,
            "logger": "zap",
            "log-level": "error",
        }
        host.spawn("etcd", *(f"--{key}={value}" for key, value in options.items()))

    def client_endpoint(self) -> int:
        return CLIENT_PORT

    def is_healthy(self) -> bool:
        return self.leader() is not None

    def leader(self) -> Host | None:
        views = [self._status(host) for host in self.hosts]
        if not all(views) or len({view.get("leader") for view in views}) != 1:
            return None
        members = {view["header"]["member_id"]: host for view, host in zip(views, self.hosts, strict=True)}
        return members.get(views[0].get("leader"))

    @staticmethod
    def _status(host: Host) -> Any:
        link = http.client.HTTPConnection("127.0.0.1", CLIENT_PORT, timeout=2)
        try:
            with network_namespace(host.namespace):
                link.request("POST", "/v3/maintenance/status", "{}")
            answer = link.getresponse()
            return json.loads(answer.read()) if answer.status == 200 else None
        except (OSError, http.client.HTTPException):
            return None  # it is still starting
        finally:
            link.close()
