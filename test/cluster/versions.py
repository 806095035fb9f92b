"""Test machines that run either this checkout or the level 1 release."""

import fcntl
import os
import shutil
import subprocess
import unittest
from pathlib import Path

from machines import ROOT, Machine

RELEASE_COMMIT = "54327c5"


def release():
    """The root of a built release: $KOI_RELEASE, or a cached build from the git history."""
    if named := os.environ.get("KOI_RELEASE"):
        if not Path(named, "build/launch/koinode").is_file():
            raise RuntimeError(f"KOI_RELEASE={named} is not a built checkout: run its bin/build")
        return Path(named).resolve()
    root = ROOT / "build" / f"release-{RELEASE_COMMIT}"
    root.parent.mkdir(exist_ok=True)
    with open(root.with_suffix(".lock"), "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not root.is_dir():
            extract_release(root)
        # Returns at once if the build is up to date.
        done = subprocess.run([root / "bin/build"], text=True, capture_output=True, check=False)
    if done.returncode != 0:
        raise RuntimeError(f"{root}/bin/build failed with exit code {done.returncode}:\n{done.stderr}")
    return root


def extract_release(root):
    if shutil.which("git") is None:
        raise unittest.SkipTest("git is missing: install it, or set KOI_RELEASE to a built release")
    archive = subprocess.run(["git", "-C", ROOT, "archive", RELEASE_COMMIT], capture_output=True, check=False)
    if archive.returncode != 0:
        raise unittest.SkipTest(
            f"commit {RELEASE_COMMIT} is not in the git history ({archive.stderr.decode().strip()}): "
            "run `git fetch --unshallow`, or set KOI_RELEASE to a built release"
        )
    partial = root.with_suffix(".partial")
    shutil.rmtree(partial, ignore_errors=True)
    partial.mkdir()
    subprocess.run(["tar", "-x", "-C", partial], input=archive.stdout, check=True)
    partial.rename(root)


class VersionedMachine(Machine):
    """The daemon starts from the checkout `daemon_root`, the CLI from `cli_root`."""

    def __init__(self, site, name):
        super().__init__(site, name)
        self.daemon_root = self.cli_root = ROOT

    def command(self, program, *words):
        namespaces = super().command(program)[:-1]
        root = self.daemon_root if program == "koinode" else self.cli_root
        return [*namespaces, *self.executable(root, program), *words]

    def executable(self, root, program):
        return [root / "bin" / program]


def add_machines(site, kind):
    """Adds machines a, b and c at 10.9.0.1 to 10.9.0.3, each with the service that logs its actions."""
    for number, name in enumerate("abc", 1):
        site.machines[name] = kind(site, name)
        site.network.connect(name, "lan", f"10.9.0.{number}/24")
        site[name].service("1-witness")
