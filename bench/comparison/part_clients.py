"""The part clients: failed transactions and the longest wait, in a planned move and a power cut."""

from collections.abc import Callable
from contextlib import ExitStack
from functools import partial

from bench.comparison import client_paths as paths
from bench.comparison import clients
from bench.comparison.build import THIS_BUILD
from bench.comparison.faults import successor
from bench.comparison.hosts import Host
from bench.comparison.keepalived import Keepalived
from bench.comparison.koi import Koi
from bench.comparison.options import Options, record_failure, say
from bench.comparison.part_postgresql import new_sites
from bench.comparison.product import VipProduct
from bench.comparison.results import Part
from bench.comparison.versions import reason_to_skip, version
from bench.postgresql_outage import KoiSite
from harness.cluster import Failure
from harness.pgclient import DatabaseError
from harness.postgresql_site import APPLICATION


def record(part: Part, row: str, product: str, outcome: clients.Outcome) -> None:
    part.series(f"{row} failed", product).add(outcome.failed)
    part.series(f"{row} wait", product).add(1000 * outcome.longest_wait)
    say(f"{product}, {row}: {outcome.failed} failed, longest wait {1000 * outcome.longest_wait:.0f} ms")


def is_installed(program: str, part: Part) -> bool:
    if (reason := reason_to_skip(program)) is not None:
        part.skipped[program] = reason
    return reason is None


def measure_database(name: str, options: Options, part: Part) -> None:
    def run_faults(path: str, conninfo: str) -> None:
        connect = partial(paths.database_session, conninfo, client)
        for kind, fault in [("move", site.move), ("cut", site.power_off)] * options.client_rounds:
            site.power_on()
            strike = partial(fault, site.await_replicating())
            record(part, f"{path} {kind}", name, clients.observe(connect, strike, paths.DATABASE_LIMIT))

    with new_sites([name], 100, options, part) as sites:
        site = sites[name]
        site.install()
        assert site.network is not None
        client = site.network.machine("client")
        if not isinstance(site, KoiSite):
            part.configurations["HAProxy"] = f"{version('haproxy', '-v')}, {paths.HAPROXY_CHECKS}"
            with paths.proxy(client, ["haproxy", "-q", "-n", "200", "-f", "conf"], conf=paths.HAPROXY):
                run_faults("direct", paths.THROUGH_HAPROXY)
            return
        run_faults("direct", APPLICATION)
        if name == THIS_BUILD.name and is_installed("PgBouncer", part):
            part.configurations["PgBouncer"] = f"{version('pgbouncer')}, transaction pooling, paused by koi"
            with paths.proxy(
                client, ["pgbouncer", "-q", "ini"], ini=paths.PGBOUNCER, users=paths.PGBOUNCER_USERS
            ):
                site.power_on()
                site.prepare_changes()
                site.add_keys(site.await_replicating(), paths.POOLER_KEYS)
                run_faults("pooled", paths.THROUGH_PGBOUNCER)


def measure_address(product: VipProduct, options: Options, part: Part) -> None:
    def move(master: Host) -> None:
        product.move(master, successor(product, master))
        product.wait_until(lambda: not master.has_vip(), f"the address has left {master.name}")

    def cut(master: Host) -> None:
        product.lan.disconnect(master)
        master.reset()

    def power_on(master: Host) -> None:
        product.lan.reconnect(master)
        product.start(master)

    part.configurations[product.name] = product.describe()
    with product, ExitStack() as servers:
        for host in product.hosts:
            servers.enter_context(paths.echo_server(host.namespace))
        product.start_all()
        connect = partial(paths.echo_session, product.lan.client)
        faults: list[tuple[str, Callable[[Host], None], Callable[[Host], None]]] = [
            ("move", move, product.finish_move),
            ("cut", cut, power_on),
        ]
        for kind, fault, repair in faults * options.client_rounds:
            master = product.await_master()
            outcome = clients.observe(connect, partial(fault, master), paths.ECHO_LIMIT)
            record(part, f"echo {kind}", product.name, outcome)
            repair(master)


def measure(options: Options, part: Part) -> None:
    part.method = (
        f"{clients.COUNT} clients keep a connection each, without time-outs or keepalive settings. A "
        f"transaction takes {1000 * clients.WORK_SECONDS:g} ms on the server, and the client then rests as "
        f"long on average. After an error it connects again in {1000 * clients.RETRY_SECONDS:g} ms; each "
        "failed attempt counts. A wait lasts from the first attempt until one succeeds. A client hangs if it "
        f"has no answer from PostgreSQL in {paths.DATABASE_LIMIT} s, or from the echo service in "
        f"{paths.ECHO_LIMIT} s. koi's clients use the virtual IP, and Patroni's use HAProxy. HAProxy and "
        "PgBouncer run on the clients' machine. The products run one after the other."
    )
    databases = [build.name for build in options.builds if options.runs(build.name, part)]
    if options.runs("Patroni", part) and is_installed("HAProxy", part):
        databases.append("Patroni")
    for name in databases if is_installed("PostgreSQL", part) else ():
        try:
            measure_database(name, options, part)
        except (Failure, DatabaseError, OSError) as failure:
            record_failure(part, "database clients", name, failure)
    for product in (*(Koi(build, options.profile) for build in options.builds), Keepalived()):
        try:
            if options.runs(product.name, part):
                measure_address(product, options, part)
        except (Failure, OSError) as failure:
            record_failure(part, "echo clients", product.name, failure)
