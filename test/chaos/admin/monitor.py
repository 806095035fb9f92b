"""Asks each node for its status over its socket, which starts no program."""

import threading
import time

from koi import Client, KoiError, Status

from .checks import Sample
from .machines import Machine

INTERVAL_SECONDS = 0.5


def client_of(machine: Machine) -> Client:
    return Client(str(machine.path("/run/koi/koi.sock")), timeout=5)


class StatusMonitor(threading.Thread):
    def __init__(self, machine: Machine) -> None:
        super().__init__(daemon=True)
        self.machine = machine
        self.samples: list[Sample] = []
        self.latest: Status | None = None
        self._stopping = threading.Event()

    def run(self) -> None:
        while not self._stopping.wait(INTERVAL_SECONDS):
            try:
                status = client_of(self.machine).status()
            except KoiError:
                status = None
            self.latest = status
            verdict = status["verdict"] if status else "no answer"
            self.samples.append(Sample(time.monotonic(), verdict, bool(status and awaits_proofs(status))))

    def stop(self) -> None:
        has_failed = not (self.is_alive() or self._stopping.is_set())
        self._stopping.set()
        self.join()
        if has_failed:
            raise RuntimeError(f"the monitor of {self.machine.name} has ended early, so verdicts are missing")


def awaits_proofs(status: Status) -> bool:
    codes = {each["code"] for each in status["problems"] if not each["notice"]}
    states = {each["state"] for each in status.get("evidence") or []}
    return codes == {"PROOF_MISSING"} and not states & {"failed", "old"}


def master_of(status: Status | None, group: str = "default") -> str | None:
    groups = status["groups"] if status else []
    return next((g["master"] for g in groups if g["name"] == group and g["phase"] == "Promoted"), None)


def summary(status: Status | None) -> str:
    if status is None:
        return "no answer"
    problems = [f"{p['node'] or 'cluster'}: {p['text']}" for p in status["problems"]]
    return "; ".join([status["verdict"], *problems])
