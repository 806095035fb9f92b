"""koi beside its last release and Debian's keepalived, Pacemaker, etcd and Patroni: one table and one chart.

Needs root. Each product runs as three nodes in namespaces of their own, and nothing is left behind. The
products get the same service and the same faults, in turns. Nothing else should run meanwhile.

In every part, a baseline runs as a second koi, and the report names the rows that have become worse. It is
the last release, which is built once from the git history, or the checkout of --baseline.

parts:
  clients     failed transactions and the longest wait in a planned move and a power cut: PostgreSQL (koi,
              also through PgBouncer; Patroni with HAProxy) and a TCP service (koi, keepalived)
  disturbances
              lost connections and waits in five short faults, and the failover, with default time-outs:
              PostgreSQL (koi, also through PgBouncer; Patroni; one plain server)
  vip         a virtual IP: planned move, killed daemon, silent node (koi, keepalived, Pacemaker)
  cold        cold start to a virtual IP (the same)
  gateway     the faults of vip on two nodes (koi with tiebreak gateway, keepalived)
  fence       the same with a fence agent (koi with tiebreak fence, Pacemaker)
  postgresql  CPU and memory at rest; write outage in a planned move and after a lost node, also with many
              connections and a standby that lags; a setting that needs a reload (koi, Patroni)
  puts        put latency and puts a second (koi, etcd)
  idle        CPU and memory at rest (all but Patroni)
  busy        false failovers beside busy processes (as vip); ten minutes, so only with --part busy

The default run takes about an hour. Exit 1 if a run failed; a missed target is no failure.

examples:
  bench/rivals --save all.json
  bench/rivals --part postgresql --row move --row lost -n 5
  bench/rivals --part idle --product koi --baseline ../before
  bench/rivals --part vip --product koi --product keepalived -n 10
  bench/rivals --load all.json --part busy --save all.json
  bench/rivals --load all.json --markdown --chart docs/images/rivals.svg
"""

import argparse
import dataclasses
import subprocess
import sys
import time
import unittest
from collections.abc import Callable
from pathlib import Path

from bench import report
from bench.comparison import (
    chart,
    part_clients,
    part_disturbances,
    part_fence,
    part_gateway,
    part_idle,
    part_postgresql,
    part_puts,
    part_vip,
    table,
)
from bench.comparison.build import THIS_BUILD, Build, last_release, other_checkout
from bench.comparison.faults import FAULTS
from bench.comparison.options import POSTGRESQL_ROWS, PRODUCTS, Options, say
from bench.comparison.results import Part, Results
from harness.case import lacking
from harness.cluster import ROOT, Failure

PARTS: dict[str, Callable[[Options, Part], None]] = {
    "clients": part_clients.measure,
    "disturbances": part_disturbances.measure,
    "vip": part_vip.measure_faults,
    "cold": part_vip.measure_cold_start,
    "gateway": part_gateway.measure,
    "fence": part_fence.measure,
    "postgresql": part_postgresql.measure,
    "puts": part_puts.measure,
    "idle": part_idle.measure,
    "busy": part_vip.measure_busy,
}
ROUNDS = ("vip_rounds", "cold_rounds", "client_rounds", "postgresql_rounds", "failover_rounds", "put_rounds")
SHORT = Options(
    vip_rounds=1,
    cold_rounds=1,
    client_rounds=1,
    postgresql_rounds=1,
    failover_rounds=1,
    connections=50,
    put_rounds=1,
    put_seconds=2,
    warm_up_seconds=5,
    idle_seconds=5,
    busy_seconds=30,
)


def positive(text: str) -> int:
    if not text.isdecimal() or int(text) < 1:
        raise argparse.ArgumentTypeError(f"{text} is not a whole number of 1 or more")
    return int(text)


def output_file(text: str) -> Path:
    if not Path(text).parent.is_dir() or Path(text).is_dir():
        raise argparse.ArgumentTypeError(f"{text} is not a file in an existing folder")
    return Path(text)


def built_checkout(text: str) -> Path:
    if not Path(text, "build/launch/koinode").is_file():
        raise argparse.ArgumentTypeError(f"{text} is not a built checkout: run its bin/build")
    return Path(text).resolve()


def parse() -> argparse.Namespace:
    parser = argparse.ArgumentParser(
        prog="bench/rivals", description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    add = parser.add_argument
    add("--part", action="append", choices=PARTS, help="only this part; may be repeated")
    products = [name.lower() for name in PRODUCTS]
    add("--product", action="append", type=str.lower, choices=products, help="only this; may be repeated")
    either = parser.add_mutually_exclusive_group().add_argument
    either("--baseline", type=built_checkout, metavar="FOLDER", help="a checkout instead of the last release")
    either("--no-baseline", action="store_true", help="of koi, only this build")
    faults = [fault.name for fault in FAULTS]
    add("--fault", action="append", choices=faults, help="of vip, gateway, fence only this; may be repeated")
    add("--row", action="append", choices=POSTGRESQL_ROWS, help="of postgresql only this; may be repeated")
    add("--short", action="store_true", help="one round and short windows: about 25 minutes")
    add("-n", type=positive, help="rounds of each part (5 of vip, 2 of clients and postgresql, 3 of others)")
    add("--profile", help=f"koi's profile for the virtual IP (default: {Options.profile})")
    probe = "koi's probe_time in ms, if not its default; the rivals do not look for a duplicate address"
    add("--probe-time", dest="probe_millis", type=positive, metavar="N", help=probe)
    for flag, field, meaning in (
        ("--token", "token_millis", "Corosync's token timeout in ms"),
        ("--warm-up", "warm_up_seconds", "seconds before idle CPU is measured"),
        ("--idle", "idle_seconds", "seconds for which it is measured"),
        ("--connections", "connections", "connections to each server of a busy PostgreSQL"),
        ("--busy", "busy_seconds", "seconds of part busy"),
        ("--busy-processes", "busy_processes", "busy loops in that part"),
    ):
        add(flag, dest=field, type=positive, metavar="N", help=f"{meaning} ({getattr(Options, field)})")
    merge = "saved results; a later part replaces an earlier one. Without --part nothing is measured"
    add("--load", action="append", type=Path, default=[], metavar="FILE", help=merge)
    add("--save", type=output_file, metavar="FILE", help="write the results as JSON, after each part")
    add("--chart", type=output_file, metavar="FILE", help="the SVG chart (default: build/rivals.svg)")
    add("--markdown", action="store_true")
    return parser.parse_args()


def builds_from(asked: argparse.Namespace) -> tuple[Build, ...]:
    if asked.no_baseline or (asked.product and "koi" not in asked.product):
        return (THIS_BUILD,)
    if asked.baseline is not None:
        return THIS_BUILD, other_checkout(asked.baseline)
    try:
        return THIS_BUILD, last_release()
    except (unittest.SkipTest, RuntimeError) as error:
        raise Failure(f"{error}\n--no-baseline leaves the last release out.") from None


def options_from(asked: argparse.Namespace) -> Options:
    changes = {field.name: getattr(asked, field.name, None) for field in dataclasses.fields(Options)}
    changes |= dict.fromkeys(ROUNDS, asked.n)
    changes["products"] = tuple(name for name in PRODUCTS if name.lower() in (asked.product or ()))
    changes["faults"] = tuple(asked.fault or ())
    changes["rows"] = tuple(asked.row or ())
    changes["builds"] = builds_from(asked)
    chosen = {name: value for name, value in changes.items() if value}
    return dataclasses.replace(SHORT if asked.short else Options(), **chosen)


def measure(names: list[str], options: Options, results: Results, save: Path | None) -> None:
    subprocess.run([ROOT / "bin/build"], check=True)
    for name in names:
        say(f"part {name}")
        part, begin = Part(), time.monotonic()
        PARTS[name](options, part)
        say(f"part {name} took {time.monotonic() - begin:.0f} s")
        if part.metrics or part.skipped:
            part.machine = report.where()
            results.parts[name] = part
        if save is not None:
            results.save(save)


def main() -> int:
    asked, results = parse(), Results()
    names = asked.part or ([] if asked.load else [name for name in PARTS if name != "busy"])
    try:
        for path in asked.load:
            results.load(path)
    except (OSError, ValueError) as error:
        say(str(error))
        return 2
    try:
        if names:
            if (reason := lacking()) is not None:
                raise Failure(reason)
            measure(list(dict.fromkeys(names)), options_from(asked), results, asked.save)
        elif asked.save is not None:
            results.save(asked.save)
    except Failure as failure:
        say(str(failure))
        return 1
    except KeyboardInterrupt:
        return 130
    print(table.render(results, asked.markdown))
    path = asked.chart or ROOT / "build/rivals.svg"
    path.parent.mkdir(exist_ok=True)
    path.write_text(chart.render(results))
    say(f"the chart is in {path}")
    return 1 if results.failures() else 0


if __name__ == "__main__":
    sys.exit(main())
