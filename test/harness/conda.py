"""Versions of PostgreSQL and glibc that Debian does not have, from conda-forge."""

import shutil
import subprocess
from pathlib import Path

MISSING = None if shutil.which("micromamba") else "missing: micromamba"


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
