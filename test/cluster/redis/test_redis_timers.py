"""The timers of the Redis template's checks."""

import subprocess
import tempfile
import unittest
from pathlib import Path

HEALTH = Path(__file__).resolve().parents[3] / "templates/redis/health.sh"


class TimersTest(unittest.TestCase):
    def codes(self, timers, *calls):
        folder = self.enterContext(tempfile.TemporaryDirectory())
        for part in ("certificates.sh", "checklist.sh", "koi-copies.sh"):  # which the timers do not use
            Path(folder, part).touch()
        script = f'TIMERS={timers}; . "$0"\n' + "".join(f"{call}; echo $?\n" for call in calls)
        return subprocess.check_output(["bash", "-c", script, HEALTH], cwd=folder, text=True).split()

    def test_they_run_although_their_folder_cannot_be_written(self):
        calls = ("lasted busy 0", "lasted busy 0", "lasted busy 60", "ended busy", "lasted busy 0")
        self.assertEqual(["1", "0", "1", "0", "1"], self.codes("missing/koi", *calls))

    def test_one_with_the_time_of_the_wall_clock_holds_nothing_up(self):
        calls = ("touch koi.since-give-way", "at_most_every give-way 600", "at_most_every give-way 600")
        self.assertEqual(["0", "0", "1"], self.codes("./koi", *calls))
