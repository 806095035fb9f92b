"""Short runs of bin/chaos --suspend, and its oracle."""

import json
import re
import shutil
import subprocess
import unittest
from pathlib import Path

from chaos import cgroups
from chaos.oracle import Oracle, parse
from harness.case import lacking
from harness.debian import eventually
from harness.machines import ROOT
from harness.versions import release

ALONE = True


class OracleTest(unittest.TestCase):
    def setUp(self):
        self.oracle = Oracle()
        for line in ("a 1 0 begin", "a 1 10 alive", "b 2 20 begin", "b 2 30 alive"):
            self.oracle.hear(parse(f"default {line}"))

    def test_a_frozen_master_overlaps_once_it_writes_again(self):
        self.assertEqual([], self.oracle.overlaps(suspends_since=0))
        self.oracle.hear(parse("default a 1 40 alive"))
        self.assertEqual([True], [each.alive for each in self.oracle.overlaps(suspends_since=0)])

    def test_before_the_upgrade_is_finalized_a_master_must_be_demoted(self):
        self.assertEqual(1, len(self.oracle.overlaps(suspends_since=1)))


class RunTest(unittest.TestCase):
    def setUp(self):
        if reason := lacking() or (cgroups.mounted() is None and "no cgroup v2"):
            self.skipTest(reason)

    def chaos(self, options):
        command = [ROOT / "bin/chaos", "--suspend", "-o", "json", *options.split()]
        process = subprocess.Popen(command, text=True, stdout=subprocess.PIPE, stderr=subprocess.PIPE)
        self.enterContext(process)
        self.addCleanup(process.terminate)
        return process

    def assert_resumes(self, options):
        process = self.chaos(options)
        output, log = process.communicate(timeout=600)
        self.assertEqual(0, process.returncode, log)
        result = json.loads(output)
        self.assertEqual(0, result["violations"], log)
        self.assertGreater(result["all"]["suspensions"], 0, log)
        self.assertGreater(result["all"]["resumptions"], 0, log)

    def test_masters_are_suspended_and_resume(self):
        kinds = """short-cut switch-out freeze-machine freeze-all
            lapse-maintenance lapse-handover lapse-daemon lapse-guard lapse-shutdown"""
        only = " ".join(f"--only {kind}" for kind in kinds.split())
        self.assert_resumes(f"--seed 1 --minutes 1 --longest 2 {only}")

    def test_suspensions_begin_when_the_upgrade_is_finalized(self):
        release(5)  # skips where the release cannot be had
        self.assert_resumes(
            "--upgrade --seed 1 --minutes 1.5 --longest 1 --only switch-out --only swap-build"
        )

    def test_a_thaw_after_the_next_grant_is_found(self):
        # With this seed the only fault hits the master.
        process = self.chaos("--seed 6 --minutes 0.02 --only cut --shortest 8 --longest 8")
        folder = Path(next(line for line in process.stderr if line.startswith("chaos: seed")).split()[-1])

        def promoted():
            return set(re.findall(r"default (\w) \d+ \d+ begin", (folder / "chaos.log").read_text()))

        eventually(lambda: len(promoted()) > 1, "the master is replaced")
        for file in (cgroups.mounted() / f"koi-chaos-{process.pid}").rglob("cgroup.freeze"):
            if file.read_text() == "1\n":
                file.write_text("0")
        _, log = process.communicate(timeout=120)
        self.assertEqual(1, process.returncode, log)
        shutil.rmtree(re.search(r"the logs are in (\S+);", log)[1])
        self.assertRegex(log, "VIOLATION: two masters of default .* both had living processes")
