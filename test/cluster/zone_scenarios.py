"""docs/start/zones.md and the procedures of docs/explanation/zones.md, for any database."""

import json
import re
import subprocess
import sys
import time
import unittest

from manual import blocks, run_block

from harness.postgresql_site import CONF, PATIENCE
from harness.zone_site import TWO_AND_A_WITNESS as ZONES

REPLACEMENTS = {
    "192.0.2.": "10.9.1.",
    "198.51.100.": "10.9.2.",
    "10.1.0.0/16": "10.9.9.0/24",
    "change-me": "app-secret",
}


def page(heading):
    return blocks("start/zones.md", heading, **REPLACEMENTS)


class StartPage:
    """For a `DefinitionCase` that has `missing`, `new_site`, the page's `heading`, and `start_client`.

    That returns the page's shell function `sql`. `keys` replaces the service's key `template`.
    """

    @classmethod
    def setUpClass(cls):
        if (reason := cls.missing()) is not None:
            raise unittest.SkipTest(reason)
        cls.site = cls.new_site()
        cls.addClassCleanup(cls.site.remove)

    def setUp(self):
        if self.site.writer is None:
            self.follow_the_page()
        self.primary = self.site.await_replicating()

    def follow_the_page(self):
        joins = re.findall(r"--zone (\w+) +(--witness)? *# on (\w)", page("1. Form the cluster")[0])
        self.assertEqual(ZONES, {name: zone for zone, _, name in joins})
        self.assertEqual(["e"], [name for _, witness, name in joins if witness])
        self.site.install("time {\n  profile normal\n}\n", services=False)
        self.settle()
        self.assertEqual("done", self.apply(self.definition())["state"])
        self.site.await_replicating()
        run_block(self, self.site["c"], page(self.heading)[1])
        type(self).function = self.start_client()
        self.on_client(page("4. Lose a zone")[0])
        self.on_client(f'sql "{self.site.new_writer().TABLE}"')
        self.site.start_writer(pause=0.02)

    def definition(self, key=""):
        text = re.search(r"(?s)<<END\n(.*)END\n", page(self.heading)[0])[1]
        return text.replace(f"template {self.site.template}", f"{self.keys()} {key}")

    def on_client(self, block):
        """Repeats it until it succeeds, as a reader would after a failover. Returns its output."""
        command = ["ip", "netns", "exec", self.site.network.machine("client"), "sh", "-c"]

        def attempt():
            done = subprocess.run(
                [*command, self.function + block], capture_output=True, text=True, check=False
            )
            print(done.stderr, end="", file=sys.stderr)
            return done.returncode == 0 and [done.stdout]

        return self.eventually(attempt, f"the client can run {block}", PATIENCE)[0]

    def koi(self, *words):
        return self.site.execute(self.site.running()[0].name, "koi", *words, *CONF)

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
        self.site.cut_power(nodes)
        self.assert_no_row_lost()
        print(f"{what}: outage {self.site.writer.longest_outage(since):.2f} s", file=sys.stderr, flush=True)
        _, read, shown = page("4. Lose a zone")
        self.assertEqual(shown, self.on_client(read))
        self.restore_power()


class ZoneScenarios(StartPage):
    """Two nodes in each of two zones, and a witness."""

    names = tuple(ZONES)

    def await_problem(self, code):
        def has_it():
            status = self.site.running()[0].status()
            return status and code in [problem["code"] for problem in status["problems"]]

        self.eventually(has_it, f"status says {code}", PATIENCE)

    def await_writes_or_reason(self, lost):
        since = time.monotonic()

        def outcome():
            if self.site.writer.rows_since(since) > 0:
                self.assert_no_row_lost()
                return "a failover"
            problems = (self.site["e"].status() or {}).get("problems", [])
            text = " ".join(each["text"] for each in problems if each["code"] == "GROUP_NO_MASTER")
            named = all(f"{name} is not heard" in text for name in lost)
            return named and "could lose acknowledged writes" in text and text

        return self.eventually(outcome, "writes go on, or status says why it waits", PATIENCE)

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

    def test_a_zone_that_only_the_client_reaches_loses_no_row(self):
        for holds_master in (True, False):
            zone = self.site.zone_of(self.primary)
            nodes = zone if holds_master else self.site.synchronous_standbys(self.primary)
            with self.site.subnets.partitioned(self.site.subnets.subnet_of[nodes[0]]):
                time.sleep(0.5)  # a commit that was under way may still be acknowledged
                self.site.await_writes(50)
                master = self.site["e"].status()["groups"][0]["master"]
                self.assertIn(master, set(self.site.data_nodes) - set(nodes))
            self.restore_power()

    def test_after_a_move_the_new_zone_is_lost_and_koi_loses_nothing_or_waits(self):
        for pause in (0, 0.5):
            target = self.site.synchronous_standbys(self.primary)[0]
            nodes = self.site.zone_of(target)
            self.koi("move", "default", target)
            time.sleep(pause)
            self.site.cut_power(nodes)
            print(f"{pause} s after a move: {self.await_writes_or_reason(nodes)}", file=sys.stderr)
            self.restore_power()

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
        self.site.cut_power(nodes)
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
        self.site.cut_power(self.site.synchronous_standbys(self.primary))
        self.await_problem("WRITES_BLOCKED")
        since = time.monotonic()
        time.sleep(8)  # with `prefer`, writes would have resumed by now
        self.assertEqual(0, self.site.writer.rows_since(since))
        self.restore_power()
        self.apply(self.definition(), "--yes", "--accept-less-safety")

    def test_a_label_changes_without_a_restart(self):
        def label(zone):
            self.site.execute("e", "koi", "config", "set", "node.zone", zone, *CONF)
            self.assertNotIn("restart", self.site.execute("e", "koi", "reconfigure", *CONF))

        label("west")
        self.await_problem("QUORUM_NEEDS_ZONE")
        label("north")
        self.assertEqual(self.primary, self.site.await_replicating())
