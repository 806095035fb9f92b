"""PostgreSQL under real daemons: mixed faults, a witness, a wiped standby, and an existing database."""

import os
import random
import shutil
import signal
import subprocess
import sys
import time

from harness.machines import KEEPS_FAILING, demo
from harness.pgclient import server_programs
from harness.postgresql_site import APPLICATION, PATIENCE
from postgresql_case import PostgresqlCase

ALONE = True

NORMAL = "time {\n  profile normal\n}\n"
FAULTS = int(os.environ.get("KOI_TEST_FAULTS", "30"))


class MixedFaultsTest(PostgresqlCase):
    def test_no_acknowledged_row_is_lost_and_every_node_returns(self):
        site, self.random = self.site, random.Random(int(os.environ.get("KOI_TEST_SEED", "1")))
        site.known_problems = KEEPS_FAILING
        master = self.begin(NORMAL)
        with self.pgbench("--initialize") as pgbench:
            self.assertEqual(0, pgbench.wait())
        kinds = [
            self.kill_daemon,
            self.kill_node,
            self.cut_under_pgbench,
            self.kill_database,
            self.move,
            self.restart_all,
            self.lose_master_while_a_standby_is_behind,
        ]
        faults = (kinds * FAULTS)[:FAULTS]
        self.random.shuffle(faults)
        for number, fault in enumerate(faults, 1):
            since = time.monotonic()
            print(f"fault {number}: {fault.__name__}, master {master}", end="", file=sys.stderr, flush=True)
            fault(master)
            site.await_writes()
            site.power_on()
            master = site.await_replicating()
            self.assert_no_row_lost()
            outage, rows = site.writer.longest_outage(since), len(site.writer.acknowledged)
            print(f": outage {outage:.2f} s, {rows} rows", file=sys.stderr, flush=True)
        site.writer.stop()
        self.assert_standbys_equal(master)

    def assert_standbys_equal(self, master):
        def contents(name):
            query = "SELECT count(*), sum(id), (SELECT sum(abalance) FROM pgbench_accounts) FROM written"
            return self.site.psql(name, "\\c app", query)

        self.eventually(lambda: len({contents(name) for name in self.names}) == 1, f"all equal {master}")

    def pgbench(self, *options):
        client = ["ip", "netns", "exec", self.site.network.machine("client")]
        command = [*client, server_programs() / "pgbench", *options, APPLICATION]
        return subprocess.Popen(command, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)

    def standby(self, master):
        return self.random.choice(self.site.others(master)).name

    def await_successor(self, master):
        self.eventually(lambda: self.site.settled_but(master), f"another than {master} is master", PATIENCE)

    def kill_daemon(self, master):
        self.site[master].kill_daemon()
        self.await_successor(master)

    def kill_node(self, master):
        self.site.power_off(master)

    def cut_under_pgbench(self, master):
        with self.pgbench("--client=4", "--time=600") as pgbench:
            try:
                self.site.await_writes(100)
                self.assertIsNone(pgbench.poll())
                self.site.network.unplug(master, "lan")
                self.await_successor(master)
            finally:
                pgbench.kill()

    def kill_database(self, master):
        os.kill(self.site.postmaster(master), signal.SIGKILL)

    def move(self, master):
        target = self.standby(master)
        self.obeyed(self.site[master], "promote", target)
        self.assertEqual(target, self.site.await_replicating())

    def restart_all(self, _master):
        for name in self.random.sample(self.names, len(self.names)):
            self.site.power_off(name)
        self.site.power_on()

    def lose_master_while_a_standby_is_behind(self, master):
        behind = self.standby(master)
        self.site.network.unplug(behind, "lan")
        self.site.await_writes(500)
        self.site.power_off(master)
        self.site.network.heal()
        self.await_successor(master)


class WitnessTest(PostgresqlCase):
    names, witnesses = ("a", "b", "w"), ("w",)

    def test_two_data_nodes_fail_over_and_a_stale_one_is_not_promoted(self):
        site = self.site
        first = self.begin(NORMAL)
        second = "b" if first == "a" else "a"
        site.power_off(first)
        self.assert_no_row_lost()  # so second acknowledges alone by now

        site.power_off(second)
        run_again = site[first]
        site.network.heal()
        run_again.start()
        self.eventually(lambda: "--accept-data-loss" in run_again.koi("status").stdout, "koi waits", PATIENCE)
        self.assert_is_standby(first)

        site.power_on()
        self.assertEqual(second, site.await_replicating())
        self.assert_no_row_lost()


class WipedStandbyTest(PostgresqlCase):
    def test_wiped_standby_is_cloned_and_is_no_answer_meanwhile(self):
        site = self.site
        master = self.begin(NORMAL)
        wiped, behind = (machine.name for machine in site.others(master))

        site.data(wiped).rename(site.data(wiped).with_name("gone"))  # under the running server
        demo.await_that(lambda: (site.data(wiped) / "postmaster.pid").exists(), PATIENCE, "it is cloned", 0.2)
        self.assertEqual(master, site.await_replicating())

        # Now only the master has the last rows.
        site.network.unplug(behind, "lan")
        site.await_writes(50)
        site.power_off(master)
        site[wiped].terminate()
        site[wiped].exit_code()
        shutil.rmtree(site.data(wiped))
        site.network.disable(master, "lan")  # or its kernel would still deliver the last rows
        site.network.heal()
        site[wiped].start()

        def waits():
            status = site[behind].koi("status").stdout
            return "--accept-data-loss" in status and f"{wiped} has no data" in status

        self.eventually(waits, "koi waits for the master", PATIENCE)
        self.assert_is_standby(behind)
        site.network.enable(master, "lan")
        site.power_on()
        self.assertEqual(master, site.await_replicating())
        self.assert_no_row_lost()


class ReasonTest(PostgresqlCase):
    def test_why_and_the_log_give_the_reason_of_a_clone(self):
        site = self.site
        master = self.begin(NORMAL)
        standby = site.others(master)[0]
        query = "SELECT pid FROM pg_stat_activity WHERE backend_type = 'checkpointer'"
        checkpointer = int(site.psql(master, query))
        os.kill(checkpointer, signal.SIGSTOP)  # a clone begins with a checkpoint
        try:
            site.data(standby.name).rename(site.data(standby.name).with_name("gone"))
            reason = "preparing a clone (This node has no data yet)"
            self.eventually(lambda: reason in " ".join(standby.koi("why").stdout.split()), reason, PATIENCE)
        finally:
            os.kill(checkpointer, signal.SIGCONT)
        self.assertEqual(master, site.await_replicating())
        self.assertIn("This node has no data yet", standby.log.read_text())


class AdoptionTest(PostgresqlCase):
    def test_running_debian_cluster_becomes_the_first_master(self):
        site = self.site
        for name in self.names:
            site.execute(name, "pg_ctlcluster", "--skip-systemctl-redirect", site.version, "main", "start")
        site.psql("a", "CREATE TABLE old AS SELECT 42 AS answer", "CREATE UNLOGGED TABLE u AS SELECT 1")
        self.assert_bad_parameters_are_refused()
        site.psql("a", "ALTER TABLE u SET LOGGED")
        self.assertEqual("a", self.begin(NORMAL))
        self.assertEqual("1", site.psql("a", "TABLE u"))
        for name in self.names:
            self.assertEqual("42", site.psql(name, "TABLE old"))
            settings = site[name].folder / "postgresql/etc" / site.version / "main"
            autostart = "auto" if os.path.isdir("/run/systemd/system") else "manual"
            self.assertIn(f"\n{autostart}", (settings / "start.conf").read_text())
            self.assertEqual(name != "a", any(site.data(name).parent.glob("main.old-*")))
        site.power_off("a")
        self.assert_no_row_lost()

    def assert_bad_parameters_are_refused(self):
        a, conf = self.site["a"], ("-f", "/etc/koi/trial/koi.conf")
        self.obeyed(a, "init", "--folder", "/etc/koi/trial")
        causes = {
            "port=5432": "has unlogged tables with rows",
            "data=/etc/postgresql/data": "is in use by postgres",
            "data=/etc/koi/data": "must belong to postgres",
            f"data=/etc/postgresql/{self.site.version}": "is not empty and holds no PostgreSQL database",
            "user=root": "does not run as root",
        }
        for parameter, cause in causes.items():
            done = a.koi("service", "add", "postgresql", parameter, *conf)
            self.assertNotEqual(0, done.returncode)
            self.assertIn(cause, done.stdout)
        self.assertEqual([], list((a.folder / "etc/trial").glob("**/service.conf")))
