"""This build beside another built checkout, in turns: whether a change of the build pays.

Each round starts a new cluster, because code is slowest when it first runs, and a failover is rare.
"""

import argparse
import signal
import statistics
import subprocess
import sys
from pathlib import Path

from bench import report
from bench.groups import Bench, ratio_row, table
from harness.cluster import ROOT, Failure

LABELS = (
    "`koi status`, the whole command",
    "first `koi promote`, the whole command",
    "first killed daemon, promote begins elsewhere",
)


def first_runs(root: Path) -> tuple[float, float, float]:
    with Bench(0, root) as bench:
        bench.start()
        (master,) = bench.settle()
        status = statistics.median(bench.koi("status") for _ in range(3))
        target = next(node for node in bench.cluster.others(bench.leader()) if node.name != master)
        return status, bench.koi("promote", target.name), bench.failover(whole_node=False)


def main() -> int:
    parser = argparse.ArgumentParser(prog="bench/builds", description=__doc__)
    parser.add_argument("other", type=Path, help="a checkout after its bin/build")
    parser.add_argument("-n", type=int, default=5, help="rounds (5)")
    asked = parser.parse_args()
    if asked.n < 1:
        parser.error("-n must be at least 1")
    if not (asked.other / "build/launch/koinode").is_file():
        parser.error(f"{asked.other} is not a built checkout: run its bin/build")
    subprocess.run([ROOT / "bin/build"], check=True)
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))
    try:
        rounds = [(first_runs(asked.other.resolve()), first_runs(ROOT)) for _ in range(asked.n)]
    except Failure as failure:
        print(f"bench/builds: {failure}", file=sys.stderr)
        return 1
    rows = [(f"median of {asked.n}", "other build", "this build", "", "")]
    for index, label in enumerate(LABELS):
        other, own = (statistics.median(each[side][index] for each in rounds) for side in (0, 1))
        rows.append(ratio_row(label, other, own, "ms", 0, ""))
    print(f"{table(rows, markdown=False)}\n\nMachine: {report.machine()}; commit {report.commit()}")
    return 0


if __name__ == "__main__":
    sys.exit(main())
