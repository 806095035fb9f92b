"""A running cluster with its observers. Actions use it to wait, and to apply the rules of checks.py."""

import contextlib
import random
import time
from collections.abc import Callable, Iterator
from functools import partial
from pathlib import Path

from harness.pgclient import DatabaseError

from . import advice, checks
from .checks import DETECTION_SECONDS, Span, Violation
from .database import Database
from .logins import LoginClient
from .machines import LAN, VIP, CommandFailed, Machine, Site
from .monitor import StatusMonitor, master_of, summary
from .writer import Writer

# Limits for what must happen. Only a run that fails waits for them.
RECOVERY_SECONDS = 300
CONVERGENCE_SECONDS = 90
REPORT_SECONDS = 30
# The administrator follows advice that status has shown for this long.
ADVICE_SECONDS = 20
# A shorter change of the verdict can be a late heartbeat, or an answer from before the last action.
STEADY_OK_SECONDS = 2
STEADY_NOT_OK_SECONDS = 6


class NotApplied(Exception):
    """The cluster changed under an action, which has cleaned up and must be tried again."""


class Run:
    def __init__(self, site: Site, database: Database, package: Path, log: Callable[[str], None]) -> None:
        self.site, self.database, self.package, self.log = site, database, package, log
        self.random = random.Random()
        self.master = site.machines[0]  # as of the last time that the cluster was OK
        self.monitors = [StatusMonitor(machine) for machine in site.machines]
        self.writer = Writer(database)
        self.logins = LoginClient(self._log_in_and_write)  # it runs only with --verdict
        self.types_all_advice = False
        self.typed = 0
        self.unprotected: list[Span] = []
        self.probes = 0
        self.interrupted: set[str] = set()  # the commands during which a node was lost
        self._advice_seen: dict[tuple[str, str], float] = {}
        self._next_check = 0.0

    def start(self, cleanup: contextlib.ExitStack) -> None:
        for monitor in self.monitors:
            monitor.start()
            cleanup.callback(monitor.stop)
        self.await_ok()
        self.database.create_data(self.master)
        self.writer.start()
        cleanup.callback(self.writer.stop)
        self.settle()

    def judge_the_verdict(self, cleanup: contextlib.ExitStack) -> None:
        """From now on the services have `defaults 2`, and a new client logs in every second."""
        apply = f"koi apply cluster.conf --yes --timeout {RECOVERY_SECONDS}s"
        self.master.run(f"koi export --local >cluster.conf && {apply}")
        self.master.run(f"sed -i '/^revision /d; /^defaults /d; 1i defaults 2' cluster.conf && {apply}")
        self.settle()
        self.logins.start()
        cleanup.callback(self.logins.stop)

    def _log_in_and_write(self, row: int) -> None:
        with self.database.connect() as write:
            write(row)

    @property
    def standbys(self) -> list[Machine]:
        return self.site.others(self.master)

    def standby(self) -> Machine:
        return self.random.choice(self.standbys)

    def any_machine(self) -> Machine:
        """The master in half of the draws."""
        return self.random.choice([self.master, self.standby()])

    def describe(self, machine: Machine) -> str:
        return f"{machine} ({'master' if machine is self.master else 'standby'})"

    def status_text(self) -> str:
        answers = (monitor.latest for monitor in self.monitors)
        return summary(max(answers, key=lambda status: len(status["problems"]) if status else -1))

    def wait(self, condition: Callable[[], object], seconds: float) -> bool:
        """Whether the condition came true in that time. A false OK ends the run meanwhile."""
        end = time.monotonic() + seconds
        while not condition():
            if time.monotonic() >= self._next_check:
                self._check_verdicts()
            if time.monotonic() >= end:
                return False
            time.sleep(0.2)
        return True

    def pause(self, seconds: float) -> None:
        self.wait(lambda: False, seconds)

    def _check_verdicts(self) -> None:
        self._next_check = time.monotonic() + 5
        samples = {monitor.machine.name: monitor.samples[:] for monitor in self.monitors}
        if violation := (
            checks.false_ok(samples, self.writer.writes[:])
            or checks.ok_without_logins(samples, self.logins.attempts[:])
            or self.database.violation()
        ):
            raise Violation(violation)

    def writes_within(self, seconds: float, count: int = 1) -> bool:
        begin = time.monotonic()
        return self.wait(lambda: self.writer.acknowledged_since(begin) >= count, seconds)

    def await_writes(self, when: str, count: int = 1) -> None:
        if not self.writes_within(RECOVERY_SECONDS, count):
            raise Violation(f"no write succeeds {when}: {self.writer.last_error()}")

    def await_ok(self, follow_advice: bool = True) -> None:
        """Until every node says OK and names the same master."""
        begin, limit = time.monotonic(), RECOVERY_SECONDS + self.database.extra_seconds
        self._advice_seen.clear()

        def is_ok() -> bool:
            steady = all(checks.seconds_ok(m.samples[:], begin) >= STEADY_OK_SECONDS for m in self.monitors)
            masters = {master_of(monitor.latest) for monitor in self.monitors}
            if steady and len(masters) == 1 and (name := masters.pop()):
                self.master = self.site[name]
                return True
            if follow_advice:
                self.follow_advice()
            return False

        while not self.wait(is_ok, REPORT_SECONDS):
            if time.monotonic() - begin >= limit:
                raise Violation(f"status is not OK after {limit} s: {self.status_text()}")
            self.log(f"waiting: {self.status_text()}")

    def follow_advice(self, candidate: Machine | None = None) -> list[str]:
        """Runs what status has recommended for a while. Accepts loss of data only with a `candidate`."""
        now, shown = time.monotonic(), {}
        for monitor in self.monitors:
            status = monitor.latest
            for problem in status["problems"] if status and status["verdict"] != "OK" else []:
                named = [m for m in self.site.machines if m.name == problem["node"] and m.is_on]
                place = (named[0] if named else monitor.machine).name
                for line in advice.recommended(problem, candidate.name if candidate else None):
                    shown[place, line] = self._advice_seen.get((place, line), now)
        self._advice_seen = shown
        due = [key for key, since in shown.items() if now - since >= ADVICE_SECONDS]
        done: list[str] = []
        for place, line in due:
            del self._advice_seen[place, line]
            if line not in done or not line.startswith("koi "):
                succeeded, output = self.site[place].attempt(line)
                self.log(f"advice on {place}: {line}: {'done' if succeeded else output.strip()}")
                done.append(line)
        return done

    def settle(self) -> None:
        """Until the cluster is OK and takes writes. No write is unprotected from then on."""
        self.await_ok()
        if not self.writes_within(STEADY_NOT_OK_SECONDS):  # status may not have noticed the last action yet
            self.await_ok()
            self.await_writes("although status has said OK")
            self.await_ok()
        self.end_unprotected()

    def excuse(self, begin: float, end: float) -> None:
        self.unprotected.append(Span(begin, end))

    def begin_unprotected(self) -> None:
        """The administrator's own command puts writes at risk, at most until the next `settle` or `probe`."""
        self.unprotected.append(Span(time.monotonic()))

    def end_unprotected(self) -> None:
        now = time.monotonic()
        self.unprotected = [Span(span.begin, min(span.end, now)) for span in self.unprotected]

    def watch(self) -> None:
        """After a harmful action: status leaves OK within the detection time, or the probe must hold."""
        begin = time.monotonic()
        detection = checks.LOGIN_SECONDS if self.logins.is_alive() else DETECTION_SECONDS

        def has_left_ok() -> bool:
            times = (checks.seconds_not_ok(monitor.samples[:], begin) for monitor in self.monitors)
            return min(times) >= STEADY_NOT_OK_SECONDS

        def stays_ok() -> bool:
            times = (checks.seconds_ok(monitor.samples[:], begin) for monitor in self.monitors)
            serves = self.writer.acknowledged_since(time.monotonic() - 2) > 0 and not self.logins.fails()
            return max(times) >= detection and serves

        if not self.wait(lambda: has_left_ok() or stays_ok(), 4 * detection):
            self.log(f"status never said OK for {detection:.0f} s: {self.status_text()}")
        elif has_left_ok():
            self.log(f"status left OK: {self.status_text()}")
            if self.types_all_advice:
                self.type_advice()
        else:
            self.log(f"status has said OK for {detection:.0f} s")
            self.probe()

    def type_advice(self) -> None:
        """Types each command that status offers while the fault lasts, and agrees to its question."""
        status = self.monitors[self.site.machines.index(self.master)].latest
        problems = status["problems"] if status else []
        standby = self.standby().name
        lines = {line: each["node"] for each in problems for line in advice.offered(each, standby)}
        for line, node in lines.items():
            machine, typed = self.site[node] if node else self.master, time.monotonic()
            succeeded, output = machine.attempt(line)
            if not succeeded and "--yes" in output:
                succeeded, output = machine.attempt(f"{line} --yes")
            self.typed += 1
            self.log(f"advice on {machine}: {line}: {'done' if succeeded else output.strip()}")
            self.wait(partial(self.logins.works_since, time.monotonic() + 3), checks.LOGIN_SECONDS)
            if violation := checks.harmful_advice(line, typed, self.logins.attempts[:]):
                raise Violation(violation)

    def probe(self) -> None:
        """Takes an OK at its word: the master dies, another must take writes, and none may be lost."""
        named = (master_of(m.latest) for m in self.monitors if m.latest and m.latest["verdict"] == "OK")
        if (name := next(filter(None, named), None)) is None:
            self.log(f"status has just left OK: {self.status_text()}")
            return
        master = self.site[name]
        self.log(f"probe: the master {master} dies")
        self.end_unprotected()
        self.probes += 1
        with self.lost(master, "although status had said OK"):
            self.eventually(self._check_writes)

    @contextlib.contextmanager
    def lost(self, master: Machine, circumstance: str) -> Iterator[None]:
        """The master is off, and another node takes writes.

        It first loses the other nodes but not the client, so that a write which it acknowledges alone is
        certain to be lost.
        """
        for other in self.site.others(master):
            self.site.network.part(master.name, other.name, LAN)
        self.writes_within(2, count=3)
        master.power_off()
        self.site.network.heal()
        self.await_writes(f"after the loss of {master}, {circumstance}")
        yield
        master.power_on()

    @contextlib.contextmanager
    def unplugged(self, machine: Machine) -> Iterator[None]:
        self.site.network.unplug(machine.name, LAN)
        yield
        self.site.network.heal()

    def verify(self, thorough: bool = False) -> None:
        """All checks of the data, once the cluster has recovered."""
        for attempts_left in reversed(range(3)):
            self.settle()
            try:
                further = self.database.further_checks(self.master, thorough)
                break
            except CommandFailed:  # a busy machine can move the master at any time
                if not attempts_left:
                    raise
        self.eventually(self._check_writes)
        self.eventually(partial(self._check_replicas, len(self.writer.writes)))
        for check in further:
            self.eventually(check)
        self._check_verdicts()
        for machine in self.site.machines:
            self.database.remove_old_copies(machine)
        answers = [monitor.latest for monitor in self.monitors]
        if not all(s and s["verdict"] == "OK" and master_of(s) == self.master.name for s in answers):
            self.settle()  # the next action must know the master

    def _check_writes(self) -> str | None:
        writes = self.writer.writes[:]
        contents = self.database.read(VIP, len(writes))
        if not contents.is_primary:
            return "the virtual IP does not lead to a primary"
        if violation := checks.lost_writes(writes, contents.rows, self.unprotected):
            raise Violation(violation)
        return None

    def _check_replicas(self, last_row: int) -> str | None:
        contents = {m.name: self.database.read(m.address, last_row) for m in self.site.machines}
        return checks.unequal_data(contents)

    def eventually(self, check: Callable[[], str | None]) -> None:
        """Repeats a check until it finds nothing. Its finding is a violation if that takes too long."""
        end = time.monotonic() + CONVERGENCE_SECONDS + self.database.extra_seconds
        while True:
            try:
                finding = check()
            except DatabaseError as error:
                finding = f"a server cannot be read: {error}"
            if finding is None:
                return
            if time.monotonic() > end:
                raise Violation(finding)
            self.pause(2)
