"""Test machines that run either this checkout or a release."""

import fcntl
import os
import shutil
import subprocess
import unittest
from pathlib import Path

from harness import debian
from harness.debian import CACHE
from harness.machines import ROOT, Machine

# By feature level: the commit, and the variable that may name a built checkout of it.
RELEASES = {
    1: ("54327c5", "KOI_RELEASE"),
    2: (debian.LEVEL_2_RELEASE, "KOI_RELEASE_2"),
    3: (debian.LEVEL_3_RELEASE, "KOI_RELEASE_3"),
    4: (debian.LEVEL_4_RELEASE, "KOI_RELEASE_4"),
    5: (debian.LEVEL_5_RELEASE, "KOI_RELEASE_5"),
    6: (debian.LAST_RELEASE, "KOI_RELEASE_6"),
}
CURRENT_LEVEL = 7  # the highest that this checkout supports

# A handover starts a JVM within the lease, and these tests assert that nothing moves.
HANDOVER_LEASE = """\
time {
  profile relaxed
  heartbeat_interval 1s
  election_timeout 8s
  renew_interval 2s
  lease_soft 20s
  lease_hard 22s
  guard_budget 10s
}
"""


def release(level=1):
    """The root of a built release: that of its variable, or a cached build from the git history."""
    commit, variable = RELEASES[level]
    if named := os.environ.get(variable):
        if not Path(named, "build/launch/koinode").is_file():
            raise RuntimeError(f"{variable}={named} is not a built checkout: run its bin/build")
        return Path(named).resolve()
    root = CACHE.resolve() / f"release-{commit}"
    root.parent.mkdir(parents=True, exist_ok=True)
    with open(root.with_suffix(".lock"), "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not root.is_dir():
            extract_release(root, commit, variable)
        # Returns at once if the build is up to date.
        done = subprocess.run([root / "bin/build"], text=True, capture_output=True, check=False)
    if done.returncode != 0:
        raise RuntimeError(f"{root}/bin/build failed with exit code {done.returncode}:\n{done.stderr}")
    return root


def extract_release(root, commit, variable):
    if shutil.which("git") is None:
        raise unittest.SkipTest(f"git is missing: install it, or set {variable} to a built release")
    archive = subprocess.run(["git", "-C", ROOT, "archive", commit], capture_output=True, check=False)
    if archive.returncode != 0:
        raise unittest.SkipTest(
            f"commit {commit} is not in the git history ({archive.stderr.decode().strip()}): "
            f"run `git fetch --unshallow`, or set {variable} to a built release"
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


def add_machines(site, kind, names="abc"):
    """Adds machines from 10.9.0.1 on, each with the service that logs its actions."""
    for number, name in enumerate(names, 1):
        site.machines[name] = kind(site, name)
        site.network.connect(name, "lan", f"10.9.0.{number}/24")
        site[name].service("1-witness")
