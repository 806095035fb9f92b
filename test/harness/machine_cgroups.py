"""A cgroup for each machine of a site, in which koi can suspend a master and a test can pause the machine."""

import contextlib
import os
import signal
from collections.abc import Iterable
from pathlib import Path

from chaos.cgroups import mounted
from harness.cluster import await_that


class MachineCgroups:
    def __init__(self, folder: Path) -> None:
        self.folder = folder
        folder.mkdir()

    @staticmethod
    def create(name: str) -> "MachineCgroups | None":
        """None without cgroup v2."""
        root = mounted()
        return None if root is None else MachineCgroups(root / name)

    def add(self, machine: str, pid: int) -> None:
        (self.folder / machine).mkdir(exist_ok=True)
        (self.folder / machine / "cgroup.procs").write_text(str(pid))

    def freeze(self, machines: Iterable[str], frozen: bool) -> None:
        for machine in machines:
            (self.folder / machine / "cgroup.freeze").write_text(str(int(frozen)))

    def remove(self, machine: str = "") -> None:
        """Kills the processes of that machine, or of all, also the frozen ones, and removes their cgroups."""
        top = self.folder / machine

        def attempt() -> bool:
            for folder, _, _ in os.walk(top, topdown=False):
                with contextlib.suppress(OSError):  # a process is still ending
                    for pid in Path(folder, "cgroup.procs").read_text().split():
                        os.kill(int(pid), signal.SIGKILL)
                    os.rmdir(folder)
            return not top.exists()

        await_that(attempt, 60, f"{top} is removed", 0.02)
