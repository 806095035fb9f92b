"""The procedures of docs/explanation/zones.md for any database, on two nodes in each of two zones."""

import json
import sys
import time
import unittest

from harness.postgresql_site import CONF, PATIENCE

ZONES = {"a": "east", "b": "east", "c": "west", "d": "west", "e": "north"}
NORMAL = "time {\n  profile normal\n}\n"


class ZoneScenarios:
    """For a `DefinitionCase` that has `missing`, `new_site` and `definition`."""

    names = tuple(ZONES)

    @classmethod
    def setUpClass(cls):
        if (reason := cls.missing()) is not None:
            raise unittest.SkipTest(reason)
        cls.site = cls.new_site(cls.names, ("e",))
        cls.site.zones = dict(ZONES)
        cls.addClassCleanup(cls.site.remove)

    def setUp(self):
        if self.site.writer is None:
            self.site.install(NORMAL, services=False)
            self.settle()
            self.assertEqual("done", self.apply(self.definition())["state"])
            self.site.create_application(self.site.await_replicating())
            self.site.start_writer(pause=0.02)
        self.primary = self.site.await_replicating()

    def koi(self, *words):
        return self.site.execute(self.site.running()[0].name, "koi", *words, *CONF)

    def cut_power(self, nodes):
        for name in nodes:  # all at once, so that none outlives another
            self.site.network.unplug(name, "lan")
        for name in nodes:
            self.site.power_off(name)

    def restore_power(self):
        self.site.power_on()
        self.primary = self.site.await_replicating()
        self.assert_no_row_lost()

    def assert_no_row_lost(self):
        self.site.await_writes()
        self.assertEqual([], self.site.lost_rows())

    def survive(self, what, nodes):
        self.site.await_writes(50)
        since = time.monotonic()
        self.cut_power(nodes)
        self.assert_no_row_lost()
        print(f"{what}: outage {self.site.writer.longest_outage(since):.2f} s", file=sys.stderr, flush=True)
        self.restore_power()

    def await_problem(self, code):
        def has_it():
            status = self.site.running()[0].status()
            return status and code in [problem["code"] for problem in status["problems"]]

        self.eventually(has_it, f"status says {code}", PATIENCE)

    def test_each_zone_loses_its_power_and_no_row_is_lost(self):
        losses = json.loads(self.koi("simulate", "--all", "-o", "json"))["losses"]
        self.assertEqual(
            dict.fromkeys(ZONES.values(), (0, "none")),
            {
                row["lost"]: (row["stoppedGroups"], row["writesAtRisk"])
                for row in losses
                if row["kind"] == "zone"
            },
        )
        for _ in range(2):
            zone = ZONES[self.primary]
            self.assertIn("1 group would move", self.koi("simulate", "--kill-zone", zone))
            self.survive("the master's zone", self.site.zone_of(self.primary))
            self.assertNotEqual(zone, ZONES[self.primary])
        master = self.primary
        self.survive("the standbys' zone", self.site.synchronous_standbys(master))
        self.survive("the witness's zone", ["e"])

    def test_a_drained_zone_is_switched_off_and_gets_its_group_back_if_it_is_preferred(self):
        zone, nodes = ZONES[self.primary], self.site.zone_of(self.primary)
        self.apply(self.definition() + f'group default {{\n prefer_zone {zone}\n failback "after 1s"\n}}\n')
        self.assertIn(f"zone {zone} ({', '.join(nodes)}) is drained", self.koi("drain", "--zone", zone))

        def is_unused():
            (group,) = self.site["e"].status()["groups"]
            return not any(
                each["member"] for each in group["replication"]["replicas"] if each["node"] in nodes
            )

        self.eventually(is_unused, "the drained nodes have left the replica set", PATIENCE)
        since = time.monotonic()
        self.cut_power(nodes)
        self.assert_no_row_lost()
        print(f"a drained zone: outage {self.site.writer.longest_outage(since):.2f} s", file=sys.stderr)
        self.site.power_on()
        self.eventually(lambda: self.site["e"].koi("undrain", "--zone", zone).returncode == 0, "undrained")
        self.eventually(lambda: self.site.replicating() in nodes, "the group is back", PATIENCE)
        self.assert_no_row_lost()
        self.apply(self.definition(), "--yes")

    def test_a_required_zone_blocks_writes_until_it_returns(self):
        self.apply(self.definition("other_zone require"))
        self.primary = self.site.await_replicating()
        self.cut_power(self.site.synchronous_standbys(self.primary))
        self.await_problem("WRITES_BLOCKED")
        since = time.monotonic()
        time.sleep(8)  # with `prefer`, writes would have resumed by now
        self.assertEqual(0, self.site.writer.rows_since(since))
        self.restore_power()
        self.apply(self.definition(), "--yes")

    def test_a_label_changes_without_a_restart(self):
        def label(zone):
            self.site.execute("e", "koi", "config", "set", "node.zone", zone, *CONF)
            self.assertNotIn("restart", self.site.execute("e", "koi", "reconfigure", *CONF))

        label("west")
        self.await_problem("QUORUM_NEEDS_ZONE")
        label("north")
        self.assertEqual(self.primary, self.site.await_replicating())
