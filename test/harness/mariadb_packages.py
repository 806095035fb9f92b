"""A folder with MariaDB's programs, in which a test replaces one major version with another, as dpkg does."""

import shutil
import subprocess
import sys
import unittest
from functools import cache
from pathlib import Path

from harness.mariadb_client import server_program

OLD, NEW = "10.11", "11.8"


@cache
def prefixes() -> dict[str, Path]:
    """Where each version is installed. The newer one is that of Debian 13."""
    installed = server_program()
    if (
        installed is None
        or f" {OLD}." not in subprocess.run([installed, "--version"], capture_output=True, text=True).stdout
    ):
        raise unittest.SkipTest(f"missing: MariaDB {OLD}")
    command = [sys.executable, "-m", "harness.debian_13", "mariadb"]
    newer = subprocess.run(command, cwd=Path(__file__).parents[1], stdout=subprocess.PIPE, check=True)
    return {OLD: installed.parents[1], NEW: Path(newer.stdout.decode().strip()).parents[1]}


def install(prefix: Path, version: str) -> None:
    """A server that runs keeps its deleted program."""
    source = prefixes()[version]
    (prefix / "sbin").mkdir(parents=True, exist_ok=True)
    for folder in (prefix, prefix / "sbin"):
        folder.chmod(0o755)
    for part in ("bin", "lib", "share"):
        (prefix / "new").symlink_to(source / part)
        (prefix / "new").rename(prefix / part)
    shutil.copy(source / "sbin/mariadbd", prefix / "new")
    (prefix / "new").rename(prefix / "sbin/mariadbd")
