"""The packages under test, and Debian roots to install them in. The roots are cached in build/debian."""

import contextlib
import fcntl
import functools
import os
import shutil
import subprocess
import time
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
CACHE = ROOT / "build/debian"
SUITE = "bookworm"
ENVIRONMENT = {"PATH": "/usr/sbin:/usr/bin:/sbin:/bin", "HOME": "/root", "DEBIAN_FRONTEND": "noninteractive"}


def run(*command, **options):
    """The output of a command that must succeed."""
    words = [str(word) for word in command]
    options = {"stdout": subprocess.PIPE, "stderr": subprocess.STDOUT, **options}
    done = subprocess.run(words, text=True, check=False, **options)
    if done.returncode != 0:
        raise AssertionError(f"{' '.join(words)} ended with {done.returncode}:\n{done.stdout}")
    return done.stdout


def eventually(condition, what, seconds=120):
    end = time.monotonic() + seconds
    while not (found := condition()):
        if time.monotonic() > end:
            raise AssertionError(f"not within {seconds} s: {what}")
        time.sleep(0.2)
    return found


def require(*programs, root=True):
    if root and os.geteuid() != 0:
        raise unittest.SkipTest("needs root")
    for program in programs:
        if shutil.which(program) is None:
            raise unittest.SkipTest(f"{program} is missing")


def packages_in(folder):
    """The .deb and the tarball."""
    (deb,), (tarball,) = folder.glob("koi_*.deb"), folder.glob("koi-*-linux-*.tar.gz")
    return deb, tarball


@functools.cache
def deb():
    """Of this checkout, or from the folder $KOI_DIST."""
    if folder := os.environ.get("KOI_DIST"):
        return packages_in(Path(folder).resolve())[0]
    run(ROOT / "bin/package")
    return packages_in(ROOT / "build/dist")[0]


def chroot(root, script):
    """In namespaces of its own, so that no mount and no process outlives it."""
    inside = 'mount -t proc none "$0/proc" && exec chroot "$0" sh -ec "$1"'
    return run("unshare", "-mpf", "sh", "-c", inside, root, script, env=ENVIRONMENT)


@contextlib.contextmanager
def building(name):
    """Yields the folder to fill, or None if it is cached."""
    CACHE.mkdir(parents=True, exist_ok=True)
    with open(CACHE / f"{name}.lock", "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if (CACHE / name).is_dir():
            yield None
            return
        partial = CACHE / f"{name}.partial"
        shutil.rmtree(partial, ignore_errors=True)
        yield partial
        partial.rename(CACHE / name)


def minimal_root():
    """Debian with systemd. apt has downloaded nginx and curl, so it can install them without a network."""
    with building(SUITE) as root:
        if root:
            include = "--include=systemd,systemd-sysv,dbus"
            run("unshare", "-mpf", "--mount-proc", "debootstrap", "--variant=minbase", include, SUITE, root)
            chroot(root, "apt-get clean; apt-get update; apt-get install -y --download-only nginx curl")
            (root / "etc/dpkg/dpkg.cfg.d/test").write_text("force-unsafe-io\n")
            (root / "etc/machine-id").write_text("")
            (root / "var/lib/dbus/machine-id").unlink(missing_ok=True)
    return CACHE / SUITE


def bootable_root():
    """The same with a kernel."""
    with building(f"{SUITE}-kernel") as root:
        if root:
            run("cp", "-a", minimal_root(), root)
            (root / "etc/initramfs-tools/conf.d").mkdir(parents=True)
            (root / "etc/initramfs-tools/conf.d/test").write_text("MODULES=list\n")
            (root / "usr/share/initramfs-tools/modules.d").mkdir(parents=True)
            modules = "virtio_pci\nvirtio_blk\ncrc32c_generic\next4\n"
            (root / "usr/share/initramfs-tools/modules.d/test").write_text(modules)
            chroot(root, "apt-get install -y --no-install-recommends udev linux-image-amd64; apt-get clean")
    return CACHE / f"{SUITE}-kernel"
