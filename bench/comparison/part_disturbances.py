"""The part disturbances: what short faults cost the clients of PostgreSQL, and how long a failover takes."""

import time
from contextlib import suppress
from functools import partial

from bench.comparison import client_paths as paths
from bench.comparison import clients
from bench.comparison.hosts import NAMES
from bench.comparison.options import PLAIN, Options, record_failure, say
from bench.comparison.part_clients import is_installed
from bench.comparison.part_postgresql import PROFILE, lose_node, start_client
from bench.comparison.results import Part
from bench.comparison.versions import version
from bench.patroni_site import HANDSHAKE, PROGRAM, PatroniSite
from bench.plain_site import PlainSite
from bench.postgresql_outage import KoiSite
from harness.cluster import Failure, await_that
from harness.disturbances import DISTURBANCES, Disturbance
from harness.pgclient import Connection, DatabaseError, server_programs
from harness.postgresql_site import APPLICATION, PATIENCE

COUNT = 10


class Trial:
    """The measurements of one product."""

    def __init__(self, name: str, site: KoiSite | PatroniSite | PlainSite, part: Part) -> None:
        if site.network is None or site.cgroups is None:
            raise Failure("pausing a machine needs cgroup v2")
        self.name, self.site, self.part = name, site, part
        self.network, self.cgroups = site.network, site.cgroups
        self.client: str = self.network.machine("client")
        self.nodes = ["a"] if isinstance(site, PlainSite) else list(NAMES)

    def record(self, metric: str, value: float) -> None:
        self.part.series(metric, self.name).add(value)
        say(f"{self.name}, {metric}: {value:.0f}")

    def servers(self) -> list[str]:
        return list(map(self.site.conninfo, NAMES)) if isinstance(self.site, PatroniSite) else [APPLICATION]

    def ways(self, master: str) -> dict[str, clients.Connect]:
        ways: dict[str, clients.Connect] = {"direct": self.through(self.servers())}
        if isinstance(self.site, KoiSite):
            pooler = self.site.conninfo(next(name for name in NAMES if name != master))
            ways["pooled"] = self.through([f"{pooler} port=6432"])
        return ways

    def through(self, servers: list[str]) -> clients.Connect:
        if len(servers) == 1:
            return partial(paths.database_session, servers[0], self.client)
        return partial(paths.host_list_session, servers, self.client)

    def serves_new_connection(self) -> bool:
        for server in self.servers():
            with (
                suppress(DatabaseError),  # not yet, or a standby
                Connection(server + paths.WRITABLE, paths.CONNECT_TIMEOUT, self.client, HANDSHAKE) as session,
            ):
                return session.query("SELECT 1") == [["1"]]
        return False

    def disturb(self, disturbance: Disturbance) -> None:
        def fault() -> None:
            disturbance.apply(self.network, self.cgroups, self.nodes, master)
            end = time.monotonic()
            await_that(self.serves_new_connection, PATIENCE, "a new connection is served", 0.02)
            self.record(f"direct {disturbance.name} new", 1000 * (time.monotonic() - end))

        master = self.site.await_replicating()
        for way, seen in clients.observe_all(self.ways(master), fault, paths.DATABASE_LIMIT, COUNT).items():
            self.record(f"{way} {disturbance.name} lost", seen.lost)
            self.record(f"{way} {disturbance.name} wait", 1000 * seen.longest_wait)

    def cut_port(self, site: KoiSite, with_host_list: bool) -> None:
        master = site.await_replicating()
        ways = self.ways(master)
        if with_host_list:
            ways["hosts"] = self.through([site.conninfo(name) for name in (master, *set(NAMES) - {master})])
        fault = partial(self.network.block_udp, master, "lan")
        for way, seen in clients.observe_all(ways, fault, paths.DATABASE_LIMIT, COUNT).items():
            self.record(f"{way} port wait", 1000 * seen.longest_wait)
        self.network.heal()

    def run(self, options: Options) -> None:
        site = self.site
        if isinstance(site, KoiSite):
            site.install_with_poolers()
        else:
            site.install()
        for disturbance in DISTURBANCES:
            self.disturb(disturbance)
        if isinstance(site, KoiSite):
            for number in range(options.failover_rounds):
                self.cut_port(site, with_host_list=number == 0)
        if not isinstance(site, PlainSite):
            start_client(site)
            for _ in range(options.failover_rounds):
                self.record("default failover", lose_node(site))


def new_site(name: str, options: Options, part: Part) -> KoiSite | PatroniSite | PlainSite:
    programs = server_programs()
    assert programs is not None
    part.configurations["PostgreSQL"] = programs.parent.name
    if name == "Patroni":
        part.configurations[name] = f"{version(PROGRAM)}, synchronous, with its and etcd's default timers"
        return PatroniSite(programs, default_timers=True)
    roots = {build.name: build.root for build in options.builds}
    return PlainSite() if name == PLAIN else KoiSite(PROFILE, root=roots[name])


def measure(options: Options, part: Part) -> None:
    part.method = (
        f"Each product has its default time-outs, and gets each disturbance once. {COUNT} clients as in part "
        "clients use koi's virtual IP or a list of Patroni's hosts, and as many use the template pgbouncer "
        f"on a standby's node. With a list, a client tries each host for {paths.CONNECT_TIMEOUT} s. A new "
        "connection is timed from the disturbance's end to the answer of a query. The failover is measured "
        "as in part postgresql."
    )
    if not (is_installed("PostgreSQL", part) and is_installed("PgBouncer", part)):
        return
    for name in (*(build.name for build in options.builds), "Patroni", PLAIN):
        if options.runs(name, part):
            site = new_site(name, options, part)
            try:
                Trial(name, site, part).run(options)
            except (Failure, DatabaseError, OSError) as failure:
                record_failure(part, "disturbances", name, failure)
            finally:
                site.remove()
