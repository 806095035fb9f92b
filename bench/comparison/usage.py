"""CPU time and memory of all processes of a node."""

import contextlib
import os
import time
from collections.abc import Iterable
from pathlib import Path

CPUCLOCK_SCHED = 2  # clock_getcpuclockid(3), which Python lacks


def cpu_seconds(pids: Iterable[int]) -> float:
    """With their threads and children that have ended, such as scripts."""
    total = 0.0
    for pid in pids:
        with contextlib.suppress(OSError):  # it has ended, and counts for its parent
            fields = Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()
            children = (int(fields[13]) + int(fields[14])) / os.sysconf("SC_CLK_TCK")
            total += time.clock_gettime(~pid << 3 | CPUCLOCK_SCHED) + children
    return total


def resident_kilobytes(smaps_files: Iterable[str]) -> int:
    """A sum of RSS would count a library once for each process, and PSS would divide it among the nodes.

    So a mapped file counts once, with the most that any of these processes has resident.
    """
    anonymous = resident = 0
    files: dict[tuple[str, ...], int] = {}
    mapping: tuple[str, ...] = ()
    for text in smaps_files:
        for key, *values in map(str.split, text.splitlines()):
            if not key.endswith(":"):
                mapping = tuple(values[1:4])  # offset, device, inode
            elif key == "Rss:":
                resident = int(values[0])
            elif key == "Anonymous:":
                anonymous += int(values[0])
                files[mapping] = max(files.get(mapping, 0), resident - int(values[0]))
    return anonymous + sum(files.values())


def resident_megabytes(pids: Iterable[int]) -> float:
    texts = []
    for pid in pids:
        with contextlib.suppress(OSError):  # it has ended
            texts.append(Path(f"/proc/{pid}/smaps").read_text())
    return resident_kilobytes(texts) / 1024
