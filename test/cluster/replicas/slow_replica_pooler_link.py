"""A pooler that names its database follows the cluster's members, and the database follows its poolers."""

import contextlib
import json
import re
import shutil
import unittest

from replica_case import ReplicaCase

from harness.machines import demo
from harness.pgclient import Connection, DatabaseError
from harness.postgresql_site import CONF

NODES = "10.9.0.1,10.9.0.2,10.9.0.3"
NEW = "10.9.0.42"
WHERE = "SELECT host(inet_server_addr())"


@unittest.skipIf(shutil.which("pgbouncer") is None, "missing: the package pgbouncer")
class PoolerLinkTest(ReplicaCase):
    def definition(self, *keys: str, pooler: str = f'servers "{NODES}"') -> str:
        lists = [f'pooler_nodes "{NODES}"'] if "servers" in pooler else []
        pool = f"group pool {{ service pgbouncer {{ template pgbouncer  {pooler} }} }}\n"
        return super().definition(*lists, *keys) + pool

    def await_replicating(self) -> str:
        """Unlike that of the site, it allows the two groups different masters."""

        def master() -> str | None:
            name = self.group()["master"]
            well = name and self.view()["verdict"] == "OK" and self.site.acknowledging(name) == 2
            return name if well else None

        return demo.await_that(master, 240, "every node is master or standby", 1)

    def connect(self, host: str, seconds: int = 60) -> Connection:
        target = f"host={host} port=6432 user=app password=app-secret dbname=app"
        return Connection(target, seconds, self.site.network.machine("client"))

    def await_served(self, master: str, *hosts: str) -> None:
        def serves(host: str) -> bool:
            with contextlib.suppress(DatabaseError), self.connect(host, 5) as client:
                return client.query(WHERE) == [[master]]
            return False

        self.eventually(lambda: all(map(serves, hosts)), f"the poolers lead to {master}", 120)

    def replace(self, name: str, old: str) -> None:
        site = self.site
        site.power_off(name)
        site.reinstall(name)
        site.network.readdress(name, "lan", f"{old}/24", f"{NEW}/24")
        site.network.heal()
        self.await_problem(name)
        token = re.findall(r"koi1-\S+", site.execute(self.primary, "koi", "join-token", *CONF))[0]
        site.execute(name, "koi", "join", token, "--replace", *CONF)
        site.set_times(name, self.times)
        site[name].start()
        self.await_replicating()

    def test_a_pooler_that_alone_cannot_reach_the_master_lets_clients_go_to_the_next(self) -> None:
        address = dict(zip(self.names, NODES.split(","), strict=True))
        master, (apart, other) = address[self.primary], self.standbys
        self.await_served(master, *address.values())
        unaffected = self.enterContext(self.connect(address[other]))
        self.site.execute(other, "koi", "move", "pool", apart)
        self.site.network.part(apart, self.primary, "lan")
        self.await_served(master, f"{address[apart]},{address[other]}")
        self.await_problem("PgBouncer finds no master, so its port is closed")
        self.eventually(lambda: self.group("pool")["master"] in (self.primary, other), "its group moves", 60)

        self.site.network.heal()
        self.await_served(master, address[apart])
        self.await_no_problem("PgBouncer")
        self.assertEqual([[master]], unaffected.query(WHERE))

        # It stays open while it has connections to the master, though it gets no new ones.
        client = self.enterContext(self.connect(address[apart]))
        client.query("BEGIN")
        rules = "add table inet t; add chain inet t c { type filter hook input priority 0; };"
        rule = f"add rule inet t c ip saddr {address[apart]} tcp dport 5432 tcp flags syn drop"
        self.site.execute(self.primary, "nft", f"{rules} {rule}")
        self.await_problem("PgBouncer finds no master")
        client.query("COMMIT")
        self.site.execute(self.primary, "nft", "delete table inet t")

        # The master moves to a node that this pooler cannot reach, so it would lead to a standby.
        self.await_replicating()
        self.site.network.part(apart, other, "lan")
        move = ("koi", "move", "default", other, "--force")
        self.eventually(lambda: self.site[other].run(*move).returncode == 0, "the move is accepted", 60)
        self.await_served(address[other], f"{address[apart]},{master}")
        self.site.network.heal()
        self.await_served(address[other], address[apart])

    def test_a_replacement_with_a_new_address_becomes_master_without_an_edit(self) -> None:
        address = dict(zip(self.names, NODES.split(","), strict=True))
        replaced, other = self.standbys
        self.await_served(address[self.primary], *address.values())
        before, client = self.starts(), self.enterContext(self.connect(address[other]))
        client.query("BEGIN")
        self.apply(self.definition(pooler="database postgresql  probe_interval 2s"), "--yes")
        client.query("COMMIT")
        self.assertEqual(set(), self.restarted(before))

        self.replace(replaced, address[replaced])
        self.await_served(address[self.primary], NEW)
        self.await_no_problem("PgBouncer")
        newcomer = self.enterContext(self.connect(NEW))
        self.site.execute(other, "koi", "move", "default", replaced)
        for each in (client, newcomer):
            self.assertEqual([[NEW]], each.query(WHERE))

        self.await_replicating()
        drill = self.site[other].run("koi", "drill", "default", "--yes", seconds=400)
        self.assertEqual(0, drill.returncode, drill.stdout)
        report = json.loads(self.site.execute(other, "koi", "drill", "report", "-o", "json"))
        for result in report["drills"][0]["results"]:
            print(result["text"])
            self.assertIn(f"through the pooler on {result['pooler']}", result["text"])
            self.assertGreater(result["pooledMillis"], 0)
        self.assertEqual([[NEW]], client.query(WHERE))

        blocked = next(name for name in self.names if name != self.group("pool")["master"])
        rules = "add table inet t; add chain inet t c { type filter hook input priority 0; };"
        self.site.execute(blocked, "nft", f"{rules} add rule inet t c tcp dport 6432 reject with tcp reset")
        self.await_problem(f"through the pooler on {blocked}: pgbouncer: ")
        self.site.execute(blocked, "nft", "delete table inet t")
        self.await_no_problem("through the pooler")
