"""The arithmetic of bench/rivals, and what its report makes of failed runs."""

import math
import tempfile
import unittest
from pathlib import Path
from unittest import mock
from xml.etree import ElementTree

from bench.comparison import chart, hosts, intervals, table, targets, usage
from bench.comparison.clients import Attempt, outcome
from bench.comparison.intervals import Interval
from bench.comparison.options import Options
from bench.comparison.results import Part, Results, Series


class IntervalsTest(unittest.TestCase):
    ANSWERS = [Interval("a", 0, 1), Interval("a", 9, 11), Interval("b", 14, 15), Interval("c", 17, 20)]

    def test_a_gap_before_the_fault_does_not_count(self):
        self.assertEqual(3, intervals.longest_gap(self.ANSWERS, since=10))

    def test_a_gap_that_spans_the_fault_counts_whole(self):
        self.assertEqual(3, intervals.longest_gap(self.ANSWERS, since=13))

    def test_a_change_of_host_between_two_pings_is_no_gap(self):
        self.assertEqual(0, intervals.longest_gap([Interval("a", 0, 1), Interval("b", 1.001, 2)], since=0))

    def test_takeover_runs_from_the_fault_to_another_host(self):
        self.assertEqual(6, intervals.takeover(self.ANSWERS, "a", since=8))
        self.assertIsNone(intervals.takeover(self.ANSWERS[:2], "a", since=8))

    def test_overlap(self):
        for expected, holdings in (
            (0, []),
            (0, [("a", 0, 1), ("b", 2, math.inf)]),
            (0, [("a", 0, 1), ("b", 1, math.inf)]),
            (2, [("a", 0, 3), ("b", 1, math.inf)]),
            (3, [("a", 0, math.inf), ("b", 1, 2), ("b", 5, 7)]),
            (4, [("a", 0, 5), ("b", 1, 4), ("c", 2, math.inf)]),
            (math.inf, [("a", 0, math.inf), ("b", 1, math.inf)]),
        ):
            with self.subTest(holdings):
                self.assertEqual(expected, intervals.overlap([Interval(*each) for each in holdings]))

    def test_taking_the_address_back_is_an_acquisition(self):
        holdings = [Interval("a", 0, 2), Interval("a", 3, math.inf)]
        self.assertEqual(1, intervals.acquisitions(holdings, since=1))
        self.assertEqual(["a"], intervals.current_holders(holdings))


class ClientsTest(unittest.TestCase):
    RETRIED = [Attempt(0, 9, "early"), Attempt(9, 11, "reset"), Attempt(12, 13, "refused"), Attempt(14, 15)]

    def test_a_wait_spans_the_attempts_of_one_transaction(self):
        histories = [[*self.RETRIED, Attempt(20, 21)], [Attempt(10, 14)]]
        self.assertEqual((2, 6, 1), outcome(histories, since=10, limit=5))

    def test_a_client_that_the_benchmark_ended_hangs(self):
        failed, wait, _ = outcome([[Attempt(10, 15, "timed out"), Attempt(15, 16)]], since=10, limit=5)
        self.assertEqual((1, math.inf), (failed, wait))
        results = results_of("echo cut wait", koi=Series([500]), keepalived=Series(unhealed=1))
        self.assertIn("| 500 ms | hangs (1 of 1) |", table.render(results, markdown=True))


class MemoryTest(unittest.TestCase):
    def test_a_library_counts_once_and_private_pages_for_each_process(self):
        def smaps(library):
            return (
                f"1000-2000 r-xp 00000000 fe:00 77 /lib/c.so\nRss: {library} kB\nAnonymous: 0 kB\n"
                "3000-4000 rw-p 00000000 00:00 0\nRss: 10 kB\nAnonymous: 10 kB\nVmFlags: rd wr\n"
            )

        self.assertEqual(320, usage.resident_kilobytes([smaps(300), smaps(200)]))


def results_of(metric, part="vip", seconds=0, **products):
    return Results({part: Part(seconds=seconds, metrics={metric: products})})


def verdict(results, label):
    return next(each[2:] for each in targets.verdicts(results) if each.label == label)


class ReportTest(unittest.TestCase):
    def test_a_ratio_is_of_medians(self):
        for koi, expected in (([190, 200, 900], ("2.00", "met")), ([210], ("2.10", "missed"))):
            results = results_of("silent gap", koi=Series(koi), keepalived=Series([100]))
            self.assertEqual(expected, verdict(results, "silent node, to keepalived"))

    def test_a_higher_rate_is_better(self):
        results = results_of("put rate", koi=Series([300]), etcd=Series([100]))
        self.assertEqual(("3.00", "met"), verdict(results, "puts a second with 32 clients, to etcd"))
        self.assertIn("| 300 | 100 |  |", table.render(results, markdown=True))

    def test_the_table_names_who_beats_koi(self):
        results = results_of("move gap", koi=Series([90]), keepalived=Series([8]), Pacemaker=Series([200]))
        self.assertIn("| 90 ms | 8 ms | 200 ms | keepalived |", table.render(results, markdown=True))

    def test_a_failed_run_is_no_figure_and_meets_no_target(self):
        results = results_of(
            "silent gap", koi=Series([10], ["late"]), keepalived=Series([100]), Pacemaker=Series([], ["late"])
        )
        self.assertEqual(("0.10", "missed: a run failed"), verdict(results, "silent node, to keepalived"))
        self.assertEqual(("", "missed: a run failed"), verdict(results, "silent node, to Pacemaker"))
        self.assertIn("| 10 ms, 1 failed | 100 ms | failed (1) |", table.render(results, markdown=True))

    def test_rows_that_are_worse_than_the_baseline_are_named(self):
        for metric, ours, before, expected in (
            ("move gap", [30, 40], [10, 20], "| 2.33 | in every run |"),
            ("move gap", [15, 45], [10, 20], "| 2.00 | the ranges overlap |"),
            ("move gap", [104], [100], "No row is over 5 % worse than koi 1.0."),
            ("move gap", [], [100], "| Virtual IP: planned move, outage | failed"),
            ("move overlap", [4], [0], "| Virtual IP: two masters, planned move |"),
            ("move overlap", [0], [0], "No row is"),
            ("put rate", [80], [100], "| Store: puts a second with 32 clients | 80 | 100 | 0.80 |"),
            ("put rate", [120], [100], "No row is"),
        ):
            results = results_of(metric, **{"koi": Series(ours), "koi 1.0": Series(before)})
            self.assertIn(expected, table.render(results, markdown=True))

    def test_the_baseline_is_the_second_column_and_no_rival(self):
        results = results_of(
            "move gap", keepalived=Series([8]), koi=Series([90]), **{"koi 1.0": Series([50])}
        )
        self.assertIn("| 90 ms | 50 ms | 8 ms | keepalived |", table.render(results, markdown=True))
        self.assertNotIn("koi 1.0", chart.render(results))

    def test_one_overlap_misses_the_target(self):
        results = results_of("silent overlap", koi=Series([0, 0, 4]))
        self.assertEqual(("4 ms", "missed"), verdict(results, "two masters, silent node"))

    def test_a_short_busy_run_meets_no_target(self):
        for count, seconds, expected in ((0, 30, "run too short"), (1, 30, "missed"), (0, 600, "met")):
            results = results_of("false failovers", "busy", seconds, koi=Series([count]))
            self.assertEqual(expected, verdict(results, "false failovers under load")[1])

    def test_a_busy_database_is_compared_with_an_idle_one_and_needs_all_connections(self):
        label = "write outage of a busy database, beyond an idle one"
        for busy, connections, expected in (
            (4000, 1000, ("1,500 ms", "met")),
            (4100, 1000, ("1,600 ms", "missed")),
            (2600, 50, ("100 ms", "too few connections")),
        ):
            metrics = {
                "postgresql lost": {"koi": Series([2500])},
                "postgresql lost busy": {"koi": Series([busy])},
            }
            results = Results({"postgresql": Part(connections=connections, metrics=metrics)})
            self.assertEqual(expected, verdict(results, label))

    def test_a_reload_has_a_limit_of_its_own(self):
        for millis, expected in ((2000, "met"), (2001, "missed")):
            results = results_of("postgresql reload", koi=Series([millis]))
            self.assertEqual(expected, verdict(results, "a setting that needs a reload")[1])

    def test_the_chart_shows_an_overlap_without_end(self):
        endless = Series()
        endless.add(math.inf)
        svg = chart.render(results_of("killed overlap", koi=Series([0]), keepalived=endless))
        texts = [each.text for each in ElementTree.fromstring(svg).findall("{*}text")]
        self.assertEqual(["koi", "0 ms", "keepalived", "until healed"], texts[-4:])

    def test_a_loaded_part_replaces_only_its_namesake(self):
        results = Results({"vip": Part(method="old"), "puts": Part(method="kept")})
        newer = results_of("move gap", koi=Series([1.5], ["late"], 2))
        with tempfile.TemporaryDirectory() as folder:
            path = Path(folder, "results.json")
            newer.save(path)
            results.load(path)
            path.write_text("[]")
            self.assertRaisesRegex(ValueError, "results.json is not a file of", results.load, path)
        self.assertEqual({**newer.parts, "puts": Part(method="kept")}, results.parts)

    def test_a_rival_that_is_not_installed_is_a_stated_skip(self):
        part = Part()
        with mock.patch.dict(hosts.ENVIRONMENT, PATH="/nonexistent"):
            self.assertFalse(Options().runs("etcd", part))
        report = table.render(Results({"puts": part}), markdown=False)
        self.assertIn("SKIPPED: etcd: not installed: apt-get install etcd-server", report)
