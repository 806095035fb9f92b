"""Short disturbances cost PostgreSQL's clients no connection, also through PgBouncer."""

import shutil
import unittest
from functools import partial

from disturbance_scenarios import DisturbanceScenarios, LongPauseScenarios
from postgresql_case import PostgresqlCase

from harness.pgclient import Connection
from harness.postgresql_site import APPLICATION, VIP, with_poolers

ALONE = True

ADDRESSES = ("10.9.0.1", "10.9.0.2")
POOLER_TIMEOUT = 5


@unittest.skipUnless(shutil.which("pgbouncer"), "missing: pgbouncer")
class WitnessTest(DisturbanceScenarios, PostgresqlCase):
    witnesses = ("c",)

    def install(self):
        self.site.install("", services=False)
        self.site.apply_first(with_poolers(ADDRESSES) + "service link { template link  interface lan }")

    def ways(self, disturbance):
        ways, client = super().ways(disturbance), self.site.network.machine("client")
        for address in ADDRESSES if disturbance.seconds < POOLER_TIMEOUT else ():
            pooler = APPLICATION.replace(VIP, f"{address} port=6432")
            ways[address] = partial(self.session, partial(Connection, pooler, namespace=client))
        return ways


class LongPauseTest(LongPauseScenarios, PostgresqlCase):
    pass
