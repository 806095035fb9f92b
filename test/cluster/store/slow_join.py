"""`koi init` on one machine and `koi join` on the others, with real daemons."""

import shutil
import unittest

from lifecycle_case import CONF, LifecycleCase


class Join(LifecycleCase):
    def test_three_machines_become_a_cluster_that_survives_restarts_and_losses(self):
        a = self.site["a"]
        self.three()
        self.set(a, "site/owner", "me")
        self.eventually(lambda: not any(self.problems(self.site[name]) for name in "abc"), "no problems")

        self.obeyed(a, "config", "set", "group.default.prefer", "b", *CONF)
        self.obeyed(a, "config", "check", *CONF)
        self.obeyed(a, "reconfigure")

        self.stop("a", "b", "c")
        for name in "cb":
            self.site[name].start()
        self.eventually(lambda: self.value(self.site["b"], "site/owner") == "me", "b and c find each other")

        # The first node lists only itself in koi.conf. With an empty disk it must not found another cluster.
        shutil.rmtree(a.folder / "state")
        (a.folder / "state").mkdir(mode=0o700)
        self.site.network.unplug("a", "lan")
        since = len(a.said())
        a.start()
        self.eventually(lambda: "b, c" in a.said(since), "a waits for the others")
        self.site.network.heal()
        self.whole("abc")
        self.assertEqual("me", self.value(a, "site/owner", stale=True))


class Runner(LifecycleCase):
    names = ("a", "b", "c", "d")

    def test_a_runner_joins_through_a_node_that_does_not_lead(self):
        self.three()
        follower = next(name for name in "abc" if name != self.leader())
        address = f"10.9.0.{'abc'.index(follower) + 1}"
        self.join("d", self.token(follower, "--address", address), "--no-elector")
        self.eventually(self.site.settled, "all hear d")
        self.assertEqual(["a", "b", "c"], sorted(self.whole("abc")))
        self.eventually(lambda: self.site["a"].koi("promote", "d").returncode == 0, "d is promoted")


class Replacement(LifecycleCase):
    names = ("a", "b", "c", "d")

    def test_a_replacement_with_the_wrong_name_is_told_how_to_correct_it(self):
        self.three()
        self.stop("c")
        self.eventually(lambda: self.site["a"].koi("status").returncode == 4, "c is missed")
        said = self.obeyed(self.site["d"], "join", self.token("a"), "--replace", *CONF)
        self.assertIn("replaces nothing, and c is still missing", said)
        self.obeyed(self.site["a"], "member", "remove", "d", "--yes")
        self.join("d", self.token("a"), "--name", "c", "--replace", "--force")
        self.eventually(lambda: self.site["a"].koi("status").returncode == 0, "the cluster is whole")
        nodes = self.obeyed(self.site["a"], "upgrade", "status").splitlines()[3:]
        self.assertEqual(["a", "b", "c"], [line.split()[0] for line in nodes])


class Witness(LifecycleCase):
    def test_a_witness_needs_no_fence_section(self):
        a, b, c = self.site.machines.values()
        first, second = self.found()
        self.eventually(self.site.settled, "a leads")
        self.obeyed(a, "config", "set", "fence.command", "/bin/false", *CONF)
        self.obeyed(a, "reconfigure")
        self.assertIn("fence section", self.obeyed(b, "join", first, *CONF))
        self.assertNotIn("fence section", self.obeyed(c, "join", second, "--witness", *CONF))
        self.obeyed(c, "config", "set", "group.default.class", "fence", *CONF)


class Refusals(LifecycleCase):
    names = ("a", "b", "c", "d")

    def test_a_refused_token_changes_nothing_and_a_lost_answer_does_not_spend_it(self):
        first, second = self.found()
        self.eventually(self.site.settled, "a leads")
        self.obeyed(self.site["d"], "init", "--folder", "/etc/koi/other")
        foreign = self.token("d", "-f", "/etc/koi/other/koi.conf", "--address", "10.9.0.1")
        expired = self.token("a", "--ttl", "1s")
        self.refused("b", ("join", first[:-3], *CONF), "incomplete or mistyped")
        self.refused("b", ("join", foreign, *CONF), "for another cluster")
        self.refused("b", ("join", first, "--name", "a", *CONF), "a node named a is running")
        self.refused("b", ("join", expired, *CONF), "the token expired at")
        self.assertEqual(["services"], self.files("b"))

        def spent():
            self.site["b"].koi("join", first, "--timeout", "1s", *CONF)
            return "Node b at 10.9.0.2:42012 joined" in self.site["a"].said()

        self.site.network.deafen("b", "lan")
        self.eventually(spent, "the token is spent, and the answer lost")
        self.site.network.heal()
        self.refused("c", ("join", first, "--name", "b", *CONF), "already used by node b")
        self.refused("c", ("join", second, "--name", "b", *CONF), "already has a node named b")
        self.join("b", first)
        self.join("c", second, "--witness")
        self.whole("abc")
        self.assertNotIn("koi.conf.joining", self.files("b"))


if __name__ == "__main__":
    unittest.main()
