"""Installs a part's Debian packages."""

import os
import shutil
import subprocess
from pathlib import Path

# These are often installed in another way, and any copy of the program will do.
PROGRAMS = {"default-jdk-headless": "javac", "git": "git", "maven": "mvn", "nodejs": "node", "npm": "npm"}
# Debian starts these at their installation, but the tests run their own servers.
UNITS = {"etcd-server": "etcd.service", "mariadb-server": "mariadb.service"}


def missing(packages: list[str]) -> list[str]:
    listing = ""
    if shutil.which("dpkg-query"):
        listing = subprocess.check_output(["dpkg-query", "-Wf", "${Package}=${db:Status-Status} "], text=True)
    absent = [name for name in packages if f"{name}=installed" not in listing.split()]
    return [name for name in absent if not (name in PROGRAMS and shutil.which(PROGRAMS[name]))]


def install(packages: list[str], log: Path) -> list[str]:
    """Returns those that are still missing."""
    wanted = missing(packages)
    if not wanted:
        return []
    if os.geteuid() != 0 or not shutil.which("apt-get"):
        print(f"bin/test: only root on Debian can install these packages: {' '.join(wanted)}")
        return wanted
    print(f"bin/test: installing {' '.join(wanted)}")
    script = 'apt-get update -q; apt-get install -qy --no-install-recommends -o DPkg::Lock::Timeout=300 "$@"'
    with log.open("w") as output:
        command = ["env", "DEBIAN_FRONTEND=noninteractive", "sh", "-c", script, "sh", *wanted]
        # Leaving this block waits for it, also after a signal: an interrupted dpkg would need a repair.
        with subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=output, stderr=output) as apt:
            apt.wait()
    left = missing(wanted)
    if left:
        print(log.read_text(errors="replace"))
    units = [UNITS[name] for name in wanted if name in UNITS and name not in left]
    if units and Path("/run/systemd/system").is_dir():
        subprocess.run(["systemctl", "disable", "--now", *units], check=True)
    return left
