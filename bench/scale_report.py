"""The results of bench/scale: as JSON, as a table, against the targets, and as a plot."""

import json
import math
import statistics
from collections.abc import Callable
from dataclasses import asdict, dataclass
from pathlib import Path
from typing import Any

TARGETS_FROM = 100  # runners


@dataclass(frozen=True)
class Result:
    """Of one size. Traffic is per second, and bytes include the IP and UDP headers."""

    runners: int
    light: bool
    profile: str
    groups: int
    start_seconds: float
    idle_seconds: float
    false_failovers: int
    leader_cpu_percent: float
    follower_cpu_percent: float
    leader_megabytes: float
    datagrams: float
    kilobytes: float
    runner_datagrams: float
    runner_bytes: float
    dropped: int
    status_millis: float
    answer_millis: float
    polled_wait_millis: float
    lost_masters: int
    failover_millis: float
    after_lease_millis: float
    moved_with_leader: int
    overlaps: int
    runners_cpu_percent: float
    runners_late_millis: int | None
    rounds: int = 1


# A median would hide what went wrong in a single round.
HIGHEST = ("false_failovers", "dropped", "moved_with_leader", "overlaps", "runners_late_millis")


def summary(rounds: list[Result]) -> Result:
    """Of the rounds of one size."""
    fields: dict[str, Any] = {}
    for name, first in asdict(rounds[0]).items():
        values = [getattr(result, name) for result in rounds]
        if first is None or isinstance(first, str):
            fields[name] = first
        elif name in HIGHEST:
            fields[name] = max(values)
        elif isinstance(first, float):
            fields[name] = statistics.median(values)
        else:
            fields[name] = statistics.median_low(values)
    return Result(**{**fields, "rounds": len(rounds)})


def summaries(results: list[Result]) -> list[Result]:
    sizes = sorted({result.runners for result in results})
    return [summary([result for result in results if result.runners == size]) for size in sizes]


def save(path: Path, results: list[Result], where: str) -> None:
    path.write_text(json.dumps({"where": where, "results": list(map(asdict, results))}, indent=2) + "\n")


def load(path: Path) -> tuple[list[Result], str]:
    try:
        saved = json.loads(path.read_text())
        results = [Result(**result) for result in saved["results"]]
        if not results:
            raise ValueError("no size was measured")
        return results, saved["where"]
    except (KeyError, TypeError, ValueError) as error:
        raise ValueError(f"{path} was not written by bench/scale --json: {error}") from error


ROWS: list[tuple[str, Callable[[Result], str]]] = [
    ("runners", lambda r: f"{r.runners:,}"),
    ("rounds", lambda r: f"{r.rounds}"),
    ("kind of runner", lambda r: "light" if r.light else "real"),
    ("profile", lambda r: r.profile),
    ("groups", lambda r: f"{r.groups}"),
    ("start of all runners and groups", lambda r: f"{r.start_seconds:.1f} s"),
    ("observed while idle", lambda r: f"{r.idle_seconds:.0f} s"),
    ("false failovers", lambda r: f"{r.false_failovers}"),
    ("leader CPU, of one core", lambda r: f"{r.leader_cpu_percent:.1f} %"),
    ("follower CPU, of one core", lambda r: f"{r.follower_cpu_percent:.1f} %"),
    ("leader memory (RSS)", lambda r: f"{r.leader_megabytes:.0f} MB"),
    ("datagrams a second, whole cluster", lambda r: f"{r.datagrams:,.0f}"),
    ("bytes a second, whole cluster", lambda r: f"{r.kilobytes:,.0f} kB"),
    ("datagrams a second, to and from an idle runner", lambda r: f"{r.runner_datagrams:.1f}"),
    ("bytes a second, to and from an idle runner", lambda r: f"{r.runner_bytes:,.0f} B"),
    ("datagrams dropped while idle", lambda r: f"{r.dropped:,}"),
    ("`koi status`, the whole command", lambda r: f"{r.status_millis:,.0f} ms"),
    ("the leader's answer with the whole status", lambda r: f"{r.answer_millis:,.0f} ms"),
    ("longest wait of other work while 20 clients poll it", lambda r: f"{r.polled_wait_millis:,.0f} ms"),
    ("masters lost at once", lambda r: f"{r.lost_masters}"),
    ("from the loss to the last promote", lambda r: f"{r.failover_millis:,.0f} ms"),
    ("from the leases' end to the last promote", lambda r: f"{r.after_lease_millis:,.0f} ms"),
    ("masters demoted when the leader is lost", lambda r: f"{r.moved_with_leader}"),
    ("times that a group had two masters", lambda r: f"{r.overlaps}"),
    ("CPU of all runners, of one core", lambda r: f"{r.runners_cpu_percent:.1f} %"),
    (
        "longest delay of a light runner while idle",
        lambda r: "" if r.runners_late_millis is None else f"{r.runners_late_millis} ms",
    ),
]


def table(results: list[Result], markdown: bool) -> str:
    rows = [[what, *map(cell, results)] for what, cell in ROWS]
    if markdown:
        lines = ["| " + " | ".join(row) + " |" for row in rows]
        return "\n".join([lines[0], "|---" + "|---:" * len(results) + "|", *lines[1:]])
    widths = [max(map(len, column)) for column in zip(*rows, strict=True)]
    return "\n".join(
        "  ".join([row[0].ljust(widths[0]), *map(str.rjust, row[1:], widths[1:])]) for row in rows
    )


def targets(results: list[Result]) -> list[tuple[str, bool]]:
    """Each target that these results can be held against, and whether it is met."""
    checks = [("no group had two masters", all(result.overlaps == 0 for result in results))]
    few = results[0]
    rules: dict[str, Callable[[Result], bool]] = {
        "no false failover": lambda r: r.false_failovers == 0,
        "no master is demoted when the leader is lost": lambda r: r.moved_with_leader == 0,
        "the leader needs less than 60 % of a core": lambda r: r.leader_cpu_percent < 60,
        "lost masters are replaced within 2 s after their leases end": lambda r: r.after_lease_millis <= 2000,
        "the leader answers a status within 50 ms": lambda r: r.answer_millis < 50,
        "an idle runner adds at most 20 datagrams a second": lambda r: r.runner_datagrams <= 20,
    }
    if few.runners < TARGETS_FROM:
        what = f"koi status takes at most 5 times as long as with {few.runners} runners"
        rules[what] = lambda r: r.status_millis <= 5 * few.status_millis
    if large := [result for result in results if result.runners >= TARGETS_FROM]:
        for what, rule in rules.items():
            missed = [result for result in large if not rule(result)]
            sizes = ", ".join(str(result.runners) for result in missed or large)
            checks.append((f"{what} ({sizes} runners)", not missed))
    return checks


PANELS: list[tuple[str, Callable[[Result], float]]] = [
    ("Leader CPU, % of one core", lambda r: r.leader_cpu_percent),
    ("Leader memory, MB", lambda r: r.leader_megabytes),
    ("Failover after the leases' end, ms", lambda r: r.after_lease_millis),
    ("Datagrams/s, whole cluster", lambda r: r.datagrams),
    ("kB/s, whole cluster", lambda r: r.kilobytes),
    ("Datagrams/s, one idle runner", lambda r: r.runner_datagrams),
]
COLUMNS, WIDTH, HEIGHT = 3, 290, 200
COLOUR = "#1f6fb2"


def panel(title: str, values: list[float], results: list[Result]) -> list[str]:
    """The runners on a logarithmic axis, the values on a linear one from zero."""
    left, right, top, bottom = 42, WIDTH - 42, 56, HEIGHT - 34
    logs = [math.log(result.runners) for result in results]
    span = max(logs) - min(logs)
    xs = [left + (right - left) * ((log - min(logs)) / span if span else 0.5) for log in logs]
    ys = [bottom - (bottom - top) * value / (max(values) or 1) for value in values]
    points = " ".join(f"{x:.1f},{y:.1f}" for x, y in zip(xs, ys, strict=True))
    parts = [
        f'<text x="{WIDTH / 2}" y="24" font-weight="bold">{title}</text>',
        f'<path d="M{left - 20} {bottom}H{right + 20}" stroke="#888"/>',
        f'<polyline points="{points}" fill="none" stroke="{COLOUR}" stroke-width="2"/>',
    ]
    for x, y, value, result in zip(xs, ys, values, results, strict=True):
        fill = "white" if result.light else COLOUR
        label = f"{value:,.0f}" if value >= 50 else f"{value:.1f}"
        parts += [
            f'<circle cx="{x:.1f}" cy="{y:.1f}" r="4" fill="{fill}" stroke="{COLOUR}" stroke-width="2"/>',
            f'<text x="{x:.1f}" y="{y - 10:.1f}">{label}</text>',
            f'<text x="{x:.1f}" y="{bottom + 18}" fill="#555">{result.runners:,}</text>',
        ]
    return parts


def plot(results: list[Result]) -> str:
    width, height = COLUMNS * WIDTH, math.ceil(len(PANELS) / COLUMNS) * HEIGHT + 26
    parts = [
        f'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {width} {height}" width="{width}"'
        ' font-family="sans-serif" font-size="12" text-anchor="middle">',
        "<title>What koi costs by the number of runners</title>",
        '<rect width="100%" height="100%" fill="white"/>',
    ]
    for number, (title, value) in enumerate(PANELS):
        parts.append(f'<g transform="translate({number % COLUMNS * WIDTH} {number // COLUMNS * HEIGHT})">')
        parts += [*panel(title, list(map(value, results)), results), "</g>"]
    legend = "Runners, on a logarithmic axis. Filled points: real daemons. Open points: light runners."
    if relaxed := [result.runners for result in results if result.profile == "relaxed"]:
        legend += f" From {min(relaxed):,}: profile relaxed."
    parts += [f'<text x="{width / 2}" y="{height - 12}" fill="#555">{legend}</text>', "</svg>"]
    return "\n".join(parts) + "\n"
