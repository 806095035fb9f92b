"""The procedure of docs/how-to/disaster-recovery.md for any database, with the sites in two subnets."""

import json
import re
import sys
import time
import unittest

from harness.case import LONG_LEASE
from harness.network import run
from harness.pgclient import DatabaseError
from harness.postgresql_site import CONF, PATIENCE
from harness.routed import ROUTER, RoutedSite

MAIN = ("a", "b", "c")


class TwoSites(RoutedSite):
    """a, b and c are the main site, and d is distant. A subclass adds `writer_for` and `kept_rows`."""

    layout = {"a": 1, "b": 1, "c": 1, "d": 2}  # noqa: RUF012 (never changed)

    def zone(self, name):
        return ("--zone", "main") if name in MAIN else ("--zone", "far", "--distant")

    def synchronous_standbys(self, master):
        return [name for name in MAIN if name != master]

    def link(self, up):
        """The router drops what one site sends to the other. The client still reaches both."""
        router = self.network.machine(ROUTER)
        for source, target in ((1, 2), (2, 1)):
            rule = ("from", f"10.9.{source}.0/24", "to", f"10.9.{target}.0/24", "blackhole")
            run("ip", "-n", router, "rule", "del" if up else "add", *rule)


class DisasterScenarios:
    """For a `DefinitionCase` that has `missing`, `new_site` and `definition`. The tests share a cluster."""

    names = (*MAIN, "d")
    first_id = 1

    @classmethod
    def setUpClass(cls):
        if (reason := cls.missing()) is not None:
            raise unittest.SkipTest(reason)
        cls.site = cls.new_site(cls.names)
        cls.addClassCleanup(cls.site.remove)

    def setUp(self):
        if not self.site.running():
            self.site.install(LONG_LEASE, services=False)
            self.settle()
            self.assertEqual("done", self.apply(self.definition())["state"])
            self.site.create_application(self.site.await_replicating())
        self.primary = self.site.await_replicating()
        self.assertIn(self.primary, MAIN)
        self.assertEqual({"a": True, "b": True, "c": True, "d": False}, self.votes())

    def koi(self, name, *words):
        return self.site.execute(name, "koi", *words, *CONF)

    def votes(self):
        members = json.loads(self.koi("d", "member", "list", "-o", "json").splitlines()[-1])["members"]
        return {member["name"]: member["role"] != "learner" for member in members}

    def write_to(self, *names):
        """Starts a client that writes to whichever of these nodes is master."""
        writer = self.site.writer_for(names, pause=0.02, timeout=5)
        DisasterScenarios.first_id += 1_000_000
        writer.first_id = DisasterScenarios.first_id
        writer.start()
        self.addCleanup(writer.stop)
        self.await_writes(writer)
        return writer

    def await_writes(self, writer, rows=10):
        since = time.monotonic()
        self.eventually(lambda: writer.rows_since(since) >= rows, "writes succeed", PATIENCE)

    def lost_rows(self, writer, name):
        def ask():
            try:
                with writer.connect(self.site.server(name)) as connection:
                    return [writer.lost_rows(connection)]
            except DatabaseError:
                return None

        return self.eventually(ask, f"{name} answers", PATIENCE)[0]

    def await_problem(self, name, code, text=""):
        def find():
            problems = (self.site[name].status() or {"problems": []})["problems"]
            return next((each for each in problems if each["code"] == code and text in each["text"]), None)

        return self.eventually(find, f"status on {name} says {code} {text}", PATIENCE)

    def move(self, target, writer, what):
        since = time.monotonic()
        self.koi("a", "move", "default", target)
        self.await_writes(writer)
        outage = writer.longest_outage(since)
        print(f"{what}: outage {outage:.2f} s", file=sys.stderr, flush=True)
        self.assertEqual([], self.lost_rows(writer, target))

    def take_over(self):
        """Step 2 of the page. Returns a client of the distant site."""
        self.await_problem("d", "DISTANT_COPY_CUT_OFF")
        print(self.site["d"].run("koi", "status", *CONF).stdout, file=sys.stderr)
        refused = self.site["d"].run("koi", "force-new-cluster", "--yes", *CONF)
        self.assertIn("needs --main-site-is-off", refused.stdout)
        self.assertNotEqual(0, refused.returncode)
        said = self.koi("d", "force-new-cluster", "--main-site-is-off")
        print(said, file=sys.stderr)
        self.assertRegex(said, r"the master [abc] last answered at 20\S+Z, with position \d")
        self.await_problem("d", "GROUP_NO_MASTER", "is at position")
        self.assertIn("d is master", self.koi("d", "elect", "--accept-data-loss"))
        return self.write_to("d")

    def go_back(self, old_writer, new_writer):
        """Steps 3 and 4, once both sites hear each other."""
        self.assertIn("koi rejoin", self.await_problem("a", "STORE_FOREIGN", "has taken over")["next"])
        self.assertIn("koi rejoin", self.await_problem("d", "STORE_FOREIGN")["next"])
        self.assertIn("koi rejoin", self.await_problem("d", "QUORUM_NOT_REDUNDANT")["next"])
        print(self.site["a"].run("koi", "status", *CONF).stdout, file=sys.stderr)
        refused = self.site["a"].run("koi", "elect", "--accept-data-loss", *CONF)
        self.assertIn("has taken over", refused.stdout)
        refused = self.site["d"].run("koi", "rejoin", "--yes", *CONF)
        self.assertIn("this node has taken over from the main site", refused.stdout)
        lost = self.lost_rows(old_writer, "d")
        self.assertNotEqual([], lost)

        for name in MAIN:
            self.koi(name, "rejoin", "--yes")
        self.eventually(lambda: self.site.replicating() == "d", "the main site follows d", 2 * PATIENCE)
        print(self.site["a"].run("koi", "status", *CONF).stdout, file=sys.stderr)
        history = json.loads(self.koi("d", "failovers", "-o", "json").splitlines()[-1])["failovers"]
        takeover = next(each for each in history if each.get("to") == "d" and each["group"] == "default")
        self.assertTrue(takeover.get("outageIsMinimum") or takeover["outageMillis"] > 0, takeover)
        notice = self.await_problem("a", "LOST_WRITES_KEPT")
        self.assertRegex(notice["text"], self.lost_writes(len(lost)))
        (copy,) = self.site.kept_copies(self.primary)
        self.assertEqual(set(), set(lost) - self.site.kept_rows(self.primary, copy))
        self.koi("a", "replica", "prune", "--yes")

        new_writer.stop()
        writer = self.write_to(*self.names)
        self.koi("a", "status", "--wait", "3m")
        self.koi("a", "drain", "d")
        self.await_writes(writer)
        self.assertLessEqual({group["master"] for group in self.site["a"].status()["groups"]}, set(MAIN))
        self.koi("a", "undrain", "d")
        master = self.site.await_replicating()
        self.assertEqual([], self.lost_rows(new_writer, master) + self.lost_rows(writer, master))
        self.eventually(lambda: not self.votes().get("d", True), "d has no vote again", PATIENCE)

    def test_a_move_to_the_distant_node_and_back_loses_nothing(self):
        refused = self.site["d"].run("koi", "force-new-cluster", "--main-site-is-off", *CONF)
        self.assertIn("the cluster has a quorum", refused.stdout)
        writer = self.write_to(*self.names)
        self.move("d", writer, "a move to the distant node")
        self.assertEqual("d", self.site.await_replicating())
        self.move("a", writer, "a move from the distant node")

    def test_a_dead_link_delays_no_commit_and_no_move(self):
        writer = self.write_to(*MAIN)
        self.move(self.site.synchronous_standbys(self.primary)[0], writer, "a move with the link up")
        master = self.site.await_replicating()
        self.site.link(up=False)
        try:
            self.site.write_much(master)  # fills the socket to the distant node
            self.move(self.primary, writer, "a move with the link down")
            self.assert_quick_demotion(master)
        finally:
            self.site.link(up=True)

    def test_a_restart_and_a_drill_never_make_the_distant_node_master(self):
        writer = self.write_to(*MAIN)
        since = len(self.site["d"].said())
        for words in (
            ("restart", self.site.template),
            ("drill", "default", "--only", "failover", "--ready", "5m"),
        ):
            done = self.site["a"].run("koi", *words, "--yes", *CONF, seconds=900)
            self.assertEqual(0, done.returncode, done.stdout)
            master = self.site.await_replicating()
            self.assertEqual([], self.lost_rows(writer, master))
        group = self.site["a"].status()["groups"][0]
        self.assertEqual(set(MAIN), {each["node"] for each in group["proofs"] if each["state"] == "proven"})
        self.assertNotIn("default: promoting", self.site["d"].said()[since:])
        self.assertIn("default: promoting", self.site[master].said())

    def assert_quick_demotion(self, name):
        """A subclass checks that the server did not wait for the distant node."""

    def test_the_main_site_is_lost_and_returns_connected(self):
        writer = self.write_to(*MAIN)
        self.site.link(up=False)
        self.await_writes(writer)  # these rows are lost
        writer.stop()
        for name in MAIN:
            self.site.power_off(name)
        self.site.link(up=True)
        distant = self.take_over()

        probe = self.site.writer_for(MAIN, pause=0.02)
        probe.start()
        self.addCleanup(probe.stop)
        self.site.power_on()
        self.await_problem("a", "GROUP_NO_MASTER", "has taken over")
        self.site.link(up=False)
        time.sleep(8)  # several leases: it serves nothing, also without the link
        self.assertIn("has taken over", self.site["a"].run("koi", "elect", *CONF).stdout)
        self.site.link(up=True)
        probe.stop()
        self.assertEqual([], probe.acknowledged)
        self.assertEqual({None}, {group["master"] for group in self.site["a"].status()["groups"]})
        self.go_back(writer, distant)

    def test_the_main_site_was_only_cut_off_and_stops_when_the_link_returns(self):
        writer = self.write_to(*MAIN)
        self.site.link(up=False)
        distant = self.take_over()
        self.await_writes(writer)  # there are two masters

        since = time.monotonic()
        self.site.link(up=True)
        self.eventually(
            lambda: self.site["a"].status()["groups"][0]["master"] is None, "the main site has no master"
        )
        writer.stop()
        print(f"two masters for {writer.acknowledged[-1][2] - since:.2f} s more", file=sys.stderr)
        self.await_writes(distant)
        self.go_back(writer, distant)


def row_ids(output):
    return {int(word) for word in re.findall(r"(?m)^\d+$", output)}
