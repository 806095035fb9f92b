"""One contract for both store backends, with real daemons and a real etcd; and the move between them."""

import json
import pathlib
import shutil
import signal
import threading
import unittest
import uuid

from harness import etcd_site
from harness.case import LONG_LEASE, configuration
from store_case import StoreCase

PACKAGES = pathlib.Path(__file__).parents[1] / "packages"
TRANSPORT = "10.9.0.1, 10.9.0.2, 10.9.0.3"
GROUPS = "group web { type package }\n"
# The lease outlasts the loss of a leader in either backend, also on a busy machine.
TIME = LONG_LEASE.replace("lease_soft 4s", "lease_soft 9s").replace("lease_hard 6s", "lease_hard 10s")
BACKUP = "/etc/koi/state.backup"


class BackendCase(StoreCase):
    """Electors a, b and c, with the group default and the packages web (declared) and mail (initialized)."""

    backend = "raft"
    needs_etcd = False

    @classmethod
    def build(cls):
        if cls.needs_etcd:
            if reason := etcd_site.lacking():
                raise unittest.SkipTest(reason)
            cls.etcd = etcd_site.EtcdSite(network=cls.site.network)
            cls.addClassCleanup(cls.etcd.remove)
            cls.etcd.start()
        for number, name in enumerate(cls.names, 1):
            cls.site.network.connect(name, "lan", f"10.9.0.{number}/24")
            cls.site[name].service("1-witness")
            folder = cls.site[name].folder / "etc/packages"
            shutil.copytree(PACKAGES, folder)
            for package in ("web", "mail"):
                shutil.copy(folder / "template", folder / package)
                (folder / package).chmod(0o755)
        cls.use(cls.backend, *cls.names)

    @classmethod
    def use(cls, backend, *names):
        store = cls.etcd.section() if backend == "etcd" else ""
        for name in names:
            cls.site[name].configure(
                configuration(TRANSPORT, cluster=cls.cluster, rest=TIME + GROUPS + store)
            )

    def settle(self):
        """All run, follow one leader, and each group that should has a master. Returns that of default."""
        self.site.start()

        def settled():
            views = [machine.status() for machine in self.site.running()]
            if None in views or len({view["leader"] for view in views}) != 1:
                return None
            well = all(view["verdict"] == "OK" and view["electors"]["heard"] == 3 for view in views)
            return well and self.group("default")["master"]

        return self.eventually(settled, "all are well", 150)

    def group(self, name):
        groups = self.eventually(self.site.running()[0].status, "a node answers")["groups"]
        return next((group for group in groups if group["name"] == name), {"master": None, "phase": None})

    def order(self, name, command, **words):
        answer = self.site[name].ask(command, 60, **words)
        self.assertEqual(0, answer["code"], answer)
        return answer

    def refused(self, name, words, cause, code=1):
        done = self.site[name].koi(*words)
        self.assertEqual(code, done.returncode, done.stdout)
        self.assertIn(cause, done.stdout)

    def stop(self, *names):
        for name in names:
            self.site[name].process.send_signal(signal.SIGTERM)
        for name in names:
            self.site[name].exit_code()

    def package(self, name):
        view = (self.site.running()[0].ask("package status", group=name) or {}).get("packages")
        return view["packages"][0] if view else {"state": None}

    def runs(self, name):
        self.eventually(lambda: self.package(name)["state"] == "running", f"package {name} runs")
        return self.package(name)["owner"]

    def failovers(self, name):
        return self.order(name, "failovers")["failovers"]["failovers"]

    def move(self):
        """Moves default to another node. Returns that node."""
        target = self.site.others(self.settle())[0].name
        self.order("a", "move", group="default", node=target)
        self.eventually(lambda: self.group("default")["master"] == target, f"{target} is master")
        return target


class Contract:
    """What a user sees, whichever backend keeps the store."""

    def setUp(self):
        self.settle()
        self.leading = self.site[self.leads()]
        self.following = self.site.others(self.leading.name)[0]

    def codes(self, *questions):
        return [self.ask(self.following, command, **kv)["code"] for command, kv in questions]

    def test_status_names_the_backend(self):
        store = self.eventually(self.following.status, "it answers")["store"]
        self.assertEqual((self.backend, None), (store["backend"], store["trouble"]))
        self.assertEqual(self.backend == "etcd", "store etcd" in self.obeyed(self.following, "status"))

    def test_keys_are_set_listed_and_removed(self):
        first = self.set(self.following, "plain/one", "1")
        self.assertGreater(self.set(self.leading, "plain/sub/two", "é\n" * 10_000), first)
        for machine in self.site.running():
            self.assertEqual("é\n" * 10_000, self.value(machine, "plain/sub/two"))
        self.assertEqual(["one", "sub/"], self.ask(self.following, "kv list", key="plain")["kv"]["names"])
        self.eventually(lambda: self.value(self.following, "plain/one", stale=True) == "1", "its copy has it")
        self.assertEqual(
            [0, 9, 9, 8, 1, 1, 0],
            self.codes(
                ("kv unset", {"key": "plain/one"}),
                ("kv unset", {"key": "plain/one"}),
                ("kv get", {"key": "plain/one"}),
                ("kv list", {"key": "nowhere"}),
                ("kv set", {"key": "plain/sub", "value": "a folder"}),
                ("kv set", {"key": "koi/own", "value": "x"}),
                ("noop", {}),
            ),
        )

    def test_conditions_and_compare_and_set(self):
        revision = self.set(self.following, "lock", "a")
        condition = {"key": "lock", "operator": "="}
        self.assertEqual(
            [6, 0, 6, 5, 6, 0, 7],
            self.codes(
                ("kv cas", {"key": "lock", "revision": 0, "value": "b"}),
                ("kv cas", {"key": "lock", "revision": revision, "value": "b"}),
                ("kv cas", {"key": "lock", "revision": revision, "value": "c"}),
                ("kv if", condition | {"operand": "b", "value": "b"}),
                ("kv if", condition | {"operand": "a", "value": "c"}),
                ("kv if", condition | {"operand": "b", "value": "c"}),
                ("kv if", condition | {"key": "no-lock", "operand": "b", "value": "c"}),
            ),
        )

    def test_of_racing_writers_one_wins(self):
        codes = []

        def race(machine):
            codes.append(self.ask(machine, "kv cas", key="race", revision=0, value=machine.name)["code"])

        threads = [threading.Thread(target=race, args=(machine,)) for machine in self.site.running() * 3]
        for thread in threads:
            thread.start()
        for thread in threads:
            thread.join()
        self.assertEqual([0] + [6] * 8, sorted(codes))

    def test_an_import_is_exported_again(self):
        values = {f"bulk/{number:03}": str(number) * 50 for number in range(200)}
        self.assertEqual([0], self.codes(("kv import", {"values": values})))
        lines = self.obeyed(self.following, "kv", "export", "bulk").splitlines()
        self.assertEqual(values, {item["key"]: item["value"] for item in map(json.loads, lines)})

    def test_a_watch_is_answered_by_a_change(self):
        since = self.set(self.leading, "watched/key", "old")
        answers = []
        watcher = threading.Thread(
            target=lambda: answers.append(
                self.ask(self.following, "kv watch", 20, key="watched", since=since)
            )
        )
        watcher.start()
        revision = self.set(self.leading, "watched/key", "new")
        watcher.join()
        self.assertEqual(
            [{"key": "watched/key", "value": "new", "revision": revision}], answers[0]["kv"]["items"]
        )

    def test_a_killed_leader_is_replaced_and_a_retried_write_happens_once(self):
        if self.group("default")["master"] == self.leading.name:
            self.move()
        epoch, term = (
            self.group("default")["epoch"],
            self.eventually(self.following.status, "it answers")["term"],
        )
        write = {"key": "once", "revision": 0, "value": "x", "client": str(uuid.uuid4()), "sequence": 1}
        first = self.ask(self.leading, "kv cas", **write)
        self.leading.kill()
        again = self.ask(self.following, "kv cas", 30, **write)
        self.assertEqual((0, first["kv"]["revision"]), (again["code"], again["kv"]["revision"]))
        self.settle()
        self.assertGreater(self.eventually(self.following.status, "it answers")["term"], term)
        self.assertEqual(epoch, self.group("default")["epoch"], "the master has stayed")

    def test_the_lead_is_transferred(self):
        said = self.obeyed(self.leading, "member", "transfer", self.following.name)
        self.assertIn(f"{self.following.name} leads", said)
        self.assertEqual(self.following.name, self.leader())
        self.assertEqual(["a", "b", "c"], list(self.ids()))

    def test_a_move_is_in_the_history_and_the_events(self):
        before, epoch = len(self.failovers("a")), self.group("default")["epoch"]
        self.move()
        moved = self.group("default")["epoch"]
        self.assertGreater(moved, epoch)
        for name in self.names:
            self.eventually(lambda n=name: len(self.failovers(n)) > before, f"{name} has recorded it")
        events = self.order(self.following.name, "events", events={"last": 200, "maxAgeMillis": 0})
        events = events["events"]["events"]
        self.assertIn(("granted", moved), [(event["what"], event.get("epoch")) for event in events])

    def test_a_package_is_initialized_run_and_removed(self):
        self.runs("web")
        self.order("b", "package init", group="mail")
        self.order("b", "package run", group="mail")
        self.assertEqual("b", self.runs("mail"))
        self.order("a", "package remove", group="mail")
        self.assertEqual(1, self.site["c"].ask("package status", group="mail")["code"])

    def test_the_commands_that_look_at_the_cluster_answer(self):
        self.assertIn("already", self.obeyed(self.following, "upgrade", "finalize"))
        self.assertIn("master", self.obeyed(self.following, "why").lower())
        self.assertIn("2 groups", self.obeyed(self.following, "backup", BACKUP))


class Raft(Contract, BackendCase):
    pass


class Etcd(Contract, BackendCase):
    backend = "etcd"
    needs_etcd = True

    def test_what_only_raft_has_is_refused_with_advice(self):
        self.refused("a", ("member", "add", "d"), "add it to cluster.electors")
        self.refused("a", ("member", "promote", "b"), "the store is etcd")
        self.refused("a", ("member", "remove", "b", "--yes"), "remove it from cluster.electors")
        self.refused("a", ("force-new-cluster", "--yes"), "the store is etcd")


class Migration(BackendCase):
    needs_etcd = True

    def fill(self):
        self.settle()
        self.order("b", "package init", group="mail")
        self.order("b", "package run", group="mail")
        for number in range(60):  # more than one request to etcd holds
            self.set(self.site["a"], f"bulk/{number}", f"{number:03}" * 10_000)
        self.move()
        self.eventually(lambda: all(self.failovers(name) for name in self.names), "all have the history")

    def status(self, machine):
        return self.eventually(machine.status, f"{machine.name} answers")

    def migrate(self, backend):
        a, b, c = (self.site[name] for name in self.names)
        revision = self.set(a, "owner", f"before {backend}")
        epoch, history = self.group("default")["epoch"], {entry["id"] for entry in self.failovers("c")}
        self.obeyed(a, "backup", BACKUP)
        self.use(backend, *self.names)
        self.refused("a", ("restore", BACKUP, "--yes"), "stop koinode on every elector")
        self.stop(*self.names)

        self.assertIn("koinode will not start", b.koi("config", "check").stdout)
        mark = len(b.said())
        b.start()
        self.assertNotEqual(0, b.exit_code())
        self.assertIn("`koi restore FILE` on one elector", b.said(mark))

        # The others come first, and must not begin an empty store.
        for machine in (b, c):
            self.obeyed(machine, "rejoin", "--yes")
            machine.start()
        self.eventually(lambda: (b.status() or {}).get("verdict") == "NO QUORUM", "b waits for the store")
        if backend == "etcd":
            self.eventually(lambda: self.status(b)["store"]["trouble"] == "empty", "b finds the prefix empty")
        self.obeyed(a, "restore", BACKUP, "--yes")
        self.settle()

        self.assertEqual(backend, self.status(c)["store"]["backend"])
        self.assertEqual(f"before {backend}", self.value(c, "owner"))
        self.assertEqual("059" * 10_000, self.value(b, "bulk/59"))
        self.assertGreater(self.set(c, "owner", "after"), revision)
        self.assertGreater(self.group("default")["epoch"] >> 32, epoch >> 32)
        self.runs("web")
        self.assertEqual("b", self.runs("mail"))
        self.assertLessEqual(history, {entry["id"] for entry in self.failovers("c")})


class ToEtcd(Migration):
    def test_the_cluster_moves_to_etcd(self):
        self.fill()
        self.migrate("etcd")


class ToRaft(Migration):
    backend = "etcd"

    def test_the_cluster_moves_to_raft(self):
        self.fill()
        self.migrate("raft")
        self.whole(self.names)


class Mistakes(BackendCase):
    backend = "etcd"
    needs_etcd = True

    def test_a_restore_overwrites_only_when_told(self):
        a, b = self.site["a"], self.site["b"]
        self.settle()
        self.set(a, "owner", "before")
        self.obeyed(a, "backup", BACKUP)
        self.set(a, "owner", "after")
        self.refused("a", ("restore", BACKUP, "--yes"), "add --overwrite")
        self.stop(*self.names)
        self.obeyed(a, "restore", BACKUP, "--yes")
        self.site.start()
        self.eventually(lambda: "the backup was not restored" in " ".join(self.problems(a)), "a refuses")
        self.eventually(lambda: self.value(b, "owner") == "after", "the store is as it was")

        epoch = self.eventually(lambda: self.group("default")["master"] and self.group("default"), "a master")
        self.assertIn("Done", self.obeyed(a, "restore", BACKUP, "--yes", "--overwrite"))
        self.eventually(lambda: self.value(b, "owner") == "before", "b reads the restored store")
        self.eventually(
            lambda: (self.group("default").get("epoch") or 0) >> 32 > epoch["epoch"] >> 32, "it grants"
        )
        self.settle()

    def test_an_elector_of_the_other_backend_is_named(self):
        self.settle()
        c = self.site["c"]
        self.stop("c")
        self.use("raft", "c")
        self.obeyed(c, "rejoin", "--yes")
        c.start()
        for machine, words in ((self.site["a"], "has store.backend raft"), (c, "has store.backend etcd")):
            self.eventually(
                lambda m=machine, w=words: w in " ".join(self.problems(m)), f"status says: {words}"
            )
        self.assertEqual([], list(self.store(c).glob("*.base")), "c has begun no journal")
        self.stop("c")
        self.use("etcd", "c")


if __name__ == "__main__":
    unittest.main()
