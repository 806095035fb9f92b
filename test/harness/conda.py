"""Versions of PostgreSQL and glibc that Debian does not have, from conda-forge."""

import fcntl
import shutil
import subprocess
from pathlib import Path

MISSING = None if shutil.which("micromamba") else "missing: micromamba"
# The user postgres may be unable to enter the checkout. test/with-postgresql uses the same folders.
CACHE = Path("/var/cache/koi-tests")


def install(prefix: Path, package: str) -> None:
    """Installs NAME=VERSION into a new folder."""
    command = ["micromamba", "create", "-q", "-y", "-p", str(prefix), "-c", "conda-forge", package]
    done = subprocess.run(command, text=True, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, check=False)
    if done.returncode != 0:
        raise AssertionError(f"cannot install {package}: {done.stdout}")


def install_postgresql(prefix: Path, version: str) -> Path:
    """Installs that version into a new folder. Returns its `bin`."""
    install(prefix, f"postgresql={version}")
    return prefix / "bin"


def cached_postgresql(major: int) -> Path:
    """The server program of that version, for tests that do not change its files."""
    prefix = CACHE / f"postgresql-{major}"
    CACHE.mkdir(parents=True, exist_ok=True)
    with open(f"{prefix}.lock", "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not (prefix / "installed").exists():
            shutil.rmtree(prefix, ignore_errors=True)
            install_postgresql(prefix, str(major))
            (prefix / "installed").touch()
    return prefix / "bin/postgres"
