"""`koi-guard vip` with several addresses, labels and routes, and `koi-guard link`, in network namespaces."""

import sys
import time
import unittest

from test_vip import LISTENER, NOBODY, PATIENCE, V4, V6, VipCase

from harness import native

ADDRESSES = [f"address {V4}", f"address {V6}", "address 10.7.0.100/24 dev back label back:web"]
HELD = ["10.7.0.100/24", f"{V4}/24", f"{V6}/64"]
ROUTES = [
    f"route 203.0.113.0/24 via 10.9.0.254 dev lan src {V4} metric 50 table 1000",
    "route 0.0.0.0/0 via 10.6.0.1",
    "route 10.6.0.0/24",
    f"route fd77::/64 via fd00::fe src {V6}",
]
ALL = ADDRESSES + ROUTES
LEFTOVERS = [
    f"vip:{V4}",
    "route:203.0.113.0/24 via 10.9.0.254 metric 50 table 1000",
    "route:0.0.0.0/0 via 10.6.0.1",
    "route:10.6.0.0/24",
    "route:fd77::/64 via fd00::fe",
    f"vip:{V6}",
    "vip:10.7.0.100",
]


class TwoLinksCase(VipCase):
    """Each host is also on the switch "back", where it has no address in 10.7.0.0/24."""

    hosts = ("a", "b")

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        if native.has_sanitizers(cls.binary.parent):
            cls.binary = native.compiled(sanitized=True)

    def setUp(self):
        super().setUp()
        for number, host in enumerate(self.hosts, 1):
            self.network.connect(host, "back", f"10.5.0.{number}/24")

    def held(self, host="a"):
        return [each for each in self.addresses(host) if not each.startswith("10.5.")]

    def routes(self, selector="proto 107"):
        shown = (
            self.on("a", "ip", v, "route", "show", "table", "all", *selector.split()) for v in ("-4", "-6")
        )
        return sorted(line.strip() for _, text in shown for line in text.splitlines())

    def assert_nothing_held(self):
        self.assertEqual(([], []), (self.held(), self.routes()))

    def watching(self, *arguments):
        """A watcher that has looked once: only then does it announce."""
        listener = self.background("b", sys.executable, "-S", "-c", LISTENER, V4)
        self.assertEqual("listening\n", listener.stdout.readline())
        watch = self.background("a", self.binary, "vip", "watch", *arguments)
        self.assertEqual(self.mac("a"), listener.stdout.readline().strip())
        return watch


class AddressesAndRoutesTest(TwoLinksCase):
    def test_all_are_added_and_each_kind_of_removal_leaves_none(self):
        for removal in (["vip", "demote", *ALL], ["vip", "stop", *ALL], ["remove", *LEFTOVERS]):
            self.succeed("a", "check", *ALL)
            self.assertEqual((91, ""), self.vip("a", "status", *ALL))
            for _ in range(2):
                self.succeed("a", "promote", *ALL)
            self.assertEqual(HELD, self.held())
            self.assertIn("10.7.0.100", self.on("a", "ip", "address", "show", "label", "back:web")[1])
            self.assertEqual(
                [
                    "10.6.0.0/24 dev lan scope link",
                    f"203.0.113.0/24 via 10.9.0.254 dev lan table 1000 src {V4} metric 50",
                    "default via 10.6.0.1 dev lan",
                    f"fd77::/64 via fd00::fe dev lan src {V6} metric 1024 pref medium",
                ],
                self.routes(),
            )
            self.assertEqual((90, ""), self.vip("a", "monitor", *ALL))
            for _ in range(2):
                self.assertEqual((0, ""), self.on("a", self.binary, *removal))
            self.assert_nothing_held()

    def test_a_bad_word_does_not_keep_the_others_from_being_removed(self):
        for removal, code in (
            (["remove", "vip:fe80::9", *LEFTOVERS, "vip:127.0.0.1/8"], 0),
            (["remove", "vip:x", "route:10.6.0.0/33", "10.9.0.1", *LEFTOVERS], 2),
            (["vip", "demote", "address fe80::9 dev lan", *ALL], 0),
            (["vip", "stop", "address x", "route 10.6.0.0/33", *ALL], 2),
        ):
            self.succeed("a", "promote", *ALL)
            result = self.on("a", self.binary, *removal)
            self.assert_nothing_held()
            self.assertEqual(code, result[0], result)

    def test_an_address_that_koi_cannot_add_counts_as_removed_and_stays(self):
        self.ip("a", "address add fe80::9/64 dev lan nodad")
        for own in ("fe80::9", "127.0.0.1"):
            self.assertEqual((0, ""), self.on("a", self.binary, "remove", f"vip:{own}"))
            self.succeed("a", "demote", own)
            self.assertIn(f" {own}/", self.on("a", "ip", "address")[1])

    def test_a_part_is_too_little_for_a_master_and_too_much_for_a_standby(self):
        self.succeed("a", "promote", *ALL)
        complete = self.routes()
        for deletion, reason in (
            ("address del 10.7.0.100/24 dev back", "10.7.0.100/24: the address was removed from back"),
            (f"address del {V4}/24 dev lan", f"{V4}: the address was removed from lan"),
            (f"address del {V6}/64 dev lan", f"{V6}: the address was removed from lan"),
            ("route del default", f"{ROUTES[1]}: the route was removed"),
            ("route del fd77::/64", f"{ROUTES[3]}: the route was removed"),
        ):
            watch = self.watching(*ALL)
            self.ip("a", deletion)
            self.assertEqual((1, reason + "\n"), (watch.wait(PATIENCE), watch.stdout.read()))
            self.assertEqual((91, ""), self.vip("a", "monitor", *ALL))
            self.assertEqual((90, ""), self.vip("a", "status", *ALL))
            self.succeed("a", "promote", *ALL)
            self.assertEqual((HELD, complete), (self.held(), self.routes()))
        self.succeed("a", "demote", *ADDRESSES)
        self.assertEqual((90, ""), self.vip("a", "status", *ALL), "a route alone")

    def test_one_duplicate_on_any_link_keeps_all_off(self):
        for address, link in ((f"{V4}/24", "lan"), (f"{V6}/64", "lan"), ("10.7.0.100/24", "back")):
            self.succeed("b", "promote", address, link)
            mac = self.ip("b", f"link show {link}")[0]["address"]
            refused = self.on("a", "env", "KOI_VIP_PROBE_MS=1000", self.binary, "vip", "promote", *ALL)
            self.assert_says(refused, 1, f"already in use on {link} by the host with MAC address {mac}")
            self.assertTrue(refused[1].startswith(address.split("/")[0]), refused[1])
            self.assert_nothing_held()
            self.succeed("b", "demote", address)

    def test_each_address_is_announced_on_its_link(self):
        for address, link in ((V4, "lan"), (V6, "lan"), ("10.7.0.100", "back")):
            self.ip("b", f"neighbour add {address} lladdr 02:00:00:00:00:01 dev {link} nud stale")
        self.succeed("a", "promote", *ALL)
        for address, link in ((V4, "lan"), (V6, "lan"), ("10.7.0.100", "back")):
            mac = self.ip("a", f"link show {link}")[0]["address"]
            deadline = time.monotonic() + PATIENCE
            while self.ip("b", f"neighbour show {address}")[0]["lladdr"] != mac:
                self.assertLess(time.monotonic(), deadline, address)

    def test_the_most_addresses_share_one_probe_time_and_spare_the_others_of_their_subnet(self):
        many = [f"address 10.7.0.{n}/24 dev back" for n in range(1, 97)]
        many += [f"address fd00::1:{n}" for n in range(32)]
        setting = "/proc/sys/net/ipv4/conf/back/promote_secondaries"
        self.on("a", "sh", "-c", "echo 0 | tee /proc/sys/net/ipv4/conf/*/promote_secondaries")
        # One after the other, the probes would take twice the test's patience.
        promote = ["env", "KOI_VIP_PROBE_MS=1000", self.binary, "vip", "promote", *many]
        self.assertEqual((0, ""), self.on("a", *promote))
        self.assertEqual(128, len(self.held()))
        self.ip("a", "address add 10.7.0.200/24 dev back")
        self.succeed("a", "demote", *many)
        self.assertEqual(["10.7.0.200/24"], self.held())
        self.assertEqual((0, "1"), self.on("a", "cat", setting))

    def test_a_failure_half_way_leaves_nothing(self):
        self.ip("a", "route add unreachable fd00::77")
        refused = "route fd78::/64 via fd00::77"
        self.assert_says(self.vip("a", "promote", *ALL, refused), 1, f"{refused}: cannot add the route")
        self.assert_nothing_held()
        self.on("a", "sh", "-c", "echo 1 >/proc/sys/net/ipv6/conf/back/disable_ipv6")
        self.assert_says(
            self.vip("a", "promote", *ADDRESSES, "address fd05::1/64 dev back"), 1, "IPv6 is off"
        )
        self.assert_nothing_held()

    def assert_refused(self, routes, reason):
        for verb, code in (("check", 1), ("status", 93), ("promote", 1)):
            self.assert_says(self.vip("a", verb, *ADDRESSES, *routes), code, reason)

    def assert_accepted(self, routes):
        for verb in ("check", "promote", "demote"):
            self.succeed("a", verb, *ADDRESSES, *routes)

    def test_a_gateway_in_another_table_needs_a_rule_that_leads_there(self):
        self.ip("a", "route add default via 10.9.0.254")
        for family, subnet, other, gateway in (
            ("-4", "10.2.0.0/24", "10.6.0.0/24", "10.2.0.254"),
            ("-6", "fd02::/64", "fd06::/64", "fd02::fe"),
        ):
            route, on_link = f"route {other} via {gateway}", f"{subnet} dev lan table 7"
            for selector in (f"from {subnet}", f"to {other}", "fwmark 1", "iif back", "oif back"):
                self.ip("a", f"{family} rule add {selector} table 7")
            for routes in ([f"route {on_link}", route], [route]):
                if routes == [route]:
                    self.ip("a", f"route add {on_link}")
                self.assert_refused(routes, "only in table 7")
                self.assert_accepted([*routes[:-1], f"{route} table 7"])
                for rule in (f"priority 9 to {subnet}", "priority 9 not fwmark 2", "priority 40000"):
                    self.ip("a", f"{family} rule add {rule} table 7")
                    self.assert_accepted(routes)
                    self.ip("a", f"{family} rule del {rule} table 7")

    def test_a_gateway_is_neither_a_broadcast_nor_a_local_ipv6_address(self):
        self.ip("a", "address add fe80::9/64 dev lan nodad")
        self.ip("a", "address add fe80::8/64 dev back nodad")
        self.ip("a", "address add 10.3.0.254/31 dev back")
        for gateway in ("10.9.0.255", "10.7.0.255"):
            self.assert_refused([f"route 10.6.0.0/24 via {gateway}"], "a broadcast address")
        for gateway in ("fd00::1", V6, "fe80::9 dev lan"):
            self.assert_refused([f"route fd06::/64 via {gateway}"], "an address of this node")
        self.assert_accepted(["route fd06::/64 via fe80::9 dev back", "route 10.6.0.0/24 via 10.9.0.1"])
        self.assert_accepted(["route 10.6.0.0/24 via 10.3.0.255"])

    def test_a_route_of_the_node_is_neither_replaced_nor_removed(self):
        for own, wanted in (("default via 10.9.0.254", "0.0.0.0/0"), ("default via fd00::fe", "::/0")):
            self.ip("a", f"route add {own}")
            before = self.routes("proto boot")
            route = f"{wanted} {own.removeprefix('default ')}"
            for verb, code in (("check", 1), ("promote", 1), ("status", 93)):
                self.assert_says(self.vip("a", verb, *ADDRESSES, f"route {route}"), code, "koi did not add")
            self.succeed("a", "promote", *ADDRESSES, f"route {route} metric 5")
            self.assertEqual((0, ""), self.on("a", self.binary, "remove", f"route:{route}"))
            self.assertEqual(1, len(self.routes()), "another metric is another route")
            self.succeed("a", "demote", *ADDRESSES, f"route {route} metric 5")
            self.assert_nothing_held()
            self.assertEqual(before, self.routes("proto boot"))

    def test_a_route_that_was_appended_to_kois_stays(self):
        for route, verb, code in (
            ("default via 10.9.0.253", "demote", 0),
            ("fd77::/64 via fd00::fd", "demote", 0),
            ("fd77::/64 via fd00::fd", "promote", 1),
        ):
            self.succeed("a", "promote", *ALL)
            self.ip("a", f"route append {route}")
            self.assertEqual(code, self.vip("a", verb, *ALL)[0])
            self.assert_nothing_held()
            self.assertEqual([route], [each.split(" dev ")[0] for each in self.routes("proto boot")])
            self.ip("a", f"route del {route}")

    def test_a_route_that_was_put_before_kois_is_a_problem_while_it_is_there(self):
        self.succeed("a", "promote", *ALL)
        self.ip("a", "route append default via 10.9.0.252")
        self.ip("a", "route prepend default via 10.9.0.253")
        self.assert_says(
            self.vip("a", "monitor", *ALL),
            90,
            f"KOI_PROBLEM [VIP_ROUTE_OVERRIDDEN] The {ROUTES[1]} is overridden",
        )
        self.ip("a", "route del default via 10.9.0.253")
        self.assertEqual((90, ""), self.vip("a", "monitor", *ALL))

    def test_a_node_with_very_many_routes_still_keeps_its_own(self):
        add = 'seq 0 10100 | awk \'{print "route add 11." int($1/256) "." $1%256 ".0/24 dev lan"}\' | ip -b -'
        self.assertEqual((0, ""), self.on("a", "sh", "-c", add))
        self.assert_says(self.vip("a", "promote", *ALL, "route 11.39.0.0/24"), 1, "has another route")
        self.assert_nothing_held()
        self.succeed("a", "promote", *ALL)
        self.assertEqual((90, ""), self.vip("a", "monitor", *ALL))
        self.succeed("a", "demote", *ALL)
        self.assert_nothing_held()
        self.assertEqual(10101, len(self.routes("proto boot")))

    def test_every_link_counts_also_that_of_a_route(self):
        for wanted in (ADDRESSES, [ADDRESSES[0], "route 198.51.100.0/24 via 10.5.0.254"]):
            self.network.heal()
            self.succeed("a", "promote", *wanted)
            watch = self.watching(*wanted)
            self.network.unplug("a", "back")
            self.assert_says((watch.wait(PATIENCE), watch.stdout.read()), 1, "the link of back is down")
            self.assert_says(self.vip("a", "monitor", *wanted), 1, "the link of back is down")
            self.succeed("a", "demote", *wanted)
            self.assert_says(self.vip("a", "status", *wanted), 93, "the link of back is down")
            self.assert_nothing_held()

    def test_bad_input_is_explained_and_changes_nothing(self):
        for argument, code, reason in (
            ("address", 2, "expected 'address ...'"),
            ("address 10.9.0.101 dev", 2, "expected 'dev INTERFACE'"),
            ("address 10.9.0.101 label 0123456789abcdef", 2, "1 to 15 characters"),
            ("address fd00::101 label lan:x", 2, "needs an IPv4 address"),
            ("address 10.9.0.1", 1, "the node's own address"),
            ("route 10.6.0.0", 2, "with its prefix length"),
            ("route 10.6.0.0/33", 2, "with its prefix length"),
            ("route 10.6.0.0/24 via fd00::1", 2, "'via' is unknown, or has a wrong value"),
            ("route 10.6.0.0/24 metric 4294967296", 2, "'metric' is unknown"),
            ("route 10.6.0.0/24 dev eth7", 1, "no interface 'eth7'"),
            ("route 10.6.0.0/24 via 10.4.0.1", 1, "is in the subnet of its gateway"),
            ("route 10.6.0.0/24 via 10.9.0.254 dev back", 1, "back is not in the subnet of its gateway"),
            ("route 10.6.0.0/24 src 10.9.0.77", 1, "src is neither"),
        ):
            for verb in ("check", "promote"):
                self.assert_says(self.vip("a", verb, *ADDRESSES, argument), code, reason)
        self.assert_says(self.on("a", self.binary, "remove", f"vip:{V4}", "10.9.0.1"), 2, "expected vip:")
        self.assert_nothing_held()


class LinkTest(TwoLinksCase):
    def link(self, verb, *arguments):
        return self.on("a", self.binary, "link", verb, *arguments)

    def test_an_interface_fails_without_carrier_when_it_is_down_and_when_it_is_missing(self):
        both = ("interface lan", "interface back")
        self.assertEqual((0, ""), self.link("status", *both))
        watch = self.background("a", self.binary, "link", "watch", *both)
        self.network.unplug("a", "back")
        self.assertEqual(
            (1, "interface back: it has no carrier\n"), (watch.wait(PATIENCE), watch.stdout.read())
        )
        self.assertEqual((1, "interface back: it has no carrier"), self.link("status", *both))
        self.network.disable("a", "back")
        self.assertEqual((1, "interface back: it is down"), self.link("status", *both))
        self.assertEqual((0, ""), self.link("check", *both))
        self.network.disconnect("a", "back")
        for verb in ("status", "check"):
            self.assert_says(self.link(verb, *both), 1, "interface back: there is no such interface")

    def test_a_gateway_must_answer_but_not_ping(self):
        drop = "meta l4proto icmp drop; icmpv6 type echo-request drop"
        table = f"table inet wall {{ chain in {{ type filter hook input priority 0; {drop}; }}; }}"
        self.assertEqual((0, ""), self.on("b", "nft", table))
        for gateway, silent in (("10.9.0.2", "10.9.0.3"), ("fd00::2", "fd00::3")):
            self.assertFalse(self.network.reaches("a", gateway))
            self.assertEqual((0, ""), self.link("status", f"gateway {gateway}"))
            self.assert_says(self.link("status", f"gateway {silent}"), 1, f"{silent}: it does not answer")
            self.assertEqual((0, ""), self.link("check", f"gateway {silent}"))
        self.network.unplug("b", "lan")
        for gateway in ("10.9.0.2", "fd00::2"):
            self.assert_says(self.link("status", f"gateway {gateway}"), 1, "does not answer")

    def test_a_gateway_outside_the_nodes_subnets_is_asked_on_the_named_interfaces(self):
        for gateway, more in (("10.7.0.1", "/24"), ("fe80::1", "/64 nodad"), ("fd07::1", "/64 nodad")):
            self.ip("b", f"address add {gateway}{more} dev back")
            self.assertEqual(
                (0, ""), self.link("status", "interface lan", "interface back", f"gateway {gateway}")
            )
            self.assert_says(self.link("check", f"gateway {gateway}"), 1, "name the interface")

    def test_a_virtual_ip_is_never_the_sender(self):
        self.ip("b", "address add 10.7.0.1/24 dev back")
        self.succeed("a", "promote", "10.7.0.100/24", "back")
        self.assertEqual((0, ""), self.link("status", "interface back", "gateway 10.7.0.1"))
        self.assertEqual([], self.ip("b", "neighbour show 10.7.0.100"))

    def test_what_cannot_be_checked_is_explained(self):
        self.assert_says(self.link("check", "gateway 10.9.0.1"), 1, "the node's own address")
        self.assert_says(self.link("check", "interface lo", "gateway 10.4.0.1"), 1, "lo has neither ARP")
        self.assert_says(self.link("check", "gateway router"), 2, "expected 'interface NAME'")
        self.assert_says(self.link("start", "interface lan"), 2, "unknown action 'start'")
        plain = native.compiled(sanitized=False)
        self.assert_says(self.on("a", *NOBODY, plain, "link", "status", "gateway 10.9.0.2"), 1, "CAP_NET_RAW")


if __name__ == "__main__":
    unittest.main()
