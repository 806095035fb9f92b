"""bin/demo: three real nodes, two groups and a package, two killed nodes, the failovers in milliseconds."""

import argparse
import os
import re
import shlex
import shutil
import signal
import socket
import subprocess
import sys
import threading
import time
from datetime import datetime, timedelta
from pathlib import Path

import postgres_demo
from harness.cluster import LATENESS_IS_TOLD, ROOT, Cluster, Failure, ScriptsLog
from harness.cluster import await_that, free_ports, is_ours, remove
from harness.etcd_members import EtcdCluster, missing_programs, on_loopback

ASK_EVERY = 0.010
POLL = 0.05
# Sources are read one after the other; lines wait this long so that they come out in the order of time.
SORTING = 0.040
# An upper bound for each step, which only a broken cluster reaches.
PATIENCE = 60 + LATENESS_IS_TOLD

# Without real-time priority a busy machine can delay daemons and guards by more than profile fast allows.
TOLERANT_TIMES = """profile fast
  heartbeat_interval 250ms
  renew_interval 300ms
  lease_soft 1500ms
  lease_hard 2s
  guard_budget 1500ms"""

# The lease outlasts an election inside etcd (3.5 s), and the expiry of koi's leader key (4.5 s).
ETCD_TIMES = """profile fast
  heartbeat_interval 250ms
  election_timeout 1s
  renew_interval 300ms
  lease_soft 5s
  lease_hard 5500ms
  guard_budget 1500ms"""

GROUPS = """\
group web {{
  folder "{folder}/web"
  prefer "a, c"
}}
group mail {{
  folder "{folder}/mail"
  prefer "b, a"
}}
group reports {{
  type package
  prefer "b, c"
  {package_profile}
}}
package {{
  folder "{folder}/packages"
}}
"""

NAMES = ("web", "mail", "reports")
# The group of each service in the scripts' log.
GROUP_OF = {"hello": "web", "web": "web", "queue": "mail", "reports": "reports"}


def has_real_time_priority() -> bool:
    """Whether the guards will get it; tried in a child process."""
    if os.environ.get("KOI_PRIORITY") == "normal":
        return False
    attempt = "import os; os.sched_setscheduler(0, os.SCHED_RR, os.sched_param(10))"
    done = subprocess.run([sys.executable, "-IS", "-c", attempt], stderr=subprocess.DEVNULL, check=False)
    return done.returncode == 0


class Paint:
    """Colours, when someone looks."""

    def __init__(self, stream):
        self.on = stream.isatty() and "NO_COLOR" not in os.environ and os.environ.get("TERM") != "dumb"

    def _in(self, code, text):
        return f"\033[{code}m{text}\033[0m" if self.on else text

    def title(self, text):
        return self._in("1", text)

    def faint(self, text):
        return self._in("2", text)

    def good(self, text):
        return self._in("32", text)

    def bad(self, text):
        return self._in("31", text)

    def node(self, text):
        return self._in("36", text)


class Client(threading.Thread):
    """Asks the service every 10 ms, each time anew, and remembers who answered."""

    def __init__(self, port):
        super().__init__(daemon=True)
        self.port, self.answers, self.told, self.last = port, [], 0, None
        self.over = threading.Event()

    def run(self):
        due = time.monotonic()
        while not self.over.is_set():
            who = self.ask()
            self.answers.append((time.time(), who))
            due = max(due + ASK_EVERY, time.monotonic())
            self.over.wait(due - time.monotonic())

    def ask(self):
        try:
            with socket.create_connection(("127.0.0.1", self.port), timeout=1) as link:
                link.sendall(b"GET / HTTP/1.1\r\nHost: demo\r\n\r\n")
                answer = b""
                while data := link.recv(4096):
                    answer += data
            return answer.rpartition(b"\r\n\r\n")[2].split()[0].decode()
        except (OSError, IndexError):
            return None

    def since(self, seconds):
        return [who for when, who in list(self.answers) if when >= seconds]

    def news(self, paint):
        """When the answers changed: lines for the timeline."""
        lines, fresh = [], self.answers[self.told:]
        self.told += len(fresh)
        for when, who in fresh:
            if who != self.last:
                text = paint.good(f"answered by {who}") if who else paint.bad("request lost")
                lines.append((when, "client", text))
                self.last = who
        return lines


class Reasons:
    """What the daemons decide and why, out of their own logs."""

    LINE = re.compile(r"(\d\d:\d\d:\d\d\.\d{3}) [A-Z]+ +(.*)")
    TOLD = re.compile(r"lost leader|leading:|following|\w+: epoch")

    def __init__(self, nodes):
        self.read = {node: 0 for node in nodes}

    def news(self, paint):
        lines = []
        for node, read in self.read.items():
            with open(node.log, "rb") as log:
                log.seek(read)
                data = log.read()
            complete = data[: data.rfind(b"\n") + 1]
            self.read[node] = read + len(complete)
            for line in complete.decode(errors="replace").splitlines():
                found = self.LINE.fullmatch(line)
                if found and self.TOLD.match(found[2]):
                    lines.append((self.instant(found[1]), node.name, paint.faint(found[2])))
        return lines

    @staticmethod
    def instant(clock):
        """The log has no date, but it is of the last minute: midnight may lie between."""
        now = datetime.now()
        when = datetime.combine(now.date(), datetime.strptime(clock, "%H:%M:%S.%f").time())
        return (when - timedelta(days=1) if when > now + timedelta(hours=1) else when).timestamp()


class Story:
    """The demo's run: prints as it goes."""

    def __init__(self, rule="quorum 2", times=None):
        self.paint = Paint(sys.stdout)
        self.real_time = has_real_time_priority()
        self.fast = self.real_time and times is None
        self.cluster = Cluster(["a", "b", "c"], Path(__file__).parent / "services", rule=rule,
                               times=times or ("profile fast" if self.fast else TOLERANT_TIMES))
        self.configure_groups()
        port = free_ports(socket.SOCK_STREAM, 1)[0]
        (self.cluster.folder / "http.port").write_text(f"{port}\n")
        self.client = Client(port)
        self.scripts = ScriptsLog(self.cluster.scripts_log)
        self.reasons = Reasons([])
        self.events = []
        self.blows = []  # (seconds, node): whatever ran there has ended

    def configure_groups(self) -> None:
        """The services become the group web; the flat folder stays empty, so there is no group default."""
        folder = self.cluster.folder
        (folder / "services").rename(folder / "web")
        (folder / "services").mkdir()
        for name in ("mail", "packages"):
            shutil.copytree(Path(__file__).parent / name, folder / name)
        groups = GROUPS.format(folder=folder, package_profile="profile fast" if self.fast else "")
        for node in self.cluster.nodes.values():
            node.conf.write_text(node.conf.read_text() + groups)

    def masters(self) -> dict[str, tuple[str, int]] | None:
        """Master and epoch of each group, once all nodes are ready and agree that all is well."""
        found = []
        for node in self.cluster.nodes.values():
            view = node.status()
            if view is None or view["verdict"] != "OK" or view["problems"]:
                return None
            ready = [each for each in view["nodes"] if each["state"] in ("Master", "Slave")]
            groups = [g for g in view["groups"] if g["phase"] == "Promoted" and g["standbys"] == 2]
            if len(ready) != len(self.cluster.nodes) or len(groups) != len(NAMES):
                return None
            found.append({each["name"]: (each["master"], each["epoch"]) for each in groups})
        return found[0] if all(each == found[0] for each in found) else None

    def tell(self):
        folder = self.cluster.folder
        self.say(self.paint.title("koi: three nodes on this machine, at most one master for each group"))
        self.say(f"The folder is {folder}; the group web answers at http://127.0.0.1:{self.client.port}")
        if not self.real_time:
            self.say("No real-time priority here, so the lease is longer than that of profile fast:")
            self.say("a lost machine is replaced after about 4 s instead of 1 s.")
        self.start()
        self.place({"web": ("a",), "mail": ("b",), "reports": ("b",)})
        self.show_status(self.cluster.nodes["a"])
        self.come_back(self.fail_over("web", whole=False))
        self.place({"web": ("c", "a"), "mail": ("b",), "reports": ("b",)})
        self.come_back(self.fail_over("reports", whole=True))
        self.show_status(self.cluster.nodes["a"])

    def start(self):
        self.chapter("Start a, b and c, with the groups web and mail and the package reports")
        zero = time.time()
        self.cluster.start()
        self.reasons = Reasons(self.cluster.nodes.values())
        self.client.start()
        self.follow(zero, lambda: self.client.last and self.masters(), PATIENCE, "every group has a master")

    def place(self, wanted: dict[str, tuple[str, ...]]) -> None:
        """Moves each group to one of these nodes: a node that is slow to start, or busy, is passed over."""
        for _ in range(2 * len(wanted)):
            masters = self.await_settled()
            group = next((name for name, nodes in wanted.items() if masters[name][0] not in nodes), None)
            if group is None:
                return
            node = wanted[group][0]
            self.chapter(f"Move {group} to {node} (koi move {group} {node})")
            zero = time.time()
            answer = self.cluster.nodes[node].ask("move", PATIENCE, group=group, node=node)
            self.follow(zero, self.masters, PATIENCE, "every group has a master")
            self.say(f"  {answer['message'] if answer else f'{node} did not answer'}")

    def await_settled(self):
        """The masters, once all is well. Says what it waits for if that takes long."""
        try:
            return await_that(self.masters, 10, "every node is well", POLL)
        except Failure:
            status = self.cluster.nodes["a"].status() or {"problems": []}
            for problem in status["problems"]:
                self.say(self.paint.faint(f"  waiting: {problem['node'] or 'cluster'}: {problem['text']}"))
        return await_that(self.masters, PATIENCE, "every node is well", POLL)

    def show_status(self, node):
        def well():
            self.await_settled()
            done = self.cluster.koi(node, "status")  # a busy machine may delay a node just now
            quiet = {"PROBLEMS", "NOTICES"}.isdisjoint(done.stdout.splitlines())
            return done.returncode == 0 and quiet and done.stdout

        text = await_that(well, PATIENCE, "koi status ends with 0", POLL)
        self.say()
        self.say(self.paint.faint(f"$ bin/koi -f {node.conf} status"))
        self.say(text.rstrip("\n"))

    def fail_over(self, group, whole):
        """Kills the daemon of a group's master, or the whole node: guards, and all that its services run."""
        before = self.await_settled()
        master = self.cluster.nodes[before[group][0]]
        held = sorted(name for name, (node, _) in before.items() if node == master.name)
        was_leader = await_that(master.sees, PATIENCE, "the master answers")["leader"] == master.name
        role = f"master of {' and '.join(held)}" + (" and leader" if was_leader else "")
        what = ("all its processes at one blow, as if the machine were lost" if whole
                else "the daemon alone, with SIGKILL; its services live on, and its guards see to them")
        self.chapter(f"Kill {master.name}, {role}: {what}")
        zero = time.time()
        count = master.kill() if whole else master.kill_daemon()
        if whole:
            self.blows.append((zero, master.name))
            for file in master.folder.glob("*.up"):  # they stand for work that ends with the machine
                file.unlink()
        processes = f"{count} processes" if count > 1 else "one process"
        self.events.append((zero, master.name, self.paint.bad(f"{processes} killed")))
        self.follow(zero, lambda: self.client.last not in (None, master.name) and all(
            self.served(name, zero) for name in held), PATIENCE, "other nodes serve")
        await_that(lambda: len(self.client.since(zero)) > 20 and None not in self.client.since(zero)[-5:],
                   PATIENCE, "the client is content")
        self.sum_up(zero, before)
        return master

    def served(self, group: str, zero: float) -> tuple[float, str] | None:
        """When and where the group was first promoted since then."""
        return next(((when, node) for when, node, service, word, _ in self.history
                     if word == "serves" and GROUP_OF[service] == group and when > zero), None)

    def sum_up(self, zero, before):
        self.say()
        for group in NAMES:
            self.check_history(group)
            served, (master, epoch) = self.served(group, zero), before[group]
            if served:
                took = self.paint.title(f"{1000 * (served[0] - zero):.0f} ms")
                self.say(f"  {group:<8} failed over from {master} to {served[1]} in {took}")
            else:
                self.say(f"  {group:<8} stayed on {master}, in epoch {epoch}")
        lost = self.client.since(zero).count(None)
        self.say(f"  A client that asks web every {1000 * ASK_EVERY:.0f} ms lost {lost} requests.")
        self.say("  By the scripts' own log no group ever had two masters.")

    def check_history(self, group):
        """Never two who serve: each had ended, or was killed, before the next began."""
        serving = None
        blows = [(when, node, "", "ends", "") for when, node in self.blows]
        lines = [line for line in self.history if GROUP_OF[line[2]] == group]
        for _, node, _, word, _ in sorted(lines + blows):
            if word == "serves":
                if serving is not None:
                    raise Failure(f"two masters of {group}: {serving} still served when {node} began")
                serving = node
            elif word == "ends" and serving == node:
                serving = None

    def come_back(self, node):
        self.chapter(f"Start {node.name} again: it cleans up after its last run, and moves nobody")
        zero = time.time()
        node.start()
        self.follow(zero, self.masters, PATIENCE, f"{node.name} is back")

    @property
    def history(self):
        return ScriptsLog(self.cluster.scripts_log).new()

    def follow(self, zero, condition, seconds, what):
        """Tells what happens, in order, until the condition holds and a moment longer."""
        end = time.monotonic() + seconds
        while True:
            held = condition()
            late = time.monotonic() > end
            self.collect()
            if held or late:
                until = time.monotonic() + 2 * SORTING
                while time.monotonic() < until:
                    self.collect()
                    time.sleep(0.005)
                self.print_until(zero, time.time())
            if held:
                return
            if late:
                raise Failure(f"waited {seconds} s in vain until {what}")
            self.print_until(zero, time.time() - SORTING)
            time.sleep(0.005)

    def collect(self):
        for when, node, service, word, epoch in self.scripts.new():
            known = f" (epoch {epoch})" if word in ("promote", "serves") and epoch != "-" else ""
            name = service if GROUP_OF[service] == service else f"{GROUP_OF[service]}/{service}"
            self.events.append((when, node, f"{name}: {word}{known}"))
        self.events += self.client.news(self.paint)
        self.events += self.reasons.news(self.paint)

    def print_until(self, zero, limit):
        self.events.sort(key=lambda event: event[0])
        while self.events and self.events[0][0] <= limit:
            when, who, text = self.events.pop(0)
            if when >= zero - 0.001:  # earlier: between two chapters
                name = self.paint.node(f"{who:<8}")
                self.say(f"  {max(0, 1000 * (when - zero)):6.0f} ms  {name}{text}")

    def chapter(self, text):
        self.say()
        self.say(self.paint.title(text))

    def say(self, text=""):
        print(text, flush=True)


class EtcdStory(Story):
    """The same cluster with its store in three members of etcd, of which one is killed too."""

    def __init__(self) -> None:
        super().__init__('electors "a, b, c"', ETCD_TIMES)
        self.etcd = EtcdCluster(on_loopback(self.cluster.folder), self.cluster.environment)
        package = self.cluster.folder / "packages/reports"  # its time-out is its lease
        package.write_text(package.read_text().replace("timeout) echo 1.5", "timeout) echo 8"))
        section = f'store {{\n  backend etcd\n  endpoints "{self.etcd.endpoints}"\n  prefix /koi/demo/\n}}\n'
        for node in self.cluster.nodes.values():
            node.conf.write_text(node.conf.read_text() + section)

    def tell(self) -> None:
        self.say(self.paint.title("koi: three nodes on this machine, with their store in etcd"))
        self.say(f"The folder is {self.cluster.folder}; web answers at http://127.0.0.1:{self.client.port}")
        self.say("A lease here outlasts an election in etcd, so a lost machine is replaced in 7 to 12 s.")
        self.chapter("Start three members of etcd")
        self.etcd.start()
        self.say(f"  {self.etcd.endpoints}")
        self.start()
        self.show_status(self.cluster.nodes["a"])
        self.lose_etcd_leader()
        self.come_back(self.fail_over("web", whole=True))
        self.show_status(self.cluster.nodes["a"])

    def lose_etcd_leader(self) -> None:
        before = self.await_settled()
        leader = self.etcd.leader()
        self.chapter(f"Kill {leader.name}, etcd's leader; the other two members go on")
        zero = time.time()
        leader.kill()

        def written() -> bool:
            return self.cluster.koi(self.cluster.nodes["a"], "kv", "set", "demo", "written").returncode == 0

        self.follow(zero, written, PATIENCE, "the store takes a write")
        self.say(f"  `koi kv set` succeeds after {1000 * (time.time() - zero):.0f} ms")
        self.await_settled()
        self.sum_up(zero, before)


def dashboard(cluster: Cluster) -> str:
    """Switches HTTP on, and returns a line with each node's address and a token."""
    ports = dict(zip(cluster.nodes, free_ports(socket.SOCK_STREAM, len(cluster.nodes))))
    output = ""
    for name, node in cluster.nodes.items():
        tokens = cluster.folder / "tokens"  # without a store, the nodes share this file
        section = f'api {{\n  listen "127.0.0.1:{ports[name]}"\n  token_file "{tokens}"\n}}\n'
        node.conf.write_text(node.conf.read_text() + section)
        output += cluster.koi(node, "reconfigure").stdout
        await_that(lambda node=node: "HTTP listens" in node.log.read_text(), PATIENCE, "HTTP listens", POLL)
    output += cluster.koi(cluster.nodes["a"], "token", "create", "--role", "operator").stdout
    token = re.search(r"^koi_\S+$", output, re.MULTILINE)
    if token is None:
        raise Failure(f"no token was created: {output}")
    return "\n".join(f"  {name}: http://127.0.0.1:{port}/#token={token[0]}" for name, port in ports.items())


def keep(story):
    folder, master = story.cluster.folder, story.client.last
    other = next(name for name in story.cluster.nodes if name != master)
    shown = shlex.quote(os.path.relpath(ROOT / "bin"))
    story.say(f"""
It goes on running. The dashboard of each node:
{dashboard(story.cluster)}
To look, and to move a master:
  {shown}/koi -f {folder}/a/koi.conf status
  {shown}/koi -f {folder}/a/koi.conf move web {other}
  curl http://127.0.0.1:{story.client.port}
  tail -f {folder}/a/koinode.log {folder}/scripts.log
To predict a failover, cause it, and have it explained:
  {shown}/koi -f {folder}/{other}/koi.conf simulate --kill {master}
  kill -9 {story.cluster.nodes[master].process.pid}
  {shown}/koi -f {folder}/{other}/koi.conf failovers 1
To stop it and remove everything:
  {shown}/demo --stop {folder}""")


def stop(folder):
    folder = folder.resolve()
    if not is_ours(folder):
        print(f"bin/demo: {folder} is not the folder of a demo", file=sys.stderr)
        return 1
    remove(folder)
    print(f"Stopped; {folder} is removed.")
    return 0


def interrupt(number, _frame):
    raise KeyboardInterrupt(signal.Signals(number).name)


def run(kept, on_etcd):
    for number in (signal.SIGTERM, signal.SIGHUP):
        signal.signal(number, interrupt)
    story = EtcdStory() if on_etcd else Story()
    leave = False
    try:
        story.tell()
        if kept:
            keep(story)
            leave = True
        else:
            clean = story.cluster.stop(60)
            if not clean:
                raise Failure("a daemon did not end when asked")
            story.say("\nStopped; nothing is left.")
        return 0
    except Failure as failure:
        print(f"\nbin/demo: {failure}\n{story.cluster.complaints()}", file=sys.stderr)
        return 1
    except KeyboardInterrupt:
        print("\nbin/demo: interrupted; stopping and removing everything", file=sys.stderr)
        return 130
    finally:
        for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
            signal.signal(number, signal.SIG_IGN)
        story.client.over.set()
        if not leave:
            story.cluster.remove()


def main():
    parser = argparse.ArgumentParser(
        prog="bin/demo",
        description="Three nodes on this machine; two groups and a package fail over independently.")
    choice = parser.add_mutually_exclusive_group()
    choice.add_argument("--keep", action="store_true", help="leave the nodes running, say how to look")
    choice.add_argument("--stop", metavar="FOLDER", type=Path, help="end what --keep left running")
    choice.add_argument("--postgres", action="store_true",
                        help="instead: kill a PostgreSQL primary under load, and count the rows")
    parser.add_argument("--etcd", action="store_true",
                        help="keep the store in three members of etcd, and kill their leader too")
    arguments = parser.parse_args()
    if arguments.etcd and (arguments.postgres or arguments.stop):
        parser.error("--etcd goes alone, or with --keep")
    if arguments.etcd and (missing := missing_programs()):
        print(f"bin/demo: {missing}", file=sys.stderr)
        return 1
    if arguments.postgres:
        for number in (signal.SIGTERM, signal.SIGHUP):
            signal.signal(number, interrupt)
        tolerant = f"{TOLERANT_TIMES}\n  election_timeout 1s"  # its nodes keep a store
        return postgres_demo.run("profile fast" if has_real_time_priority() else tolerant)
    return stop(arguments.stop) if arguments.stop else run(arguments.keep, arguments.etcd)


if __name__ == "__main__":
    sys.exit(main())
