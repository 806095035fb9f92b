"""The step of the release workflow that fetches the earlier versions."""

import functools
import os
import subprocess
import sys
import tempfile
import threading
import unittest
from http.server import HTTPServer, SimpleHTTPRequestHandler
from pathlib import Path

from harness.debian import ROOT


class DownloadTest(unittest.TestCase):
    def setUp(self):
        self.served = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.copy = Path(self.enterContext(tempfile.TemporaryDirectory()))
        handler = functools.partial(SimpleHTTPRequestHandler, directory=self.served)
        self.server = self.enterContext(HTTPServer(("127.0.0.1", 0), handler))
        threading.Thread(target=self.server.serve_forever).start()
        self.addCleanup(self.server.shutdown)

    def download(self):
        url = f"http://127.0.0.1:{self.server.server_port}"
        command = [sys.executable, ROOT / "tools/release/download.py", url, self.copy]
        return subprocess.run(command, capture_output=True, text=True, env={**os.environ, "no_proxy": "*"})

    def offer(self, name):
        (self.served / "SHA256SUMS").write_text(f"00  {name}\n")
        (self.served / "SHA256SUMS.asc").write_text("signature")

    def test_a_host_without_a_release_gives_an_empty_folder(self):
        self.assertEqual((0, []), (self.download().returncode, os.listdir(self.copy)))

    def test_each_listed_file_must_arrive(self):
        self.offer("tar/koi-1+2.tar.gz")
        self.assertRegex(self.download().stderr, "cannot fetch .*/tar/koi-1.*404")
        (self.served / "tar").mkdir()
        (self.served / "tar/koi-1+2.tar.gz").write_text("content")
        self.assertEqual(0, self.download().returncode)
        self.assertEqual("content", (self.copy / "tar/koi-1+2.tar.gz").read_text())

    def test_a_name_outside_the_folder_is_refused(self):
        self.offer("../other")
        self.assertIn("no file of a release", self.download().stderr)
