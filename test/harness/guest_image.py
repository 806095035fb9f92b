"""The kernel and root disk of the guests. $KOI_GUEST_DEBIAN chooses Debian 12 or 13.

An emulated boot of plain Debian takes over a minute of CPU, so the guests start only what the tests need.
Units such as nfs-server are installed but not enabled.
"""

import hashlib
import lzma
import os
import shutil
import unittest
from pathlib import Path

from harness import debian
from harness.debian import run
from harness.vm import SHELL_UNIT

VERSION = int(os.environ.get("KOI_GUEST_DEBIAN", "13"))

FILES = {
    "etc/systemd/system/shell.service": SHELL_UNIT,
    "etc/systemd/system/lan.service": """\
[Unit]
Before=network-online.target shell.service
[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=/bin/sh -ec 'ip address add $ADDRESS dev eth0; ip link set eth0 up; ip route add default dev eth0'
[Install]
WantedBy=multi-user.target
""",
    "etc/systemd/system/systemd-udev-trigger.service.d/guest.conf": """\
[Service]
ExecStart=
ExecStart=udevadm trigger --subsystem-match=block --action=add
""",
    "etc/resolv.conf": "",
}

TRIM = r"""
rm -f /etc/hostname /usr/lib/modules-load.d/* /usr/lib/systemd/system-generators/systemd-*
find /etc/systemd/system/*.wants /usr/lib/systemd/system/*.wants -type l |
    grep -Ev 'journald|udev|tmpfiles-setup.service|static-nodes|iscsi|rpcbind.socket|dm-event|dbus.socket' |
    grep -v 'koi' | xargs rm
find /usr/lib/udev/rules.d -type f | grep -Ev 'default|storage|block|dm|lvm|scsi|drbd|nfs|systemd' | xargs rm
systemctl enable shell lan
cd /lib/modules/*/kernel
rm -r sound drivers/gpu drivers/media drivers/net/ethernet drivers/net/wireless drivers/infiniband
"""

INIT = """\
#!/busybox sh
for module in /*.ko; do /busybox insmod $module; done
/busybox mount -t devtmpfs none /dev
/busybox mount -t ext4 /dev/vda /root
exec /busybox switch_root /root /sbin/init
"""


def build(package: Path | None, packages: str = "", base: Path | None = None) -> Path:
    """A folder with vmlinuz, initrd.img and root.img, which has this .deb and these packages; cached.

    `base` is a root with a kernel, for guests that do not need the storage programs.
    """
    recipe = (repr((FILES, TRIM, INIT)) + packages).encode() + (package.read_bytes() if package else b"")
    name = f"{base.name if base else debian.SUITES[VERSION]}-guest-{hashlib.sha256(recipe).hexdigest()[:12]}"
    with debian.building(name) as folder:
        if folder:
            folder.mkdir()
            root = folder / "root"
            run("cp", "-a", base or debian.storage_root(VERSION), root)
            if packages:
                debian.install_stopped(root, packages)
            fill_root(root, package)
            shutil.copy(root / "vmlinuz", folder)
            write_initrd(root, folder)
            run("mke2fs", "-qt", "ext4", "-E", "lazy_itable_init=0", "-d", root, folder / "root.img", "3G")
            shutil.rmtree(root)
    return debian.CACHE / name


def fill_root(root: Path, package: Path | None) -> None:
    for path, text in FILES.items():
        (root / path).parent.mkdir(parents=True, exist_ok=True)
        (root / path).write_text(text)
    if package:
        shutil.copy(package, root / "koi.deb")
        debian.chroot(root, "dpkg --install koi.deb; rm koi.deb")
    debian.chroot(root, TRIM)


def module_content(file: Path) -> bytes:
    return lzma.decompress(file.read_bytes()) if file.suffix == ".xz" else file.read_bytes()


def write_initrd(root: Path, folder: Path) -> None:
    """It has a static busybox, and the modules for the root disk and the network in their order."""
    tree = folder / "initrd"
    for part in ("dev", "root"):
        (tree / part).mkdir(parents=True)
    shutil.copy("/bin/busybox", tree)
    if b"ld-linux" in (tree / "busybox").read_bytes()[:4096]:
        raise unittest.SkipTest("/bin/busybox is not static: install busybox-static")
    (tree / "init").write_text(INIT)
    (tree / "init").chmod(0o755)
    wanted = "virtio_pci virtio_blk virtio_net crc32c_generic ext4"
    lines = debian.chroot(root, f'modprobe -a --show-depends -S "$(ls /lib/modules)" {wanted}').splitlines()
    paths = dict.fromkeys(line.split()[1] for line in lines if line.startswith("insmod "))
    for number, path in enumerate(paths):
        (tree / f"{number:02}.ko").write_bytes(module_content(root / path.lstrip("/")))
    run("sh", "-c", "find . | busybox cpio -o -H newc >../initrd.img", cwd=tree)
    shutil.rmtree(tree)
