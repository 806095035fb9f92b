"""The parameters of the template dns, whose check needs no network."""

import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

TEMPLATES = Path(__file__).resolve().parents[3] / "templates"
GOOD = {"name": "db.example.com", "server": "192.0.2.53"}


class ParametersTest(unittest.TestCase):
    def setUp(self):
        self.folder = self.enterContext(tempfile.TemporaryDirectory(prefix="koi-dns-"))
        for file in (*(TEMPLATES / "dns").iterdir(), TEMPLATES / "common.sh"):
            shutil.copy(file, self.folder)

    def check(self, variables=None, **parameters):
        settings = "".join(f"{name}={value}\n" for name, value in (GOOD | parameters).items())
        environment = {"KOI_ACTION": "check", "KOI_SETTINGS": settings, "STATE_FOLDER": self.folder}
        done = subprocess.run(
            ["/bin/bash", "service"],
            cwd=self.folder,
            env=environment | (variables or {}),
            capture_output=True,
            text=True,
            check=False,
        )
        return done.returncode, done.stdout + done.stderr

    def test_usual_spellings_are_accepted(self):
        for parameters in (
            {"name": "DB.Example.COM.", "zone": "example.com."},
            {"name": "example.com", "zone": "example.com"},
            {"server": "192.0.2.53,2001:DB8::53, ::1", "address": "192.0.2.1 2001:db8:0:0:0:0:0:1"},
        ):
            self.assertEqual((0, ""), self.check(**parameters), parameters)

    def test_a_bad_value_is_refused_by_its_name(self):
        bad = {
            "name": (
                "db",
                "db..com",
                "*.example.com",
                "-f.com",
                "a.com; send",
                "192.0.2.1",
                "x" * 64 + ".com",
            ),
            "zone": ("ample.com", "example.org", "a b"),
            "server": ("ns.example.com", ",", "192.0.2.256", "192.0.2.53:53", "0.0.0.0", "::", "1::2::3"),
            "address": ("192.0.2.1/24", "192.0.02.1", "fe80::1", "1:2:3:4:5:6:7", "1:2:3:4::5:6:7:8"),
            "ttl": ("5 A",),
        }
        for parameter, values in bad.items():
            for value in values:
                code, said = self.check(**{parameter: value})
                self.assertEqual((1, parameter), (code, said.split(":")[0]), f"{value}: {said}")

    def test_a_gateway_pair_is_refused(self):
        code, said = self.check({"KOI_GATEWAY": "192.0.2.254"})
        self.assertEqual(1, code)
        self.assertIn("tiebreak gateway does not allow", said)
