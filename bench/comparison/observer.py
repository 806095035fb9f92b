"""Runs probe.py beside a cluster and reads its recording."""

import json
import subprocess
import sys
from collections.abc import Callable
from typing import NamedTuple

from bench.comparison.hosts import PATIENCE, Lan
from bench.comparison.intervals import Interval
from harness.cluster import Failure, await_that
from harness.network import run


class Recording(NamedTuple):
    answers: list[Interval]
    holdings: list[Interval]


class Observer:
    def __init__(self, lan: Lan, pings: bool = True) -> None:
        run("ip", "-n", lan.client, "neighbour", "flush", "all")
        hosts = {name: host.namespace for name, host in lan.hosts.items()}
        arguments = json.dumps({"client": lan.client, "hosts": hosts, "pings": pings})
        self._process = subprocess.Popen(
            [sys.executable, "-m", "bench.comparison.probe", arguments],
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            start_new_session=True,
        )

    def __enter__(self) -> "Observer":
        self.recording()  # it is running once it answers
        return self

    def __exit__(self, *_: object) -> None:
        self._process.communicate()

    def recording(self) -> Recording:
        assert self._process.stdin is not None and self._process.stdout is not None
        self._process.stdin.write(b"\n")
        self._process.stdin.flush()
        line = self._process.stdout.readline()
        if not line:
            raise Failure(f"the observer ended with exit {self._process.wait()}")
        answers, holdings = ([Interval(*each) for each in kind] for kind in json.loads(line))
        return Recording(answers, holdings)

    def wait_until(self, condition: Callable[[Recording], object], what: str) -> None:
        # Seldom: the times are the probe's own, and asking takes CPU from what is measured.
        await_that(lambda: condition(self.recording()), PATIENCE, what, pause=0.3)
