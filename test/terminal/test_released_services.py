"""The service folders that the templates of each release wrote are read and refreshed."""

import json
import lzma
import subprocess
import tempfile
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]


class ReleasedServicesTest(unittest.TestCase):
    def koi(self, *words):
        command = [ROOT / "bin/koi", "-f", self.folder / "koi.conf", "service", *words, "-o", "json"]
        done = subprocess.run(command, text=True, capture_output=True, check=False)
        self.assertEqual(0, done.returncode, done.stdout + done.stderr)
        return json.loads(done.stdout)

    def settings(self):
        files = [*self.folder.glob("groups/*/*/service.conf"), *self.folder.glob("groups/*/*/secrets/*")]
        return {file: file.read_bytes() for file in files}

    def test_every_template_is_refreshed_and_keeps_its_settings(self):
        counts = {
            "level2": 10,
            "level3/templates": 10,
            "level4/templates": 10,
            "level5/templates": 14,
            "level6/templates": 14,
            "level7/templates": 14,
        }
        for folder, count in counts.items():
            with self.subTest(folder):
                self.check(ROOT / f"test/fixtures/{folder}/services.tar.xz", count)

    def check(self, archive, count):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        unpacked = lzma.decompress(archive.read_bytes())
        subprocess.run(["tar", "-x", "--no-same-owner", "-C", self.folder], input=unpacked, check=True)
        groups = sorted(self.folder.glob("groups/*"))
        (self.folder / "koi.conf").write_text(
            'node { runner true }\ncluster { password "only for this test"\ntransport 127.0.0.1 }\n'
            f'service {{ folder "{self.folder}/services" }}\n'
            + "".join(f'group {group.name} {{ folder "{group}" }}\n' for group in groups)
        )
        settings = self.settings()

        self.assertNotIn("Kept the old scripts", self.koi("refresh")["message"])

        listed = self.koi("list")
        self.assertEqual([], listed["warnings"])
        self.assertEqual(["current"] * count, [service["scripts"] for service in listed["services"]])
        self.assertEqual(settings, self.settings())
