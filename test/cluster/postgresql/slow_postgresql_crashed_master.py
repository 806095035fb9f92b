"""After a long loss of the network, a running standby comes before a master that is still recovering."""

import contextlib
import os
import re
import signal
from pathlib import Path

from postgresql_case import PostgresqlCase

from harness.case import LONG_LEASE
from harness.cluster import await_that
from harness.postgresql_site import PATIENCE
from postgresql_scripts import children_of


class CrashedMasterTest(PostgresqlCase):
    def replaying_process(self, name):
        with contextlib.suppress(OSError, IndexError):  # the server is not running
            for pid in children_of(self.site.postmaster(name)):
                if "startup recovering" in Path(f"/proc/{pid}/cmdline").read_text():
                    return pid
        return None

    def test_a_standby_takes_over(self):
        site, master = self.site, self.begin(LONG_LEASE, pause=0.05, timeout=3)
        site.psql(master, "CHECKPOINT", "CREATE TABLE big AS SELECT generate_series(1, 1500000)")
        with site.connect() as connection:
            for name in site.machines:
                site.network.block_udp(name, "lan")
            site.network.split([master], [each.name for each in site.others(master)], "lan")
            connection.query("BEGIN; INSERT INTO written SELECT generate_series(-1000, -1)")
        replay = await_that(lambda: self.replaying_process(master), PATIENCE, "it recovers", 0.01)
        os.kill(replay, signal.SIGSTOP)  # as slow as the recovery of a large database
        try:
            marks = site.marks()
            self.eventually(
                lambda: "KOI_REPORT" in site[master].said(marks[master]), "it is checked", PATIENCE
            )
            site.network.heal()

            def grant():
                return re.search(r"granted to (\w): .*", "".join(site[n].said(marks[n]) for n in marks))

            granted = self.eventually(grant, "a grant", PATIENCE)
            self.assertNotEqual(master, granted[1], granted[0])
            self.assertIn(f"{master} has a higher position, but must first recover", granted[0])
            self.assert_no_row_lost()
        finally:
            with contextlib.suppress(ProcessLookupError):  # koi has stopped it for the rewind
                os.kill(replay, signal.SIGCONT)
        site.await_replicating()
