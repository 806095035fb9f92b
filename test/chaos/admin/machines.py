"""Three Debian machines and a client on one LAN, in namespaces. All but large data is in memory."""

import contextlib
import ctypes
import os
import shutil
import tempfile
from collections.abc import Iterator
from pathlib import Path

from harness.container import Container
from harness.debian import run
from harness.network import Network

NAMES = "abc"
LAN = "lan"
VIP = "192.0.2.10"
CLIENT = "192.0.2.100"
UNUSED_ADDRESS = "192.0.2.77"
DATA_DISK_SIZE = "4g"
CLONE_NEWNS = 0x20000


class CommandFailed(Exception):
    """A command on a machine ended with an error."""


class Machine:
    def __init__(self, name: str, root: Path, folder: Path, network: Network, disk: Path | None) -> None:
        self.name, self.network = name, network
        self.address = f"192.0.2.{NAMES.index(name) + 1}"
        self.container = Container(name, root, folder, network.machine(name))
        self.data_disk = folder / "data"
        self.data_disk.mkdir()
        if disk is None:
            run("mount", "-t", "tmpfs", "-o", f"size={DATA_DISK_SIZE},mode=755", "none", self.data_disk)
        else:
            (disk / name).mkdir()
            run("mount", "--bind", disk / name, self.data_disk)
        self.boots = 0
        self._connected = False

    def __str__(self) -> str:
        return self.name

    @property
    def is_on(self) -> bool:
        return self.container.init is not None

    def path(self, inside: str) -> Path:
        return Path(self.container.path(inside))

    def attempt(self, line: str) -> tuple[bool, str]:
        """Whether root's command succeeded, and its output."""
        # A session of its own, like a login: the kernel shares the processors out by sessions first.
        done = self.container.attempt(line, start_new_session=True)
        return done.returncode == 0, done.stdout

    def run(self, line: str) -> str:
        succeeded, output = self.attempt(line)
        if not succeeded:
            raise CommandFailed(f"`{line}` failed on {self}: {output.strip()}")
        return output

    def processes(self, program: str) -> list[str]:
        """The ids on this machine of that program's processes, oldest first."""
        lines = self.run("ps -e -o pid=,stat=,comm= --sort=start_time").splitlines()
        fields = (line.split(maxsplit=2) for line in lines)
        return [pid for pid, state, name in fields if name == program and not state.startswith("Z")]

    def host_pids(self) -> list[int]:
        """The ids on the host of all its processes."""
        pids: list[int] = []
        for folder, _, _ in os.walk(self.container.cgroup):
            with contextlib.suppress(OSError):  # the cgroup was just removed
                pids += map(int, Path(folder, "cgroup.procs").read_text().split())
        return pids

    def signal(self, name: str, pids: list[str]) -> None:
        """A process may have ended since it was listed."""
        self.attempt(f"kill -{name} {' '.join(pids)}")

    def power_on(self) -> None:
        self.network.connect(self.name, LAN, f"{self.address}/24")
        self._connected = True
        self.boots += 1
        self.container.boot()

    def disconnect(self) -> None:
        """Removes the network interface, and with it a virtual IP."""
        if self._connected:
            self._connected = False
            self.network.disconnect(self.name, LAN)

    def power_off(self) -> None:
        self.disconnect()  # first, because a machine without power closes no connection
        self.container.cut_power()

    @contextlib.contextmanager
    def full_disk(self) -> Iterator[None]:
        """The disk shrinks first, so that filling it takes little memory."""
        usage = os.statvfs(self.data_disk)
        used = (usage.f_blocks - usage.f_bfree) * usage.f_frsize
        run("mount", "-o", f"remount,size={used + 16 * 2**20}", self.data_disk)
        filler = self.data_disk / "filler"
        with open(filler, "wb", buffering=0) as file:
            while os.statvfs(self.data_disk).f_bavail > 0:
                with contextlib.suppress(OSError):  # the database took the last block
                    file.write(bytes(2**20))
        yield
        filler.unlink()
        run("mount", "-o", f"remount,size={DATA_DISK_SIZE}", self.data_disk)


class Site:
    """The machines, which are off at first. `cleanup` removes everything."""

    def __init__(self, root: Path, cleanup: contextlib.ExitStack, data_on_disk: bool = False) -> None:
        disk = None
        if data_on_disk:
            disk = Path(tempfile.mkdtemp(prefix="koi-admin-data-", dir=os.environ.get("TMPDIR", "/var/tmp")))
            cleanup.callback(shutil.rmtree, disk)
        self.folder = Path(tempfile.mkdtemp(prefix="koi-admin-"))
        cleanup.callback(self.folder.rmdir)
        enter_private_mounts()
        run("mount", "-t", "tmpfs", "-o", "mode=755", "none", self.folder)
        cleanup.callback(run, "umount", "--lazy", self.folder)
        self.network = Network()
        cleanup.callback(self.network.remove)
        self.network.connect("client", LAN, f"{CLIENT}/24")
        self.client_namespace: str = self.network.machine("client")
        self.machines = [Machine(name, root, self.folder / name, self.network, disk) for name in NAMES]
        for machine in self.machines:
            cleanup.callback(machine.container.cut_power)

    def __getitem__(self, name: str) -> Machine:
        return self.machines[NAMES.index(name)]

    def others(self, machine: Machine) -> list[Machine]:
        return [other for other in self.machines if other is not machine]


def enter_private_mounts() -> None:
    """Mounts and network namespaces then end with this process. It must have no other thread yet."""
    if ctypes.CDLL(None, use_errno=True).unshare(CLONE_NEWNS) != 0:
        raise OSError(ctypes.get_errno(), "cannot create a mount namespace")
    run("mount", "--make-rslave", "/")
    Path("/run/netns").mkdir(exist_ok=True)
    run("mount", "-t", "tmpfs", "none", "/run/netns")
