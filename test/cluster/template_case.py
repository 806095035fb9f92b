"""What the tests of the service templates share: three machines, and a client on their network."""

import contextlib
import ctypes
import os
import shutil
import signal
import socket
import unittest
from concurrent.futures import ThreadPoolExecutor

from harness.case import PATIENCE, ClusterCase, configuration
from harness.machines import demo
from harness.network import run

VIP = "10.9.0.100"
ADDRESSES = {"a": "10.9.0.1", "b": "10.9.0.2", "c": "10.9.0.3"}
CLONE_NEWNET = 0x40000000


def enter(namespace):
    """Moves the calling thread into a network namespace."""
    with open(f"/run/netns/{namespace}", "rb") as file:
        if ctypes.CDLL(None, use_errno=True).setns(file.fileno(), CLONE_NEWNET) != 0:
            raise OSError(ctypes.get_errno(), "setns")


class TemplateCase(ClusterCase):
    """Machines without services. A subclass adds them in `build`, with `koi service add`."""

    cluster = 'electors "a, b, c"'
    rest = "time {\n  auto_recover_time 1s\n  failure_promotion_timeout 3s\n}\n"
    programs = ()

    @classmethod
    def setUpClass(cls):
        missing = [name for name in cls.programs if shutil.which(name) is None]
        if missing:
            raise unittest.SkipTest(f"missing: {', '.join(missing)}")
        super().setUpClass()

    @classmethod
    def build(cls):
        cls.addClassCleanup(lambda: [cls.kill_rest(name) for name in cls.names])
        cls.site.folder.chmod(0o755)
        for name, address in ADDRESSES.items():
            machine = cls.site[name]
            cls.site.network.connect(name, "lan", address + "/24")
            machine.configure(
                configuration(", ".join(ADDRESSES.values()), "runner true", cls.cluster, cls.rest)
            )
            machine.conf.chmod(0o600)
            for folder in (machine.folder, machine.folder / "etc", machine.folder / "etc/services"):
                folder.chmod(0o755)
        cls.site.network.connect("client", "lan", "10.9.0.50/24")
        cls.sockets = ThreadPoolExecutor(1, initializer=enter, initargs=(cls.site.network.machine("client"),))
        cls.addClassCleanup(cls.sockets.shutdown)

    @classmethod
    def add(cls, machine, *words):
        done = machine.koi("service", "add", *map(str, words))
        if done.returncode != 0:
            raise AssertionError(f"koi service add {words} on {machine.name}: {done.stdout}")
        return done.stdout

    @classmethod
    def pids(cls, name, program=None):
        """A machine's processes, by network namespace: servers overwrite their environment."""
        found = []
        for pid in run("ip", "netns", "pids", cls.site.network.machine(name)).split():
            with (
                contextlib.suppress(FileNotFoundError, ProcessLookupError),
                open(f"/proc/{pid}/comm") as comm,
            ):
                if program in (None, comm.read().strip()):
                    found.append(int(pid))
        return sorted(found)

    @classmethod
    def kill_rest(cls, name, program=None):
        pids = cls.pids(name, program)
        for number in (signal.SIGSTOP, signal.SIGKILL):
            for pid in pids:
                with contextlib.suppress(ProcessLookupError):
                    os.kill(pid, number)
        demo.await_that(lambda: all(map(demo.is_dead, pids)), PATIENCE, f"the processes of {name} have ended")

    def power_off(self, name):
        self.site[name].kill()
        self.kill_rest(name)
        run("ip", "-n", self.site.network.machine(name), "address", "flush", "to", VIP + "/32")

    def connect(self, host, port, seconds=2.0):
        """A TCP connection from the client's machine."""
        connection = self.sockets.submit(socket.socket).result()
        connection.settimeout(seconds)
        try:
            connection.connect((host, port))
        except OSError:
            connection.close()
            raise
        return connection

    def master(self, among=None):
        """The node that is promoted according to a running machine; None if there is none."""
        for machine in among or self.site.running():
            for group in (machine.status() or {}).get("groups", []):
                if group["phase"] == "Promoted":
                    return group["master"]
        return None

    def await_other_master(self, old):
        others = self.site.others(old)
        return self.eventually(
            lambda: (name := self.master(others)) != old and name, f"another node than {old} is master"
        )
