"""How figures are printed, and on what they were measured."""

import math
import os
import platform
import statistics
import subprocess
from pathlib import Path

from harness.cluster import ROOT


def machine():
    model = next((line.partition(":")[2].strip() for line in Path("/proc/cpuinfo").read_text().splitlines()
                  if line.startswith("model name")), platform.machine())
    memory = os.sysconf("SC_PHYS_PAGES") * os.sysconf("SC_PAGE_SIZE") / 2**30
    system = platform.freedesktop_os_release()["PRETTY_NAME"]
    java = next(line.partition("=")[2].strip('"') for line in
                (ROOT / "build/release").read_text().splitlines() if line.startswith("JAVA_VERSION="))
    return (f"{os.cpu_count()} cores of {model}, {memory:.0f} GB, {system}, "
            f"Linux {platform.release()}, JDK {java}")


def commit():
    done = subprocess.run(["git", "-C", ROOT, "describe", "--always", "--dirty"], text=True,
                          stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, check=False)
    return done.stdout.strip() or "unknown"


def figure(value, unit):
    return f"{value:.0f} {unit}" if unit == "ms" else f"{value:.1f} {unit}"


def table(rows, markdown):
    """Rows are (what, unit, values, aim). p99 is the nearest rank: of fewer than 100 values the largest."""
    cells = [("", "least", "median", "p99", "most", "of", "aim")]
    for what, unit, values, aim in rows:
        p99 = sorted(values)[math.ceil(0.99 * len(values)) - 1]
        figures = (figure(each, unit) for each in (min(values), statistics.median(values), p99, max(values)))
        cells.append((what, *figures, str(len(values)), f"< {aim} {unit}" if aim else ""))
    if markdown:
        lines = ["| " + " | ".join(row) + " |" for row in cells]
        return "\n".join([lines[0], "|---" * len(cells[0]) + "|", *lines[1:]])
    widths = [max(map(len, column)) for column in zip(*cells)]
    return "\n".join("  ".join([row[0].ljust(widths[0])] + [c.rjust(w) for c, w in zip(row[1:], widths[1:])])
                     for row in cells)


def where():
    return f"{machine()}; commit {commit()}, load {os.getloadavg()[0]:.1f} at the end"
