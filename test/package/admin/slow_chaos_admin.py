"""bin/chaos --admin: short runs pass, each reverted fix is found, and nothing is left behind."""

import os
import re
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

from chaos.admin.reverts import REVERTS
from harness import debian
from harness.container import cgroup_mount
from harness.debian import ROOT, require


class AdminChaosTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        require("debootstrap", "ip", "nft", "nsenter", "unshare")
        if cgroup_mount() is None:
            raise unittest.SkipTest("cgroup v2 is not mounted")
        cls.dist = cls.enterClassContext(tempfile.TemporaryDirectory())
        shutil.copy(debian.deb(), cls.dist)

    def start(self, *options):
        self.temporary = Path(self.enterContext(tempfile.TemporaryDirectory()))
        process = subprocess.Popen(
            [ROOT / "bin/chaos", "--admin", "--seed", "1", *options],
            env={**os.environ, "KOI_DIST": self.dist, "TMPDIR": str(self.temporary)},
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
        )
        self.enterContext(process)
        self.addCleanup(process.terminate)
        return process

    def finish(self, process, exit_code):
        output = process.stdout.read()
        self.assertEqual(exit_code, process.wait(), output)
        left = [path for path in self.temporary.iterdir() if not path.name.startswith("koi-admin-logs-")]
        for folder in (cgroup_mount(), Path("/run/netns")):
            left += folder.glob(f"koi-{process.pid}-*")
        self.assertEqual([], left)
        return output

    def test_a_short_run_with_postgresql_passes(self):
        output = self.finish(self.start("--debian", "12", "--only", "power-master,unsafe-setting,move"), 0)
        self.assertRegex(output, r"PASSED: seed 1: \d+ steps with all 3 actions, [1-9]\d* probes")

    def test_a_short_busy_run_rewinds_and_clones_only_what_it_must(self):
        actions = "out-of-connections,behind-within-limit,behind-beyond-limit"
        output = self.finish(
            self.start("--busy", "--size", "100", "--connections", "100", "--only", actions), 0
        )
        self.assertRegex(
            output, r"PASSED: seed 1: .* all 3 actions, .* [1-9]\d* of pgbench, [1-9]\d* rewinds"
        )
        self.assertRegex(output, r"is cloned from .: the master no longer had the WAL")

    def test_a_short_run_with_redis_passes(self):
        output = self.finish(self.start("--database", "redis", "--only", "power-master,full-disk,move"), 0)
        self.assertRegex(output, r"PASSED: seed 1: \d+ steps with all 3 actions, [1-9]\d* probes")

    def judge_verdict(self, *options):
        output = self.finish(self.start("--verdict", "--minutes", "0", "--database", *options), 0)
        self.assertRegex(output, r"PASSED: seed 1: .* writes(, [1-9]\d* advised commands)?\n")

    def test_the_verdict_is_true_and_its_advice_harmless_with_postgresql(self):
        self.judge_verdict("postgresql", "--advice")

    def test_the_verdict_is_true_and_its_advice_harmless_with_mariadb(self):
        self.judge_verdict("mariadb", "--advice")

    def test_the_verdict_is_true_with_redis(self):
        self.judge_verdict("redis")

    def test_roll_outs_pass_with_each_database(self):
        for database in ("postgresql", "redis"):
            with self.subTest(database):
                actions = "bad-change,rollback,fault-in-rollout"
                output = self.finish(self.start("--database", database, "--only", actions), 0)
                self.assertRegex(output, r"PASSED: seed 1: \d+ steps with all 3 actions")

    def test_backups_and_restores_pass_with_pgbackrest(self):
        actions = "restore,reinit,backup,limit"
        output = self.finish(self.start("--database", "pgbackrest", "--only", actions), 0)
        self.assertRegex(output, r"PASSED: seed 1: \d+ steps with all 4 actions")
        for command in ("replica restore", "replica reinit", "replica backup", "restart postgresql"):
            self.assertIn(f"is off during `koi {command}`", output)

    def test_each_reverted_fix_is_found_and_reported(self):
        for name, revert in REVERTS.items():
            with self.subTest(name):
                output = self.finish(self.start("--revert", name), 1)
                self.assertRegex(output, f"\nVIOLATION: .*({revert.violation})")
                last = re.search(rf"FAILED: seed 1, step \d+, {revert.action}; the logs are in (.*)", output)
                self.assertIn("koinode", Path(last[1], "a.journal").read_text())

    def test_sigterm_ends_a_run_and_leaves_nothing(self):
        process = self.start("--database", "redis", "--only", "maintenance", "--minutes", "10")
        self.assertTrue(any("step 1" in line for line in process.stdout))
        process.terminate()
        self.assertIn("interrupted", self.finish(process, 1))
