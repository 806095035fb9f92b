"""What the tests with PgBouncer share."""

import functools
import subprocess
import sys
from pathlib import Path

from manual import blocks

from harness.machines import ROOT

CONSOLE_PASSWORD = "console secret"


@functools.cache
def recent_pgbouncer() -> str:
    """The program of Debian 13, which pools prepared statements."""
    command = [sys.executable, "-m", "harness.debian_13", "pgbouncer"]
    return subprocess.check_output(command, cwd=ROOT / "test", text=True).splitlines()[-1]


def write_own_pooler(folder: Path, replacements: dict[str, str]) -> Path:
    """Writes the configuration that the manual gives for an application's machine."""
    users, file = folder / "userlist.txt", folder / "pgbouncer.ini"
    users.write_text(f'"app" "app-secret"\n"koi" "{CONSOLE_PASSWORD}"\n')
    replacements = {"/etc/pgbouncer/userlist.txt": str(users), **replacements}
    file.write_text(blocks("postgresql/clients.md", "PgBouncer", **replacements)[0] + "unix_socket_dir =\n")
    return file
