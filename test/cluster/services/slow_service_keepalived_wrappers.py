"""The wrappers of `koi import keepalived`, called as koi calls them."""

import os
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

from harness.machines import ROOT, demo

CONFIGURATION = r"""
vrrp_script code { script "FOLDER/probe 'a b' $(id) ; `id` \\'" }
vrrp_script reversed { script "FOLDER/probe"
  weight 0 reverse }
vrrp_script user { script "/bin/sh -c 'test $(id -un):$(id -Gn) = nobody:daemon'"
  user nobody daemon }
vrrp_script groups { script "/bin/sh -c 'test $(id -gn) = daemon && id -G | grep -w $(id -g nobody)'"
  user nobody :daemon }
vrrp_script own_groups { script "/bin/sh -c 'test $(id -g) = $(id -g nobody)'"
  user nobody : }
vrrp_script absent_server { script "pgrep -f FOLDER/absent_server" }
vrrp_script missing { script FOLDER/none }
vrrp_track_process nap { process sleep NAP }
track_file level { file FOLDER/level
  weight -2 }
vrrp_instance web {
  interface eth0
  virtual_router_id 1
  track_script {
    code
    reversed
    user
    groups
    own_groups
    missing
    absent_server
  }
  track_process { nap }
  track_file { level }
  notify_master "FOLDER/tell master" root
  notify_fault "FOLDER/tell fault" root
  notify_stop "FOLDER/tell stop" root
  notify_backup "FOLDER/tell backup" root
}
"""


@unittest.skipUnless(os.geteuid() == 0, "not root: scripts cannot run as other users")
class Wrappers(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.folder = Path(tempfile.mkdtemp())
        cls.addClassCleanup(shutil.rmtree, cls.folder)
        cls.nap = f"600.{os.getpid()}"
        text = CONFIGURATION.replace("FOLDER", str(cls.folder)).replace("NAP", cls.nap)
        (cls.folder / "k.conf").write_text("global_defs { script_user root }" + text)
        for name, body in {
            "probe": 'printf "%s\\n" "$@" >"$0.arguments"; exit "$(cat "$0.code")"',
            "tell": 'sleep 0.1; echo "$1" >>"$0.log"; exit 1',
        }.items():
            (cls.folder / name).write_text(f"#!/bin/sh\n{body}\n")
            (cls.folder / name).chmod(0o755)
        command = [ROOT / "bin/koi", "import", "keepalived", "k.conf"]
        subprocess.run(command, cwd=cls.folder, check=True, stdout=subprocess.DEVNULL)

    def action(self, service, action, **variables):
        written, folder = self.folder / "koi-import", self.folder / service
        if not folder.exists():
            folder.mkdir()
            shutil.copy(written / f"commands/web/{service}.sh", folder / "commands.sh")
            shutil.copy(written / "wrappers/common.sh", folder)
        script = folder / action
        if not script.exists():
            shutil.copy(written / "wrappers" / ("notify.sh" if service == "notify" else "check.sh"), script)
            script.chmod(0o755)
        environment = os.environ | {"NOTIFY_STATE_DIR": str(self.folder)} | variables
        return subprocess.run([script], env=environment, check=False, stdout=subprocess.DEVNULL).returncode

    def test_exit_codes_and_arguments(self):
        for code in (0, 1, 90, 91, 92, 93):
            (self.folder / "probe.code").write_text(str(code))
            self.assertEqual(int(code == 0), self.action("reversed", "status"))
            self.assertEqual(int(code != 0), self.action("code", "status"))
        arguments = (self.folder / "probe.arguments").read_text().splitlines()
        self.assertEqual(["a b", "$(id)", ";", "`id`", "'"], arguments)

    def test_user_and_group(self):
        self.assertEqual(0, self.action("user", "status"))

    def test_a_colon_adds_the_supplementary_groups(self):
        for service in ("groups", "own_groups"):
            self.assertEqual([0, 0], [self.action(service, name) for name in ("validate", "status")], service)

    def test_a_search_for_processes_does_not_find_the_wrapper(self):
        self.assertEqual(1, self.action("absent_server", "status"))

    def test_validate_finds_a_missing_script(self):
        self.assertEqual([0, 0, 1], [self.action(name, "validate") for name in ("user", "notify", "missing")])

    def test_process(self):
        self.assertEqual(1, self.action("process-nap", "status"))
        with subprocess.Popen(["sleep", self.nap]) as process:
            self.addCleanup(process.kill)
            code = self.action("process-nap", "status")
            process.kill()
        self.assertEqual(0, code)

    def test_file(self):
        for text, codes in {None: [0, 0], "": [0, 0], "-3": [0, 0], " 1 x\n": [0, 1], "0x7f": [1, 1]}.items():
            if text is not None:
                (self.folder / "level").write_text(text)
            found = [self.action(name, "status") for name in ("file-level", "file-level-rank")]
            self.assertEqual(codes, found, text)

    def test_stop_is_told_before_koinode_ends_although_an_earlier_script_still_runs(self):
        log = self.folder / "tell.log"
        log.write_text("")
        self.addCleanup(log.unlink)
        (self.folder / "notify..slow").write_text(f"MASTER {os.getpid()}\n")
        self.assertEqual(0, self.action("notify", "stop", KOI_STATE="Live", KOI_GROUP="slow"))
        self.assertEqual("stop\n", log.read_text())

    def test_a_stop_right_after_the_clean_up_is_told(self):
        log = self.folder / "tell.log"
        log.write_text("")
        self.addCleanup(log.unlink)
        for action, reason in (("demote", "emergency"), ("stop", ""), ("stop", "")):
            self.action("notify", action, KOI_STATE="Live", KOI_REASON=reason, KOI_GROUP="early")
        self.assertEqual(["backup", "stop"], log.read_text().split())

    def test_each_state_is_told_once_and_in_order(self):
        for action, state, promoted, reason in [
            ("status", "Live", "0", ""),
            ("demote", "Live", "0", "emergency"),  # the clean-up after a crash
            ("stop", "Live", "0", ""),
            ("status", "Slave", "0", ""),
            ("promote", "Slave", "1", ""),
            ("status", "Master", "1", ""),
            ("status", "Master", "1", ""),
            ("demote", "Failed", "0", "failure"),
            ("stop", "Failed", "0", ""),
            ("status", "Live", "0", ""),
            ("status", "Master", "1", ""),
            ("demote", "Live", "0", "stop"),
            ("stop", "Live", "0", ""),
        ]:
            code = self.action("notify", action, KOI_STATE=state, KOI_IS_PROMOTED=promoted, KOI_REASON=reason)
            self.assertEqual(0, code)
        log = self.folder / "tell.log"
        demo.await_that(lambda: log.exists() and len(log.read_text().split()) >= 5, 60, "all are told")
        self.assertEqual(["backup", "master", "fault", "master", "stop"], log.read_text().split())


if __name__ == "__main__":
    unittest.main()
