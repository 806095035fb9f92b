"""The store beside etcd: three members each on loopback and on one disk, measured in turns.

etcd is Debian's (etcd-server), with its own defaults and fsync, spoken to by gRPC, its own way; koi has
profile fast and is spoken to on the daemon's unix socket, one JSON request a line. The load is made by
kvload.c, one process with a connection for each client. All members of both run all the time, and the
one that is not measured is idle. Nothing else should run meanwhile.
"""

import argparse
import base64
import http.client
import json
import os
import shutil
import signal
import socket
import statistics
import subprocess
import sys
import time
from pathlib import Path

from bench import report
from harness.cluster import ROOT, Failure, await_that, free_ports
from bench.processes import cpu_seconds, guards, resident_mb
from bench.stamped import NAMES, REST_SECONDS, SETTLE_SECONDS, STORE, three_nodes

HERE = Path(__file__).resolve().parent

WARM_SECONDS, LOAD_SECONDS = 2, 6
IDLE_SECONDS = 20
CLIENTS = 32
BYTES, KEYS = 256, 1000
BULK_BYTES, BULK_KEYS = 1024, 10_000
ETCD_TIMEOUT = 0.1  # as often as koi itself passes a question on again


class Koi:
    """Three daemons whose electors keep a store."""

    name = "koi"

    def __init__(self):
        self.cluster = three_nodes(STORE)
        self.folder = self.cluster.folder

    def start(self):
        self.cluster.start()

    def members(self, node):
        """What a node says of the members, by name; None while there is no leader that answers."""
        answer = node.ask("member list", timeout=2.0, timeoutMillis=500)
        view = answer and answer.get("members")
        return view and {member["name"]: member for member in view["members"]}

    def settled(self):
        """The leader, once all vote and are where it is; else None."""
        views = [self.members(node) for node in self.cluster.nodes.values()]
        if not all(views) or any(len(view) != len(NAMES) for view in views):
            return None
        if any(member["behind"] or member["role"] == "learner" for member in views[0].values()):
            return None
        leaders = {m["name"] for view in views for m in view.values() if m["role"] == "leader"}
        return self.cluster.nodes[leaders.pop()] if len(leaders) == 1 else None

    @staticmethod
    def address(node):
        return str(node.folder / "run/koi.sock")

    def processes(self):
        daemons = [node.process.pid for node in self.cluster.nodes.values()]
        return [[pid, *guards(pid)] for pid in daemons]

    def kill(self, node):
        node.process.kill()

    def restart(self, node):
        node.kill()  # what it had begun
        node.start()

    def survivors(self, node):
        return self.cluster.others(node)

    def put(self, node):
        """Whether it was acknowledged."""
        kv = {"key": "bench/after", "value": "v"}
        answer = node.ask("kv set", timeout=5.0, kv=kv)
        return answer is not None and answer["code"] == 0

    def empty(self, node):
        shutil.rmtree(node.folder / "state/store")

    def caught_up(self, node, before):
        """Asked of another node: it votes, under an id that is another than before, and has all."""
        view = self.members(self.survivors(node)[0])
        mine = view and view.get(node.name)
        return (bool(mine) and len(view) == len(NAMES) and mine["id"] != before
                and mine["role"] == "voter" and mine["behind"] == 0)

    def complaints(self):
        return self.cluster.complaints()

    def remove(self):
        self.cluster.remove()


class EtcdMember:
    """One etcd: its process, and what it answers."""

    def __init__(self, name, folder, ports):
        self.name, self.folder, self.ports = name, folder / f"etcd-{name}", ports
        self.process = None

    def start(self, peers):
        client, peer = (f"http://127.0.0.1:{port}" for port in self.ports)
        command = ["etcd", "--name", self.name, "--data-dir", self.folder, "--logger", "zap",
                   "--log-level", "error", "--listen-client-urls", client, "--advertise-client-urls", client,
                   "--listen-peer-urls", peer, "--initial-advertise-peer-urls", peer,
                   "--initial-cluster", peers, "--initial-cluster-state", "new"]
        self.process = subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL,
                                        stderr=subprocess.DEVNULL, start_new_session=True)

    def ask(self, path, timeout=1.0, **words):
        """By its gateway to JSON, where time does not matter."""
        try:
            link = http.client.HTTPConnection("127.0.0.1", self.ports[0], timeout=timeout)
            link.request("POST", path, json.dumps(words))
            answer = link.getresponse()
            return json.loads(answer.read()) if answer.status == 200 else None
        except (OSError, ValueError, http.client.HTTPException):
            return None


class Etcd:
    """Three members of etcd, in the folder of the others."""

    name = "etcd"

    def __init__(self, folder):
        ports = free_ports(socket.SOCK_STREAM, 2 * len(NAMES))
        self.members = {name: EtcdMember(name, folder, ports[2 * i:2 * i + 2])
                        for i, name in enumerate(NAMES)}
        self.peers = ",".join(f"{m.name}=http://127.0.0.1:{m.ports[1]}" for m in self.members.values())

    def start(self):
        for member in self.members.values():
            member.start(self.peers)

    def settled(self):
        views = [m.ask("/v3/maintenance/status") for m in self.members.values()]
        if not all(views) or len({view.get("leader", "0") for view in views}) != 1:
            return None
        applied = [int(view["raftAppliedIndex"]) for view in views]
        if max(applied) - min(applied) > 2:
            return None
        leads = [m for m, view in zip(self.members.values(), views)
                 if view["header"]["member_id"] == view["leader"]]
        return leads[0] if leads else None

    @staticmethod
    def address(member):
        return str(member.ports[0])

    def processes(self):
        return [[member.process.pid] for member in self.members.values()]

    def kill(self, member):
        member.process.kill()

    def restart(self, member):
        member.process.wait()
        member.start(self.peers)

    def survivors(self, member):
        return [other for other in self.members.values() if other is not member]

    def put(self, member):
        key, value = (base64.b64encode(word).decode() for word in (b"bench/after", b"v"))
        return member.ask("/v3/kv/put", timeout=ETCD_TIMEOUT, key=key, value=value) is not None

    def remove(self):
        for member in self.members.values():
            if member.process is not None:
                member.process.kill()
                member.process.wait()


class Load:
    """The load generator, compiled."""

    def __init__(self, folder):
        self.program = folder / "kvload"
        subprocess.run(["cc", "-std=c11", "-O2", "-o", self.program, HERE / "kvload.c"], check=True)

    def run(self, system, clients, seconds=LOAD_SECONDS, size=BYTES, keys=KEYS):
        """Puts a second, and p50 and p99 in ms."""
        leader = await_that(system.settled, SETTLE_SECONDS, f"{system.name} is settled")
        warm = WARM_SECONDS if seconds else 0
        words = [self.program, system.name, system.address(leader), clients, warm, seconds, size, keys]
        done = subprocess.run([str(word) for word in words], text=True, capture_output=True, check=False)
        if done.returncode != 0:
            raise Failure(f"{system.name}, {clients} clients: {done.stderr.strip()}")
        puts, taken, p50, p99, _ = map(float, done.stdout.split())
        return puts / taken, p50 / 1000, p99 / 1000


def idle(systems):
    """For each system the percent of a core and the MB of a member, the median of the three."""
    groups = [[pids for pids in system.processes()] for system in systems]

    def used():
        return [[sum(map(cpu_seconds, pids)) for pids in group] for group in groups]

    time.sleep(REST_SECONDS)
    before = used()
    time.sleep(IDLE_SECONDS)
    after = used()
    percent = [statistics.median(100 * (b - a) / IDLE_SECONDS for a, b in zip(*pair))
               for pair in zip(before, after)]
    resident = [statistics.median(sum(map(resident_mb, pids)) for pids in group) for group in groups]
    return percent, resident


def leader_killed(system):
    """How long until a survivor's client has its next put acknowledged, in ms."""
    leader = await_that(system.settled, SETTLE_SECONDS, f"{system.name} is settled")
    asked = system.survivors(leader)[0]
    time.sleep(REST_SECONDS)
    zero = time.monotonic()
    system.kill(leader)
    await_that(lambda: system.put(asked), SETTLE_SECONDS, "a put is acknowledged")
    taken = 1000 * (time.monotonic() - zero)
    system.restart(leader)
    return taken


def emptied(koi, load):
    """A follower's store is removed while it is down: from its start until it votes and has all, in s."""
    load.run(koi, CLIENTS, seconds=0, size=BULK_BYTES, keys=BULK_KEYS)
    leader = await_that(koi.settled, SETTLE_SECONDS, "koi is settled")
    node = koi.survivors(leader)[0]
    before = koi.members(leader)[node.name]["id"]
    node.kill()
    koi.empty(node)
    zero = time.monotonic()
    node.start()
    await_that(lambda: koi.caught_up(node, before), SETTLE_SECONDS, "the empty node is a voter again")
    return time.monotonic() - zero


def summary(values, form):
    if not values:
        return "", ""
    return form.format(statistics.median(values)), form.format(max(values))


def measure(arguments, say):
    koi = Koi()
    load = Load(koi.folder)
    systems = [koi] if arguments.koi else [koi, Etcd(koi.folder)]
    parts = arguments.part or ["idle", "puts", "kill", "empty"]
    rows = []

    def row(what, aim, form, found):
        cells = [cell for name in ("koi", "etcd") for cell in summary(found.get(name, []), form)]
        rows.append((what, aim, *cells))

    try:
        for system in systems:
            system.start()
        for system in systems:
            await_that(system.settled, SETTLE_SECONDS, f"{system.name} is settled")
        if "puts" in parts:
            figures = {(system.name, clients): [] for system in systems for clients in (1, CLIENTS)}
            for turn in range(arguments.rounds):
                for clients in (1, CLIENTS):
                    for system in systems:
                        found = load.run(system, clients)
                        say(f"turn {turn + 1}, {system.name}, clients {clients}: "
                            "{:.0f}/s, p50 {:.2f} ms, p99 {:.2f} ms".format(*found))
                        figures[system.name, clients].append(found)

            def column(clients, place):
                return {s.name: [found[place] for found in figures[s.name, clients]] for s in systems}

            row("a put, one client, p50", "< 0.8 ms", "{:.2f} ms", column(1, 1))
            row("a put, one client, p99", "", "{:.2f} ms", column(1, 2))
            row(f"puts a second, {CLIENTS} clients", "> 8000", "{:.0f}", column(CLIENTS, 0))
            row(f"a put, {CLIENTS} clients, p99", "", "{:.1f} ms", column(CLIENTS, 2))
        if "kill" in parts:
            found = {system.name: [] for system in systems}
            for turn in range(arguments.n):
                for system in systems:
                    found[system.name].append(leader_killed(system))
                say(f"leader killed {turn + 1}: "
                    + ", ".join(f"{name} {taken[-1]:.0f} ms" for name, taken in found.items()))
            row(f"leader killed, next put, of {arguments.n}", "< 250 ms, at most 500", "{:.0f} ms", found)
        if "idle" in parts:
            say("idle")
            percent, resident = idle(systems)
            names = [system.name for system in systems]
            row(f"idle CPU of a member, of one core, {IDLE_SECONDS} s", "", "{:.1f} %",
                {name: [value] for name, value in zip(names, percent)})
            row("memory of a member (RSS)", "", "{:.0f} MB",
                {name: [value] for name, value in zip(names, resident)})
        if "empty" in parts:
            say(f"an empty node, {BULK_KEYS} keys")
            row(f"an empty node has {BULK_KEYS} keys of {BULK_BYTES} B and votes", "< 3 s", "{:.2f} s",
                {"koi": [emptied(koi, load)]})
    except Failure as failure:
        raise Failure(f"{failure}\n{koi.complaints()}") from failure
    finally:
        for system in reversed(systems):  # the folder goes with koi
            system.remove()
    return rows


def table(rows):
    cells = [("", "aim", "koi: median", "highest", "etcd: median", "highest"), *rows]
    lines = ["| " + " | ".join(row) + " |" for row in cells]
    return "\n".join([lines[0], "|---|---|---|---|---|---|", *lines[1:]])


def main():
    parser = argparse.ArgumentParser(prog="bench/kv", description=__doc__.partition("\n")[0])
    parser.add_argument("-n", type=int, default=20, metavar="N", help="how often the leader is killed (20)")
    parser.add_argument("--rounds", type=int, default=3, metavar="N", help="turns of puts (3)")
    parser.add_argument("--koi", action="store_true", help="without etcd")
    parser.add_argument("--part", action="append", choices=["puts", "kill", "idle", "empty"],
                        help="only this; may be repeated")
    arguments = parser.parse_args()
    if arguments.n < 1 or arguments.rounds < 1:
        parser.error("at least 1")
    if not arguments.koi and shutil.which("etcd") is None:
        parser.error("etcd is missing: install Debian's etcd-server, or say --koi")
    subprocess.run([ROOT / "bin/build"], check=True)
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))
    try:
        rows = measure(arguments, lambda what: print(f"bench/kv: {what}", file=sys.stderr))
    except Failure as failure:
        print(f"bench/kv: {failure}", file=sys.stderr)
        return 1
    except KeyboardInterrupt:
        return 130
    print(f"{table(rows)}\n\nMachine: {report.machine()}; commit {report.commit()}, "
          f"load {os.getloadavg()[0]:.1f} at the end.")
    return 0


if __name__ == "__main__":
    sys.exit(main())
