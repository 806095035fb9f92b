"""A suspended PostgreSQL keeps its connections and its synchronous standby."""

from postgresql_case import PostgresqlCase
from suspension_scenarios import SuspensionScenarios


class SuspensionTest(SuspensionScenarios, PostgresqlCase):
    witnesses = ("c",)
