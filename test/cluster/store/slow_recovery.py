"""Backup, restore and force-new-cluster with real daemons."""

import unittest

from harness.machines import now
from lifecycle_case import CONF, LifecycleCase

BACKUP = "/etc/koi/state.backup"


class RecoveryCase(LifecycleCase):
    def epoch(self, name):
        return self.site[name].status()["groups"][0]["epoch"]

    def kept(self, name):
        return list((self.site[name].folder / "state").glob("store.old-*/*.base"))


class Restore(RecoveryCase):
    def test_a_backup_brings_back_keys_and_orders_in_a_new_generation(self):
        a, b, c = (self.site[name] for name in "abc")
        self.three()
        for number in range(100):
            self.set(a, f"bulk/{number}", str(number) * 15_000)
        self.set(a, "site/owner", "before")
        self.obeyed(a, "drain", "c")
        self.assertIn("101 keys", self.obeyed(b, "backup", BACKUP))
        self.refused("b", ("backup", "/etc/koi/koi.key"), "is not a backup of koi")
        file = b.folder / "etc/state.backup"
        self.assertEqual(0o600, file.stat().st_mode & 0o777)
        revision, epoch = self.set(a, "site/owner", "after"), self.epoch("a")

        (b.folder / "etc/cut").write_bytes(file.read_bytes()[:-1])
        self.refused("b", ("restore", "/etc/koi/cut", "--yes"), "it is damaged")
        self.refused("b", ("restore", BACKUP, "--yes"), "running with a quorum")
        self.refused("b", ("rejoin",), "No other store is heard", code=2)
        self.stop("a", "b", "c")
        self.refused("b", ("restore", BACKUP), "needs --yes", code=2)
        self.assertFalse((b.folder / "state/recovery").exists())

        self.assertIn("Start koinode", self.obeyed(b, "restore", BACKUP, "--yes"))
        self.obeyed(a, "rejoin", "--yes")
        self.site.start()
        self.eventually(lambda: "elector c belongs to another store" in b.said(), "c holds up the grant")
        self.obeyed(c, "rejoin", "--yes")
        self.whole("abc")
        self.eventually(self.site.settled, "all are well")
        self.assertEqual("before", self.value(c, "site/owner"))
        self.assertEqual("99" * 15_000, self.value(a, "bulk/99"))
        self.assertGreater(self.set(a, "site/owner", "again"), revision)
        self.assertGreater(self.epoch("a") >> 32, epoch >> 32)
        self.refused("a", ("promote", "c"), "drained")
        self.assertTrue(all(self.kept(name) for name in "abc"))


class ForceNewCluster(RecoveryCase):
    def test_one_survivor_goes_on_and_an_old_member_is_kept_out_until_it_rejoins(self):
        a, b, c = (self.site[name] for name in "abc")
        self.three()
        self.set(c, "site/owner", "kept")
        self.whole("abc")
        epoch = self.epoch("c")
        self.refused("c", ("force-new-cluster", "--yes"), "has a quorum")
        a.kill()
        b.kill()

        since = now()
        self.assertIn("Done", self.obeyed(c, "force-new-cluster", "--yes"))
        self.assertEqual("c", self.promoted(since).node)
        self.assertIn("a lease from before this store may be valid", c.said())
        self.assertGreater(self.epoch("c") >> 32, epoch >> 32)
        self.assertEqual("kept", self.value(c, "site/owner"))
        self.assertTrue(self.kept("c"))

        b.start()
        self.eventually(lambda: "another store" in " ".join(self.problems(c)), "b is seen, and kept out")
        self.assertEqual(["c"], list(self.whole("c")))
        self.assertNotIn("No other store", self.obeyed(b, "rejoin", "--yes"))
        self.whole("bc")
        self.assertIn("no longer expects it", self.obeyed(c, "member", "remove", "a", "--yes"))

        self.stop("b", "c")
        b.start()
        c.start()
        self.whole("bc")
        self.assertEqual("kept", self.value(b, "site/owner"))


class TwoVoters(RecoveryCase):
    names = ("a", "b")

    def advice(self, machine):
        """What status, why and confirm-dead say once b is missed."""
        self.eventually(lambda: machine.status()["electors"]["heard"] == 1, "b is missed")
        asked = (["status"], ["why"], ["confirm-dead", "b", "--yes", "--reason", "test", "--timeout", "3s"])
        return [" ".join(machine.koi(*words).stdout.split()) for words in asked]

    def test_the_survivor_is_told_a_way_out_that_works(self):
        a, b = self.site["a"], self.site["b"]
        said = self.obeyed(b, "join", self.found()[0], *CONF)
        self.start("b")
        self.whole("ab")
        self.assertIn("tiebreak manual", said)
        self.assertIn("gateway", a.koi("status").stdout)
        b.kill()
        self.eventually(lambda: a.status()["leader"] is None, "a has stepped down")
        for text in self.advice(a):
            self.assertIn("`koi force-new-cluster` on a", text)
            self.assertNotRegex(text, "join-token|tiebreak")
        since = now()
        self.obeyed(a, "force-new-cluster", "--yes")
        self.assertEqual("a", self.promoted(since).node)


class TiebreakAsInitAdvises(RecoveryCase):
    names = ("a", "b")

    def test_the_second_node_joins_a_pair(self):
        a = self.site["a"]
        said = self.obeyed(a, "init", *CONF)
        self.assertIn("`koi config set cluster.tiebreak CHOICE`", said)
        self.obeyed(a, "config", "set", "cluster.tiebreak", "manual")
        self.start("a")
        self.join("b", next(word for word in said.split() if word.startswith("koi1-")))
        self.eventually(lambda: "The tiebreak is manual" in a.koi("status").stdout, "it is in force")


class TwoElectorsWithoutAStore(TwoVoters):
    def test_the_survivor_is_told_a_way_out_that_works(self):
        a = self.site["a"]
        options = ("--no-store", "--password", "two electors", "--address", "a=10.9.0.1,b=10.9.0.2")
        for name in self.names:
            self.obeyed(self.site[name], "init", *options, *CONF)
            self.start(name)
        self.eventually(lambda: a.koi("promote", "b").returncode == 0, "b is master")
        self.stop("b")
        for text in self.advice(a):
            self.assertIn("`koi config set cluster.quorum 1`", text)
        since = now()
        self.obeyed(a, "config", "set", "cluster.quorum", "1")
        self.obeyed(a, "reconfigure")
        self.assertEqual("a", self.promoted(since).node)


if __name__ == "__main__":
    unittest.main()
