"""koi with three electors and a service of type vip."""

import json
import socket
from collections.abc import Sequence
from pathlib import Path
from typing import Any

from bench.comparison.build import Build
from bench.comparison.hosts import NAMES, PATIENCE, VIP, Host
from bench.comparison.product import StoreProduct, VipProduct
from harness.case import configuration
from harness.cluster import Failure
from harness.machines import AT_REST, only_late

SOCKET = "/run/koi/koi.sock"


class Koi(VipProduct, StoreProduct):
    def __init__(
        self, build: Build, profile: str, runners: Sequence[str] = (), probe_millis: int | None = None
    ) -> None:
        """`runners` are further nodes that are not electors."""
        super().__init__((*NAMES, *runners))
        self.name, self.root, self.profile = build.name, build.root, profile
        self.vip_settings = [] if probe_millis is None else [f"probe_time {probe_millis}ms"]

    def describe(self) -> str:
        service = ", ".join(["a service of type vip", *self.vip_settings])
        return f"profile {self.profile}, three electors with the embedded store, {service}"

    def cluster_keys(self) -> str:
        return f'electors "{", ".join(NAMES)}"'

    def configure(self, host: Host) -> None:
        text = configuration(
            ", ".join(each.address for each in self.hosts),
            node="runner true" if host.name in NAMES else "runner true\n  elector false",
            cluster=self.cluster_keys(),
            rest=f"time {{\n  profile {self.profile}\n}}",
        )
        host.write("/etc/koi/koi.conf", text, 0o600)
        service = ["type vip", f"address {VIP}/24", *self.vip_settings]
        host.write("/etc/koi/services/50-vip/service.conf", "\n".join(service) + "\n")

    def start(self, host: Host) -> None:
        host.spawn(self.root / "bin/koinode", "-C", "--log", "console")

    def client_endpoint(self) -> Path:
        return Path(SOCKET)

    def daemon_pids(self, host: Host) -> list[int]:
        return [pid for pid, name in host.processes().items() if name in ("java", "koinode")]

    def is_healthy(self) -> bool:
        views = [view for host in self.hosts if (view := self._status(host)) is not None]
        return (
            len(views) == len(self.hosts)
            and all(view["verdict"] == "OK" or only_late(view) for view in views)
            and all(sum(node["state"] in AT_REST for node in view["nodes"]) == len(views) for view in views)
            and len({view["leader"] for view in views}) == 1
        )

    def leader(self) -> Host | None:
        view = self._status(self.hosts[0])
        return self.lan.hosts.get(view["leader"]) if view else None

    def move(self, master: Host, target: Host) -> None:
        try:
            answer = self._ask(master, "promote", node=target.name)
        except OSError as error:
            raise Failure(f"koi promote {target.name}: {error}") from error
        if answer["code"] != 0:
            raise Failure(f"koi promote {target.name}: {answer}")

    def _status(self, host: Host) -> Any:
        try:
            return self._ask(host, "status").get("status")
        except OSError:
            return None  # it is still starting

    @staticmethod
    def _ask(host: Host, command: str, node: str | None = None) -> Any:
        request = {"version": 1, "command": command, "node": node, "force": False, "noWait": False}
        with socket.socket(socket.AF_UNIX) as link, link.makefile("rb") as answers:
            link.settimeout(PATIENCE)
            link.connect(str(host.path(SOCKET)))
            link.sendall(json.dumps({**request, "timeoutMillis": 0}).encode() + b"\n")
            if not (line := answers.readline()):
                raise ConnectionError("the daemon closed the connection")
            return json.loads(line)
