"""With the default time-outs, no short disturbance costs a database's clients a connection."""

import contextlib
import itertools
from functools import partial

from bench.comparison.clients import observe_all
from harness.disturbances import DISTURBANCES


class DisturbanceScenarios:
    """A mixin for a case whose `site` is a DatabaseSite."""

    rows = itertools.count(1)

    def install(self):
        self.site.install("")

    def write(self, connection):
        connection.query(f"INSERT INTO written VALUES ({next(self.rows)})")

    @contextlib.contextmanager
    def session(self, connect):
        with connect() as connection:
            yield partial(self.write, connection)

    def ways(self, _disturbance):
        return {"direct": partial(self.session, self.site.connect)}

    def test_no_connection_is_lost(self):
        site = self.site
        if site.cgroups is None:
            self.skipTest("no cgroup v2")
        self.install()
        master = site.await_replicating()
        site.create_application(master)
        for disturbance in DISTURBANCES:
            marks = site.marks()
            fault = partial(disturbance.apply, site.network, site.cgroups, self.names, master)
            seen = observe_all(self.ways(disturbance), fault, 60, 10)
            print(f"{disturbance.label}: {seen}")
            self.assertEqual([], [way for way in seen if seen[way].failed], disturbance.label)
            self.assertEqual(master, site.await_replicating())
            for name, mark in marks.items():
                self.assertNotIn("acknowledges a write when", site[name].said(mark))
