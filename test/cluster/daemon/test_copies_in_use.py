"""Neither `prune` nor `keep_aside` deletes a copy that a process uses."""

import os
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

from driver_scripts import LIB
from postgresql_scripts import TEMPLATE


class CopiesInUseTest(unittest.TestCase):
    def install(self, template: str, pattern: str, mark: str) -> None:
        """Makes four copies. A process works in the first, and a file of the second is open."""
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="a [b] "))).resolve()
        shutil.copytree(TEMPLATE.parent / template, self.folder, dirs_exist_ok=True)
        for shared in TEMPLATE.parent.glob("*.sh"):
            shutil.copy(shared, self.folder)
        self.copies = [self.folder / pattern.format(number) for number in range(4)]
        for copy in self.copies:
            copy.mkdir(parents=True)
            (copy / mark).touch()
        self.server = self.enterContext(subprocess.Popen("cat", stdin=subprocess.PIPE, cwd=self.copies[0]))
        self.file = self.enterContext((self.copies[1] / mark).open())

    def expect(self, code: int, left: list[int], *command: str) -> str:
        data = str(self.folder / "data")
        environment = {"PATH": os.environ["PATH"], "POSTGRES": "/none/postgres", "PGDATA": data}
        environment |= {"REDIS_DATA": data, "REDIS_KEEP_ASIDE": "1", "KOI_ACTION": "prune"}
        environment |= {"KOI_NODE": "a", "KOI_SERVICE": "db", "KOI_GROUP": "default", "KOI_LIB": str(LIB)}
        done = subprocess.run(
            command, cwd=self.folder, env=environment, text=True, capture_output=True, check=False
        )
        found = [number for number, copy in enumerate(self.copies) if copy.exists()]
        self.assertEqual((code, left), (done.returncode, found), done.stderr)
        return done.stderr

    def release(self) -> None:
        self.server.communicate()
        self.file.close()

    def test_postgresql(self) -> None:
        self.install("postgresql", "data.old-202{}0101T000000Z", "koi_expires")
        (self.copies[0] / "postmaster.pid").write_text(f"{self.server.pid}\n")
        (self.copies[2] / "postmaster.pid").write_text(f"{os.getpid()}\n")  # the number was used again
        self.assertIn(f"/none/pg_ctl stop -D '{self.copies[0]}'", self.expect(1, [0, 1], "sh", "prune"))
        self.release()
        self.expect(0, [], "sh", "prune")

    def test_redis(self) -> None:
        self.install("redis", "data/set-aside/{}-epoch-1", "expires")
        (self.folder / "secrets").mkdir()
        for name in ("admin", "replication"):
            (self.folder / "secrets" / name).touch()
        self.expect(0, [0, 1, 3], "bash", "-c", ". ./common.sh; . ./history.sh; cd data; prune_set_aside")
        self.assertIn(f"kill {self.server.pid}", self.expect(1, [0, 1], "bash", "service"))
        self.release()
        self.expect(0, [], "bash", "service")
