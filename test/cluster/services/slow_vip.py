"""Services of type vip in a cluster, as a client sees them."""

import re
import time
import unittest

from harness.case import LONG_LEASE, ClusterCase
from harness.vip_site import PREFIXES, V4, V6, add_vips, holders, ip, mac


class VipTest(ClusterCase):
    rest = LONG_LEASE

    @classmethod
    def build(cls):
        super().build()
        add_vips(cls.site)

    def served(self, other_than=None):
        """Awaits that one node alone has both addresses, and that the client reaches it. Returns its name."""

        def holder():
            four, six = holders(self.site, V4), holders(self.site, V6)
            return four[0] if four == six and len(four) == 1 and four != [other_than] else None

        node = self.eventually(holder, f"a node other than {other_than} has both addresses")
        for address in (V4, V6):
            self.eventually(lambda a=address: self.site.network.reaches("client", a), f"{address} answers")
            self.assertEqual(
                mac(self.site, node), ip(self.site, "client", f"neigh show {address}")[0]["lladdr"]
            )
        return node

    def setUp(self):
        self.master = self.settle()
        self.assertEqual(self.master, self.served())
        self.marks = self.site.marks()

    def await_logged(self, node, words):
        self.eventually(lambda: words in self.site[node].said(self.marks[node]), f"{node} logs '{words}'")

    def test_a_planned_move(self):
        target = self.site.others(self.master)[0].name
        self.obeyed(self.site[self.master], "promote", target)
        self.assertEqual(target, self.served(other_than=self.master))
        self.assertEqual([], self.site[target].status()["problems"])

    def test_an_address_that_is_deleted_by_hand_comes_back(self):
        for address in (V4, V6):
            master = self.settle()
            ip(self.site, master, f"address del {address}/{PREFIXES[address]} dev front")
            self.await_logged(master, f"{address}: the address was removed from front")
            self.served()

    def test_they_leave_a_node_whose_link_is_down_which_is_no_candidate_then(self):
        self.site.network.unplug(self.master, "front")
        successor = self.served(other_than=self.master)
        self.await_logged(self.master, "the link of front is down")
        self.assertNotEqual(0, self.site[successor].koi("promote", self.master).returncode)
        self.assertEqual(successor, self.served())

    def test_a_refused_move_says_why_the_standby_is_not_ready(self):
        standby = self.site.others(self.master)[0].name
        self.site.network.unplug(standby, "front")

        def cause():
            return "the link of front is down" in self.site[standby].koi("status", "-o", "wide").stdout

        self.eventually(cause, "the standby has noticed")
        status = self.site[self.master].status()
        self.assertEqual("DEGRADED", status["verdict"])
        self.assertIn("This node cannot take", str(status["problems"]))
        refused = self.site[self.master].koi("promote", standby)
        self.assertEqual(1, refused.returncode)
        self.assertIn("the link of front is down", refused.stdout)

    def test_the_guards_of_a_killed_daemon_remove_them_and_nothing_else(self):
        self.site[self.master].kill_daemon()
        self.served(other_than=self.master)
        left = ip(self.site, self.master, "address show front scope global")[0]["addr_info"]
        self.assertEqual(2, len([each for each in left if each]))
        self.eventually(lambda: not self.site[self.master].helpers("vip"), "no watch is left")

    def test_a_duplicate_is_named_and_never_taken(self):
        for machine in self.site.running():
            machine.process.terminate()
        for machine in self.site.machines.values():
            machine.exit_code()
        self.assertEqual([], holders(self.site, V4) + holders(self.site, V6))
        ip(self.site, "client", f"address add {V4}/24 dev front")
        try:
            self.site.start()
            words = f"already in use on front by the host with MAC address {mac(self.site, 'client')}"
            self.eventually(lambda: any(words in each.said() for each in self.site.running()), "it is named")
            self.assertEqual([], holders(self.site, V4))
        finally:
            ip(self.site, "client", f"address del {V4}/24 dev front")
        self.served()


class LostLinkTest(ClusterCase):
    """The clients' network loses its link, while the lease is renewed over another one."""

    cluster = 'electors "a, b, c"'
    rest = LONG_LEASE.replace("lease_hard 6s", "lease_hard 20s")

    @classmethod
    def build(cls):
        cls.site.use_cgroups()
        super().build()
        add_vips(cls.site, [V4])

    def test_the_master_waits_for_its_link_as_long_as_the_electors_wait_for_a_master(self):
        if self.site.cgroups is None:
            self.skipTest("no cgroup v2")
        master = self.settle()
        self.eventually(lambda: holders(self.site, V4) == [master], "the master has the address")
        self.eventually(lambda: self.site[master].koi("upgrade", "finalize").returncode == 0, "level 6")
        before = self.site[master].status()["groups"][0]["epoch"]
        self.site.network.unplug(master, "front")
        time.sleep(8)  # twice lease_soft
        self.site.network.heal()
        self.assertEqual(master, self.settle())
        self.assertEqual(before, self.site[master].status()["groups"][0]["epoch"])
        self.assertEqual([master], holders(self.site, V4))


class EarlyProbeTest(ClusterCase):
    """The probe takes a second. A service below the address holds the demotion up while a file exists."""

    rest = LONG_LEASE

    @classmethod
    def build(cls):
        super().build()
        add_vips(cls.site, [V4])
        for machine in cls.site.machines.values():
            services = machine.folder / "etc/services"
            (services / "2-ipv4/service.conf").write_text(f"type vip\naddress {V4}\nprobe_time 1s\n")
            (services / "1-gate").mkdir()
            wait = f"while [ -e {cls.site.folder}/hold ]; do sleep 0.01; done"
            for action, body in (("promote", "exit 0"), ("demote", wait)):
                (services / "1-gate" / action).write_text(f"#!/bin/sh\n{body}\n")
                (services / "1-gate" / action).chmod(0o755)

    def test_the_target_of_a_move_probes_while_the_master_demotes(self):
        master = self.site[self.settle()]
        target = self.site.others(master.name)[0]
        marks = self.site.marks()
        (self.site.folder / "hold").touch()
        self.obeyed(master, "promote", target.name, "--no-wait")
        self.eventually(lambda: target.helpers("vip probe"), "the target probes")
        self.eventually(lambda: not target.helpers("vip probe"), "its probe ends")
        self.assertEqual([], holders(self.site, V4))
        (self.site.folder / "hold").unlink()

        def promoted():
            return re.search(r"master after (\d+) ms", target.said(marks[target.name]))

        self.assertLess(int(self.eventually(promoted, "the target is master")[1]), 1000)
        self.assertEqual([target.name], holders(self.site, V4))


if __name__ == "__main__":
    unittest.main()
