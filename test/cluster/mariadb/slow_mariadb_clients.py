"""MariaDB Connector/J with the manual's settings, through the virtual IP and HAProxy."""

import unittest

from application_case import ApplicationCase, missing_for_clients, settings, through

from harness.mariadb_client import PASSWORD, application
from harness.mariadb_site import MariadbSite, definition, missing_for_mariadb

MISSING = missing_for_mariadb() or missing_for_clients()


class UnprivilegedSite(MariadbSite):
    def create_application(self, master):
        self.sql(master, *application())


@unittest.skipIf(MISSING, MISSING)
class ClientsTest(ApplicationCase):
    def waiting(self, master):
        query = "SELECT id FROM information_schema.processlist WHERE user = 'app' AND state = 'User sleep'"
        return len(self.site.sql(master, query))

    def test_a_move_and_a_power_cut(self):
        self.begin(UnprivilegedSite(), definition(), 3306, max_lag=100)
        (setting,) = settings("MariaDB Connector/J with HikariCP", PASSWORD)
        self.start_clients("jdbc", through(setting, "haproxy"))
        self.move()
        self.cut_power_under_waiting_clients()
        self.assert_only_retries_are_needed()
