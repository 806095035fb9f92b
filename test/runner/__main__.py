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

from runner import execution, plan, results
from runner.outcome import Outcome


def parse(parts: dict[str, plan.Part]) -> argparse.Namespace:
    parser = argparse.ArgumentParser(
        prog="bin/test",
        description=__doc__,
        epilog="parts:\n" + "\n".join(f"  {part.name:<13} {part.about}" for part in parts.values()),
        formatter_class=argparse.RawDescriptionHelpFormatter,
        allow_abbrev=False,
    )
    one = parser.add_mutually_exclusive_group()
    one.add_argument("--part", action="append", choices=parts, metavar="NAME", help="run this part instead")
    one.add_argument("--all", dest="part", action="store_const", const=list(parts), help="run every part")
    for name in ("simulated", "fuzz", "vm"):
        one.add_argument(f"--{name}", dest="part", action="store_const", const=[name], help=f"--part {name}")
    one.add_argument("--parts", action="store_true", help="list the parts")
    one.add_argument("--missing", action="store_true", help="list the parts without a result for this commit")
    parser.add_argument("--seed", type=int, default=random.randrange(10**9), help="repeat a run's new seeds")
    return parser.parse_args()


def run(parts: list[plan.Part], seed: int) -> int:
    total = Outcome()
    for part in parts:
        commit, begin = results.clean_commit(), time.monotonic()
        if any(step.scenarios or "$KOI_TEST_SEED" in step.run for step in part.steps):
            print(f"bin/test: to repeat these seeds, run bin/test --part {part.name} --seed {seed}")
        outcome = execution.run_part(part, seed, in_ci=bool(os.environ.get("CI")))
        seconds = round(time.monotonic() - begin)
        print(f"bin/test: {part.name}: {seconds} s; {results.record(part, commit, outcome, seed, seconds)}")
        total += outcome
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
        return run([parts[name] for name in options.part or ["quick"]], options.seed)
    elif lines := results.without_result(list(parts.values())):
        print("These parts have no result for this commit; `bin/test --part NAME` runs one:")
        print("\n".join(lines))
    else:
        print("Every part of the tests has passed at this commit.")
    return 0


for ending in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
    signal.signal(ending, lambda *_: sys.exit(130))
sys.exit(main())
