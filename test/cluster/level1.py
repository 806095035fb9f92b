"""Loads the fixtures of test/fixtures/level1 onto test machines, and performs their recorded requests."""

import gzip
import json
import shutil
import socket
import subprocess
import threading

from harness.case import PATIENCE
from harness.machines import ROOT
from harness.versions import VersionedMachine, add_machines
from store_case import StoreCase

FIXTURES = ROOT / "test/fixtures/level1"

# Runs in the machine's mount namespace, where /etc is an overlay and /run a tmpfs.
NEUTRAL_HOST = """
set -eu
rm -f /etc/machine-id
echo "$1" >/etc/machine-id
[ ! -d /sys/class/dmi ] || mount -t tmpfs none /sys/class/dmi
mkdir /run/installed
mount --bind "$2" /run/installed
cd /etc/koi # koi init writes to the working directory
shift 2
exec "$@"
"""


def read_lines(path):
    return [json.loads(line) for line in path.read_text(encoding="utf-8").split("\n") if line]


class FixtureMachine(VersionedMachine):
    """Has the same machine id and installation path on every host."""

    def __init__(self, site, name):
        super().__init__(site, name)
        self.more_files = ["-f", "/etc/koi/koi.conf", "-f", "/etc/koi/extra.conf"]

    def executable(self, root, program):
        return ["sh", "-c", NEUTRAL_HOST, "sh", self.name * 32, root, f"/run/installed/bin/{program}"]


class FixtureCase(StoreCase):
    names = ()
    fixtures = FIXTURES

    @classmethod
    def build(cls):
        add_machines(cls.site, FixtureMachine)

    def install(self, backend):
        for machine in self.site.machines.values():
            for file in [self.fixtures / "extra.conf", *(self.fixtures / f"{backend}-etc").iterdir()]:
                target = machine.folder / "etc" / file.name
                shutil.copyfile(file, target)
                target.chmod(0o600)

    def restore(self, scenario):
        """As after a reboot: the run folders stay empty, since their process ids mean nothing here."""
        self.install(scenario.partition("-")[0])
        self.restore_state(self.fixtures / scenario)

    def restore_state(self, folder):
        for machine in self.site.machines.values():
            source = folder / machine.name / "state"
            for file in filter(lambda path: path.is_file(), source.rglob("*")):
                target = machine.folder / "state" / str(file.relative_to(source)).removesuffix(".gz")
                target.parent.mkdir(mode=0o700, exist_ok=True)
                content = file.read_bytes()
                target.write_bytes(gzip.decompress(content) if file.suffix == ".gz" else content)

    def order(self, command, **fields):
        answer = self.site["a"].ask(command, PATIENCE + 1, timeoutMillis=int(PATIENCE * 1000), **fields)
        self.assertEqual(0, answer and answer["code"], f"{command}: {answer}")
        return answer

    def items(self, machine, stale=False):
        """All keys with value and revision; None while the store does not answer."""
        answer = self.ask(machine, "kv export", stale=stale)
        return answer["kv"]["items"] if answer and answer["code"] == 0 else None

    def await_maintenance(self):
        """Starts all daemons, and returns the status of a once all are in maintenance under one leader."""

        def status():
            views = [machine.status() for machine in self.site.machines.values()]
            ready = all(view and view["maintenance"] and len(view["nodes"]) == 3 for view in views)
            leaders = {view["leader"] for view in views} if ready else {None}
            return views[0] if len(leaders) == 1 and None not in leaders else None

        self.site.start()
        return self.eventually(status, "all nodes are in maintenance")

    def resume(self):
        """Takes back the orders of a `stopped` fixture. Returns the new master's name."""
        self.order("maintenance", on=False)
        self.order("start", node="c")
        self.order("elect")
        return self.settle_cluster()

    def settle_cluster(self):
        self.site.start()
        return self.eventually(self.site.settled, "all machines are well", 4 * PATIENCE)

    def perform(self, step):
        """One step of answers.jsonl, on machine a. Returns its exit code and JSON values, or None."""
        if "cli" in step:
            return self.run_cli(step)
        if "socket" in step:
            with socket.socket(socket.AF_UNIX) as link, link.makefile("rb") as reader:
                link.settimeout(2 * PATIENCE)
                link.connect(str(self.site["a"].folder / "run/koi.sock"))
                link.sendall(json.dumps(step["socket"]).encode() + b"\n")
                answer = json.loads(reader.readline())
            return {"code": answer["code"], "output": [answer]}
        if step["setup"] == "settle":
            self.settle()
        elif step["setup"] in ("break c", "repair c"):
            self.site["c"].order("start", "fails" if step["setup"] == "break c" else None)
        elif step["setup"] == "await failure":
            self.eventually(lambda: "c" in self.failed_nodes(), "a failure of c is listed")
        elif step["setup"] == "kill c":
            self.site["c"].kill()
            self.eventually(lambda: self.site["a"].status()["electors"]["heard"] == 2, "c is missed")
            self.eventually(lambda: self.site["a"].status()["verdict"] == "DEGRADED", "the verdict says so")
        else:
            raise ValueError(f"unknown step: {step}")
        return None

    def failed_nodes(self):
        return {entry["node"] for entry in self.order("failures")["failures"]["failures"]}

    def run_cli(self, step):
        machine = self.site["a"]
        with subprocess.Popen(
            machine.command("koi", *step["cli"]),
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            stderr=subprocess.DEVNULL,
            env={**machine.environment(), "LC_ALL": "C.UTF-8"},
            cwd="/",
            encoding="utf-8",
        ) as process:
            deadline = threading.Timer(2 * PATIENCE, process.kill)
            deadline.start()
            try:
                if step.get("follows"):  # runs until interrupted: only the first line counts
                    text, code = process.stdout.readline(), None
                else:
                    text, code = process.communicate(step.get("stdin", ""))[0], process.returncode
            finally:
                deadline.cancel()
                process.kill()
        lines = [line for line in text.split("\n") if line]
        return {"code": code, "output": [json.loads(line) if line[0] == "{" else line for line in lines]}
