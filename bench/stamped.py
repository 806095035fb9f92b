"""The service of all benchmarks (stamp.c), and what it has written."""

import subprocess
import tempfile
from pathlib import Path

from harness.cluster import Cluster, ScriptsLog, await_that

HERE = Path(__file__).resolve().parent
NAMES = ["a", "b", "c"]
BULLY, STORE = "quorum 2", 'electors "a, b, c"'
SETTLE_SECONDS = 20
# An elector that has just started keeps silent for W, so that a leader that is lost within that time is
# replaced about 0.35 s later (measured).
REST_SECONDS = 1.5


def write_service(folder):
    """All its scripts are one program."""
    service = folder / "1-bench"
    service.mkdir()
    subprocess.run(["cc", "-std=c11", "-O2", "-o", service / "stamp", HERE / "stamp.c"], check=True)
    for action in ("start", "stop", "promote", "demote", "status"):
        (service / action).symlink_to("stamp")


def three_nodes(rule):
    """On loopback, not started yet."""
    with tempfile.TemporaryDirectory() as folder:
        write_service(Path(folder))
        return Cluster(NAMES, folder, rule=rule)


def first(log, word, since, other_than=None):
    """When a script first wrote this word since then, on another node if one is named; waits for it."""

    def found():
        return next((when for when, node, _, said, _ in ScriptsLog(log).new()
                     if said == word and when >= since and node != other_than), None)

    # Seldom: the time is the script's own, and to look takes a processor from what is measured.
    return await_that(found, SETTLE_SECONDS, f"a script says {word}", pause=0.2)
