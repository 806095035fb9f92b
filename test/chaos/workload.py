"""Clients that use the cluster during a run: a writer that checks what was acknowledged, and readers."""

import ctypes
import http.client
import os
import random
import threading
import time
import traceback
import uuid
from collections import Counter
from collections.abc import Callable
from typing import Any

from chaos.stage import Stage

KEYS = 200
WRITE_PAUSE_SECONDS = 0.1
# The store remembers so many clients. A soak fills that table at once, so that it is full after the warm-up.
REMEMBERED_CLIENTS = 4096
READ_PAUSE_SECONDS = 0.6
# Longer than any fault and the recovery from it.
OUTAGE_SECONDS = 120
HTTP_PORT = 4280
NO_SUCH_KEY = 9
CLONE_NEWNET = 0x40000000

Answer = dict[str, Any]


class Client:
    """Repeats `step` in a thread until it is stopped."""

    def __init__(self, stage: Stage, pause: float) -> None:
        self.stage, self.pause = stage, pause
        self.dice = random.Random(f"{stage.options.seed}/{type(self).__name__}")
        self.counts: Counter[str] = Counter()
        self.violations: list[str] = []
        self.stopping = threading.Event()
        self.thread = threading.Thread(target=self._run, daemon=True)

    def step(self) -> None:
        raise NotImplementedError

    def _run(self) -> None:
        try:
            while not self.stopping.wait(self.pause):
                self.step()
        except Exception:
            self.violations.append(f"the {type(self).__name__} failed: {traceback.format_exc()}")

    def stop(self) -> None:
        self.stopping.set()
        if self.thread.is_alive():
            self.thread.join()

    def ask_any(self, command: str, seconds: float, **fields: object) -> Answer | None:
        machine = self.stage.machine(self.dice.choice(self.stage.names))
        answer: Answer | None = machine.ask(command, seconds, **fields)
        return answer


class Writer(Client):
    """The only writer of its keys. A write is repeated until it is acknowledged, and happens once, so
    every read must return exactly the last acknowledged value."""

    def __init__(self, stage: Stage) -> None:
        super().__init__(stage, WRITE_PAUSE_SECONDS)
        self.acknowledged: dict[str, str | None] = {}

    def step(self) -> None:
        hurries = self.stage.options.soak and self.counts["writes"] < REMEMBERED_CLIENTS
        self.pause = 0 if hurries else WRITE_PAUSE_SECONDS
        key = f"chaos/{self.dice.randrange(KEYS)}/value"
        if self.dice.random() < 0.2:
            self.check(key)
            return
        removes = self.acknowledged.get(key) is not None and self.dice.random() < 0.1
        value = None if removes else f"{self.counts['writes']} " + "x" * self.dice.randrange(200)
        # A new client each time, like the command koi: that fills the store's table of clients.
        request = {"key": key, "value": value, "client": str(uuid.uuid4()), "sequence": 1}
        if self.insist("kv unset" if removes else "kv set", request, (0,)) is None:
            self.acknowledged.pop(key, None)  # it may still happen
        else:
            self.acknowledged[key] = value
            self.counts["writes"] += 1

    def check(self, key: str) -> None:
        if key not in self.acknowledged:
            return
        answer = self.insist("kv get", {"key": key}, (0, NO_SUCH_KEY))
        if answer is None:
            return
        found = answer["kv"]["value"] if answer["code"] == 0 else None
        self.counts["checked reads"] += 1
        if found != self.acknowledged[key]:
            self.violations.append(f"{key} is {found!r}, but {self.acknowledged[key]!r} was acknowledged")
            self.acknowledged[key] = found

    def check_all(self) -> None:
        """After `stop`, in a healthy cluster."""
        self.stopping.clear()
        for key in list(self.acknowledged):
            if not self.violations:
                self.check(key)

    def insist(self, command: str, request: dict[str, Any], codes: tuple[int, ...]) -> Answer | None:
        end, answer = time.monotonic() + OUTAGE_SECONDS, None
        while time.monotonic() < end:
            answer = self.ask_any(command, 2, kv=request, timeoutMillis=1500)
            if answer is not None and answer["code"] in codes:
                return answer
            if self.stopping.wait(0.1):
                return None
        self.violations.append(f"`{command}` did not succeed for {OUTAGE_SECONDS} s; last answer: {answer}")
        return None


class Reader(Client):
    """Asks what people, dashboards and Prometheus ask. Some clients leave before their answer."""

    def __init__(self, stage: Stage) -> None:
        super().__init__(stage, READ_PAUSE_SECONDS)
        self.marks: dict[str, object] = {}
        self.reads: dict[str, Callable[[], bool]] = {
            "status": lambda: self.succeeds("status"),
            "group list": lambda: self.succeeds("group list"),
            "why": lambda: self.succeeds("why"),
            "failovers": lambda: self.succeeds("failovers"),
            "events": self.follow_events,
            "abandoned watch": self.abandon_watch,
            "/metrics": lambda: self.get("/metrics"),
            "/v1/status": lambda: self.get("/v1/status"),
        }
        self.turn = 0

    def step(self) -> None:
        name = list(self.reads)[self.turn % len(self.reads)]
        self.turn += 1
        self.counts[name] += self.reads[name]()

    def never_answered(self) -> list[str]:
        return [f"no `{name}` was ever answered" for name, count in self.counts.items() if count == 0]

    def succeeds(self, command: str) -> bool:
        answer = self.ask_any(command, 2)
        return answer is not None and answer["refusal"] is None

    def follow_events(self) -> bool:
        name = self.dice.choice(self.stage.names)
        wanted = {"last": 50, "maxAgeMillis": 0, "after": self.marks.pop(name, None)}
        answer = self.stage.machine(name).ask("events", 0.5, events=wanted, timeoutMillis=5000)
        if answer is None or not answer.get("events"):
            return False
        self.marks[name] = answer["events"]["mark"]
        return True

    def abandon_watch(self) -> bool:
        first = self.ask_any("kv watch", 2, kv={"key": "unused", "since": 0})
        if first is None or not first.get("kv"):
            return False
        self.ask_any("kv watch", 0.1, kv={"key": "unused", "since": first["kv"]["storeRevision"]})
        return True

    def get(self, path: str) -> bool:
        """From the loopback of a node: only this thread enters its network namespace."""
        network: Any = self.stage.site.network
        namespace = network.machine(self.dice.choice(self.stage.names))
        with open(f"/run/netns/{namespace}", "rb") as file:
            if ctypes.CDLL(None, use_errno=True).setns(file.fileno(), CLONE_NEWNET) != 0:
                raise OSError(f"cannot enter {namespace}: {os.strerror(ctypes.get_errno())}")
        connection = http.client.HTTPConnection("127.0.0.1", HTTP_PORT, timeout=2)
        try:
            connection.request("GET", path)
            response = connection.getresponse()
            return bool(response.read()) and response.status == http.HTTPStatus.OK
        except (OSError, http.client.HTTPException):
            return False  # the node is stopped, or restarts
        finally:
            connection.close()
