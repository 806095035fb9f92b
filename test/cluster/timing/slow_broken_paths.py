"""With two data nodes and a witness, commits return soon after each single path breaks, whoever leads."""

import itertools
import time
import unittest

from postgresql_case import PostgresqlCase

from harness.case import ClusterCase
from harness.mariadb_site import MariadbSite, definition, missing_for_mariadb

ALONE = True
LIMIT = 10  # seconds, with the default profile


class BrokenPathScenarios:
    def test_commits_return_and_status_names_the_master_and_the_path(self):
        self.install()
        self.site.create_application(self.site.await_replicating())
        self.site.start_writer(pause=0.05, timeout=2)
        for leader, path in itertools.product(self.names, itertools.combinations(self.names, 2)):
            with self.subTest(leader=leader, path=path):
                self.break_path(leader, path)
            self.site.network.heal()
        self.assertEqual([], self.site.lost_rows())

    def break_path(self, leader, path):
        master = self.site.await_replicating()
        self.site.await_writes()
        self.eventually(lambda: self.lead(leader), f"{leader} leads")
        self.site.network.part(*path, "lan")
        began = time.monotonic()
        time.sleep(1)  # what was under way has ended
        self.site.await_writes()
        took = time.monotonic() - began
        print(f"master {master}, leader {leader}, path {'-'.join(path)}: commits after {took:.1f} s")
        self.assertLess(took, LIMIT)
        for name in self.names:
            view = self.eventually(lambda name=name: self.naming_the_path(name), f"{name} names the path")
            self.assertEqual(("DEGRADED", master), (view["verdict"], view["groups"][0]["master"]))
        self.site.await_writes()

    def lead(self, name):
        self.site[name].ask("member transfer", 10, timeoutMillis=5000, node=name)
        return (self.site[name].status() or {}).get("leader") == name

    def naming_the_path(self, name):
        view = self.site[name].status()
        return view if view and "PATH_BROKEN" in [each["code"] for each in view["problems"]] else None


class PostgresqlTest(BrokenPathScenarios, PostgresqlCase):
    witnesses = ("c",)

    def install(self):
        self.site.install("")


class MariadbTest(BrokenPathScenarios, ClusterCase):
    @classmethod
    def setUpClass(cls):
        if reason := missing_for_mariadb():
            raise unittest.SkipTest(reason)
        cls.site = MariadbSite(cls.names, ("c",))
        cls.addClassCleanup(cls.site.remove)

    def install(self):
        self.site.install("", services=False)
        self.site.apply_first(definition())


class BlockedWritesTest(ClusterCase):
    setUpClass = MariadbTest.__dict__["setUpClass"]

    def test_the_advised_command_ends_a_wait_that_the_user_has_chosen(self):
        self.site.install("", services=False)
        self.site.apply_first(definition("without_standbys block"))
        master = self.site.await_replicating()
        self.site.create_application(master)
        self.site.start_writer(pause=0.05, timeout=2)
        self.site.network.part("a", "b", "lan")

        def advised():
            problems = self.site["c"].status()["problems"]
            return [each["commands"] for each in problems if each["code"] == "WRITES_BLOCKED"]

        ((command,),) = self.eventually(advised, "status says that writes wait")
        self.obeyed(self.site[master], *command.replace("SERVICE", "mariadb").split()[1:])
        self.site.await_writes()
        self.assertEqual(master, self.site["c"].status()["groups"][0]["master"])
