"""Runs one tier of one test module for side_by_side.py.

run_module.py FILE RESULTS appends a JSON line [test, outcome, reason] to RESULTS at each event, so that the
results are known even if this process is killed. The outcomes are "selected", "started", "passed", "failed"
and "skipped"; the last one of a test counts.
"""

import importlib
import json
import signal
import sys
import time
import unittest
from pathlib import Path

from harness import tiers


def record(test_id, outcome, reason=""):
    with open(sys.argv[2], "a", encoding="utf-8") as results:
        print(json.dumps([test_id, outcome, " ".join(reason.split())]), file=results)


def flatten(suite):
    for test in suite:
        if isinstance(test, unittest.TestSuite):
            yield from flatten(test)
        else:
            yield test


class RecordingResult(unittest.TextTestResult):
    selected = ()
    current = None

    def problem_count(self):
        return len(self.failures) + len(self.errors) + len(self.unexpectedSuccesses)

    def startTest(self, test):
        super().startTest(test)
        RecordingResult.current = test
        self.problems_before, self.skip_reason, self.begin = self.problem_count(), None, time.monotonic()
        record(test.id(), "started")

    def stopTest(self, test):
        super().stopTest(test)
        if isinstance(sys.exception(), KeyboardInterrupt):
            return  # it stays "started", and main runs its cleanups
        RecordingResult.current = None
        if self.problem_count() > self.problems_before:
            record(test.id(), "failed")
        elif self.skip_reason is not None:
            record(test.id(), "skipped", self.skip_reason)
        else:
            record(test.id(), "passed")

    def getDescription(self, test):
        return test.id()

    def addSuccess(self, test):
        self.stream.write(f"{time.monotonic() - self.begin:.1f} s ")
        super().addSuccess(test)

    def addSkip(self, test, reason):
        super().addSkip(test, reason)
        if self.current is None:
            for skipped in self.tests_of(test):
                record(skipped, "skipped", reason)
        elif test is self.current:
            self.skip_reason = reason
        else:
            record(test.id(), "skipped", reason)  # a subtest

    def addError(self, test, err):
        super().addError(test, err)
        if self.current is None:
            for failed in self.tests_of(test) or [test.id()]:
                record(failed, "failed")

    def tests_of(self, fixture):
        """The tests that cannot run without a fixture, whose id is like "setUpClass (module.Class)"."""
        name, _, owner = fixture.id().removesuffix(")").partition(" (")
        return [test for test in self.selected if name.startswith("setUp") and test.startswith(owner + ".")]


def interrupted(number, _frame):
    raise KeyboardInterrupt(signal.Signals(number).name)


def main():
    signal.signal(signal.SIGTERM, interrupted)
    file = Path(sys.argv[1])
    suite = unittest.defaultTestLoader.loadTestsFromModule(importlib.import_module(file.stem))
    in_slow_module = tiers.is_slow_module(file)
    tests = [test for test in flatten(suite) if tiers.is_selected(test, in_slow_module, tiers.SLOW_TIER)]
    RecordingResult.selected = [test.id() for test in tests]
    for test in tests:
        record(test.id(), "selected")
    if not tests:
        return 0
    runner = unittest.TextTestRunner(verbosity=2, resultclass=RecordingResult)
    try:
        return 0 if runner.run(unittest.TestSuite(tests)).wasSuccessful() else 1
    except KeyboardInterrupt:
        # unittest runs no cleanups after an interrupt, which would leave daemons and namespaces behind.
        if RecordingResult.current is not None:
            RecordingResult.current.doCleanups()
        for case in {type(test) for test in tests}:
            case.doClassCleanups()
        raise


if __name__ == "__main__":
    sys.exit(main())
