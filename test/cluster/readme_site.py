"""The README's cluster on three Debian 13 machines in namespaces, which a round of patching can reboot."""

import contextlib
import json
import re
import tempfile
import time
from pathlib import Path

from cluster.manual import blocks
from harness import debian
from harness.container import Container
from harness.debian import eventually
from harness.engine_site import install_checkout, share_checkout
from harness.network import Network

PLACE = Path("/opt/koi")  # of the checkout on the machines, so that fixtures name no folder of this one
ADDRESSES = {"a": "10.9.0.1", "b": "10.9.0.2", "c": "10.9.0.3"}


class Site:
    def __init__(self, cleanup: contextlib.ExitStack) -> None:
        root = debian.pooler_root(13)
        self.folder = Path(cleanup.enter_context(tempfile.TemporaryDirectory(dir=debian.CACHE)))
        self.network = Network()
        cleanup.callback(self.network.remove)
        self.network.connect("client", "lan", "10.9.0.99/24")
        self.machines = [
            Container(name, root, self.folder / name, self.network.machine(name)) for name in ADDRESSES
        ]
        for machine in self.machines:
            cleanup.callback(machine.cut_power)
            share_checkout(machine, PLACE)
            self.boot(machine)
            install_checkout(machine, PLACE)
            machine.run("mkdir -p /etc/koi/services && systemctl disable --now pgbouncer")

    def boot(self, machine: Container) -> None:
        self.network.connect(machine.name, "lan", f"{ADDRESSES[machine.name]}/24")
        machine.boot()

    def form_cluster(self, keys: dict[str, str], settle: str) -> None:
        """`keys` has further keys for the services of these templates."""
        first, *others = self.machines
        joins = re.findall(
            r"koi join \S+", first.run("cd /etc/koi && koi init && systemctl enable --now koinode")
        )
        for machine, join in zip(others, joins, strict=False):
            machine.run(f"cd /etc/koi && {join} && systemctl enable --now koinode")
        (commands,) = blocks("../README.md", "PostgreSQL on three machines")
        (definition,) = re.findall(r"(?ms)<<END.*?\n(.*?)^END$", commands)
        for template, more in keys.items():
            definition = definition.replace(f"template {template}", f"template {template}  {more}")
        definition += f'patching {{ command "true"  reboot always  settle {settle} }}\n'
        first.path("/root/cluster.conf").write_text(definition)
        first.run("koi status --wait 90s && koi apply cluster.conf --yes && koi status --wait 5m")
        psql = "runuser -u postgres -- psql -v ON_ERROR_STOP=1"
        master = next(each for each in self.machines if "10.9.0.100/" in each.run("ip address"))
        master.run(f"""{psql} -c "CREATE USER app PASSWORD 'change-me'" -c 'CREATE DATABASE app OWNER app'""")
        master.run(f"{psql} app -c 'SET ROLE app' -c 'CREATE TABLE orders (amount int)'")

    def restart_after_shutdown(self, machine: Container, seconds: float) -> None:
        """A machine in namespaces ends at its reboot. Its address is silent until it has booted again."""
        self.network.disconnect(machine.name, "lan")
        machine.cut_power()
        time.sleep(seconds)
        self.boot(machine)

    def patch(self, down: float) -> None:
        """Runs one round. The command does not wait for it, because its own machine reboots too."""
        self.machines[0].run("koi status --wait 5m && koi patch --yes --no-wait")
        for _ in self.machines:
            self.restart_after_shutdown(eventually(self.find_ended, "a machine reboots", 600), down)
        eventually(lambda: self.round()["phase"] != "running", "the round ends", 600)
        if (ended := self.round())["phase"] != "done":
            raise RuntimeError(ended["text"])

    def find_ended(self) -> Container | None:
        return next(
            (each for each in self.machines if each.process and each.process.poll() is not None), None
        )

    def round(self) -> dict[str, str]:
        """The latest. Each call starts a JVM, so the pause keeps it from loading the machine."""
        time.sleep(3)
        status = json.loads(self.machines[0].attempt("koi status -o json -t 60").stdout)
        return dict(status["patching"]["round"])
