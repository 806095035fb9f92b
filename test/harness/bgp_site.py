"""Machines in three subnets that announce an address by BGP, set up as docs/templates/bgp.md says.

The router runs BIRD, and the client is in a fourth subnet. It is also for bench/bgp.
"""

import json
import os
import re
import shutil
import subprocess
from pathlib import Path

from harness import cluster as demo
from harness.case import PATIENCE, configuration, lacking
from harness.machines import ROOT, Machine, Site
from harness.network import run
from harness.routed import ROUTER, RoutedSubnets

V4, V6 = "203.0.113.10", "2001:db8:1::10"
FRR = Path("/usr/lib/frr")
HEADINGS = {"bird": "BIRD", "frr": "FRR"}


def missing_for_bgp() -> str | None:
    missing = [name for name in ("bird", "vtysh", "jq") if shutil.which(name) is None]
    return f"missing: {', '.join(missing)}" if missing else lacking()


def from_manual(heading: str) -> list[str]:
    """The code blocks of that section."""
    page = (ROOT / "docs/templates/bgp.md").read_text(encoding="utf-8")
    section = page.split(f"\n## {heading}\n")[1].split("\n## ")[0]
    return re.findall(r"(?ms)^```\n(.*?)^```", section)


class BgpSite(Site):
    def __init__(self, daemon: str, times: str = "") -> None:
        self.daemon = daemon
        self.routing: dict[tuple[str, str], subprocess.Popen[bytes]] = {}
        super().__init__(("a", "b", "c"))
        assert self.network is not None
        self.subnets = RoutedSubnets(self.network)
        self.router = Machine(self, ROUTER)
        self.execute(self.router, "sh", "-c", "echo 1 >/proc/sys/net/ipv6/conf/all/forwarding")
        for who, subnet in {"a": 1, "b": 2, "c": 3, "client": 9}.items():
            self.subnets.attach(who, subnet)
            self.ip(ROUTER, f"address add fd09:{subnet}::fe/64 dev net{subnet} nodad")
            self.ip(who, f"address add fd09:{subnet}::1/64 dev lan nodad")
            self.ip(who, f"route add default via fd09:{subnet}::fe")
        transport = ", ".join(self.subnets.addresses[name] for name in self.machines)
        for machine in self.machines.values():
            machine.configure(configuration(transport, cluster='electors "a, b, c"', rest=times))
        for machine in (self.router, *self.machines.values()):
            (machine.folder / "routing").mkdir()
            shutil.chown(machine.folder / "routing", "frr")

    def ip(self, who: str, line: str) -> str:
        assert self.network is not None
        return str(run("ip", "-json", "-n", self.network.machine(who), *line.split()))

    def execute(self, machine: Machine, program: str, *words: str) -> str:
        done = machine.run(program if program == "koi" else shutil.which(program), *words)
        if done.returncode != 0:
            raise demo.Failure(f"{program} {' '.join(words)} on {machine.name}: {done.stdout}")
        return str(done.stdout)

    def definition(self) -> str:
        """With both families."""
        text = from_manual("The definition")[0].replace("daemon bird", f"daemon {self.daemon}")
        return text.replace(f"{V4}/32", f"{V4}/32  address {V6}/128")

    def in_subnet(self, name: str, text: str) -> str:
        subnet = self.subnets.subnet_of[name]
        return text.replace("192.0.2.", f"10.9.{subnet}.").replace("2001:db8::", f"fd09:{subnet}::")

    def node_configuration(self, name: str) -> str:
        ipv6 = dict(zip(HEADINGS, from_manual("IPv6"), strict=True))
        return self.in_subnet(name, from_manual(HEADINGS[self.daemon])[0] + ipv6[self.daemon])

    def router_configuration(self) -> str:
        common, ipv4 = from_manual("The router")
        ipv6 = ipv4.replace("192.0.2.1", "2001:db8::1").replace(f"{V4}/32", f"{V6}/128")
        sessions = ipv4 + ipv6.replace("ipv4", "ipv6").replace("node_a", "node_a6")
        return common + "".join(
            self.in_subnet(name, sessions.replace("node_a", f"node_{name}")) for name in self.machines
        )

    def spawn(self, machine: Machine, program: str | Path, *words: str) -> None:
        """FRR keeps files in /var/tmp. BFD must be on time, also beside other tests."""
        private = 'mount -t tmpfs none /var/tmp && exec nice -n -10 "$@"'
        with open(machine.folder / "routing.log", "ab") as log:
            self.routing[machine.name, Path(program).name] = subprocess.Popen(
                machine.command("/bin/sh", "-c", private, "sh", program, *words),
                stdin=subprocess.DEVNULL,
                stdout=log,
                stderr=log,
                env=machine.environment(),
                cwd="/",
            )

    def start_routing(self, machine: Machine, text: str | None = None) -> None:
        """Starts its routing daemon anew, with this configuration or the manual's."""
        self.stop_routing(machine)
        is_router = machine is self.router
        file = machine.folder / "routing/routing.conf"
        text = text or (self.router_configuration() if is_router else self.node_configuration(machine.name))
        file.write_text(text, encoding="ascii")
        if is_router or self.daemon == "bird":
            self.spawn(machine, "bird", "-f", "-c", str(file))
            return
        for program in ("zebra", "bfdd", "bgpd"):
            self.spawn(machine, FRR / program, "--vty_port", "0", "--config_file", os.devnull)
            socket = file.with_name(f"{program}.vty")
            demo.await_that(socket.exists, PATIENCE, f"{program} runs on {machine.name}")
        self.execute(machine, "vtysh", "-f", str(file))

    def stop_routing(self, machine: Machine) -> None:
        for key in [key for key in self.routing if key[0] == machine.name]:
            process = self.routing.pop(key)
            process.kill()
            process.wait()
        for file in (machine.folder / "routing").iterdir():
            file.unlink()

    def restore(self) -> None:
        """Connects all machines, and starts what does not run."""
        assert self.network is not None
        self.network.heal()
        for machine in (self.router, *self.machines.values()):
            own = [process for (name, _), process in self.routing.items() if name == machine.name]
            if not own or any(process.poll() is not None for process in own):
                self.start_routing(machine)
        self.start()

    def install(self) -> str:
        """Returns what `koi apply` has said. It has no terminal, and no --yes."""
        self.restore()
        demo.await_that(lambda: self.settled(late=True), 3 * PATIENCE, "the nodes have joined", 0.2)
        demo.await_that(self.all_sessions_are_up, PATIENCE, "the router has its sessions", 0.2)
        file = self.folder / "cluster.conf"
        file.write_text(self.definition(), encoding="ascii")
        return self.execute(self["a"], "koi", "apply", str(file), "--settle", "200ms")

    def all_sessions_are_up(self) -> bool:
        bfd = self.router.run(shutil.which("birdc"), "show bfd sessions").stdout
        bgp = self.router.run(shutil.which("birdc"), "show protocols").stdout
        return bool(bfd.count(" Up ") == bgp.count("Established") == 2 * len(self.machines))

    def routed_to(self) -> str | None:
        """The node to which the router sends both addresses."""
        routes = json.loads(self.ip(ROUTER, f"-4 route show {V4}"))
        routes += json.loads(self.ip(ROUTER, f"-6 route show {V6}"))
        switches = [route["dev"] for route in routes]
        return next((name for name in self.machines if switches == 2 * [self.subnets.switch(name)]), None)

    def serving(self) -> str | None:
        """The master, once all is well and the router knows it."""
        master = self.settled(late=True)
        return master if master == self.routed_to() else None

    def cut_off(self, name: str) -> None:
        """Neither the machine nor the router loses its link."""
        assert self.network is not None
        self.network.mute(name, self.subnets.switch(name))
        self.network.deafen(name, self.subnets.switch(name))

    def power_off(self, name: str) -> None:
        self.cut_off(name)
        self[name].kill()
        self.stop_routing(self[name])
        for address in (V4, V6):
            self.ip(name, f"address flush dev lo to {address}")

    def complaints(self) -> str:
        text = [super().complaints(), self.router.run(shutil.which("birdc"), "show protocols").stdout]
        for log in self.folder.glob("*/routing.log"):
            text += [f"--- {log}", *log.read_text(errors="replace").splitlines()[-10:]]
        return "\n".join(text)

    def remove(self) -> None:
        super().remove()
        for process in self.routing.values():
            process.wait()
