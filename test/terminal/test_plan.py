"""The plan leaves no test out, and a part passes only if its tests have run."""

import json
import os
import re
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path
from unittest import mock

from runner import plan, results, selection
from runner.plan import ROOT


class CoverageTest(unittest.TestCase):
    """test_side_by_side.py does the same for the Python modules."""

    steps = [step for part in plan.load().values() for step in part.steps]

    def test_each_java_test_is_in_a_maven_module_and_has_a_name_that_surefire_runs(self):
        def modules(folder):
            for name in re.findall("<module>(.*?)</module>", (folder / "pom.xml").read_text()):
                yield from (folder / name, *modules(folder / name))

        folders = [*ROOT.glob("*/src/test/java"), *ROOT.glob("drivers/*/src/test/java")]
        self.assertLessEqual({folder.parents[2] for folder in folders}, set(modules(ROOT)))
        for file in (file for folder in folders for file in folder.rglob("*.java")):
            text = file.read_text(encoding="utf-8")
            if re.search(r"(?m)^ *@(\w*Test|Property)\b", text) and f"abstract class {file.stem}" not in text:
                self.assertRegex(file.name, r"Test\.java$")

    def test_each_check_of_the_model_runs(self):
        sizes = set(re.findall(r"(?m)^ *([^#\s]+)", (ROOT / "model/checks").read_text(encoding="utf-8")))
        self.assertEqual(sizes, {step.model for step in self.steps if step.model})

    def test_each_scenario_runs(self):
        said = subprocess.run([ROOT / "bin/sim", "--scenario", "?"], text=True, capture_output=True).stderr
        names = re.search("expected one of (.*), got", said)[1].split(", ")
        names += re.search(r"\[--scenario NAME \| (.*?)\]", said)[1].split(" | ")
        self.assertCountEqual(names, [name for step in self.steps for name in step.scenarios])


class PartTest(unittest.TestCase):
    """The real runner, in a repository with a plan of one part and with stubs for the build and for apt."""

    def setUp(self):
        if shutil.which("git") is None:
            self.skipTest("git is missing")
        self.root = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="koi-plan-")))
        for name in ("test/runner", "test/harness", "tools", "bin"):
            shutil.copytree(ROOT / name, self.root / name, ignore=shutil.ignore_patterns("__pycache__"))
        shutil.copy(ROOT / ".gitignore", self.root)
        self.program("build", "true")
        self.program("apt-get", "exit 100")
        self.git("init")
        self.enterContext(mock.patch.dict(os.environ, dict.fromkeys(results.OVERRIDES, "")))

    def program(self, name, text):
        (self.root / "bin" / name).write_text(f"#!/bin/sh\n{text}\n")
        (self.root / "bin" / name).chmod(0o755)

    def git(self, *words):
        settings = ("-c", "user.name=koi", "-c", "user.email=koi@example.org", "-c", "commit.gpgsign=false")
        return subprocess.run(["git", *settings, *words], cwd=self.root, check=True, capture_output=True)

    def commit(self, *steps, packages=()):
        lines = ["[quick]", "about = ''", f"packages = {list(packages)}"]
        lines += [f"steps.s{number} = {{ {step} }}" for number, step in enumerate(steps)]
        (self.root / "test/plan.toml").write_text("\n".join(lines))
        self.git("add", ".")
        self.git("commit", "--allow-empty", "-m", "plan")

    def said(self, code, *words, ci="true", program="test"):
        variables = os.environ | {"CI": ci, "PATH": f"{self.root}/bin:{os.environ['PATH']}"}
        command = [self.root / "bin" / program, *words]
        done = subprocess.run(command, env=variables, text=True, capture_output=True)
        self.assertEqual(code, done.returncode, done.stdout + done.stderr)
        return done.stdout + done.stderr

    def results(self):
        return [json.loads(file.read_text()) for file in self.root.glob("build/results/*/quick.json")]

    def assert_fails_only_in_ci(self, reason):
        self.assertIn(f"FAILED: {reason}\n", self.said(1))
        self.assertIn("were left out", self.said(0, ci=""))
        self.assertEqual([], self.results())

    def test_a_skip_must_be_declared(self):
        self.commit("run = 'true'", "run = 'needs absent a', skips = ['b: *']")
        self.assert_fails_only_in_ci(
            "quick/s1: test/plan.toml does not allow the skip of a: absent is missing"
        )
        self.commit("run = 'true'", "run = 'needs absent a', skips = ['a: *']")
        self.assertIn("SKIPPED: a: absent is missing\n1 passed, 0 failed, 1 skipped\n", self.said(0))

    def test_a_skip_must_have_a_reason(self):
        self.commit("run = 'echo 1 passed, 0 failed, 2 skipped', skips = ['*']")
        self.assert_fails_only_in_ci("quick/s0: 2 tests were skipped without a reason")

    def test_the_build_is_no_test_of_the_part(self):
        self.commit("run = 'skip a', skips = ['a']")
        self.assert_fails_only_in_ci("quick: none of its tests passed")

    def test_a_failed_installation(self):
        self.commit("run = 'true'", packages=["koi-absent"])
        self.assert_fails_only_in_ci("quick: not installed: koi-absent")

    def test_an_exit_code_counts_against_the_totals_and_later_steps_still_run(self):
        self.commit("run = 'echo 3 passed, 0 failed, 0 skipped; exit 5'", "run = 'true'")
        self.assertIn("FAILED: quick/s0 (exit 5)\n4 passed, 1 failed", self.said(1, ci=""))

    def test_nothing_runs_after_a_failed_build(self):
        self.program("build", "exit 1")
        self.commit("run = 'true'")
        self.assertIn("FAILED: quick/build (exit 1)\n0 passed, 1 failed", self.said(1, ci=""))

    def test_a_result_belongs_to_one_commit_and_a_failure_withdraws_it(self):
        self.commit("run = '[ ! -e build/broken ]'")
        (self.root / "new").touch()
        self.assertIn("not those of one commit", self.said(0))
        (self.root / "new").unlink()
        with mock.patch.dict(os.environ, KOI_DIST="other"):
            self.assertIn("because KOI_DIST is set", self.said(0))
        self.said(0)
        self.assertIn("Every part", self.said(0, "--missing"))
        (self.root / "build/broken").touch()
        self.said(1)
        self.assertEqual([], self.results())

    def test_the_release_lists_the_parts_without_a_result(self):
        self.commit("run = 'true'")
        self.said(0)
        self.program("package", "exit 1")
        self.commit("run = 'true'")
        self.assertRegex(
            self.said(1, "--packages", program="release"), r"\n  quick .* last passed at \w{8}\n"
        )

    def test_the_simulation_gets_new_seeds_and_they_can_be_repeated(self):
        self.program("sim", 'echo "$2" >>build/seeds')
        self.commit("scenarios = ['general']")
        first, second = (re.search(r"--seed (\d+)", self.said(0))[1] for _ in range(2))
        self.said(0, "--seed", first)
        self.assertNotEqual(first, second)
        self.assertEqual([first, second, first], (self.root / "build/seeds").read_text().split())

    def test_a_name_runs_only_its_tests_and_must_match_one(self):
        for name in ("run", "side_by_side.py", "conftest.py", "pytest.ini"):
            shutil.copy(ROOT / "test" / name, self.root / "test")
        (self.root / "test/own").mkdir()
        (self.root / "test/own/test_a.py").write_text(
            "import unittest\nclass T(unittest.TestCase):\n"
            "  def test_good(self): pass\n  def test_bad(self): self.fail()\n"
            "  def test_absent(self): self.skipTest('no root')\n"
            "class U:\n  def test_never_collected(self): pass\n"
        )
        self.commit("quick = ['test/own/*']", "run = 'false'")
        self.assertIn("\n1 passed, 0 failed, 0 skipped\n", self.said(0, "T.test_good"))
        self.assertIn("\n1 passed, 1 failed, 1 skipped\n", self.said(1, "own/test_a"))
        self.assertIn("contains test_absent was skipped\n", self.said(1, "test_absent"))
        for name in ("test_godo", "never_collected"):
            self.assertIn(f"FAILED: no test has a name that contains {name}\n", self.said(1, name))
        self.assertEqual([], self.results())

    def test_a_name_finds_a_java_class_or_method(self):
        self.assertEqual(
            "named_tests core dev/koi/core/tenure/TenureTest", selection.java_step("tenure.TenureTest").run
        )
        self.assertIn("#anotherUserMayReadButNotOrder", selection.java_step("MayReadButNotOrder").run)
        self.assertIn("/RealScriptsTest#", selection.java_step("theExitCodeAndTheLastFiveLines").run)
        self.assertIsNone(selection.java_step("TenureTset"))

    def test_a_mistake_in_the_plan_is_named(self):
        self.commit("slow = ['test/absent/*']")
        self.assertIn("test/plan.toml: part quick: step s0: no module matches test/absent/*", self.said(1))
        self.commit("run = 'true', skips = '*: no zsh'")
        self.assertIn("part quick: skips must be a list", self.said(1))
