"""Builds koi and runs its quick tests, or other parts of test/plan.toml.

Each step's output is in build/test/PART/STEP.log. If the variable CI is set, a part also fails for a skip
that the plan does not allow, for a package that is not installed, and when none of its tests has passed.
"""

import argparse
import os
import random
import signal
import sys
import time

from runner import execution, outcome, plan, results, selection
from runner.outcome import Outcome

IN_CI = bool(os.environ.get("CI"))


def parse(parts: dict[str, plan.Part]) -> argparse.Namespace:
    parser = argparse.ArgumentParser(
        prog="bin/test",
        description=__doc__,
        epilog="parts:\n" + "\n".join(f"  {part.name:<13} {part.about}" for part in parts.values()),
        formatter_class=argparse.RawDescriptionHelpFormatter,
        allow_abbrev=False,
    )
    parser.add_argument(
        "name",
        nargs="?",
        metavar="NAME",
        help="run only the tests whose class, method or module contains this: the quick ones, or else the"
        " slow ones",
    )
    one = parser.add_mutually_exclusive_group()
    one.add_argument("--part", action="append", choices=parts, metavar="PART", help="run this part instead")
    one.add_argument("--all", dest="part", action="store_const", const=list(parts), help="run every part")
    for name in ("simulated", "fuzz", "vm"):
        one.add_argument(f"--{name}", dest="part", action="store_const", const=[name], help=f"--part {name}")
    one.add_argument("--parts", action="store_true", help="list the parts")
    one.add_argument("--missing", action="store_true", help="list the parts without a result for this commit")
    parser.add_argument("--seed", type=int, default=random.randrange(10**9), help="repeat a run's new seeds")
    options = parser.parse_args()
    if options.name == "" or (options.name and (options.parts or options.missing)):
        parser.error("NAME must not be empty, and does not go with --parts or --missing")
    return options


def run(parts: list[plan.Part], seed: int) -> Outcome:
    total = Outcome()
    for part in parts:
        commit, begin = results.clean_commit(), time.monotonic()
        if any(step.scenarios or "$KOI_TEST_SEED" in step.run for step in part.steps):
            print(f"bin/test: to repeat these seeds, run bin/test --part {part.name} --seed {seed}")
        result = outcome.of_part(part.name, *execution.run_part(part, seed, IN_CI), IN_CI)
        seconds = round(time.monotonic() - begin)
        print(f"bin/test: {part.name}: {seconds} s; {results.record(part, commit, result, seed, seconds)}")
        total += result
    return total


def run_named(name: str, choices: list[list[plan.Part]], seed: int) -> Outcome:
    """Runs the matching tests of the first choice that has any. No result is recorded for a part."""
    for parts in choices:
        total = Outcome()
        for part in filter(None, (selection.narrow(name, part) for part in parts)):
            total = sum(execution.run_part(part, seed, in_ci=False)[0], total)
        if total.passed or total.failed:
            return total
        if total.skipped:
            return total + outcome.failure(f"every test whose name contains {name} was skipped")
    return outcome.failure(f"no test has a name that contains {name}")


def report(total: Outcome) -> int:
    for skip in total.skips:
        print(f"SKIPPED: {skip}")
    for failure in total.failures:
        print(f"FAILED: {failure}")
    print(total)
    return 1 if total.failed else 0


def main() -> int:
    parts = plan.load()
    options = parse(parts)
    if options.parts:
        print("\n".join(parts))
    elif not options.missing:
        chosen = [parts[name] for name in options.part or ["quick"]]
        if not options.name:
            return report(run(chosen, options.seed))
        others = [] if options.part else [part for part in parts.values() if part not in chosen]
        return report(run_named(options.name, [chosen, others], options.seed))
    elif lines := results.without_result(list(parts.values())):
        print("These parts have no result for this commit; `bin/test --part PART` runs one:")
        print("\n".join(lines))
    else:
        print("Every part of the tests has passed at this commit.")
    return 0


for ending in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
    signal.signal(ending, lambda *_: sys.exit(130))
sys.exit(main())
