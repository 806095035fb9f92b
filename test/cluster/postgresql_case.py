"""What the tests of PostgreSQL under real daemons share."""

import contextlib
import unittest

from harness.case import ClusterCase
from harness.machines import demo
from harness.postgresql_site import PostgresqlSite, missing_for_postgresql


class PostgresqlCase(ClusterCase):
    witnesses = ()

    @classmethod
    def new_site(cls):
        return PostgresqlSite(cls.names, cls.witnesses)

    @classmethod
    def setUpClass(cls):
        if (reason := missing_for_postgresql()) is not None:
            raise unittest.SkipTest(reason)
        cls.site = cls.new_site()
        cls.addClassCleanup(cls.site.remove)

    def begin(self, times, **writer_options):
        """Sets the cluster up, and lets a client write through the virtual IP. Returns the master."""
        self.site.install(times)
        master = self.site.await_replicating()
        self.site.create_application(master)
        self.site.start_writer(**writer_options)
        return master

    def assert_no_row_lost(self):
        self.site.await_writes()
        self.assertEqual([], self.site.lost_rows())

    def assert_is_standby(self, name):
        def in_recovery():
            with contextlib.suppress(demo.Failure):  # it may still be starting
                return self.site.psql(name, "SELECT pg_is_in_recovery()")

        self.assertEqual("t", self.eventually(in_recovery, f"{name} accepts connections"))
