"""What the tests of the cluster definition share: three machines without services, and `koi apply`."""

import json
import subprocess
from pathlib import Path

from template_case import TemplateCase

from harness.case import LONG_LEASE
from harness.machines import ROOT

WITNESS = f'service witness {{\n  priority 1\n  from "{ROOT}/test/fixtures/services/1-witness"\n  KEYS\n}}\n'


def witness(keys=""):
    """The service that writes its actions to the scripts' log."""
    return WITNESS.replace("KEYS", keys)


class DefinitionCase(TemplateCase):
    rest = LONG_LEASE

    def file(self, text, name="cluster.conf"):
        path = self.site.folder / name
        path.write_text(text, encoding="utf-8")
        return str(path)

    def change(self, *words, code=0, on=None):
        """The JSON of a command that rolls something out."""
        machine = on or self.site.running()[0]
        done = machine.run("koi", *words, "--settle", "200ms", "-o", "json", seconds=300)
        self.assertEqual(code, done.returncode, done.stdout)
        return json.loads(done.stdout.splitlines()[-1])

    def apply(self, text, *words, code=0, on=None):
        return self.change("apply", self.file(text), *words, code=code, on=on)

    def begin_with(self, text):
        """All machines run this definition and are well. Returns the master's name."""
        self.site.network.heal()
        self.site.start()
        self.eventually(lambda: self.history() and not self.is_rolling(), "no roll-out runs")
        self.apply(text, "--yes")
        return self.settle()

    def in_background(self, machine, *words, program="koi"):
        process = subprocess.Popen(
            machine.command(program, *words),
            text=True,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            env=machine.environment(),
            cwd="/",
        )
        self.addCleanup(lambda: (process.kill(), process.communicate()))
        return process

    def history(self):
        """The view of `koi config history`; None without a leader."""
        for machine in self.site.running():
            view = (machine.ask("config history", timeout=5) or {}).get("definition")
            if view:
                return view
        return None

    def rollout(self):
        return (self.history() or {}).get("rollout") or {}

    def is_rolling(self):
        return self.rollout().get("state") in ("running", "taking-back")

    def add_again(self, *words):
        """A replicated service that was removed gets its master only by consent, as the manual says."""
        machine = self.site.running()[0]
        waiting = self.in_background(machine, *words, "--yes", "--settle", "200ms")
        self.assertTrue(any("koi promote NODE --accept-data-loss" in line for line in waiting.stdout))

        def is_ready():
            view = machine.status()
            answers = json.dumps(view["problems"]).count("is at position")
            return not view["groups"][0]["manual"] and answers >= 3

        self.eventually(is_ready, "all nodes have answered", 120)
        self.assertIn("is outdated", json.dumps(machine.status()["problems"]))
        self.obeyed(machine, "elect", "--accept-data-loss")
        self.eventually(lambda: self.rollout().get("state") == "done", "the roll-out is done", 120)

    def hand_back(self, service):
        """Also deletes the reports, so that the service may return."""
        self.site.execute("a", "koi", "service", "hand-back", service, "--yes")
        for name in self.site.data_nodes:
            (self.etc_of_daemon(name) / f"koi-handed-back/default/{service}.report").unlink()

    def etc_of_daemon(self, name):
        """Each process of a machine has its own overlay of /etc."""
        return Path(f"/proc/{self.site[name].process.pid}/root/etc")

    def actions(self, since, *wanted):
        """What the witness began since then, as "node action"."""
        lines = self.site.log.lines(since)
        return [
            f"{line.node} {line.action}"
            for line in lines
            if line.word == "begin" and (not wanted or line.action in wanted)
        ]

    def installed(self, name, path):
        """The text of a file below a machine's /etc/koi; None if it is missing."""
        file = self.site[name].folder / "etc" / path
        return file.read_text(encoding="utf-8") if file.exists() else None

    def assert_everywhere(self, path, text):
        for machine in self.site.running():
            self.assertIn(text, self.installed(machine.name, path) or "", f"{path} on {machine.name}")
