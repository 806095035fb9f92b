"""The machines with which the fixtures of level 3 and later are written and opened."""

import json
import shutil
from pathlib import Path
from typing import Any

import level2
from recording import RecordedMachine

from harness.machines import ROOT
from harness.versions import add_machines

FIXTURES = ROOT / "test/fixtures"
SHARED = "/run/shared"
MOUNT_SHARED = f'mkdir {SHARED} && mount --bind "$0" {SHARED} && exec "$@"'


class SharingMachine(RecordedMachine):
    """All machines see one folder for backups."""

    def __init__(self, site: Any, name: str) -> None:
        super().__init__(site, name)
        self.more_files = []

    def executable(self, root: Path, program: str) -> list[Any]:
        return ["sh", "-c", MOUNT_SHARED, self.cluster.folder / "shared", *super().executable(root, program)]


class FixtureCase(level2.DatabaseCase):
    """Machines without a configuration, with the folders of Debian's PostgreSQL."""

    machine_names = "ab"

    @classmethod
    def build(cls) -> None:
        add_machines(cls.site, SharingMachine, cls.machine_names)
        (cls.site.folder / "shared").mkdir()
        cls.node = cls.site["a"]
        for name, machine in cls.site.machines.items():
            cls.addClassCleanup(cls.kill_rest, name)
            shutil.rmtree(machine.folder / "etc/services/1-witness")
            cls.prepare_for_databases(machine)

    def answer(self, line: str, code: int = 0) -> Any:
        """The JSON of a command on a."""
        done = self.node.run("koi", *line.split(), "-o", "json", seconds=900)
        self.assertEqual(code, done.returncode, f"koi {line}: {done.stdout}")
        return json.loads([text for text in done.stdout.splitlines() if text.startswith("{")][-1])

    def await_ok(self) -> None:
        self.eventually(self.node.status, "the daemon answers")
        self.answer("status --wait 3m")

    def redis_on_master(self, *words: str) -> str:
        (master,) = (each["master"] for each in self.node.status()["groups"] if each["name"] == "cache")
        return str(self.redis("-h", f"10.9.0.{1 + self.machine_names.index(master)}", *words))
