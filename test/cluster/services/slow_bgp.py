"""An address that real BIRD and FRR announce to a router, with the manual's configurations."""

import contextlib
import os
import signal
import time
import unittest

from harness.bgp_site import V4, V6, BgpSite, missing_for_bgp
from harness.case import PATIENCE, ClusterCase
from harness.machines import demo
from harness.tcp_clients import Connections, abort

# The lease wait is 6.1 s, which is less than the hold time of the manual.
TIMES = """\
time {
  profile fast
  heartbeat_interval 250ms
  election_timeout 1s
  renew_interval 500ms
  lease_soft 3s
  lease_hard 4s
  guard_budget 2s
  auto_recover_time 1s
  failure_promotion_timeout 3s
}
"""
LISTED_SECONDS = 3
# Longer than a failing check needs to move the group.
QUIET_SECONDS = 6


class Scenarios:
    """`edits` has, for each mistake, the text of the manual's configuration and what replaces it."""

    @classmethod
    def setUpClass(cls):
        if (reason := missing_for_bgp()) is not None:
            raise unittest.SkipTest(reason)
        cls.site = BgpSite(cls.daemon, TIMES)
        cls.addClassCleanup(cls.site.remove)
        try:
            cls.applied = cls.site.install()
        except demo.Failure as failure:
            raise AssertionError(f"{failure}\n{cls.site.complaints()}") from None

    def setUp(self):
        self.connections = Connections(self.site.network)
        self.addCleanup(self.connections.close)
        self.assign_roles()

    def assign_roles(self):
        self.master = self.settle()
        self.standby, self.third = (machine.name for machine in self.site.others(self.master))

    def allow_moves(self):
        """After three moves by ranking checks the leader pauses them. A new leader knows of none."""
        leader = self.site[self.leads()]
        leader.process.terminate()
        leader.exit_code()
        self.assign_roles()

    def settle(self):
        self.site.restore()
        return self.eventually(self.site.serving, "the router leads to the master", 3 * PATIENCE)

    def group(self, name):
        return (self.site[name].status() or {"groups": [{}]})["groups"][0]

    def connect(self, master, seconds=0):
        self.connections.close()
        for address in (V4, V6):
            self.connections.open(master, address)
        self.assertTrue(self.connections.all_work())
        self.assertEqual(2, self.connections.waiting(seconds))

    @contextlib.contextmanager
    def failover(self):
        """Afterwards the waiting clients are reset, and new ones reach the successor."""
        self.connect(self.master, LISTED_SECONDS)
        yield
        self.eventually(lambda: self.site.routed_to() not in (None, self.master), "the route moves")
        self.assertEqual(0, self.connections.waiting(PATIENCE))
        self.assertEqual(self.site.routed_to(), self.group(self.standby)["master"])
        self.connect(self.site.routed_to())

    def await_problem(self, code, *names):
        """Returns its texts. It must be on exactly these nodes."""

        def found():
            view = self.site[self.third].status() or {"problems": []}
            problems = [problem for problem in view["problems"] if problem["code"] == code]
            named = {problem["node"] for problem in problems} == set(names)
            return named and view["verdict"] != "OK" and " ".join(problem["text"] for problem in problems)

        return self.eventually(found, f"{code} is on {names}")

    def assert_stays(self, epoch):
        time.sleep(QUIET_SECONDS)
        group = self.group(self.third)
        self.assertEqual((self.master, "Promoted", epoch), (group["master"], group["phase"], group["epoch"]))
        self.assertIn(V4, self.site.ip(self.master, "address show lo"))

    def misconfigure(self, name, *mistakes):
        text = self.site.node_configuration(name)
        for old, new in map(self.edits.get, mistakes):
            self.assertIn(old, text)
            text = text.replace(old, new)
        self.addCleanup(self.site.stop_routing, self.site[name])
        self.site.start_routing(self.site[name], text)

    def router(self, command):
        self.site.execute(self.site.router, "birdc", command)

    def disable(self, protocol):
        self.addCleanup(self.router, f"enable {protocol}")
        self.router(f"disable {protocol}")

    @contextlib.contextmanager
    def stopped(self, pids):
        def send(number):
            for pid in pids:
                with contextlib.suppress(ProcessLookupError):  # a script, which has ended
                    os.kill(pid, number)

        send(signal.SIGSTOP)
        try:
            yield
        finally:
            send(signal.SIGCONT)

    def test_apply_has_nothing_to_warn_of_and_refuses_a_subnet(self):
        self.assertNotRegex(self.applied, "(?i)caution|warning")
        file = self.site.folder / "subnet.conf"
        file.write_text(self.site.definition().replace(f"bgp  address {V4}/32", f"bgp  address {V4}/24"))
        done = self.site["a"].koi("apply", str(file))
        self.assertEqual(1, done.returncode)
        self.assertIn(f"expected one host, such as {V4}/32", done.stdout)

    def test_the_check_can_be_handed_back(self):
        self.assertIn("bgp", self.obeyed(self.site["a"], "service", "hand-back", "bgp", "--dry-run"))

    def test_a_planned_move(self):
        with self.failover():
            self.obeyed(self.site[self.master], "move", "default", self.standby)
        self.assertEqual(self.standby, self.settle())

    def test_a_killed_koinode(self):
        with self.failover():
            self.site[self.master].process.kill()
            self.site[self.master].exit_code()

    def test_a_frozen_machine(self):
        with contextlib.ExitStack() as frozen, self.failover():
            frozen.enter_context(self.stopped(demo.marked(self.site.folder, self.master)))
        self.assertNotEqual(self.master, self.settle())

    def test_a_power_cut(self):
        with self.failover():
            self.site.power_off(self.master)
            abort(self.connections.servers)

    def test_a_partition(self):
        with self.failover():
            self.site.cut_off(self.master)
        self.assertNotIn(V4, self.site.ip(self.master, "address show lo"))

    def test_a_master_without_a_session_hands_over_to_the_node_that_has_one(self):
        self.allow_moves()
        self.disable(f"node_{self.standby}")
        self.await_problem("BGP_NO_SESSION", self.standby)
        with self.failover():
            self.disable(f"node_{self.master}")
        self.assertEqual(self.third, self.site.routed_to())
        self.await_problem("BGP_NO_SESSION", self.master, self.standby)

    def test_nothing_moves_while_the_router_is_down(self):
        self.allow_moves()
        epoch = self.group(self.third)["epoch"]
        self.site.stop_routing(self.site.router)
        self.await_problem("BGP_NO_SESSION", *self.site.machines)
        self.assert_stays(epoch)
        self.connect(self.settle())

    def test_a_master_that_does_not_export_hands_over(self):
        self.allow_moves()
        self.misconfigure(self.standby, "filter")
        self.eventually(self.site.all_sessions_are_up, "the standby has its sessions")
        self.settle()
        self.obeyed(self.site[self.master], "move", "default", self.standby)
        self.assertIn(f"announce {V4}/32,", self.await_problem("BGP_NOT_EXPORTED", self.standby))
        self.eventually(lambda: self.site.routed_to() not in (None, self.standby), "it hands over")

    def test_a_standby_that_announces_the_address_is_named(self):
        self.addCleanup(self.site.ip, self.standby, f"address delete {V4}/32 dev lo")
        self.site.ip(self.standby, f"address add {V4}/32 dev lo")
        self.await_problem("BGP_STRAY_ROUTE", self.standby)

    def test_settings_that_keep_a_dead_master_s_route_are_named_and_move_nothing(self):
        epoch = self.group(self.third)["epoch"]
        self.misconfigure(self.standby, "no bfd", "graceful")
        self.misconfigure(self.third, "slow bfd")
        self.await_problem("BGP_BFD_MISSING", self.standby)
        self.await_problem("BGP_GRACEFUL_RESTART", self.standby)
        self.assertIn("(7500 ms)", self.await_problem("BGP_BFD_SLOW", self.third))
        self.assertEqual(epoch, self.group(self.third)["epoch"])

    def test_a_hung_daemon_is_named_and_the_master_moves_only_if_its_route_would_end(self):
        self.allow_moves()
        for program in self.programs:
            self.assign_roles()
            with self.stopped([self.site.routing[self.master, program].pid]):
                self.assertIn("no answer within", self.await_problem("BGP_DAEMON_UNREACHABLE", self.master))
                if program == "zebra":
                    time.sleep(8)  # a failing check would have moved the group by now
                    self.connect(self.master)
                elif program == "bird":
                    self.eventually(lambda: self.group(self.third).get("master") in self.others(), "it moves")
                    self.assertNotIn(V4, self.site.ip(self.master, "address show lo"))
            self.connect(self.settle())

    def test_a_daemon_that_has_ended_is_named(self):
        self.site.stop_routing(self.site[self.standby])
        self.assertNotIn("no answer within", self.await_problem("BGP_DAEMON_UNREACHABLE", self.standby))

    def others(self):
        return [machine.name for machine in self.site.others(self.master)]


class BirdTest(Scenarios, ClusterCase):
    daemon = "bird"
    programs = ("bird",)
    edits = {
        "filter": (f"net = {V4}/32", "false"),
        "no bfd": ("bfd on", "bfd off"),
        "slow bfd": ("interval 300 ms", "interval 2500 ms"),
        "graceful": ("graceful restart off", "graceful restart on"),
    }


class FrrTest(Scenarios, ClusterCase):
    daemon = "frr"
    programs = ("bgpd", "zebra")
    edits = {
        "filter": (f"permit {V4}/32", "deny any"),
        "no bfd": ("bfd profile koi", "description none"),
        "slow bfd": ("transmit-interval 300", "transmit-interval 2500"),
        "graceful": ("graceful-restart-disable", "graceful-restart"),
    }

    def test_a_missing_bfdd_is_only_missing_bfd(self):
        self.site.routing[self.standby, "bfdd"].terminate()
        self.await_problem("BGP_BFD_MISSING", self.standby)
