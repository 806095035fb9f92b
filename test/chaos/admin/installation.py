"""Installs the package and sets the cluster up with the commands of the README."""

import re
import shutil
from pathlib import Path

from .database import Database
from .machines import VIP, Machine, Site

CONFIG = "/etc/koi/koi.conf"
# A second group, so that a typo in koi.conf has something to remove.
SECOND_GROUP = "web"
SECOND_VIP = "192.0.2.11"
PACKAGE = "koi.deb"


def copy_package(machine: Machine, package: Path) -> None:
    shutil.copyfile(package, machine.path(f"/root/{PACKAGE}"))


def edit(machine: Machine, file: str, pattern: str, replacement: str) -> str:
    """Replaces the first match, and returns the text from before."""
    path = machine.path(file)
    before = path.read_text()
    after, count = re.subn(pattern, replacement, before, count=1, flags=re.MULTILINE)
    if count == 0:
        raise LookupError(f"{file} on {machine} has nothing that matches {pattern!r}")
    path.write_text(after)
    return before


def install_software(machine: Machine, database: Database, package: Path) -> None:
    database.prepare(machine)
    # No mirror is reachable, and apt would read its lists at each call.
    machine.path("/etc/apt/sources.list").write_text("")
    if not database.real_time:
        drop_in = machine.path("/etc/systemd/system/koinode.service.d")
        drop_in.mkdir()
        (drop_in / "priority.conf").write_text("[Service]\nEnvironment=KOI_PRIORITY=normal\n")
    copy_package(machine, package)
    machine.run(f"apt-get install -y ./{PACKAGE}")


def add_services_and_start(machine: Machine, database: Database) -> None:
    edit(machine, CONFIG, r"^time \{[^}]*\}", f"{database.lease}\n\ngroup {SECOND_GROUP} {{\n}}")
    machine.run(f"koi service add {database.name} {database.parameters}")
    machine.run(f"koi service add vip {VIP}/24")
    machine.run(f"koi service add vip {SECOND_VIP}/24 --group {SECOND_GROUP}")
    machine.run("systemctl enable --now koinode")


def install(site: Site, database: Database, package: Path) -> None:
    for machine in site.machines:
        machine.power_on()
        install_software(machine, database, package)
    first, *others = site.machines
    tokens = re.findall(r"koi join (koi1-\S+)", first.run("koi init"))
    add_services_and_start(first, database)
    for machine, token in zip(others, tokens, strict=True):
        machine.run(f"koi join {token} --timeout 5m")
        add_services_and_start(machine, database)
