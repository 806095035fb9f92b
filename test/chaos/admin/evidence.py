"""Collects what a person needs to understand a failed run."""

import itertools
import json
import tempfile
from pathlib import Path

from .machines import Machine
from .run import Run

JOURNAL_TAIL_LINES = 25


def keep_evidence(run: Run, steps: list[str]) -> tuple[Path, str]:
    """Returns a new folder with all logs, and a text with each node's status and the end of its journal."""
    folder = Path(tempfile.mkdtemp(prefix="koi-admin-logs-"))
    (folder / "steps.log").write_text("\n".join(steps) + "\n")
    (folder / "writes.log").write_text(
        "".join(f"{w.row} {w.sent:.2f} {w.ended:.2f} {w.error or 'ok'}\n" for w in run.writer.writes[:])
    )
    for monitor in run.monitors:
        changes = (next(same) for _, same in itertools.groupby(monitor.samples[:], lambda s: s.verdict))
        text = "".join(f"{sample.time:.2f} {sample.verdict}\n" for sample in changes)
        (folder / f"{monitor.machine}.verdicts").write_text(text)
        (folder / f"{monitor.machine}.status.json").write_text(json.dumps(monitor.latest, indent=1))
    # A machine that is off boots last, so that it does not change what the others say.
    machines = sorted(run.site.machines, key=lambda machine: not machine.is_on)
    return folder, "\n".join(collect(run, machine, folder) for machine in machines)


def collect(run: Run, machine: Machine, folder: Path) -> str:
    if machine.is_on:
        status = machine.attempt("koi status -o wide")[1]
    else:
        status = "It was off.\n"
        machine.power_off()  # it may have been booting
        machine.container.boot()
    journal = machine.attempt("journalctl --merge --no-pager -o short-precise -u koinode")[1]
    (folder / f"{machine}.status").write_text(status)
    (folder / f"{machine}.journal").write_text(journal)
    (folder / f"{machine}.database.log").write_text(machine.attempt(f"cat {run.database.log_files}")[1])
    tail = "\n".join(journal.splitlines()[-JOURNAL_TAIL_LINES:])
    return f"--- koi status on {machine}\n{status}--- the end of the journal of {machine}\n{tail}"
