"""The test runner: no failure, crash or hang of a module may look like a pass."""

import _thread
import signal
import subprocess
import tempfile
import textwrap
import time
import unittest
from pathlib import Path
from unittest import mock

from harness import tiers
from harness.programs import finish
from runner import plan

RUNNER = Path(__file__).resolve().parents[1] / "run"
IMPORTS = "import os, signal, unittest\nfrom harness.tiers import also_quick, slow\n"


class RunnerTest(unittest.TestCase):
    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory())) / "f"
        self.folder.mkdir()

    def module(self, name, text):
        (self.folder / f"{name}.py").write_text(IMPORTS + textwrap.dedent(text), encoding="utf-8")

    def summary(self, *options):
        """The exit code, and the lines that follow the times."""
        command = [RUNNER, *options, self.folder]
        done = subprocess.run(command, text=True, stdout=subprocess.PIPE, check=False)
        self.output = done.stdout
        return done.returncode, done.stdout.partition("\nall modules: ")[2].splitlines()[1:]

    def test_each_test_is_counted_once_whatever_ends_it(self):
        self.module(
            "test_a",
            """
            class Broken(unittest.TestCase):
                @classmethod
                def setUpClass(cls): raise OSError()
                def test_1(self): pass
            class Dirty(unittest.TestCase):
                def test_1(self): self.addClassCleanup(os.rmdir, "missing")
            class Mixed(unittest.TestCase):
                def failure_logs(self): return "the last lines of a daemon"
                def test_passes(self): pass
                def test_skips(self): self.skipTest("no zsh")
                def test_subtests(self):
                    for number in range(3):
                        with self.subTest(number): self.assertEqual(2, number)
            class Skipped(unittest.TestCase):
                @classmethod
                def setUpClass(cls): raise unittest.SkipTest("not root")
                def test_1(self): pass
            """,
        )
        self.module("test_b", "import no_such_module")
        self.module("test_c", "class T(unittest.TestCase):\n  def test_exits(self): os._exit(0)")
        expected = [
            "SKIPPED: f/test_a.Mixed.test_skips: no zsh",
            "SKIPPED: f/test_a.Skipped.test_1: not root",
            "FAILED: f/test_a.Broken.test_1",
            "FAILED: f/test_a.Dirty.test_1",
            "FAILED: f/test_a.Mixed.test_subtests",
            "FAILED: f/test_b: ended with exit code 2",
            "FAILED: f/test_c.T.test_exits: ended with exit code 0",
            "1 passed, 5 failed, 2 skipped",
        ]
        self.assertEqual((1, expected), self.summary())
        self.assertEqual(1, self.output.count("the last lines of a daemon"))

    def test_each_tier_runs_its_own_tests(self):
        tests = """
            class T(unittest.TestCase):
                def test_plain(self): self.skipTest("ran")
                @{}
                def test_marked(self): self.skipTest("ran")
            """
        self.module("test_a", tests.format("slow"))
        self.module("test_b", "SLOW = True\n" + textwrap.dedent(tests.format("also_quick")))
        for options, names in (
            ((), ["a.T.test_plain", "b.T.test_marked"]),
            (("--slow",), ["a.T.test_marked", "b.T.test_marked", "b.T.test_plain"]),
        ):
            code, lines = self.summary(*options)
            self.assertEqual((0, [f"SKIPPED: f/test_{name}: ran" for name in names]), (code, lines[:-1]))

    def test_each_module_is_in_a_folder_that_a_part_of_bin_test_runs(self):
        steps = [step for part in plan.load().values() for step in part.steps]
        quick = plan.modules([pattern for step in steps for pattern in step.quick])
        slow = plan.modules([pattern for step in steps for pattern in step.slow])
        every = plan.modules([f"{folder}/**/*" for folder in ("test", "bench", "clients", "tools")])
        self.assertGreater(len(every), 200)
        for name in set(every) - set(slow):
            self.assertIn(name, quick)
            self.assertNotRegex((plan.ROOT / name).read_text(encoding="utf-8"), "(?i)slow\\b|ALONE")
        with_quick_tests = [name for name in every if tiers.may_have_tests(plan.ROOT / name, slow_tier=False)]
        self.assertEqual([], [name for name in with_quick_tests if name not in quick])

    def test_a_module_that_hangs_is_ended_and_fails(self):
        self.module("test_a", "class T(unittest.TestCase):\n  def test_hangs(self): signal.pause()")
        code, lines = self.summary("--timeout", "1")
        self.assertEqual((1, "0 passed, 1 failed, 0 skipped"), (code, lines[-1]))
        self.assertRegex(lines[0], "^FAILED: f/test_a.*timed out$")

    def test_an_interrupted_test_cleans_up(self):
        self.module(
            "test_a",
            """
            class T(unittest.TestCase):
                def test_interrupted(self):
                    self.addCleanup(os.mkdir, "test")
                    self.addClassCleanup(os.mkdir, "test/class")
                    unittest.addModuleCleanup(os.mkdir, "test/class/module")
                    signal.raise_signal(signal.SIGTERM)
            """,
        )
        self.assertEqual(1, self.summary()[0])
        self.assertTrue((self.folder / "test/class/module").exists())

    def test_an_interrupted_test_lets_its_program_clean_up(self):
        script = "trap 'exit 7' TERM; echo ready; for i in $(seq 600); do sleep 0.1; done"
        process = self.enterContext(subprocess.Popen(["sh", "-c", script], text=True, stdout=subprocess.PIPE))
        self.addCleanup(process.kill)
        process.stdout.readline()

        def interrupt():
            """Like a signal that arrives just before a system call: it does not end that call."""
            time.sleep(0.1)
            _thread.interrupt_main(signal.SIGTERM)

        def start_once(**_):
            if process.communicate.call_count == 1:
                _thread.start_new_thread(interrupt, ())
            return mock.DEFAULT

        process.communicate = mock.Mock(wraps=process.communicate, side_effect=start_once)
        self.assertRaises(KeyboardInterrupt, finish, process)
        self.assertEqual(7, process.returncode)
