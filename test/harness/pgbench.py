"""A busy PostgreSQL for bin/chaos and the benchmarks: many clients, and a standby whose replay is slow."""

import base64
import contextlib
import hashlib
import hmac
import os
import re
import resource
import signal
import subprocess
import tempfile
import threading
from collections import Counter
from collections.abc import Callable, Iterable
from pathlib import Path

from harness.pgclient import network_namespace, server_programs

MEGABYTES_PER_SCALE = 15
# A client notices within seconds that its server has lost its power.
CONNECTION_OPTIONS = (
    "sslmode=disable gssencmode=disable connect_timeout=20 tcp_user_timeout=10000 "
    "keepalives_idle=5 keepalives_interval=1"
)
TRANSACTION_LINE = re.compile(r"(\d+) \d+ \d+ \d+ \d+ \d+ \d+")
# pgbench buffers its log unless that is a terminal, and has no option but for the prefix of its name.
LOG_TO_OUTPUT = 'ln -s /dev/stdout "log.$$" && exec "$@" --log --log-prefix=log'


def pgbench_program() -> Path | None:
    programs = server_programs()
    return programs / "pgbench" if programs and (programs / "pgbench").exists() else None


def cheap_verifier(password: str) -> str:
    """For CREATE USER. With the usual 4,096 iterations, a thousand logins take ten seconds of CPU."""
    salt = os.urandom(16)
    salted = hashlib.pbkdf2_hmac("sha256", password.encode(), salt, 1)
    stored = hashlib.sha256(hmac.digest(salted, b"Client Key", "sha256")).digest()
    server = hmac.digest(salted, b"Server Key", "sha256")
    return "SCRAM-SHA-256$1:{}${}:{}".format(*(base64.b64encode(x).decode() for x in (salt, stored, server)))


class Pgbench(threading.Thread):
    """One process, which runs `script` `rate` times a second in all. It begins once all have connected."""

    def __init__(self, conninfo: str, namespace: str, connections: int, rate: float, script: str) -> None:
        super().__init__(daemon=True)
        self.commits: Counter[int] = Counter()  # the acknowledged transactions of each client
        self.error: str | None = None  # the first one; a client that had it does not connect again
        self._folder = tempfile.TemporaryDirectory(prefix="koi-pgbench-")
        Path(self._folder.name, "script").write_text(script)
        options = f"--no-vacuum --file=script --define=n=0 --time=999999 --client={connections} --rate={rate}"
        command = [str(pgbench_program()), *options.split(), f"{conninfo} {CONNECTION_OPTIONS}"]
        open_files = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
        self._output, terminal = os.openpty()
        with network_namespace(namespace):
            self._process = subprocess.Popen(
                ["prlimit", f"--nofile={open_files}", "sh", "-c", LOG_TO_OUTPUT, "sh", *command],
                cwd=self._folder.name,
                stdin=subprocess.DEVNULL,
                stdout=terminal,
                stderr=terminal,
            )
        os.close(terminal)
        self.start()

    def run(self) -> None:
        # Reading a terminal fails once its other end is closed.
        with open(self._output, errors="replace") as output, contextlib.suppress(OSError):
            for line in map(str.strip, output):
                if found := TRANSACTION_LINE.fullmatch(line):
                    self.commits[int(found[1])] += 1
                elif "error" in line:
                    self.error = self.error or line
        self.error = self.error or "pgbench has ended"

    def stop(self) -> None:
        self._process.kill()
        self._process.wait()
        self.join()
        self._folder.cleanup()


def startup_processes(pids: Iterable[int]) -> list[int]:
    """Those that replay WAL."""
    found = []
    for pid in pids:
        with contextlib.suppress(OSError):  # it has ended
            if re.match(rb"postgres: (\S+: )?startup ", Path(f"/proc/{pid}/cmdline").read_bytes()):
                found.append(pid)
    return found


class SlowReplay(threading.Thread):
    """Stops the processes that `find` names for `held` seconds, lets them run for `free`, and so on."""

    def __init__(self, find: Callable[[], list[int]], held: float, free: float) -> None:
        super().__init__(daemon=True)
        self.find, self.held, self.free = find, held, free
        self.standing_still = False  # while this is set, they stay stopped
        self._stopping = threading.Event()

    def run(self) -> None:
        while not self._stopping.wait(self.free):
            # The child for a restore_command has the same title until its exec, and must go on too.
            pids = startup_processes(self.find())
            self._signal(pids, signal.SIGSTOP)
            while not self._stopping.wait(self.held) and self.standing_still:
                pass
            self._signal(pids, signal.SIGCONT)

    @staticmethod
    def _signal(pids: list[int], number: int) -> None:
        for pid in pids:
            with contextlib.suppress(ProcessLookupError):
                os.kill(pid, number)

    def stop(self) -> None:
        self._stopping.set()
        self.join()
