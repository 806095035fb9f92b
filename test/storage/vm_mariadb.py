"""Two guests and a witness serve MariaDB through power cuts that lose the page cache."""

import time
import unittest

from harness.guest_cluster import PATIENCE, GuestCluster
from harness.guests import SWITCH, Site, each
from harness.mariadb_client import Connection, Writer, application, server_program

SLOW = True

SERVER = "192.0.2.10:3306"
DEFINITION = """\
service mariadb {
  template mariadb
  status_interval 5s
  status_timeout 5m
  position_timeout 5m
  without_standbys block
  settings { innodb_log_file_size 8M  innodb_buffer_pool_size 32M  skip_name_resolve ON }
}
service vip { template vip  address 192.0.2.10/24 }
"""


@unittest.skipIf(server_program() is None, "missing: mariadb-server, for its client library")
class PowerCutTest(unittest.TestCase):
    """The tests share the cluster, and run in the order of their names."""

    @classmethod
    def setUpClass(cls):
        cls.site = Site(packages="mariadb-server mariadb-backup")
        cls.addClassCleanup(cls.site.close)
        cls.nodes = cls.site.add("a"), cls.site.add("b")
        cls.cluster = GuestCluster(cls.site, *cls.nodes)
        cls.addClassCleanup(cls.cluster.close)
        cls.site.network.connect("client", SWITCH, "192.0.2.100/24")
        cls.client = cls.site.network.machine("client")
        cls.site.power_on()
        cls.cluster.start(witness_leads=True)
        cls.cluster.settle()
        cls.cluster.apply(DEFINITION)
        cls.cluster.settle().run("mariadb <<'END'\n" + ";\n".join(application()) + ";\nEND")
        cls.writer = Writer([SERVER], cls.client, pause=0.05, timeout=20)
        cls.writer.start()
        cls.addClassCleanup(cls.writer.stop)

    def setUp(self):
        self.master = self.cluster.settle()
        self.standby = self.cluster.other(self.master)
        self.await_writes()

    def await_writes(self):
        since = time.monotonic()
        self.cluster.wait(lambda: self.writer.rows_since(since) >= 20, "the client writes")

    def assert_no_row_lost(self):
        with Connection(SERVER, PATIENCE, self.client) as connection:
            self.assertEqual([], self.writer.lost_rows(connection))

    def tearDown(self):
        self.cluster.settle()
        self.assert_no_row_lost()

    def test_1_the_master(self):
        self.master.power_off()
        self.cluster.await_master(self.standby)
        self.assert_no_row_lost()
        self.master.power_on()

    def test_2_the_standby(self):
        self.standby.power_off()
        self.standby.power_on()

    def test_3_both_at_once(self):
        each(self.nodes, lambda node: node.power_off())
        self.site.power_on()

    def test_4_both_and_only_the_standby_returns_with_commits_in_its_relay_log(self):
        self.standby.run(
            "setsid -f mariadb -e 'LOCK TABLES app.written READ; DO SLEEP(3600)' >/dev/null 2>&1; sleep 5"
        )
        self.await_writes()
        each(self.nodes, lambda node: node.power_off())
        self.standby.power_on()
        self.cluster.await_master(self.standby)
        self.assert_no_row_lost()
        self.master.power_on()

    def test_5_the_replicas_are_equal(self):
        self.writer.stop()
        checksum = "mariadb -Ne 'CHECKSUM TABLE app.written'"
        self.cluster.wait(lambda: len({node.run(checksum) for node in self.nodes}) == 1, "both are equal")
