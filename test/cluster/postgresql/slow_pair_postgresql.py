"""Two machines with PostgreSQL, a writing client and a tiebreak."""

import sys

from pair_case import PairCase
from postgresql_case import PostgresqlCase

from harness.machines import now
from harness.postgresql_site import VIP


class PostgresqlPairCase(PostgresqlCase, PairCase):
    def start(self, name):
        self.obeyed(self.site[name], "service", "add", "postgresql")
        self.obeyed(self.site[name], "service", "add", "vip", f"{VIP}/24")
        super().start(name)

    def power_off(self, name):
        self.site.power_off(name)
        super().power_off(name)

    def start_client(self):
        self.site.create_application(self.site.await_replicating())
        self.site.start_writer(pause=0.05, timeout=2)

    def repair(self):
        self.site.power_on()
        self.site.await_replicating()
        self.assert_no_row_lost()


class Fence(PostgresqlPairCase):
    def test_either_machine_is_lost_and_no_acknowledged_row(self):
        self.create_pair("fence")
        self.add_agents()
        self.start_client()
        for fault in ("master off", "standby off", "cable pulled", "master's daemon killed"):
            master, standby = self.await_ok()
            lost = master if fault.startswith("master") else standby
            epoch, since = master.status()["groups"][0]["epoch"], now()
            if fault.endswith("off"):
                self.power_off(lost.name)
            elif fault == "cable pulled":
                self.site.network.unplug(lost.name, "lan")
            else:
                lost.kill_daemon()
            self.await_fence(lost)
            self.eventually(lambda: self.switch.requests, "the agent runs")
            self.assert_no_row_lost()
            outage, rows = self.site.writer.longest_outage(since), len(self.site.writer.acknowledged)
            print(f"{fault}: outage {outage:.1f} s, {rows} rows", file=sys.stderr, flush=True)
            self.repair()
            self.assertEqual([lost.name], self.switch.requests)
            self.switch.requests.clear()
            self.assertEqual(lost is standby, master.status()["groups"][0]["epoch"] == epoch)


class Cables(PostgresqlPairCase):
    def test_with_the_defaults_writes_outlast_cable_work_and_the_loss_of_the_masters_link(self):
        self.create_pair("fence")
        self.add_agents(delay=None)
        self.start_client()
        master, standby = self.await_ok()
        self.obeyed(master, "maintenance", "on", "--node", standby.name)
        self.site.network.unplug(standby.name, "lan")
        self.assert_no_row_lost()
        self.site.network.heal()
        self.obeyed(master, "maintenance", "off", "--node", standby.name)
        self.site.await_replicating()
        self.await_ok()

        self.site.network.unplug(master.name, "lan")
        self.advice(master, "could not serve in its place")
        self.await_fence(master)
        self.assert_no_row_lost()
        self.assertEqual([master.name], self.switch.requests)
        self.repair()


class Manual(PostgresqlPairCase):
    def test_the_master_continues_alone_and_the_standby_only_with_consent(self):
        self.create_pair("manual")
        self.start_client()
        master, standby = self.await_ok()
        self.power_off(standby.name)
        self.assert_no_row_lost()
        self.advice(master, "continues without")
        self.repair()

        self.power_off(master.name)
        self.assertIn("in a new store", self.follow_advice(standby, "does not answer, so"))
        self.advice(standby, "--accept-data-loss")
        self.assertNotEqual(0, standby.koi("promote", standby.name).returncode)
        self.assert_is_standby(standby.name)
        self.obeyed(standby, "promote", standby.name, "--accept-data-loss")
        self.assert_no_row_lost()  # the master had not continued alone
        self.repair()
        self.assertEqual((standby, master), self.await_ok())
