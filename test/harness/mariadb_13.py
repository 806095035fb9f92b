"""Prints the path of Debian 13's mariadbd, which it unpacks with its libraries so that it runs here.

KOI_TEST_MARIADB=$(PYTHONPATH=test python3 -m harness.mariadb_13) test/run --slow test/cluster/mariadb
"""

import shutil
import tempfile
from pathlib import Path

from harness.arm64 import download
from harness.debian import run

# The user mysql may be unable to enter the checkout.
PREFIX = Path("/var/cache/koi-tests/mariadb-debian-13")
PACKAGES = ("mariadb-server-core", "mariadb-client-core", "mariadb-backup")
PROGRAMS = ("sbin/mariadbd", "bin/mariadb", "bin/mariadb-backup", "bin/mbstream", "bin/my_print_defaults")


def unpack() -> None:
    shutil.rmtree(PREFIX, ignore_errors=True)
    PREFIX.mkdir(parents=True)
    with tempfile.TemporaryDirectory(prefix="koi-apt-") as state:
        for package in download(Path(state), run("dpkg", "--print-architecture").strip(), *PACKAGES):
            run("dpkg-deb", "--extract", package, PREFIX)
    loader = next(PREFIX.glob("usr/lib/*/ld-linux*"))
    for program in PROGRAMS:
        run("patchelf", "--set-interpreter", loader, PREFIX / "usr" / program)
        run("patchelf", "--force-rpath", "--set-rpath", loader.parent, PREFIX / "usr" / program)
    run("chmod", "-R", "a+rX", PREFIX.parent)
    (PREFIX / "unpacked").touch()


if __name__ == "__main__":
    if not (PREFIX / "unpacked").exists():
        unpack()
    print(PREFIX / "usr/sbin/mariadbd")
