"""Today's daemons and CLI on the files that a pair of level 3 or later left in test/fixtures."""

import base64
import json
import re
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

    def decrypt_export(self, cluster: str) -> str:
        export = definition_fixtures.FIXTURES / f"level{self.level}/{cluster}/cluster.export"
        passphrase, plain = self.site.folder / "passphrase", self.site.folder / f"{cluster}.conf"
        passphrase.write_text("only for the fixtures\n")
        self.obeyed(
            self.node, "config", "decrypt", str(export), str(plain), f"--passphrase-file={passphrase}"
        )
        return plain.read_text()

    def test_the_passphrase_opens_the_export(self) -> None:
        self.assertIn("fixture-secret", self.decrypt_export("pair"))


class Level5Pair(Level4Pair):
    level = 5

    def check_additions(self, status: dict[str, Any]) -> None:
        self.assertEqual({"a": "east", "b": "west"}, {node["name"]: node["zone"] for node in status["nodes"]})
        definition = " ".join(self.obeyed(self.node, "export").split())
        for key in ("prefer_zone east", "other_zone off", "prepare_timeout 45s", "reset_connections false"):
            self.assertIn(key, definition)


class Level6Pair(Level5Pair):
    level = 6

    def check_additions(self, status: dict[str, Any]) -> None:
        super().check_additions(status)
        definition = " ".join(self.obeyed(self.node, "export").split())
        for key in (
            "defaults 2",
            "failover_after 40s",
            "suspend false",
            "accept_unfenced true",
            "impact_timeout 5s",
            "probe_interval off",
        ):
            self.assertIn(key, definition)

    def test_an_export_has_the_certificate_authority(self) -> None:
        (line,) = re.findall(r'(?m)^tls_authority "(.+)"$', self.decrypt_export("postgresql"))
        self.assertIn("PRIVATE KEY", json.loads(base64.b64decode(line))["current"]["key"])


class Level7Pair(Level6Pair):
    level = 7

    def check_additions(self, status: dict[str, Any]) -> None:
        super().check_additions(status)
        definition = " ".join(self.obeyed(self.node, "export").split())
        for key in ("apart_from default", "after cache/redis"):
            self.assertIn(key, definition)
