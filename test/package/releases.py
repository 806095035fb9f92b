"""Throwaway keys, further versions of the built packages, and machines that install them."""

import os
import re
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

from harness import debian
from harness.container import Container, cgroup_mount
from harness.debian import ROOT, require, run
from harness.network import Network

URL = "http://127.0.0.1:8099"
RELEASE_TOOLS = ("gpg", "dpkg-deb", "rpmbuild", "apt-ftparchive", "createrepo_c", "mkdocs")
MACHINE = os.uname().machine
DEBIAN_ARCHITECTURES = {"x86_64": "amd64", "aarch64": "arm64"}

# Debian's own files are not in rpm's database. This stands for RHEL's packages of these names.
BASE_SPEC = """Name: base
Version: 1
Release: 1
Summary: base
License: none
Provides: system-release = 9, glibc = 2.34, /bin/sh, bash, coreutils, diffutils, findutils, gawk, grep, sed
Provides: openssl, util-linux, libz.so.1()(64bit), libstdc++.so.6()(64bit), libgcc_s.so.1()(64bit)
%description
%files
"""


def module_folder() -> Path:
    return Path(unittest.enterModuleContext(tempfile.TemporaryDirectory()))


def new_keyring() -> Path:
    """A home for gpg with the key NAME, made as the manual says, and the same key in the file `secret`."""
    home = module_folder()
    unittest.addModuleCleanup(run, "gpgconf", "--homedir", home, "--kill", "gpg-agent")
    gpg = ["gpg", "--homedir", home, "--batch", "--passphrase", ""]
    (options,) = re.findall(r"(?m)^gpg (.*)", (ROOT / "docs/internals/releasing.md").read_text())
    run(*gpg, *options.split())
    run(*gpg, "--armor", "--output", home / "secret", "--export-secret-keys")
    return home


def built_version() -> str:
    return debian.deb().name.split("_")[1]


def unpack_rpm(rpm: Path, folder: Path) -> None:
    folder.mkdir(exist_ok=True)
    run("bash", "-o", "pipefail", "-c", 'rpm2archive -n - <"$0" | tar -x -C "$1"', rpm, folder)


def later_packages(folder: Path, machine: str = MACHINE) -> Path:
    """Repacks the build with the version VERSION.1 and the ID `next`. Another machine's have no programs."""
    dist, old, new = debian.deb().parent, built_version(), f"{built_version()}.1"

    def rename_id(root: Path) -> None:
        for lib in [*root.glob("usr/lib/koi/lib/*"), *root.glob("usr/lib/koi/etcd/*")]:
            for launcher in root.glob("usr/lib/koi/launch/*"):
                launcher.write_text(launcher.read_text().replace(lib.name, "next"))
            if machine == MACHINE:
                lib.rename(lib.with_name("next"))
            else:
                shutil.rmtree(lib)

    folder.mkdir()
    with tempfile.TemporaryDirectory() as work:
        for deb in dist.glob("*.deb"):
            run("dpkg-deb", "--raw-extract", deb, root := Path(work, deb.name))
            rename_id(root)
            changes = f"s/{old}/{new}/; s/^Architecture: .*/Architecture: {DEBIAN_ARCHITECTURES[machine]}/"
            run("sed", "-i", changes, root / "DEBIAN/control")
            run("dpkg-deb", "--root-owner-group", "-Zzstd", "-z1", "--build", root, folder)
        root = Path(work, "rpm")
        for rpm in dist.glob("*.rpm"):
            unpack_rpm(rpm, root)
        rename_id(root)
        run(ROOT / "tools/build-rpms", new, root, "glibc", folder, machine)
    for tarball in dist.glob("*.tar.gz"):
        shutil.copy(tarball, folder / tarball.name.replace(old, new).replace(MACHINE, machine))
    return folder


def attempt(*command: str | Path, **options) -> subprocess.CompletedProcess[str]:
    options |= {"stdin": subprocess.DEVNULL, "stdout": subprocess.PIPE, "stderr": subprocess.STDOUT}
    return subprocess.run(command, text=True, timeout=1800, **options)


class MachinesCase(unittest.TestCase):
    def setUp(self) -> None:
        require("debootstrap", "ip", "nsenter", "unshare")
        if cgroup_mount() is None:
            self.skipTest("cgroup v2 is not mounted")
        debian.CACHE.mkdir(parents=True, exist_ok=True)
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory(dir=debian.CACHE)))
        self.network = Network()
        self.addCleanup(self.network.remove)
        self.machines: dict[str, Container] = {}

    def tearDown(self) -> None:
        for machine in self.machines.values():
            print(machine.attempt("journalctl -o cat -n 15 -u koinode").stdout, file=sys.stderr)

    def new_machine(self, name: str, root: Path) -> Container:
        self.network.connect(name, "lan", f"192.0.2.{len(self.machines) + 1}/24")
        machine = self.machines[name] = Container(name, root, self.folder / name, self.network.machine(name))
        self.addCleanup(machine.cut_power)
        machine.boot()
        return machine

    def new_rpm_machine(self, name: str) -> Container:
        machine = self.new_machine(name, debian.rpm_root())
        machine.run(f"cat >base.spec <<END\n{BASE_SPEC}END")
        machine.run("mkdir -p /etc/yum.repos.d /etc/rpm && echo '%_dbpath /var/lib/rpm' >/etc/rpm/macros")
        machine.run("rpmbuild -bb base.spec && rpm --install rpmbuild/RPMS/*/base-*.rpm")
        return machine
