"""tools/set-up installs what a machine lacks, or says how. The machine is a folder of stubs."""

import os
import pty
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

from runner import plan
from runner.plan import ROOT

JDK = "openjdk-25-jdk-headless"
BUILD_TOOLS = f"{JDK} gcc libc6-dev python3"
# Each package is a file of that name in the folder `installed`.
STUBS = {
    "apt-get": """echo "$*" >>calls
        case "$1 $2" in
          "install -s") [ ! -e upgrades ] || printf 'Inst new (2)\\nInst old [1] (2)\\n' ;;
          install*) for word; do : >"installed/$word"; done ;;
        esac""",
    "mktemp": "echo log",
    "apt-cache": '[ ! -e "unknown-$2" ]',
    "dpkg-query": '[ -e "installed/$3" ] && printf installed',
    "cc": "[ -e installed/gcc ]",
    "python3": "case $2 in *version_info*) [ -e old-python ] ;; *) [ -e installed/python3 ] ;; esac",
    "id": 'echo "$USER_ID"',
    **dict.fromkeys(("sudo", "awk", "cmp", "find", "flock", "gzip", "tar", "systemctl"), "true"),
}


class SetUpTest(unittest.TestCase):
    def setUp(self):
        self.root = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="koi set-up ")))
        for folder in ("path", "installed", "tools", "bin", "test"):
            (self.root / folder).mkdir()
        for file in ("tools/set-up", "bin/test", "bin/demo", "test/plan.toml"):
            shutil.copy(ROOT / file, self.root / file)
        (self.root / "tools/jdk.sh").write_text(f"use_jdk_25() {{ [ -e installed/{JDK} ]; }}\n")
        for program in ("dirname", "readlink", "tr", "mkdir", "tail", "sed", "grep"):
            (self.root / "path" / program).symlink_to(shutil.which(program))
        for name, text in STUBS.items():
            self.stub(name, text)

    def stub(self, name, text):
        (self.root / "path" / name).write_text(f"#!/bin/sh\n{text}\n")
        (self.root / "path" / name).chmod(0o755)

    def run_as(self, user, *command, answer=None):
        """With an answer, it runs on a terminal."""
        streams = {"stdin": subprocess.DEVNULL, "stderr": subprocess.PIPE}
        if answer is not None:
            keyboard, terminal = pty.openpty()
            self.addCleanup(os.close, keyboard)
            self.addCleanup(os.close, terminal)
            os.write(keyboard, f"{answer}\n".encode())
            streams = dict.fromkeys(streams, terminal)
        variables = {"PATH": str(self.root / "path"), "USER_ID": str(user)}
        command = command or ("tools/set-up", "caller", "nftables")
        return subprocess.run(
            command, cwd=self.root, env=variables, text=True, stdout=subprocess.PIPE, timeout=60, **streams
        )

    def has_called_apt(self):
        return (self.root / "calls").exists()

    def test_root_is_told_what_is_installed_and_a_second_run_is_silent(self):
        done = self.run_as(0)
        self.assertEqual((0, "\n"), (done.returncode, done.stdout))
        self.assertIn(f"caller: this machine lacks {BUILD_TOOLS} nftables\n", done.stderr)
        self.assertIn("--no-remove", (self.root / "calls").read_text())
        (self.root / "calls").unlink()
        self.assertEqual(("", False), (self.run_as(0).stderr, self.has_called_apt()))

    def test_a_terminal_is_asked(self):
        self.assertEqual((1, False), (self.run_as(0, answer="n").returncode, self.has_called_apt()))
        self.assertEqual((0, True), (self.run_as(0, answer="").returncode, self.has_called_apt()))

    def test_upgrades_are_named_and_may_be_refused(self):
        (self.root / "upgrades").touch()
        self.assertEqual(1, self.run_as(0, answer="y\nn").returncode)
        self.assertIn("caller: that also upgrades old\n", self.run_as(0).stderr)

    def test_mariadb_is_not_installed_beside_another_mysql(self):
        server = subprocess.Popen(
            [shutil.copy(shutil.which("sh"), self.root / "mysqld")], stdin=subprocess.PIPE
        )
        self.addCleanup(server.communicate)
        done = self.run_as(0, "tools/set-up", "caller", "mariadb-server", "nftables")
        self.assertEqual((0, "mariadb-server\n"), (done.returncode, done.stdout))
        self.assertNotIn("mariadb", (self.root / "calls").read_text())

    def test_the_help_installs_nothing(self):
        for command in ("bin/demo", "bin/test"):
            done = self.run_as(0, command, "--help")
            self.assertEqual((0, False), (done.returncode, self.has_called_apt()))
            self.assertIn(f"usage: {command}", done.stdout)

    def test_an_old_python_is_refused_before_anything_is_installed(self):
        (self.root / "old-python").touch()
        self.assertEqual((1, False), (self.run_as(0).returncode, self.has_called_apt()))

    def test_a_user_gets_one_line_with_all_that_the_command_needs(self):
        quick = plan.load()["quick"].packages
        for command, wanted in ((["bin/demo", "--etcd"], {"etcd-server"}), (["bin/test"], set(quick))):
            done = self.run_as(1000, *command)
            self.assertEqual((1, False), (done.returncode, self.has_called_apt()))
            (line,) = (line for line in done.stderr.splitlines() if line.startswith("  sudo "))
            self.assertLessEqual({*BUILD_TOOLS.split(), *wanted}, set(line.rstrip("'").split()))

    def test_a_user_who_can_build_goes_on_without_the_other_packages(self):
        self.run_as(0, "tools/set-up", "caller")
        done = self.run_as(1000)
        self.assertEqual((0, "nftables\n"), (done.returncode, done.stdout))

    def test_nothing_is_installed_if_the_distribution_has_no_jdk_25(self):
        (self.root / f"unknown-{JDK}").touch()
        done = self.run_as(0)
        self.assertEqual((1, []), (done.returncode, list((self.root / "installed").iterdir())))
        self.assertIn("set JAVA_HOME", done.stderr)

    def test_another_distribution_gets_its_own_command(self):
        (self.root / "path/apt-get").unlink()
        self.stub("dnf", "exit 99")
        done = self.run_as(0)
        self.assertEqual(1, done.returncode)
        self.assertIn("\n  dnf install java-25-openjdk-devel gcc glibc-devel python3\n", done.stderr)
