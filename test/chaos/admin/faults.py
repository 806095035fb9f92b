"""What happens to a cluster without anybody's doing."""

import time

from .advice import ACCEPT_LOSS
from .checks import Violation
from .deck import Action
from .run import RECOVERY_SECONDS, NotApplied, Run


def power_master(run: Run) -> None:
    """The master loses the other nodes, then its power."""
    before = run.probes
    run.probe()
    if run.probes == before:
        raise NotApplied("status was not OK")


def power_standby(run: Run) -> None:
    """A standby loses its power."""
    standby = run.standby()
    run.log(f"{standby} is off")
    standby.power_off()
    run.await_writes(f"without the standby {standby}", count=run.random.randint(1, 80))
    standby.power_on()


def cut_all_power(run: Run) -> None:
    for machine in run.site.machines:
        machine.disconnect()
    for machine in run.site.machines:
        machine.power_off()


def power_all(run: Run) -> None:
    """All machines lose their power, and boot in any order."""
    cut_all_power(run)
    for machine in run.random.sample(run.site.machines, len(run.site.machines)):
        run.log(f"{run.describe(machine)} boots")
        machine.power_on()


def power_all_without_master(run: Run) -> None:
    """All machines lose their power, and the standbys must go on without the master."""
    begin, master, candidate = time.monotonic(), run.master, run.standby()
    run.pause(1)
    cut_all_power(run)
    cut = time.monotonic()
    for machine in run.standbys:
        machine.power_on()
    booted = time.monotonic()
    # A PostgreSQL standby knows its position after a crash, so that there is no loss to accept.
    may_accept_loss = run.database.name == "redis"

    def takes_writes() -> bool:
        if any(ACCEPT_LOSS in line for line in run.follow_advice(candidate if may_accept_loss else None)):
            run.excuse(begin, cut)  # the last writes may have reached only the other replica
        return run.writer.acknowledged_since(booted) > 0

    if not run.wait(takes_writes, RECOVERY_SECONDS):
        raise Violation(f"there is no way to a master without {master}: {run.status_text()}")
    master.power_on()


def cable(run: Run) -> None:
    """A machine's cable is pulled, for a moment or until the others go on without it."""
    machine, seconds = run.any_machine(), run.random.choice([1, 4, 8])
    run.log(f"{run.describe(machine)} is cut off")
    with run.unplugged(machine):
        run.pause(seconds)
        if seconds == 8:
            run.await_writes(f"while {machine} is cut off")


def kill_daemon(run: Run) -> None:
    """koinode is killed, and systemd starts it again."""
    machine = run.any_machine()
    run.log(f"on {run.describe(machine)}")
    machine.run("systemctl kill --kill-whom=main --signal=KILL koinode")


def kill_database(run: Run) -> None:
    """The database server is killed."""
    machine = run.any_machine()
    run.log(f"on {run.describe(machine)}")
    if not (pids := machine.processes(run.database.program)):
        raise NotApplied("no server runs")
    machine.signal("KILL", pids[:1])


def freeze_database(run: Run) -> None:
    """The master's database server hangs."""
    master, program = run.master, run.database.program
    master.signal("STOP", master.processes(program))
    run.watch()
    master.signal("CONT", master.processes(program))


def full_disk(run: Run) -> None:
    """The master's data disk is full."""
    with run.master.full_disk():
        run.watch()
        run.pause(run.random.uniform(0, 10))


def full_standby_disk(run: Run) -> None:
    """The data disk of a standby is full."""
    standby = run.standby()
    run.log(f"on {standby}")
    with standby.full_disk():
        run.watch()


ACTIONS = [
    Action(perform)
    for perform in (
        power_master,
        power_standby,
        power_all,
        power_all_without_master,
        cable,
        kill_daemon,
        kill_database,
        freeze_database,
        full_disk,
        full_standby_disk,
    )
]
