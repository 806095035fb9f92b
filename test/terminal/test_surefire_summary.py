"""bin/test lets Maven go on after a failure, so the summary must never take one for a pass."""

import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

SUMMARY = Path(__file__).resolve().parents[2] / "tools/surefire_summary.py"
PASSED = (
    "[INFO] Tests run: 3, Failures: 0, Errors: 0, Skipped: 1, Time elapsed: 0.8 s -- in a.ATest",
    "[WARNING] Tests run: 3, Failures: 0, Errors: 0, Skipped: 1",
)


class SummaryTest(unittest.TestCase):
    def setUp(self):
        self.reports = Path(self.enterContext(tempfile.TemporaryDirectory()), "unit")
        self.reports.mkdir()

    def summary(self, *lines):
        command = [sys.executable, SUMMARY, self.reports]
        done = subprocess.run(command, input="\n".join(lines), text=True, stdout=subprocess.PIPE, check=False)
        return done.returncode, *done.stdout.splitlines()[len(lines) :]

    def test_modules_are_added_up_and_a_skip_has_its_reason(self):
        case = '<testcase classname="a.ATest" name="b"><skipped message="not root"/></testcase>'
        (self.reports / "TEST-a.ATest.xml").write_text(f"<testsuite>{case}</testsuite>")
        expected = (0, "SKIPPED: a.ATest.b: not root", "4 passed, 0 failed, 2 skipped")
        self.assertEqual(expected, self.summary(*PASSED, *PASSED))

    def test_a_failure_is_named(self):
        summary = self.summary(
            "[ERROR] a.ATest.b -- Time elapsed: 0.1 s <<< ERROR!",
            "[ERROR] Tests run: 1, Failures: 0, Errors: 1, Skipped: 0",
            *PASSED,
        )
        self.assertEqual((1, "FAILED: a.ATest.b", "2 passed, 1 failed, 1 skipped"), summary)

    def test_a_jvm_that_hung_fails(self):
        summary = self.summary(*PASSED, "[ERROR] There was a timeout in the fork")
        self.assertEqual((1, "FAILED: unit: a JVM did not finish its tests"), summary[:2])

    def test_a_run_without_tests_fails(self):
        self.assertEqual((1, "FAILED: unit: no test ran"), self.summary("[INFO] BUILD SUCCESS")[:2])
