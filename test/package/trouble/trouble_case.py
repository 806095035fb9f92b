"""Runs a service under koi on three German machines, and on a plain one that gets the same trouble.

koi's clients may be no worse off than the plain server's, apart from one failover. Where koi moves its
master, the plain server is restarted. A subclass names the service, and `with_rows` gives it its troubles.
Each row also holds the verdict against a client that logs in anew, and against the loss of the master.
"""

import contextlib
import itertools
import json
import os
import re
import shutil
import stat
import sys
import tempfile
import time
import unittest
from pathlib import Path

from chaos.admin import checks
from chaos.admin.logins import LoginClient
from chaos.admin.monitor import StatusMonitor
from harness import debian, disks
from harness.container import Container, cgroup_mount
from harness.debian import eventually, require
from harness.network import Network
from harness.pgclient import Writer
from troubles import DATA_DISK, INODES, SEPARATE, STANDS_BACK, STATE_DISK

NODES, PLAIN = "abc", "plain"
VIP, PLAIN_ADDRESSES = "192.0.2.10", ["192.0.2.4", "192.0.2.104"]
# How much longer than the plain server's clients those of koi may wait, in seconds.
WITHOUT_FAILOVER, FOR_A_FAILOVER = 3, 20
# A move ends OK for fewer seconds than these.
STEADY = 6


def trouble_root():
    name = f"{debian.SUITES[13]}-trouble"
    with debian.building(name) as root:
        if root:
            debian.run("cp", "-a", debian.database_root(13), root)
            debian.chroot(root, "apt-get update")
            debian.install_stopped(root, "locales nftables e2fsprogs mariadb-server mariadb-backup pgbouncer")
            debian.chroot(root, "systemctl disable mariadb pgbouncer")
            debian.chroot(root, "echo de_DE.UTF-8 UTF-8 >/etc/locale.gen; locale-gen")
            debian.chroot(root, "update-locale LANG=de_DE.UTF-8")
    return debian.CACHE / name


def with_rows(*troubles):
    def add_tests(case):
        for each in troubles:
            setattr(case, f"test_{each.name}", lambda self, trouble=each: self.run_row(trouble))
        return case

    return add_tests


def longest_wait(writer, since):
    times = [since, *(row[2] for row in writer.acknowledged if row[2] > since), time.monotonic()]
    return max(later - earlier for earlier, later in itertools.pairwise(times))


class SocketWriter(Writer):
    """For a server without SQL. A subclass has `write_rows(address, rows)`, which may raise an OSError."""

    def run(self):
        ids = itertools.count(self.first_id)
        for address in itertools.cycle(self.servers):
            try:
                self.write_rows(address, self.rows(ids))
            except OSError as error:
                self.last_error = str(error)
            if self._stopping.wait(0.02):
                return

    def write_one(self, row):
        self.write_rows(self.servers[0], [row])

    def rows(self, ids):
        """A row counts as acknowledged when the next one is asked for."""
        while not self._stopping.wait(self.pause):
            row, sent = next(ids), time.monotonic()
            yield row
            self.acknowledged.append((row, sent, time.monotonic()))


class TroubleCase(unittest.TestCase):
    """A subclass also has `new_writer(addresses, **options)`, and for SQL `connect(address)`."""

    service = ""  # its part of the definition
    unit = ""  # of the plain server
    data_folder = "/srv"
    standby = "following .* sync"  # what `koi status` says of a replica that can take over
    stands_back = STANDS_BACK
    forced = ()  # the rows in which the service cannot prepare a move

    @classmethod
    def setUpClass(cls):
        require("debootstrap", "ip", "nft", "nsenter", "unshare")
        disks.require()
        if cgroup_mount() is None:
            raise unittest.SkipTest("cgroup v2 is not mounted")
        cls.site = cls.enterClassContext(contextlib.ExitStack())
        cls.first_ids = itertools.count(1, 1_000_000)
        cls.build_site()

    @classmethod
    def build_site(cls):
        cls.site.close()
        root = trouble_root()
        folder = Path(cls.site.enter_context(tempfile.TemporaryDirectory(dir=debian.CACHE)))
        cls.network, cls.machines = Network(), {}
        cls.site.callback(cls.network.remove)
        cls.network.connect("client", "lan", "192.0.2.100/24")
        cls.client = cls.network.machine("client")
        for number, name in enumerate([*NODES, PLAIN], 1):
            cls.network.connect(name, "lan", f"192.0.2.{number}/24")
            cls.machines[name] = Container(name, root, folder / name, cls.network.machine(name))
            cls.boot(cls.machines[name])
            cls.install(cls.machines[name])
        cls.a = cls.machines["a"]
        cls.form_cluster()
        for name in (cls.master(), PLAIN):
            cls.create_application(name)
        cls.is_sound = True

    @classmethod
    def boot(cls, machine):
        folders = {DATA_DISK: (cls.data_folder, "2G"), STATE_DISK: ("/var/lib/koi", "64M")}
        for disk, (_, size) in folders.items():
            mount = machine.folder / Path(disk).name
            options = ("-b", "4096", "-m", "0", "-N", str(INODES))
            cls.site.enter_context(disks.new(mount.with_suffix(".img"), mount, size, *options))
            machine.share(mount, disk)
        cls.site.callback(machine.cut_power)
        shutil.copy(debian.deb(), machine.home)
        os.mknod(machine.home / "fuse", stat.S_IFCHR | 0o600, os.makedev(10, 229))
        # systemd does both outside a container.
        promote = "echo 1 >/proc/sys/net/ipv4/conf/lan/promote_secondaries"
        debian.run("ip", "netns", "exec", machine.namespace, "sh", "-c", promote)
        machine.boot()
        machine.run(f"mount --make-rshared / && {SEPARATE}")
        for disk, (path, _) in folders.items():
            machine.run(f"mkdir -p {path} && cp -a {path} {disk}/files && mount --bind {disk}/files {path}")

    @classmethod
    def form_cluster(cls):
        for name in NODES:
            machine = cls.machines[name]
            machine.run("dpkg -i koi_*.deb")
            if name == "a":
                machine.run("koi init")
            else:
                token = re.search(r"koi\d-[\w-]+", cls.a.run("koi join-token"))[0]
                machine.run(f"koi join {token}")
            machine.run("systemctl enable --now koinode && koi status --wait 10s || koi noop")
        vip = f"service vip {{ template vip  address {VIP}/24 }}"
        cls.a.run(f"cat >cluster.conf <<END\ndefaults 2\n{cls.service}\n{vip}\nEND")
        cls.a.run("koi status --wait 2m && koi apply cluster.conf --yes --settle 0 && koi status --wait 5m")

    @classmethod
    def install(cls, machine):
        """Prepares a machine before koi is installed."""

    @classmethod
    def create_application(cls, name):
        """Creates what the writers need, on the master or on the plain server."""

    @classmethod
    def status(cls):
        return json.loads(cls.a.attempt("koi status -o json 2>/dev/null").stdout)

    @classmethod
    def master(cls):
        return cls.status()["groups"][0]["master"]

    def setUp(self):
        """The rows share the machines, until koi has not recovered or a master has failed.

        koi would add up the failures of several rows, and rightly report a service that keeps failing.
        """
        if not self.is_sound or "SERVICE_FAILED_AS_MASTER" in str(self.status()["problems"]):
            self.build_site()
        self.began = time.monotonic()
        self.addCleanup(self.await_recovery)

    def await_recovery(self):
        done = self.a.attempt("koi status --wait 2m")
        type(self).is_sound = done.returncode == 0
        print(f"{self.id()} took {time.monotonic() - self.began:.0f} s", file=sys.stderr)
        if not self.is_sound:
            self.fail(f"koi has not recovered by itself:\n{self.describe()}")

    def describe(self):
        logs = f"journalctl -u koinode -n 80 -o short-precise -S -{time.monotonic() - self.began:.0f}s"
        parts = [self.a.attempt("koi status; koi failovers 3")]
        parts += [self.machines[name].attempt(logs) for name in NODES]
        return "\n".join(each.stdout for each in parts)

    def start_writer(self, addresses):
        writer = self.new_writer(addresses, namespace=self.client, pause=0.1, timeout=2)
        writer.first_id = next(self.first_ids)
        writer.start()
        self.addCleanup(writer.stop)
        eventually(lambda: writer.acknowledged, f"{addresses[0]} takes writes")
        return writer

    def run_on(self, names, commands):
        for number, (name, machine) in enumerate(self.machines.items(), 1):
            if name in names:
                unit = self.unit if name == PLAIN else "koinode"
                addresses = f"ADDRESS=192.0.2.{number}/24 OTHER_ADDRESS=192.0.2.{100 + number}/24"
                machine.run(f"UNIT={unit} DEVICE=lan {addresses}\n{commands}")

    def compare(self, what, since, allowed):
        """Waits for both next writes. Returns whether the plain server still takes any."""
        now = time.monotonic()
        while not (self.koi.rows_since(now) and self.plain.rows_since(now)):
            if time.monotonic() > now + (WITHOUT_FAILOVER if self.koi.rows_since(now) else FOR_A_FAILOVER):
                break
            time.sleep(0.1)
        koi, plain = (longest_wait(each, since) for each in (self.koi, self.plain))
        print(f"{what}: {koi:.1f} s without a write, and {plain:.1f} s on the plain server", file=sys.stderr)
        serves = self.plain.rows_since(now) > 0
        if serves and not (self.koi.rows_since(now) and koi < plain + allowed):
            self.fail(f"{what}: {self.koi.last_error}\n{self.describe()}")
        return serves

    def start_judge(self):
        self.logins = LoginClient(self.koi.write_one, next(self.first_ids))
        self.monitors = {name: StatusMonitor(self.machines[name]) for name in NODES}
        for each in (self.logins, *self.monitors.values()):
            each.start()
            self.addCleanup(each.stop)
        eventually(lambda: self.logins.works_since(0), "a new client is served")
        for name, each in self.monitors.items():
            eventually(lambda m=each: m.latest and m.latest["verdict"] == "OK", f"{name} says OK")

    def stays_ok(self):
        """Whether some node still says OK when koi has had its time to notice the trouble."""
        began, monitors = time.monotonic(), self.monitors.values()
        while time.monotonic() < began + checks.LOGIN_SECONDS:
            if all(checks.seconds_not_ok(each.samples[:], began) >= STEADY for each in monitors):
                return False
            time.sleep(0.2)
        return any(each.samples[-1].verdict == "OK" for each in monitors)

    def judge_logins(self):
        """If new clients fail, the trouble lasts until they are served or the verdict is decided."""
        if self.logins.fails() and self.stays_ok():
            time.sleep(STEADY)  # the outage counts only up to the last attempt that has ended
        samples = {name: each.samples[:] for name, each in self.monitors.items()}
        if violation := checks.ok_without_logins(samples, self.logins.attempts[:]):
            self.fail(f"{violation}\n{self.describe()}")

    def run_row(self, trouble):
        self.koi, self.plain = self.start_writer([VIP]), self.start_writer(PLAIN_ADDRESSES)
        self.start_judge()
        first = self.master()
        troubled = [first, PLAIN] if trouble.master_alone else [*NODES, PLAIN]
        began = time.monotonic()
        try:
            self.run_on(troubled, trouble.begin)
            time.sleep(trouble.seconds)
            # A master that alone has the trouble may give way, which is then the row's failover.
            gave_way = trouble.master_alone and self.master() != first
            allowed = FOR_A_FAILOVER if trouble.interrupts or gave_way else WITHOUT_FAILOVER
            self.compare("at rest", began, allowed)
            self.judge_logins()
            if trouble.named:
                self.assertIn(trouble.named, [problem["code"] for problem in self.status()["problems"]])
            if trouble.interrupts:
                self.a.run("koi status --wait 2m")
            if trouble.interrupts or not gave_way:
                self.fail_over(trouble)
            else:
                self.await_write("the successor serves")
        finally:
            self.network.heal()
            self.run_on(troubled, trouble.end)
            self.machines[PLAIN].run(f"systemctl reset-failed; systemctl restart {self.unit}")
        self.await_write("koi's clients can write again")
        self.judge_logins()
        self.koi.stop()
        self.assert_nothing_is_lost()

    def outlast(self, begin, end, named, seconds):
        """A trouble of koi's own checks, which clients must not notice. Their sessions are ended too."""
        self.koi, began, before = self.start_writer([VIP]), time.monotonic(), self.master()
        self.run_on(NODES, f"{begin}; pkill -f 'drivers.*[-]-resident' || true")
        try:
            time.sleep(seconds)
            problems = {problem["code"]: problem["text"] for problem in self.status()["problems"]}
            self.assertIn(named, problems)
            self.assertNotIn("WRITES_BLOCKED", problems)
            self.assertEqual(before, self.master())
            self.assertEqual({"Promoted"}, {group["phase"] for group in self.status()["groups"]})
            self.assertLess(longest_wait(self.koi, began), WITHOUT_FAILOVER)
        finally:
            self.run_on(NODES, end)

    def await_write(self, what):
        now = time.monotonic()
        eventually(lambda: self.koi.rows_since(now), what)

    def assert_nothing_is_lost(self):
        with self.connect(VIP) as connection:
            self.assertEqual([], self.koi.lost_rows(connection))

    def fail_over(self, trouble):
        began, before = time.monotonic(), self.master()
        target = next(name for name in NODES if name != before)
        move = self.a.attempt(f"koi move default {target} {'--force' * (trouble.name in self.forced)}")
        print(move.stdout, file=sys.stderr)
        self.machines[PLAIN].attempt(f"timeout 15 systemctl restart {self.unit}")
        plain_serves = self.compare("a planned move", began, FOR_A_FAILOVER)
        if trouble.master_alone:
            self.await_write("koi serves although one node has the trouble")
        if STANDS_BACK.get(trouble.name) and not trouble.master_alone:
            self.assertEqual(before, self.master(), "no node can take over, so the move is refused")
        self.judge_logins()
        if plain_serves and trouble.name not in self.stands_back:
            if move.returncode != 0:
                self.fail(f"{move.stdout}\n{self.describe()}")
            if self.standby:
                self.await_standby(before)
        excused = trouble.name in self.stands_back and not (trouble.master_alone and self.master() == before)
        if plain_serves and not excused:
            self.compare("a lost master", self.cut_master_off(), FOR_A_FAILOVER)
        elif self.stays_ok():
            said, began = self.describe(), self.cut_master_off() + 1
            time.sleep(FOR_A_FAILOVER)
            self.assertTrue(self.logins.works_since(began), f"no failover follows this verdict:\n{said}")
        elif plain_serves:
            self.cut_master_off()
            time.sleep(9)  # the others try to take over, and must recover from that

    def cut_master_off(self):
        """Returns when that was, a second later."""
        began = time.monotonic()
        self.network.unplug(self.master(), "lan")
        time.sleep(1)
        return began

    def await_standby(self, name):
        follows = f"koi status | grep -E '^default +{name} +{self.standby}'"
        try:
            eventually(lambda: self.a.attempt(follows).returncode == 0, f"{name} is a standby again", 60)
        except AssertionError as error:
            error.add_note(self.describe())
            raise
