"""Debian guests with a real kernel on one LAN, for what needs DRBD, LVM, SCSI or the kernel's NFS.

The LAN is a bridge in a network namespace of the test. $KOI_GUEST_DEBIAN chooses Debian 12 or 13.
"""

import base64
import hashlib
import os
import platform
import shlex
import shutil
import tempfile
import unittest
from collections.abc import Callable, Iterable
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import TypeVar

from harness import debian
from harness.debian import eventually, require, run
from harness.network import Network
from harness.vm import SHELL_UNIT, VirtualMachine

VERSION = int(os.environ.get("KOI_GUEST_DEBIAN", "13"))
SWITCH = "lan"

NETWORK_UNIT = """\
[Unit]
Before=network-online.target shell.service
[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=/bin/sh -ec 'modprobe virtio_net; ip address add $ADDRESS dev eth0; ip link set eth0 up'
ExecStart=/bin/ip route add default dev eth0
[Install]
WantedBy=multi-user.target
"""

FILES = {
    "etc/systemd/system/shell.service": SHELL_UNIT,
    "etc/systemd/system/lan.service": NETWORK_UNIT,
    "etc/resolv.conf": "",
    # On one emulated processor, a daemon with real-time priority starves its scripts.
    "etc/systemd/system/koinode.service.d/guest.conf": "[Service]\nEnvironment=KOI_PRIORITY=normal\n",
}

# They only make the boot longer.
UNNEEDED_UNITS = "getty.target timers.target systemd-logind ldconfig e2scrub_reap systemd-firstboot"

T = TypeVar("T")
R = TypeVar("R")


def each(items: Iterable[T], action: Callable[[T], R]) -> list[R]:
    """Does it for all at once."""
    with ThreadPoolExecutor(8) as pool:
        return list(pool.map(action, items))


def image(package: Path | None) -> Path:
    """The root disk, with this .deb installed. It is cached in build/debian."""
    recipe = repr((FILES, UNNEEDED_UNITS)).encode() + (package.read_bytes() if package else b"")
    name = f"{debian.SUITES[VERSION]}-guest-{hashlib.sha256(recipe).hexdigest()[:12]}"
    base = debian.storage_root(VERSION)
    with debian.building(name) as folder:
        if folder:
            folder.mkdir()
            root = folder / "root"
            run("cp", "-a", base, root)
            for path, text in FILES.items():
                (root / path).parent.mkdir(parents=True, exist_ok=True)
                (root / path).write_text(text)
            (root / "etc/hostname").unlink(missing_ok=True)
            if package:
                shutil.copy(package, root / "koi.deb")
                debian.chroot(root, "dpkg --install koi.deb; rm koi.deb")
            debian.chroot(root, f"systemctl enable shell lan; systemctl mask {UNNEEDED_UNITS}")
            run("mke2fs", "-q", "-t", "ext4", "-d", root, folder / "root.img", "3G")
            shutil.rmtree(root)
    return debian.CACHE / name / "root.img"


class Guest:
    """A machine that keeps its disks from one boot to the next."""

    def __init__(self, site: "Site", name: str, number: int) -> None:
        self.site, self.name, self.number = site, name, number
        self.address = f"192.0.2.{number}"
        self.folder = site.folder / name
        self.folder.mkdir()
        self.port = site.network.tap(name, SWITCH)
        self.disks: dict[str, Path] = {}
        self.vm: VirtualMachine | None = None
        run("qemu-img", "create", "-f", "qcow2", "-F", "raw", "-b", site.image, self.folder / "root.qcow2")

    def add_disk(self, name: str, megabytes: int = 128, shared: bool = False) -> str:
        """Its path in the guest from the next boot on. Guests that share a name see one disk."""
        file = (self.site.folder if shared else self.folder) / f"{name}.img"
        if not file.exists():
            run("truncate", "-s", f"{megabytes}M", file)
        self.disks[name] = file
        return f"/dev/disk/by-id/virtio-{name}"

    def power_on(self) -> None:
        assert self.vm is None, f"{self.name} is on"
        options = f"""-drive file=root.qcow2,if=none,id=root,cache=unsafe -device virtio-blk-pci,drive=root
            -netdev tap,id=lan,ifname={self.port},script=no,downscript=no
            -device virtio-net-pci,netdev=lan,mac=02:00:00:00:00:{self.number:02x} -vga none"""
        for name, file in self.disks.items():
            options += f""" -drive file={file},file.locking=off,format=raw,if=none,id={name},cache=unsafe
                -device virtio-blk-pci,drive={name},serial={name}"""
        identity = hashlib.md5(self.name.encode()).hexdigest()
        kernel = f"""net.ifnames=0 systemd.hostname={self.name} systemd.machine_id={identity}
            systemd.setenv=ADDRESS={self.address}/24 systemd.default_timeout_start_sec=900"""
        launcher = ["ip", "netns", "exec", self.site.network.middle]
        root = debian.storage_root(VERSION)
        self.vm = VirtualMachine(root, self.folder, options, kernel, launcher)
        self.vm.boot()
        hosts = "".join(f"{guest.address} {guest.name}\n" for guest in self.site.guests)
        self.write("/etc/hosts", f"127.0.0.1 localhost\n{hosts}")

    def power_off(self) -> None:
        """As a power cut: the guest's page cache is lost."""
        vm, self.vm = self.vm, None
        if vm:
            vm.close()

    def reboot(self) -> None:
        self.running().send("systemctl reboot")
        reason = self.running().await_end()
        assert reason == "guest-reset", reason
        self.power_off()
        self.power_on()

    def pause(self) -> None:
        """Its clocks stop too."""
        self.running().order("stop")

    def resume(self) -> None:
        self.running().order("cont")

    def cut(self) -> None:
        """The switch drops all its frames until `site.network.heal()`. Its link stays up."""
        self.site.network.mute(self.name, SWITCH)
        self.site.network.deafen(self.name, SWITCH)

    def running(self) -> VirtualMachine:
        assert self.vm, f"{self.name} is off"
        return self.vm

    def attempt(self, script: str) -> tuple[int, str]:
        """The exit code and the output of a script of root."""
        return self.running().attempt(script)

    def run(self, script: str) -> str:
        """The output of a script that must succeed."""
        return self.running().run(script)

    def until(self, condition: str, seconds: int = 600) -> None:
        eventually(lambda: self.attempt(f"{condition} || {{ sleep 1; false; }}")[0] == 0, condition, seconds)

    def write(self, path: str, content: str | bytes, mode: str = "644") -> None:
        data = base64.encodebytes(content.encode() if isinstance(content, str) else content).decode()
        folder, path = shlex.quote(os.path.dirname(path)), shlex.quote(path)
        self.run(f"mkdir -p {folder}\nbase64 -d >{path} <<END\n{data}END\nchmod {mode} {path}")


class Site:
    """The guests get 192.0.2.1, .2 and so on. Add all, and their disks, before `power_on`."""

    def __init__(self, with_koi: bool = True) -> None:
        require("qemu-system-x86_64", "qemu-img", "debootstrap", "mke2fs", "ip", "nft")
        if platform.machine() != "x86_64":
            raise unittest.SkipTest("needs x86_64")
        self.package = debian.deb() if with_koi else None
        self.image = image(self.package)
        self.folder = Path(tempfile.mkdtemp(prefix="koi-guests-"))
        self.network = Network()
        self.guests: list[Guest] = []

    def add(self, name: str) -> Guest:
        self.guests.append(Guest(self, name, len(self.guests) + 1))
        return self.guests[-1]

    def power_on(self) -> None:
        each(self.guests, Guest.power_on)

    def close(self) -> None:
        for guest in self.guests:
            guest.power_off()
        self.network.remove()
        shutil.rmtree(self.folder)
