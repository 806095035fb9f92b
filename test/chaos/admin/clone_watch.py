"""Reads the nodes' files whenever one is about to be rewound or cloned, and has each clone judged."""

import contextlib
import re
import struct
import threading
import traceback
from collections import Counter, defaultdict
from collections.abc import Callable
from pathlib import Path

from .clones import CLONE, REWIND, Checkpoint, Copy, Wal, judge
from .machines import Machine, Site

REQUEST = "copy-begins"
# Takes the place of both programs, and waits until the files are read. The real one keeps its name.
WRAPPER = f"""#!/bin/sh
case $* in *host=*)
  request=/var/lib/postgresql/{REQUEST}
  echo "${{0##*/}} $*" >"$request.new" && mv "$request.new" "$request"
  while [ -e "$request" ]; do sleep 0.05; done
esac
exec "${{0%/bin/*}}/real/${{0##*/}}" "$@"
"""
# The beginnings of ControlFileData and XLogLongPageHeaderData, which are the same in versions 15 to 18.
CONTROL = struct.Struct("=Q24xQQI")
PAGE_HEADER = struct.Struct("=8xQ8xQI")


def read_control(data: Path) -> tuple[int, Checkpoint] | None:
    """The system identifier, and the last checkpoint or restart point."""
    try:
        system, position, redo, timeline = CONTROL.unpack_from((data / "global/pg_control").read_bytes())
    except (FileNotFoundError, struct.error):
        return None
    return system, Checkpoint(timeline, position, redo)


def read_wal(data: Path) -> Wal | None:
    """A segment that is only prepared for later use has no header, or the one from its former use."""
    files, segment_size = set(), 0
    for file in data.glob("pg_wal/" + "[0-9A-F]" * 24):
        with contextlib.suppress(FileNotFoundError, struct.error), open(file, "rb") as opened:
            address, _, size = PAGE_HEADER.unpack(opened.read(PAGE_HEADER.size))
            if size and address == (int(file.name[8:16], 16) << 32) + int(file.name[16:], 16) * size:
                files.add((int(file.name[:8], 16), address // size))
                segment_size = size
    if not files or (control := read_control(data)) is None:
        return None
    history = data / f"pg_wal/{max(files)[0]:08X}.history"
    lines = re.findall(r"(?m)^(\d+)\t(\w+)/(\w+)", history.read_text() if history.exists() else "")
    switches = tuple((int(timeline), (int(high, 16) << 32) + int(low, 16)) for timeline, high, low in lines)
    return Wal(control[0], switches, frozenset(files), segment_size)


class CloneWatch(threading.Thread):
    def __init__(self, site: Site, version: str, log: Callable[[str], None]) -> None:
        super().__init__(daemon=True)
        self.site, self.version, self.log = site, version, log
        self.violation: str | None = None
        self.ordered: Machine | None = None
        self.counts: Counter[str] = Counter()  # by program
        self._checkpoints: set[tuple[int, Checkpoint]] = set()
        self._copies: defaultdict[Machine, list[Copy]] = defaultdict(list)
        self._stopping = threading.Event()

    def wrap_programs(self, machine: Machine) -> None:
        folder = machine.path(f"/usr/lib/postgresql/{self.version}")
        (folder / "real").mkdir()
        for program in (REWIND, CLONE):
            (folder / "bin" / program).rename(folder / "real" / program)
            (folder / "bin" / program).write_text(WRAPPER)
            (folder / "bin" / program).chmod(0o755)

    def all_are_standbys(self) -> None:
        """The copies so far have ended."""
        self._copies.clear()
        self.ordered = None

    def _data(self, machine: Machine) -> Path:
        return machine.data_disk / self.version / "main"

    def run(self) -> None:
        try:
            while not self._stopping.wait(0.1):
                for machine in self.site.machines:
                    self._checkpoints.update(filter(None, [read_control(self._data(machine))]))
                    if (request := machine.data_disk / REQUEST).exists():
                        self._record(machine, request.read_text())
                        request.unlink()
        except Exception:
            self.violation = f"the clones cannot be watched: {traceback.format_exc()}"

    def _record(self, machine: Machine, command: str) -> None:
        (source,) = (m for m in self.site.machines if re.search(rf"host='?{m.address}\b", command))
        master = read_wal(self._data(source))
        assert master is not None, f"{machine} copies {source}, which has no WAL"
        program, own = command.split()[0], read_wal(self._data(machine))
        copy = Copy(program, machine.boots, own, master, machine is self.ordered)
        self.counts[program] += 1
        if program == CLONE:
            checkpoints = [checkpoint for system, checkpoint in self._checkpoints if system == master.system]
            verdict = judge(copy, self._copies[machine], checkpoints, int(self.version))
            text = f"{machine} is cloned from {source}: {verdict.value}"
            self.log(text)
            if verdict.is_violation:
                self.violation = self.violation or text
        else:
            self.log(f"{machine} is rewound to {source}")
        self._copies[machine].append(copy)

    def stop(self) -> None:
        self._stopping.set()
        self.join()
