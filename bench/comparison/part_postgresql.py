"""The part postgresql: idle cost, write outages and a changed setting under koi and under Patroni."""

from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager
from functools import partial

from bench.comparison import part_idle
from bench.comparison.hosts import NAMES
from bench.comparison.options import Options, record_failure, say
from bench.comparison.results import Part
from bench.comparison.versions import reason_to_skip, version
from bench.patroni_site import PROGRAM, TIMERS, PatroniSite
from bench.postgresql_load import RATE, ROWS, create_accounts, loaded_outage
from bench.postgresql_outage import KoiSite, outage
from bench.postgresql_reload import reload_time
from harness.cluster import Failure
from harness.pgclient import DatabaseError, server_programs

Site = KoiSite | PatroniSite
PROFILE = "normal"
RESTING_PAUSE = 0.5  # between the rows of the client whose cluster is not being measured
SPARE_CONNECTIONS = 50
LOADED = "postgresql lost busy"


def new_site(name: str, max_connections: int, options: Options, part: Part) -> Site:
    programs = server_programs()
    assert programs is not None
    database = f"PostgreSQL {programs.parent.name} with a synchronous standby"
    site: Site
    roots = {build.name: build.root for build in options.builds}
    if name in roots:
        site = KoiSite(PROFILE, max_connections, roots[name])
        settings = f"profile {PROFILE}, {database}"
    else:
        site = PatroniSite(programs, max_connections)
        timers = ", ".join(f"{key} {value}" for key, value in TIMERS.items())
        settings = f"{version(PROGRAM)}, {timers}, etcd on each node with heartbeat-interval 30, {database}"
    part.configurations[f"{name} with PostgreSQL"] = settings
    return site


@contextmanager
def new_sites(
    names: list[str], max_connections: int, options: Options, part: Part
) -> Iterator[dict[str, Site]]:
    sites: dict[str, Site] = {}
    try:
        for name in names:
            sites[name] = new_site(name, max_connections, options, part)
        yield sites
    finally:
        with ExitStack() as cleanup:
            for site in sites.values():
                cleanup.callback(site.remove)


def with_writes(site: Site, measure_outage: Callable[[], float]) -> float:
    site.writer.pause = 0.005
    try:
        millis = measure_outage()
    finally:
        site.writer.pause = RESTING_PAUSE
    site.await_replicating()
    if lost := site.lost_rows():
        raise Failure(f"{len(lost)} acknowledged rows were lost")
    return millis


def move(site: Site) -> float:
    return with_writes(site, partial(outage, site, site.move))


def lose_node(site: Site) -> float:
    return with_writes(site, partial(outage, site, site.power_off))


def lose_busy_node(site: Site, connections: int, number: int) -> float:
    return with_writes(site, partial(loaded_outage, site, connections, number % 2))


def start_client(site: Site) -> None:
    site.start_writer()
    site.writer.pause = RESTING_PAUSE


def each_site(sites: dict[str, Site], part: Part, metric: str, step: Callable[[Site], float | None]) -> None:
    """Records the figure, if the step gives one. A site that fails is removed, lest it slow the others."""
    for name, site in list(sites.items()):
        try:
            millis = step(site)
        except (Failure, DatabaseError, OSError) as failure:
            record_failure(part, metric, name, failure)
            sites.pop(name).remove()
            continue
        if millis is not None:
            part.series(metric, name).add(millis)
            say(f"{name}, {metric}: {millis:.0f} ms")


def idle_subject(name: str, site: Site) -> part_idle.Subject:
    assert site.network is not None
    namespaces = [site.network.machine(each) for each in NAMES]
    return part_idle.Subject("postgresql", name, namespaces, site.await_replicating)


def measure_quiet(names: list[str], options: Options, part: Part) -> None:
    with new_sites(names, 100, options, part) as sites:
        each_site(sites, part, "postgresql move", lambda site: site.install())
        if "idle" in options.rows:
            part_idle.measure_subjects([idle_subject(*each) for each in sites.items()], options, part)
        each_site(sites, part, "postgresql move", start_client)
        for _ in range(options.postgresql_rounds):
            for row, fault in (("move", move), ("lost", lose_node)):
                if row in options.rows:
                    each_site(sites, part, f"postgresql {row}", fault)
        if "reload" not in options.rows:
            return
        each_site(sites, part, "postgresql reload", lambda site: site.prepare_changes())
        for _ in range(options.postgresql_rounds):
            each_site(sites, part, "postgresql reload", reload_time)


def measure_loaded(names: list[str], options: Options, part: Part) -> None:
    with new_sites(names, options.connections + SPARE_CONNECTIONS, options, part) as sites:
        each_site(sites, part, LOADED, lambda site: site.install())
        each_site(sites, part, LOADED, start_client)
        each_site(sites, part, LOADED, create_accounts)
        for number in range(options.postgresql_rounds):
            each_site(
                sites, part, LOADED, partial(lose_busy_node, connections=options.connections, number=number)
            )


def measure(options: Options, part: Part) -> None:
    part.connections = options.connections
    part.method = (
        f"{part_idle.method(options)} Then a client commits a row every 5 ms; the outage is the longest time "
        "between two acknowledged rows. A lost node is unplugged and all its processes are killed. A run "
        "that loses a row has failed. The setting is work_mem, by `koi apply --settle 0` and by Patroni's "
        f"REST API. In a busy cluster, each server has {options.connections:,} connections of pgbench with "
        f"{RATE} transactions a second. One standby, in turns, has an update of {ROWS:,} rows to replay, and "
        "replays for a tenth of the time. koi's client uses the virtual IP, and Patroni's tries the nodes "
        "in turn."
    )
    if (reason := reason_to_skip("PostgreSQL")) is not None:
        part.skipped["PostgreSQL"] = reason
        return
    kois = [build.name for build in options.builds if options.runs(build.name, part)]
    rivals = ["Patroni"] if options.runs("Patroni", part) else []
    if set(options.rows) != {"lost-busy"}:
        measure_quiet(kois + rivals, options, part)
    if "lost-busy" in options.rows:
        for names in (kois, rivals):
            measure_loaded(names, options, part)
