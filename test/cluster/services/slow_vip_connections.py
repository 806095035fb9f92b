"""Clients that wait at a virtual IP get a reset when another node takes it, in each kind of cluster."""

import os
import signal
import unittest

from harness import etcd_site, versions
from harness.case import LONG_LEASE, PATIENCE, ClusterCase, configuration
from harness.machines import AT_REST
from harness.tcp_clients import Connections, abort
from harness.vip_site import V4, V6, add_vips, holders, ip

LEASE = LONG_LEASE.replace("lease_hard 6s", "lease_hard 5s").replace("guard_budget 4s", "guard_budget 2s")
# The manual promises 2 s; the rest is for a busy machine.
LISTED_SECONDS = 3


class ConnectionsCase(ClusterCase):
    cluster = 'electors "a, b, c"'
    rest = LEASE
    local_addresses = (V4, V6)

    @classmethod
    def build(cls):
        super().build()
        add_vips(cls.site, cls.local_addresses)

    def setUp(self):
        self.connections = Connections(self.site.network)
        self.addCleanup(self.connections.close)

    def settle(self):
        """Some of these clusters are never OK, so this awaits only the addresses and the runners."""
        self.site.network.heal()
        self.site.start()

        def master():
            found = holders(self.site, V4)
            view = len(found) == 1 and found == holders(self.site, V6) and self.site[found[0]].status()
            ready = [node for node in view["nodes"] if node["state"] in AT_REST] if view else []
            return len(ready) == len(self.site.machines) and found[0]

        return self.eventually(master, "one node has the addresses, and all are ready", 3 * PATIENCE)

    def connect(self, master, count=20, seconds=LISTED_SECONDS):
        self.connections.close()
        for address in (V4, V6):
            self.connections.open(master, address, count)
        self.assertEqual(2 * count, self.connections.waiting(seconds))

    def power_off(self, name):
        self.site.network.mute(name, "front")
        self.site[name].kill()
        abort(self.connections.servers)
        for address in (V4, V6):
            ip(self.site, name, f"address flush dev front to {address}")

    def move(self, master, target=None):
        target = target or self.site.others(master)[-1].name
        self.eventually(lambda: self.site[master].koi("promote", target).returncode == 0, "the group moves")
        return target

    def assert_all_reset(self):
        self.assertEqual(0, self.connections.waiting(3 * PATIENCE))

    def check_power_cut(self, count=20):
        master = self.settle()
        self.connect(master, count)
        self.power_off(master)
        self.assert_all_reset()


class StoreTest(ConnectionsCase):
    local_addresses = ()

    def setUp(self):
        super().setUp()
        if not self.site.running():
            self.site.start()
            self.eventually(lambda: self.site.settled(late=True), "all are well", 3 * PATIENCE)
            self.apply("")

    def test_a_planned_move_also_ends_the_youngest_connections_and_those_of_the_nodes(self):
        master = self.settle()
        self.connect(master, seconds=0)
        for node in self.names:
            for address in (V4, V6):
                self.connections.open(master, address, client=node)
        self.move(master)
        self.assert_all_reset()

    def test_an_address_that_returns_to_its_node_keeps_its_connections(self):
        master = self.settle()
        self.connect(master)
        ip(self.site, master, f"address flush dev front to {V4}")
        self.assertEqual(master, self.settle())
        self.assertEqual(40, self.connections.waiting(1))
        self.assertTrue(self.connections.all_work())

    def apply(self, keys):
        file = self.site.folder / "cluster.conf"
        file.write_text(
            f"service four {{ template vip  address {V4}/24  {keys} }}\n"
            f"service six {{ template vip  address {V6}/64 }}\n"
        )
        self.obeyed(self.site["a"], "apply", str(file), "--yes", "--settle", "200ms")

    def test_it_can_be_turned_off_without_a_move(self):
        master = self.settle()
        self.connect(master)
        self.addCleanup(self.apply, "")
        self.apply("reset_connections false")
        self.assertEqual([master], holders(self.site, V4))
        self.assertTrue(self.connections.all_work())
        self.move(master)
        self.eventually(lambda: self.connections.waiting() <= 20, "the clients of the other address know")
        self.assertEqual(20, self.connections.waiting(1))

    def test_the_loss_of_the_listing_process_and_then_of_the_machine(self):
        master = self.site[self.settle()]
        (pid,) = master.helpers("connections")
        self.assertEqual(os.SCHED_OTHER, os.sched_getscheduler(pid))
        os.kill(pid, signal.SIGKILL)
        self.eventually(lambda: "koi-guard connections was lost" in master.said(), "the daemon notices")
        self.check_power_cut(4000)
        self.assertFalse([each.name for each in self.site.machines.values() if "10.8.0.4" in each.said()])


class PollingRunnersTest(ConnectionsCase):
    """The runners b and c know only the address of the elector."""

    @classmethod
    def store(cls):
        return ""

    @classmethod
    def build(cls):
        super().build()
        rest = LEASE + cls.store()
        cls.site["a"].configure(configuration("10.9.0.1", "runner false", 'electors "a"', rest))
        for machine in cls.site.others("a"):
            machine.configure(configuration("10.9.0.1", "runner true\nelector false", 'electors "a"', rest))

    def test_a_power_cut(self):
        self.check_power_cut(500)


@unittest.skipIf(etcd_site.lacking(), etcd_site.lacking())
class EtcdTest(PollingRunnersTest):
    @classmethod
    def store(cls):
        etcd = etcd_site.EtcdSite(network=cls.site.network)
        cls.addClassCleanup(etcd.remove)
        etcd.start()
        return etcd.section()


class GatewayPairTest(ConnectionsCase):
    names = ("a", "b")
    cluster = "tiebreak gateway 10.8.0.3"

    def test_a_power_cut(self):
        self.check_power_cut()


class ManualPairTest(ConnectionsCase):
    names = ("a", "b")
    cluster = 'electors "a, b"\ntiebreak manual'

    def test_a_master_that_reboots_gets_its_list_from_the_other_node(self):
        master = self.settle()
        self.connect(master)
        self.power_off(master)
        self.site.network.heal()
        self.site.network.unplug(self.site.others(master)[0].name, "front")
        self.assertEqual(40, self.connections.waiting(2))
        self.site.start()
        self.assert_all_reset()
        self.assertEqual([master], holders(self.site, V4))


class OlderReleaseTest(ConnectionsCase):
    """Only a runs the last release."""

    names = ()

    @classmethod
    def build(cls):
        versions.add_machines(cls.site, versions.VersionedMachine)
        cls.site["a"].daemon_root = versions.release(4)
        for machine in cls.site.machines.values():
            machine.configure(configuration("10.9.0.1, 10.9.0.2, 10.9.0.3", rest=LEASE))
        add_vips(cls.site)

    def test_it_holds_the_addresses_as_before_and_the_others_reset(self):
        self.move(self.settle(), "a")
        self.assertEqual("a", self.settle())
        self.assertNotIn("differ", str(self.site["b"].status()["problems"]))
        self.move("a", "b")
        self.connect(self.settle())
        self.move("b", "c")
        self.assert_all_reset()


if __name__ == "__main__":
    unittest.main()
