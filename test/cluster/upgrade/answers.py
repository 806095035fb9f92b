"""Runs the same commands on a cluster of the last release and of this checkout, and compares the answers."""

import contextlib
import json
import re
import shlex
import subprocess
from collections.abc import Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from typing import Any

from harness.machines import ROOT, Site
from harness.versions import RELEASES, release

# It is there only at a moment when a script runs.
WHILE_RUNNING = r".*\.services\[\]\.action str$"


@dataclass(frozen=True)
class Answer:
    command: str
    code: int
    stdout: str
    stderr: str

    @property
    def fields(self) -> set[str]:
        """Those of all lines of JSON, and whether a program can parse the whole output."""
        lines = self.stdout.splitlines()
        documents = [json.loads(line) for line in lines if line.startswith(("{", "[{", "[]"))]
        found = {field for document in documents for field in fields_of(document)}
        return found | {"a single JSON document"} if len(documents) == len(lines) == 1 else found


def fields_of(value: object, path: str = "") -> set[str]:
    """The paths to all values, each also with its type unless it is null. A list's elements share a path."""
    if isinstance(value, dict):
        return {path} | {field for key, inner in value.items() for field in fields_of(inner, f"{path}.{key}")}
    if isinstance(value, list):
        return {path, f"{path} list"} | {field for inner in value for field in fields_of(inner, f"{path}[]")}
    if value is None:
        return {path}
    return {path, f"{path} {'number' if type(value) in (int, float) else type(value).__name__}"}


def ask(site: Site, state: str, line: str) -> Answer:
    """Runs koi on a, as a script would. FOLDER is a scratch folder, and the output is JSON without `-o`."""
    words = shlex.split(line.replace("FOLDER", str(site.folder)))
    command = site["a"].command("koi", *words, *(() if "-o" in words else ("-o", "json")))
    done = subprocess.run(
        command, input="", text=True, capture_output=True, env=site["a"].environment(), cwd="/", timeout=600
    )
    return Answer(f"{state}: {line}", done.returncode, done.stdout, done.stderr)


def answers_of_both(cluster: type) -> list[tuple[Answer, Answer]]:
    """`cluster` is a test case that runs the checkout in its attribute `root`, and yields its `answers()`.

    Both clusters get each command at the same time, so that they are equally old and equally loaded.
    """
    checkouts = release(max(RELEASES)), ROOT
    with ThreadPoolExecutor(len(checkouts)) as pool, contextlib.ExitStack() as cleanup:
        sources = []
        for checkout in checkouts:
            kind: Any = type(cluster.__name__, (cluster,), {"root": checkout})
            cleanup.callback(kind.doClassCleanups)
            kind.setUpClass()
            sources.append(kind().answers())
        pairs: list[tuple[Answer, Answer]] = []
        while True:
            old, new = pool.map(lambda source: next(source, None), sources)
            if old is None or new is None:
                return pairs
            print(f"{old.command}: exit code {old.code}, and now {new.code}", flush=True)
            pairs.append((old, new))


def differences(pairs: list[tuple[Answer, Answer]], excused: Sequence[str]) -> str:
    """What a program would miss. `excused` has patterns for "STATE: COMMAND: FIELD" that may be missing."""
    found = []
    for old, new in pairs:
        missing = sorted(
            field
            for field in old.fields - new.fields
            if not any(re.match(pattern, f"{old.command}: {field}") for pattern in (WHILE_RUNNING, *excused))
        )
        if missing or old.code != new.code:
            found.append(f"{old.command}: exit code {old.code} is now {new.code}, and it lacks {missing}")
            print(f"{old.command}\nbefore: {old.stdout}{old.stderr}\nnow: {new.stdout}{new.stderr}")
    print(f"{len(pairs)} commands were compared")
    return "\n".join(found)
