"""PostgreSQL on German machines with each trouble of the table, beside a plain server that has it too.

koi's clients may be no worse off than that server's, apart from one failover. Where koi moves its master,
the plain server is restarted.
"""

import itertools
import json
import re
import shutil
import sys
import tempfile
import time
import unittest
from pathlib import Path

from harness import debian
from harness.container import Container, cgroup_mount
from harness.debian import eventually, require
from harness.network import Network
from harness.pgclient import Connection, Writer
from troubles import SEPARATE, TROUBLES

ALONE = True
NODES, PLAIN = "abc", "plain"
LOGIN = "user=app password=app dbname=app"
VIP, PLAIN_ADDRESS = "192.0.2.10", "192.0.2.4"
DEFINITION = f"""defaults 2
service postgresql {{ template postgresql }}
service vip {{ template vip  address {VIP}/24 }}
"""
# How much longer than the plain server's clients those of koi may wait, in seconds.
WITHOUT_FAILOVER, FOR_A_FAILOVER = 3, 20


def german_root():
    name = f"{debian.SUITES[13]}-german"
    with debian.building(name) as root:
        if root:
            debian.run("cp", "-a", debian.database_root(13), root)
            debian.install_stopped(root, "locales nftables")
            debian.chroot(root, "echo de_DE.UTF-8 UTF-8 >/etc/locale.gen; locale-gen")
            debian.chroot(root, "update-locale LANG=de_DE.UTF-8")
    return debian.CACHE / name


class TroubleTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        require("debootstrap", "ip", "nft", "nsenter", "unshare")
        if cgroup_mount() is None:
            raise unittest.SkipTest("cgroup v2 is not mounted")
        root = german_root()
        folder = Path(cls.enterClassContext(tempfile.TemporaryDirectory(dir=debian.CACHE)))
        cls.network, cls.machines = Network(), {}
        cls.addClassCleanup(cls.network.remove)
        cls.network.connect("client", "lan", "192.0.2.100/24")
        for number, name in enumerate([*NODES, PLAIN], 1):
            machine = cls.machines[name] = Container(name, root, folder / name, cls.network.machine(name))
            cls.addClassCleanup(machine.cut_power)
            shutil.copy(debian.deb(), machine.home)
            cls.network.connect(name, "lan", f"192.0.2.{number}/24")
            machine.boot()
            machine.run(f"mount --make-rshared / && {SEPARATE}")  # as systemd does outside a container
            machine.run("LANG=de_DE.UTF-8 pg_createcluster --start 17 main")
        cls.a = cls.machines["a"]
        cls.form_cluster()
        cls.machines[PLAIN].run(
            """pg_conftool set listen_addresses '*'
            echo 'host all all samenet scram-sha-256' >>/etc/postgresql/17/main/pg_hba.conf
            systemctl restart postgresql@17-main"""
        )
        for name in (cls.master(), PLAIN):
            cls.sql(name, "CREATE USER app PASSWORD 'app'", "CREATE DATABASE app OWNER app")

    @classmethod
    def form_cluster(cls):
        for name in NODES:
            machine = cls.machines[name]
            machine.run("systemctl disable --now postgresql postgresql@17-main; dpkg -i koi_*.deb")
            if name == "a":
                machine.run("koi init")
            else:
                token = re.search(r"koi\d-[\w-]+", cls.a.run("koi join-token"))[0]
                machine.run(f"koi join {token}")
            machine.run("systemctl enable --now koinode && koi status --wait 2m || koi noop")
        cls.a.run(f"cat >cluster.conf <<END\n{DEFINITION}END")
        cls.a.run("koi status --wait 2m && koi apply cluster.conf --yes --settle 0 && koi status --wait 5m")

    @classmethod
    def sql(cls, name, *statements, database="postgres"):
        words = " ".join(f'-c "{each}"' for each in statements)
        psql = f"/usr/lib/postgresql/17/bin/psql -XAtq -v ON_ERROR_STOP=1 -d {database} {words}"
        return cls.machines[name].run(
            f"cd / && setpriv --reuid postgres --regid postgres --clear-groups {psql}"
        )

    @classmethod
    def status(cls):
        return json.loads(cls.a.attempt("koi status -o json 2>/dev/null").stdout)

    @classmethod
    def master(cls):
        return cls.status()["groups"][0]["master"]

    def setUp(self):
        self.addCleanup(self.show_the_cluster)
        self.a.run("koi status --wait 5m")

    def show_the_cluster(self):
        print(self.a.attempt("koi status; koi failovers").stdout, file=sys.stderr)
        for name in NODES:
            print(self.machines[name].attempt("journalctl -u koinode -n 40 -o cat").stdout, file=sys.stderr)

    def connect(self, address):
        return Connection(f"host={address} {LOGIN}", namespace=self.network.machine("client"))

    def start_writer(self, address):
        with self.connect(address) as connection:
            connection.query(f"{Writer.TABLE}; TRUNCATE written")
        writer = Writer([f"host={address} {LOGIN}"], self.network.machine("client"), pause=0.1, timeout=2)
        writer.start()
        self.addCleanup(writer.stop)
        eventually(lambda: writer.acknowledged, f"{address} takes writes")
        return writer

    def on_all(self, commands):
        for number, machine in enumerate(self.machines.values(), 101):
            device = "$(ip -o route show 192.0.2.0/24 | cut -d ' ' -f 3 | head -n 1)"
            machine.run(f"OTHER_ADDRESS=192.0.2.{number}/24 DEVICE={device}\n{commands}")

    def compare(self, what, since, allowed):
        """Waits for koi's next write, unless the plain server takes none either."""
        now = time.monotonic()
        while not (self.koi.rows_since(now) and self.plain.rows_since(now)):
            if time.monotonic() > now + FOR_A_FAILOVER:
                break
            time.sleep(0.1)
        koi, plain = (longest_wait(each, since) for each in (self.koi, self.plain))
        print(f"{what}: {koi:.1f} s without a write, and {plain:.1f} s on the plain server", file=sys.stderr)
        if self.plain.rows_since(now):
            self.assertLess(koi, plain + allowed, f"{what}: {self.koi.last_error}")

    def run_row(self, trouble):
        self.koi, self.plain = self.start_writer(VIP), self.start_writer(PLAIN_ADDRESS)
        began = time.monotonic()
        try:
            self.on_all(trouble.begin)
            time.sleep(trouble.seconds)
            self.compare("at rest", began, WITHOUT_FAILOVER)
            if trouble.named:
                self.assertIn(trouble.named, [problem["code"] for problem in self.status()["problems"]])
            self.move()
            self.lose_master()
        finally:
            self.network.heal()
            self.on_all(trouble.end)
        self.machines[PLAIN].run("systemctl start postgresql@17-main")
        self.a.run("koi status --wait 3m")
        self.koi.stop()
        with self.connect(VIP) as connection:
            found = {int(row[0]) for row in connection.query("SELECT id FROM written")}
        self.assertLessEqual({row[0] for row in self.koi.acknowledged}, found)

    def move(self):
        began, before = time.monotonic(), self.master()
        self.a.run(f"koi move default {next(name for name in NODES if name != before)}")
        self.machines[PLAIN].attempt("timeout 15 systemctl restart postgresql@17-main")
        self.compare("a planned move", began, FOR_A_FAILOVER)
        follows = f"koi status | grep -E '^default +{before} +following .* sync'"
        eventually(lambda: self.a.attempt(follows).returncode == 0, f"{before} is a standby again", 60)

    def lose_master(self):
        began = time.monotonic()
        self.network.unplug(self.master(), "lan")
        time.sleep(1)
        self.compare("a lost master", began, FOR_A_FAILOVER)

    def test_a_missing_locale_is_named_although_the_machine_is_german(self):
        master = self.master()
        self.assertEqual("de_DE.UTF-8\n", self.sql(PLAIN, "SHOW lc_messages"))
        for name in NODES:
            self.machines[name].run("localedef --no-archive -i sv_SE -f UTF-8 /usr/lib/locale/sv_SE.utf8")
        self.sql(master, "CREATE DATABASE shop TEMPLATE template0 LOCALE 'sv_SE.UTF-8'")
        standby = next(name for name in NODES if name != master)
        self.addCleanup(self.a.run, f"koi stop {standby} && koi start {standby}")
        self.addCleanup(self.sql, master, "DROP DATABASE shop")
        self.machines[standby].run(
            f"rm -r /usr/lib/locale/sv_SE.utf8; koi stop {standby}; koi start {standby}"
        )
        eventually(
            lambda: "lacks the locale" in str(self.status()["problems"]), "status names the locale", 60
        )

    def test_the_record_of_a_failover_says_that_a_backend_was_killed(self):
        master = self.master()
        with self.connect(VIP) as connection:
            self.machines[master].run(f"kill -9 {connection.query('SELECT pg_backend_pid()')[0][0]}")
        said = "koi failovers 1 | tr -s ' \\n' ' ' | grep 'terminated by signal 9'"
        eventually(lambda: self.a.attempt(said).returncode == 0, "the failover has its cause", 60)

    def test_a_virtual_ip_that_was_recorded_as_a_nodes_address_is_dropped(self):
        master = self.master()
        standby = self.machines[next(name for name in NODES if name != master)]
        standby.run(f"systemctl stop koinode; echo address {VIP} >>/etc/koi/koi.conf.peers")
        standby.run("systemctl start koinode")
        eventually(lambda: VIP not in standby.run("cat /etc/koi/koi.conf.peers"), "it is dropped", 60)
        self.a.run(f"koi status --wait 2m && koi move default {standby.name}")

    def test_haproxy_logs_from_its_chroot_as_under_its_own_unit(self):
        frontend = "printf 'frontend shop\\n bind :81\\n' >>/etc/haproxy/haproxy.cfg"
        for name in NODES:
            self.machines[name].run(f"apt-get install -y --no-install-recommends haproxy && {frontend}")
            self.machines[name].run("systemctl disable --now haproxy")
        self.a.run(
            "cp cluster.conf more.conf; echo 'group web { service haproxy { template haproxy } }' >>more.conf"
        )
        self.addCleanup(self.a.run, "koi apply cluster.conf --yes --settle 0")
        self.a.run("koi apply more.conf --yes --settle 0 && koi status --wait 2m")
        self.a.run("exec 3<>/dev/tcp/127.0.0.1/81; printf 'GET /cart HTTP/1.0\\r\\n\\r\\n' >&3; cat <&3")
        eventually(
            lambda: "GET /cart" in self.a.attempt("koi logs haproxy --node a").stdout, "it is logged", 20
        )


def longest_wait(writer, since):
    times = [since, *(row[2] for row in writer.acknowledged if row[2] > since), time.monotonic()]
    return max(later - earlier for earlier, later in itertools.pairwise(times))


for each in TROUBLES:
    setattr(TroubleTest, f"test_{each.name}", lambda self, trouble=each: self.run_row(trouble))
