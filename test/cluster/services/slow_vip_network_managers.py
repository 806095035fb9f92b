"""A master keeps its virtual IPs while NetworkManager or systemd-networkd configures their interface.

The real programs run under systemd, in a container that shares the node's network namespace.
"""

import subprocess
import tempfile
import unittest
from pathlib import Path

from harness import debian
from harness.case import ClusterCase
from harness.container import Container, cgroup_mount
from harness.machines import now
from harness.vip_site import V4, V6, add_vips, ip

OWN = {"10.8.0.1", "fd08::1"}
PLACED, ROUTE = "10.8.0.101", "10.6.0.0/24"
PLACED_SERVICE = f'type vip\naddress {PLACED}/24\ninterface front\nroute "{ROUTE} via 10.8.0.2"\n'
VIPS = {V4, V6, PLACED}

# Clients renew every five seconds.
DHCP_SERVER = """dnsmasq --no-daemon --conf-file=/dev/null --port=0 --interface=front --leasefile-ro --no-ping
    --dhcp-authoritative --dhcp-range=10.8.0.1,10.8.0.1,2m --dhcp-option=option:T1,5"""

# As on a real machine, they may change the settings of their own network.
WRITABLE_SETTINGS = "mount --bind /proc/sys/net /proc/sys/net && mount -o remount,bind,rw /proc/sys/net"


class ManagerTests:
    names = ("a",)
    cluster = "quorum 1"
    rest = "time {\n  profile relaxed\n}\n"

    @classmethod
    def build(cls):
        debian.require("debootstrap")
        if cgroup_mount() is None:
            raise unittest.SkipTest("no cgroup v2")
        super().build()
        add_vips(cls.site)
        ip(cls.site, "a", "address flush dev front scope global")
        service = cls.site["a"].folder / "etc/services/2-placed"
        service.mkdir()
        (service / "service.conf").write_text(PLACED_SERVICE)
        root = debian.network_manager_root()
        folder = Path(cls.enterClassContext(tempfile.TemporaryDirectory(prefix="koi-manager-")))
        cls.dhcp_log = folder / "dhcp.log"
        on_client = "ip", "netns", "exec", cls.site.network.machine("client"), "chroot", root
        with cls.dhcp_log.open("w") as log:
            server = cls.enterClassContext(subprocess.Popen([*on_client, *DHCP_SERVER.split()], stderr=log))
        cls.addClassCleanup(server.kill)
        cls.host = Container("a", root, folder, cls.site.network.machine("a"))
        cls.addClassCleanup(cls.host.cut_power)
        cls.host.boot()
        cls.host.run(f"{WRITABLE_SETTINGS} && {cls.START}")

    def addresses(self):
        found = ip(self.site, "a", "address show front")[0]["addr_info"]
        return {each["local"] for each in found if each["scope"] == "global" and not each.get("tentative")}

    def manage(self, command):
        """Returns when the manager has finished."""
        self.host.run(f"systemctl reset-failed && {command}")
        self.eventually(lambda: self.host.attempt(self.IS_CONFIGURED).returncode == 0, "it is configured")
        self.eventually(lambda: self.addresses() >= OWN, "the node has its own addresses")

    def begin(self, dhcp):
        self.manage(self.configuration(dhcp))
        self.site.start()
        self.await_service()

    def await_service(self):
        def serves():
            return self.addresses() == OWN | VIPS and ip(self.site, "a", f"route show {ROUTE}")

        self.eventually(serves, "the node has all addresses and the route")
        for address in VIPS:
            self.eventually(lambda a=address: self.site.network.reaches("client", a), f"{address} answers")

    def assert_undisturbed(self, since):
        self.await_service()
        self.assertEqual([], self.site.log.moves(since), "the group's other service was interrupted")
        self.assertEqual("10.8.0.1", ip(self.site, "a", "route get 10.8.0.50")[0]["prefsrc"])

    def assert_all_commands_are_survived(self):
        for command in self.COMMANDS:
            with self.subTest(command):
                since = now()
                self.manage(command)
                self.assert_undisturbed(since)

    def test_with_a_static_address(self):
        self.begin(dhcp=False)
        self.assert_all_commands_are_survived()

    def test_with_dhcp(self):
        self.begin(dhcp=True)
        since, leases = now(), self.dhcp_log.read_text().count("DHCPACK")
        self.eventually(lambda: self.dhcp_log.read_text().count("DHCPACK") > leases + 1, "it renews twice")
        self.assert_undisturbed(since)
        self.assert_all_commands_are_survived()

    def test_the_manager_does_not_restore_the_addresses_of_a_former_master(self):
        self.begin(dhcp=False)
        self.manage(self.COMMANDS[0])
        self.await_service()
        self.site["a"].process.terminate()
        self.assertEqual(0, self.site["a"].exit_code())
        for command in reversed(self.COMMANDS):
            self.manage(command)
            self.assertEqual(OWN, self.addresses(), command)


class NetworkManagerTest(ManagerTests, ClusterCase):
    START = """printf '[main]\\nno-auto-default=*\\n[keyfile]\\nunmanaged-devices=interface-name:lan\\n' \
        >/etc/NetworkManager/conf.d/test.conf && systemctl start NetworkManager &&
        nmcli connection add type ethernet con-name front ifname front ipv6.method manual ip6 fd08::1/64"""
    IS_CONFIGURED = "nmcli -g GENERAL.STATE device show front | grep -qxF '100 (connected)'"
    COMMANDS = (
        "systemctl restart NetworkManager",
        "systemctl reload NetworkManager",
        "nmcli connection reload",
        "nmcli device reapply front",
        "nmcli device modify front +ipv4.routes 10.5.0.0/24",
        "nmcli connection up front",
    )

    @staticmethod
    def configuration(dhcp):
        method = "auto ipv4.addresses ''" if dhcp else "manual ipv4.addresses 10.8.0.1/24"
        return f"nmcli connection modify front ipv4.method {method} && nmcli connection up front"


class NetworkdTest(ManagerTests, ClusterCase):
    FILE = "/etc/systemd/network/front.network"
    START = "systemctl start systemd-networkd"
    IS_CONFIGURED = "networkctl list front | grep -qw configured"
    COMMANDS = (
        "systemctl restart systemd-networkd",
        f"touch {FILE} && networkctl reload",
        "networkctl reconfigure front",
        "networkctl renew front",
        "systemctl stop systemd-networkd && sleep 1 && systemctl start systemd-networkd",
    )

    @classmethod
    def configuration(cls, dhcp):
        address = "DHCP=ipv4" if dhcp else "Address=10.8.0.1/24"
        text = f"[Match]\nName=front\n[Network]\n{address}\nAddress=fd08::1/64\nIPv6AcceptRA=no"
        return f"echo '{text}' >{cls.FILE} && networkctl reload"
