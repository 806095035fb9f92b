"""What a fleet costs: leader CPU, memory, traffic and failover time by the number of runners.

Three real electors with a store run on loopback, in a network namespace of their own.
Every five runners share one group. Up to --real runners are real daemons with guards. Larger fleets consist
of light runners: the same daemon code in one JVM, each with its own UDP socket and address, but with disk,
scripts and guards in memory, so that these take no time. Up to --normal runners have profile normal. Larger
fleets have profile relaxed: on two cores they delay their electors for longer than a normal lease allows.

Real runners start at once, light ones as processor time allows. After a rest, the idle cluster is observed;
any demotion is a false failover. Then half the masters lose power at once, and at last the leader does. The
end of the leases is taken as the earliest moment at which the leader may end one: its wait after a renewal
that came one interval before the loss. The records of the runners' scripts show whether a group ever had
two masters. Of several rounds, the table gives the median, and for counts of what went wrong the highest.

The default run takes about 6 minutes, and nothing else should run meanwhile. It prints a table and writes a
plot, also if a size overloads the machine. It exits with 1 then, if a group had two masters, or if a target
is missed from 100 runners on.
"""

import argparse
import signal
import statistics
import subprocess
import sys
import time
from pathlib import Path

from bench import report, scale_reads, scale_report, scale_traffic
from bench.processes import cpu_seconds, guards, resident_mb
from bench.scale_report import Result
from bench.scale_site import LARGE_REAL_TIME, NORMAL, RELAXED, Site, if_allowed
from harness.cluster import ROOT, Failure, Node, await_that

SETTLE_SECONDS = 120
MAX_RUNNERS = 2000


def processes(node: Node) -> list[int]:
    """The daemon with its guards."""
    assert node.process is not None
    return [node.process.pid, *map(int, guards(node.process.pid))]


def await_leader(site: Site) -> Node:
    leader: Node = await_that(site.leader, SETTLE_SECONDS, "an elector leads", pause=0.3)
    return leader


def await_masters(site: Site) -> None:
    def complete() -> bool:
        return len(site.records().holders()) == len(site.groups)

    await_that(complete, SETTLE_SECONDS, f"all {len(site.groups)} groups have a master", pause=0.3)


def last_promote(site: Site) -> float:
    return max(term.begin for term in site.records().terms)


def observe(site: Site, seconds: float) -> None:
    """Waits, but ends the benchmark as soon as a process has ended."""
    end = time.monotonic() + seconds
    while (left := end - time.monotonic()) > 0:
        time.sleep(min(left, 1))
        site.records()


def status_millis(leader: Node) -> float:
    """With a large fleet's priority: on a real elector the command does not wait for the runners."""
    command = [*if_allowed(LARGE_REAL_TIME), str(ROOT / "bin/koi"), "-f", str(leader.conf), "status"]
    zero = time.monotonic()
    done = subprocess.run(command, text=True, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, check=False)
    if done.returncode not in (0, 4):  # 4: degraded, as by late guards
        raise Failure(f"koi status ended with {done.returncode}: {done.stdout[:2000]}")
    return 1000 * (time.monotonic() - zero)


def measure(site: Site, rest: float, seconds: float) -> Result:
    site.configure()
    for node in site.electors:
        node.start()
    await_leader(site)
    started = time.time()
    site.start_runners()
    running = time.time()
    await_masters(site)
    start_seconds = max(running, last_promote(site)) - started
    observe(site, rest)
    await_masters(site)

    leader = await_leader(site)
    fleet = [] if site.fleet is None else [site.fleet.pid]
    parts = [
        processes(leader),
        [pid for node in site.electors if node is not leader for pid in processes(node)],
        fleet or [pid for name in site.runners for pid in processes(site.nodes[name])],
    ]
    if site.light:
        site.ask_fleet("late")
    idle_since, dropped = time.time(), scale_traffic.dropped()
    cpu, traffic = [sum(map(cpu_seconds, part)) for part in parts], scale_traffic.totals()
    observe(site, seconds)
    elapsed = time.time() - idle_since
    percent = [100 * (sum(map(cpu_seconds, p)) - c) / elapsed for p, c in zip(parts, cpu, strict=True)]
    datagrams, size = (
        (now - then) / elapsed for now, then in zip(scale_traffic.totals(), traffic, strict=True)
    )
    dropped = scale_traffic.dropped() - dropped
    late = int(site.ask_fleet("late")) if site.light else None
    megabytes = sum(map(resident_mb, parts[0]))
    if site.leader() is not leader:
        raise Failure(f"{leader.name} lost the lead while the cluster was idle")

    sample = min(seconds, 8)
    port_datagrams, port_bytes = scale_traffic.by_port(sample)
    holding = set(site.records().holders().values())
    idle = [site.port_of[name] for name in site.runners if name not in holding]
    status = statistics.median(status_millis(leader) for _ in range(5))
    answer_millis = scale_reads.single_status(leader)
    polled_wait_millis = scale_reads.longest_wait_beside_readers(leader)
    await_masters(site)
    false_failovers = site.records().demotions(idle_since)

    holders = site.records().holders()
    lost = [holders[group] for group in site.groups[::2] if group in holders]
    killed = site.kill(lost)
    await_masters(site)
    failover = last_promote(site) - killed
    observe(site, 2 * site.profile.soft)
    false_failovers += site.records().demotions(killed)

    leader_lost = time.time()
    await_leader(site).kill()
    observe(site, site.profile.soft + 3)
    await_leader(site)
    await_masters(site)
    for first, second in site.records().overlaps():
        print(f"bench/scale: two masters: {first} and {second}", file=sys.stderr)
    return Result(
        runners=len(site.runners),
        light=site.light,
        profile=site.profile.name,
        groups=len(site.groups),
        start_seconds=start_seconds,
        idle_seconds=seconds,
        false_failovers=false_failovers,
        leader_cpu_percent=percent[0],
        follower_cpu_percent=percent[1] / (len(site.electors) - 1),
        leader_megabytes=megabytes,
        datagrams=datagrams,
        kilobytes=size / 1000,
        runner_datagrams=statistics.mean(port_datagrams[port] for port in idle) / sample,
        runner_bytes=statistics.mean(port_bytes[port] for port in idle) / sample,
        dropped=dropped,
        status_millis=status,
        answer_millis=answer_millis,
        polled_wait_millis=polled_wait_millis,
        lost_masters=len(lost),
        failover_millis=1000 * failover,
        after_lease_millis=1000 * (failover - site.profile.wait + site.profile.renew),
        moved_with_leader=site.masters.demotions(leader_lost),
        overlaps=len(site.masters.overlaps()),
        runners_cpu_percent=percent[2],
        runners_late_millis=late,
    )


def measure_size(asked: argparse.Namespace, runners: int, round_number: int) -> Result:
    print(f"bench/scale: round {round_number}, {runners} runners", file=sys.stderr, flush=True)
    with Site(runners, runners > asked.real, NORMAL if runners <= asked.normal else RELAXED) as site:
        try:
            return measure(site, asked.rest, asked.seconds)
        except Failure:
            print(site.complaints(), file=sys.stderr)
            raise
        finally:
            if asked.logs:
                site.copy_logs(asked.logs / (f"{runners}-{round_number}" if asked.n > 1 else str(runners)))


def measure_all(asked: argparse.Namespace) -> list[Result]:
    """Each round goes up to the first size that fails, as one does that overloads the machine."""
    results: list[Result] = []
    for round_number in range(1, asked.n + 1):
        for runners in asked.sizes:
            try:
                results.append(measure_size(asked, runners, round_number))
            except Failure as failure:
                if not results:
                    raise
                print(f"bench/scale: {runners} runners: {failure}", file=sys.stderr)
                break
            if asked.json:
                scale_report.save(asked.json, results, report.where())
    return results


def sizes(text: str) -> list[int]:
    numbers = sorted({int(word) for word in text.split(",")})
    if not 2 <= numbers[0] <= numbers[-1] <= MAX_RUNNERS:
        raise argparse.ArgumentTypeError(f"each size must be from 2 to {MAX_RUNNERS}")
    return numbers


def parse() -> argparse.Namespace:
    parser = argparse.ArgumentParser(
        prog="bench/scale", description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    add = parser.add_argument
    add("--sizes", type=sizes, default="3,10,100,250,500", help="numbers of runners (%(default)s)")
    add("-n", type=int, default=1, help="rounds, each with new clusters of all sizes (1)")
    add("--real", type=int, default=10, metavar="N", help="the largest size with real daemons (10)")
    add("--normal", type=int, default=250, metavar="N", help="the largest size with profile normal (250)")
    add("--rest", type=float, default=10, help="seconds between the start and the observation (10)")
    add("--seconds", type=float, default=20, help="for which the idle cluster is observed (20)")
    add("--svg", type=Path, default=ROOT / "build/scale.svg", help="the plot (build/scale.svg)")
    add("--json", type=Path, help="save the results there, after each size")
    add("--from-json", type=Path, metavar="JSON", help="measure nothing, report saved results")
    add("--logs", type=Path, metavar="FOLDER", help="keep the nodes' logs there")
    add("--markdown", action="store_true", help="print a block for docs/reference/performance.md")
    asked = parser.parse_args()
    if asked.rest < 0 or asked.seconds <= 0:
        parser.error("--seconds must be positive, and --rest not negative")
    if asked.n < 1:
        parser.error("-n must be at least 1")
    for path in (asked.svg, asked.json):
        if path is not None and path.parent != ROOT / "build" and not path.parent.is_dir():
            parser.error(f"cannot write {path}: {path.parent} is not a folder")
    return asked


def main() -> int:
    asked = parse()
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))
    try:
        if asked.from_json:
            results, where = scale_report.load(asked.from_json)
        else:
            subprocess.run([ROOT / "bin/build"], check=True)
            scale_traffic.enter_namespace()
            results, where = measure_all(asked), report.where()
        results = scale_report.summaries(results)
        print(scale_report.table(results, asked.markdown), end="\n\n")
        asked.svg.parent.mkdir(exist_ok=True)
        asked.svg.write_text(scale_report.plot(results))
    except (Failure, OSError, ValueError) as failure:
        print(f"bench/scale: {failure}", file=sys.stderr)
        return 1
    except KeyboardInterrupt:
        return 130
    checks = scale_report.targets(results)
    if not asked.from_json:
        complete = {result.runners for result in results if result.rounds == asked.n}
        incomplete = [size for size in asked.sizes if size not in complete]
        checks += [(f"a run with {size:,} runners ends", False) for size in incomplete]
    for what, met in checks:
        print(f"- {'met' if met else 'MISSED'}: {what}")
    print(f"\n{where}")
    print(f"bench/scale: the plot is {asked.svg}", file=sys.stderr)
    return 0 if all(met for _, met in checks) else 1


if __name__ == "__main__":
    sys.exit(main())
