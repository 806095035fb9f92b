"""The checks of `bin/chaos --tiebreak manual` and `fence`, on written logs."""

import unittest

from chaos.oracle import Line
from chaos.pair_checks import EpochHistory, interrupted_groups


def promotion(node, generation, number):
    return Line("default", node, generation << 32 | number, 0.0, "begin")


class PairChecksTest(unittest.TestCase):
    def test_an_epoch_may_fall_only_into_the_generation_of_a_new_store(self):
        for generation, new_store, violations in ((3, True, 0), (3, False, 1), (4, True, 1), (5, False, 0)):
            lines = [promotion("a", 4, 2), promotion("b", generation, 1)]
            self.assertEqual(violations, len(EpochHistory().violations(lines, new_store)))

    def test_not_even_a_new_store_may_repeat_an_epoch(self):
        history = EpochHistory()
        self.assertEqual([], history.violations([promotion("a", 2, 1), promotion("b", 3, 1)], True))
        self.assertIn("used before", history.violations([promotion("a", 2, 1)], True)[0])

    def test_a_demotion_or_a_fence_interrupts_the_groups_of_that_node(self):
        masters = {"default": "a", "g1": "a", "g2": "b"}
        lines = [Line("-", "b", None, 0.0, "killed"), Line("default", "a", 1, 0.0, "alive")]
        lines.append(Line("g1", "a", 1, 0.0, "end"))
        self.assertEqual(["g1"], interrupted_groups(lines, "a", masters))
        self.assertEqual(["g2"], interrupted_groups(lines, "b", masters))
