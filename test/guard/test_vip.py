"""`koi-guard vip` on two nodes and a client, each a network namespace on one switch."""

import json
import os
import shutil
import subprocess
import sys
import time
import unittest

from harness import native
from harness.network import Network

V4, V6 = "10.9.0.100", "fd00::100"
NOBODY = ["setpriv", "--reuid", "65534", "--clear-groups"]
PATIENCE = 60

# Says that it listens, then prints the sender of each ARP or neighbour advertisement for the address.
LISTENER = """
import socket, sys
six = ":" in sys.argv[1]
wanted = socket.inet_pton(socket.AF_INET6 if six else socket.AF_INET, sys.argv[1])
link = socket.socket(socket.AF_PACKET, socket.SOCK_DGRAM)
link.bind(("lan", 0x86DD if six else 0x0806))
link.settimeout(60)
print("listening", flush=True)
while True:
    packet, sender = link.recvfrom(200)
    if (packet[40] == 136 and packet[48:64] == wanted) if six else packet[14:18] == wanted:
        print(sender[4].hex(":"), flush=True)
"""


class VipCase(unittest.TestCase):
    hosts = ("a",)

    @classmethod
    def setUpClass(cls):
        if native.compiler() is None:
            raise unittest.SkipTest("no C compiler")
        if os.geteuid() != 0 or not all(map(shutil.which, ("ip", "ping", "setpriv"))):
            raise unittest.SkipTest("not root, or no ip, ping or setpriv")
        cls.binary = native.compiled(sanitized=False)

    def setUp(self):
        self.network = Network()
        self.addCleanup(self.network.remove)
        for number, host in enumerate(self.hosts, 1):
            self.network.connect(host, "lan", f"10.9.0.{number}/24")
            self.ip(host, f"address add fd00::{number}/64 dev lan nodad")

    def command(self, host, *words):
        return ["nsenter", f"--net=/run/netns/{self.network.machine(host)}", *map(str, words)]

    def on(self, host, *words):
        done = subprocess.run(
            self.command(host, *words),
            text=True,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            timeout=PATIENCE,
            check=False,
        )
        return done.returncode, done.stdout.strip()

    def background(self, host, *words):
        process = subprocess.Popen(
            self.command(host, *words), text=True, stdout=subprocess.PIPE, stderr=subprocess.STDOUT
        )
        self.enterContext(process)
        self.addCleanup(process.kill)
        return process

    def ip(self, host, line):
        code, said = self.on(host, "ip", "-json", *line.split())
        self.assertEqual(0, code, said)
        return json.loads(said or "[]")

    def vip(self, host, *words):
        return self.on(host, self.binary, "vip", *words)

    def succeed(self, host, *words):
        self.assertEqual((0, ""), self.vip(host, *words))

    def assert_says(self, result, code, words):
        self.assertEqual(code, result[0], result[1])
        self.assertIn(words, result[1])

    def addresses(self, host):
        """Without those that setUp and the kernel add."""
        found = {
            f"{address['local']}/{address['prefixlen']}"
            for link in self.ip(host, "address")
            for address in link["addr_info"]
            if address["scope"] == "global"
        }
        number = self.hosts.index(host) + 1
        return sorted(found ^ {f"10.9.0.{number}/24", f"fd00::{number}/64"})

    def mac(self, host):
        return self.ip(host, "link show lan")[0]["address"]


class OneNodeTest(VipCase):
    def test_it_is_added_with_the_prefix_of_its_subnet_and_removed_without_a_trace(self):
        for address, prefix in ((V4, 24), (V6, 64)):
            routes = self.ip("a", "-4 route") + self.ip("a", "-6 route show root fd00::/8")
            self.assertEqual((91, ""), self.vip("a", "status", address))
            for _ in range(2):
                self.succeed("a", "promote", address)
            self.assertEqual([f"{address}/{prefix}"], self.addresses("a"))
            self.assertEqual((90, ""), self.vip("a", "status", address))
            self.succeed("a", "check", address)
            self.succeed("a", "demote", address)
            self.succeed("a", "stop", address)
            self.assertEqual([], self.addresses("a"))
            self.assertEqual(routes, self.ip("a", "-4 route") + self.ip("a", "-6 route show root fd00::/8"))

    def test_it_is_no_source_address(self):
        for address, peer, own in (
            (V4, "10.9.0.101", "10.9.0.1"),
            ("10.9.0.98/28", "10.9.0.101", "10.9.0.1"),
            (V6, "fd00::101", "fd00::1"),
        ):
            self.succeed("a", "promote", address)
            self.assertEqual(own, self.ip("a", f"route get {peer}")[0]["prefsrc"])

    def test_the_subnet_keeps_its_route_when_the_own_address_is_renewed(self):
        self.on("a", "sh", "-c", "echo 1 >/proc/sys/net/ipv4/conf/lan/promote_secondaries")
        routes = self.ip("a", "-4 route")
        self.succeed("a", "promote", V4)
        self.ip("a", "address del 10.9.0.1/24 dev lan")
        self.ip("a", "address add 10.9.0.1/24 dev lan")
        self.assertEqual("lan", self.ip("a", "route get 10.9.0.50")[0]["dev"])
        self.succeed("a", "demote", V4)
        self.assertEqual(routes, self.ip("a", "-4 route"))

    def test_a_standby_reports_its_interface_as_a_problem_from_level_4(self):
        self.network.unplug("a", "lan")
        for level, keyword in ((3, "KOI_NOTICE"), (4, "KOI_PROBLEM")):
            for interface, why in (("lan", "the link of lan is down"), ("gone", "there is no interface")):
                status = ("env", f"KOI_FEATURE_LEVEL={level}", self.binary, "vip", "status", V4, interface)
                self.assert_says(
                    self.on("a", *status),
                    93,
                    f"{keyword} [VIP_UNAVAILABLE] This node cannot take {V4}: {why}",
                )

    def test_in_another_subnet_it_brings_its_route(self):
        for address, peer in (("10.8.0.5/24", "10.8.0.6"), ("fd08::5/64", "fd08::6")):
            self.succeed("a", "promote", address, "lan")
            self.assertEqual("lan", self.ip("a", f"route get {peer}")[0]["dev"])
            self.succeed("a", "demote", address, "lan")
            self.assert_says(self.on("a", "ip", "route", "get", peer), 2, "unreachable")

    def test_a_changed_prefix_replaces_the_old_one(self):
        self.succeed("a", "promote", V4)
        self.succeed("a", "promote", f"{V4}/32")
        self.assertEqual([f"{V4}/32"], self.addresses("a"))

    def test_an_address_of_the_node_is_neither_taken_nor_removed(self):
        self.ip("a", "address add 10.9.0.7/24 dev lan")
        for own in ("10.9.0.1", "10.9.0.7", "fd00::1"):
            for verb, code in (("check", 1), ("promote", 1), ("status", 93)):
                self.assert_says(self.vip("a", verb, own), code, "the node's own address on lan")
            self.assert_says(self.vip("a", "check", own), 1, "Only if it is a leftover virtual IP")
            self.succeed("a", "demote", own)
            self.assertEqual((0, ""), self.on("a", self.binary, "remove", f"vip:{own}"))
        self.assertEqual(["10.9.0.7/24"], self.addresses("a"))

    def test_removal_leaves_the_other_addresses_of_the_subnet(self):
        setting = "/proc/sys/net/ipv4/conf/{}/promote_secondaries"
        for removal in (["vip", "demote", "10.8.0.5"], ["remove", "10.8.0.5"], ["remove", "vip:10.8.0.5/24"]):
            self.on("a", "sh", "-c", f"echo 0 | tee {setting.format('all')} {setting.format('lan')}")
            self.succeed("a", "promote", "10.8.0.5/24", "lan")
            self.ip("a", "address add 10.8.0.6/24 dev lan")
            self.assertEqual((0, ""), self.on("a", self.binary, *removal))
            self.assertEqual(["10.8.0.6/24"], self.addresses("a"))
            self.assertEqual((0, "1"), self.on("a", "cat", setting.format("lan")))
            self.ip("a", "address del 10.8.0.6/24 dev lan")

    def test_removals_at_the_same_time_leave_them_too(self):
        each = f"for i in $(seq 11 26); do '{self.binary}' vip {{}} 10.8.0.$i/24 lan & done; wait"
        self.on("a", "sh", "-c", "echo 0 | tee /proc/sys/net/ipv4/conf/*/promote_secondaries")
        self.assertEqual((0, ""), self.on("a", "sh", "-c", each.format("promote")))
        self.ip("a", "address add 10.8.0.6/24 dev lan")
        self.assertEqual(17, len(self.addresses("a")))
        self.assertEqual((0, ""), self.on("a", "sh", "-c", each.format("demote")))
        self.assertEqual(["10.8.0.6/24"], self.addresses("a"))

    def test_without_a_link_a_master_has_failed_and_a_standby_is_not_ready(self):
        self.succeed("a", "promote", V4)
        self.network.unplug("a", "lan")
        self.assert_says(self.vip("a", "status", V4), 1, "the link of lan is down")
        self.succeed("a", "demote", V4)
        self.assert_says(self.vip("a", "status", V4), 93, "the link of lan is down")
        self.assert_says(self.vip("a", "promote", V4), 1, "the link of lan is down")
        self.succeed("a", "check", V4)
        self.network.disable("a", "lan")
        self.assert_says(self.vip("a", "status", V6, "lan"), 93, "the link of lan is down")
        self.network.disconnect("a", "lan")
        self.assert_says(self.vip("a", "status", V4, "lan"), 93, "no interface 'lan'")
        self.succeed("a", "stop", V4, "lan")

    def test_bad_input_is_explained_and_changes_nothing(self):
        self.network.connect("a", "one", "10.7.0.1/24")
        self.network.connect("a", "two", "10.7.0.2/24")
        for words, code, reason in (
            (["10.9.0"], 2, "not an IPv4 or IPv6 address"),
            (["1" * 300], 2, "not an IPv4 or IPv6 address"),
            ([f"{V4}/33"], 2, "must be 1 to 32"),
            ([f"{V4}/"], 2, "must be 1 to 32"),
            ([f"{V6}/6x"], 2, "must be 1 to 128"),
            (["127.0.0.2"], 2, "loopback"),
            (["ff02::1"], 2, "multicast"),
            (["fe80::5", "lan"], 2, "link-local"),
            (["10.9.0.255"], 1, "broadcast address of its /24"),
            ([V4, "eth7"], 1, "no interface 'eth7'"),
            ([V4, "x" * 300], 1, "no interface 'xxx"),
            (["10.8.0.5"], 1, "no interface is in its subnet"),
            (["10.8.0.5", "lan"], 1, "give a prefix length"),
            (["10.7.0.5"], 1, "both one and two"),
        ):
            for verb in ("check", "promote"):
                self.assert_says(self.vip("a", verb, *words), code, reason)
        self.assert_says(self.vip("a", "start", V4), 2, "unknown action 'start'")
        self.assertEqual(["10.7.0.1/24", "10.7.0.2/24"], self.addresses("a"))

    def test_only_changes_need_privileges(self):
        without_admin = ["setpriv", "--bounding-set", "-net_admin"]
        self.assertEqual((0, ""), self.on("a", *NOBODY, self.binary, "vip", "check", V4))
        self.assertEqual((91, ""), self.on("a", *NOBODY, self.binary, "vip", "status", V4))
        self.assert_says(self.on("a", *NOBODY, self.binary, "vip", "promote", V4), 1, "CAP_NET_RAW")
        self.assert_says(self.on("a", *without_admin, self.binary, "vip", "promote", V4), 1, "CAP_NET_ADMIN")
        self.succeed("a", "promote", V4)
        self.assert_says(self.on("a", *NOBODY, self.binary, "vip", "demote", V4), 1, "CAP_NET_ADMIN")


class NeighboursTest(VipCase):
    hosts = ("a", "b", "client")

    def test_a_client_learns_of_a_move_without_asking(self):
        for address in (V4, V6):
            self.succeed("a", "promote", address)
            self.assertTrue(self.network.reaches("client", address))
            self.succeed("a", "demote", address)
            self.succeed("b", "promote", address)
            self.assertEqual(self.mac("b"), self.ip("client", f"neighbour show {address}")[0]["lladdr"])
            self.assertTrue(self.network.reaches("client", address))

    def test_a_duplicate_is_refused_and_named(self):
        for address in (V4, V6):
            self.succeed("a", "promote", address)
            self.assertTrue(self.network.reaches("client", address))
            self.assert_says(self.vip("b", "promote", address), 1, f"MAC address {self.mac('a')}")
            self.assertEqual([], self.addresses("b"))
            self.assertEqual(self.mac("a"), self.ip("client", f"neighbour show {address}")[0]["lladdr"])

    def test_a_review_names_duplicates_and_wrong_prefixes_and_adds_nothing(self):
        for taken in ("10.9.0.1", "fd00::1"):
            review = self.vip("b", "review", taken)
            self.assert_says(review, 0, f"MAC address {self.mac('a')}")
            self.assert_says(review, 0, f"KOI_TAKEN {taken} {taken}: already in use")
        for address, prefix in ((f"{V4}/2", 24), (f"{V4}/28", 24), ("10.8.0.5/8", 24), (f"{V6}/48", 64)):
            self.assert_says(self.vip("b", "review", address, "lan"), 0, f"whose subnet is a /{prefix}")
        for address in (V4, f"{V4}/24", f"{V4}/32", "10.8.0.5/28", f"{V6}/64", f"{V6}/128"):
            self.assertEqual((0, ""), self.vip("b", "review", address, "lan"))
        self.assertEqual([], self.addresses("b"))

    def test_between_routed_nodes_a_review_names_an_address_outside_the_subnets(self):
        def review(*words):
            return self.on("b", "env", "KOI_VIP_ROUTED=1", self.binary, "vip", "review", *words)

        for address in ("10.8.0.5/24", "10.8.0.5/32", "fd08::5/64"):
            self.assert_says(review(address, "lan"), 0, f"{address} is in no subnet of lan")
        for words in ((f"{V4}/24", "lan"), (f"{V6}/128", "lan"), ("10.8.0.5/32", "lo")):
            self.assertEqual((0, ""), review(*words))
        self.assert_says(review("10.8.0.5/24", "lo"), 0, "take the whole /24 for itself")

    def test_a_successor_tells_a_stranger_from_the_master_and_its_second_interface(self):
        def ask(address, millis=21):
            variables = ("KOI_MASTER_ADDRESS=10.9.0.1", f"KOI_VIP_PROBE_MS={millis}")
            return self.on("b", "env", *variables, self.binary, "vip", "successor", address)

        for address, flags in ((V4, ""), (V6, "nodad")):
            self.succeed("a", "promote", address)
            self.assertEqual((0, ""), ask(address))
            self.ip("client", f"address add {address} dev lan {flags}")
            self.assert_says(ask(address), 1, self.mac("client"))
            self.assertEqual((0, ""), ask(address, 0))
        self.ip("client", f"address delete {V4}/32 dev lan")
        self.ip("a", "link add second link lan up type macvlan")
        self.assertEqual((0, ""), ask(V4))
        self.assertEqual([], self.addresses("b"))
        self.network.disable("b", "lan")
        self.assert_says(ask(V4), 1, "lan")

    def test_a_duplicate_with_the_same_mac_address_is_refused(self):
        self.ip("b", f"link set lan address {self.mac('a')}")
        self.ip("a", f"address add {V6}/64 dev lan nodad")
        self.assert_says(self.vip("b", "promote", V6), 1, "already in use")
        # The answer to ARP is a unicast, which arrives only if the switch does not know the MAC address.
        for host in "ab":
            self.network.set_port(host, "lan", "learning", "off", "fdb_flush")
        self.ip("a", f"address add {V4}/24 dev lan")
        self.assert_says(self.vip("b", "promote", V4), 1, "already in use")

    def test_a_switch_that_answers_for_this_node_is_no_duplicate(self):
        self.network.set_port("b", "lan", "proxy_arp", "on")
        self.network.remember("lan", V4, self.mac("b"))
        if self.vip("b", "probe", V4)[0] == 0:
            self.skipTest("this kernel's bridge answers no probes")
        self.succeed("b", "promote", V4)

    def move_past_a_switch_that_answers(self, *addresses):
        arguments = [f"address {address}" for address in addresses]
        self.succeed("a", "promote", *arguments)
        for address in addresses:
            self.network.remember("lan", address, self.mac("a"))
        self.succeed("a", "demote", *arguments)
        if self.vip("b", "probe", *arguments)[0] == 0:
            self.skipTest("this kernel's bridge answers no probes")
        self.succeed("b", "promote", *arguments)
        self.succeed("b", "demote", *arguments)
        for address in addresses:
            self.succeed("a", "promote", address)
            self.assert_says(self.vip("b", "promote", *arguments), 1, f"{address}: already in use")
            self.succeed("a", "demote", address)

    def test_a_switch_that_answers_for_the_last_master_is_no_duplicate(self):
        self.network.set_port("a", "lan", "neigh_suppress", "on")
        self.move_past_a_switch_that_answers(V4, V6)

    def test_neither_is_a_switch_that_also_answers_unicast_probes(self):
        self.network.set_port("b", "lan", "proxy_arp", "on")
        self.move_past_a_switch_that_answers(V4)

    def test_an_early_probe_succeeds_only_once_nobody_answers(self):
        both = (f"address {V4}", f"address {V6}")
        self.succeed("a", "promote", *both)
        refused = self.vip("b", "probe", *both)
        self.assert_says(refused, 1, f"MAC address {self.mac('a')}")
        self.assertNotIn("KOI_PROGRESS", refused[1])
        self.succeed("a", "demote", *both)
        self.assertEqual((0, "KOI_PROGRESS no host answers"), self.vip("b", "probe", *both))
        self.assertEqual([], self.addresses("b"))

    def test_an_early_probe_that_is_answered_sends_four_requests(self):
        self.succeed("a", "promote", V4)
        listener = self.background("b", sys.executable, "-S", "-c", LISTENER, V4)
        self.assertEqual("listening\n", listener.stdout.readline())
        self.assertEqual(1, self.vip("b", "probe", V4)[0])
        self.succeed("a", "demote", V4)
        self.succeed("client", "promote", V4)  # its announcement follows the last answer
        answers = list(iter(listener.stdout.readline, self.mac("client") + "\n"))
        self.assertEqual([self.mac("a") + "\n"] * 4, answers)

    def test_promote_does_not_repeat_an_early_probe(self):
        self.succeed("a", "promote", V4)
        self.assertEqual((0, ""), self.on("b", "env", "KOI_VIP_PROBED=1", self.binary, "vip", "promote", V4))

    def test_the_probe_time_can_be_set_and_0_sends_no_probe(self):
        def promote(millis):
            return self.on("b", "env", f"KOI_VIP_PROBE_MS={millis}", self.binary, "vip", "promote", V4)

        self.succeed("a", "promote", V4)
        self.assert_says(promote(6), 1, f"MAC address {self.mac('a')}")
        self.assertEqual((0, ""), promote(0))
        for host in "ab":
            self.succeed(host, "demote", V4)
        for wrong in (-1, "", 1001):
            self.assert_says(promote(wrong), 1, "expected 0 to 1000")
        begun = time.monotonic()
        self.assertEqual((0, ""), promote(300))
        self.assertGreaterEqual(time.monotonic() - begun, 0.3)

    def test_watch_repeats_the_announcement_until_address_or_link_go(self):
        for address, fault, reason in (
            (V4, lambda: self.ip("a", f"address del {V4}/24 dev lan"), "the address was removed from lan"),
            (V6, lambda: self.ip("a", f"address del {V6}/64 dev lan"), "the address was removed from lan"),
            (V4, lambda: self.network.unplug("a", "lan"), "the link of lan is down"),
        ):
            self.succeed("a", "promote", address)
            listener = self.background("client", sys.executable, "-S", "-c", LISTENER, address)
            self.assertEqual("listening\n", listener.stdout.readline())
            watch = self.background("a", self.binary, "vip", "watch", address)
            for _ in range(2):
                self.assertEqual(self.mac("a"), listener.stdout.readline().strip())
            self.assertIsNone(watch.poll())
            fault()
            self.assertEqual(1, watch.wait(PATIENCE))
            self.assertEqual(f"{address}: {reason}\n", watch.stdout.read())
        self.assert_says(self.vip("b", "watch", V4), 1, "the address is not on this node")


if __name__ == "__main__":
    unittest.main()
