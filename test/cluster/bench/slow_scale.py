"""bench/scale comes to its end with real and with light runners, and can tell two masters from one."""

import json
import subprocess
import tempfile
import unittest
from argparse import Namespace
from dataclasses import fields, replace
from pathlib import Path
from unittest import mock
from xml.etree import ElementTree

from bench.scale import measure_all
from bench.scale_masters import Masters
from bench.scale_report import Result, summaries, targets
from harness.case import lacking
from harness.cluster import Failure
from harness.machines import ROOT
from harness.programs import finish

# Its daemons must keep their leases: see test/side_by_side.py.
ALONE = True


def scale(*words):
    command = [ROOT / "bench/scale", *words]
    return finish(subprocess.Popen(command, text=True, stdout=subprocess.PIPE, stderr=subprocess.PIPE))


class ScaleTest(unittest.TestCase):
    @unittest.skipIf(lacking(), lacking())
    def test_it_measures_and_reports_saved_results_alike(self):
        with tempfile.TemporaryDirectory() as folder:
            saved, plot = Path(folder, "results.json"), Path(folder, "plot.svg")
            shortest = ["--sizes", "2,40", "--rest", "1", "--seconds", "1"]
            done = scale(*shortest, "--json", saved, "--svg", plot)
            self.assertEqual(0, done.returncode, done.stderr)
            real, light = json.loads(saved.read_text())["results"]
            self.assertEqual((False, 1, 0), (real["light"], real["lost_masters"], real["overlaps"]))
            self.assertEqual((True, 4, 0), (light["light"], light["lost_masters"], light["overlaps"]))
            self.assertGreater(light["runner_datagrams"], 0)

            plot.unlink()
            again = scale("--from-json", saved, "--svg", plot)
            self.assertEqual(done.stdout.split("\n\n")[:2], again.stdout.split("\n\n")[:2])
            self.assertEqual(12, len(ElementTree.parse(plot).findall(".//{*}circle")))

    def test_the_sizes_before_one_that_fails_are_kept(self):
        asked = Namespace(n=2, sizes=[3, 10, 100], normal=9, real=9, rest=0, seconds=1, logs=None, json=None)
        outcomes = ["of 3", Failure("overloaded"), "of 3", "of 10", Failure("overloaded")]
        with (
            mock.patch("bench.scale.Site", **{"return_value.__exit__.return_value": False}),
            mock.patch("bench.scale.measure", side_effect=outcomes),
        ):
            self.assertEqual(["of 3", "of 3", "of 10"], measure_all(asked))

    def test_rounds_give_the_median_but_do_not_hide_a_single_overlap(self):
        zeros = Result(*(0 for _ in fields(Result)))
        base = replace(zeros, runners=3, profile="normal", runners_late_millis=None)
        results = [
            replace(base, status_millis=900.0),
            replace(base, runners=10),
            replace(base, status_millis=100.0, overlaps=1),
            replace(base, status_millis=200.0),
        ]
        expected = [
            replace(base, rounds=3, status_millis=200.0, overlaps=1),
            replace(base, rounds=1, runners=10),
        ]
        self.assertEqual(expected, summaries(results))

    def test_a_missed_target_names_its_sizes(self):
        zeros = Result(*(0 for _ in fields(Result)))
        results = [replace(zeros, runners=100), replace(zeros, runners=250, moved_with_leader=1)]
        self.assertEqual(
            ["no master is demoted when the leader is lost (250 runners)"],
            [what for what, met in targets(results) if not met],
        )

    def test_a_promote_before_the_other_master_has_ended_is_an_overlap(self):
        masters = Masters({"a": "db", "b": "db", "c": "db", "d": "web"})
        masters.script(1, "a", "promote-begins")
        masters.script(2, "d", "promote-begins")
        masters.killed("a", 3)
        masters.script(4, "b", "promote-begins")
        self.assertEqual([], masters.overlaps())

        masters.script(5, "b", "demote-begins")
        masters.script(6, "c", "promote-begins")
        masters.script(7, "b", "demote-ends")
        self.assertEqual([("b", "c")], [(first.node, second.node) for first, second in masters.overlaps()])
        self.assertEqual(1, masters.demotions(since=0))
