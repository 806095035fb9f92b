"""What the DRBD template asks of drbdadm, with the kernel's state played. storage/ tests the real module."""

import os
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

TEMPLATES = Path(__file__).resolve().parents[2] / "templates"

# A former master whose last writes nobody has acknowledged. The script ends when it connects.
FORMER_MASTER = """
connection=WFConnection role=Secondary peer_role=Unknown disk=UpToDate peer_disk=DUnknown current_uuid=A
read_record() { stage=master epoch=1 discardable=A; }
read_state() { :; }; read_generation() { :; }; is_ours() { :; }; rm() { :; }
must() { echo "$*"; connection=StandAlone; [[ $2 != connect ]] || exit 0; }
"""


class DrbdDecisionsTest(unittest.TestCase):
    def act(self, action: str, code: int, **variables: str) -> list[str]:
        folder = Path(self.enterContext(tempfile.TemporaryDirectory()), "drbd")
        shutil.copytree(TEMPLATES / "drbd", folder)
        for shared in ("common.sh", "slow-disk.sh"):
            shutil.copy(TEMPLATES / shared, folder)
        with (folder / "health.sh").open("a") as last_library:
            last_library.write(FORMER_MASTER)
        variables |= {"PATH": os.environ["PATH"], "KOI_ACTION": action, "KOI_NODE": "a", "KOI_MASTER": "b"}
        variables |= {"KOI_GROUP": "g", "KOI_SERVICE": "s", "DRBD_ADDRESSES": "a=127.0.0.1,b=127.0.0.2"}
        variables |= {"DRBD_MINOR": "0", "DRBD_PEER_TIMEOUT": "3", "DRBD_RESYNC_RATE": "100"}
        done = subprocess.run(
            ["bash", "service"], cwd=folder, env=variables, text=True, capture_output=True, check=False
        )
        self.assertEqual((code, ""), (done.returncode, done.stderr))
        return done.stdout.splitlines()

    def test_status_says_that_it_has_no_backups(self) -> None:
        self.assertIn("KOI_BACKUP none", self.act("status", 93))

    def test_data_is_discarded_only_for_a_master_that_has_all_acknowledged_writes(self) -> None:
        for keep, option in (("0", "--discard-my-data "), ("1", "")):
            self.assertEqual(
                ["drbdadm disconnect --force koi-g-s", f"drbdadm connect {option}koi-g-s"],
                self.act("follow", 0, KOI_KEEP_DATA=keep),
            )
