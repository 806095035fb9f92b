"""The trial of a firewall's copy agrees with a real client, and leaves the machine as it was."""

import socket
import subprocess
import unittest

from harness.debian import ROOT, require
from harness.network import Network, run
from harness.pgclient import network_namespace

SCRIPT = ROOT / "node/src/main/resources/dev/koi/node/install/firewall-trial.sh"
ADMITTED, IMPOSSIBLE, REJECTED = 0, 1, 10
NODE, VIP, CLIENT, PORT = "10.9.0.1", "10.9.0.10", "10.9.0.50", 5432
VIP6, CLIENT6 = "fd09:0:0:0:0:0:0:10", "fd09:0:0:0:0:0:0:50"


def nft(rules, policy="accept", before=""):
    chain = f"chain input {{ type filter hook input priority 0; policy {policy}; {rules}; }}"
    return f"nft 'table inet site {{ {before} {chain}; }}'"


class TrialTest(unittest.TestCase):
    def setUp(self):
        require("ip", "nft", "nsenter", "unshare")
        self.network = Network()
        self.addCleanup(self.network.remove)
        self.network.connect("a", "lan", f"{NODE}/24")
        self.network.connect("a", "other", "10.8.0.1/24")
        self.network.connect("client", "lan", f"{CLIENT}/24")
        self.on("a", "ip address add fd09::1/64 dev lan nodad")
        self.on("client", f"ip address add {CLIENT6}/64 dev lan nodad")

    def on(self, name, line):
        return run("ip", "netns", "exec", self.network.machine(name), "sh", "-ec", line)

    def script(self, *words):
        command = ["ip", "netns", "exec", self.network.machine("a"), "bash", SCRIPT, *words]
        return subprocess.run(command, capture_output=True, text=True, check=False)

    def connects(self, address):
        """Whether the client is served once the node has the address."""
        with network_namespace(self.network.machine("a")):
            server = socket.create_server(("", PORT), family=socket.AF_INET6, dualstack_ipv6=True)
        change = f"ip address %s {address} dev lan" if address != NODE else "true %s"
        self.on("a", change % "add" + " nodad" * (":" in address))
        with server, network_namespace(self.network.machine("client")):
            try:
                socket.create_connection((address, PORT), 2).close()
            except OSError:
                return False
            finally:
                self.on("a", change % "delete")
        return True

    def expect(self, code, setup, client=CLIENT, address=VIP):
        with self.subTest(setup, address=address):
            self.on("a", f"nft flush ruleset; {setup}")
            machine = "ip -br address; ip route; nft list ruleset 2>&1"
            before = self.on("a", machine)
            done = self.script("try", client, address, str(PORT))
            self.assertEqual(code, done.returncode, done.stderr)
            self.assertEqual(before, self.on("a", machine))
            if code != IMPOSSIBLE:
                self.assertEqual(code == ADMITTED, self.connects(address or NODE))

    def test_rules_of_nftables(self):
        nodes = "set nodes { type ipv4_addr; elements = { 10.9.0.2, 10.9.0.3 }; };"
        self.expect(ADMITTED, nft(f'iif "other" drop; iif "lan" tcp dport {PORT} accept', "drop"))
        self.expect(REJECTED, nft(f'iif "other" tcp dport {PORT} accept', "drop"))
        self.expect(REJECTED, nft("ct state established accept; ip saddr @nodes accept", "drop", nodes))
        self.expect(REJECTED, nft(f"ip daddr {VIP} tcp dport {PORT} reject with tcp reset"))
        self.expect(ADMITTED, nft(f"ip daddr {VIP} drop"), address="")
        self.expect(REJECTED, nft(f"ip daddr {NODE} drop"), address="")
        self.expect(REJECTED, nft("counter", "drop").replace("inet site", "ip filter"))
        self.expect(REJECTED, nft(f"tcp sport {PORT} drop").replace("input", "output"))
        self.expect(REJECTED, nft('drop comment "message queue"'))
        self.on("client", "ip neighbour flush all")
        self.expect(REJECTED, nft(f"arp daddr ip {VIP} drop").replace("inet site", "arp site"))
        self.expect(IMPOSSIBLE, nft("ether saddr 02:00:00:00:00:09 drop"))

    def test_the_interface_is_that_of_the_address_and_not_that_of_the_route_to_the_client(self):
        self.on("a", nft('iifname "lan" accept', "drop") + "; ip route add default via 10.8.0.254")
        self.assertEqual(ADMITTED, self.script("try", "10.7.0.50", VIP, str(PORT)).returncode)
        self.assertEqual(REJECTED, self.script("try", "10.7.0.50", "10.6.0.10", str(PORT)).returncode)
        self.assertEqual(ADMITTED, self.script("try", "10.7.0.50", "10.6.0.10", str(PORT), "lan").returncode)
        self.on("a", f"ip address add {VIP}/24 dev lan")
        self.assertEqual(ADMITTED, self.script("try", "10.7.0.50", VIP, str(PORT)).returncode)

    def test_ipv6(self):
        self.expect(ADMITTED, nft("meta nfproto ipv4 drop"), CLIENT6, VIP6)
        self.expect(REJECTED, nft(f"ip6 saddr {CLIENT6} tcp dport {PORT} drop"), CLIENT6, VIP6)

    def test_rules_of_both_backends_of_iptables(self):
        require("iptables-nft", "iptables-legacy")
        for program in ("iptables-nft", "iptables-legacy"):
            rule = f"{program} -F; {program} -A INPUT -p tcp -m conntrack --ctstate NEW"
            self.expect(REJECTED, f"{rule} -m multiport --dports 80,{PORT} -j REJECT")
            self.expect(ADMITTED, f"{rule} -m multiport --dports 80,443 -j REJECT")

    def test_the_digest_follows_the_rules_and_not_their_counters(self):
        self.assertEqual("", self.script("digest").stdout)
        self.on("a", nft("counter"))
        first = self.script("digest").stdout
        self.assertTrue(self.connects(NODE))
        self.assertEqual(first, self.script("digest").stdout)
        self.on("a", "nft add rule inet site input tcp dport 22 drop")
        self.assertNotIn(self.script("digest").stdout, ("", first))
