"""Two machines with the real keepalived and HAProxy, a third at 10.9.0.3, and a client."""

import contextlib
import itertools
import socket
import threading
from concurrent.futures import ThreadPoolExecutor

from lifecycle_case import LifecycleCase
from manual import blocks, run_block
from template_case import VIP, TemplateCase, enter

PRIORITIES = {"a": 150, "b": 100}

KEEPALIVED = """\
global_defs { script_user root }
vrrp_script haproxy {
  script "/usr/bin/curl -fsS http://127.0.0.1/"
  interval 1
  timeout 20
  fall 2
}
vrrp_script spare { script "/usr/bin/test ! -e FOLDER/worse"
  timeout 20
  weight -60 }
vrrp_instance web {
  state BACKUP
  interface lan
  virtual_router_id 51
  priority PRIORITY
  advert_int 2
  authentication { auth_type PASS
    auth_pass hunter22 }
  virtual_ipaddress { ADDRESS/24 label lan:web }
  virtual_routes { 10.77.0.0/24 via 10.9.0.50 }
  track_script {
    haproxy
    spare
  }
  notify "FOLDER/notify 'one word'"
}
"""

HAPROXY = """\
defaults
  mode http
  timeout client 20s
frontend web
  bind :80
  http-request return status 200 content-type text/plain string NAME
"""

# It is slow and it fails, and neither may matter.
NOTIFY = '#!/bin/sh\necho "$#|$*" >>"${0%/*}/states"\nsleep 600\nexit 1\n'

# The machines have no systemd.
SYSTEMCTL = """\
systemctl() {
  own=$PWD/$(hostname)
  if [ "$1" = enable ]; then
    keepalived --vrrp -f "$own/keepalived.conf" -p "$own/keepalived.pid" -r "$own/vrrp.pid"
  else
    pid=$(cat "$own/$3.pid")
    kill "$pid"
    while grep -qs '^State:.[^Z]' "/proc/$pid/status"; do sleep 0.02; done
  fi
}
"""


def gaps(samples):
    return sum(1 for good, _ in itertools.groupby(samples, bool) if not good)


class KeepalivedCase(LifecycleCase, TemplateCase):
    programs = ("keepalived", "haproxy", "curl")

    @classmethod
    def build(cls):
        cls.addClassCleanup(lambda: [cls.kill_rest(name) for name in cls.names])
        cls.threads = {}
        for name, number in {"a": 1, "b": 2, "c": 3, "client": 50}.items():
            cls.site.network.connect(name, "lan", f"10.9.0.{number}/24")
            namespace = cls.site.network.machine(name)
            cls.threads[name] = ThreadPoolExecutor(1, initializer=enter, initargs=(namespace,))
            cls.addClassCleanup(cls.threads[name].shutdown)
        cls.sockets = cls.threads["client"]
        for name, priority in PRIORITIES.items():
            folder = cls.site[name].folder
            text = KEEPALIVED.replace("PRIORITY", str(priority)).replace("ADDRESS", VIP)
            (folder / "keepalived.conf").write_text(text.replace("FOLDER", str(folder)))
            (folder / "haproxy.cfg").write_text(HAPROXY.replace("NAME", name))
            (folder / "states").touch()
            (folder / "notify").write_text(NOTIFY)
            (folder / "notify").chmod(0o755)

    def type_on(self, name, block):
        machine = self.site[name]
        if machine.process is not None:
            (machine.folder / "koinode.pid").write_text(str(machine.process.pid))
        return run_block(self, machine, SYSTEMCTL + block)

    def start_haproxy(self, name):
        self.type_on(name, f"haproxy -D -f {name}/haproxy.cfg")

    def holds(self, name):
        with self.threads[name].submit(socket.socket).result() as probe:
            try:
                probe.bind((VIP, 0))
            except OSError:
                return False
            return True

    def holders(self):
        """a is asked before and after b, so that a move in between does not look like two holders."""
        before, b, after = map(self.holds, "aba")
        return "a" * (before and after) + "b" * b

    def page(self):
        try:
            with self.connect(VIP, 80, seconds=10) as connection:
                connection.sendall(b"GET / HTTP/1.0\r\n\r\n")
                answer = b"".join(iter(lambda: connection.recv(4096), b""))
        except OSError:
            return ""
        return answer.decode().partition("\r\n\r\n")[2]

    @contextlib.contextmanager
    def one_gap(self):
        """Meanwhile the address is never on both nodes, and it is missing once at most."""
        holders, pages, done = [self.holders()], [self.page()], threading.Event()

        def sample(samples, look):
            while not done.wait(0.02):
                samples.append(look())

        with ThreadPoolExecutor(2) as pool:
            samplers = [pool.submit(sample, holders, self.holders), pool.submit(sample, pages, self.page)]
            try:
                yield
            finally:
                done.set()
        for sampler in samplers:
            sampler.result()
        self.assertNotIn("ab", holders)
        self.assertLessEqual(gaps(holders), 1, [key for key, _ in itertools.groupby(holders)])
        self.assertLessEqual(gaps(pages), 1, [key for key, _ in itertools.groupby(pages)])

    def await_served_by(self, name):
        self.eventually(lambda: self.holders() == name and self.page() == name, f"{name} serves the client")

    def states(self, name):
        return (self.site[name].folder / "states").read_text().splitlines()

    def await_state(self, name, state):
        line = f"5|one word INSTANCE web {state} {PRIORITIES[name]}"
        self.eventually(lambda: self.states(name)[-1:] == [line], f"the script on {name} is told {state}")

    def await_well(self):
        self.eventually(self.site.settled, "all are well", 180)

    def start_keepalived(self):
        for name in "ab":
            self.start_haproxy(name)
        self.type_on("a", "systemctl enable --now keepalived")
        self.await_served_by("a")
        self.type_on("b", "systemctl enable --now keepalived")
        self.await_state("a", "MASTER")
        self.await_state("b", "BACKUP")

    def fail_checks(self):
        worse = self.site["a"].folder / "worse"
        worse.touch()
        self.await_served_by("b")
        self.await_state("a", "BACKUP")
        worse.unlink()
        self.await_served_by("a")
        self.await_state("a", "MASTER")
        self.await_well()

        before = len(self.states("a"))
        with self.one_gap():
            self.kill_rest("a", "haproxy")
            self.await_served_by("b")
        self.await_state("a", "FAULT")
        self.await_state("b", "MASTER")
        self.start_haproxy("a")
        self.eventually(lambda: self.holders() == "a", "a takes the address back", 180)
        self.await_state("a", "MASTER")
        told = [line.split()[-2] for line in self.states("a")[before:]]
        self.assertEqual(["FAULT", "MASTER"], [state for state in told if state != "BACKUP"])
        self.await_well()

    def lose_each_node(self):
        for lost, other in ("ab", "ba"):
            with self.one_gap():
                self.power_off(lost)
                self.await_served_by(other)
                self.eventually(lambda name=lost: self.site.settled_but(name), "the others agree")
            self.start_haproxy(lost)
            self.site[lost].start()
            self.await_served_by("a")
            self.await_well()

    def go_back(self):
        on_standby, on_master, on_backup = blocks("how-to/from-keepalived.md", "Go back")
        with self.one_gap():
            self.type_on("b", on_standby)
            # The last threads of a process end a moment after its first.
            self.eventually(self.site["b"].ended, "koinode ends on b")
            self.await_state("b", "STOP")
            self.type_on("a", on_master)
            self.eventually(self.site["a"].ended, "koinode ends on a")
            self.await_served_by("a")
            self.type_on("b", on_backup)
            self.await_state("b", "BACKUP")
        self.await_state("a", "MASTER")
