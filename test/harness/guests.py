"""Debian guests with a real kernel on one LAN, for what needs DRBD, LVM, SCSI or the kernel's NFS.

The LAN is a bridge in a network namespace of the test.
"""

import atexit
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

from harness import debian, guest_image
from harness.debian import eventually, require, run
from harness.network import Network
from harness.vm import VirtualMachine

VERSION = guest_image.VERSION
SWITCH = "lan"

T = TypeVar("T")
R = TypeVar("R")


def each(items: Iterable[T], action: Callable[[T], R]) -> list[R]:
    """Does it for all at once."""
    with ThreadPoolExecutor(8) as pool:
        return list(pool.map(action, items))


class Guest:
    """A machine that keeps its disks from one boot to the next."""

    def __init__(self, site: "Site", name: str, number: int) -> None:
        self.site, self.name, self.number = site, name, number
        self.address = f"192.0.2.{number}"
        self.folder = site.folder / name
        self.folder.mkdir()
        self.port = site.network.tap(name, SWITCH)
        self.disks: dict[str, Path] = {}
        # Further options of QEMU.
        self.devices = ""
        self.vm: VirtualMachine | None = None
        base = site.image / "root.img"
        run("qemu-img", "create", "-f", "qcow2", "-F", "raw", "-b", base, self.folder / "root.qcow2")

    def add_disk(self, name: str, megabytes: int = 128, shared: bool = False) -> str:
        """Its path in the guest from the next boot on. Guests that share a name see one disk."""
        file = (self.site.folder if shared else self.folder) / f"{name}.img"
        if not file.exists():
            run("truncate", "-s", f"{megabytes}M", file)
        self.disks[name] = file
        return f"/dev/disk/by-id/virtio-{name}"

    def resize_disk(self, name: str, megabytes: int) -> None:
        self.running().order("block_resize", device=name, size=megabytes << 20)
        self.until(f"[ $(blockdev --getsize64 /dev/disk/by-id/virtio-{name}) = {megabytes << 20} ]")

    def throttle_disk(self, name: str, kilobytes_per_second: int) -> None:
        """Slows its writes down until the next boot; 0 ends that."""
        limits = dict.fromkeys(("bps", "bps_rd", "iops", "iops_rd", "iops_wr"), 0)
        self.running().order(
            "block_set_io_throttle", device=name, bps_wr=kilobytes_per_second << 10, **limits
        )

    def power_on(self) -> None:
        assert self.vm is None, f"{self.name} is on"
        options = f"""-drive file=root.qcow2,if=none,id=root,cache=unsafe -device virtio-blk-pci,drive=root
            -netdev tap,id=lan,ifname={self.port},script=no,downscript=no
            -device virtio-net-pci,netdev=lan,mac=02:00:00:00:00:{self.number:02x} -vga none
            {self.devices}"""
        for name, file in self.disks.items():
            options += f""" -drive file={file},file.locking=off,format=raw,if=none,id={name},cache=unsafe
                -device virtio-blk-pci,drive={name},serial={name}"""
        identity = hashlib.md5(self.name.encode()).hexdigest()
        kernel = f"""net.ifnames=0 systemd.hostname={self.name} systemd.machine_id={identity}
            systemd.setenv=ADDRESS={self.address}/24 systemd.default_timeout_start_sec=900"""
        launcher = ["ip", "netns", "exec", self.site.network.middle]
        self.vm = VirtualMachine(self.site.image, self.folder, options, kernel, launcher)
        self.vm.boot()
        self.vm.send("export TERM=dumb NO_COLOR=1")
        hosts = "".join(f"{guest.address} {guest.name}\n" for guest in self.site.guests)
        self.run(f"echo '127.0.0.1 localhost\n{hosts}' >/etc/hosts; udevadm settle -t 600")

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

    def console(self) -> str:
        """Of the last boot, also after a power cut."""
        return (self.folder / "console.log").read_text(errors="replace")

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

    def __init__(
        self, with_koi: bool = True, packages: str = "", base: Callable[[], Path] | None = None
    ) -> None:
        require("qemu-system-x86_64", "qemu-img", "debootstrap", "mke2fs", "busybox", "ip", "nft")
        if platform.machine() != "x86_64":
            raise unittest.SkipTest("needs x86_64")
        self.package = debian.deb() if with_koi else None
        self.image = guest_image.build(self.package, packages, base() if base else None)
        self.folder = Path(tempfile.mkdtemp(prefix="koi-guests-"))
        self.network = Network()
        self.guests: list[Guest] = []
        atexit.register(self.close)  # unittest runs no cleanup after Ctrl-C

    def add(self, name: str) -> Guest:
        self.guests.append(Guest(self, name, len(self.guests) + 1))
        return self.guests[-1]

    def power_on(self) -> None:
        each(self.guests, Guest.power_on)

    def close(self) -> None:
        atexit.unregister(self.close)
        for guest in self.guests:
            guest.power_off()
        self.network.remove()
        shutil.rmtree(self.folder)
