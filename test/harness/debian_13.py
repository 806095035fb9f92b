"""Prints the path of a program of Debian 13, which it unpacks with its libraries so that it runs here.

test/with-debian-13 runs a command with such a server in place of the installed one.
"""

import argparse
import fcntl
import re
import shutil
import tempfile
from pathlib import Path

from harness.arm64 import download
from harness.debian import run

# A database's user may be unable to enter the checkout.
CACHE = Path("/var/cache/koi-tests/debian-13")

# Each name has its main program, and the packages whose programs are made to run.
SOFTWARE = {
    "mariadb": (
        "sbin/mariadbd",
        ("mariadb-server", "mariadb-server-core", "mariadb-client", "mariadb-client-core", "mariadb-backup"),
    ),
    "patroni": ("bin/patroni", ("patroni", "python3-etcd", "python3.13-minimal")),
    "pgbackrest": ("bin/pgbackrest", ("pgbackrest",)),
    "pgbouncer": ("sbin/pgbouncer", ("pgbouncer",)),
    "postgresql": ("lib/postgresql/17/bin/postgres", ("postgresql-17", "postgresql-client-17")),
    "redis": ("bin/redis-server", ("redis-server", "redis-tools")),
    "valkey": ("bin/valkey-server", ("valkey-server", "valkey-tools")),
}


def is_binary(file: Path) -> bool:
    if file.is_symlink():
        return False
    with file.open("rb") as content:
        return content.read(4) == b"\x7fELF"


def use_python(python: Path, programs: list[Path]) -> None:
    """Makes the scripts run on this Python, and compiles its modules as their installation would."""
    for script in (each for each in programs if not each.is_symlink() and not is_binary(each)):
        script.write_text(re.sub(r"\A#! */usr/bin/python3", f"#!{python}", script.read_text()))
    run(python, "-m", "compileall", "-q", *python.parents[1].glob("lib/python3*"))


def unpack(packages: tuple[str, ...], prefix: Path) -> None:
    """The folder `programs` gets a link to each program of these packages, and none of their dependencies."""
    shutil.rmtree(prefix, ignore_errors=True)
    (prefix / "programs").mkdir(parents=True)
    programs = []
    with tempfile.TemporaryDirectory(prefix="koi-apt-") as state:
        for package in download(Path(state), run("dpkg", "--print-architecture").strip(), *packages):
            files = [prefix / name for name in run("dpkg-deb", "--vextract", package, prefix).splitlines()]
            if package.name.partition("_")[0] in packages:
                programs += [file for file in files if file.parent.name in ("bin", "sbin")]
    loader = next(prefix.glob("usr/lib/*/ld-linux*"))
    for program in programs:
        (prefix / "programs" / program.name).symlink_to(program)
        if is_binary(program):
            run("patchelf", "--set-interpreter", loader, program)
            run("patchelf", "--force-rpath", "--set-rpath", loader.parent, program)
    if (python := prefix / "usr/bin/python3.13") in programs:
        use_python(python, programs)
    run("chmod", "a+rX", CACHE.parent, CACHE)
    run("chmod", "-R", "a+rX", prefix)
    (prefix / "unpacked").touch()


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("name", choices=SOFTWARE)
    name = parser.parse_args().name
    program, packages = SOFTWARE[name]
    CACHE.mkdir(parents=True, exist_ok=True)
    with open(CACHE / f"{name}.lock", "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not (CACHE / name / "unpacked").exists():
            unpack(packages, CACHE / name)
    print(CACHE / name / "usr" / program)


if __name__ == "__main__":
    main()
