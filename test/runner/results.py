"""The parts that have passed, in build/results/COMMIT/PART.json."""

import json
import os
import shutil
import subprocess
from pathlib import Path

from runner.outcome import Outcome
from runner.plan import ROOT, Part

FOLDER = ROOT / "build/results"
# With one of these variables a run tests other programs, or fewer tests, than the plan says.
OVERRIDES = ("KOI_DIST", "KOI_TEST_MARIADB", "KOI_TEST_TEMPLATE", "MAVEN_ARGS", "PYTEST_ADDOPTS")


def git(*words: str) -> str | None:
    if not shutil.which("git") or not (ROOT / ".git").exists():
        return None
    done = subprocess.run(["git", *words], cwd=ROOT, text=True, capture_output=True, check=False)
    return done.stdout.strip() if done.returncode == 0 else None


def clean_commit() -> str | None:
    """None if the files are not exactly those of a commit."""
    return git("rev-parse", "HEAD") if git("status", "--porcelain", "-unormal") == "" else None


def file_of(commit: str, part: str) -> Path:
    return FOLDER / commit / f"{part}.json"


def record(part: Part, commit: str | None, outcome: Outcome, seed: int, seconds: int) -> str:
    """`commit` is that at the start of the run. Returns a sentence for the user."""
    if commit is None or commit != clean_commit():
        return "no result is recorded, because the files are not those of one commit"
    if overrides := [name for name in OVERRIDES if os.environ.get(name)]:
        return f"no result is recorded, because {overrides[0]} is set"
    file = file_of(commit, part.name)
    if outcome.failed:
        file.unlink(missing_ok=True)
        return "it has failed, so this commit has no result for it"
    if outcome.gaps:
        return "no result is recorded, because tests or packages were left out"
    file.parent.mkdir(parents=True, exist_ok=True)
    result = {"passed": outcome.passed, "skips": outcome.skips, "seed": seed, "seconds": seconds}
    file.write_text(json.dumps(result) + "\n", encoding="utf-8")
    return f"recorded as passed at {commit[:8]}"


def without_result(parts: list[Part]) -> list[str]:
    """A line for each part that has not passed at this commit, with the last commit at which it has."""
    history = (git("rev-list", "HEAD") or "").split()
    tested = [commit for commit in history if (FOLDER / commit).is_dir()]
    lines = []
    for part in parts:
        last = next((commit for commit in tested if file_of(commit, part.name).exists()), None)
        if last is None or last != history[0]:
            notes = [f"{part.minutes} min" if part.minutes else "no duration in test/plan.toml"]
            notes += [f"last passed at {last[:8]}"] if last else []
            lines.append(f"  {part.name:<13} {'; '.join(notes)}")
    return lines
