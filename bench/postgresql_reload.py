"""How long a setting that needs only a reload takes, from the command to all three servers."""

import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack

from bench.patroni_site import ADDRESSES, PatroniSite
from bench.postgresql_outage import KoiSite
from harness.cluster import await_that
from harness.pgclient import Connection
from harness.postgresql_site import PATIENCE


def reload_time(site: KoiSite | PatroniSite) -> float:
    """In milliseconds, until a session on each server has another work_mem."""
    master, network = site.await_replicating(), site.network
    assert network is not None
    with ExitStack() as cleanup:
        sessions = [
            cleanup.enter_context(Connection(site.conninfo(name), namespace=network.machine("client")))
            for name in ADDRESSES
        ]
        value = "6MB" if sessions[0].query("SHOW work_mem") == [["5MB"]] else "5MB"
        begin = time.monotonic()
        command = cleanup.enter_context(ThreadPoolExecutor()).submit(site.set, master, "work_mem", value)

        def has_arrived() -> bool:
            if command.done():
                command.result()  # raises its failure
            return all(session.query("SHOW work_mem") == [[value]] for session in sessions)

        await_that(has_arrived, PATIENCE, "all servers have the setting", 0.02)
        measured = 1000 * (time.monotonic() - begin)
        command.result()
    return measured
