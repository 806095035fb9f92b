"""What a real daemon has lost or may not do, and the progress of an order. One node on loopback, no root."""

import os
import select
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

from harness.case import LONG_LEASE, PATIENCE, PAUSE
from harness.machines import ROOT, demo

# Fails to start until the file "mended" exists, and then waits for the file "go".
SERVICE = """\
#!/bin/sh
[ "$1" = start ] && [ -e "$KOI_DEMO/broken" ] || exit 0
[ -e "$KOI_DEMO/mended" ] || exit 1
until [ -e "$KOI_DEMO/go" ]; do sleep 0.1; done
"""


class HealthTest(unittest.TestCase):
    def setUp(self):
        with tempfile.TemporaryDirectory() as services:
            script = Path(services, "web")
            script.write_text(SERVICE, encoding="ascii")
            script.chmod(0o755)
            times = LONG_LEASE.partition("{")[2].rpartition("}")[0]
            self.cluster = demo.Cluster(["a"], services, rule="quorum 1", times=times)
        self.addCleanup(self.cluster.remove)
        self.cluster.environment["KOI_PRIORITY"] = "normal"
        self.node = self.cluster.nodes["a"]

    def eventually(self, condition, what):
        try:
            return demo.await_that(condition, PATIENCE, what, PAUSE)
        except demo.Failure as failure:
            self.fail(f"{failure}\n{self.node.status()}\n{self.cluster.complaints()}")

    def problems(self):
        return "\n".join(problem["text"] for problem in (self.node.status() or {"problems": []})["problems"])

    def shown(self, *texts):
        self.eventually(lambda: all(text in self.problems() for text in texts), f"status names {texts}")

    def test_limitations_are_no_problems_and_lost_files_are(self):
        key = self.node.folder / "koi.key"
        subprocess.run([ROOT / "bin/koi", "key", "new", key], check=True, stdout=subprocess.DEVNULL)
        lines = self.node.conf.read_text().splitlines()
        self.node.conf.write_text("\n".join(f'keyfile "{key}"' if "password" in x else x for x in lines))
        self.node.start()
        self.eventually(self.cluster.settled, "the node is master")
        self.assertNotIn("real-time", self.problems())
        self.assertIn("real-time priority", "".join(self.node.status()["nodes"][0]["limitations"]))
        self.assertIn("LIMITATION", self.cluster.koi(self.node, "status", "-o", "wide").stdout)
        self.assertEqual(1, self.node.log.read_text().count("KOI_PRIORITY is normal"))

        # Only what a check has seen counts as removed, so wait for one that finds every file.
        moved = key.rename(f"{key}.moved")
        self.shown(f"key file {key}")
        moved.rename(key)
        self.eventually(lambda: f"key file {key}" not in self.problems(), "the key is back")

        state = self.node.folder / "state"
        for path in (key, state):
            path.rename(f"{path}.moved")
        self.shown(f"key file {key} was removed", f"state folder {state} was removed")
        self.assertEqual("DEGRADED", self.node.status()["verdict"])
        for path in (key, state):
            Path(f"{path}.moved").rename(path)
        self.eventually(lambda: "was removed" not in self.problems(), "they are back")

        cells = self.node.folder / "run/cells"
        os.replace(shutil.copy(cells, f"{cells}.copy"), cells)
        shutil.rmtree(self.cluster.folder / "services")
        self.shown(f"{cells} was replaced", "services folder")
        (self.node.folder / "run/koi.sock").unlink()
        self.eventually(lambda: "koi.sock was removed" in self.node.log.read_text(), "the log says it")

    def test_recover_says_which_script_it_waits_for(self):
        (self.cluster.folder / "broken").touch()
        self.node.conf.write_text(
            self.node.conf.read_text().replace("service {", "service {\nauto_recover 0")
        )
        self.node.start()
        self.shown("web")
        self.eventually(lambda: self.node.status()["nodes"][0]["state"] == "Failed", "the start has failed")
        self.eventually(lambda: " ERROR " in self.node.log.read_text(), "the failure is logged as an error")
        (self.cluster.folder / "mended").touch()
        command = [ROOT / "bin/koi", "-f", self.node.conf, "recover", "a"]
        with subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.PIPE, bufsize=0) as order:
            said = b""
            while b"waiting for web/start on a" not in said and select.select([order.stderr], [], [], 30)[0]:
                data = order.stderr.read(4096)
                if not data:
                    break
                said += data
            (self.cluster.folder / "go").touch()
            out, _ = order.communicate(timeout=PATIENCE)
        self.assertIn(b"waiting for web/start on a", said)
        self.assertEqual((0, b"a: it has recovered\n"), (order.returncode, out))
