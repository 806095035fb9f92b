"""The members of a private etcd cluster, run from the installed `etcd` program, in a folder of their own."""

import json
import os
import shutil
import signal
import socket
import subprocess
from collections.abc import Sequence
from dataclasses import dataclass, field
from pathlib import Path

from harness.cluster import Failure, await_that, free_ports

PATIENCE = 90


def missing_programs() -> str | None:
    """What has to be installed first; None if nothing."""
    packages = {"etcd": "etcd-server", "etcdctl": "etcd-client"}
    missing = [package for program, package in packages.items() if shutil.which(program) is None]
    return f"etcd is missing: install {' and '.join(missing)}" if missing else None


def clean_environment() -> dict[str, str]:
    """ETCD_* variables would override flags, and a proxy would get the members' traffic."""
    return {
        name: value
        for name, value in os.environ.items()
        if not name.startswith("ETCD") and not name.lower().endswith("_proxy")
    }


@dataclass
class Member:
    """One etcd process. `wrapper` is the command that enters its network namespace, if it has one."""

    name: str
    folder: Path
    client_url: str
    peer_url: str
    wrapper: list[str] = field(default_factory=list)
    process: subprocess.Popen[bytes] | None = None

    @property
    def data(self) -> Path:
        return self.folder / "data"

    @property
    def log(self) -> Path:
        return self.folder / "etcd.log"

    def running(self) -> bool:
        return self.process is not None and self.process.poll() is None

    def kill(self) -> None:
        if self.process is not None:
            self.process.kill()
            self.process.wait()

    def pause(self) -> None:
        """SIGSTOP: its connections stay open, and nothing is answered."""
        assert self.process is not None
        self.process.send_signal(signal.SIGSTOP)

    def resume(self) -> None:
        if self.process is not None:
            self.process.send_signal(signal.SIGCONT)


def on_loopback(folder: Path, count: int = 3, scheme: str = "http") -> list[Member]:
    ports = free_ports(socket.SOCK_STREAM, 2 * count)
    return [
        Member(
            f"etcd{n + 1}",
            folder / f"etcd{n + 1}",
            f"{scheme}://127.0.0.1:{ports[2 * n]}",
            f"http://127.0.0.1:{ports[2 * n + 1]}",
        )
        for n in range(count)
    ]


class EtcdCluster:
    """`flags` go to each member, `client_flags` to etcdctl, `environment` marks the members' processes."""

    def __init__(self, members: Sequence[Member], environment: dict[str, str]) -> None:
        self.members = list(members)
        self.environment = environment
        self.flags: list[str] = []
        self.client_flags: list[str] = []

    @property
    def endpoints(self) -> str:
        return ",".join(member.client_url for member in self.members)

    def identity(self, member: Member) -> list[str]:
        """The flags that etcd and `etcdctl snapshot restore` share."""
        return [
            f"--name={member.name}",
            f"--data-dir={member.data}",
            f"--initial-advertise-peer-urls={member.peer_url}",
            "--initial-cluster=" + ",".join(f"{each.name}={each.peer_url}" for each in self.members),
        ]

    def launch(self, member: Member) -> None:
        member.folder.mkdir(mode=0o700, parents=True, exist_ok=True)
        urls = [
            f"--listen-peer-urls={member.peer_url}",
            f"--listen-client-urls={member.client_url}",
            f"--advertise-client-urls={member.client_url}",
        ]
        with member.log.open("ab") as log:
            member.process = subprocess.Popen(
                [*member.wrapper, "etcd", *self.identity(member), *urls, *self.flags],
                stdin=subprocess.DEVNULL,
                stdout=log,
                stderr=log,
                env=clean_environment() | self.environment,
                start_new_session=True,
            )

    def start(self) -> None:
        """Starts or resumes every member, and returns once all have the same leader."""
        for member in self.members:
            if member.running():
                member.resume()
            else:
                self.launch(member)
        await_that(self.is_whole, PATIENCE, "etcd has a leader", 0.2)

    def is_whole(self) -> bool:
        for member in self.members:
            if not member.running():
                said = member.log.read_text(errors="replace").splitlines()[-5:]
                raise Failure("\n".join([f"{member.name} has ended:", *said]))
        views = [self.view(member) for member in self.members]
        leaders = {view[1] if view else 0 for view in views}
        return len(leaders) == 1 and 0 not in leaders

    def view(self, member: Member) -> tuple[int, int] | None:
        """The member's id and that of its leader, which is 0 without one; None if it does not answer."""
        done = self.run_ctl(member, "endpoint", "status", "--write-out=json", "--command-timeout=2s")
        if done.returncode != 0:
            return None
        status = json.loads(done.stdout)[0]["Status"]
        return status["header"]["member_id"], status.get("leader", 0)

    def leader(self) -> Member:
        def find() -> Member | None:
            views = ((member, self.view(member)) for member in self.members if member.running())
            return next((member for member, view in views if view and view[0] == view[1]), None)

        found: Member = await_that(find, PATIENCE, "etcd has a leader", 0.2)
        return found

    def run_ctl(self, member: Member, *words: str) -> subprocess.CompletedProcess[str]:
        command = [*member.wrapper, "etcdctl", f"--endpoints={member.client_url}", *self.client_flags, *words]
        environment = clean_environment() | {"ETCDCTL_API": "3"}
        return subprocess.run(
            command,
            stdin=subprocess.DEVNULL,
            capture_output=True,
            text=True,
            errors="replace",
            env=environment,
            check=False,
        )

    def ctl(self, *words: str) -> str:
        """Runs etcdctl against the leader, and returns its output."""
        done = self.run_ctl(self.leader(), "--command-timeout=30s", *words)
        if done.returncode != 0:
            raise Failure(f"etcdctl {' '.join(words)} ended with {done.returncode}: {done.stderr}")
        return done.stdout

    def kill(self) -> None:
        for member in self.members:
            member.kill()
