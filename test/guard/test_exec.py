"""Scripts as people save them: without `#!`, with CRLF line endings, with a byte order mark."""

import errno
import shutil

from board import BASE, command, words
from case import EPOCH, FAR, Armed

EXITED, NOT_BEGUN = 0, 2


class ExecTest(Armed):
    def setUp(self):
        super().setUp()
        self.launches = 0

    def saved(self, content):
        self.launches += 1
        path = self.folder / f"script-{self.launches}"
        path.write_bytes(content)
        path.chmod(0o755)
        return path

    def outcome(self, content, *arguments):
        path = self.saved(content)
        self.cell.fill("shop", EPOCH)
        self.launch(self.launches, BASE, EPOCH, path, *arguments)
        return self.ending(self.launches)

    def test_a_script_without_an_interpreter_line_runs_under_sh_with_its_arguments(self):
        self.assertEqual((EXITED, 91, "two words\n"), self.outcome(b'echo "$1"\nexit 91\n', "two words"))
        self.assertEqual((EXITED, 0, ""), self.outcome(b""))

    def test_the_guards_run_it_under_sh_too(self):
        demote = command("D", 0, words(self.folder, self.saved(b"touch demoted\n")))
        self.arm(demote, soft=FAR, hard=FAR, cut=FAR)
        self.daemon.kill()
        self.confirmed()
        self.assertTrue((self.folder / "demoted").exists())

    def test_crlf_line_endings_are_named(self):
        for first in (b"#!/bin/sh", b"#!/bin/sh -e", b"#!/usr/bin/env sh", b"#!/usr/bin/perl", b"true"):
            with self.subTest(first):
                how, error, why = self.outcome(first + b"\r\nexit 0\r\n")
                self.assertEqual((NOT_BEGUN, errno.ENOEXEC), (how, error))
                self.assertIn("CRLF line endings", why)

    def test_an_interpreter_that_accepts_crlf_still_runs(self):
        perl = shutil.which("perl")
        if perl is None:
            self.skipTest("no perl")
        self.assertEqual((EXITED, 91, ""), self.outcome(f"#!{perl} -w\r\nexit 91;\r\n".encode()))

    def test_other_files_that_cannot_run_are_not_given_to_sh(self):
        for content, cause in (
            (b"\xef\xbb\xbf#!/bin/sh\nexit 0\n", "byte order mark"),
            (b"\x7fELF\2\1\1\0\nexit 0\n", "Exec format error"),
            (b"#!/nowhere\nexit 0\n", "find the interpreter"),
        ):
            with self.subTest(cause):
                how, _, why = self.outcome(content)
                self.assertEqual(NOT_BEGUN, how)
                self.assertIn(cause, why)
