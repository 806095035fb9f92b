"""The pure parts of bin/chaos --admin: each rule finds its violation, and lets a correct history pass."""

import re
import unittest

from chaos.admin import ROOT, advice, checks
from chaos.admin.checks import Contents, Sample, Span, Write
from chaos.admin.deck import MAX_ATTEMPTS, UPGRADE, Deck
from chaos.admin.reverts import REVERTS

MEGABYTE = 2**20
TEMPLATES = "templates"


def writes(*outcomes):
    """One each second from second 1, of which those in the ranges fail. Row n is sent in second n."""
    return [Write(n, n, n + 0.5, "refused" if any(n in r for r in outcomes) else None) for n in range(1, 101)]


def samples(*not_ok):
    return [Sample(n, "DEGRADED" if any(n in r for r in not_ok) else "OK") for n in range(102)]


class LostWritesTest(unittest.TestCase):
    ALL = set(range(1, 101))

    def test_a_missing_acknowledged_row_is_named(self):
        self.assertIsNone(checks.lost_writes(writes(), self.ALL, []))
        self.assertRegex(checks.lost_writes(writes(), self.ALL - {7, 9}, []), "^2 .* rows 7, 9$")

    def test_a_failed_write_may_be_there_or_not(self):
        self.assertIsNone(checks.lost_writes(writes([7, 8]), self.ALL - {7}, []))

    def test_only_writes_under_way_in_an_unprotected_span_are_excused(self):
        found = checks.lost_writes(writes(), self.ALL - set(range(9, 22)), [Span(10.2, 20.2)])
        self.assertRegex(found, "rows 9, 21$")


class EqualDataTest(unittest.TestCase):
    MASTER = Contents(True, frozenset({1, 2}), "x")

    def third(self, rows, digest):
        standby = Contents(False, self.MASTER.rows, "x")
        return checks.unequal_data({"a": self.MASTER, "b": standby, "c": Contents(False, rows, digest)})

    def test_equal_replicas_pass(self):
        self.assertIsNone(self.third({1, 2}, "x"))

    def test_a_missing_row_a_further_row_and_other_content_are_found(self):
        self.assertIn("a and c has rows 2", self.third({1}, "x"))
        self.assertIn("a and c has rows 3", self.third({1, 2, 3}, "x"))
        self.assertIn("c has y", self.third({1, 2}, "y"))


class SettingTest(unittest.TestCase):
    def test_the_value_is_read_from_an_export(self):
        export = 'service redis {\n  template redis\n  bind "* -::*"\n  port 6380\n}\n'
        values = [checks.defined_value(export, key) for key in ("bind", "port", "redis")]
        self.assertEqual(["* -::*", "6380", None], values)

    def test_a_server_with_another_value_than_the_definition_is_named(self):
        self.assertIsNone(checks.unequal_setting("*", {"a": "*", "b": "*"}))
        self.assertRegex(checks.unequal_setting("*", {"a": "*", "b": "::"}), "on b has '::'$")


class FalseOkTest(unittest.TestCase):
    OUTAGE = writes(range(20, 60))

    def test_ok_on_one_node_through_an_outage_is_found(self):
        found = checks.false_ok({"a": samples(range(25, 60)), "b": samples()}, self.OUTAGE)
        self.assertRegex(found, "on b said OK for 40 s .* refused")

    def test_status_has_the_detection_time(self):
        self.assertIsNone(checks.false_ok({"a": samples(range(50, 60))}, self.OUTAGE))
        self.assertIsNotNone(checks.false_ok({"a": samples(range(52, 60))}, self.OUTAGE))

    def test_a_return_to_ok_during_the_outage_is_found(self):
        self.assertIsNotNone(checks.false_ok({"a": samples(range(22, 25))}, self.OUTAGE))

    def test_a_write_that_succeeds_ends_the_outage(self):
        self.assertIsNone(checks.false_ok({"a": samples()}, writes(range(20, 40), range(41, 60))))

    def test_a_stalled_observer_or_client_proves_nothing(self):
        self.assertIsNone(checks.false_ok({"a": samples()[:35] + samples()[45:]}, self.OUTAGE))
        self.assertIsNone(checks.false_ok({"a": samples()}, [Write(1, 10, 90, "no answer")]))

    def test_streaks_count_from_the_action_and_from_the_last_change(self):
        self.assertEqual(11, checks.seconds_ok(samples(), since=90))
        self.assertEqual(5, checks.seconds_ok(samples([95]), since=90))
        self.assertEqual(0, checks.seconds_ok(samples([101]), since=90))
        self.assertEqual(4, checks.seconds_not_ok(samples(range(97, 102)), since=90))
        self.assertEqual(0, checks.seconds_not_ok(samples(range(91, 101)), since=90))

    def test_a_proof_that_is_only_awaited_has_found_nothing(self):
        awaited = [checks.Sample(time, "DEGRADED", awaits=time < 8) for time in range(10)]
        self.assertEqual(1, checks.seconds_not_ok(awaited, since=0))


class LoginsTest(unittest.TestCase):
    OUTAGE = writes(range(20, 90))

    def test_one_ok_after_45_s_without_a_login_is_found(self):
        self.assertIsNone(checks.ok_without_logins({"a": samples(range(65, 90))}, self.OUTAGE))
        found = checks.ok_without_logins({"a": samples(range(25, 70), range(71, 90))}, self.OUTAGE)
        self.assertRegex(found, "on a said OK after 50 s .* refused")

    def test_a_login_begins_the_time_anew(self):
        self.assertIsNone(checks.ok_without_logins({"a": samples()}, writes(range(10, 50), range(51, 90))))

    def test_advice_may_cost_a_move_and_is_not_blamed_for_an_earlier_outage(self):
        self.assertRegex(checks.harmful_advice("koi x", 15, self.OUTAGE), "`koi x`, no client .* 70 s")
        self.assertIsNone(checks.harmful_advice("koi x", 15, writes(range(20, 30))))
        self.assertIsNone(checks.harmful_advice("koi x", 25, self.OUTAGE))


def segment(timeline, number):
    return f"{timeline:08X}{number // 4096:08X}{number % 4096:08X}"


class ArchiveTest(unittest.TestCase):
    # Timeline 2 ends inside segment 4095, and timeline 4 exactly where segment 4097 begins. 3 is abandoned.
    HISTORY = "1\t0/100028\treason\n# promoted\n\n2\t0/FFF00028\treason\n\n4\t1/100000\treason\n"
    SEGMENTS = [segment(2, 4094), segment(4, 4095), segment(4, 4096), segment(5, 4097), segment(5, 4098)]
    COMPLETE = {*SEGMENTS, "00000005.history"}

    def holes(self, files):
        return checks.archive_holes(files, self.HISTORY, self.SEGMENTS[0], self.SEGMENTS[-1], MEGABYTE)

    def test_a_complete_archive_passes(self):
        self.assertIsNone(self.holes(self.COMPLETE))

    def test_each_missing_file_is_named(self):
        for name in self.COMPLETE:
            self.assertRegex(self.holes(self.COMPLETE - {name}), f"1 missing: {name}$")

    def test_a_partial_segment_or_that_of_another_timeline_does_not_fill_a_hole(self):
        others = {segment(2, 4095), segment(3, 4095), segment(4, 4095) + ".partial"}
        self.assertIn(segment(4, 4095), self.holes(self.COMPLETE - {segment(4, 4095)} | others))


class AdviceTest(unittest.TestCase):
    def recommended(self, text, candidate=None):
        return advice.recommended({"text": "", "node": "b", "since": None, "next": text}, candidate)

    def test_repairs_are_run_on_the_node_of_the_problem(self):
        self.assertEqual(["koi stop a", "koi start a"], self.recommended("Run `koi stop a; koi start a`."))
        self.assertEqual(["koi recover b"], self.recommended("fix it, then run 'koi recover NODE'"))

    def test_nothing_else_is_run(self):
        for text in (None, "`koi member remove c`", "`koi service refresh SERVICE`", "`rm -r /data`"):
            self.assertEqual([], self.recommended(text))

    def test_loss_is_accepted_only_where_an_action_allows_it(self):
        text = "run `koi promote NODE --accept-data-loss`, or `koi elect --accept-data-loss`"
        self.assertEqual([], self.recommended(text))
        self.assertEqual(["koi promote c --accept-data-loss"], self.recommended(text, "c"))


class OfferedAdviceTest(unittest.TestCase):
    def test_all_is_typed_but_placeholders_and_what_is_meant_for_a_loss(self):
        commands = ["koi move db NODE", "koi restart SERVICE", "koi replica forget db c", "koi undrain c"]
        problem = {"commands": commands, "notice": False}
        self.assertEqual(["koi move db b", "koi undrain c"], advice.offered(problem, "b"))
        self.assertEqual([], advice.offered(problem | {"notice": True}, "b"))


class DeckTest(unittest.TestCase):
    NAMES = [*"abcdefgh", UPGRADE]

    def play(self, deck, steps_in_time=0, never_applies=""):
        drawn = []
        while name := deck.draw(time_is_over=len(drawn) >= steps_in_time):
            drawn.append(name)
            deck.record(name, applied=name != never_applies)
        return drawn

    def test_the_run_goes_on_until_each_action_has_occurred(self):
        deck = Deck(self.NAMES, seed=1)
        self.assertCountEqual(self.NAMES, self.play(deck))
        self.assertEqual([], deck.missing)

    def test_the_order_depends_on_the_seed_and_begins_with_the_only_upgrade(self):
        first, again, other = (self.play(Deck(self.NAMES, seed), 30) for seed in (1, 1, 2))
        self.assertEqual(first, again)
        self.assertNotEqual(first, other)
        self.assertEqual((30, UPGRADE, 1), (len(first), first[0], first.count(UPGRADE)))

    def test_an_action_that_never_applies_is_tried_again_and_then_missed(self):
        deck = Deck(self.NAMES, seed=1)
        self.assertEqual(MAX_ATTEMPTS, self.play(deck, never_applies="c").count("c"))
        self.assertEqual(["c"], deck.missing)


class RevertsTest(unittest.TestCase):
    def test_each_edit_applies_to_its_template_once(self):
        for name, revert in REVERTS.items():
            for script, pattern, _ in revert.edits:
                text = (ROOT / TEMPLATES / revert.database / script).read_text()
                found = re.findall(pattern, text, re.MULTILINE)
                self.assertEqual(1, len(found), f"adapt {name} in test/chaos/admin/reverts.py to {script}")
