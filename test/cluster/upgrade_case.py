"""What the tests of PostgreSQL's major upgrade share."""

import json
import os
import subprocess
import sys
import unittest
from pathlib import Path

from replica_case import ReplicaCase

from harness import conda
from harness.machines import ROOT, demo


class UpgradeCase(ReplicaCase):
    """The cluster begins with the installed version, and the later ones come from conda-forge."""

    @classmethod
    def setUpClass(cls):
        if conda.MISSING:
            raise unittest.SkipTest(conda.MISSING)
        super().setUpClass()
        if cls.site.version != "15":
            raise unittest.SkipTest("needs PostgreSQL 15 as the installed version")

    @classmethod
    def use_recent_pgbackrest(cls):
        """That of Debian 13, which knows the later versions."""
        command = [sys.executable, "-m", "harness.debian_13", "pgbackrest"]
        program = Path(subprocess.check_output(command, cwd=ROOT / "test", text=True).splitlines()[-1])
        cls.site.environment["PATH"] = f"{program.parents[2] / 'programs'}:{os.environ['PATH']}"

    def operate(self, *words, code=0):
        """The rehearsal and the clones take minutes on a busy machine."""
        done = self.site.running()[0].run("koi", "replica", *words, "-o", "json", seconds=1200)
        self.assertEqual(code, done.returncode, done.stdout)
        return json.loads(done.stdout.splitlines()[-1])

    def upgrade_words(self, to):
        return ("upgrade", "--to", str(to), "--program", str(conda.cached_postgresql(to)))

    def version(self):
        return int(self.everywhere("SHOW server_version_num")) // 10000

    def await_step(self, index):
        """Returns once the upgrade has reached that step of its plan."""

        def has_reached():
            rollout = self.rollout()
            states = [step["state"] for step in rollout.get("steps", [])]
            runs = rollout.get("kind") == "upgrade" and rollout.get("state") == "running"
            return runs and len(states) > index and states[index] != "waiting"

        demo.await_that(has_reached, 600, f"the upgrade reaches its step {index}", 0.02)

    def await_end(self):
        """The state in which the upgrade has ended."""
        self.eventually(lambda: self.history() and not self.is_rolling(), "the upgrade ends", 600)
        return self.rollout()["state"]
