"""The part idle: CPU and memory at rest, in one window. The part postgresql does the same for its own."""

import statistics
import time
from collections.abc import Callable, Sequence
from contextlib import ExitStack
from dataclasses import dataclass

from bench.comparison import usage
from bench.comparison.etcd import Etcd
from bench.comparison.hosts import NAMES, processes_in
from bench.comparison.koi import Koi
from bench.comparison.options import Options, record_failure, say
from bench.comparison.part_vip import vip_products
from bench.comparison.product import Product
from bench.comparison.results import Part
from harness.cluster import Failure

RUNNER = "d"


@dataclass(frozen=True, eq=False)
class Subject:
    """Nodes whose mean is one figure."""

    role: str
    product: str
    namespaces: Sequence[str]
    await_healthy: Callable[[], object]
    scaffolding: frozenset[int] = frozenset()

    def cpu_seconds(self) -> float:
        # With host-init, which sleeps but inherits the time of orphans.
        return statistics.mean(usage.cpu_seconds(processes_in(each)) for each in self.namespaces)

    def megabytes(self) -> float:
        nodes = (processes_in(each).keys() - self.scaffolding for each in self.namespaces)
        return statistics.mean(map(usage.resident_megabytes, nodes))


def subject(role: str, product: Product, names: Sequence[str] = NAMES) -> Subject:
    hosts = [product.lan.hosts[name] for name in names]
    scaffolding = frozenset(pid for host in hosts for pid in host.own_pids)
    return Subject(role, product.name, [host.namespace for host in hosts], product.await_healthy, scaffolding)


def start_subjects(options: Options, part: Part, cleanup: ExitStack) -> list[Subject]:
    subjects = []
    for build in options.builds if options.runs("koi", part) else ():
        koi = cleanup.enter_context(Koi(build, "normal", runners=[RUNNER]))
        koi.start_all()
        part.configurations[f"{koi.name} as a store"] = (
            f"{koi.describe()}, and a fourth node that is no elector"
        )
        subjects += [subject("member", koi), subject("runner", koi, [RUNNER])]
        try:
            if (master := koi.await_master()).name == RUNNER:
                koi.move(master, koi.hosts[0])
        except Failure as failure:
            record_failure(part, "member cpu", koi.name, failure)
            del subjects[-2:]
    if options.runs("etcd", part):
        etcd = cleanup.enter_context(Etcd())
        etcd.start_all()
        part.configurations[etcd.name] = etcd.describe()
        subjects.append(subject("member", etcd))
    for product in vip_products(options, part):
        cleanup.enter_context(product).start_all()
        subjects.append(subject("vip", product))
    return subjects


def healthy(subjects: list[Subject], part: Part) -> list[Subject]:
    found = []
    for each in subjects:
        try:
            each.await_healthy()
            found.append(each)
        except Failure as failure:
            record_failure(part, f"{each.role} cpu", each.product, failure)
    return found


def method(options: Options) -> str:
    return (
        f"All clusters rest for {options.warm_up_seconds:g} s and are then measured together for "
        f"{options.idle_seconds:g} s. Figures are the mean of the nodes, each with all its processes, also "
        "koi's guards, drivers and scripts. Memory is what is resident, with a shared file once a node."
    )


def measure_subjects(started: list[Subject], options: Options, part: Part) -> None:
    subjects = healthy(started, part)
    if not subjects:
        return
    say("warming up")
    time.sleep(options.warm_up_seconds)
    before = {each: (each.cpu_seconds(), time.monotonic()) for each in subjects}
    time.sleep(options.idle_seconds)
    after = {each: (each.cpu_seconds(), time.monotonic()) for each in subjects}
    megabytes = {each: each.megabytes() for each in subjects}
    for each in healthy(subjects, part):
        used, elapsed = (end - begin for begin, end in zip(before[each], after[each], strict=True))
        part.series(f"{each.role} cpu", each.product).add(100 * used / elapsed)
        part.series(f"{each.role} memory", each.product).add(megabytes[each])


def measure(options: Options, part: Part) -> None:
    part.method = method(options)
    with ExitStack() as cleanup:
        measure_subjects(start_subjects(options, part, cleanup), options, part)
