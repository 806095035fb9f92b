"""The cluster of bench/scale: three real electors, and runners that are real daemons or light ones."""

import contextlib
import os
import re
import secrets
import select
import shutil
import subprocess
import tempfile
import time
from dataclasses import dataclass
from pathlib import Path

from bench.scale_masters import Masters
from bench.stamped import NAMES, STORE, write_service
from harness.cluster import ROOT, Cluster, Failure, Node, ScriptsLog

RUNNERS_PER_GROUP = 5
FLEET_SECONDS = 300
FIRST_LIGHT_PORT = 10_000  # below the ports that the kernel hands out, which real daemons get

# Above real daemons where that is allowed. The light runners have one thread, so they leave the other
# processors to the electors. Below them, all would miss their leases whenever two daemons are busy.
REAL_TIME = ("chrt", "--rr", "3")
# With a daemon's compiler: the optimising one needs more processor time than the electors leave it.
FLEET_OPTIONS = "-Xmn128m -XX:MaxTenuringThreshold=1 -XX:TieredStopAtLevel=1"
# A fleet with profile relaxed fits one core only with the optimising compiler. Its leases outlast the
# compiling, and it runs below the electors, which two busy threads would otherwise stop.
LARGE_REAL_TIME = ("chrt", "--rr", "1")
LARGE_OPTIONS = "-Xmn512m -XX:MaxTenuringThreshold=1 -XX:MaxInlineLevel=6 -XX:InlineSmallCode=800"

NODE = """\
node {{ name {name}
  port {port}
  runner {runner}
  elector {elector}
  state_dir "{folder}/state"
  run_dir "{folder}/run" }}
"""
COMMON = """\
cluster {{ {rule}
  password "{password}"
  transport "{transport}" }}
service {{ folder "{folder}/services"
  workingdir "{folder}/services" }}
time {{ profile {profile} }}
"""


@dataclass(frozen=True)
class Profile:
    """In seconds: the renewal interval, the start of a demotion, and the leader's wait."""

    name: str
    renew: float
    soft: float
    wait: float


NORMAL, RELAXED = Profile("normal", 0.15, 0.8, 2.046), Profile("relaxed", 0.5, 6, 23.47)


def lower_compilers(pid: int) -> None:
    """A failover makes the optimising compiler work. At real-time priority it takes the runners' core."""
    for thread in Path(f"/proc/{pid}/task").iterdir():
        with contextlib.suppress(FileNotFoundError, ProcessLookupError):  # it has ended
            if "C2 Compiler" in (thread / "comm").read_text():
                os.sched_setscheduler(int(thread.name), os.SCHED_OTHER, os.sched_param(0))


def if_allowed(priority: tuple[str, ...]) -> tuple[str, ...]:
    """The prefix of a command, or none without the right to that priority."""
    done = subprocess.run([*priority, "true"], stderr=subprocess.DEVNULL, check=False)
    return priority if done.returncode == 0 else ()


class Site:
    """Each runner belongs to one group. All nodes list the electors' addresses only."""

    def __init__(self, runners: int, light: bool, profile: Profile) -> None:
        self.light, self.profile = light, profile
        self.runners = [f"runner-{number:04}" for number in range(runners)]
        count = max(1, runners // RUNNERS_PER_GROUP)
        self.groups = [f"group-{number:03}" for number in range(count)]
        self.group_of = {name: self.groups[number % count] for number, name in enumerate(self.runners)}
        with tempfile.TemporaryDirectory() as empty:
            self.cluster = Cluster(NAMES + ([] if light else self.runners), empty)
        self.folder: Path = self.cluster.folder
        self.nodes: dict[str, Node] = self.cluster.nodes
        self.electors = [self.nodes[name] for name in NAMES]
        self.port_of = {
            name: FIRST_LIGHT_PORT + number if light else self.nodes[name].port
            for number, name in enumerate(self.runners)
        }
        self.fleet: subprocess.Popen[str] | None = None
        self.masters = Masters(self.group_of)
        self.log = ScriptsLog(self.cluster.scripts_log)

    def __enter__(self) -> "Site":
        return self

    def __exit__(self, *_: object) -> None:
        if self.fleet is not None:
            self.fleet.kill()
            self.fleet.communicate()
        self.cluster.remove()

    def section(self, group: str) -> str:
        runners = ", ".join(name for name in self.runners if self.group_of[name] == group)
        return f'group {group} {{ runners "{runners}"\n  folder "{self.folder}/groups/{group}" }}\n'

    def configure(self) -> None:
        """The electors' files have every group, a runner's file has its own."""
        transport = ", ".join(f"127.0.0.1:{node.port}" for node in self.electors)
        common = COMMON.format(
            rule=STORE,
            password=secrets.token_hex(16),
            transport=transport,
            folder=self.folder,
            profile=self.profile.name,
        )
        sections = {group: self.section(group) for group in self.groups}
        for node in self.nodes.values():
            elects = node in self.electors
            own = NODE.format(
                name=node.name,
                port=node.port,
                runner=str(not elects).lower(),
                elector=str(elects).lower(),
                folder=node.folder,
            )
            groups = "".join(sections.values()) if elects else sections[self.group_of[node.name]]
            node.conf.write_text(own + common + groups)
        if self.light:
            self.write_manifest(common, sections)
        else:
            self.write_services()

    def write_services(self) -> None:
        """Without a status script, so that no script runs while the cluster is idle."""
        write_service(self.folder)
        for group in self.groups:
            service = self.folder / "groups" / group / f"1-{group}"
            service.mkdir(parents=True)
            for action in ("start", "stop", "promote", "demote"):
                (service / action).symlink_to(self.folder / "1-bench/stamp")

    def write_manifest(self, common: str, sections: dict[str, str]) -> None:
        for group, section in sections.items():
            own = "node { runner true\n  elector false }\n"
            (self.folder / f"{group}.conf").write_text(own + common + section)
        lines = [
            f"{name} 127.1.{number // 250}.{number % 250 + 1} {self.port_of[name]} "
            f"{self.folder}/{self.group_of[name]}.conf\n"
            for number, name in enumerate(self.runners)
        ]
        (self.folder / "fleet").write_text("".join(lines))

    def start_runners(self) -> None:
        """Real ones all at once, light ones as fast as their thread keeps up."""
        if not self.light:
            for name in self.runners:
                self.nodes[name].start()
            return
        # The simulation's command line, with another main class and a heap that needs no full collection.
        launch = (
            (ROOT / "build/launch/sim").read_text().replace("dev.koi.sim.Main", "dev.koi.sim.fleet.Fleet")
        )
        large = self.profile is RELAXED
        priority, options = (LARGE_REAL_TIME, LARGE_OPTIONS) if large else (REAL_TIME, FLEET_OPTIONS)
        heap = (768 if large else 256) + 2 * len(self.runners)
        launch = re.sub(r"-Xmx\S+", f"-Xms{heap}m -Xmx{heap}m {options}", launch)
        launch = re.sub(r"-XX:AOTCache=\S+", "", launch)
        with open(self.folder / "fleet.log", "ab") as log:
            self.fleet = subprocess.Popen(
                [
                    *if_allowed(priority),
                    "sh",
                    "-c",
                    launch,
                    "fleet",
                    self.folder / "fleet",
                    self.cluster.scripts_log,
                ],
                stdin=subprocess.PIPE,
                stdout=subprocess.PIPE,
                stderr=log,
                text=True,
                env=dict(os.environ, **self.cluster.environment, root=str(ROOT)),
                start_new_session=True,
            )
        self.ask_fleet(None)
        lower_compilers(self.fleet.pid)

    def ask_fleet(self, command: str | None) -> str:
        assert self.fleet is not None and self.fleet.stdin is not None and self.fleet.stdout is not None
        if command is not None and self.fleet.poll() is None:
            print(command, file=self.fleet.stdin, flush=True)
        if not select.select([self.fleet.stdout], [], [], FLEET_SECONDS)[0]:
            raise Failure(f"the light runners have not answered for {FLEET_SECONDS} s")
        answer: str = self.fleet.stdout.readline()
        if not answer:
            raise Failure("the light runners have ended")
        return answer

    def kill(self, names: list[str]) -> float:
        """Cuts the power of these runners; returns when the first one stopped."""
        zero = time.time()
        if self.light:
            zero = int(self.ask_fleet(" ".join(["kill", *names]))) / 1000
        for name in names:
            if not self.light:
                self.nodes[name].kill()
            self.masters.killed(name, time.time())
        return zero

    def records(self) -> Masters:
        """What the runners' scripts have written so far."""
        for node in self.electors:
            if node.process is not None and node.ended() and node.process.returncode != -9:
                raise Failure(f"elector {node.name} ended with {node.process.returncode}")
        if self.fleet is not None and self.fleet.poll() is not None:
            raise Failure("the light runners have ended")
        for when, node, _, word, _ in self.log.new():
            self.masters.script(when, node, word)
        return self.masters

    def leader(self) -> Node | None:
        """The elector that says that it leads."""
        for node in self.electors:
            answer = None if node.ended() else node.ask("status", timeout=10, group=self.groups[0])
            if answer and (answer.get("status") or {}).get("leader") == node.name:
                return node
        return None

    def complaints(self) -> str:
        lines = [line for node in self.electors for line in (f"--- {node.name}", *node.tail())]
        if self.fleet is not None:
            lines += ["--- light runners", *(self.folder / "fleet.log").read_text().splitlines()[-25:]]
        return "\n".join(lines)

    def copy_logs(self, target: Path) -> None:
        target.mkdir(parents=True, exist_ok=True)
        logs = {f"{node.name}.log": node.log for node in self.nodes.values()}
        for name, log in (logs | {log.name: log for log in self.folder.glob("*.log")}).items():
            if log.exists():
                shutil.copy(log, target / name)
