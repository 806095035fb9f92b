"""Machines with Debian's PostgreSQL, set up with the commands of docs/templates/postgresql.md."""

import contextlib
import os
import re
import shutil
import signal
import subprocess
import time
from pathlib import Path
from typing import Any

from harness.case import lacking
from harness.machines import Machine, Site, demo
from harness.network import run
from harness.pgclient import Connection, DatabaseError, Writer, server_programs

VIP = "10.9.0.100"
APPLICATION = f"host={VIP} user=app password=app-secret dbname=app"
CONF = ("-f", "/etc/koi/koi.conf")
PATIENCE = 180


def missing_for_postgresql():
    """Why these machines cannot be made here; None if they can."""
    if shutil.which("pg_createcluster") is None or server_programs() is None:
        return "missing: the package postgresql"
    return lacking()


def with_poolers(addresses):
    """The definition of PostgreSQL with a virtual IP, and with PgBouncer on each of its nodes."""
    nodes = ",".join(addresses)
    return f"""\
service postgresql {{ template postgresql  pooler_nodes "{nodes}" }}
service vip {{ template vip  address {VIP}/24 }}
group pool {{ service pgbouncer {{ template pgbouncer  servers "{nodes}" }} }}
"""


class DatabaseSite(Site):
    """Machines for any database, and a client. A subclass adds the package's files and its connections."""

    writer: Any
    other_groups = ("pool",)

    def __init__(self, names, witnesses):
        self.writer = None
        self.zones = {}  # the label of each machine, if it has one
        super().__init__(names)
        self.use_cgroups()
        self.data_nodes = [name for name in names if name not in witnesses]
        self.connect_machines(names)
        for name in names:
            for part in ("etc", "etc/services"):
                (self[name].folder / part).chmod(0o755)

    def connect_machines(self, names):
        self.network.connect("client", "lan", "10.9.0.99/24")
        for number, name in enumerate(names, 1):
            self.network.connect(name, "lan", f"10.9.0.{number}/24")

    def switch(self, _name):
        return "lan"

    def execute(self, name, program, *words):
        """Runs a program of the system or of koi on that machine, and returns its output."""
        done = self[name].run(
            program if program == "koi" else shutil.which(program), *words, seconds=PATIENCE
        )
        if done.returncode != 0:
            raise demo.Failure(
                f"{program} {' '.join(words)} on {name}: exit {done.returncode}\n{done.stdout}"
            )
        return done.stdout

    def install(self, times, services=True):
        """Four commands on each node; starting koinode stands for `systemctl enable --now`."""
        first, *others = self.machines
        said = self.execute(first, "koi", "init", *self.zone(first), *CONF)
        tokens = re.findall(r"koi join (koi1-\S+)", said)
        for name in (first, *others):
            if name != first:
                tokens = tokens or re.findall(r"koi1-\S+", self.execute(first, "koi", "join-token", *CONF))
                role = () if name in self.data_nodes else ("--witness",)
                self.execute(name, "koi", "join", tokens.pop(0), *role, *self.zone(name), *CONF)
            self.set_times(name, times)
            if services and name in self.data_nodes:
                self.execute(name, "koi", "service", "add", self.template)
                self.execute(name, "koi", "service", "add", "vip", f"{VIP}/24")
            self[name].start()

    def set_times(self, name, times):
        conf = self[name].conf
        conf.write_text(re.sub(r"(?ms)^time \{.*?\}\n", "", conf.read_text()) + times)

    def apply_first(self, definition):
        """After an installation without services."""
        self.folder.chmod(0o755)
        file = self.folder / "cluster.conf"
        file.write_text(definition)
        demo.await_that(lambda: self.settled(late=True), PATIENCE, "the nodes have joined", 0.3)
        self.execute("a", "koi", "apply", str(file), "--yes", "--settle", "200ms")

    def zone(self, name):
        return ("--zone", self.zones[name]) if name in self.zones else ()

    def synchronous_standbys(self, master):
        """The other data nodes, without those of the master's zone."""
        return [name for name in self.data_nodes if name != master and name not in self.zone_of(master)]

    def zone_of(self, name):
        return [other for other, zone in self.zones.items() if zone == self.zones[name]]

    def start_writer(self, **options):
        self.writer = self.new_writer(**options)
        self.writer.start()
        self.await_writes()
        return self.writer

    def await_writes(self, rows=5):
        since = time.monotonic()
        try:
            demo.await_that(lambda: self.writer.rows_since(since) >= rows, PATIENCE, "writes succeed", 0.05)
        except demo.Failure as failure:
            raise demo.Failure(f"{failure}: {self.writer.last_error}") from None

    def lost_rows(self):
        def ask():
            try:
                with self.connect(10) as connection:
                    return [self.writer.lost_rows(connection)]
            except DatabaseError:
                return None  # the master is changing

        return demo.await_that(ask, PATIENCE, "the master answers", 0.2)[0]

    def replicating(self):
        """The master, once all is well and its synchronous standbys acknowledge."""
        master = self.settled(late=True)
        if master is None or len(self.running()) < len(self.machines):
            return None
        return master if self.acknowledging(master) == len(self.synchronous_standbys(master)) else None

    def await_replicating(self):
        return demo.await_that(self.replicating, PATIENCE, "every node is master or standby", 0.3)

    def power_off(self, name):
        """Nothing leaves the machine any more, and its processes and the virtual IP are gone."""
        self.network.unplug(name, self.switch(name))
        self[name].kill()
        run("ip", "-n", self.network.machine(name), "address", "flush", "to", f"{VIP}/32")

    def power_on(self):
        self.network.heal()
        self.start()

    def remove(self):
        if self.writer is not None:
            self.writer.stop()
        super().remove()


class PostgresqlSite(DatabaseSite):
    """Each machine has the unused cluster `main`, as after installing the package. A client has none."""

    template = "postgresql"

    def __init__(self, names=("a", "b", "c"), witnesses=()):
        super().__init__(names, witnesses)
        self.version = server_programs().parent.name
        image = self.install_package(self.data_nodes[0])
        for name in self.data_nodes[1:]:
            run("cp", "-a", image, self[name].folder)

    def install_package(self, name):
        image = self[name].folder / "postgresql"
        for part in ("etc", "run", "lib", "log", "shm"):
            (image / part).mkdir(parents=True)
            shutil.chown(image / part, "postgres", "postgres")
        self.execute(name, "pg_createcluster", self.version, "main", "--", "--no-sync")
        return image

    def reinstall(self, name):
        """Replaces a machine that is off by one that has only the packages."""
        for file in self[name].folder.glob("postgresql/lib/*/*/postmaster.pid"):
            end_killed_server(file)
        shutil.rmtree(self[name].folder)
        self.machines[name] = Machine(self, name)
        for part in ("etc", "etc/services"):
            (self[name].folder / part).chmod(0o755)
        self.install_package(name)

    def data(self, name):
        return self[name].folder / "postgresql/lib" / self.version / "main"

    def create_application(self, master):
        statements = ("CREATE ROLE app LOGIN PASSWORD 'app-secret'", "CREATE DATABASE app OWNER app")
        self.psql(master, *statements)
        with self.connect() as connection:
            connection.query(Writer.TABLE)

    def psql(self, name, *statements):
        options = [word for statement in statements for word in ("-c", statement)]
        psql = str(server_programs() / "psql")
        return self.execute(name, "runuser", "-u", "postgres", "--", psql, "-XAtq", *options).strip()

    def connect(self, timeout=60):
        return Connection(APPLICATION, timeout, self.network.machine("client"))

    def new_writer(self, **options):
        return Writer([APPLICATION], self.network.machine("client"), **options)

    def acknowledging(self, master):
        query = "SELECT count(*) FROM pg_stat_replication WHERE state = 'streaming' AND sync_state = 'quorum'"
        with contextlib.suppress(demo.Failure):  # the master has changed meanwhile
            return int(self.psql(master, query))
        return None

    def postmaster(self, name):
        return int((self.data(name) / "postmaster.pid").read_text().split()[0])

    def complaints(self):
        text = [super().complaints()]
        for name in self.data_nodes:
            for log in (self[name].folder / "postgresql/log").glob("*.log"):
                text += [f"--- PostgreSQL on {name}", *log.read_text(errors="replace").splitlines()[-25:]]
        return "\n".join(text)

    def remove(self):
        if self.writer is not None:
            self.writer.stop()
        demo.kill_marked(self.folder)
        for file in self.folder.glob("*/postgresql/lib/*/*/postmaster.pid"):
            end_killed_server(file)
        super().remove()


def end_killed_server(pid_file):
    """Its children overwrite the environment that marks them, and its shared memory segment stays."""
    for process in Path("/proc").glob("[0-9]*"):
        with contextlib.suppress(OSError):  # it has ended
            if (process / "cwd").samefile(pid_file.parent) and (process / "comm").read_text() == "postgres\n":
                os.kill(int(process.name), signal.SIGKILL)
    lines = pid_file.read_text().splitlines()
    if len(lines) > 6 and lines[6].split():
        subprocess.run(["ipcrm", "-m", lines[6].split()[1]], check=False, capture_output=True)
