"""`koi-guard connections` with real kernels. The test is the daemon, and passes the list from old to new."""

import select
import socket
import struct
import subprocess
import time
import unittest

from harness import native
from harness.case import lacking
from harness.network import Network, run
from harness.tcp_clients import PORT, Connections, inside
from harness.vip_site import V4, V6

PATIENCE = 20
FIREWALL = f"""table inet firewall {{
  chain input {{
    type filter hook input priority 0; policy drop
    meta l4proto ipv6-icmp accept
    ct state invalid drop
    ct state established accept
    tcp dport {PORT} accept
  }}
}}
"""


def send(process, kind, body=b""):
    process.stdin.write(struct.pack(">c3xIQ", kind, len(body), 1) + body)


def read(process, size):
    data, poll = b"", select.poll()
    poll.register(process.stdout, select.POLLIN)
    while len(data) < size:
        assert poll.poll(1000 * PATIENCE), "koi-guard is silent"
        more = process.stdout.read(size - len(data))
        assert more, "koi-guard has ended"
        data += more
    return data


def receive(process):
    kind, size, _ = struct.unpack(">c3xIQ", read(process, 16))
    return kind, read(process, size)


def entries(page):
    while page:
        size = 5 + 2 * page[0]
        yield page[:size]
        page = page[size:]


@unittest.skipIf(lacking(), lacking())
class ConnectionsTest(unittest.TestCase):
    def setUp(self):
        self.guard = native.compiled(sanitized=True)
        self.network = Network()
        self.addCleanup(self.network.remove)
        for number, host in enumerate(("old", "new", "client"), 1):
            self.network.connect(host, "front", f"10.8.0.{number}/24")
            self.on(host, f"ip address add fd08::{number}/64 dev front nodad")
        self.connections = Connections(self.network)
        self.addCleanup(self.connections.close)
        self.vip("old", "promote")

    def on(self, host, line, given=None):
        return run("ip", "netns", "exec", self.network.machine(host), *line.split(), given=given)

    def vip(self, host, verb):
        for address in (V4, V6):
            self.on(host, f"{self.guard} vip {verb} {address}")

    def start(self, host, kind=b"T", addresses=(V4, V6)):
        command = ["ip", "netns", "exec", self.network.machine(host), self.guard, "connections", "/"]
        process = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, bufsize=0)
        self.addCleanup(lambda: self.assertEqual(0, process.returncode))
        self.addCleanup(process.communicate, timeout=PATIENCE)
        send(process, kind, "".join(each + "\0" for each in addresses).encode())
        return process

    def listed(self, count=None, kind=b"T"):
        process, found = self.start("old", kind), []
        self.said = set()
        while len(found) < (count or len(self.connections.clients)):
            answer, body = receive(process)
            self.said.add(answer)
            found += entries(body[1:])
        return found

    def reset(self, found, host="new", **options):
        process = self.start(host, **options)
        for first in range(0, len(found), 100):
            send(process, b"R", b"".join(found[first : first + 100]))
        return process

    def open_all_kinds(self, count=10, **options):
        self.connections.open("old", V4, count, **options)
        self.connections.open("old", V4, count, dual_stack=True, **options)
        self.connections.open("old", V6, count, **options)

    def fail_over(self):
        found = self.listed()
        self.network.unplug("old", "front")
        self.vip("new", "promote")
        self.assertEqual(len(self.connections.clients), self.connections.waiting())
        return found

    def capture(self):
        with inside(self.network, "client"):
            raw = self.enterContext(socket.socket(socket.AF_INET, socket.SOCK_RAW, socket.IPPROTO_TCP))
        raw.settimeout(1)
        return raw

    def test_clients_of_both_families_get_a_reset_also_on_the_new_master_or_half_closed(self):
        self.open_all_kinds()
        remote = list(self.connections.clients)
        self.open_all_kinds(client="new")
        self.connections.clients[0].shutdown(socket.SHUT_WR)
        self.reset(self.fail_over())
        self.assertEqual(0, self.connections.waiting(PATIENCE))
        for each in self.connections.clients:
            aborted = () if each in remote else (ConnectionAbortedError,)
            self.assertRaises((ConnectionResetError, *aborted), each.recv, 1)

    def test_a_limit_on_challenge_acks_is_no_obstacle_and_the_rate_is_bounded(self):
        self.on("client", "sysctl net.ipv4.tcp_challenge_ack_limit=1")
        self.open_all_kinds(1000)
        found = self.fail_over()
        began = time.monotonic()
        self.reset(found)
        self.assertEqual(0, self.connections.waiting(PATIENCE))
        self.assertGreater(time.monotonic() - began, 0.29)

    def test_a_list_ends_at_20000_and_says_so(self):
        for _ in range(11):
            self.connections.open("old", V4, 950)
            self.connections.open("old", V6, 950)
            # One process may not have so many files.
            sockets = self.connections.clients + self.connections.servers
            files = [each.fileno() for each in sockets]
            self.enterContext(subprocess.Popen(["cat"], stdin=subprocess.PIPE, pass_fds=files))
            self.connections.close()
        self.assertEqual(20000, len(self.listed(20000)))
        self.assertIn(b"O", self.said)

    def test_firewalls_on_both_sides_let_the_reset_pass_and_then_a_connection_from_the_same_port(self):
        for host in ("new", "client"):
            self.on(host, "nft -f -", FIREWALL)
        self.open_all_kinds()
        source = self.connections.clients[0].getsockname()
        self.reset(self.fail_over())
        self.assertEqual(0, self.connections.waiting(PATIENCE))
        self.capture().recv(100)  # a later round has begun
        self.connections.close()
        self.connections.open("new", V4, source=source)
        self.assertEqual(1, self.connections.waiting(1.5))
        self.assertTrue(self.connections.all_work())

    def test_a_client_behind_nat_as_in_a_container(self):
        self.network.connect("client", "inner", "10.7.0.1/24")
        self.network.connect("app", "inner", "10.7.0.2/24")
        self.on("app", "ip route add default via 10.7.0.1")
        self.on("client", "sysctl net.ipv4.ip_forward=1")
        nat = "table ip nat { chain out { type nat hook postrouting priority 100; masquerade; }; }\n"
        self.on("client", "nft -f -", nat)
        self.connections.open("old", V4, 100, client="app")
        self.reset(self.fail_over())
        self.assertEqual(0, self.connections.waiting(PATIENCE))

    def test_a_later_round_reaches_a_client_that_missed_the_announcement_and_the_first_rounds(self):
        self.open_all_kinds()
        self.network.deafen("client", "front")
        self.reset(self.fail_over())
        self.assertEqual(30, self.connections.waiting(0.7))
        self.vip("old", "demote")
        self.network.heal()
        self.vip("new", "promote")  # which announces again
        self.assertEqual(0, self.connections.waiting(PATIENCE))

    def test_a_client_that_is_gone_does_not_hold_up_the_others(self):
        self.connections.open("old", V4, 10)
        addresses = socket.inet_aton(V4) + socket.inet_aton("10.8.0.1")
        gone = [struct.pack(">BHH", 4, PORT, port) + addresses for port in range(1, 1000)]
        self.reset(gone + self.fail_over())
        self.assertEqual(0, self.connections.waiting(PATIENCE))

    def test_connections_that_the_node_still_has_get_no_packet(self):
        self.open_all_kinds()
        found = self.listed()
        self.vip("old", "demote")
        self.vip("old", "promote")
        capture = self.capture()
        self.reset(found, "old")
        self.assertRaises(TimeoutError, capture.recv, 100)
        self.assertTrue(self.connections.all_work())

    def test_what_the_server_closed_while_the_address_was_away_ends_when_it_returns(self):
        self.open_all_kinds()
        found = self.listed()
        self.vip("old", "demote")
        while self.connections.servers:
            self.connections.servers.pop().close()
        self.assertEqual(30, self.connections.waiting(14))  # the kernel's next attempt is 12 s later
        self.vip("old", "promote")
        self.reset(found, "old")
        for each in self.connections.clients:
            self.assertEqual(b"", each.recv(1))

    def test_nothing_is_sent_from_an_address_that_the_node_does_not_hold(self):
        self.on("new", "sysctl net.ipv4.ip_nonlocal_bind=1 net.ipv6.ip_nonlocal_bind=1")
        self.open_all_kinds()
        capture = self.capture()
        self.reset(self.listed())
        self.assertRaises(TimeoutError, capture.recv, 100)
        self.assertTrue(self.connections.all_work())

    def test_the_address_of_another_group_and_a_damaged_entry_are_ignored(self):
        self.connections.open("old", V4)
        self.reset([*self.fail_over(), b"\x10short"], addresses=[V6])
        self.assertEqual(1, self.connections.waiting(1))

    def test_the_final_list_has_what_the_server_closed_too_late_and_ends_local_clients(self):
        self.open_all_kinds()
        for address in (V4, V6):
            self.connections.open("old", address, client="old", source=(address, 0))
        self.vip("old", "demote")
        self.network.unplug("old", "front")
        for _ in range(30):
            self.connections.servers.pop(0).close()
        self.vip("new", "promote")
        self.reset(self.listed(30, b"F"))
        self.assertEqual(0, self.connections.waiting(PATIENCE))

    def test_an_outgoing_firewall_rule_is_reported(self):
        self.connections.open("old", V4)
        rule = "table inet out { chain out { type filter hook output priority 0; ct state invalid drop; }; }"
        self.on("new", "nft -f -", rule + "\n")
        kind, text = receive(self.reset(self.fail_over()))
        self.assertEqual(b"W", kind)
        self.assertIn(b"outgoing firewall rule", text)


if __name__ == "__main__":
    unittest.main()
