"""The part postgresql: the write outage under koi and under Patroni, measured as in bench/postgresql."""

from collections.abc import Iterator
from contextlib import ExitStack

from bench.comparison.options import Options, record_failure, say
from bench.comparison.results import Part
from bench.comparison.versions import reason_to_skip, version
from bench.patroni_site import TIMERS, PatroniSite
from bench.postgresql_outage import KoiSite, outage
from harness.cluster import Failure
from harness.pgclient import DatabaseError, server_programs

Site = KoiSite | PatroniSite
PROFILE = "normal"
RESTING_PAUSE = 0.5  # between the rows of the client whose cluster is not being measured


def started_sites(
    options: Options, part: Part, metric: str, cleanup: ExitStack
) -> Iterator[tuple[str, Site]]:
    """Each with a client that is writing. One that does not start is a failure of `metric`."""
    programs = server_programs()
    if (reason := reason_to_skip("PostgreSQL")) is not None or programs is None:
        part.skipped["PostgreSQL"] = str(reason)
        return
    database = f"PostgreSQL {programs.parent.name} with a synchronous standby"
    for name in ("koi", "Patroni"):
        if not options.runs(name, part):
            continue
        site: Site
        if name == "koi":
            site = KoiSite(PROFILE)
            settings = f"profile {PROFILE}, {database}, the client uses a virtual IP"
        else:
            site = PatroniSite(programs)
            timers = ", ".join(f"{key} {value}" for key, value in TIMERS.items())
            settings = (
                f"{version('patroni')}, {timers}, etcd on each node with heartbeat-interval 30, {database}, "
                "the client tries the nodes in turn"
            )
        part.configurations[f"{name} with PostgreSQL"] = settings
        cleanup.callback(site.remove)
        try:
            site.begin()
        except (Failure, DatabaseError) as failure:
            record_failure(part, metric, name, failure)
        else:
            yield name, site


def run_fault(site: Site, metric: str) -> float:
    site.writer.pause = 0.005
    try:
        millis = outage(site, site.move if metric == "postgresql move" else site.power_off)
    finally:
        site.writer.pause = RESTING_PAUSE
    site.await_replicating()
    if lost := site.lost_rows():
        raise Failure(f"{len(lost)} acknowledged rows were lost")
    return millis


def measure(options: Options, part: Part) -> None:
    part.method = (
        "A client commits a row every 5 ms; the outage is the longest time between two acknowledged rows. A "
        "lost node is unplugged and all its processes are killed. A run that loses a row has failed."
    )
    with ExitStack() as cleanup:
        sites = {}
        for name, site in started_sites(options, part, "postgresql move", cleanup):
            site.writer.pause = RESTING_PAUSE
            sites[name] = site
        for metric in ("postgresql move", "postgresql lost") * options.postgresql_rounds:
            for name, site in list(sites.items()):
                try:
                    millis = run_fault(site, metric)
                except (Failure, DatabaseError, OSError) as failure:
                    record_failure(part, metric, name, failure)
                    del sites[name]  # its state is unknown
                else:
                    part.series(metric, name).add(millis)
                    say(f"{name}, {metric}: {millis:.0f} ms")
