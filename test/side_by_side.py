"""Runs the Python test modules, several at a time: most of them wait most of the time.

Each module runs in a pytest of its own, whose output is printed in one piece when it ends. Then follow the
times of all modules, a line for each skipped and each failed test, and "N passed, N failed, N skipped".
Exit 1 if a test failed or none was found. harness/tiers.py says which tests are quick and which are slow.
"""

import argparse
import contextlib
import json
import os
import re
import signal
import subprocess
import sys
import tempfile
import time
from collections import Counter
from pathlib import Path

from harness import tiers

ROOT = Path(__file__).resolve().parents[1]
PYTEST = [sys.executable, "-m", "pytest", "-c", ROOT / "test/pytest.ini", "-v", "--no-header",
          "--durations=0", "--durations-min=1",
          "--noconftest", "-p", "conftest"]  # by name, so that it also applies to modules outside test/
NO_TESTS_COLLECTED = 5

# Modules at once. Those of the slow tier have short leases, which lapse on a busy machine.
QUICK_JOBS, SLOW_JOBS = 6, 2

# Seconds after which a module counts as hung, and that it then has to clean up.
QUICK_TIMEOUT, SLOW_TIMEOUT, CLEANUP_TIMEOUT = 900, 3600, 60


class ModuleRun:
    """The process of one module, and its results once it has ended."""

    def __init__(self, file, scratch, environment, timeout, choice):
        self.name = f"{file.parent.name}/{file.stem}"
        self.prefix = f"{file.parent.name}/"
        folder = Path(tempfile.mkdtemp(dir=scratch))
        self.output, self.results = folder / "output", folder / "results"
        self.results.touch()
        self.begin = time.monotonic()
        self.deadline, self.terminated = self.begin + timeout, False
        self.wall = self.cpu = 0.0
        with open(self.output, "wb") as output:
            # A session of its own: the kernel shares the processors out by sessions first.
            self.process = subprocess.Popen(
                [*PYTEST, f"--tier-results={self.results}", *choice, file], cwd=file.parent,
                stdin=subprocess.DEVNULL, stdout=output, stderr=subprocess.STDOUT, start_new_session=True,
                env={**os.environ, **environment, "PYTEST_DISABLE_PLUGIN_AUTOLOAD": "1"})

    def terminate(self):
        if not self.terminated:
            self.terminated, self.deadline = True, time.monotonic() + CLEANUP_TIMEOUT
            os.kill(self.process.pid, signal.SIGTERM)

    def has_ended(self):
        """Also ends a module whose time is over: by SIGTERM, and later by SIGKILL."""
        pid, status, usage = os.wait4(self.process.pid, os.WNOHANG)
        overdue = time.monotonic() > self.deadline
        if self.terminated and (pid or overdue):
            with contextlib.suppress(ProcessLookupError):  # it has left no process
                os.killpg(self.process.pid, signal.SIGKILL)
        elif overdue and not pid:
            self.terminate()
        if pid:
            self.process.returncode = os.waitstatus_to_exitcode(status)
            self.wall, self.cpu = time.monotonic() - self.begin, usage.ru_utime + usage.ru_stime
        return pid != 0

    def outcomes(self):
        """By test: "passed", "failed" or "skipped", and the reason."""
        ending = "timed out" if self.terminated else f"ended with exit code {self.process.returncode}"
        unfinished = {"selected": ("failed", f"not run: its module {ending}"), "started": ("failed", ending)}
        found, failed = {}, {}
        for line in self.results.read_text(encoding="utf-8").splitlines():
            test, outcome, reason = json.loads(line)
            found[self.prefix + test] = unfinished.get(outcome, (outcome, reason))
            if outcome == "failed":
                failed[self.prefix + test] = (outcome, reason)
        found |= failed  # also if a later step of the same test passed
        ended_well = self.process.returncode in (0, NO_TESTS_COLLECTED)
        if not ended_well and all(outcome != "failed" for outcome, _ in found.values()):
            found[self.name] = ("failed", ending)
        return found

    def times(self):
        return f"{self.name}: {self.wall:.1f} s wall, {self.cpu:.1f} s CPU"


def run_modules(files, jobs, start):
    """Returns the runs that had tests, or failed."""
    waiting, running, ended = list(files), [], []
    try:
        while waiting or running:
            if waiting and len(running) < jobs:
                running.append(start(waiting.pop(0)))
            time.sleep(0.05)
            for run in list(running):
                if run.has_ended():
                    running.remove(run)
                    if run.outcomes():
                        ended.append(run)
                        output = run.output.read_text(encoding="utf-8", errors="replace")
                        print(f"== {run.name}\n{output}", flush=True)
    finally:
        running = [run for run in running if run.process.returncode is None]
        for run in running:
            run.terminate()
        for run in running:
            while not run.has_ended():
                time.sleep(0.05)
    return ended


def report(runs, wall, may_be_empty):
    """Returns the exit code."""
    for run in sorted(runs, key=lambda each: -each.wall):
        print(run.times())
    print(f"all modules: {wall:.1f} s wall, {sum(run.cpu for run in runs):.1f} s CPU")
    outcomes = {test: outcome for run in runs for test, outcome in run.outcomes().items()}
    if not outcomes and not may_be_empty:
        outcomes = {"no test was found": ("failed", "")}
    for wanted in ("skipped", "failed"):
        for test, (outcome, reason) in sorted(outcomes.items()):
            if outcome == wanted:
                print(f"{outcome.upper()}: {test}" + (f": {reason}" if reason else ""))
    counts = Counter(outcome for outcome, _ in outcomes.values())
    print(f"{counts['passed']} passed, {counts['failed']} failed, {counts['skipped']} skipped")
    return 1 if counts["failed"] else 0


def size(file):
    """With the test modules that it imports, whose tests it may inherit."""
    names = re.findall(r"^(?:from|import) (test_\w+)", file.read_text(encoding="utf-8"), re.MULTILINE)
    return sum(each.stat().st_size for each in (file, *(file.with_name(f"{name}.py") for name in names))
               if each.exists())


def interrupted(number, _frame):
    raise KeyboardInterrupt(signal.Signals(number).name)


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--slow", action="store_true", help="run the slow tier instead of the quick one")
    parser.add_argument("-k", default="", metavar="EXPRESSION", help="only these tests, as with pytest -k")
    parser.add_argument("--name", default="", help="for `bin/test NAME`, which fails if no step has a match")
    parser.add_argument("--jobs", type=int, help="how many modules run at once")
    parser.add_argument("--timeout", type=float, help="seconds after which a module is ended and fails")
    parser.add_argument("paths", nargs="+", type=Path, metavar="PATH", help="a folder of modules, or one")
    options = parser.parse_args()
    files = set()
    for path in (path.resolve() for path in options.paths):
        if not path.exists():
            parser.error(f"{path} does not exist")
        files.update([*path.rglob("test_*.py"), *path.rglob("slow_*.py")] if path.is_dir() else [path])
    for ending in (signal.SIGTERM, signal.SIGHUP, signal.SIGINT):
        # SIGINT too: it is ignored where a shell began us in the background, and tests would inherit that.
        signal.signal(ending, interrupted)
    # Large ones first: they take longest, and at the end none of them should run while nobody else does.
    files = sorted((file for file in files if tiers.may_have_tests(file, options.slow)),
                   key=lambda file: (-size(file), file))
    alone = [file for file in files if options.slow and tiers.runs_alone(file)]
    timeout = options.timeout or (SLOW_TIMEOUT if options.slow else QUICK_TIMEOUT)
    jobs = options.jobs or (SLOW_JOBS if options.slow else QUICK_JOBS)
    tier = {"KOI_TEST_TIER": "slow" if options.slow else "quick"}
    # Real-time priority is for one daemon on a machine: many take turns of a tenth of a second each.
    shared = {**tier, "KOI_PRIORITY": "normal"}
    choice = ["-k", options.k, f"--name={options.name}"]
    begin = time.monotonic()
    with tempfile.TemporaryDirectory(prefix="koi-results-") as scratch:
        runs = run_modules([file for file in files if file not in alone], jobs,
                           lambda file: ModuleRun(file, scratch, shared, timeout, choice))
        runs += run_modules(alone, 1, lambda file: ModuleRun(file, scratch, tier, timeout, choice))
        return report(runs, time.monotonic() - begin, may_be_empty=bool(options.name))


if __name__ == "__main__":
    sys.exit(main())
