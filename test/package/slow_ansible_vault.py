"""The Ansible role gives koi a vault's files with the mode of a secret. A script takes the place of koi."""

import json
import os
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

from harness.debian import ROOT, require

KOI = """#!/bin/sh
cd "${2%/*}/app" && { stat -c '%n %a' * && cat 'the key'; } >"${0%/*}/seen" && echo '{"changed": false}'
"""


class VaultTest(unittest.TestCase):
    def test_only_vault_files_become_secrets(self):
        require("ansible-playbook", "ansible-vault")
        folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        service = folder / "definition/app"
        service.mkdir(parents=True)
        modes = {"app.ini": 0o644, "start": 0o755, "the key": 0o644}
        for file in folder / "password", service.parent / "cluster.conf", *(service / name for name in modes):
            file.write_text("dummy\n")
        (folder / "koi").write_text(KOI)
        (folder / "koi").chmod(0o755)
        variables = {
            "ansible_python_interpreter": sys.executable,
            "ansible_remote_tmp": str(folder / "tmp"),
            "koi_definition": str(service.parent),
            "koi_source": "localhost",
            "koi_member_start": {},
            "koi_joiner_start": {},
        }
        task = {
            "import_role": {"name": str(ROOT / "packaging/ansible/roles/koi"), "tasks_from": "definition"}
        }
        play = {"hosts": "localhost", "gather_facts": False, "tasks": [task]}
        (folder / "site.yml").write_text(json.dumps([play]))

        def ansible(*words):
            done = subprocess.run(
                [*words, "--vault-password-file", "password"],
                cwd=folder,
                env={"PATH": f"{folder}:{os.environ['PATH']}", "HOME": str(folder), "LC_ALL": "C.UTF-8"},
                input="",
                text=True,
                capture_output=True,
                check=False,
            )
            self.assertEqual(0, done.returncode, done.stdout + done.stderr)

        ansible("ansible-vault", "encrypt", service / "start", service / "the key")
        for name, mode in modes.items():
            (service / name).chmod(mode)
        ansible("ansible-playbook", "site.yml", "-e", json.dumps(variables))

        self.assertEqual("app.ini 644\nstart 700\nthe key 600\ndummy\n", (folder / "seen").read_text())
