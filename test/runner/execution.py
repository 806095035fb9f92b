"""Runs the build and the steps of one part, each as soon as what it waits for is done."""

import os
import shutil
import signal
import subprocess
import time
from pathlib import Path

from runner import outcome
from runner.outcome import Outcome
from runner.plan import ROOT, Part, Step

COMPILED = ROOT / "build/compiled"  # bin/build writes it before it trains the AOT caches


class StepRun:
    """A process group of its own, so that an interrupt ends all that the step has started."""

    def __init__(self, step: Step, logs: Path, seed: int) -> None:
        self.step, self.log, self.begin = step, logs / f"{step.name}.log", time.monotonic()
        script = f". test/runner/steps.sh; {step.command()}"
        with self.log.open("w") as output:
            self.process = subprocess.Popen(
                [*(["nice", "-n", "19"] if step.nice else []), "bash", "-c", script],
                cwd=ROOT,
                env=os.environ | {"KOI_TEST_SEED": str(seed), "KOI_TEST_REPORTS": str(logs / step.name)},
                stdin=subprocess.DEVNULL,
                stdout=output,
                stderr=output,
                process_group=0,
            )

    def report(self) -> Outcome:
        name, output = f"{self.log.parent.name}/{self.step.name}", self.log.read_text(errors="replace")
        result = outcome.of_step(name, self.process.returncode, output, self.step.skips)
        if result.failed:
            print(output)
        print(f"bin/test: {name}: {result} ({time.monotonic() - self.begin:.0f} s)")
        return result


def set_up(packages: list[str]) -> list[str]:
    """Returns the packages that are still missing. Ends the run if koi cannot be built here."""
    # Leaving this block waits for it, also after a signal: an interrupted dpkg would need a repair.
    with subprocess.Popen([ROOT / "tools/set-up", "bin/test", *packages], stdout=subprocess.PIPE) as process:
        missing = process.communicate()[0].decode().split()
    if process.returncode:
        raise SystemExit(1)
    return missing


def run_part(part: Part, seed: int, in_ci: bool) -> tuple[list[Outcome], list[str]]:
    """Returns the steps' outcomes, and the packages that are missing."""
    missing = set_up(part.packages)
    if missing and in_ci:
        return [], missing
    logs = ROOT / "build/test" / part.name
    shutil.rmtree(logs, ignore_errors=True)
    logs.mkdir(parents=True)
    COMPILED.unlink(missing_ok=True)
    build = StepRun(Step("build", run="bin/build --tests"), logs, seed)
    before = ["build", *(step.name for step in part.steps)]
    waiting = [(step, step.after or previous) for step, previous in zip(part.steps, before, strict=False)]
    running, done, outcomes = [build], {"packages"}, []
    try:
        while running:
            time.sleep(0.1)
            for run in [run for run in running if run.process.poll() is not None]:
                running.remove(run)
                done.add(run.step.name)
                result = run.report()
                if run is not build or result.failed:  # the build is no test of the part
                    outcomes.append(result)
            if build.process.returncode:
                waiting = []
            if "build" in done or COMPILED.exists():
                done.add("compiled")
            running += [StepRun(step, logs, seed) for step, after in waiting if after in done]
            waiting = [(step, after) for step, after in waiting if after not in done]
    finally:
        for run in running:
            if run.process.poll() is None:
                os.killpg(run.process.pid, signal.SIGTERM)
        for run in running:
            run.process.wait()
    return outcomes, missing
