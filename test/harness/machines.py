"""Machines with real daemons: each a host name, a network, /etc/koi, /var/lib/koi and /run/koi of its own."""

import atexit
import contextlib
import json
import os
import re
import shlex
import shutil
import subprocess
import tempfile
import time
from pathlib import Path

from harness import cluster as demo
from harness import native
from harness.machine_cgroups import MachineCgroups
from harness.network import Network
from harness.scripts_log import ScriptsLog
from harness.tiers import SLOW_TIER

HERE = Path(__file__).resolve().parent
ROOT = HERE.parents[1]

PASSWORD = "correct horse battery"

KOINODE = ROOT / "bin/koinode"

# Without Live: a node whose services are still starting is Live, though the verdict is OK.
AT_REST = {"Master", "Slave", "Elector"}

LATE_GUARDS = re.compile(r"guards.* late\b")

# For a test that makes the services of the group fail again and again.
KEEPS_FAILING = ("default has failed ",)

TWO_ELECTORS = ("Both voters are needed", "Both electors are needed")


def only_late(view):
    """Whether the guards' lateness explains the verdict, as in earlier releases after one stall."""
    causes = [problem["text"] for problem in view["problems"]]
    late = any(LATE_GUARDS.search(cause) for cause in causes)
    return view["verdict"] == "DEGRADED" and late and all("guard" in cause for cause in causes)


def but_for_a_witness(view):
    """The view of a cluster of two electors as if it had a third; they are DEGRADED however well they are."""
    return but_for(view, TWO_ELECTORS)


def but_for(view, beginnings):
    """The view without the problems that begin with one of these texts."""
    others = [problem for problem in view["problems"] if not problem["text"].startswith(beginnings)]
    explained = len(others) < len(view["problems"]) and all(problem.get("notice") for problem in others)
    alone = view["verdict"] == "DEGRADED" and explained
    return {**view, "problems": others, "verdict": "OK" if alone else view["verdict"]}


class Machine(demo.Node):
    """One machine of a site; its daemon runs or not."""

    def __init__(self, site, name):
        super().__init__(site, name, port=None)
        for part in ("etc/services", "run", "state", "scratch"):
            (self.folder / part).mkdir(parents=True, mode=0o700)
        self.conf = self.folder / "etc/koi.conf"
        self.more_files = []

    def configure(self, text):
        self.conf.write_text(text, encoding="ascii")

    def service(self, name, script=None):
        """A service of these tests, or one with only this status script."""
        folder = self.folder / "etc/services" / name
        if script is None:
            shutil.copytree(ROOT / "test/fixtures/services" / name, folder, symlinks=True)
        else:
            folder.mkdir()
            (folder / "status").write_text(script, encoding="ascii")
            (folder / "status").chmod(0o755)

    def node_specific(self, *lines):
        """Says that these services, or files or keys of one, are meant to differ from the other nodes'."""
        (self.folder / "etc/services/.node-specific").write_text("\n".join(lines), encoding="ascii")

    def order(self, action, does):
        """What the witness's script does from now on: "takes 0.5", "fails", "hangs", or None."""
        file = self.folder / f"{action}.does"
        if does is None:
            file.unlink(missing_ok=True)
        else:
            file.write_text(does, encoding="ascii")

    def command(self, program, *words):
        path = self.cluster.koinode if program == "koinode" else self.cluster.root / "bin" / program
        return ["ip", "netns", "exec", self.cluster.network.machine(self.name), "unshare", "-m", "-u",
                HERE / "inside", self.name, self.folder, path, *words]

    def environment(self):
        return dict(os.environ, **self.cluster.environment, KOI_DEMO_NODE=self.name)

    def timers(self, name: str) -> list[Path]:
        """The timers of this name that the checks of the running daemon's services have."""
        return list(Path(f"/proc/{self.process.pid}/root/run/koi.timers").glob(f"*/{name}"))

    def remove_timers(self, name: str) -> None:
        for file in self.timers(name):
            file.unlink(missing_ok=True)

    def start(self):
        # The namespaces of a test do not hold back reboot(2).
        reboots = "last_resort" in self.conf.read_text(encoding="utf-8")
        assert self.cluster.harmless or not reboots, "it would reboot this machine"
        with open(self.log, "ab") as log:
            self.process = subprocess.Popen(
                self.command("koinode", "-C", *self.more_files), stdin=subprocess.DEVNULL, stdout=log,
                stderr=log, env=self.environment(), cwd="/", start_new_session=True)

    def run(self, program, *words, seconds=120):
        """A program on this machine, as a person there would type it."""
        return subprocess.run(self.command(program, *words), text=True, stdout=subprocess.PIPE,
                              stderr=subprocess.STDOUT, env=self.environment(), cwd="/", check=False,
                              timeout=seconds)

    def koi(self, *words):
        return self.run("koi", *words)

    def ask(self, command, timeout=1.0 if SLOW_TIER else 15.0, **words):
        return super().ask(command, timeout, **words)

    def kill(self):
        """As a power cut does: the daemon and all that runs for it."""
        super().kill()
        if self.cluster.cgroups:
            self.cluster.cgroups.remove(self.name)
        self.cluster.log.killed(self.name)

    def helpers(self, role):
        """The pids of its koi-guard processes of one role: "guard", "launcher" or "vip probe"."""
        found = []
        words = role.encode().split()
        for pid in demo.marked(self.cluster.folder, self.name):
            with contextlib.suppress(FileNotFoundError, ProcessLookupError):  # a script, which has ended
                if Path(f"/proc/{pid}/cmdline").read_bytes().split(b"\0")[1 : 1 + len(words)] == words:
                    found.append(pid)
        return found

    def exit_code(self, seconds=60):
        """How the daemon ended; waits until it has."""
        return self.process.wait(seconds)

    def said(self, since=0):
        """The daemon's log, from a place that len(said()) gave."""
        return self.log.read_text(errors="replace")[since:] if self.log.exists() else ""


class Site:
    """Machines, their network, and the log that their scripts write. Removed at exit whatever happens."""

    known_problems = ()  # how those begin that the arrangement has however well its machines are
    other_groups: tuple[str, ...] = ()  # whose masters `settled` leaves out
    cgroups: MachineCgroups | None = None

    def __init__(self, names, network=None):
        self.folder = Path(tempfile.mkdtemp(prefix="koi-cluster-", dir="/tmp"))  # short: sockets lie below
        self.environment = {"KOI_DEMO": str(self.folder)}
        self.network, self.koinode, self.harmless = None, KOINODE, False
        self.root = ROOT
        atexit.register(self.remove)
        self.network = network or Network()
        self.log = ScriptsLog(self.folder / "scripts.log")
        self.machines = {name: Machine(self, name) for name in names}

    def __getitem__(self, name):
        return self.machines[name]

    def use_checkout(self, root):
        """All machines run the programs of another built checkout."""
        self.root, self.koinode = root, root / "bin/koinode"

    def use_cgroups(self):
        """The machines have cgroup v2, if this one has."""
        self.cgroups = MachineCgroups.create(self.folder.name)
        if self.cgroups:
            self.environment["KOI_TEST_CGROUP"] = self.folder.name

    def use_tested_guards(self):
        """Daemons begin the guards of the tests' build: it reboots nothing, and any file is a device."""
        binary = native.compiled(sanitized=False)
        assert b"/rebooted" in binary.read_bytes()
        self.use_guard(binary)
        self.harmless = True

    def use_guard(self, binary):
        """Daemons look for koi-guard there."""
        place = self.folder / "installed"
        (place / "bin").mkdir(parents=True)
        (place / "build/launch").mkdir(parents=True)
        launch = (ROOT / "build/launch/koinode").read_text(encoding="utf-8")
        changed, count = re.subn(r"-Dkoi\.guard=\S+", lambda _: shlex.quote(f"-Dkoi.guard={binary}"), launch)
        assert count == 1
        root = shlex.quote(str(ROOT))
        (place / "build/launch/koinode").write_text(f"root={root}\n{changed}", encoding="utf-8")
        self.koinode = shutil.copy(KOINODE, place / "bin")

    def running(self):
        return [machine for machine in self.machines.values() if not machine.ended()]

    def start(self):
        for machine in self.machines.values():
            if machine.ended():
                machine.start()

    def others(self, *names):
        return [machine for name, machine in self.machines.items() if name not in names]

    def settled(self, among=None, late=not SLOW_TIER, pair=False):
        """The master's name once all of these are at rest and agree that all is well and who leads.

        None until then. late: guards may have been late everywhere, which is told for one to two minutes.
        pair: they are two electors.
        """
        machines = among or self.running()
        views = [machine.status() for machine in machines]
        known = self.known_problems + (TWO_ELECTORS if pair else ())
        views = [but_for(view, known) if view else view for view in views]
        if None in views or not all(view["verdict"] == "OK" or (late and only_late(view)) for view in views):
            return None
        leaders = {view["leader"] for view in views}
        masters = {group["master"] for view in views for group in view["groups"]
                   if group["name"] not in self.other_groups}
        rests = all({node["name"] for node in view["nodes"] if node["state"] in AT_REST}
                    >= {machine.name for machine in machines} for view in views)
        return masters.pop() if rests and len(leaders) == len(masters) == 1 else None

    def settled_but(self, name):
        """The master once the others agree on it and on a leader, neither the one left out; else None."""
        views = [machine.status() for machine in self.others(name)]
        if None in views:
            return None
        masters = {group["master"] for view in views for group in view["groups"]
                   if group["phase"] == "Promoted"}
        leaders = {view["leader"] for view in views}
        agreed = len(masters) == len(leaders) == 1 and name not in masters | leaders
        return masters.pop() if agreed else None

    def stalls(self, since):
        """Seconds that daemons say they stood still, by places in their logs as marks() gives them."""
        return sum(int(millis) / 1000 for machine in self.machines.values() for millis in re.findall(
            r"this daemon (?:was paused|stood still) for (\d+) ms", machine.said(since.get(machine.name, 0))))

    def marks(self):
        return {machine.name: len(machine.said()) for machine in self.machines.values()}

    def complaints(self):
        text = [f"--- scripts.log\n{self.log.path.read_text()}"]
        for machine in self.machines.values():
            status = machine.status()
            brief = status and {key: status[key] for key in ("verdict", "leader", "problems", "groups")}
            text.append(f"--- {machine.name}: {json.dumps(brief)}\n" + "\n".join(machine.tail(40)))
        return "\n".join(text)

    def remove(self):
        """Ends what runs here, by pid, and removes namespaces and folder."""
        atexit.unregister(self.remove)
        demo.kill_marked(self.folder)
        for machine in getattr(self, "machines", {}).values():
            if machine.process is not None:
                machine.process.wait()
        if self.cgroups:
            self.cgroups.remove()
        if self.network is not None:
            self.network.remove()
        demo.remove_trees(self.folder)
        shutil.rmtree(self.folder)


def now():
    """The scripts' clock."""
    return time.monotonic()
