"""redis-py with the manual's example, through the virtual IP and HAProxy."""

import shutil
import unittest

from application_case import ApplicationCase, missing_for_clients, settings, through
from redis_cluster import RedisSite
from redis_site import KIND

from harness.case import lacking

MISSING = lacking() or missing_for_clients()


@unittest.skipIf(MISSING, MISSING)
@unittest.skipUnless(shutil.which(f"{KIND}-server"), f"missing: {KIND}-server")
class ClientsTest(ApplicationCase):
    def waiting(self, master):
        return self.site.admin(master, "CLIENT", "LIST").count("cmd=blpop")

    def rows(self):
        with self.site.connect() as client:
            return set(client.call("KEYS", "*"))

    def test_a_move_and_a_power_cut(self):
        site = RedisSite(self.names, ())
        self.begin(site, site.definition(), 6379)
        (example,) = settings("redis-py", site.password("client"))
        self.start_clients("redis", through(example, "haproxy"))
        self.move()
        self.cut_power_under_waiting_clients()
        self.assert_only_retries_are_needed()
