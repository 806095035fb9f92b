"""Large messages on a path with a small MTU, and beside neighbours that do not answer ARP."""

import base64
import random
import re

from harness.case import LONG_LEASE, configuration, slow
from harness.machines import now
from harness.network import run
from store_case import StoreCase


def noise(length):
    """Text that compression does not make much shorter."""
    return base64.b64encode(random.Random(length).randbytes(length)).decode()[:length]


class BulkTest(StoreCase):
    """Interfaces have an MTU of 1500; the switch silently drops IPv6 packets of more than 1280 bytes.

    The transport also lists 40 addresses on the same LAN where no machine is.
    """

    @classmethod
    def build(cls):
        network = cls.site.network
        transport = ", ".join(f"[fd00:9::{number}]" for number in range(1, 44))
        for number, name in enumerate(cls.names, 1):
            network.connect(name, "lan", f"fd00:9::{number}/64")
            cls.site[name].configure(configuration(transport, cluster=cls.cluster, rest=LONG_LEASE))
            cls.site[name].service("1-witness")
        run(
            "ip",
            "netns",
            "exec",
            network.middle,
            "nft",
            "-f",
            "-",
            given="""table bridge mtu {
  chain forward {
    type filter hook forward priority 0
    ip6 length > 1240 counter drop
  }
}
""",
        )

    def oversized(self):
        table = run("ip", "netns", "exec", self.site.network.middle, "nft", "list", "table", "bridge", "mtu")
        return int(re.search(r"packets (\d+)", table)[1])

    @slow
    def test_large_values_are_written_and_read_on_every_node_and_from_afar(self):
        self.settle()
        since = now()
        for machine in self.site.running():
            for length in (1100, 2000, 30000):
                self.set(machine, f"{machine.name}/{length}", noise(length))
                self.assertEqual(noise(length), self.value(machine, f"{machine.name}/{length}"))
        self.obeyed(self.site["a"], "kv", "set", "afar", noise(20000), "-H", "[fd00:9::2]")
        answer = self.obeyed(self.site["a"], "kv", "get", "afar", "-H", "[fd00:9::3]")
        self.assertEqual(noise(20000), answer.strip())
        self.assertEqual(0, self.oversized())
        self.assertEqual([], self.site.log.moves(since))

    @slow
    def test_status_names_sends_that_the_local_firewall_refuses(self):
        self.settle()
        machine = self.site["a"]
        nft = ("ip", "netns", "exec", self.site.network.machine("a"), "nft")
        rule = "type filter hook output priority 0; ip6 daddr fd00:9::2 udp dport 42012 drop;"
        run(*nft, "-f", "-", given=f"table ip6 refuse {{\n chain out {{ {rule} }}\n}}\n")

        def reported():
            return [text for text in self.problems(machine) if "cannot send to [fd00:9::2]:42012" in text]

        self.assertIn("Operation not permitted", self.eventually(reported, "the failure is reported")[0])
        run(*nft, "delete", "table", "ip6", "refuse")
        self.eventually(lambda: not reported(), "the report is gone")
