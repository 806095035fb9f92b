"""`koi replica backups` finds the node that can read the repository, without a master or a quorum."""

import json
import tempfile
import unittest
from pathlib import Path

from harness.cluster import Cluster, await_that

LIST = """\
echo "KOI_REPOSITORY vault"
[ "$KOI_NODE" = "$(cat "$KOI_DEMO/reader")" ] || { echo "KOI_PROBLEM it is not mounted"; exit; }
echo "KOI_BACKUP_SET monday full 1773453609 7340032 12"
echo "KOI_PERIOD 1773453610 1773480662"
"""


class BackupListTest(unittest.TestCase):
    def test_any_node_that_reads_the_repository_answers(self) -> None:
        services = Path(self.enterContext(tempfile.TemporaryDirectory()))
        service = services / "50-db"
        service.mkdir()
        (service / "service.conf").write_text("replicated true\n")
        for name, text in {"position": "echo 0\n", "follow": "", "list-backups": LIST}.items():
            (service / name).write_text(f"#!/bin/sh\n{text}")
            (service / name).chmod(0o755)
        cluster = Cluster(("a", "b", "c"), services, rule="quorum 3", times="profile relaxed")
        self.addCleanup(cluster.remove)
        a, b = cluster.nodes["a"], cluster.nodes["b"]
        for node in (a, b):
            node.start()
        await_that(lambda: len((a.status() or {}).get("nodes", ())) == 2, 180, "a hears b", 0.2)

        (cluster.folder / "reader").write_text("b")
        view = json.loads(cluster.koi(a, "replica", "backups", "-o", "json").stdout)
        backup = {"label": "monday", "type": "full", "ended": "2026-03-14T02:00:09Z"}
        repository = {
            "name": "vault",
            "problem": None,
            "periods": [
                {"from": "2026-03-14T02:00:10Z", "to": "2026-03-14T09:31:02Z", "earlierVersion": None}
            ],
            "backups": [backup | {"bytes": 7340032, "position": "12"}],
            "omitted": 0,
        }
        self.assertEqual({"version": 1, "group": "default", "node": "b", "repositories": [repository]}, view)

        (cluster.folder / "reader").write_text("none")
        refused = cluster.koi(a, "replica", "backups")
        self.assertEqual(1, refused.returncode)
        self.assertRegex(refused.stdout, "on [ab], [ab]: vault: it is not mounted")
        self.assertIsNone(a.sees()["master"])
