"""Checks that only rank, on three real daemons with a store. On loopback, no root."""

import re
import subprocess
import tempfile
import unittest
from pathlib import Path

from harness.case import LONG_LEASE, PATIENCE, PAUSE
from harness.machines import demo

MANUAL = Path(__file__).resolve().parents[3] / "docs/reference/local-services.md"

# Notes every action but status.
SERVICE = """\
#!/bin/sh
[ "$1" = status ] || echo "$KOI_NODE $1" >>"$KOI_DEMO/actions"
"""

DEFINITION = """\
group web {
  profile relaxed
  prefer a
  service app {
    script promote { text "#!/bin/sh\\n" }
    script demote { text "#!/bin/sh\\n" }
  }
  service uplink {
    on_failure rank
    status_interval 200ms
    script status { text "#!/bin/sh\\n%s\\n" }
  }
}
"""


def procedure():
    """The commands of the manual's section: those that add the check, and the one that fails it."""
    section = MANUAL.read_text().partition("## Writing a folder by hand")[2].partition("\n## ")[0]
    return re.findall(r"(?m)(?:^    .*\n)+", section)


class RankingTest(unittest.TestCase):
    def setUp(self):
        with tempfile.TemporaryDirectory() as services:
            script = Path(services, "app")
            script.write_text(SERVICE, encoding="ascii")
            script.chmod(0o755)
            times = LONG_LEASE.partition("{")[2].rpartition("}")[0]
            self.cluster = demo.Cluster(["a", "b", "c"], services, rule='electors "a, b, c"', times=times)
        self.addCleanup(self.cluster.remove)
        self.cluster.environment["KOI_PRIORITY"] = "normal"
        self.nodes = self.cluster.nodes
        common = self.cluster.folder / "services"
        for node in self.nodes.values():
            own = node.folder / "services"
            own.mkdir()
            (own / "app").hardlink_to(common / "app")
            node.conf.write_text(node.conf.read_text().replace(str(common), str(own)))
        self.cluster.start()
        self.master = self.eventually(self.cluster.settled, "the cluster is well").name

    def eventually(self, condition, what):
        try:
            return demo.await_that(condition, 2 * PATIENCE, what, PAUSE)
        except demo.Failure as failure:
            self.fail(f"{failure}\n{self.nodes['a'].status()}\n{self.cluster.complaints()}")

    def koi(self, *words):
        return self.cluster.koi(self.nodes["a"], *words)

    def run_on(self, name, commands):
        """The manual's paths become those of the node."""
        folder = self.nodes[name].folder
        own = commands.replace("/run/", f"{folder}/").replace("/etc/koi/", f"{folder}/")
        subprocess.run(["sh", "-ec", own], check=True)

    def group(self, name):
        status = self.nodes["a"].status() or {"groups": []}
        return next((group for group in status["groups"] if group["name"] == name), {})

    def await_master(self, group, name):
        def promoted():
            shown = self.group(group)
            return (shown.get("master"), shown.get("phase")) == (name, "Promoted")

        self.eventually(promoted, f"{name} is master of {group}")

    def await_results(self, *results):
        def shown():
            nodes = (self.nodes["a"].status() or {"nodes": []})["nodes"]
            found = {n["name"]: s["ranking"] for n in nodes for s in n["services"] if s["ranking"]}
            return found == dict(zip(self.nodes, results, strict=True))

        self.eventually(shown, f"the check is {results}")

    def test_the_manual_s_check_moves_the_group_but_never_takes_it_down(self):
        add, fail = procedure()
        for name, node in self.nodes.items():
            self.run_on(name, add)
            checked = self.cluster.koi(node, "config", "check")
            self.assertEqual(0, checked.returncode, checked.stdout)
        # The path in the script is each node's own.
        for node in self.nodes.values():
            (node.folder / "services/.node-specific").write_text("upstream/status\n")
        self.await_results("passing", "passing", "passing")
        self.eventually(self.cluster.settled, "the cluster is well")

        self.run_on(self.master, fail)
        second = self.eventually(
            lambda: (now := self.group("default").get("master")) != self.master and now, "the group moves"
        )
        self.await_master("default", second)
        status = self.koi("status")
        self.assertEqual(4, status.returncode)
        self.assertRegex(status.stdout, rf"(?s)^DEGRADED.*{self.master}: the ranking check upstream fails")
        self.eventually(lambda: "ranking-check" in self.koi("failovers").stdout, "the cause is on record")
        self.assertIn("the ranking check upstream fails", self.koi("events").stdout)

        # The standby first: until the master fails too, nothing has a reason to move.
        (third,) = set(self.nodes) - {self.master, second}
        self.run_on(third, fail)
        self.await_results(*("passing" if name == second else "failing" for name in self.nodes))
        self.run_on(second, fail)
        self.await_results("failing", "failing", "failing")
        self.assertIn("no healthy candidate is better", " ".join(self.koi("why").stdout.split()))
        self.assertEqual(second, self.group("default")["master"])
        self.assertNotIn("stop", (self.cluster.folder / "actions").read_text())

        self.nodes[second].terminate()
        survivor = self.nodes[third]
        self.eventually(
            lambda: (survivor.sees() or {}).get("master") in (self.master, third),
            "a node whose check fails takes over",
        )

    def test_a_definition_adds_and_edits_a_check_without_a_move(self):
        def apply(script, *options):
            file = self.cluster.folder / "cluster.conf"
            file.write_text(DEFINITION % script)
            return self.koi("apply", str(file), "--yes", "--settle", "1s", *options)

        applied = apply("test $KOI_NODE != c")
        self.assertEqual(0, applied.returncode, applied.stdout)
        self.await_results("passing", "passing", "failing")
        self.eventually(lambda: self.group("web").get("master") in ("a", "b"), "a better node is master")
        epoch = self.group("web")["epoch"]

        applied = apply("true")
        self.assertEqual(0, applied.returncode, applied.stdout)
        self.await_results("passing", "passing", "passing")

        applied = apply("false", "--ready", "5s")
        self.assertEqual(1, applied.returncode, applied.stdout)
        self.assertIn("the ranking check uplink no longer passes", " ".join(applied.stdout.split()))
        self.await_results("passing", "passing", "passing")
        self.assertEqual(epoch, self.group("web")["epoch"])
