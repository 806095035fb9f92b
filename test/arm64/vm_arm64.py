"""koi with Debian 13's packages for arm64, under emulation: `bin/test --part arm64`."""

import os
import shlex
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

from harness import arm64
from harness.debian import ROOT, require, run

SLOW = True

NEEDS_A_COMPILER = {"test_failed_mount", "test_removal_order", "test_users"}


class GuestTest(unittest.TestCase):
    """On an arm64 kernel."""

    def assert_passes(self, name, *tests):
        require("qemu-system-aarch64", arm64.COMPILER, "apt-get", "depmod", "cpio")
        files = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="koi-arm64-")))
        files.chmod(0o755)
        koi = files / "koi"
        arm64.copy_build(koi, Path("/", arm64.JAVA_HOME))
        unused = shutil.ignore_patterns("__pycache__", "node_modules")
        shutil.copytree(ROOT / "test", koi / "test", symlinks=True, ignore=unused)
        shutil.copytree(ROOT / "templates", koi / "templates", symlinks=True)
        shutil.copy(arm64.guard("-DKOI_TEST"), koi / "build/koi-guard-tested")
        shutil.copy(arm64.guard(), koi / "build/koi-guard-usual")
        shutil.copy(koi / "test/arm64/init", files)
        console = ROOT / f"build/arm64/{name}.log"
        (files / "tests").write_text("\n".join(tests))
        arm64.boot(files, console)
        said = console.read_text(errors="replace")
        for expected in ("machine: aarch64, pages of 16384 bytes", "all tests passed"):
            self.assertTrue(expected in said, f"the guest did not say '{expected}':\n{said}")

    def test_the_guard(self):
        """$KOI_ARM64_TESTS may name some of its modules, classes or methods."""
        modules = {file.stem for file in (ROOT / "test/guard").glob("test_*.py")} - NEEDS_A_COMPILER
        self.assert_passes("guard", *os.environ.get("KOI_ARM64_TESTS", "").split() or sorted(modules))

    def test_a_failover(self):
        self.assert_passes("failover", "guest_failover")


class LargePagesTest(unittest.TestCase):
    """In QEMU's user mode, which tells a program that pages have 64 KiB."""

    def test_the_daemon_and_the_driver_start_with_their_flags(self):
        require("qemu-aarch64", arm64.COMPILER, "apt-get", "depmod")
        root = arm64.system() / "root"
        qemu = ["qemu-aarch64", "-cpu", "neoverse-n1", "-p", "65536", "-L", str(root)]
        if run(*qemu, root / "usr/bin/getconf", "PAGESIZE") != "65536\n":
            self.skipTest("this version of QEMU cannot change the page size")
        koi = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="koi-arm64-")))
        arm64.copy_build(koi, koi)
        shutil.copy(root / arm64.JAVA_HOME / "release", koi)
        java = shlex.join([*qemu, str(root / arm64.JAVA_HOME / "bin/java")])
        (koi / "bin/java").write_text(f'#!/bin/sh\nexec {java} "$@"\n')
        (koi / "bin/java").chmod(0o755)
        next(koi.glob("build/lib/*/koi-guard")).unlink()  # the launcher would run it without QEMU
        self.assertRegex(run(koi / "bin/koinode", "--version", cwd=koi, timeout=1800), r"(?m)^koinode \d")
        (driver,) = koi.glob("build/lib/*/drivers/postgresql")
        said = subprocess.run([driver], capture_output=True, text=True, timeout=1800)
        self.assertIn("A driver is started by the scripts of its template", said.stdout + said.stderr)
