"""The part fence: a virtual IP on two nodes, under koi and Pacemaker with the same fence agent."""

from abc import abstractmethod
from dataclasses import replace
from typing import Self

from bench.comparison.hosts import Host
from bench.comparison.koi import Koi
from bench.comparison.options import Options
from bench.comparison.pacemaker import Pacemaker
from bench.comparison.part_gateway import PAIR
from bench.comparison.part_vip import run_faults
from bench.comparison.product import VipProduct
from bench.comparison.results import Part
from harness.power_switch import AGENT, PowerSwitch

FAULTS = ("move", "killed", "killed-leader", "silent", "silent-leader")
# The short dc-deadtime would otherwise fence the node that starts second.
PROPERTIES = """\
name="stonith-enabled" value="true"/>
<nvpair id="stonith-action" name="stonith-action" value="off"/>
<nvpair id="startup-fencing" name="startup-fencing" value="false"/>"""
DEVICE = """\
<primitive id="switch" class="stonith" type="{agent}">
  <instance_attributes id="switch-parameters">
    <nvpair id="switch-socket" name="socket" value="{socket}"/>
    <nvpair id="switch-hosts" name="pcmk_host_list" value="{hosts}"/>
    <nvpair id="switch-plug" name="pcmk_host_argument" value="plug"/>
  </instance_attributes>
</primitive>
</resources>"""


class FencedPair(VipProduct):
    def __enter__(self) -> Self:
        self.names = PAIR
        super().__enter__()
        try:
            self.switch = PowerSwitch(self.lan.folder, lambda name: self.lan.hosts[name].reset())
            for host in self.hosts:
                self.add_agent(host)
        except BaseException:
            self.lan.remove()
            raise
        return self

    def __exit__(self, *_: object) -> None:
        self.switch.close()
        super().__exit__()

    @abstractmethod
    def add_agent(self, host: Host) -> None: ...

    def silence(self, host: Host) -> None:
        super().silence(host)
        self.switch.unreachable = set(PAIR) - {host.name}

    def end_silence(self, host: Host) -> None:
        super().end_silence(host)
        self.switch.unreachable = set()
        self.start(host)


class KoiWithFence(FencedPair, Koi):
    master_leads = True

    def describe(self) -> str:
        return ", ".join([f"profile {self.profile}", "two nodes with tiebreak fence", *self.vip_settings])

    def cluster_keys(self) -> str:
        return f'electors "{", ".join(PAIR)}"\n  tiebreak fence'

    def add_agent(self, host: Host) -> None:
        with host.path("/etc/koi/koi.conf").open("a") as conf:
            conf.write(self.switch.section(PAIR, delay=0))

    def is_healthy(self) -> bool:
        return super().is_healthy() and self.lan.holders() == [self.leader()]


class PacemakerWithFence(FencedPair, Pacemaker):
    fencing = "two_node, stonith-action off, no fencing delay"

    def add_agent(self, host: Host) -> None:
        def edit(file: str, old: str, new: str) -> None:
            host.path(file).write_text(host.path(file).read_text().replace(old, new))

        # Pacemaker looks for agents only in /usr/sbin. The mount is private to the host.
        host.write(f"/run/agents/{AGENT.name}", AGENT.read_text(), 0o755)
        host.run("mount", "-t", "overlay", "-o", "lowerdir=/run/agents:/usr/sbin", "none", "/usr/sbin")
        edit("/etc/corosync/corosync.conf", "corosync_votequorum", "corosync_votequorum\n  two_node: 1")
        cib = "/var/lib/pacemaker/cib/cib.xml"
        device = DEVICE.format(agent=AGENT.name, socket=self.switch.socket, hosts=" ".join(PAIR))
        edit(cib, 'name="stonith-enabled" value="false"/>', PROPERTIES)
        edit(cib, "</resources>", device)


def measure(options: Options, part: Part) -> None:
    faults = tuple(name for name in FAULTS if not options.faults or name in options.faults)
    if not faults:
        return
    part.method = (
        "The faults of part vip on two nodes. The agent ends a host's processes and removes its address "
        "at once; a real device adds its own time to both products. A silent node's own agent fails. "
        "koi's master is always its leader."
    )
    kois = (KoiWithFence(each, options.profile, probe_millis=options.probe_millis) for each in options.builds)
    known = (*kois, PacemakerWithFence(options.token_millis))
    products: list[VipProduct] = [product for product in known if options.runs(product.name, part)]
    part.configurations |= {product.name: product.describe() for product in products}
    run_faults(replace(options, faults=faults), part, products, "fence ")
