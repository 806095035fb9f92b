"""Disturbances of a database behind a virtual IP, which one open connection must outlast."""

import os
import signal
import time

from harness.case import LONG_LEASE

# W is 10 s, so a lapse after 2 s leaves a busy machine time to resume.
TIMES = LONG_LEASE.replace("lease_soft 4s", "lease_soft 2s")


class SuspensionScenarios:
    """A mixin for a case whose `site` is a DatabaseSite."""

    def install(self):
        self.site.install(TIMES)

    def use_connection(self):
        self.connection.query("SELECT 1")

    def setUp(self):
        if self.site.writer is None:
            if self.site.cgroups is None:
                self.skipTest("no cgroup v2")
            self.install()
            self.site.create_application(self.site.await_replicating())
            self.site.start_writer(pause=0.05, timeout=3)
        self.site.power_on()
        self.name = self.site.await_replicating()
        self.site.await_writes()
        self.connection = self.enterContext(self.site.connect())
        self.logs = {name: len(machine.said()) for name, machine in self.site.machines.items()}

    def await_suspended(self):
        def reason():
            return str(self.site[self.name].ask("local", group="default"))

        self.eventually(lambda: "is suspended" in reason(), "the master is suspended")
        self.eventually(lambda: not self.has_address(), "its address is removed")

    def has_address(self):
        return "metric" in self.site.execute(self.name, "ip", "-4", "address")

    def assert_resumes(self):
        self.use_connection()
        self.site.await_writes()
        self.assertEqual(self.name, self.site.await_replicating())
        self.assertNotIn("acknowledges a write when", self.site[self.name].said(self.logs[self.name]))
        self.assertEqual([], self.site.lost_rows())

    def test_the_masters_cable_is_out(self):
        self.site.network.unplug(self.name, "lan")
        self.await_suspended()
        self.site.network.heal()
        self.assert_resumes()

    def test_the_switch_is_out_for_longer_than_the_electors_wait_and_then_the_master_is_lost(self):
        for name in self.site.machines:
            self.site.network.mute(name, "lan")
        self.await_suspended()
        time.sleep(12)  # the fault's length
        self.site.network.heal()
        self.assert_resumes()
        self.site.power_off(self.name)
        self.site.await_writes()
        self.assertEqual([], self.site.lost_rows())

    def test_the_daemon_stands_still(self):
        daemon = self.site[self.name].process.pid
        os.kill(daemon, signal.SIGSTOP)
        try:
            self.eventually(lambda: not self.has_address(), "the guards remove the address")
        finally:
            os.kill(daemon, signal.SIGCONT)
        self.assert_resumes()

    def test_a_master_that_only_koi_cannot_reach_is_replaced_and_returns_as_a_standby(self):
        self.site.network.block_udp(self.name, "lan")
        self.await_suspended()
        self.site.await_writes()
        self.assertFalse(self.has_address())
        self.site.network.heal()
        self.assertNotEqual(self.name, self.site.await_replicating())
        self.assertEqual([], self.site.lost_rows())
