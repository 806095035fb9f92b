"""Measures what a node uses: memory, descriptors, threads, children, cgroups and disk."""

import contextlib
import os
import re
import subprocess
from collections import Counter
from dataclasses import dataclass
from pathlib import Path

KIB, MIB = 1 << 10, 1 << 20


@dataclass(frozen=True)
class Resource:
    name: str
    allowed: int
    is_bytes: bool = False


# A JVM's resident memory follows its heap size and compiled code, so the live heap is the sharper test.
JVM_MEMORY = Resource("resident memory", 16 * MIB, is_bytes=True)
LIVE_HEAP = Resource("live heap", 1 * MIB, is_bytes=True)
NATIVE_MEMORY = Resource("resident memory", 512 * KIB, is_bytes=True)
DESCRIPTORS = Resource("descriptors", 8)
THREADS = Resource("threads", 3)
CHILDREN = Resource("child processes", 4)
CGROUPS = Resource("cgroups", 8)
STATE = Resource("state", 64 * KIB, is_bytes=True)
JOURNAL = Resource("journal", 512 * KIB, is_bytes=True)
HISTORY = Resource("history", 256 * KIB, is_bytes=True)
RUN_FOLDER = Resource("run folder", 64 * KIB, is_bytes=True)
FILES = Resource("files", 8)


def child_counts() -> Counter[int]:
    """By parent; zombies count."""
    parents: Counter[int] = Counter()
    for entry in filter(str.isdigit, os.listdir("/proc")):
        with contextlib.suppress(FileNotFoundError, ProcessLookupError):  # it has ended
            parents[int(Path("/proc", entry, "stat").read_bytes().rpartition(b")")[2].split()[1])] += 1
    return parents


def of_process(pid: int, memory: Resource, children: Counter[int]) -> dict[Resource, int]:
    """Empty if the process has ended."""
    try:
        status = Path(f"/proc/{pid}/status").read_text(encoding="utf-8", errors="replace")
        descriptors = len(os.listdir(f"/proc/{pid}/fd"))
    except (FileNotFoundError, ProcessLookupError):
        return {}
    fields = {name: int(value) for name, value in re.findall(r"(?m)^(VmRSS|Threads):\s+(\d+)", status)}
    if "VmRSS" not in fields:
        return {}
    return {
        memory: fields["VmRSS"] * KIB,
        DESCRIPTORS: descriptors,
        THREADS: fields["Threads"],
        CHILDREN: children[pid],
    }


def file_sizes(folder: Path) -> dict[Path, int]:
    sizes = {}
    for parent, folders, files in os.walk(folder):
        for path in (Path(parent, name) for name in folders + files):
            with contextlib.suppress(FileNotFoundError):  # replaced meanwhile
                sizes[path.relative_to(folder)] = path.lstat().st_size
    return sizes


def of_folders(state: Path, run: Path) -> dict[Resource, int]:
    stored, running = file_sizes(state), file_sizes(run)
    used = {STATE: 0, JOURNAL: 0, HISTORY: 0}
    for path, size in stored.items():
        used[{"store": JOURNAL, "failovers": HISTORY}.get(path.parts[0], STATE)] += size
    return {**used, RUN_FOLDER: sum(running.values()), FILES: len(stored) + len(running)}


def cgroup_count(folder: Path) -> int:
    return sum(1 for _ in os.walk(folder))


def jcmd_of(pid: int) -> Path | None:
    """The jcmd of the Java installation that this process runs, which a JRE lacks."""
    jcmd = Path(os.readlink(f"/proc/{pid}/exe")).with_name("jcmd")
    return jcmd if jcmd.is_file() else None


def live_objects(jcmd: Path, pid: int) -> Counter[str]:
    """Bytes by class after a full collection, which pauses the daemon for some milliseconds."""
    options = ("-J-XX:+UseSerialGC", "-J-XX:TieredStopAtLevel=1")
    done = subprocess.run(
        [jcmd, *options, str(pid), "GC.class_histogram"], text=True, capture_output=True, check=False
    )
    sizes: Counter[str] = Counter()
    for size, name in re.findall(r"(?m)^ *\d+: +\d+ +(\d+) +(\S+)", done.stdout):
        sizes[name] += int(size)
    if not sizes:
        raise OSError(f"jcmd {pid} GC.class_histogram failed: {(done.stdout + done.stderr).strip()}")
    # The collector fills gaps with these instead of moving objects.
    return Counter({name: size for name, size in sizes.items() if "jdk.internal.vm.Filler" not in name})


def attach_socket(pid: int) -> Path:
    """What jcmd makes a JVM create; one that is killed leaves it behind."""
    return Path(f"/tmp/.java_pid{pid}")
