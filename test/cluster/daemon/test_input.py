"""Arguments and files through the real launchers: locales, and the heap of the command. Needs no root."""

import atexit
import json
import os
import shutil
import socket
import subprocess
import tempfile
import time
import unittest
from pathlib import Path

from harness.case import LONG_LEASE, PATIENCE, PAUSE, slow
from harness.machines import ROOT

MISSING = "xx_XX.UTF-8"
STORE_BYTES = 16 << 20
KEY_OVERHEAD = 256
STATUS = '#!/bin/sh\necho "${LC_ALL-unset} $LANG ${KOI_USER_LC_ALL-unset}" >SEEN.new\nmv SEEN.new SEEN\n'


def environment(**variables):
    plain = {name: value for name, value in os.environ.items() if not name.startswith(("LC_", "LANG"))}
    return {**plain, "KOI_PRIORITY": "normal", **variables}


def export(pairs):
    lines = (json.dumps({"key": k, "value": v}, ensure_ascii=False, separators=(",", ":")) for k, v in pairs)
    return "".join(line + "\n" for line in lines).encode()


class NodeCase(unittest.TestCase):
    """One node with a store, on loopback, in a folder whose name is not ASCII."""

    def start(self, guard="off", **locale):
        self.top = Path(tempfile.mkdtemp(prefix="koi-input-", dir="/tmp"))
        self.addCleanup(shutil.rmtree, self.top)
        atexit.register(self.doCleanups)  # unittest skips them when it is interrupted
        folder = self.top / "für"
        status = folder / "services/1-says/status"
        status.parent.mkdir(parents=True)
        self.seen = self.top / "seen"
        status.write_text(STATUS.replace("SEEN", str(self.seen)))
        status.chmod(0o755)
        with socket.socket(type=socket.SOCK_DGRAM) as free:
            free.bind(("127.0.0.1", 0))
            port = free.getsockname()[1]
        self.conf = folder / "koi.conf"
        self.conf.write_text(
            f"node {{\n name a\n port {port}\n runner true\n guard {guard}\n"
            f' state_dir "{folder}/state"\n run_dir "{self.top}/run"\n}}\n'
            'cluster {\n password "correct horse battery"\n electors a\n transport 127.0.0.1\n}\n'
            f'service {{\n folder "{folder}/services"\n workingdir "{self.top}"\n}}\n{LONG_LEASE}',
            encoding="utf-8",
        )
        log = self.top / "log"
        with log.open("wb") as output:
            daemon = subprocess.Popen(
                [ROOT / "bin/koinode", "-f", self.conf],
                stdin=subprocess.DEVNULL,
                stdout=output,
                stderr=output,
                env=environment(**locale),
            )
        self.addCleanup(daemon.wait)
        self.addCleanup(daemon.terminate)
        deadline = time.monotonic() + 3 * PATIENCE
        while not self.seen.exists():
            self.assertTrue(daemon.poll() is None and time.monotonic() < deadline, log.read_bytes())
            time.sleep(PAUSE)

    def koi(self, *words, stdin=b"", **variables):
        return subprocess.run(
            [ROOT / "bin/koi", "-f", self.conf, *words],
            input=stdin,
            capture_output=True,
            env=environment(**variables),
            check=False,
        )

    def kv(self, verb, *words, **more):
        done = self.koi("kv", verb, "-t", "60s", *words, **more)
        self.assertEqual(0, done.returncode, done.stderr)
        return done.stdout

    def restores(self, pairs):
        backup = export(pairs)
        self.kv("import", "--yes", stdin=backup, _JAVA_OPTIONS="-Xmx64m")
        self.assertTrue(backup == self.kv("export"), "the export differs from what was imported")


class LocaleTest(NodeCase):
    def test_text_survives_locales_that_are_not_installed(self):
        self.start(LANG=MISSING)
        self.assertEqual(f"unset {MISSING} unset\n", self.seen.read_text())
        locales = {
            "all": {"LC_ALL": MISSING},
            "legacy": {"LANG": "xx_XX"},
            "time": {"LANG": "C.UTF-8", "LC_TIME": MISSING},
        }
        for name, locale in locales.items():
            self.kv("set", f"{name}/ü", "Zürich €", **locale)
        refused = self.koi("kv", "set", "latin", b"Z\xfcrich", LC_ALL="C.UTF-8")
        self.assertEqual(2, refused.returncode)
        self.assertIn(b"argument 6 is not valid UTF-8", refused.stderr)
        self.kv("set", "typed", "\ufffd")
        self.kv("set", "--", "x", f"@{self.conf}")
        expected = [(f"{name}/ü", "Zürich €") for name in locales] + [
            ("typed", "\ufffd"),
            ("x", f"@{self.conf}"),
        ]
        self.assertEqual(export(expected), self.kv("export", LC_ALL=MISSING))

    def test_guarded_scripts_see_the_locale_of_the_user(self):
        self.start(guard="on", LC_ALL=MISSING, LANG="yy_YY")
        self.assertEqual(f"{MISSING} yy_YY unset\n", self.seen.read_text())

    def test_koinode_refuses_an_undecodable_argument(self):
        done = subprocess.run(
            [ROOT / "bin/koinode", "-f", b"/nonexistent/f\xfcr"],
            capture_output=True,
            env=environment(),
            check=False,
        )
        self.assertEqual(2, done.returncode)
        self.assertIn(b"argument 2 is not valid UTF-8", done.stderr)


@slow
class BackupTest(NodeCase):
    def test_a_full_store_with_wide_characters_is_restored(self):
        self.start()
        # Each key takes 32 KiB of the store: with a wide character, all count two bytes.
        values = ["€" + "x" * 16_251, "x" * 32_504]
        count = STORE_BYTES // (KEY_OVERHEAD + 8 + 32_504)
        pairs = [(f"key{i:05}", values[i % 2]) for i in range(count)]
        refused = self.koi("kv", "import", "--yes", stdin=export(pairs) + b"{")
        self.assertIn(f"line {count + 1}".encode(), refused.stderr)
        self.assertEqual(b"", self.koi("kv", "export").stdout)
        self.restores(pairs)
        self.assertIn(b"the store is full", self.koi("kv", "set", "one", "more").stderr)
