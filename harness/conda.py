"""Versions of PostgreSQL that Debian does not have, from conda-forge."""

import shutil
import subprocess
from pathlib import Path

MISSING = None if shutil.which("micromamba") else "missing: micromamba"


def install_postgresql(prefix: Path, version: str) -> Path:
    """Installs that version, or replaces the installed one as a package upgrade does. Returns its `bin`."""
    verb = "install" if prefix.exists() else "create"
    command = [
        "micromamba",
        verb,
        "-q",
        "-y",
        "-p",
        str(prefix),
        "-c",
        "conda-forge",
        f"postgresql={version}",
    ]
    done = subprocess.run(command, text=True, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, check=False)
    if done.returncode != 0:
        raise AssertionError(f"cannot install PostgreSQL {version}: {done.stdout}")
    return prefix / "bin"
