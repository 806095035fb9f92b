"""Runs the scripts of the PostgreSQL template as koi would, with real servers on loopback."""

import os
import re
import shutil
import socket
import tempfile
import unittest
from pathlib import Path

from driver_scripts import NODE_NAMES, install_service, spawn_script, sync_variables

from harness.machines import ROOT, demo
from harness.pgclient import server_programs

TEMPLATE = ROOT / "templates/postgresql"
PATIENCE = 180
PROGRAMS = server_programs()
MEGABYTE = "SELECT pg_logical_emit_message(true, 'test', repeat('x', 8000)) FROM generate_series(1, 128);"
INSERT_POSITION = "SELECT pg_current_wal_insert_lsn() - '0/0'"


class Replica:
    def __init__(self, folder, name, number, port):
        self.name, self.address, self.port = name, f"127.0.0.{10 + number}", port
        self.root, self.folder = folder, folder / f"it's node {number}"
        self.data, self.state = self.folder / "data", self.folder / "data.koi"
        self.service, self.variables = folder / "service", {}
        self.timers = folder / f"timers{number}"
        for each in (self.folder, self.timers):
            each.mkdir()
            shutil.chown(each, "postgres")

    def spawn(self, *command, **variables):
        environment = {
            "KOI_EPOCH": "1",
            "KOI_SERVICE": "postgresql",
            "KOI_TIMERS": self.timers,
            "POSTGRES": str(PROGRAMS / "postgres"),
            "PGDATA": str(self.data),
            "PGPORT": str(self.port),
            "SOCKET_DIR": str(self.folder),
        }
        return spawn_script(self, "postgres", command, environment | self.variables | variables)

    def run(self, *command, code=0, **variables):
        process = self.spawn(*command, **variables)
        output = process.communicate(timeout=PATIENCE)[0]
        assert process.returncode == code, f"{command} on {self.name}: exit {process.returncode}\n{output}"
        return output

    def age_timer(self, name):
        """Lets a minute pass for a timer that runs."""
        since = int((self.timers / name).read_text())
        (self.timers / name).write_text(f"{since - 60_000}\n")

    def promote(self, epoch, *standbys, **variables):
        return self.run("./promote", KOI_EPOCH=epoch, **sync_variables(standbys), **variables)

    def sync(self, *standbys, **variables):
        return self.run("./sync", **sync_variables(standbys), **variables)

    def follow(self, master, code=0, **variables):
        return self.run("./follow", code=code, **master.as_master(), **variables)

    def as_master(self):
        return {"KOI_MASTER": self.name, "KOI_MASTER_ADDRESS": self.address}

    def status(self, master, code=None, **variables):
        """What it prints, without the digests of the settings."""
        code = code or (90 if master is self else 91)
        output = self.run("./status", code=code, KOI_MASTER=master.name, **variables)
        return re.sub("(KOI_COMPARE .*|KOI_BACKUP none)\n", "", output)

    def await_problem(self, master, text, **variables):
        def found():
            return re.search(f"KOI_PROBLEM .*{text}.*\nKOI_ADVICE .", self.status(master, **variables))

        demo.await_that(found, PATIENCE, f"{self.name} reports: {text}", 0.3)

    def await_checked(self, master, pattern):
        """Makes the periodic checks due until `status` prints this."""
        said = []

        def found():
            for name in ("objects", "standby", "archive", "leftover", "machine", "configuration", "poolers"):
                (self.timers / f"{name}.since").unlink(missing_ok=True)
            (self.timers / "unlogged.since").unlink(missing_ok=True)
            said.append(self.status(master))
            return re.search(pattern, said[-1])

        try:
            demo.await_that(found, 60, f"{self.name} says: {pattern}", 0.5)
        except demo.Failure as failure:
            raise demo.Failure(f"{failure}, but said:\n{''.join(dict.fromkeys(said))}") from None

    def await_no_problem(self, master):
        demo.await_that(lambda: "KOI_PROBLEM" not in self.status(master), PATIENCE, "all is well", 0.3)

    def await_answer(self, query, answer):
        demo.await_that(lambda: self.sql(query) == answer, PATIENCE, f"{query} gives {answer}", 0.2)

    def alter_system(self, *settings):
        commands = [word for setting in settings for word in ("-c", f"ALTER SYSTEM SET {setting}")]
        self.run(PROGRAMS / "psql", "-Xq", "-h", self.folder, *commands, "-c", "SELECT pg_reload_conf()")

    def start_by_hand(self, *options):
        settings = " ".join((f'-h {self.address} -k "{self.folder}"', *options))
        self.run(PROGRAMS / "pg_ctl", "start", "-t", "180", "-l", self.folder / "log", "-o", settings)

    def stop_by_hand(self):
        self.run(PROGRAMS / "pg_ctl", "stop", "-t", "180")

    def demote(self, reason, deadline=60000):
        self.run("./demote", KOI_REASON=reason, KOI_DEADLINE_MS=deadline)

    def position(self, kind="final"):
        return tuple(map(int, self.run("./position", KOI_POSITION=kind).splitlines()[-1].split()))

    def sql(self, statement):
        return self.run(PROGRAMS / "psql", "-XAtq", "-h", self.folder, "-c", statement).strip()

    def rows(self):
        return self.sql("SELECT string_agg(id::text, ' ' ORDER BY id) FROM t")

    def postmaster(self):
        return int((self.data / "postmaster.pid").read_text().split()[0])

    def child(self, title):
        pids = children_of(self.postmaster())
        return next(pid for pid in pids if title.encode() in Path(f"/proc/{pid}/cmdline").read_bytes())

    def driver(self) -> int:
        pids = demo.marked(self.root, self.name)
        return next(pid for pid in pids if b"--resident" in Path(f"/proc/{pid}/cmdline").read_bytes())

    def wrapped(self, **scripts: str) -> Path:
        """A value for POSTGRES with which these programs are replaced by shell commands."""
        programs = self.folder / "bin"
        programs.mkdir()
        for program in PROGRAMS.iterdir():
            script = scripts.get(program.name, f'exec "{program}" "$@"')
            (programs / program.name).write_text(f'#!/bin/sh\nPATH="{PROGRAMS}:$PATH"\n{script}\n')
            (programs / program.name).chmod(0o755)
        return programs / "postgres"

    def set_aside(self):
        return list(self.folder.glob("data.old-*"))


def children_of(pid):
    return [int(word) for word in Path(f"/proc/{pid}/task/{pid}/children").read_text().split()]


@unittest.skipIf(os.geteuid() != 0 or PROGRAMS is None, "needs root and the package postgresql")
class ScriptsCase(unittest.TestCase):
    def setUp(self):
        folder = Path(tempfile.mkdtemp(prefix="koi-pg-", dir="/tmp"))
        self.addCleanup(shutil.rmtree, folder)
        install_service(folder, TEMPLATE)
        self.addCleanup(demo.kill_marked, folder)
        (folder / "scratch").mkdir()
        shutil.chown(folder / "scratch", "postgres")
        port = demo.free_ports(socket.SOCK_STREAM, 1)[0]
        self.a, self.b, self.c = (Replica(folder, name, n, port) for n, name in enumerate(NODE_NAMES, 1))
        for replica in (self.a, self.b, self.c):
            self.addCleanup(replica.run, "./stop", KOI_REASON="emergency")

    def form(self, *standbys):
        """Makes a the primary of these standbys, with row 1."""
        self.a.run("./start")
        self.assertEqual((0,), self.a.position())
        self.a.promote(1)
        for standby in standbys:
            standby.run("./start")
            standby.run("./status", code=91)
            standby.follow(self.a)
        self.a.sync(*standbys)
        self.a.sql("CREATE TABLE t (id int); INSERT INTO t VALUES (1)")
        delayed = "SELECT count(*) FROM pg_stat_activity WHERE query IN ('SELECT pg_sleep(1)', 'CHECKPOINT')"
        self.a.await_answer(delayed, "0")  # `promote` has ordered a checkpoint

    def await_rows(self, replica, rows):
        demo.await_that(lambda: replica.rows() == rows, 60, f"{replica.name} has the rows {rows}", 0.1)

    def write_unreplicated(self, replica, row):
        replica.sql(f"SET synchronous_commit = local; INSERT INTO t VALUES ({row})")


def write_wal(primary: Replica, megabytes: int) -> None:
    primary.sql(MEGABYTE * megabytes)


class BusyCase(ScriptsCase):
    """Segments have 1 MB, and the limits are to scale."""

    def form_with(self, settings: str, *standbys: Replica) -> None:
        self.a.run(PROGRAMS / "initdb", "--no-sync", "--wal-segsize=1")
        with open(self.a.data / "postgresql.conf", "a") as file:
            file.write(settings.replace(";", "\n") + "\n")
        self.form(*standbys)

    def diverge(self) -> None:
        """Makes b the master, without the last row of a."""
        self.b.position()
        self.write_unreplicated(self.a, 99)
        self.a.demote("lease-lost", 800)
        self.b.promote(2, KOI_SET_MEMBERS=self.a.name)

    def on_master(self, *statements: str) -> str:
        """A shell command that runs them."""
        return f"psql -qo /dev/null -h {self.a.address}" + "".join(f' -c "{each}"' for each in statements)
