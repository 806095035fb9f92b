"""In a planned move, the address and the health route lead to PostgreSQL while it accepts writes."""

import http.client
import os
import signal
from contextlib import closing

from harness.case import LONG_LEASE
from harness.network import run
from harness.pgclient import network_namespace
from harness.postgresql_site import PATIENCE, VIP
from postgresql_case import PostgresqlCase

HOLD_PROMOTION = "touch held; while test -e held; do sleep 0.1; done"
CHECKPOINTER = "SELECT pid FROM pg_stat_activity WHERE backend_type = 'checkpointer'"
CHECKPOINTS = "SELECT count(*) FROM pg_stat_activity WHERE query ~ '^(SELECT pg_sleep|CHECKPOINT)'"


class AddressTest(PostgresqlCase):
    def holders(self):
        show = ("address", "show", "to", f"{VIP}/32")
        return [name for name in self.names if run("ip", "-n", self.site.network.machine(name), *show)]

    def is_routed_to(self, name):
        link = http.client.HTTPConnection("127.0.0.1", 4280, timeout=PATIENCE)
        with network_namespace(self.site.network.machine(name)), closing(link):
            link.request("GET", "/groups/default/master")
            return link.getresponse().status == 200

    def assert_clients_reach(self, *names):
        self.assertEqual(list(names), self.holders())
        self.assertEqual(list(names), [name for name in self.names if self.is_routed_to(name)])

    def move(self, master, *options):
        site = self.site
        target = site.others(master)[0].name
        site.psql(target, f"ALTER SYSTEM SET recovery_end_command = '{HOLD_PROMOTION}'")
        self.eventually(lambda: site.psql(master, CHECKPOINTS) == "0", "the promotion's checkpoint has ended")
        self.assert_clients_reach(master)
        checkpointer = int(site.psql(master, CHECKPOINTER))
        os.kill(checkpointer, signal.SIGSTOP)
        site.execute(master, "koi", "move", "default", target, "--no-wait", *options)
        self.eventually(lambda: site.psql(master, CHECKPOINTS) == "1", "the checkpoint has begun")
        site.await_writes()
        with self.subTest("during the checkpoint", options=options):
            self.assert_clients_reach(master)
        os.kill(checkpointer, signal.SIGCONT)

        held = site.data(target) / "held"
        self.eventually(held.exists, "the promotion has begun")
        with self.subTest("during the promotion", options=options):
            self.assert_clients_reach()
        held.unlink()
        self.assert_no_row_lost()
        self.assertEqual(target, site.await_replicating())
        return target

    def test_clients_are_led_only_to_a_writable_server(self):
        master = self.begin(LONG_LEASE + 'api { listen "127.0.0.1:4280" }\n', pause=0.05, timeout=3)
        self.move(self.move(master), "--force")
