"""The templates' `sync FILE`, beside a program of that name that must not run."""

import os
import subprocess
import tempfile
import unittest
from pathlib import Path

from harness import native

COMMON = Path(__file__).resolve().parents[2] / "templates/common.sh"


class FlushTest(unittest.TestCase):
    def setUp(self):
        if native.compiler() is None:
            self.skipTest("no C compiler")
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.program("sync", 'echo "the program got $*"')

    def program(self, name, text):
        (self.folder / name).write_text(f"#!/bin/sh\n{text}\n")
        (self.folder / name).chmod(0o755)

    def sync(self, words):
        variables = {"PATH": f"{self.folder}:{os.environ['PATH']}", "KOI_LIB": str(self.folder)}
        command = ["sh", "-ec", f'. "$0"; sync {words} 2>&1', COMMON]
        done = subprocess.run(command, cwd=self.folder, env=variables, text=True, capture_output=True)
        return done.returncode, done.stdout

    def test_the_guard_flushes_files_and_folders_and_reports_a_failure(self):
        (self.folder / "koi-guard").symlink_to(native.compiled(sanitized=False))
        self.assertEqual((0, ""), self.sync("sync ."))
        self.assertEqual((1, "cannot flush gone: No such file or directory\n"), self.sync("gone ."))
        self.assertEqual((0, "the program got -f .\n"), self.sync("-f ."))

    def test_without_a_guard_that_can_the_program_does_it(self):
        self.assertEqual((0, "the program got .\n"), self.sync("."))
        self.program("koi-guard", "echo usage >&2; exit 2")
        self.assertEqual((0, "the program got .\n"), self.sync("."))
