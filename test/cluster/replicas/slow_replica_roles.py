"""Replicas that are never promoted, an address for reads, lag limits, and asynchronous replication."""

import json
import time

from replica_case import ReplicaCase

from harness.machines import demo
from harness.network import run
from harness.pgclient import Connection, DatabaseError
from harness.postgresql_site import APPLICATION, PATIENCE, VIP

READS = "10.9.0.101"
BULK = "SELECT pg_logical_emit_message(true, 'test', repeat('x', 3000000))"


class RolesTest(ReplicaCase):
    def sync_states(self, primary):
        query = "SELECT application_name, sync_state FROM pg_stat_replication ORDER BY 1"
        return dict(line.removeprefix("koi_").split("|") for line in self.site.psql(primary, query).split())

    def await_replicating(self):
        def is_well():
            return self.site.settled(late=True) if len(self.view()["groups"]) == 1 else None

        if self.site.writer is not None and (self.history() or {}).get("revision", 0) > 1:
            self.apply(self.definition(), "--yes")
            demo.await_that(is_well, PATIENCE, "only the database is left", 0.3)
        return super().await_replicating()

    def test_node_that_is_never_promoted_acknowledges_nothing_and_does_not_take_over(self):
        never, other = self.standbys
        self.set_keys("promotable=false", "--node", never)
        wanted = {never: "async", other: "quorum"}
        self.eventually(lambda: self.sync_states(self.primary) == wanted, "only the other one counts")
        self.eventually(lambda: self.view()["verdict"] == "OK", "all is well")
        refused = self.site["a"].koi("promote", never)
        self.assertIn("promotable false", refused.stdout)
        self.site.power_off(self.primary)
        self.site.await_writes()
        self.assertEqual(other, self.group()["master"])

    def test_node_that_is_never_synchronous_can_be_promoted(self):
        node = self.standbys[0]
        self.set_keys("synchronous=false", "--node", node)
        self.eventually(lambda: self.sync_states(self.primary)[node] == "async", "it does not count")
        self.obeyed(self.site["a"], "promote", node)

    def reader(self):
        """The standby that answers at the address for reads; None if none does."""
        try:
            with Connection(
                APPLICATION.replace(VIP, READS), 2, self.site.network.machine("client")
            ) as session:
                ((standby,),) = session.query("SELECT pg_is_in_recovery()")
        except DatabaseError:
            return None
        holders = [n for n in self.names if READS in run("ip", "-n", self.site.network.machine(n), "address")]
        return holders[0] if standby == "t" and len(holders) == 1 else None

    def route(self, node, query=""):
        url = f"http://127.0.0.1:4280/groups/default/standby{query}"
        return self.site.execute(node, "curl", "-s", "-o", "/dev/null", "-w", "%{http_code}", url)

    def test_address_and_route_follow_a_current_standby(self):
        keys = f"template vip\n address {READS}/24\n standby_of default\n max_lag 1MB"
        api = 'api { listen "127.0.0.1:4280" }\n'
        self.apply(self.definition() + api + f"group reads {{ service vip {{\n{keys}\n}} }}\n", "--yes")
        first = self.eventually(self.reader, "a standby has the address")
        (second,) = set(self.standbys) - {first}
        self.eventually(lambda: self.route(first, "?max_lag=1MB") == "200", "it is current")
        self.assertEqual(["503", "400"], [self.route(self.primary), self.route(first, "?max_lag=much")])
        with self.holding_up_replay(first):
            self.site.psql(self.primary, BULK)
            self.eventually(lambda: self.reader() == second, "the address leaves the standby that lags")
            self.assertEqual(["503", "200"], [self.route(first, "?max_lag=1MB"), self.route(first)])
        self.eventually(lambda: self.route(first, "?max_lag=1MB") == "200", "it has caught up")
        self.obeyed(self.site["a"], "promote", second)
        self.eventually(lambda: self.reader() not in (None, second), "the address leaves the new master")

    def holding_up_replay(self, node):
        """A session on that standby, with a lock that the replay waits for."""
        address = f"10.9.0.{self.names.index(node) + 1}"
        with self.site.connect() as connection:
            connection.query("CREATE TABLE locked ()")
            self.eventually(
                lambda: "locked" in self.site.psql(node, "\\connect app", "\\dt"), "it has the table"
            )
            session = Connection(APPLICATION.replace(VIP, address), 10, self.site.network.machine("client"))
            session.query("BEGIN; LOCK locked IN ACCESS SHARE MODE")
            connection.query("DROP TABLE locked")
        return session


class AsynchronousTest(ReplicaCase):
    def definition(self, *keys):
        return super().definition("sync_replicas 0", "max_failover_lag 1MB", *keys)

    def await_replicating(self):
        def master():
            view = self.view()
            states = [replica["state"] for replica in self.replicas().values()]
            well = view["verdict"] == "OK (ASYNC)" and states.count("following") == 2
            return view["groups"][0]["master"] if well else None

        return demo.await_that(master, PATIENCE, "two standbys follow", 0.3)

    def tearDown(self):
        self.site.writer.acknowledged.clear()

    def cut_replication(self):
        rules = "table inet lag { chain out { type filter hook output priority 0; tcp sport 5432 ip daddr {"
        rules += " 10.9.0.1, 10.9.0.2, 10.9.0.3 } drop; }; }"
        namespace = self.site.network.machine(self.primary)
        run("ip", "netns", "exec", namespace, "nft", rules)
        self.addCleanup(run, "ip", "netns", "exec", namespace, "nft", "delete table inet lag")

    def test_failover_within_the_limit_reports_its_lag(self):
        self.assertIn("a failover can lose up to 1MB", self.problems())
        self.assertEqual(0, self.site["a"].koi("status").returncode)
        self.assertRegex(self.metrics(), r'\nkoi_group_max_failover_lag\{group="default"\} 1\.?048576')
        self.cut_replication()
        self.site.await_writes(15)
        self.site.power_off(self.primary)
        self.site.await_writes()
        self.assertNotEqual([], self.site.lost_rows())

        def lag():
            failovers = json.loads(self.site.running()[0].koi("failovers", "-o", "json").stdout)["failovers"]
            return [one for one in failovers if "the last known lag was" in one["why"]]

        self.eventually(lag, "the failover names the lag")

    def test_beyond_the_limit_it_waits_for_the_master(self):
        if self.view()["leader"] == self.primary:  # only the leader knows the position of the last second
            self.obeyed(self.site["a"], "promote", self.standbys[0])
            self.primary = self.await_replicating()
        self.cut_replication()
        self.site.psql(self.primary, BULK)
        self.await_problem("is known to be within max_failover_lag (1MB)")
        self.site.power_off(self.primary)
        self.await_problem("no replica that is ready is within max_failover_lag")
        self.doCleanups()
        self.site.power_on()
        self.assertEqual(self.primary, self.await_replicating())
        self.assert_no_row_lost()

    def test_drain_keeps_the_master_until_a_standby_has_all_rows(self):
        self.cut_replication()
        self.site.await_writes(15)
        self.site["a"].koi("drain", self.primary)
        self.site.await_writes()
        self.assert_no_row_lost()
        self.assertEqual(self.primary, self.view()["groups"][0]["master"])
        self.doCleanups()
        self.eventually(lambda: self.view()["groups"][0]["master"] in self.standbys, "the drain goes on")
        self.obeyed(self.site["a"], "undrain", self.primary)
        self.await_replicating()
        self.assert_no_row_lost()

    def test_planned_moves_lose_nothing_and_synchronous_mode_returns(self):
        since = time.monotonic()
        self.obeyed(self.site["a"], "drain", self.primary)
        self.obeyed(self.site["a"], "undrain", self.primary)
        self.assertNotEqual(self.primary, self.await_replicating())
        self.assertGreater(self.site.writer.rows_since(since), 0)
        self.set_keys("sync_replicas=", "max_failover_lag=")
        self.site.await_replicating()
        self.assert_no_row_lost()
        self.set_keys("sync_replicas=0", code=1)
        self.apply(self.definition())
