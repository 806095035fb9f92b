"""What scripts print for koi, and a long failure, on a real daemon. One node on loopback, no root."""

import tempfile
import unittest
from pathlib import Path

from harness.case import LONG_LEASE, PATIENCE, PAUSE
from harness.machines import demo

# `status` prints the file "say" and more lines than koi keeps; `start` counts its failures.
SERVICE = """\
#!/bin/sh
cd "$KOI_DEMO" || exit 1
case $1 in
  status) cat say; seq 6 ;;
  start)
    echo >>starts
    [ "$(wc -l <starts)" -gt 125 ] || exit 1
    echo "KOI_PROGRESS replayed 5 GB"
    until [ -e go ]; do sleep 0.1; done ;;
esac
"""


class ScriptLinesTest(unittest.TestCase):
    def eventually(self, condition, what):
        try:
            return demo.await_that(condition, PATIENCE, what, PAUSE)
        except demo.Failure as failure:
            self.fail(f"{failure}\n{self.node.status()}\n{self.cluster.complaints()}")

    def shows(self, verdict, problem):
        def shown():
            status = self.node.status()
            problems = [(each["text"], each["next"]) for each in status["problems"]]
            return status["verdict"] == verdict and problem in problems

        self.eventually(shown, f"status says {verdict} with {problem}")

    def test_a_node_returns_after_many_failures_and_shows_what_its_scripts_print(self):
        with tempfile.TemporaryDirectory() as services:
            script = Path(services, "db")
            script.write_text(SERVICE, encoding="ascii")
            script.chmod(0o755)
            times = LONG_LEASE.partition("{")[2].rpartition("}")[0]
            times += "auto_recover_time 1ms\nstatus_interval 200ms\n"
            self.cluster = demo.Cluster(["a"], services, rule="quorum 1", times=times)
        self.addCleanup(self.cluster.remove)
        self.cluster.environment["KOI_PRIORITY"] = "normal"
        self.node = self.cluster.nodes["a"]
        say = self.cluster.folder / "say"
        say.write_text("KOI_PROBLEM fsync is off\nKOI_ADVICE turn it on\n")

        starts = self.cluster.folder / "starts"
        starts.touch()

        self.node.start()
        for count in range(5, 126, 5):
            self.eventually(lambda c=count: starts.stat().st_size >= c, f"{count} starts have failed")
        self.eventually(lambda: "replayed 5 GB" in str(self.node.status()), "the 126th start progresses")
        (self.cluster.folder / "go").touch()
        self.shows("DEGRADED", ("db: fsync is off", "turn it on"))
        self.assertIn("Its services report a problem", self.node.ask("promote", 30, node="a")["message"])
        say.write_text("KOI_NOTICE a copy is set aside\nKOI_ADVICE remove it\n")
        self.shows("OK", ("db: a copy is set aside", "remove it"))

        self.assertEqual(1, self.node.log.read_text().count("fsync is off"))
