"""Data-aware failover with real daemons, and a shell service whose position is a number in a file."""

import shlex
import subprocess
from harness.case import LONG_LEASE
from harness.machines import now
from store_case import StoreCase


class ReplicationCase(StoreCase):
    rest = LONG_LEASE

    @classmethod
    def build(cls):
        super().build()
        for machine in cls.site.machines.values():
            machine.service("2-rows")
            data = machine.folder / "data"
            data.mkdir()
            (data / "rows").write_text("1\n", encoding="ascii")
            (data / "role").write_text("stopped\n", encoding="ascii")

    def file(self, name, which):
        return self.site[name].folder / "data" / which

    def read(self, name, which):
        path = self.file(name, which)
        return path.read_text(encoding="ascii").strip() if path.exists() else ""

    def rows(self, name):
        return int(self.read(name, "rows"))

    def set_rows(self, rows, *names):
        for name in names:
            self.file(name, "rows.test").write_text(f"{rows}\n", encoding="ascii")
            self.file(name, "rows.test").rename(self.file(name, "rows"))

    def write(self, count, master, *standbys):
        """Acknowledged writes, which reach these standbys only. Returns the number of rows."""
        rows = self.rows(master) + count
        self.set_rows(rows, master, *standbys)
        return rows

    def power_off(self, name):
        self.site[name].kill()
        self.file(name, "role").write_text("stopped\n", encoding="ascii")

    def settle_on(self, master):
        """All is well, this node is master, and the others may acknowledge its writes."""
        if self.settle() != master:
            self.obeyed(self.site["a"], "promote", master)
        others = " ".join(machine.name for machine in self.site.others(master))
        self.eventually(lambda: self.read(master, "sync") == f"1 of {others}", "both standbys acknowledge")
        self.assertEqual(master, self.settle())

    def assert_all_follow(self, master, rows):
        self.assertEqual(master, self.settle())
        self.assertEqual([rows] * 3, [self.rows(name) for name in self.names])

    def await_problem(self, name, words):
        return self.eventually(
            lambda: next((text for text in self.problems(self.site[name]) if words in text), None),
            f"status says {words}",
        )


class ReplicationTest(ReplicationCase):
    def test_the_replica_that_was_cut_off_does_not_become_master(self):
        self.settle_on("a")
        self.write(100, "a", "b", "c")
        self.obeyed(self.site["a"], "promote", "c")
        self.assertRegex(self.read("a", "calls"), r"demote move \d+")
        self.settle_on("c")
        epoch = self.site["c"].status()["groups"][0]["epoch"]
        self.assertEqual(f"follow c 10.9.0.3 {epoch}", self.read("a", "calls").splitlines()[-1])

        self.site.network.unplug("a", "lan")
        rows = self.write(500, "c", "b")
        since = now()
        self.power_off("c")
        self.site.network.heal()

        self.assertEqual("b", self.promoted(since).node)
        self.assert_all_follow("b", rows)

    def test_it_waits_for_a_missing_answer_until_the_loss_is_accepted(self):
        self.settle_on("c")
        rows = self.rows("a")
        self.write(50, "c", "b")
        since = now()
        self.file("b", "unreadable").touch()
        self.addCleanup(self.file("b", "unreadable").unlink, missing_ok=True)
        self.power_off("c")

        self.await_problem("a", "--accept-data-loss")
        self.await_problem("a", "rows/position failed: exit code 1; last output: cannot read the data")
        self.assertNotEqual(0, self.site["a"].koi("promote", "a").returncode)
        self.assertEqual([], [line for line in self.site.log.lines(since) if line.action == "promote"])

        self.obeyed(self.site["a"], "promote", "a", "--accept-data-loss")
        self.file("b", "unreadable").unlink()
        self.assert_all_follow("a", rows)

    def test_a_move_to_a_standby_that_is_behind_is_undone(self):
        self.settle_on("a")
        rows = self.write(30, "a", "b")
        since = now()

        done = self.site["a"].koi("promote", "c")

        self.assertNotEqual(0, done.returncode, done.stdout)
        self.assertIn("The move was undone", done.stdout)
        self.assertEqual("a", self.promoted(since).node)
        self.assert_all_follow("a", rows)

    def test_after_a_restart_of_everything_a_wiped_replica_is_no_answer(self):
        self.settle_on("a")
        rows = self.write(70, "a", "b")
        for name in self.names:
            self.power_off(name)
        self.set_rows(0, "b")
        since = now()

        self.site["b"].start()
        self.site["c"].start()
        self.assertIn("--accept-data-loss", self.await_problem("c", "b has no data"))
        self.assertEqual([], [line for line in self.site.log.lines(since) if line.action == "promote"])

        self.site["a"].start()
        self.assertEqual("a", self.promoted(since).node)
        self.assert_all_follow("a", rows)


class AcceptedLossTest(ReplicationCase):
    def test_passing_over_a_node_that_is_ahead_asks_on_a_terminal_and_warns_elsewhere(self):
        c = self.site["c"]
        self.settle_on("a")
        self.obeyed(c, "stop", "c")
        self.eventually(lambda: "the replica set is a, b;" in self.obeyed(c, "events"), "c has left the set")
        self.write(40, "a", "b")
        self.obeyed(c, "demote")
        for order in (("stop", "a"), ("stop", "b"), ("start", "c")):
            self.obeyed(c, *order)
        self.eventually(lambda: c.koi("status").stdout.count("answered") == 3, "all have given a position")
        lead = "c is known to lack writes. a is reachable and ahead of c by 40"
        for order in (["promote", "c"], ["move", "default", "c"], ["elect"]):
            with self.subTest(order):
                said = self.declined(c, *order, "--accept-data-loss")
                self.assertRegex(said, f"(?s){lead}.*y/N.*nothing is changed")
        self.assertRegex(self.obeyed(c, "promote", "c", "--accept-data-loss"), f"(?s){lead}.*c is master")

    def declined(self, machine, *words):
        """What the command prints on a terminal, where the answer is no."""
        line = shlex.join(map(str, machine.command("koi", *words)))
        options = {"input": "n\n", "text": True, "capture_output": True, "env": machine.environment()}
        return subprocess.run(
            ["script", "-qc", line, "/dev/null"], check=False, timeout=120, **options
        ).stdout


class ForcedClusterTest(ReplicationCase):
    """Only c has ever been master, so the old voters have stored no epoch of their own."""

    rest = LONG_LEASE + "group default {\n  prefer c\n}\n"

    def test_old_voters_that_have_heard_the_new_master_promote_no_old_data(self):
        a, b, c = (self.site[name] for name in self.names)
        self.settle_on("c")
        self.assertEqual({"c"}, {line.node for line in self.site.log.lines() if line.action == "promote"})
        self.power_off("a")
        self.power_off("b")
        self.eventually(lambda: c.koi("force-new-cluster", "--yes").returncode == 0, "c has lost its quorum")
        self.eventually(lambda: c.koi("promote", "c", "--accept-data-loss").returncode == 0, "c is master")
        rows = self.write(40, "c")
        since = now()

        self.site.start()
        self.assertIn("run `koi rejoin` here", self.await_problem("a", "belongs to a later store"))
        self.assertIn("run `koi rejoin` there", self.await_problem("c", "belongs to another store"))
        self.eventually(lambda: "belongs to another store" in a.said() + b.said(), "c holds up the grant")
        for name in self.names:
            self.power_off(name)
        a.start()
        b.start()
        self.await_problem("a", "the replica set is outdated")

        # The administrator gives the forced store up. Its data is still the latest.
        c.start()
        self.eventually(c.status, "c answers")
        self.obeyed(c, "rejoin", "--yes")
        self.whole("abc")
        promoted = {line.node for line in self.site.log.lines(since) if line.action == "promote"}
        self.assertLessEqual(promoted, {"c"})
        self.eventually(lambda: a.koi("elect", "--accept-data-loss").returncode == 0, "one is elected")
        self.assert_all_follow("c", rows)
