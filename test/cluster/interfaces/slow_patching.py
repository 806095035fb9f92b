"""The playbook that patches all nodes, against three daemons on loopback.

The updates and the reboot are replaced: for a reboot, the test stops the daemon and starts it again.
"""

import json
import os
import shutil
import signal
import subprocess
import sys
import unittest

from harness.machines import ROOT
from http_case import HttpCase, HttpNode

PLAYBOOK = ROOT / "packaging/ansible/roles/koi/playbooks/patch.yml"

# Tells the test of a step, and waits until the test has done its part.
STEP = """
- ansible.builtin.shell: echo STEP {{ inventory_hostname }} >{{ pipes }}/asked && cat {{ pipes }}/done
"""


@unittest.skipUnless(shutil.which("ansible-playbook"), "ansible-playbook is missing")
class PatchingTest(HttpCase):
    def play(self, wait: str, failing_in_the_update: HttpNode | None = None) -> tuple[int, list[str], str]:
        """The exit code, the steps in their order, and the output."""
        folder = self.folder / self._testMethodName
        folder.mkdir()
        for step in ("update", "reboot"):
            (folder / f"{step}.yml").write_text(STEP.replace("STEP", step))
        for pipe in ("asked", "done"):
            os.mkfifo(folder / pipe)
        (folder / "hosts").write_text("[koi]\na\nb\nc\n")
        variables = {
            "ansible_connection": "local",
            "ansible_become": False,
            "ansible_python_interpreter": sys.executable,
            "ansible_remote_tmp": str(folder),
            "koi_conf": str(self.folder) + "/{{ inventory_hostname }}.conf",
            "koi_patch_wait": wait,
            "koi_update_tasks": str(folder / "update.yml"),
            "koi_reboot_tasks": str(folder / "reboot.yml"),
            "pipes": str(folder),
        }
        for name, node in self.nodes.items():
            shutil.copy(node.conf, self.folder / f"{name}.conf")
        environment = os.environ | {
            "PATH": f"{ROOT / 'bin'}:{os.environ['PATH']}",
            "HOME": str(folder),
            "ANSIBLE_PIPELINING": "true",
            "ANSIBLE_NOCOLOR": "true",
            "LC_ALL": "C.UTF-8",
        }
        # However the playbook ends, the loop below then reads "end".
        script = '"$@" >output 2>&1; code=$?; echo end >asked; exit $code'
        command = ["sh", "-c", script, "sh", "ansible-playbook", "-i", "hosts", PLAYBOOK]
        command += ["-e", json.dumps(variables)]
        steps = []
        with subprocess.Popen(
            command, cwd=folder, env=environment, stdin=subprocess.DEVNULL, start_new_session=True
        ) as playbook:
            try:
                while (step := (folder / "asked").read_text().strip()) != "end":
                    steps.append(step)
                    self.act(step, failing_in_the_update)
                    (folder / "done").write_text("")
            except BaseException:
                os.killpg(playbook.pid, signal.SIGKILL)
                raise
        return playbook.returncode, steps, (folder / "output").read_text()

    def act(self, step: str, failing: HttpNode | None) -> None:
        node = self.nodes[step.split()[1]]
        self.assertNotEqual(200, node.call("/groups/default/master")[0], f"a master at: {step}")
        self.assertEqual([node.name], self.drained(node))
        if step.startswith("reboot"):
            node.process.terminate()
            node.process.wait()
            node.start()
        elif failing:
            failing.kill()
            self.eventually(
                lambda: node.koi("simulate", "--kill", node.name, "--check").returncode == 4,
                "the failure is noticed",
            )

    def drained(self, asked: HttpNode) -> list[str]:
        nodes = json.loads(asked.koi("status", "-o", "json").stdout)["nodes"]
        return [node["name"] for node in nodes if node["drained"]]

    def test_all_nodes_are_rebooted_in_turn_and_the_master_last(self) -> None:
        self.settle()
        self.assertEqual(0, self.nodes["a"].koi("move", "default", "a").returncode)
        code, steps, output = self.play("2m")
        self.assertEqual(0, code, output)
        self.assertCountEqual(["update b", "update c"], steps[0:4:2])
        self.assertEqual([step.replace("update", "reboot") for step in steps[::2]], steps[1::2])
        self.assertEqual(["update a", "reboot a"], steps[4:])
        self.assertEqual([], self.drained(self.nodes["a"]))

    def test_no_node_is_rebooted_once_another_has_failed(self) -> None:
        self.settle()
        a = self.nodes["a"]
        self.assertEqual(0, a.koi("move", "default", "a").returncode)
        self.assertEqual(0, a.koi("status", "--wait", "2m").returncode)
        code, steps, output = self.play("8s", failing_in_the_update=self.nodes["c"])
        self.assertNotEqual(0, code, output)
        self.assertEqual(["update b"], steps)
        self.assertIn("b cannot be rebooted now", output)
        self.assertEqual(["b"], self.drained(a))
        self.assertEqual(0, a.koi("undrain", "b").returncode)


if __name__ == "__main__":
    unittest.main()
