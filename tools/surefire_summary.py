"""Copies Maven's output, and adds the lines that bin/test collects: SKIPPED, FAILED and the totals.

usage: ./mvnw -B verify | surefire_summary.py REPORTS_FOLDER

Exits with 1 if a test failed, a test JVM ended early, or no test passed.
"""

import re
import sys
from collections.abc import Iterator
from pathlib import Path
from xml.etree import ElementTree

# The reports cannot give the totals: where JUnit and jqwik share a class, one report replaces the other.
TOTALS = re.compile(r"\[\w+\] Tests run: (\d+), Failures: (\d+), Errors: (\d+), Skipped: (\d+)$")
FAILED_TEST = re.compile(r"\[ERROR\] (?!Tests run:)(.*) -- Time elapsed: .* <<< (?:FAILURE|ERROR)!$")
BROKEN_JVM = re.compile(
    r"\[ERROR\] .*(SurefireBooterForkException|There was (a timeout|an error) in the fork)"
)


def skipped_tests(reports: Path) -> Iterator[str]:
    for report in sorted(reports.glob("TEST-*.xml")):
        for test in ElementTree.parse(report).iter("testcase"):
            for skip in test.iter("skipped"):
                reason = (skip.get("message") or skip.text or "").split("AbortedException:")[-1]
                reason = reason.strip().partition("\n")[0].rpartition("Assumption failed: ")[2]
                yield f"{test.get('classname')}.{test.get('name')}: {reason}"


def main(reports: Path) -> int:
    passed = failed = skipped = 0
    failures, broken = [], False
    for raw in sys.stdin.buffer:
        line = raw.decode(errors="replace").rstrip()
        print(line, flush=True)
        if totals := TOTALS.search(line):
            run, wrong, errors, skips = map(int, totals.groups())
            passed += run - wrong - errors - skips
            failed += wrong + errors
            skipped += skips
        elif test := FAILED_TEST.search(line):
            failures.append(test[1])
        elif BROKEN_JVM.search(line):
            broken = True
    if broken or not (passed or failed):
        failures.append(f"{reports.name}: {'a JVM did not finish its tests' if broken else 'no test ran'}")
    failed = max(failed, len(failures))
    for name in skipped_tests(reports):
        print(f"SKIPPED: {name}")
    for name in failures:
        print(f"FAILED: {name}")
    print(f"{passed} passed, {failed} failed, {skipped} skipped")
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main(Path(sys.argv[1])))
