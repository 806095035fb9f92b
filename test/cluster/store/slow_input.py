"""Backups of full stores in their most costly shapes, and a locale of another charset."""

import subprocess
from pathlib import Path

from cluster.daemon.test_input import KEY_OVERHEAD, STORE_BYTES, NodeCase, export


class FullStoreTest(NodeCase):
    def fills(self, value):
        self.start()
        count = STORE_BYTES // (KEY_OVERHEAD + 5 + len(value.encode()))
        self.restores([(f"{i:05}", value) for i in range(count)])

    def test_tiny_keys(self):
        self.fills("")

    def test_longest_values(self):
        self.fills("x" * 32_768)

    def test_every_character_escaped(self):
        self.fills("\x01" * 32_768)

    def test_three_bytes_for_each_character(self):
        self.fills("€" * 10_922)


class Latin1Test(NodeCase):
    def test_an_installed_latin_1_locale_takes_both_encodings(self):
        if not Path("/usr/share/i18n/locales/de_DE").exists():
            self.skipTest("the package locales is not installed")
        self.start()
        subprocess.run(["localedef", "-i", "de_DE", "-f", "ISO-8859-1", self.top / "de_DE"], check=True)
        locale = {"LOCPATH": str(self.top), "LC_ALL": "de_DE"}
        # Paths in a koi.conf are encoded by the locale, so the command gets one with ASCII paths.
        self.conf = self.top / "client.conf"
        self.conf.write_text(f"node {{\n run_dir {self.top}/run\n}}\n")
        self.kv("set", "a", b"Z\xfcrich", **locale)
        self.kv("set", "b", "Zürich €", **locale)
        self.assertEqual(export([("a", "Zürich"), ("b", "Zürich €")]), self.kv("export", **locale))
