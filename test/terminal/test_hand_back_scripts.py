"""The script hand-back of the storage templates, which writes files and touches no device."""

import hashlib
import os
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

TEMPLATES = Path(__file__).resolve().parents[2] / "templates"


class HandBackScriptsTest(unittest.TestCase):
    def hand_back(self, template, node="a", **variables):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()), template)
        shutil.copytree(TEMPLATES / template, self.folder)
        shutil.copy(TEMPLATES / "common.sh", self.folder)
        (self.folder / "secrets").mkdir()
        (self.folder / "secrets/replication").write_text("password\n")
        variables |= {"PATH": os.environ["PATH"], "KOI_NODE": node, "KOI_MASTER": "a"}
        variables |= {"KOI_GROUP": "files", "KOI_SERVICE": template}

        def run(stage):
            env = variables | {"KOI_HAND_BACK": stage}
            return subprocess.check_output(["bash", "hand-back"], cwd=self.folder, env=env, text=True)

        planned = run("check")
        self.assertEqual([], list(self.folder.glob("standalone.*")))
        self.assertEqual(planned, run("apply"))
        return planned

    def test_every_template_with_scripts_has_it(self):
        for conf in TEMPLATES.glob("*/template.conf"):
            text = conf.read_text(encoding="utf-8")
            self.assertEqual("\nscript " in text, "\nscript hand-back\n" in text, conf)

    def test_drbd_keeps_its_resource_without_kois_fencing(self):
        values = {"DISK": "/dev/disk", "ADDRESSES": "a=10.9.0.1,b=10.9.0.2", "MINOR": "0", "PORT": "7789"}
        values |= {"PEER_TIMEOUT": "3", "RESYNC_RATE": "100"}
        variables = {f"DRBD_{name}": value for name, value in values.items()}
        self.assertNotIn("drbdadm primary", self.hand_back("drbd", "b", **variables))
        self.assertIn("drbdadm primary koi-files-drbd", self.hand_back("drbd", **variables))
        text = (self.folder / "standalone.res").read_text()
        self.assertIn("allow-two-primaries no;", text)
        self.assertNotRegex(text, "fenc|/run/koi")
        self.assertEqual(text.count("{"), text.count("}"))

    def test_nfs_keeps_the_fsid_of_an_export(self):
        self.hand_back("nfs", NFS_DIRECTORY="/srv", NFS_VERSIONS="4", KOI_SETTINGS="export.1=/srv/a *(rw)\n")
        fsid = hashlib.md5(b"/srv/a").hexdigest()
        self.assertRegex(
            (self.folder / "standalone.exports").read_text(), rf"^/srv/a \*\(.*fsid={fsid},.*rw\)"
        )

    def test_only_the_master_is_told_to_use_a_shared_disk(self):
        mount = {
            "FS_DEVICE": "/dev/d",
            "FS_DIRECTORY": "/my files",
            "FS_TYPE": "xfs",
            "FS_OPTIONS": "noatime",
        }
        self.assertIn(r"/dev/d /my\040files xfs noatime,nofail 0 0", self.hand_back("filesystem", **mount))
        self.assertNotIn("fstab", self.hand_back("filesystem", "b", **mount))
        self.assertIn("vgchange -ay data", self.hand_back("lvm", VOLUME_GROUP="data"))
        self.assertNotIn("vgchange", self.hand_back("lvm", "b", VOLUME_GROUP="data"))


if __name__ == "__main__":
    unittest.main()
