"""Today's daemons and CLI on the files that a pair of level 3 or later left in test/fixtures."""

import json
import subprocess
from typing import Any

import definition_fixtures
from json_shape import differences
from level1 import read_lines


class Level3Pair(definition_fixtures.FixtureCase):
    level = 3

    def check_additions(self, status: dict[str, Any]) -> None:
        """Checks what only this level stores."""

    def test_definition_data_and_answers_are_kept(self) -> None:
        source = definition_fixtures.FIXTURES / f"level{self.level}/pair"
        facts = json.loads((source / "facts.json").read_text())
        subprocess.run(["tar", "-xf", source / "files.tar.xz", "-C", self.site.folder], check=True)
        self.restore_state(source)
        for machine in self.site.machines.values():
            self.assertNotIn("Kept the old scripts", self.obeyed(machine, "service", "refresh"))
        self.site.start()
        self.await_ok()

        status = self.node.status()
        self.assertEqual(facts["nodes"], {node["name"]: node["id"] for node in status["nodes"]})
        for group in status["groups"]:
            self.assertGreater(group["epoch"], facts["epochs"][group["name"]])
        self.check_additions(status)
        self.assertEqual("Zurich", self.redis_on_master("get", "city"))
        for step in read_lines(source / "answers.jsonl"):
            if not step["cli"].startswith("apply"):  # its file is not kept
                self.await_ok()
                self.assertEqual([], differences(step["output"], self.answer(step["cli"])), step["cli"])

        self.obeyed(self.node, "upgrade", "finalize")
        (self.node.folder / "run/new.conf").write_text(
            self.obeyed(self.node, "export").replace("hello", "new")
        )
        self.answer("apply /run/koi/new.conf --yes --settle 200ms")
        (app,) = self.site["b"].folder.glob("etc/services/*app")
        self.assertEqual(
            ["new", "fixture-secret"], [(app / name).read_text().strip() for name in ("motd", "token")]
        )


class Level4Pair(Level3Pair):
    level = 4

    def test_the_passphrase_opens_the_export(self) -> None:
        export = definition_fixtures.FIXTURES / f"level{self.level}/pair/cluster.export"
        passphrase, plain = self.site.folder / "passphrase", self.site.folder / "plain.conf"
        passphrase.write_text("only for the fixtures\n")
        self.obeyed(
            self.node, "config", "decrypt", str(export), str(plain), f"--passphrase-file={passphrase}"
        )
        self.assertIn("fixture-secret", plain.read_text())


class Level5Pair(Level4Pair):
    level = 5

    def check_additions(self, status: dict[str, Any]) -> None:
        self.assertEqual({"a": "east", "b": "west"}, {node["name"]: node["zone"] for node in status["nodes"]})
        definition = " ".join(self.obeyed(self.node, "export").split())
        for key in ("prefer_zone east", "other_zone off", "prepare_timeout 45s", "reset_connections false"):
            self.assertIn(key, definition)
