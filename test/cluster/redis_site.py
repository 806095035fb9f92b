"""Three Redis servers on loopback, run by the template's scripts in the order that koi uses.

KOI_TEST_TEMPLATE=valkey takes the valkey-server in PATH instead.
"""

import contextlib
import os
import shutil
import signal
import socket
import subprocess
import tempfile
import unittest
from pathlib import Path

from harness.case import PATIENCE
from harness.machines import ROOT, demo
from redis_client import Client

KIND = os.environ.get("KOI_TEST_TEMPLATE", "redis")
TEMPLATES = "templates"
SHARED_FILES = ("common.sh", "certificates.sh")
RELEASES = {
    2: ("2a4f82ef", "cli/src/main/resources/dev/koi/cli/templates", "service instance.sh history.sh"),
    4: ("205b6ccf", TEMPLATES, "service instance.sh history.sh aof.sh health.sh"),
    6: ("286ae9a7", TEMPLATES, "service instance.sh history.sh aof.sh health.sh"),
}


def await_that(condition, what):
    demo.await_that(condition, PATIENCE, what, 0.1)


def template_files():
    """A refresh replaces them from the last to the first."""
    lines = (ROOT / TEMPLATES / KIND / "template.conf").read_text().splitlines()
    return [line.split()[1] for line in lines if line.startswith(("script ", "file "))]


class Replica:
    def __init__(self, folder, name, address, port):
        self.name, self.address, self.port = name, address, port
        self.service, self.data = folder / f"{name}-service", folder / f"it's {name}"
        self.config = folder / f"{name}.conf"
        self.config.write_text(f"bind-source-addr {address}\n")
        self.data.mkdir()
        (self.service / "secrets").mkdir(parents=True)
        for secret in ("admin", "client", "replication"):
            (self.service / "secrets" / secret).write_text(f"{secret}-password\n")
        self.variables = {}
        self.install()

    def install(self, *names):
        for name in names or template_files():
            shutil.copy(ROOT / TEMPLATES / ("" if name in SHARED_FILES else "redis") / name, self.service)

    def install_release(self, level=2):
        commit, folder, scripts = RELEASES[level]
        for name in (*(f"redis/{script}" for script in scripts.split()), "common.sh"):
            command = ["git", "-C", ROOT, "show", f"{commit}:{folder}/{name}"]
            shown = subprocess.run(command, capture_output=True, check=False)
            if shown.returncode != 0:
                raise unittest.SkipTest(f"needs the commit {commit}")
            (self.service / Path(name).name).write_bytes(shown.stdout)

    def configure(self, *lines):
        with self.config.open("a") as file:
            file.writelines(line + "\n" for line in lines)

    def call(self, action, **variables):
        """The exit code and the output of a script."""
        environment = {
            "PATH": os.environ["PATH"],
            "KOI_ACTION": action,
            "KOI_NODE": self.name,
            "REDIS_SERVER": f"{KIND}-server",
            "REDIS_CLI": f"{KIND}-cli",
            "REDIS_DATA": self.data,
            "REDIS_CONFIG": self.config,
            "REDIS_BIND": self.address,
            "REDIS_PORT": self.port,
            **self.variables,
            **variables,
        }
        done = subprocess.run(
            [
                "bash",
                action if action in ("hand-back", "impact", "prepare", "probe", "reload") else "service",
            ],
            cwd=self.service,
            env={key: str(value) for key, value in environment.items()},
            text=True,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            timeout=PATIENCE * 2,
            check=False,
        )
        assert ": line " not in done.stdout, f"{action} on {self.name}: {done.stdout}"
        return done.returncode, done.stdout.replace("KOI_BACKUP none\n", "")  # every status says it

    def run(self, action, code=0, **variables):
        actual, output = self.call(action, **variables)
        assert actual == code, f"{action} on {self.name}: exit {actual}, not {code}\n{output}"
        return output

    def promote(self, epoch):
        self.variables.update(KOI_EPOCH=epoch, KOI_MASTER=self.name)
        self.run("promote")
        self.variables.update(KOI_IS_PROMOTED=1)

    def demote(self, reason="move"):
        self.variables.update(KOI_IS_PROMOTED=0)
        self.run("demote", KOI_REASON=reason, KOI_DEADLINE_MS=60000)

    def follow(self, master, code=0):
        self.variables.update(KOI_EPOCH=master.variables["KOI_EPOCH"], KOI_MASTER=master.name)
        return self.run("follow", code, KOI_MASTER_ADDRESS=master.address)

    def position(self, kind="final"):
        """None if it is unknown."""
        code, output = self.call("position", KOI_POSITION=kind)
        return tuple(map(int, output.splitlines()[-1].split())) if code == 0 else None

    def await_status(self, code, text):
        def says():
            actual, output = self.call("status")
            return actual == code and text in output

        await_that(says, f"status of {self.name} is {code} with {text!r}")

    def await_healthy(self, code):
        def healthy():
            actual, output = self.call("status")
            return actual == code and "KOI_PROBLEM" not in output

        await_that(healthy, f"status of {self.name} is {code} without a problem")

    def client(self, user="default"):
        connection = socket.create_connection((self.address, self.port), PATIENCE)
        return Client(connection, user, "admin-password" if user == "koi" else "client-password")

    def admin(self, *words):
        with self.client("koi") as client:
            return client.call(*words)

    def info(self, field):
        return next(x.split(":")[1] for x in self.admin("INFO").splitlines() if x.startswith(field + ":"))

    def write(self, count, prefix="key", replicas=1):
        with self.client() as client:
            for number in range(count):
                client.call("SET", f"{prefix}{number}", "x")
                assert client.call("WAIT", replicas, 0) >= replicas

    def pids(self):
        """The processes that work in its data folder."""
        found = []
        for link in Path("/proc").glob("[0-9]*/cwd"):
            with contextlib.suppress(OSError):
                if link.readlink() == self.data:
                    found.append(int(link.parent.name))
        return found

    def signal(self, number):
        for pid in self.pids():
            with contextlib.suppress(ProcessLookupError):
                os.kill(pid, number)

    def crash(self):
        pids = self.pids()
        self.signal(signal.SIGKILL)
        await_that(lambda: all(map(demo.is_dead, pids)), f"the server of {self.name} has ended")
        self.variables.update(KOI_IS_PROMOTED=0, KOI_MASTER="")

    def last_file(self):
        return max(
            self.data.glob("appendonlydir/appendonly.aof.*.incr.aof"), key=lambda f: int(f.suffixes[1][1:])
        )

    def shorten(self, share=0.5):
        os.truncate(self.last_file(), int(self.last_file().stat().st_size * share))

    def await_rewrite(self):
        await_that(lambda: self.info("aof_rewrite_in_progress") == "0", "the rewrite has ended")

    def set_aside(self):
        return sorted(self.data.glob("set-aside/*"))


@unittest.skipIf(shutil.which(f"{KIND}-server") is None, f"missing: {KIND}-server")
class ScriptsCase(unittest.TestCase):
    def setUp(self):
        folder = Path(tempfile.mkdtemp(prefix="koi-redis-")).resolve()
        self.addCleanup(shutil.rmtree, folder)
        port = demo.free_ports(socket.SOCK_STREAM, 1)[0]
        self.a, self.b, self.c = (Replica(folder, x, f"127.0.0.{n}", port) for n, x in enumerate("abc", 11))
        for replica in (self.a, self.b, self.c):
            self.addCleanup(replica.crash)

    def form(self, *standbys):
        """Makes a the master of these standbys in epoch 1, with 10 keys."""
        self.a.run("start")
        self.a.promote(1)
        for standby in standbys:
            standby.run("start")
            standby.follow(self.a)
        self.a.write(10, "first", len(standbys))
        self.a.position("monitor")
