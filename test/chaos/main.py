#!/usr/bin/env python3
"""Real daemons, their guards and their services, in networks of their own, under faults drawn from a seed."""

import argparse
import math
import random
import shutil
import signal
import sys
import time
import unittest

from chaos import cgroups
from chaos import stage as scene
from chaos import table
from harness.case import lacking
from harness.etcd_members import missing_programs
from chaos.faults import ETCD, GROUPS, KINDS, LEVEL_1, PAIR, SUSPEND, ZONES, plan
from chaos.layout import MAX_GROUPS
from chaos.oracle import Oracle
from chaos.pair_stage import PairStage
from chaos.tiebreaks import TIEBREAKS
from harness.versions import release

from chaos import blows  # noqa: F401 (registers kinds of faults, as the next ones do)
from chaos import cables  # noqa: F401
from chaos import disks  # noqa: F401
from chaos import etcd_faults  # noqa: F401
from chaos import gateway_faults  # noqa: F401
from chaos import orders  # noqa: F401
from chaos import pair_faults  # noqa: F401
from chaos import pair_tiebreaks  # noqa: F401
from chaos import zone_faults  # noqa: F401
from chaos import group_faults as groups
from chaos import soak
from chaos import soak_rounds
from chaos import suspension_faults
from chaos import usage
from chaos.workload import Reader, Writer

FINE, VIOLATED, USAGE, CANNOT = 0, 1, 2, 3
# A restarted JVM, a learner that becomes a voter, on a machine that does much else.
SETTLE_SECONDS = 40
# K must be twice as long as guards and scripts are late (SAFETY, Profiles): when the machine itself made them
# wait for more, a demote that did not end in time is not their fault. Whatever lived meanwhile is.
HALF_BUDGET = {"fast": 0.125, "normal": 0.2}
EXCUSE_SECONDS = 3.0
REMEMBERED_SECONDS = 120
DEFAULTS = {"minutes": 3, "profile": "fast", "nodes": 3, "groups": 1, "longest": 10}
SOAK_DEFAULTS = {"minutes": 60, "profile": "normal", "nodes": soak_rounds.NODES, "groups": 4, "longest": 4}


def options():
    kinds = "\n".join(f"  {each.name:<19}{each.what}" + (f" (with {each.needs})" if each.needs else "")
                      for each in KINDS.values())
    parser = argparse.ArgumentParser(
        prog="chaos", description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter,
        epilog=f"kinds of faults:\n{kinds}\n\n"
               "exit codes:\n"
               "  0  never two masters, and always one again within the bound\n"
               "  1  a violation, or with --soak a resource that grows; the logs are kept\n"
               "  2  wrong usage\n"
               "  3  it cannot run here, and it says why")
    parser.add_argument("--minutes", type=float, help="how long faults are made (default: 3; --soak: 60)")
    parser.add_argument("--soak", action="store_true",
                        help="five nodes with a store and 4 groups under writes, reads, moves, "
                             "reconfiguration and faults that four daemons survive; their memory, "
                             "descriptors, threads, children, cgroups and disk must stay flat")
    parser.add_argument("--seed", type=int, help="repeats the faults of a run (default: drawn, and printed)")
    parser.add_argument("--profile", choices=("fast", "normal"),
                        help="default: fast; --soak, --etcd, --suspend: normal")
    parser.add_argument("--nodes", type=int, choices=range(2, 10), metavar="N",
                        help="2 to 9 (default: 3)")
    parser.add_argument("--store", action="store_true", help="with a replicated store: Raft instead of Bully")
    parser.add_argument("--etcd", action="store_true",
                        help="with the store in three members of etcd, which get faults too; a client "
                             "writes and checks keys")
    parser.add_argument("--zones", action="store_true",
                        help="five nodes with a store, in three zones that are also lost as a whole")
    parser.add_argument("--suspend", action="store_true",
                        help="with a store, and services that are frozen when their lease lapses; "
                             "--upgrade then begins with 0.4.0, which KOI_RELEASE_5 may name")
    parser.add_argument("--tiebreak", choices=TIEBREAKS, default="none",
                        help="two nodes with this cluster.tiebreak")
    parser.add_argument("--groups", type=int, choices=range(1, MAX_GROUPS + 1), metavar="N",
                        help=f"default and N - 1 named groups, 1 to {MAX_GROUPS} (default: 1)")
    parser.add_argument("--upgrade", action="store_true",
                        help="the nodes begin as the first release, are upgraded and downgraded, and the "
                             "upgrade is finalized at half time; KOI_RELEASE may name a built release")
    parser.add_argument("--only", action="append", choices=sorted(KINDS), metavar="KIND",
                        help="may be repeated")
    parser.add_argument("--shortest", type=float, default=0.05, metavar="S",
                        help="the shortest fault (default: 0.05 s)")
    parser.add_argument("--longest", type=float, metavar="S",
                        help="the longest fault (default: 10 s; --soak: 4 s)")
    parser.add_argument("--slack", type=float, default=3, metavar="S",
                        help="added to what `koi config check` promises (default: 3 s): processes that "
                             "start, status scripts, a busy machine")
    parser.add_argument("--guard", choices=("on", "off"), default="on",
                        help="off shows that this finds something: then two masters are expected")
    parser.add_argument("--cgroups", choices=("on", "off"), default="on",
                        help="off: the guards find processes as where there is no cgroup v2")
    parser.add_argument("--keep", action="store_true", help="keep the logs of a run that found nothing, too")
    parser.add_argument("-o", "--output", choices=("text", "json"), default="text")
    chosen = parser.parse_args()
    if chosen.soak and (chosen.upgrade or chosen.only or chosen.nodes or chosen.groups == 1
                        or chosen.guard == "off"):
        parser.error("--soak excludes --upgrade, --only, --nodes, --groups 1 and --guard off")
    if chosen.zones:
        if chosen.soak or chosen.upgrade or chosen.etcd or chosen.nodes or chosen.tiebreak != "none":
            parser.error("--zones excludes --soak, --upgrade, --etcd, --nodes and --tiebreak")
        chosen.nodes, chosen.store = len(scene.ZONES), True
    if chosen.suspend:
        if (chosen.soak or chosen.etcd or chosen.tiebreak != "none" or chosen.profile == "fast"
                or "off" in (chosen.guard, chosen.cgroups) or (chosen.upgrade and chosen.groups)):
            parser.error("--suspend excludes --soak, --etcd, --tiebreak, --profile fast, --guard off, "
                         "--cgroups off, and --upgrade with --groups")
        chosen.profile, chosen.store = "normal", True
    chosen.pair = TIEBREAKS[chosen.tiebreak].store
    if chosen.tiebreak != "none":
        if chosen.soak or chosen.upgrade or chosen.etcd or chosen.store or chosen.nodes:
            parser.error("--tiebreak excludes --soak, --upgrade, --etcd, --store and --nodes")
        chosen.nodes, chosen.store = 2, TIEBREAKS[chosen.tiebreak].store
    if chosen.etcd and chosen.upgrade:
        parser.error("--etcd excludes --upgrade: the first release cannot use etcd")
    if chosen.etcd and chosen.profile is None:
        chosen.profile = "normal"
    for name, value in (SOAK_DEFAULTS if chosen.soak else DEFAULTS).items():
        if getattr(chosen, name) is None:
            setattr(chosen, name, value)
    chosen.store |= chosen.soak or chosen.etcd
    chosen.electors = soak_rounds.ELECTORS if chosen.soak else chosen.nodes
    if not 0 < chosen.shortest <= chosen.longest:
        parser.error("--shortest is above --longest, or not above 0")
    if chosen.minutes <= 0:
        parser.error("--minutes is not above 0")
    for name in chosen.only or ():
        given = {GROUPS: chosen.groups > 1, LEVEL_1: chosen.upgrade, ETCD: chosen.etcd, None: True,
                 f"--tiebreak {chosen.tiebreak}": True, PAIR: chosen.pair, ZONES: chosen.zones,
                 SUSPEND: chosen.suspend}
        if name in TIEBREAKS[chosen.tiebreak].excluded:
            parser.error(f"--only {name} is outside the promise of --tiebreak {chosen.tiebreak}")
        if not given.get(KINDS[name].needs):
            parser.error(f"--only {name} needs {KINDS[name].needs}")
    if not kinds_of(chosen, at_level_1=False) or not kinds_of(chosen, at_level_1=chosen.upgrade):
        parser.error("--only leaves no kind of fault for one half of a run with --upgrade")
    return chosen


def kinds_of(chosen, at_level_1):
    possible = {None: True, LEVEL_1: at_level_1, GROUPS: chosen.groups > 1 and not at_level_1,
                ETCD: chosen.etcd, f"--tiebreak {chosen.tiebreak}": True, PAIR: chosen.pair,
                ZONES: chosen.zones, SUSPEND: chosen.suspend}
    return [each for each in KINDS.values()
            if possible.get(each.needs) and each.name not in TIEBREAKS[chosen.tiebreak].excluded
            and (not chosen.only or each.name in chosen.only)]


class Run:
    def __init__(self, chosen, stage):
        self.chosen, self.stage = chosen, stage
        self.oracle, self.rounds, self.violations = Oracle(), [], []
        self.soak, self.clients = None, []
        self.suspensions = suspension_faults.SuspensionCounter(stage)

    def all(self):
        self.bounds = {group: bound + self.chosen.slack for group, bound in self.stage.promised().items()}
        if self.stage.etcd:
            self.stage.etcd.start()
        for name in self.stage.names:
            self.stage.start(name)
        self.stage.settle(SETTLE_SECONDS)
        self.judge_quiet()
        self.begin = time.monotonic()
        writer, reader = Writer(self.stage), Reader(self.stage)
        if self.chosen.soak:
            self.soak, self.clients = soak.Soak(self.stage), [writer, reader]
        elif self.chosen.etcd:
            self.clients = [writer]
        self.stage.writers = 1 if self.clients else 0
        for client in self.clients:
            client.thread.start()
        while time.monotonic() - self.begin < self.chosen.minutes * 60 or self.stage.is_at_level_1():
            # Dice of its own for each round: how one went does not change what the next one is.
            dice = random.Random(f"{self.chosen.seed}/{len(self.rounds) + 1}")
            time.sleep(dice.uniform(0.3, 0.8))
            self.round(dice)
            if self.soak:
                time.sleep(soak.REST_SECONDS)
                self.soak.sample()
                # A preferred node may have taken a group meanwhile.
                self.stage.settle(SETTLE_SECONDS)
        self.stop_clients()
        writer.check_all()
        self.violations += self.client_violations() + reader.never_answered()
        if self.soak:
            self.violations += self.soak.violations()

    def stop_clients(self):
        for client in self.clients:
            client.stop()

    def client_violations(self):
        """Those that were not taken before."""
        return [client.violations.pop(0) for client in self.clients for _ in range(len(client.violations))]

    def judge_quiet(self):
        for line in self.stage.log.new():
            self.oracle.hear(line)
        self.oracle.gaps()

    def kinds(self, dice):
        """What the next round draws from. Four rounds of ten are kept for groups, upgrades and etcd."""
        at_level_1 = self.stage.is_at_level_1()
        if at_level_1 and time.monotonic() - self.begin > self.chosen.minutes * 30:
            return [groups.FINALIZE]
        kinds = kinds_of(self.chosen, at_level_1)
        special = [each for each in kinds if each.needs]
        return special if special and dice.random() < 0.4 else kinds

    def round(self, dice):
        if self.soak:
            planned = soak_rounds.plan(dice, self.stage)
        else:
            planned = plan(dice, self.stage, self.kinds(dice), (self.chosen.shortest, self.chosen.longest))
        heals, draws = [], [draw for _, draw in planned]
        begin = time.monotonic()
        masters = dict(self.stage.masters)
        self.stage.unpromised.clear()
        row = table.Round(tuple(each.name for each, _ in planned), tuple(draw.node for draw in draws), 0.0)
        self.rounds.append(row)
        self.stage.say(f"round {len(self.rounds)}: {self.title(row)} for {draws[0].seconds:.2f} s, "
                       f"masters {self.stage.masters}")
        try:
            for each, draw in planned:
                heals += each.strike(self.stage, draw)
            time.sleep(draws[0].seconds)
        finally:
            healing = time.monotonic()
            self.stage.say("heals")
            for heal in heals:
                heal()
            healed = time.monotonic()
        broken = None
        try:
            self.stage.settle(SETTLE_SECONDS)
        except scene.Broken as reason:
            broken = reason
        self.stage.say("well" if broken is None else str(broken))
        row.seconds = healing - begin
        keeps = len(planned) == 1 and planned[0][0].keeps and self.stage.tiebreak.fails_over
        self.judge(row, begin, begin if keeps else healed, masters)
        if broken is not None:
            raise broken

    def judge(self, row, begin, counted, masters):
        # The processes write on: what they write next belongs to the next round.
        for line in self.stage.log.new():
            self.oracle.hear(line)
        row.failovers = self.oracle.promotions(begin)
        overlaps = self.oracle.overlaps(self.stage.finalized if self.chosen.suspend else math.inf)
        found = [str(each) for each in overlaps if not self.is_excused(each)]
        row.overlaps = len(found)
        row.excused = len(overlaps) - len(found)
        for gap in self.oracle.gaps():
            # A removed group is meant to have no master.
            since = max(gap.begin, self.stage.readded.get(gap.group, gap.begin))
            row.gaps.append(max(0.0, gap.end - since))
            from_then = max(since, counted)
            late = gap.end - from_then - self.stage.pulse.within(from_then, gap.end)
            bound = self.bounds.get(gap.group, max(self.bounds.values()))  # a soak adds named groups
            if late > bound:
                found.append(f"no master of {gap.group} for {gap.seconds:.2f} s, {late:.2f} s of it counted; "
                             f"the bound is {bound:.2f} s")
        found += self.oracle.disorder(self.stage.tiebreak.epochs_grow)
        found += self.oracle.premature(self.stage.finalized)
        found += self.stage.tiebreak.violations(self.stage, row, masters)
        found += self.client_violations()
        row.suspensions, row.resumptions = self.suspensions.take()
        if row.suspensions and (self.stage.is_at_level_1() or not self.chosen.suspend):
            found.append("a group was suspended without `suspend true`, or before the upgrade was finalized")
        self.oracle.forget(begin - REMEMBERED_SECONDS)
        row.violations = len(found)
        self.violations += [f"round {len(self.rounds)} ({self.title(row)}): {each}" for each in found]
        for each in found:
            self.stage.say(f"VIOLATION: {each}")
        self.progress(row, found)

    def is_excused(self, overlap):
        """No process lived, and either the machine gave scripts no processor for longer than K allows, or
        neither demote nor stop ever ends in a node that is cut off: see docs/internals/chaos.md."""
        begin = overlap.begin - EXCUSE_SECONDS
        waited = self.stage.pulse.within(begin, overlap.begin)
        hangs = overlap.first in self.stage.unpromised
        excused = not overlap.alive and (hangs or waited > HALF_BUDGET[self.chosen.profile])
        self.stage.say(f"{'excused' if excused else 'counted'}: {overlap}; the machine made scripts wait "
                       f"for {waited * 1000:.0f} ms of the {EXCUSE_SECONDS:.0f} s before"
                       + ("; neither its demote nor its stop ends, and it was cut off" if hangs else ""))
        return excused

    @staticmethod
    def title(row):
        return " + ".join(f"{kind} {node}" for kind, node in zip(row.kinds, row.nodes))

    def progress(self, row, found):
        gap = f"{max(row.gaps) * 1000:.0f} ms without a master" if row.gaps else "always a master"
        if row.suspensions or row.resumptions:
            gap += f", {row.suspensions} suspended, {row.resumptions} resumed"
        print(f"{len(self.rounds):4} {self.title(row):<40} {row.seconds:5.2f} s  {gap}",
              file=sys.stderr, flush=True)
        for each in found:
            print(f"     VIOLATION: {each}", file=sys.stderr, flush=True)

    def summary(self):
        chosen = self.chosen
        return {"seconds": time.monotonic() - getattr(self, "begin", time.monotonic()), "seed": chosen.seed,
                "nodes": chosen.nodes, "profile": chosen.profile, "store": chosen.store,
                "groups": chosen.groups, "upgrade": chosen.upgrade, "etcd": chosen.etcd,
                "tiebreak": chosen.tiebreak, "zones": chosen.zones, "suspend": chosen.suspend,
                "cgroups": self.stage.cgroup is not None,
                "violations": len(self.violations),
                "clients": {name: count for each in self.clients for name, count in each.counts.items()},
                "resources": usage.as_json(self.soak.rows()) if self.soak else []}

    def report(self):
        summary = self.summary()
        if self.chosen.output == "json":
            return table.as_json(self.rounds, summary)
        parts = [table.text(self.rounds, summary)]
        if summary["clients"]:
            parts.append("Answered: " + ", ".join(f"{n} {name}" for name, n in summary["clients"].items()))
        if self.soak:
            parts.append(self.soak.text())
        return "\n\n".join(parts)


def cannot(chosen):
    reason = lacking() or (missing_programs() if chosen.etcd else None)
    if chosen.suspend and cgroups.mounted() is None:
        return reason or "--suspend needs cgroup v2"
    return reason or ("missing: cc" if shutil.which("cc") is None else None)


def main():
    # Ignored where a shell began us in the background.
    signal.signal(signal.SIGINT, signal.default_int_handler)
    chosen = options()
    if (reason := cannot(chosen)) is not None:
        print(f"chaos: cannot run here: {reason}", file=sys.stderr)
        return CANNOT
    if chosen.seed is None:
        chosen.seed = random.SystemRandom().randrange(1 << 32)
    try:
        released = release(5 if chosen.suspend else 1) if chosen.upgrade else None
    except (RuntimeError, unittest.SkipTest) as reason:
        print(f"chaos: cannot run here: {reason}", file=sys.stderr)
        return CANNOT
    make_stage = PairStage if chosen.pair else scene.Stage
    stage = make_stage(chosen, released, soak.SETTINGS if chosen.soak else "")
    print(f"chaos: seed {chosen.seed}, in {stage.folder}", file=sys.stderr, flush=True)
    run, bad = Run(chosen, stage), True
    try:
        try:
            run.all()
        except (scene.Broken, scene.demo.Failure) as broken:
            run.violations.append(str(broken))
            print(f"VIOLATION: {broken}", file=sys.stderr)
        bad = bool(run.violations)
    except KeyboardInterrupt:
        bad = bool(run.violations)
        print("chaos: interrupted", file=sys.stderr)
        chosen.minutes = 0
    finally:
        run.stop_clients()
        kept = stage.keep() if bad or chosen.keep else None
        stage.close()
        if run.soak:
            run.soak.close()
            if kept is not None:
                run.soak.keep(kept)
    if run.rounds:
        print(run.report())
    for each in run.violations:
        print(f"chaos: {each}", file=sys.stderr)
    if kept is not None:
        print(f"chaos: the logs are in {kept}; --seed {chosen.seed} draws the same faults", file=sys.stderr)
    return VIOLATED if bad else FINE


if __name__ == "__main__":
    sys.exit(main())
