"""What processes have cost."""

import os
from pathlib import Path


def nanoseconds(pid):
    """CPU time of all threads that live, as the scheduler counts it."""
    return sum(int(path.read_text().split()[0]) for path in Path(f"/proc/{pid}/task").glob("*/schedstat"))


def guards(pid):
    """The launcher and the guards beside a daemon."""
    children = Path(f"/proc/{pid}/task").glob("*/children")
    return [child for child in " ".join(path.read_text() for path in children).split()
            if Path(f"/proc/{child}/comm").read_text().startswith("koi-guard")]


def cpu_seconds(pid):
    fields = Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()
    return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")


def resident_mb(pid):
    for line in Path(f"/proc/{pid}/status").read_text().splitlines():
        if line.startswith("VmRSS:"):
            return int(line.split()[1]) / 1024
    return 0.0
