"""With the default time-outs, no short disturbance costs a database's clients a connection."""

import contextlib
import itertools
from functools import partial

from bench.comparison.clients import observe_all
from harness.disturbances import DISTURBANCES, Disturbance


class DisturbanceScenarios:
    """A mixin for a case whose `site` is a DatabaseSite."""

    rows = itertools.count(1)
    times, disturbances = "", DISTURBANCES

    def install(self):
        self.site.install(self.times)

    def write(self, connection):
        connection.query(f"INSERT INTO written VALUES ({next(self.rows)})")

    @contextlib.contextmanager
    def session(self, connect):
        with connect(120) as connection:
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
        setting = "/proc/sys/net/ipv4/conf/lan/arp_evict_nocarrier"
        self.assertEqual("0\n", site.execute(master, "cat", setting))
        for disturbance in self.disturbances:
            marks = site.marks()
            fault = partial(disturbance.apply, site.network, site.cgroups, self.names, master)
            seen = observe_all(self.ways(disturbance), fault, 120, 10)
            print(f"{disturbance.label}: {seen}")
            self.assertEqual([], [way for way in seen if seen[way].failed], disturbance.label)
            self.assertEqual(master, site.await_replicating())
            for name, mark in marks.items():
                self.assertNotIn("acknowledges a write when", site[name].said(mark))


class LongPauseScenarios(DisturbanceScenarios):
    """The master is not suspended, and its standby's connection times out."""

    witnesses = ("c",)
    times = "time { failover_after 35s }\n"
    disturbances = (Disturbance("long-pause", "a pause of 30 s", 30, everywhere=False, pauses=True),)
