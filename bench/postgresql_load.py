"""The write outage after a lost node, when each server has many connections and a standby lags."""

import os
import signal
from contextlib import ExitStack, suppress

from bench.comparison.hosts import processes_in
from bench.patroni_site import ADDRESSES, PatroniSite
from bench.postgresql_outage import KoiSite, outage
from harness.cluster import Failure, await_that
from harness.pgbench import Pgbench, SlowReplay, cheap_verifier, startup_processes
from harness.postgresql_site import PATIENCE

ROWS = 100_000
RATE = 50  # transactions a second on each server
# The standby that lags replays for a tenth of the time.
REPLAY_HELD, REPLAY_FREE = 0.09, 0.01
PICK = f"\\set id random(1, {ROWS})\n"
WRITE = PICK + "UPDATE accounts SET balance = balance + 1 WHERE id = :id;\n"
READ = PICK + "SELECT balance FROM accounts WHERE id = :id;\n"


def create_accounts(site: KoiSite | PatroniSite) -> None:
    site.as_superuser(
        site.await_replicating(),
        f"CREATE USER teller PASSWORD '{cheap_verifier('teller')}'",
        "CREATE TABLE accounts (id int PRIMARY KEY, balance int)",
        f"INSERT INTO accounts SELECT generate_series(1, {ROWS}), 0",
        "GRANT ALL ON accounts TO teller",
    )


def loaded_outage(site: KoiSite | PatroniSite, connections: int, lagging: int) -> float:
    """In milliseconds. `lagging` is 0 for the first standby by name, and 1 for the second."""
    master, network = site.await_replicating(), site.network
    assert network is not None
    with ExitStack() as cleanup:
        loads = []
        for name, address in ADDRESSES.items():
            conninfo = f"host={address} user=teller password=teller dbname=postgres"
            script = WRITE if name == master else READ
            loads.append(Pgbench(conninfo, network.machine("client"), connections, RATE, script))
            cleanup.callback(loads[-1].stop)
            await_that(lambda: loads[-1].commits or loads[-1].error, PATIENCE, "pgbench has connected", 0.1)
        standby = [name for name in ADDRESSES if name != master][lagging]
        replay = startup_processes(processes_in(network.machine(standby)))
        if not replay:
            raise Failure(f"no process replays WAL on {standby}")
        slow = SlowReplay(lambda: replay, REPLAY_HELD, REPLAY_FREE)
        slow.standing_still = True
        slow.start()
        cleanup.callback(slow.stop)
        site.as_superuser(master, "UPDATE accounts SET balance = balance + 1")
        # A machine without power takes no processor time. The end of a thousand backends would take it from
        # the other nodes, so they stay until writes succeed again. Without clients they sleep.
        managers = [
            pid for pid, program in processes_in(network.machine(master)).items() if program != "postgres"
        ]

        def lose(name: str) -> None:
            if errors := [load.error for load in loads if load.error]:
                raise Failure(errors[0])
            slow.standing_still = False
            network.unplug(name, "lan")
            for pid in managers:
                with suppress(ProcessLookupError):  # It was a script.
                    os.kill(pid, signal.SIGSTOP)

        return outage(site, lose, site.power_off)
