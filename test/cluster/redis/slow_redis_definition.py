"""Redis from the cluster definition, judged by the servers and by a client that confirms with WAIT."""

import contextlib
import itertools
import re
import shlex
import shutil
import threading

from definition_case import DefinitionCase
from redis_client import Client, Refused
from redis_site import KIND
from template_case import ADDRESSES, VIP

ADDRESS = f"service vip {{\n  template vip\n  address {VIP}/24\n}}\n"
FOLDER = "services/50-redis"
SERVER = f"{KIND}-server"


class RedisDefinitionTest(DefinitionCase):
    programs = (SERVER,)
    numbers = itertools.count()
    confirmed = set()
    port = 6379
    memory = 50_000_000

    def data(self, name):
        return self.site[name].folder / "redis"

    def redis(self, memory=None, name="redis", keys=""):
        nodes = "".join(f'  node {node} {{ data "{self.data(node)}" }}\n' for node in self.names)
        return (
            f"service {name} {{\n  template {KIND}\n  user nobody\n  config extra.conf\n  {keys}\n"
            f'  file extra.conf {{ text "maxmemory {memory or self.memory}\\n" }}\n{nodes}}}\n'
        )

    def setUp(self):
        self.primary = self.begin_with(self.redis() + ADDRESS)
        self.passwords = {
            user: self.installed("a", f"{FOLDER}/secrets/{secret}").strip()
            for user, secret in (("default", "client"), ("koi", "admin"))
        }
        stopping = threading.Event()
        writer = threading.Thread(target=self.write_until, args=(stopping,))
        writer.start()
        self.addCleanup(writer.join)
        self.addCleanup(stopping.set)
        self.await_writes()

    def tearDown(self):
        self.await_writes()
        wanted = self.confirmed.copy()
        with self.client() as client:
            self.assertEqual(set(), wanted - set(client.call("KEYS", "*")))

    def client(self, host=VIP, user="default"):
        return Client(self.connect(host, self.port, 10), user, self.passwords[user])

    def write_until(self, stopping):
        while not stopping.wait(0.1):
            with contextlib.suppress(OSError, Refused), self.client() as client:  # the master may be changing
                while not stopping.wait(0.1):
                    key = f"key{next(self.numbers)}"
                    client.call("SET", key, "x")
                    if client.call("WAIT", 1, 1000) >= 1:
                        self.confirmed.add(key)

    def await_writes(self):
        goal = len(self.confirmed) + 3
        self.eventually(lambda: len(self.confirmed) >= goal, "writes are confirmed")

    def info(self, field):
        values = {}
        for name in self.names:
            with self.client(ADDRESSES[name], "koi") as client:
                fields = dict(line.split(":", 1) for line in client.call("INFO").splitlines() if ":" in line)
            values[name] = fields[field]
        return values

    def restarted(self, before):
        return {name for name, run in self.info("run_id").items() if run != before[name]}

    def epoch(self):
        """As the template's scripts have recorded it. Each promotion has the next."""
        return int((self.data("a") / "koi.state").read_text().split()[1].split("-")[0])

    def set_keys(self, *words, code=0):
        return self.change("service", "set", "redis", *words, "--cluster", code=code)

    def test_drill_finds_each_confirmed_test_write_and_allows_only_a_move(self):
        crash = self.site["a"].koi("drill", "--yes", "--fault", "silence")
        self.assertIn("do not confirm with WAIT", crash.stdout)
        done = self.site["a"].run("koi", "drill", "--yes", seconds=600)
        self.assertEqual((0, self.primary), (done.returncode, self.settle()), done.stdout)
        self.assertEqual(3, self.obeyed(self.site["a"], "drill", "report").count("nothing lost of"))

    def test_good_change_moves_the_master_once_and_a_bad_one_is_taken_back(self):
        runs, epoch = self.info("run_id"), self.epoch()
        with self.client() as session:
            done = self.apply(self.redis("plenty") + ADDRESS, code=1)
            self.assertEqual("OK", session.call("SET", "still", "connected"))
        self.assertEqual(("taken-back", self.primary), (done["state"], self.settle()))
        self.assertEqual(1, len(self.restarted(runs)))
        self.assertEqual({str(self.memory)}, set(self.info("maxmemory").values()))
        type(self).memory += 1000  # it stays, which saves the next test a roll-out
        self.apply(self.redis() + ADDRESS)
        self.assertEqual({str(self.memory)}, set(self.info("maxmemory").values()))
        self.assertEqual(epoch + 1, self.epoch())

    def test_settings_are_judged_by_the_server_and_reach_all_nodes(self):
        runs = self.info("run_id")
        self.assertIn("maxmemory plenty", self.set_keys("settings.maxmemory=plenty", code=1)["message"])
        self.assertIn("koi manages appendonly", self.set_keys("settings.appendonly=no", code=1)["message"])
        self.assertEqual("planned", self.set_keys("settings.tls-port=6390", "--dry-run")["state"])
        self.assertEqual(set(), self.restarted(runs))
        self.set_keys("settings.maxmemory=60000000")
        self.assertEqual({"60000000"}, set(self.info("maxmemory").values()))
        self.change("config", "rollback")
        self.assertEqual({str(self.memory)}, set(self.info("maxmemory").values()))
        self.assertEqual(set(), self.restarted(runs))
        self.assertIn("only when it starts", self.change("reload", "redis", code=1)["message"])
        self.set_keys("settings.tcp-backlog=100")
        self.assertEqual(set(self.names), self.restarted(runs))

    def test_advice_ends_the_repeated_copies_of_all_standbys_without_a_restart(self):
        limit = "client-output-buffer-limit"
        self.set_keys("settings.repl-backlog-size=16kb", f"settings.{limit}=replica 200kb 0 0")
        runs, master = self.info("run_id"), self.site[self.primary]
        for standby in self.site.others(self.primary):
            client = self.enterContext(self.client(ADDRESSES[standby.name], "koi"))
            client.call("CONFIG", "SET", "key-load-delay", 3_000_000 // (len(self.confirmed) + 30))
            client.call("CONFIG", "SET", "loading-process-events-interval-bytes", 1024)
            self.addCleanup(client.call, "CONFIG", "SET", "key-load-delay", 0)
        stopping = threading.Event()

        def flood():
            with self.client() as client:
                while not stopping.wait(0.2):
                    client.call("SET", f"large{next(self.numbers) % 10}", "x" * 300_000)

        def status():
            return " ".join(master.koi("status").stdout.split())

        writer = threading.Thread(target=flood)
        writer.start()
        self.addCleanup(writer.join)
        self.addCleanup(stopping.set)
        self.eventually(lambda: "REDIS_COPY_REPEATED" in status(), "the repetition is named")
        print(master.koi("status").stdout)
        self.change(*shlex.split(re.findall("`koi (service set .*?)`", status())[0]))
        self.assertEqual((self.primary, set()), (self.settle(), self.restarted(runs)))
        for name in self.names:
            with self.client(ADDRESSES[name], "koi") as client:
                self.assertNotIn("204800", client.call("CONFIG", "GET", limit)[1])

    def test_replica_is_copied_again_and_its_former_data_is_pruned(self):
        standby = self.site.others(self.primary)[0]
        aside = self.data(standby.name) / "set-aside"
        self.obeyed(standby, "replica", "reinit", standby.name, "--yes")
        self.assertEqual(self.primary, self.settle())
        with self.client(ADDRESSES[standby.name], "koi") as client:
            wanted = self.confirmed.copy()
            self.eventually(lambda: wanted <= set(client.call("KEYS", "*")), "it has the master's data")
        self.eventually(lambda: str(aside) in standby.koi("replica", "list").stdout, "the former is listed")
        self.obeyed(standby, "replica", "prune", "--yes")
        self.assertEqual([], list(aside.iterdir()))

    def test_restart_in_place_keeps_the_master(self):
        runs = self.info("run_id")
        self.change("restart", "redis", "--in-place")
        self.assertEqual((self.primary, set(self.names)), (self.settle(), self.restarted(runs)))
        self.assertEqual("master", self.info("role")[self.primary])

    def test_port_and_replication_password_change_on_all_nodes_at_once(self):
        password = self.redis(keys='secret secrets/replication { text "another\\n" }')
        derived = self.installed("a", f"{FOLDER}/secrets/replication")
        self.assertIn("needs --yes", self.apply(password + ADDRESS, "--ready", "10s", code=2)["message"])
        self.apply(password + ADDRESS, "--yes")
        self.await_writes()
        self.change("config", "rollback", "--yes")
        self.assert_everywhere(f"{FOLDER}/secrets/replication", derived)
        self.assertIn("needs --yes", self.set_keys("port=6380", "--ready", "10s", code=2)["message"])
        self.set_keys("port=6380", "--yes")
        self.port = 6380
        self.assertEqual("2", self.info("connected_slaves")[self.settle()])

    def test_changes_that_endanger_the_data_are_refused(self):
        renamed = self.redis(name="cache", keys="port 6380")
        for text, reason in (
            (self.redis().replace('/redis"', '/other"'), f"its data is in {self.data('a')}"),
            (self.redis().replace("nobody", "daemon"), "belongs to nobody"),
            (self.redis(keys="replicated false"), "replicated"),
            (self.redis().replace("node b {", "node b { port 6380"), "port is the same on all nodes"),
            (renamed, "is the data folder of default/redis"),
            (renamed.replace('/redis"', '/other"'), "would not have the data of default/redis"),
        ):
            with self.subTest(reason):
                self.assertIn(reason, self.apply(text + ADDRESS, "--dry-run", code=1)["message"])

    def test_data_of_a_stopped_node_can_be_moved(self):
        standby = self.site.others(self.primary)[0]
        here, there = self.data(standby.name), standby.folder / "moved"
        for old, new in ((here, there), (there, here)):
            self.obeyed(standby, "stop", standby.name)
            self.eventually(lambda: not self.pids(standby.name, SERVER), "its server has stopped")
            old.rename(new)
            self.set_keys(f"data={new}", "--node", standby.name)
            self.obeyed(standby, "start", standby.name)
            self.assertEqual(self.primary, self.settle())
            with self.client(ADDRESSES[standby.name], "koi") as client:
                self.assertEqual(["dir", str(new)], client.call("CONFIG", "GET", "dir"))

    def test_node_that_gets_the_service_later_does_not_stop_the_master(self):
        late = self.site.others(self.primary, self.leads())[0]
        epoch = self.epoch()
        late.process.terminate()
        late.exit_code()
        for folder in (late.folder / "etc" / FOLDER, self.data(late.name)):
            shutil.rmtree(folder)
        late.start()
        self.eventually(lambda: self.pids(late.name, SERVER), "it runs a server")
        self.assertEqual((self.primary, epoch), (self.settle(), self.epoch()))

    def test_removal_keeps_the_data_and_a_stale_node_is_not_chosen(self):
        stale = self.site.others(self.primary)[0]
        self.obeyed(stale, "stop", stale.name)
        self.await_writes()
        self.change("service", "remove", "redis", "--cluster", "--yes", "--no-wait")
        self.eventually(lambda: not self.installed(stale.name, f"{FOLDER}/service.conf"), "it is removed")
        self.obeyed(stale, "start", stale.name)
        self.eventually(lambda: self.rollout().get("state") == "done", "the roll-out is done")
        self.assertEqual([], [pid for name in self.names for pid in self.pids(name, SERVER)])
        self.assertNotIn("is ignored", stale.said())
        self.settle()
        self.obeyed(stale, "promote", stale.name)
        self.add_again("apply", self.file(self.redis() + ADDRESS))
        self.assertNotEqual(stale.name, self.settle())


class OtherDatabaseTest(DefinitionCase):
    programs = (SERVER, "mariadbd")

    def database(self, template: str) -> str:
        nodes = "".join(f'node {n} {{ data "{self.site[n].folder}/{template}" }}\n' for n in self.names)
        return f"service {template} {{\ntemplate {template}\nuser nobody\n{nodes}}}\n"

    def test_it_needs_a_group_of_its_own(self) -> None:
        self.begin_with(self.database(KIND))
        other = self.database("mariadb")
        self.assertIn("group with a new name", self.apply(other, "--dry-run", code=1)["message"])
        self.apply(f"group default2 {{\n{other}}}\n", "--dry-run")
        self.apply("group default { }", "--yes")
        self.assertIn(f"its former {KIND}", self.apply(other, "--dry-run", code=1)["message"])
        self.assertIn("group default has had a database", str(self.apply(self.database(KIND), "--dry-run")))


class AddedDatabaseTest(DefinitionCase):
    programs = (SERVER,)

    def test_failure_of_the_change_that_adds_it_leaves_it_running(self):
        nodes = "".join(f'  node {name} {{ data "{self.site[name].folder}/redis" }}\n' for name in self.names)
        redis = f"service redis {{\n  template {KIND}\n  user nobody\n{nodes}}}\n"
        failing = 'service app {\n  priority 90\n  script promote { text "#!/bin/sh\\nexit 1\\n" }\n}\n'
        self.begin_with("group default { }")
        self.assertEqual("failed", self.apply(redis + failing, "--ready", "20s", code=1)["state"])
        self.assert_everywhere(f"{FOLDER}/service.conf", "replicated")
        self.apply(redis, "--yes")
        self.assertTrue(self.pids(self.settle(), SERVER))
