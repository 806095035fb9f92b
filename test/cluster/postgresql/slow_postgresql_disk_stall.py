"""PostgreSQL stays master while its disk stalls."""

from disk_stall_scenarios import DiskStallScenarios
from postgresql_case import PostgresqlCase

from harness import disks
from harness.machines import demo


class DiskStallTest(DiskStallScenarios, PostgresqlCase):
    witnesses = ("c",)
    folders = ("postgresql/lib", "postgresql/log")
    silence_seconds = 75  # 60 s, and the time-outs of the first and the last query

    def server_pid(self, name):
        return self.site.postmaster(name)

    def test_the_service_fails_if_the_stall_lasts(self):
        def await_status(text, seconds):
            demo.await_that(lambda: text in str(self.site["c"].status()), seconds, text, 0.5)

        with disks.frozen(self.disks / self.name):
            await_status("has not completed a write for more than 10 s", 50)
            await_status("has not completed a write for 60 s", 70)
        self.assert_no_row_lost()
