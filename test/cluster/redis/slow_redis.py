"""The redis template under faults: no write that WAIT 1 confirmed is lost, and every node comes back.

KOI_TEST_TEMPLATE=valkey tests the valkey-server in PATH instead. KOI_TEST_SEED changes the order of faults.
"""

import itertools
import os
import random
import shutil
import subprocess
import sys
import threading
import time

from harness.case import LONG_LEASE, PATIENCE
from harness.machines import KEEPS_FAILING, demo
from redis_client import Client, Refused
from template_case import ADDRESSES, VIP, TemplateCase

TEMPLATE = os.environ.get("KOI_TEST_TEMPLATE", "redis")
SERVER = f"{TEMPLATE}-server"
DATA = 'it\'s "$(touch injected)" {data} \\ #'


class RedisCase(TemplateCase):
    programs = (SERVER,)
    rest = LONG_LEASE.replace("}", "  auto_recover_time 1s\n  failure_promotion_timeout 3s\n}")
    numbers = itertools.count()

    @classmethod
    def build(cls):
        super().build()
        cls.acknowledged = set()
        for machine in cls.site.machines.values():
            cls.add(
                machine,
                TEMPLATE,
                f"data={cls.data(machine.name)}",
                "user=nobody",
                *cls.parameters(machine.name),
            )
            cls.add(machine, "vip", VIP + "/24")

    @classmethod
    def parameters(cls, _name):
        return []

    @classmethod
    def data(cls, name):
        return cls.site[name].folder / DATA

    def failure_logs(self):
        lines = [super().failure_logs()]
        for name in self.names:
            for file in (self.data(name) / "koi.state", self.data(name) / "server.log"):
                lines.append(f"--- {name}: {file.name}")
                lines += file.read_text().splitlines()[-15:] if file.exists() else []
        return "\n".join(lines)

    def client(self, host=VIP, admin=False, seconds=2.0):
        secrets = self.site["a"].folder / f"etc/services/50-{TEMPLATE}/secrets"
        password = (secrets / ("admin" if admin else "client")).read_text().strip()
        return Client(self.connect(host, 6379, seconds), "koi" if admin else "default", password)

    def write_one(self, client):
        key = f"key{next(self.numbers)}"
        client.call("SET", key, "x")
        confirmed = client.call("WAIT", 1, 500) >= 1
        if confirmed:
            self.acknowledged.add(key)
        return confirmed

    def write(self, count):
        goal = len(self.acknowledged) + count

        def some():
            try:
                with self.client() as client:
                    while len(self.acknowledged) < goal and self.write_one(client):
                        pass
            except (OSError, Refused):
                return False
            return len(self.acknowledged) >= goal

        self.eventually(some, f"{count} writes are confirmed")

    def keys(self, name):
        try:
            with self.client(ADDRESSES[name], seconds=10) as client:
                return set(client.call("KEYS", "*"))
        except (OSError, Refused):
            return set()

    def assert_whole(self):
        """Every node is back unaided, and has every confirmed key. Returns the master."""
        master = self.settle()
        wanted = self.acknowledged.copy()
        self.assertEqual(set(), wanted - self.keys(master), f"confirmed keys are missing on {master}")
        for name in self.names:
            self.eventually(lambda name=name: wanted <= self.keys(name), f"{name} has every key")
        self.assertEqual([], list(self.site.folder.rglob("injected")))
        return master

    def stop_all(self):
        for machine in self.site.running():
            machine.process.terminate()
        for machine in self.site.machines.values():
            machine.exit_code()


class ScenarioTest(RedisCase):
    def setUp(self):
        self.first = self.assert_whole()
        self.second, self.third = (machine.name for machine in self.site.others(self.first))
        self.write(20)

    def set_aside(self, name):
        return set(self.data(name).glob("set-aside/*"))

    def test_a_planned_move_loses_not_even_unconfirmed_writes_and_copies_nothing(self):
        before = {name: self.set_aside(name) for name in self.names}
        with self.client() as client:
            client.call("SET", "unconfirmed", "x")
        self.obeyed(self.site[self.first], "promote", self.second)
        self.assertEqual(self.second, self.assert_whole())
        self.assertIn("unconfirmed", self.keys(self.second))
        self.assertEqual(before, {name: self.set_aside(name) for name in self.names})

    def test_a_move_disconnects_a_subscriber_before_the_address_leaves(self):
        with self.client(seconds=PATIENCE) as subscriber:
            subscriber.call("SUBSCRIBE", "news")
            self.obeyed(self.site[self.first], "promote", self.second)
            self.assertRaises(ConnectionError, subscriber.reply)

    def test_a_master_with_a_shortened_file_is_not_promoted_over_a_complete_standby(self):
        self.site.network.unplug(self.third, "lan")
        self.write(200)
        self.power_off(self.first)
        file = max(self.data(self.first).glob("appendonlydir/*.incr.aof"), key=os.path.getmtime)
        os.truncate(file, file.stat().st_size - 3000)
        self.site[self.first].start()
        self.eventually(
            lambda: f"{self.first} has lost data" in self.site[self.second].koi("status").stdout, "koi waits"
        )
        self.site.network.heal()
        self.assertEqual(self.second, self.await_other_master(self.first))
        self.assert_whole()

    def test_after_a_power_cut_the_advised_command_goes_on_without_the_master(self):
        self.eventually(lambda: self.acknowledged <= self.keys(self.third), "all have every key")
        self.eventually(lambda: self.acknowledged <= self.keys(self.second), "all have every key")
        for name in self.names:
            self.power_off(name)
        for name in (self.second, self.third):
            self.site[name].start()

        def advises():
            text = self.site[self.second].koi("status").stdout
            return "does not know how current" in text and "`koi elect --accept-data-loss`" in text

        self.eventually(advises, "koi waits")
        self.obeyed(self.site[self.second], "elect", "--accept-data-loss")
        self.assertNotEqual(self.first, self.assert_whole())

    def test_clients_cannot_write_to_a_standby_or_change_the_replication(self):
        with self.client(ADDRESSES[self.second]) as client:
            self.assertRaisesRegex(Refused, "READONLY", client.call, "SET", "k", "x")
            self.assertRaisesRegex(Refused, "NOPERM", client.call, "REPLICAOF", "NO", "ONE")
        self.assertRaisesRegex(Refused, "WRONGPASS", Client, self.connect(VIP, 6379), "guess")

    def test_a_master_that_lost_its_disk_does_not_empty_the_standbys(self):
        self.power_off(self.first)
        for entry in self.data(self.first).iterdir():
            shutil.rmtree(entry) if entry.is_dir() else entry.unlink()
        self.assertNotEqual(self.first, self.assert_whole())

    def test_a_deposed_master_keeps_its_unconfirmed_writes_aside(self):
        before = self.set_aside(self.first)
        for other in (self.second, self.third):
            self.site.network.part(self.first, other, "lan")
        with self.client(ADDRESSES[self.first]) as client:
            client.call("SET", "only-on-the-deposed", "x")
        self.power_off(self.first)
        self.await_other_master(self.first)
        self.assert_whole()
        self.assertNotIn("only-on-the-deposed", self.keys(self.first))
        (kept,) = self.set_aside(self.first) - before
        self.assertIn(b"only-on-the-deposed", b"".join(f.read_bytes() for f in kept.glob("appendonlydir/*")))

    def test_crashed_standbys_wait_for_the_last_master(self):
        self.site.network.unplug(self.second, "lan")
        self.write(50)
        for name in self.names:
            self.power_off(name)
        self.site.network.heal()
        for name in (self.second, self.third):
            self.site[name].start()
        self.eventually(
            lambda: "--accept-data-loss" in self.site[self.second].koi("status").stdout, "koi waits"
        )
        self.assertIsNone(self.master())
        self.assertEqual(self.first, self.assert_whole())

    def test_standbys_that_were_stopped_in_order_need_no_last_master(self):
        self.obeyed(self.site[self.first], "demote")
        self.stop_all()
        for name in (self.second, self.third):
            self.site[name].start()
        self.eventually(lambda: self.site[self.second].koi("elect").returncode == 0, "a master is elected")
        self.write(1)
        self.assert_whole()


class AdoptionTest(RedisCase):
    """Node b has the dump of a server that ran without koi."""

    @classmethod
    def parameters(cls, name):
        config = cls.site[name].folder / (DATA + ".conf")
        config.write_text("maxmemory 77mb\nappendfsync no\ndir /\n")
        if name == "b":
            data = cls.data(name)
            data.mkdir()
            cli = [f"{TEMPLATE}-cli", "-s", "old.sock"]
            command = [SERVER, "--port", "0", "--unixsocket", "old.sock", "--logfile", "old.log"]
            with subprocess.Popen(command, cwd=data) as server:
                try:
                    demo.await_that((data / "old.sock").exists, PATIENCE, "the old server listens")
                    subprocess.run(
                        cli, input=b"SET adopted x\nSAVE\n", cwd=data, capture_output=True, check=True
                    )
                finally:
                    server.kill()
            for path in (data, *data.iterdir()):
                shutil.chown(path, "nobody")
            cls.acknowledged.add("adopted")
        return [f"config={config}", "keep_aside=1"]

    def cut_all_power(self):
        self.write(5)
        for name in self.names:
            self.power_off(name)
        self.assertEqual("b", self.assert_whole())

    def test_its_data_wins_and_only_the_last_old_set_is_kept(self):
        self.assertEqual("b", self.assert_whole())
        with self.client(admin=True) as client:
            self.assertEqual(str(77 << 20), client.call("CONFIG", "GET", "maxmemory")[1])
            self.assertEqual("always", client.call("CONFIG", "GET", "appendfsync")[1])
        self.cut_all_power()
        self.cut_all_power()
        # A crashed standby may be ahead of the crashed master, so its copies do not expire by themselves.
        first, second = sorted(self.data("a").glob("set-aside/*"))
        for copy in (first, second):
            (copy / "expires").touch(exist_ok=False)
        self.cut_all_power()
        self.eventually(lambda: not first.exists(), "the older copy is deleted")
        self.assertTrue(second.exists())
        self.assertIn("because keep_aside is 1", self.site["a"].said())
        self.assertTrue((self.data("b") / "dump.rdb").exists())


class FaultsTest(RedisCase):
    """A client writes through the virtual IP all the time."""

    def keep_writing(self, stop):
        while not stop.is_set():
            try:
                with self.client(seconds=1) as client:
                    while not stop.wait(0.005):
                        self.write_one(client)
            except (OSError, Refused):
                stop.wait(0.05)

    def await_writes(self, count=20):
        goal = len(self.acknowledged) + count
        self.eventually(lambda: len(self.acknowledged) >= goal, f"{count} more writes are confirmed")

    def daemon_killed(self, master, _):
        self.site[master].process.kill()
        self.site[master].exit_code()
        self.await_other_master(master)
        self.await_writes()

    def node_killed(self, master, _):
        self.power_off(master)
        self.await_other_master(master)
        self.await_writes()

    def master_cut(self, master, _):
        self.site.network.unplug(master, "lan")
        self.await_other_master(master)
        self.await_writes()

    def server_killed(self, master, _):
        before = self.pids(master, SERVER)
        self.kill_rest(master, SERVER)
        self.eventually(lambda: set(self.pids(master, SERVER)) - set(before), "the server is restarted")

    def standby_killed(self, _, standby):
        self.power_off(standby)
        self.await_writes()

    def moved(self, master, standby):
        self.obeyed(self.site[master], "promote", standby)

    def all_killed(self, *_):
        for name in self.names:
            self.power_off(name)

    def all_restarted(self, *_):
        self.stop_all()

    def stale_standby_returns(self, master, standby):
        self.site.network.unplug(standby, "lan")
        self.await_writes(200)
        self.site.network.unplug(master, "lan")  # else its kernel would still send what the standby lacks
        self.power_off(master)
        self.site.network.set_links([standby], "lan", "up")
        self.assertNotEqual(standby, self.await_other_master(master))
        self.await_writes()

    def test_thirty_mixed_faults(self):
        kinds = [
            self.daemon_killed,
            self.node_killed,
            self.master_cut,
            self.server_killed,
            self.standby_killed,
            self.moved,
            self.all_killed,
            self.all_restarted,
            self.stale_standby_returns,
        ]
        chance = random.Random(int(os.environ.get("KOI_TEST_SEED", "1")))
        faults = list(itertools.islice(itertools.cycle(kinds), 30))
        chance.shuffle(faults)
        self.site.known_problems = KEEPS_FAILING
        master = self.settle()
        stop = threading.Event()
        writer = threading.Thread(target=self.keep_writing, args=(stop,))
        writer.start()
        self.addCleanup(writer.join)
        self.addCleanup(stop.set)
        for number, fault in enumerate(faults, 1):
            self.await_writes()
            began = time.monotonic()
            fault(master, chance.choice(self.site.others(master)).name)
            self.settle()
            self.await_writes()
            master = self.assert_whole()
            print(
                f"{number:2} {fault.__name__}: whole after {time.monotonic() - began:.1f} s,"
                f" {len(self.acknowledged)} confirmed keys",
                file=sys.stderr,
            )
