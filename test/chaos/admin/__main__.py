"""The package on three machines with systemd, a database and a client that writes, under a seeded mix of
faults and of what administrators do. docs/internals/chaos.md says what is checked."""

import argparse
import contextlib
import ctypes.util
import os
import random
import shutil
import signal
import sys
import time
import traceback
from pathlib import Path

from harness import debian
from harness.container import cgroup_mount
from harness.pgbench import pgbench_program

from . import (
    busy_actions,
    definition_actions,
    drill_actions,
    faults,
    mariadb_actions,
    operations,
    postgresql_actions,
    redis_actions,
    replica_actions,
    verdict_actions,
)
from .busy import BusyPostgreSQL, Shape
from .checks import Violation
from .database import Database
from .deck import UPGRADE, Action, Deck
from .evidence import keep_evidence
from .installation import install
from .machines import Site
from .mariadb import BusyMariaDB, MariaDB
from .pgbackrest import PgBackRest
from .postgresql import PostgreSQL
from .redis import Redis
from .reverts import REVERTS
from .run import NotApplied, Run

PASSED, FAILED, CANNOT_RUN = 0, 1, 3
SIGNALS = (signal.SIGINT, signal.SIGTERM, signal.SIGHUP)
DATABASES: dict[str, type[Database]] = {
    "postgresql": PostgreSQL,
    "pgbackrest": PgBackRest,
    "redis": Redis,
    "mariadb": MariaDB,
}
COMMON = faults.ACTIONS + operations.ACTIONS + definition_actions.ACTIONS + replica_actions.COMMON
COMMON += drill_actions.ACTIONS
PARTICULAR = {
    "postgresql": postgresql_actions.ACTIONS + replica_actions.POSTGRESQL,
    "pgbackrest": replica_actions.POSTGRESQL + replica_actions.PGBACKREST,
    "redis": redis_actions.ACTIONS,
    "mariadb": mariadb_actions.ACTIONS,
}
# The other runs' actions that --verdict takes, as far as the database has them.
WATCHED = ("freeze-database", "full-standby-disk", "blocking-setting", "database-typo", "unsafe-setting")


def actions_of(database: str, busy: bool, verdict: bool = False) -> dict[str, Action]:
    """The runs with pgBackRest or MariaDB begin with this checkout, so they have no upgrade."""
    if verdict:
        usual = [action for action in COMMON + PARTICULAR[database] if action.name in WATCHED]
        return {action.name: action for action in verdict_actions.ACTIONS + usual}
    when_busy = mariadb_actions.BUSY if database == "mariadb" else busy_actions.ACTIONS
    chosen = busy_actions.COMMON + when_busy if busy else COMMON + PARTICULAR[database]
    actions = {action.name: action for action in chosen}
    if database in ("pgbackrest", "mariadb"):
        actions.pop(UPGRADE, None)
    return actions


def positive(text: str) -> int:
    if not text.isdecimal() or int(text) < 1:
        raise argparse.ArgumentTypeError(f"{text} is not a whole number of 1 or more")
    return int(text)


def parse_options() -> argparse.Namespace:
    sections = {"actions": COMMON} | {f"with {name}": actions for name, actions in PARTICULAR.items()}
    sections["with --busy, only these"] = busy_actions.COMMON + busy_actions.ACTIONS
    sections[f"with --verdict, only {', '.join(WATCHED)} and these"] = verdict_actions.ACTIONS
    listing = [
        f"{title}:\n" + "".join(f"  {action.name:<26}{action.help}\n" for action in actions)
        for title, actions in sections.items()
    ]
    parser = argparse.ArgumentParser(
        prog="chaos --admin",
        description=__doc__,
        formatter_class=argparse.RawDescriptionHelpFormatter,
        epilog="\n".join(listing) + "\nKOI_DIST and KOI_RELEASE_DIST name folders with packages to use."
        "\nexit codes: 0 passed, 1 failed or interrupted, 2 wrong usage, 3 it cannot run here",
    )
    parser.add_argument("--admin", action="store_true", help=argparse.SUPPRESS)
    parser.add_argument("--database", choices=DATABASES, help="default: postgresql")
    parser.add_argument("--debian", type=int, choices=debian.SUITES, default=13, help="default: 13")
    parser.add_argument("--seed", type=int, help="repeats the actions of a run (default: drawn, and printed)")
    parser.add_argument(
        "--minutes",
        type=float,
        help="go on at least this long, and until each action has occurred (default: 10; with --only: 0)",
    )
    parser.add_argument("--only", action="append", metavar="ACTION", help="may be repeated, or have commas")
    parser.add_argument(
        "--revert", choices=REVERTS, help="take this fix out, and run the action that needs it"
    )
    parser.add_argument("--keep", action="store_true", help="keep the logs of a run that passes, too")
    parser.add_argument(
        "--verdict", action="store_true", help="use `defaults 2`, and hold the verdict against new logins"
    )
    parser.add_argument(
        "--advice", action="store_true", help="with --verdict: type what status advises while a fault lasts"
    )
    busy = parser.add_argument_group("a busy database")
    busy.add_argument("--busy", action="store_true", help="pgbench, a standby that lags, and low WAL limits")
    busy.add_argument("--size", type=positive, metavar="MB", help="of the database (default: 2048)")
    busy.add_argument("--connections", type=positive, metavar="N", help="default: 1000, with MariaDB 200")
    busy.add_argument(
        "--rate", type=positive, metavar="N", help="transactions a second (default: one for 10 connections)"
    )
    options = parser.parse_args()
    if revert := REVERTS.get(options.revert):
        if options.database not in (None, revert.database):
            parser.error(f"--revert {options.revert} needs --database {revert.database}")
        options.database, options.only = revert.database, options.only or [revert.action]
        if revert.busy and not options.busy:
            options.busy = True
            options.size, options.connections = options.size or 30, options.connections or 50
    options.database = options.database or "postgresql"
    if options.busy and options.database not in ("postgresql", "mariadb"):
        parser.error("--busy needs --database postgresql or mariadb")
    if options.verdict and options.busy:
        parser.error("--verdict and --busy exclude each other")
    if options.advice and not options.verdict:
        parser.error("--advice needs --verdict")
    if not options.busy and (options.size or options.connections or options.rate):
        parser.error("--size, --connections and --rate need --busy")
    connections = options.connections or (200 if options.database == "mariadb" else 1000)
    options.shape = Shape(options.size or 2048, connections, options.rate or connections / 10)
    known = actions_of(options.database, options.busy, options.verdict)
    options.actions = ",".join(options.only or known).split(",")
    for name in options.actions:
        if name not in known:
            kind = "--busy" if options.busy else options.database
            parser.error(f"--only: {kind} has no action {name!r}; --help lists them")
    if options.minutes is None:
        options.minutes = 0 if options.only else 10
    if not 0 <= options.minutes < float("inf"):
        parser.error("--minutes must be a number from 0")
    if options.seed is None:
        options.seed = random.SystemRandom().randrange(2**32)
    return options


def obstacle(database: str, busy: bool) -> str | None:
    if os.geteuid() != 0:
        return "it needs root"
    if missing := [
        name for name in ("debootstrap", "ip", "nft", "nsenter", "unshare") if not shutil.which(name)
    ]:
        return f"missing: {', '.join(missing)}"
    if cgroup_mount() is None:
        return "cgroup v2 is not mounted"
    if database == "mariadb":
        return None if ctypes.util.find_library("mariadb") else "missing: libmariadb3"
    if database != "redis" and ctypes.util.find_library("pq") is None:
        return "missing: libpq5"
    if busy and pgbench_program() is None:
        return "missing: pgbench, of the package postgresql"
    return None


class Session:
    """One run, from the set-up to the report."""

    def __init__(self, options: argparse.Namespace) -> None:
        self.options = options
        self.deck = Deck(options.actions, options.seed)
        self.step = "the set-up"
        self.lines: list[str] = []

    def log(self, text: str) -> None:
        self.lines.append(f"{time.strftime('%H:%M:%S', time.gmtime())} {time.monotonic():.2f} {text}")
        print(time.strftime("%H:%M:%S", time.gmtime()), text, flush=True)

    def log_detail(self, text: str) -> None:
        self.log(f"    {text}")

    def execute(self, root: Path, first_package: Path, package: Path, cleanup: contextlib.ExitStack) -> int:
        options = self.options
        self.log(f"seed {options.seed}, {options.database}, Debian {options.debian}, {package.name}")
        site = Site(root, cleanup, data_on_disk=options.busy)
        package = Path(shutil.copy(package, site.folder))  # another build may replace it meanwhile
        if not options.busy:
            database = DATABASES[options.database](site)
        elif options.database == "mariadb":
            database = BusyMariaDB(site, options.shape, cleanup)
        else:
            database = BusyPostgreSQL(site, options.shape, cleanup, self.log_detail)
        run = Run(site, database, package, self.log_detail)
        try:
            install(site, run.database, first_package)
            run.start(cleanup)
            if options.verdict:
                run.types_all_advice = options.advice
                run.judge_the_verdict(cleanup)
            self.play(run)
        except Violation as violation:
            return self.fail(run, f"VIOLATION: {violation}")
        except Exception as error:
            traceback.print_exc()
            return self.fail(run, f"ERROR: {error}")
        if options.keep:
            self.log(f"the logs are in {keep_evidence(run, self.lines)[0]}")
        self.log(
            f"PASSED: seed {options.seed}: {sum(self.deck.occurred.values())} steps with all "
            f"{len(self.deck.occurred)} actions, {run.probes} probes, "
            f"{run.writer.acknowledged_since(0)} acknowledged writes"
            + (f", {run.typed} advised commands" if options.advice else "")
            + "".join(f", {figure}" for figure in database.summary())
        )
        return PASSED

    def play(self, run: Run) -> None:
        options, number = self.options, 0
        end = time.monotonic() + options.minutes * 60
        revert = REVERTS.get(options.revert)
        run.verify()
        while name := self.deck.draw(time_is_over=time.monotonic() >= end):
            if revert and name != UPGRADE:
                revert.apply(run.site)
                revert = None
                run.settle()
            number += 1
            self.step = f"step {number}, {name}"
            self.log(self.step)
            run.random.seed(f"{options.seed} {number}")
            try:
                actions_of(options.database, options.busy, options.verdict)[name].perform(run)
                self.deck.record(name, applied=True)
            except NotApplied as reason:
                run.log(f"not applied: {reason}")
                self.deck.record(name, applied=False)
            run.verify()
        self.step = "the last check"
        run.verify(thorough=True)
        if self.deck.missing:
            raise Violation(f"these actions did not occur: {', '.join(self.deck.missing)}")

    def fail(self, run: Run, what: str) -> int:
        self.log(what)
        folder, text = keep_evidence(run, self.lines)
        print(f"{text}\n\n{what}\nFAILED: seed {self.options.seed}, {self.step}; the logs are in {folder}")
        return FAILED


def interrupt(*_: object) -> None:
    ignore_signals()
    raise KeyboardInterrupt


def ignore_signals() -> None:
    """Also for the programs that clean up, which inherit it."""
    for number in SIGNALS:
        signal.signal(number, signal.SIG_IGN)


def main() -> int:
    options = parse_options()
    for number in SIGNALS:
        signal.signal(number, interrupt)
    os.umask(0o022)
    try:
        if reason := obstacle(options.database, options.busy):
            raise AssertionError(reason)
        roots = {"pgbackrest": debian.backup_root, "mariadb": debian.mariadb_root}
        make_root = roots.get(options.database, debian.database_root)
        root, package = make_root(options.debian), debian.deb()
        first_package = debian.released_deb() if UPGRADE in options.actions else package
    except AssertionError as reason:
        print(f"chaos: cannot run here: {reason}", file=sys.stderr)
        return CANNOT_RUN
    with contextlib.ExitStack() as cleanup:
        try:
            return Session(options).execute(root, first_package, package, cleanup)
        finally:
            ignore_signals()


if __name__ == "__main__":
    try:
        sys.exit(main())
    except KeyboardInterrupt:
        print("chaos: interrupted", file=sys.stderr)
        sys.exit(FAILED)
