"""A demote that the guards run learns how long it has."""

import unittest

from board import MILLI, command, epoch_body, frame, words
from case import EPOCH, FAR, GuardCase

HOUR_MS = FAR // MILLI


class DeadlineTest(GuardCase):
    def arm_with_timeout(self, millis):
        self.begin()
        script = self.script("demote", "echo $KOI_DEADLINE_MS >deadline")
        launched = words(self.folder, script) + b"KOI_DEADLINE_MS=1\0"
        self.arm(command("D", 0, launched, millis=millis), soft=FAR, hard=FAR, cut=4 * FAR)

    def assert_deadline(self, most):
        self.confirmed()
        millis = int((self.folder / "deadline").read_text(encoding="ascii"))
        self.assertTrue(0.9 * most < millis <= most, millis)

    def test_it_is_the_timeout_of_the_script(self):
        self.arm_with_timeout(HOUR_MS // 2)
        self.daemon.kill()
        self.assert_deadline(HOUR_MS // 2)

    def test_it_ends_with_the_lease(self):
        self.arm_with_timeout(9 * HOUR_MS)
        self.daemon.kill()
        self.assert_deadline(HOUR_MS)

    def test_in_a_cut_it_is_half_of_the_time_that_is_left(self):
        self.arm_with_timeout(9 * HOUR_MS)
        self.send("guard0", frame("C", 1, epoch_body(EPOCH)))
        self.assert_deadline(2 * HOUR_MS)


if __name__ == "__main__":
    unittest.main()
