"""A suspended PostgreSQL keeps its connections and its synchronous standby."""

import struct

from postgresql_case import PostgresqlCase
from suspension_scenarios import SuspensionScenarios

SUSPENSION = 4096 + 256 + 248  # of cell 1 in RUN_DIR/cells (guard/README.md)
PERMIT, LOCAL_WRITES = 16, 64


class SuspensionTest(SuspensionScenarios, PostgresqlCase):
    witnesses = ("c",)

    def await_permit(self, bits):
        def found():
            cells = (self.site[self.name].folder / "run/cells").read_bytes()
            return struct.unpack_from("=Q", cells, SUSPENSION)[0] & (PERMIT | LOCAL_WRITES) == bits

        self.eventually(found, f"the guards have the permit {bits}")

    def test_a_command_that_changes_an_archive_is_awaited(self):
        reload = "SELECT pg_reload_conf()"
        self.await_permit(PERMIT | LOCAL_WRITES)
        self.addCleanup(self.site.psql, self.name, "ALTER SYSTEM RESET archive_cleanup_command", reload)
        self.site.psql(self.name, "ALTER SYSTEM SET archive_cleanup_command = 'true'", reload)
        self.await_permit(PERMIT)
