"""The parts vip, cold and busy: a virtual IP under koi, keepalived and Pacemaker."""

import time
from contextlib import ExitStack
from dataclasses import replace

from bench.comparison import intervals
from bench.comparison.faults import FAULTS, OVERLAP_PATIENCE, Fault, inject
from bench.comparison.hosts import Lan
from bench.comparison.keepalived import Keepalived
from bench.comparison.koi import Koi
from bench.comparison.observer import Observer
from bench.comparison.options import Options, record_failure, say
from bench.comparison.pacemaker import Pacemaker
from bench.comparison.product import VipProduct
from bench.comparison.results import Part
from harness.cluster import Failure


def vip_products(options: Options, part: Part) -> list[VipProduct]:
    kois = (Koi(each, options.profile, probe_millis=options.probe_millis) for each in options.builds)
    known = (*kois, Keepalived(), Pacemaker(options.token_millis))
    products: list[VipProduct] = [product for product in known if options.runs(product.name, part)]
    part.configurations |= {product.name: product.describe() for product in products}
    return products


def measure_faults(options: Options, part: Part) -> None:
    part.method = (
        "A client pings every millisecond and tells the nodes apart by MAC address; gaps under 3 ms count as "
        "0. Two masters is the time in which two nodes have the address, by netlink; "
        f'"until healed" if it outlasts the takeover by {OVERLAP_PATIENCE:g} s. A silent node is taken off '
        "the switch with its link up. SIGKILL goes to koi's JVM but not its guards, to both keepalived "
        "processes, or to Corosync and all of Pacemaker's daemons. Faults hit the master, which is the "
        "leader (Pacemaker: the DC) only where the row says so."
    )
    run_faults(options, part, vip_products(options, part))


def run_faults(options: Options, part: Part, products: list[VipProduct], prefix: str = "") -> None:
    """The names of the figures begin with the prefix."""
    chosen = [fault for fault in FAULTS if not options.faults or fault.name in options.faults]
    faults = [replace(fault, name=prefix + fault.name) for fault in chosen]
    with ExitStack() as cleanup:
        clusters = {product: cleanup.enter_context(ExitStack()) for product in products}

        def start_anew(product: VipProduct) -> None:
            clusters[product].close()
            clusters[product].enter_context(product).start_all()

        def await_start(product: VipProduct) -> None:
            try:
                product.await_master()
            except Failure as failure:
                record_failure(part, "start", product.name, failure)
                clusters.pop(product).close()

        for product in products:
            start_anew(product)
        for product in products:
            await_start(product)
        for fault in faults * options.vip_rounds:
            for product in [each for each in clusters if fault.applies_to(each)]:
                if not run_fault(product, fault, part):
                    start_anew(product)
                    await_start(product)


def run_fault(product: VipProduct, fault: Fault, part: Part) -> bool:
    try:
        outcome = inject(product, fault)
    except Failure as failure:
        record_failure(part, f"{fault.name} gap", product.name, failure)
        for figure in ("takeover", "overlap"):
            part.series(f"{fault.name} {figure}", product.name).failures.append(str(failure).splitlines()[0])
        return False
    figures = {name: 1000 * seconds for name, seconds in outcome.items()}
    for name, millis in figures.items():
        part.series(f"{fault.name} {name}", product.name).add(millis)
    say(f"{product.name}, {fault.name}: " + ", ".join(f"{name} {ms:.0f} ms" for name, ms in figures.items()))
    if isinstance(product, Koi) and figures["overlap"] > 0:
        say(product.with_logs(f"{product.name} had two masters"))
    return True


def measure_cold_start(options: Options, part: Part) -> None:
    part.method = "From starting three configured nodes without state until one has the address."
    for product in vip_products(options, part) * options.cold_rounds:
        try:
            # Not by ping: the client repeats an unanswered ARP request only once a second.
            with product, Observer(product.lan, pings=False) as observer:
                begin = time.monotonic()
                product.start_all()
                observer.wait_until(lambda recording: recording.holdings, "a node has the address")
                millis = 1000 * (observer.recording().holdings[0].begin - begin)
        except Failure as failure:
            record_failure(part, "cold start", product.name, failure)
        else:
            part.series("cold start", product.name).add(millis)
            say(f"{product.name}, cold start: {millis:.0f} ms")


def measure_busy(options: Options, part: Part) -> None:
    part.seconds = options.busy_seconds
    part.method = (
        f"All clusters run for {options.busy_seconds:g} s beside {options.busy_processes} busy loops, "
        "each in its own session. A false failover is any time that a node adds the address."
    )
    with ExitStack() as cleanup:
        observers = {}
        for product in vip_products(options, part):
            try:
                cleanup.enter_context(product).start_all()
                product.await_master()
                observers[product.name] = cleanup.enter_context(Observer(product.lan, pings=False))
            except Failure as failure:
                record_failure(part, "false failovers", product.name, failure)
        begin = time.monotonic()
        with ExitStack() as load:
            lan = Lan(["load"])
            load.callback(lan.remove)
            # The loops wait for the file, or the first ones would slow down the start of the others.
            loop = "until [ -e /run/go ]; do sleep 0.5; done; while :; do :; done"
            for _ in range(options.busy_processes):
                lan.hosts["load"].spawn("sh", "-c", loop)
            lan.hosts["load"].write("/run/go", "")
            time.sleep(0.5 + options.busy_seconds)
        for name, observer in observers.items():
            holdings = observer.recording().holdings
            count = intervals.acquisitions(holdings, begin)
            if count == 0 and not intervals.current_holders(holdings):
                record_failure(part, "false failovers", name, Failure("no node has the address any more"))
            else:
                part.series("false failovers", name).add(count)
