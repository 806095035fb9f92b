"""QEMU stops and continues the master's machine: `bin/test --vm`.

The guest is node a. Node b and the witness w, which leads, run in namespaces.
"""

import contextlib
import socket
import sys
import time
import unittest

from harness import debian, guests, machines
from harness.case import configuration
from harness.debian import eventually
from harness.tcp_clients import PORT, inside

SLOW = True

VIP = "192.0.2.100"
RENEW_INTERVAL, LEASE_SOFT, WATCHDOG_TIMEOUT = 1, 10, 10
# What a step may take on an emulated processor.
SLACK = 4

# The electors wait for about 22 s.
TIME = f"""\
time {{
  heartbeat_interval 1s
  election_timeout 5s
  renew_interval {RENEW_INTERVAL}s
  lease_soft {LEASE_SOFT}s
  lease_hard 16s
  guard_budget 6s
}}
"""

# It answers each line with its machine's CLOCK_BOOTTIME.
SERVER = f"""\
use IO::Socket::INET;
$SIG{{PIPE}} = "IGNORE";
my $server = IO::Socket::INET->new(LocalPort => {PORT}, Listen => 5, ReuseAddr => 1) or die $!;
while (1) {{
    my $client = $server->accept or next;
    while (<$client>) {{
        open my $uptime, "<", "/proc/uptime";
        print $client scalar <$uptime>;
    }}
}}
"""

# The package's unit would start a second JVM first.
# On one emulated processor, a real-time JVM can starve the scripts.
START = """systemd-run --unit node -p Delegate=pids -p StandardOutput=file:/dev/ttyS0 \
    -E KOI_PRIORITY=normal /usr/sbin/koinode -C --log console"""

FILES = {
    "server.pl": SERVER,
    "services/1-server/service.conf": 'type run\ncommand "/usr/bin/perl /etc/koi/server.pl"\nsuspend true\n',
    "services/2-vip/service.conf": f"type vip\naddress {VIP}\n",
}


def conf(node):
    return configuration("192.0.2.1, 192.0.2.2, 192.0.2.3", node, 'electors "a, b, w"', TIME)


def uptime(connection):
    connection.sendall(b"\n")
    if not (answer := connection.recv(100)):
        raise ConnectionResetError("the server has ended")
    return float(answer.split()[0])


class PauseTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        debian.require("perl")
        site = guests.Site(packages="iproute2", base=debian.bootable_root)
        cls.addClassCleanup(site.close)
        cls.network, cls.guest = site.network, site.add("a")
        cls.others = machines.Site("bw", site.network)
        cls.addClassCleanup(cls.others.remove)
        cls.guest.devices = "-device i6300esb -action watchdog=reset"
        cls.guest.power_on()
        for name, text in {**FILES, "koi.conf": conf("runner true")}.items():
            cls.guest.write(f"/etc/koi/{name}", text, "600")
            file = cls.others["b"].folder / "etc" / name
            file.parent.mkdir(exist_ok=True)
            file.write_text(text)
        cls.others["w"].configure(conf("runner false"))
        for number, name in enumerate("bw", 2):
            site.network.connect(name, guests.SWITCH, f"192.0.2.{number}/24")
        cls.others.start()
        cls.guest.run(START)
        cls.addClassCleanup(lambda: print(cls.guest.console(), file=sys.stderr))

    def setUp(self):
        self.network.heal()
        eventually(lambda: self.master()[0], "there is a master", 600)
        self.order_until(lambda: self.status().get("leader") == "w", "member", "transfer", "w")
        self.order_until(lambda: self.master()[0] == "a", "move", "default", "a")
        self.epoch = self.master()[1]
        self.guest.until(f"ss -Hltn | grep -q :{PORT}")

    def order_until(self, condition, *words):
        end = time.monotonic() + 600
        while not condition():
            said = self.others["w"].koi(*words).stdout
            self.assertLess(time.monotonic(), end, said)
            time.sleep(2)

    def status(self):
        return self.others["w"].status() or {}

    def master(self):
        promoted = (each for each in self.status().get("groups", []) if each["phase"] == "Promoted")
        return next(((each["master"], each["epoch"]) for each in promoted), (None, None))

    def connect(self, address):
        with inside(self.network, "w"):
            return self.enterContext(socket.create_connection((address, PORT), timeout=30))

    @contextlib.contextmanager
    def paused(self):
        self.guest.pause()
        try:
            yield
        finally:
            self.guest.resume()

    def was_suspended(self):
        return f"suspended, epoch {self.epoch}:" in self.guest.console()

    def seconds_beside_successor(self, hears_leader):
        """How long the replaced master still answers on its own address."""
        connection = self.connect(self.guest.address)
        uptime(connection)
        with self.paused():
            if not hears_leader:
                self.network.block_udp("a", guests.SWITCH)
            eventually(lambda: self.master()[0] == "b", "b is master")
        resumed, seconds = time.monotonic(), 0
        connection.settimeout(SLACK)
        with contextlib.suppress(ConnectionError, TimeoutError):
            while seconds < 3 * LEASE_SOFT:
                uptime(connection)
                seconds = time.monotonic() - resumed
                time.sleep(0.02)
        print(f"measured: the replaced master answered for {seconds:.2f} s", file=sys.stderr)
        self.guest.until(f"! ip address | grep -q {VIP}", 3 * SLACK)
        self.assertEqual("b", self.master()[0])
        return seconds

    def test_a_pause_within_the_electors_wait_keeps_the_master_and_its_connection(self):
        connection = self.connect(VIP)
        before = uptime(connection)
        with self.paused():
            time.sleep(LEASE_SOFT + 2)
        seen = uptime(connection) - before
        print(f"measured: the guest saw {seen:.2f} s of {LEASE_SOFT + 2} s", file=sys.stderr)
        self.assertLess(seen, SLACK)
        time.sleep(LEASE_SOFT + 2)  # without a renewal, both the lease and the electors' wait would end
        uptime(connection)
        self.assertEqual(("a", self.epoch), self.master())
        self.assertFalse(self.was_suspended())

    def test_a_replaced_master_runs_until_it_hears_the_leader(self):
        self.assertLess(self.seconds_beside_successor(hears_leader=True), SLACK)

    def test_a_replaced_master_that_hears_nobody_runs_for_the_rest_of_its_lease(self):
        seconds = self.seconds_beside_successor(hears_leader=False)
        self.assertAlmostEqual(LEASE_SOFT - RENEW_INTERVAL, seconds, delta=SLACK)
        self.assertTrue(self.was_suspended())

    def test_the_watchdog_is_paused_with_its_machine(self):
        """Nobody feeds the device. This test ends the guest, so its name must sort last."""
        self.guest.run(f"modprobe i6300esb heartbeat={WATCHDOG_TIMEOUT} nowayout=1; echo >/dev/watchdog")
        with self.paused():
            time.sleep(2 * WATCHDOG_TIMEOUT)
        resumed = time.monotonic()
        self.assertEqual("watchdog", self.guest.running().await_end())
        seconds = time.monotonic() - resumed
        print(f"measured: the watchdog fired {seconds:.2f} s after the pause", file=sys.stderr)
        self.assertAlmostEqual(WATCHDOG_TIMEOUT, seconds, delta=SLACK)
