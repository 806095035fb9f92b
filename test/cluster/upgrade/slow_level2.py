"""Today's daemons and CLI on the files and requests that the level 2 release left in test/fixtures/level2."""

import json
import subprocess
import unittest
from pathlib import Path

import level2
from json_shape import differences
from level1 import read_lines
from level2 import FIXTURES
from cluster.daemon.test_level1 import ignore_late_guards


class StoppedStore(level2.FixtureCase):
    def test_keys_orders_and_answers_are_kept(self):
        facts = json.loads((FIXTURES / "store-stopped/facts.json").read_text(encoding="utf-8"))
        self.restore("store-stopped")
        self.await_store()
        self.assertEqual(facts["items"], self.items(self.site["a"]))
        for words in ("Drained", "web is in maintenance"):
            self.eventually(lambda w=words: w in " ".join(self.problems(self.site["a"])), words)
        self.take_back_orders()
        status = self.site["a"].status()
        self.assertEqual(facts["nodes"], {node["name"]: node["id"] for node in status["nodes"]})
        for group in status["groups"]:
            self.assertGreater(group["epoch"], facts["epochs"][group["name"]], group["name"])

        found = []
        for number, step in enumerate(read_lines(FIXTURES / "answers.jsonl"), 1):
            if answer := self.perform(step):
                if step["code"] == 0:
                    ignore_late_guards(answer)
                if problems := differences({"code": step["code"], "output": step["output"]}, answer):
                    found.append(f"answers.jsonl:{number}: {step.get('cli') or step['socket']}: {problems}")
        self.assertFalse(found, "\n" + "\n".join(found))


class Databases(level2.DatabaseCase):
    def test_refreshed_scripts_start_the_databases_with_their_data(self):
        if not Path("/usr/lib/postgresql/15/bin/postgres").exists():
            raise unittest.SkipTest("the data directory needs PostgreSQL 15")
        subprocess.run(["rm", "-r", self.node.folder / "etc"], check=True)
        subprocess.run(["tar", "-xf", FIXTURES / "databases.tar.xz", "-C", self.node.folder], check=True)
        self.assertNotIn("Kept the old scripts", self.obeyed(self.node, "service", "refresh"))
        self.await_promoted()
        self.assertEqual("1000", self.sql("select count(*) from rows"))
        self.assertEqual("Zurich", self.redis("get", "city"))
        # The list also has the ends of epochs, here those from the stop of the release's daemon.
        listed = [each["what"] for each in self.order("failures")["failures"]["failures"]]
        self.assertEqual([], [what for what in listed if "its daemon stops cleanly" not in what])
