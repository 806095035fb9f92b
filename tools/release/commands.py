"""Runs the programs that a release needs."""

import shutil
import subprocess
import sys
from pathlib import Path


class ReleaseError(Exception):
    """Ends the release with a message for the user."""


def say(text: str) -> None:
    print(f"bin/release: {text}", file=sys.stderr, flush=True)


def require(packages: dict[str, str]) -> None:
    """`packages` has Debian's package for each program."""
    if missing := [program for program in packages if not shutil.which(program)]:
        names = " ".join(dict.fromkeys(packages[program] for program in missing))
        raise ReleaseError(f"cannot find {', '.join(missing)}; on Debian: apt-get install {names}")


def run(*command: str | Path, cwd: Path | None = None) -> str:
    """The standard output of a command that must succeed."""
    done = subprocess.run(command, cwd=cwd, capture_output=True, encoding="utf-8", errors="replace")
    if done.returncode != 0:
        raise ReleaseError(f"{Path(command[0]).name} failed:\n{(done.stderr or done.stdout).rstrip()}")
    return done.stdout
