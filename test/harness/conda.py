"""Versions of PostgreSQL that Debian does not have, from conda-forge."""

import shutil
import subprocess
from pathlib import Path

MISSING = None if shutil.which("micromamba") else "missing: micromamba"


def install_postgresql(prefix: Path, version: str) -> Path:
    """Installs that version into a new folder. Returns its `bin`."""
    options = ["-q", "-y", "-p", str(prefix), "-c", "conda-forge"]
    command = ["micromamba", "create", *options, f"postgresql={version}"]
    done = subprocess.run(command, text=True, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, check=False)
    if done.returncode != 0:
        raise AssertionError(f"cannot install PostgreSQL {version}: {done.stdout}")
    return prefix / "bin"
