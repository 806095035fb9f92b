"""Debian 13 for arm64 on any machine: a root that is unpacked without emulation, and QEMU to boot it."""

import hashlib
import os
import re
import shutil
import subprocess
import tempfile
from pathlib import Path

from harness import debian, native
from harness.debian import ROOT, run
from harness.vm import FAST_KERNEL

COMPILER = "aarch64-linux-gnu-gcc"
JAVA_HOME = "usr/lib/jvm/java-25-openjdk-arm64"
KEYRING = "/usr/share/keyrings/debian-archive-keyring.gpg"
SOURCE = f"deb [signed-by={KEYRING}] http://deb.debian.org/debian trixie main"
PACKAGES = """base-files base-passwd bash coreutils dash diffutils e2fsprogs findutils grep hostname iproute2
    iputils-ping kmod libc-bin mawk mount nftables openjdk-25-jre-headless perl-base procps python3 sed strace
    util-linux"""

# Its pages have 16 KiB. Debian has no kernel with larger ones.
KERNEL = "linux-image-arm64-16k"
MODULES = "veth bridge dummy macvlan ipvlan tun vrf nf_tables loop ext4 crc32c_generic overlay"

# This processor has no pointer authentication, which is slow to emulate. The clock counts instructions and
# skips idle time, so that neither the emulation nor the host's load makes a lease lapse.
QEMU = """qemu-system-aarch64 -machine virt -accel tcg -cpu neoverse-n1 -m 3072 -icount shift=0,sleep=off
    -rtc clock=vm -nic none -display none -monitor none -no-reboot"""


def download(folder: Path, architecture: str, *packages: str) -> list[Path]:
    """With an apt state of its own, so that this machine's packages and architectures stay as they are."""
    for name in ("lists/partial", "archives/partial", "empty"):
        (folder / name).mkdir(parents=True)
    (folder / "status").touch()
    (folder / "sources.list").write_text(SOURCE + "\n")
    settings = {
        "APT::Architecture": architecture,
        "APT::Architectures": architecture,
        "APT::Install-Recommends": "false",
        "Dir::State": folder,
        "Dir::State::status": folder / "status",
        "Dir::Cache": folder,
        "Dir::Cache::pkgcache": "pkgcache.bin",
        "Dir::Etc::sourcelist": folder / "sources.list",
        "Dir::Etc::sourceparts": folder / "empty",
    }
    hooks = "#clear APT::Update::Post-Invoke;\n#clear APT::Update::Post-Invoke-Success;\n"
    (folder / "apt.conf").write_text(
        hooks + "".join(f'{key} "{value}";\n' for key, value in settings.items())
    )
    apt = "apt-get", "-c", folder / "apt.conf"
    run(*apt, "update", "--error-on=any", "-o", "Acquire::IndexTargets::deb::DEP-11::DefaultEnabled=false")
    run(*apt, "install", "-y", "--download-only", *packages)
    return sorted(folder.glob("archives/*.deb"))


def _keep_needed_modules(root: Path) -> None:
    (folder,) = (root / "usr/lib/modules").iterdir()
    files = {file.name.partition(".")[0].replace("-", "_"): file for file in folder.rglob("*.ko*")}
    wanted = MODULES.split()
    while wanted:
        if file := files.pop(wanted.pop().replace("-", "_"), None):
            wanted += run("modinfo", "--field", "depends", file).strip().split(",")
    for file in files.values():
        file.unlink()
    run("depmod", "--basedir", root, folder.name)


def _configure(root: Path) -> None:
    """Does as much as the tests need of what the packages' own scripts would."""
    for name in ("passwd", "group"):
        shutil.copy(root / f"usr/share/base-passwd/{name}.master", root / "etc" / name)
    (root / "etc/hosts").write_text("127.0.0.1 localhost arm64\n")
    (root / "usr/bin/awk").symlink_to("mawk")
    for link in (root / JAVA_HOME).rglob("*"):  # QEMU's user mode would follow these to the host's files
        if link.is_symlink() and (target := link.readlink()).is_absolute():
            link.unlink()
            link.symlink_to(os.path.relpath(root / target.relative_to("/"), link.parent))


def system() -> Path:
    """A cached folder with `root` and `vmlinuz`."""
    name = "trixie-arm64-" + hashlib.sha256(f"{PACKAGES}{KERNEL}{MODULES}".encode()).hexdigest()[:12]
    with debian.building(name) as folder:
        if folder:
            root = folder / "root"
            root.mkdir(parents=True)
            with tempfile.TemporaryDirectory(prefix="koi-apt-") as state:
                for package in download(Path(state), "arm64", KERNEL, "tiny-initramfs", *PACKAGES.split()):
                    run("dpkg-deb", "--extract", package, root)
            next(root.glob("boot/vmlinuz-*")).rename(folder / "vmlinuz")
            for unused in ("usr/share/doc", "usr/share/man", "usr/share/locale", "usr/lib/linux-image-*"):
                shutil.rmtree(next(root.glob(unused)))
            _keep_needed_modules(root)
            _configure(root)
    return debian.CACHE / name


def guard(*options: str) -> Path:
    """koi-guard as bin/build compiles it, with these further options. Cached."""
    sources = b"".join(file.read_bytes() for file in sorted((ROOT / "guard").rglob("*.[ch]")))
    target = ROOT / "build/arm64" / hashlib.sha256(sources + repr(options).encode()).hexdigest()[:12]
    if not target.exists():
        target.parent.mkdir(exist_ok=True)
        run(COMPILER, "-std=c11", "-O2", "-Wall", "-Wextra", "-Werror", *options, "-o", target, *native.UNITS)
    return target


def copy_build(target: Path, java_home: Path) -> None:
    """Copies what bin/build has made, with the guard and runtime for arm64, and without AOT caches."""
    shutil.copytree(ROOT / "bin", target / "bin")
    shutil.copytree(ROOT / "build/launch", target / "build/launch")
    for launcher in (target / "build/launch").iterdir():
        text = re.sub(r"-XX:AOTCache=\S+", "", launcher.read_text())
        launcher.write_text(text.replace(re.findall(r'"([^"]+)/bin/java"', text)[0], str(java_home)))
    lib = re.findall(r"build/lib/\w+", (target / "build/launch/koinode").read_text())[0]
    shutil.copytree(ROOT / lib, target / lib, ignore=shutil.ignore_patterns("*.aot", "etcd"))
    shutil.copy(guard(), target / lib / "koi-guard")
    driver = target / lib / "drivers/postgresql"
    text = re.sub(r"-XX:AOTCache=\S+", "", driver.read_text())
    driver.write_text(re.sub(r'"[^"]+/bin/java"', f'"{java_home}/bin/java"', text))


def boot(files: Path, console: Path) -> None:
    """Lays `files` over the root, in memory, and runs their `init` until the machine switches itself off."""
    with tempfile.NamedTemporaryFile(prefix="koi-initrd-") as initrd:
        for folder in (system() / "root", files):
            run("sh", "-c", 'find . | cpio --quiet -o -H newc -R 0:0 >>"$0"', initrd.name, cwd=folder)
        kernel = " ".join(f"console=ttyAMA0 quiet panic=-1 {FAST_KERNEL}".split())
        images = "-kernel", system() / "vmlinuz", "-initrd", initrd.name, "-append", kernel
        run(*QEMU.split(), *images, "-serial", f"file:{console}", stdin=subprocess.DEVNULL)
