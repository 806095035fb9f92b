"""Runs the scripts of the MariaDB template as koi would, with real servers on loopback."""

import contextlib
import os
import shutil
import signal
import socket
import subprocess
import tempfile
import unittest
from pathlib import Path

from driver_scripts import NODE_NAMES, install_service, spawn_script, sync_variables

from harness.machines import ROOT, demo
from harness.mariadb_client import Connection, application, server_program

TEMPLATE = ROOT / "templates/mariadb"
ACTIONS = """
start promote position follow sync reload validate reinit prune backup list-backups restore copy upgrade
"""
PATIENCE = 180
SERVER = server_program()
SMALL = """\
[mariadbd]
innodb_log_file_size = 8M
innodb_buffer_pool_size = 32M
skip_name_resolve
"""


class Node:
    def __init__(self, folder, name, number, port):
        self.name, self.address, self.port = name, f"127.0.0.{10 + number}", port
        self.root, self.data, self.variables = folder, folder / f"data{number}", {}
        self.state, self.service = self.data / ".koi", folder / "service"
        self.data.mkdir()
        shutil.chown(self.data, "mysql")

    def spawn(self, *command, **variables):
        environment = {
            "KOI_USER": "mysql",
            "KOI_SERVICE": "mariadb",
            "MARIADBD": str(SERVER),
            "MARIADB_DATA": str(self.data),
            "MARIADB_CONFIG": str(self.root / "my.cnf"),
            "MARIADB_PORT": str(self.port),
        }
        return spawn_script(self, "mysql", command, environment | self.variables | variables)

    def finish(self, process, code=0):
        output = process.communicate(timeout=PATIENCE)[0]
        assert process.returncode == code, (
            f"{process.args} on {self.name}: exit {process.returncode}\n{output}\n{self.log()}"
        )
        return output

    def run(self, *command, code=0, **variables):
        return self.finish(self.spawn(*command, **variables), code)

    def log(self):
        file = self.state / "server.log"
        return "\n".join(file.read_text(errors="replace").splitlines()[-20:]) if file.exists() else ""

    def promote(self, *standbys, **variables):
        return self.run("./promote", KOI_MASTER=self.name, **(sync_variables(standbys) | variables))

    def sync(self, *standbys, **variables):
        """The standbys are checked meanwhile, as koi does."""
        process = self.spawn("./sync", KOI_MASTER=self.name, **(sync_variables(standbys) | variables))
        while process.poll() is None:
            for standby in standbys:
                standby.status(self)
            with contextlib.suppress(subprocess.TimeoutExpired):
                process.wait(0.2)
        return self.finish(process)

    def follow(self, master, code=0, **variables):
        """The master is checked meanwhile, which is when it sees a request for a copy."""
        process = self.spawn(
            "./follow", KOI_MASTER=master.name, KOI_MASTER_ADDRESS=master.address, **variables
        )

        def ended():
            master.status(master)
            return process.poll() is not None

        demo.await_that(ended, PATIENCE, f"{self.name} follows", 0.3)
        return self.finish(process, code)

    def status(self, master, code=None, **variables):
        code = code or (90 if master is self else 91)
        return self.run("./status", code=code, KOI_MASTER=master.name if master else "", **variables)

    def await_status(self, master, text, present=True, **variables):
        def found():
            return (text in self.status(master, **variables)) == present

        demo.await_that(found, PATIENCE, f"{self.name} reports {text}: {present}", 0.3)

    def await_unfit(self, master):
        def is_unfit():
            return self.spawn("./status", KOI_MASTER=master.name).wait() == 93

        demo.await_that(is_unfit, PATIENCE, f"{self.name} reports 93", 0.5)

    def demote(self, reason):
        output = self.run("./demote", KOI_REASON=reason, KOI_DEADLINE_MS=120000)
        self.run("./status", code=92)
        return output

    def position(self, kind="final"):
        return int(self.run("./position", KOI_POSITION=kind).splitlines()[-1])

    def root_session(self):
        return Connection((self.state / "socket").read_text().strip(), 60)

    def client(self):
        return Connection(f"{self.address}:{self.port}", 60)

    def sql(self, *statements):
        with self.root_session() as session:
            rows = [session.query(statement) for statement in statements][-1]
        return "\n".join(" ".join(row) for row in rows)

    def await_answer(self, query, answer):
        demo.await_that(lambda: self.sql(query) == answer, PATIENCE, f"{query} gives {answer}", 0.1)

    def await_waiting_commit(self):
        self.await_answer(
            "SHOW STATUS LIKE 'Rpl_semi_sync_master_wait_sessions'", "Rpl_semi_sync_master_wait_sessions 1"
        )

    def insert(self, *ids):
        self.sql(*(f"INSERT INTO app.written VALUES ({number})" for number in ids))

    def await_rows(self, rows):
        self.await_answer("SELECT GROUP_CONCAT(id ORDER BY id SEPARATOR ' ') FROM app.written", rows)

    def kill(self):
        """The server and the driver end at once."""
        demo.kill_marked(self.root, self.name)

    def signal(self, number=signal.SIGKILL):
        os.kill(int((self.state / "pid").read_text()), number)

    def set_aside(self):
        return sorted(self.state.glob("old-*"))

    def start_by_hand(self, *options):
        """Returns a session with a server that koi knows nothing about."""
        own = [f"--defaults-file={self.root}/my.cnf", f"--datadir={self.data}"]
        if not (self.data / "mysql").exists():
            base = SERVER.parents[1]
            self.run(base / "bin/mariadb-install-db", *own, f"--basedir={base}", "--skip-test-db", "--force")
        socket_file = self.data / "hand.sock"
        network = [f"--socket={socket_file}", f"--port={self.port}", f"--bind-address={self.address}"]
        self.run("sh", "-c", '"$@" >/dev/null 2>&1 &', "sh", SERVER, *own, *network, *options)
        demo.await_that(socket_file.exists, PATIENCE, "the server starts", 0.1)
        return Connection(str(socket_file), 60)


@unittest.skipIf(os.geteuid() != 0 or SERVER is None, "needs root, mariadb-server and mariadb-backup")
class ScriptsCase(unittest.TestCase):
    def setUp(self):
        self.folder = folder = Path(tempfile.mkdtemp(prefix="koi-maria-", dir="/tmp"))
        self.addCleanup(shutil.rmtree, folder)
        self.addCleanup(demo.kill_marked, folder)
        install_service(folder, TEMPLATE)
        for action in ACTIONS.split():
            (folder / "service" / action).symlink_to("service")
        (folder / "my.cnf").write_text(SMALL + f"basedir = {SERVER.parents[1]}\n")
        port = demo.free_ports(socket.SOCK_STREAM, 1)[0]
        self.a, self.b, self.c = (Node(folder, name, n, port) for n, name in enumerate(NODE_NAMES, 1))

    def form(self, *standbys):
        """Makes a the primary of these standbys, with row 1 and a user who has all privileges."""
        self.a.run("./start")
        self.assertEqual(0, self.a.position())
        self.a.promote()
        self.a.sql(*application("ALL ON *.*"))
        for standby in standbys:
            standby.run("./start")
            standby.status(None)
            standby.follow(self.a)
        self.a.sync(*standbys)
        self.a.insert(1)

    def begin_insert(self, node, number):
        """Returns the session of a commit that waits for a standby."""
        session = self.enterContext(node.client())
        session.send(f"INSERT INTO written VALUES ({number})")
        node.await_waiting_commit()
        return session
