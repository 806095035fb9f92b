"""bench/rivals in its shortest form measures every row and leaves nothing. Its figures decide nothing."""

import json
import os
import subprocess
import tempfile
import unittest
from pathlib import Path

from harness.case import lacking
from harness.machines import ROOT
from harness.programs import finish

# Its daemons must keep their leases: see test/side_by_side.py.
ALONE = True

RIVALS = ROOT / "bench/rivals"


@unittest.skipIf(lacking(), lacking())
class RivalsTest(unittest.TestCase):
    def measure(self, words, baseline=("--no-baseline",)):
        """The parts of the saved results."""
        folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        saved, chart = folder / "results.json", folder / "chart.svg"
        command = [RIVALS, "--short", *baseline, *words.split(), "--save", saved, "--chart", chart]
        environment = {key: value for key, value in os.environ.items() if key != "KOI_PRIORITY"}
        environment["TMPDIR"] = str(folder)
        bench = subprocess.Popen(command, env=environment, text=True, stdout=subprocess.PIPE)
        report = finish(bench).stdout
        self.assertEqual(0, bench.returncode, report)
        self.assertEqual({saved, chart}, set(folder.iterdir()))
        self.assertEqual([], list(Path("/run/netns").glob(f"koi-{bench.pid}-*")))
        again = subprocess.check_output([RIVALS, "--load", saved, "--chart", chart], text=True)
        self.assertEqual(report, again)
        parts = json.loads(saved.read_text())["parts"]
        if skips := [f"{name}: {why}" for part in parts.values() for name, why in part["skipped"].items()]:
            self.skipTest(skips[0])
        return parts

    # Longer timers than the default ones, which a busy machine may not keep.
    def test_virtual_ip(self):
        parts = self.measure(
            "--part vip --part cold --part busy --busy 1 --busy-processes 2 --profile fast --token 500"
        )
        overlaps = parts["vip"]["metrics"]["killed overlap"]
        self.assertEqual([0], overlaps["koi"]["values"])
        self.assertEqual([1, 1], [overlaps[name]["unhealed"] for name in ("keepalived", "Pacemaker")])
        self.assertEqual(3, len(parts["cold"]["metrics"]["cold start"]))
        self.assertEqual(3, len(parts["busy"]["metrics"]["false failovers"]))

    def test_gateway(self):
        metrics = self.measure("--part gateway --fault silent --profile fast")["gateway"]["metrics"]
        self.assertEqual([0], metrics["gateway silent overlap"]["koi"]["values"])
        self.assertEqual({"koi", "keepalived"}, metrics["gateway silent gap"].keys())

    def test_fence(self):
        parts = self.measure("--part fence --fault silent-leader --profile normal --token 1000")
        overlaps = parts["fence"]["metrics"]["fence silent-leader overlap"]
        self.assertEqual([[0], [0]], [overlaps[name]["values"] for name in ("koi", "Pacemaker")])

    def test_postgresql(self):
        metrics = self.measure("--part postgresql")["postgresql"]["metrics"]
        for row in ("cpu", "memory", "move", "lost", "lost busy", "reload"):
            measured = {
                name for name, series in metrics[f"postgresql {row}"].items() if min(series["values"]) > 0
            }
            self.assertEqual({"koi", "Patroni"}, measured, row)

    def test_clients(self):
        metrics = self.measure("--part clients --profile fast")["clients"]["metrics"]
        self.assertEqual({"koi", "Patroni"}, metrics["direct cut wait"].keys())
        self.assertEqual([0], metrics["pooled move failed"]["koi"]["values"])
        self.assertEqual(
            [0, 1], [metrics["echo cut wait"][name]["unhealed"] for name in ("koi", "keepalived")]
        )

    def test_disturbances(self):
        metrics = self.measure("--part disturbances")["disturbances"]["metrics"]
        self.assertEqual({"koi", "Patroni", "plain"}, metrics["direct long-switch lost"].keys())
        self.assertEqual({"koi", "Patroni"}, metrics["default failover"].keys())
        self.assertEqual({"koi"}, metrics["hosts port wait"].keys())

    def test_the_last_release_runs_beside_this_build(self):
        words = "--product koi --part cold --part puts --profile fast"
        parts = self.measure(words, baseline=())
        for row in (parts["cold"]["metrics"]["cold start"], parts["puts"]["metrics"]["put rate"]):
            self.assertRegex(", ".join(row), r"^koi, koi \d+\.\d+\.\d+$")

    def test_puts_and_idle(self):
        parts = self.measure("--part puts --part idle --warm-up 1 --idle 2 --profile fast --token 500")
        self.assertEqual({"koi", "etcd"}, parts["puts"]["metrics"]["put rate"].keys())
        costs = [each["values"] for row in parts["idle"]["metrics"].values() for each in row.values()]
        self.assertEqual(12, len(costs))
        self.assertTrue(all(value > 0 for (value,) in costs), costs)
