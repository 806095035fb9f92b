"""Decides what a step's output and a part's steps have shown."""

import re
from dataclasses import dataclass
from fnmatch import fnmatchcase

TOTALS = re.compile(r"(\d+) passed, (\d+) failed, (\d+) skipped")


@dataclass(frozen=True)
class Outcome:
    """`gaps` are reasons why a run without a failure still proves less than the plan says."""

    passed: int = 0
    failed: int = 0
    skipped: int = 0
    failures: tuple[str, ...] = ()
    skips: tuple[str, ...] = ()
    gaps: tuple[str, ...] = ()

    def __add__(self, other: "Outcome") -> "Outcome":
        return Outcome(**{name: value + getattr(other, name) for name, value in vars(self).items()})

    def __str__(self) -> str:
        return f"{self.passed} passed, {self.failed} failed, {self.skipped} skipped"


def failure(*reasons: str) -> Outcome:
    return Outcome(failed=len(reasons), failures=reasons)


def of_step(name: str, status: int, output: str, allowed_skips: list[str]) -> Outcome:
    """A command whose last line is its totals counts as these, and any other as one test."""
    lines = output.splitlines() or [""]
    totals = TOTALS.fullmatch(lines[-1])
    passed, failed, skipped = map(int, totals.groups()) if totals else (int(status == 0), 0, 0)
    failures, skips = (
        tuple(line.removeprefix(prefix) for line in lines if line.startswith(prefix))
        for prefix in ("FAILED: ", "SKIPPED: ")
    )
    undeclared = [skip for skip in skips if not any(fnmatchcase(skip, each) for each in allowed_skips)]
    gaps = [f"{name}: test/plan.toml does not allow the skip of {skip}" for skip in undeclared]
    if skipped > len(skips):
        gaps.append(f"{name}: {skipped - len(skips)} tests were skipped without a reason")
    outcome = Outcome(passed, failed, skipped, failures, skips, tuple(gaps))
    return outcome + failure(f"{name} (exit {status})") if status != 0 and not failed else outcome


def of_part(name: str, steps: list[Outcome], missing_packages: list[str], in_ci: bool) -> Outcome:
    outcome = sum(steps, Outcome())
    if missing_packages:
        outcome += Outcome(gaps=(f"{name}: not installed: {' '.join(missing_packages)}",))
    if not outcome.passed and not outcome.failed:
        outcome += Outcome(gaps=(f"{name}: none of its tests passed",))
    return outcome + failure(*outcome.gaps) if in_ci else outcome
