"""libpq and pgJDBC with the manual's settings, by every way at once."""

import contextlib
import shutil
import unittest

from application_case import ApplicationCase, missing_for_clients, settings, through

from harness.pgclient import Connection, DatabaseError
from harness.postgresql_site import (
    APPLICATION,
    PATIENCE,
    VIP,
    PostgresqlSite,
    missing_for_postgresql,
    with_poolers,
)

MISSING = missing_for_postgresql() or missing_for_clients()
NODES = "10.9.0.1,10.9.0.2,10.9.0.3"


@unittest.skipIf(MISSING, MISSING)
@unittest.skipUnless(shutil.which("pgbouncer"), "missing: pgbouncer")
class ClientsTest(ApplicationCase):
    def waiting(self, master):
        return int(
            self.site.psql(master, "SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'PgSleep'")
        )

    def pooler_serves(self, host):
        target, client = APPLICATION.replace(VIP, f"{host} port=6432"), self.site.network.machine("client")
        with contextlib.suppress(DatabaseError), Connection(target, 5, client) as connection:
            return connection.query("SELECT pg_is_in_recovery()") == [["f"]]

    def test_a_move_and_a_power_cut(self):
        self.begin(PostgresqlSite(), with_poolers(NODES.split(",")), 5432)
        # The next move then goes to a, so the first host of each list loses power.
        self.obeyed(self.site["b"], "move", "default", "b")
        self.await_master()
        self.eventually(lambda: all(map(self.pooler_serves, NODES.split(","))), "all poolers serve", PATIENCE)
        direct, pooled = settings("libpq", "app-secret")
        self.start_clients("libpq", through(direct, "hosts", "haproxy") | {"pgbouncer": pooled})
        direct, url = settings("pgJDBC with HikariCP", "app-secret")
        pooled = url + direct.partition("\n")[2]
        self.start_clients("jdbc", through(direct, "hosts", "haproxy") | {"pgbouncer": pooled})
        self.move()
        self.assertEqual([], self.said(r"\w+-pgbouncer", "failed"))
        self.cut_power_under_waiting_clients()
        self.assert_only_retries_are_needed()
