"""The shell functions that choose a build's jars and a package's version, in a checkout without git."""

import os
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]


class BuildScriptsTest(unittest.TestCase):
    def setUp(self):
        self.root = Path(self.enterContext(tempfile.TemporaryDirectory())).resolve()
        (self.root / "build").mkdir()
        shutil.copy(ROOT / "pom.xml", self.root)

    def call(self, line, **variables):
        script = f'for file in "$0"/tools/jars.sh "$0"/tools/version.sh; do . "$file"; done; {line}'
        environment = {"PATH": os.environ["PATH"], **variables}
        words = ["sh", "-euc", script, ROOT]
        return subprocess.check_output(words, cwd=self.root, env=environment, text=True).split()

    def test_jars_of_an_earlier_version_are_left_out(self):
        (version,) = self.call("pom_version")
        target = self.root / "cli/target"
        target.mkdir(parents=True)
        for name in ("cli-0.1.0.jar", f"cli-{version}.jar", "classpath"):
            (target / name).touch()
        self.assertEqual([f"{target}/cli-{version}.jar"], self.call("jars_of cli"))

    @unittest.skipUnless(shutil.which("dpkg"), "dpkg is missing")
    def test_each_package_version_sorts_after_the_earlier_ones(self):
        versions = ["0.1.0", *self.call("next_package_version; next_package_version")]
        (self.root / "build/package-time").write_text("9000000000\n")  # the clock was set back since
        versions += self.call("next_package_version; next_package_version")
        for earlier, later in zip(versions, versions[1:], strict=False):
            compared = subprocess.run(["dpkg", "--compare-versions", earlier, "lt", later], check=False)
            self.assertEqual(0, compared.returncode, versions)

    def test_a_reproducible_build_has_a_fixed_version(self):
        (version,) = self.call("next_package_version", SOURCE_DATE_EPOCH="1800000000", TZ="Asia/Tokyo")
        self.assertRegex(version, r"^[0-9.]+\+20270115080000$")
