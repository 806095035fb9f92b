"""What a run needs from PostgreSQL or Redis."""

from abc import ABC, abstractmethod
from collections.abc import Callable
from contextlib import AbstractContextManager

from .checks import Contents
from .machines import Machine, Site

# A client gives up a connection after this long without an answer.
WRITE_TIMEOUT_SECONDS = 5
READ_TIMEOUT_SECONDS = 30

# Outlasts the stalls of a busy machine, with a failover that takes 10 s instead of the profile's 24 s.
# With the default failcount_reset, repeated crashes would be DEGRADED for longer than a run waits.
LEASE = """time {
  failcount_reset 2m
  profile relaxed
  heartbeat_interval 300ms
  election_timeout 2s
  lease_soft 5s
  lease_hard 7s
  guard_budget 2s
}"""


class Database(ABC):
    """Methods that talk to a server raise pgclient.DatabaseError."""

    name: str  # of the template
    parameters = ""  # for `koi service add`
    port: int
    program: str  # of the server's processes
    data_mount: str  # where a machine's data disk is mounted
    log_files: str  # a shell pattern
    listen_parameter: str  # of the template, for the addresses to listen on
    listen_values: tuple[str, str]  # its default, and another one that works
    extra_seconds = 0  # what the size of its data and its clients may add to a wait
    real_time = False  # with that priority, the daemons of several runs would starve the databases
    lease = LEASE  # for koi.conf

    def __init__(self, site: Site) -> None:
        self.site = site
        for machine in site.machines:
            machine.container.share(machine.data_disk, self.data_mount)

    @abstractmethod
    def prepare(self, machine: Machine) -> None:
        """What the administrator has done before koi is installed."""

    @abstractmethod
    def create_data(self, master: Machine) -> None:
        """The application's user, and data that no later write changes."""

    @abstractmethod
    def connect(self) -> AbstractContextManager[Callable[[int], None]]:
        """Gives a function that writes a row through the virtual IP, and returns once it is acknowledged."""

    @abstractmethod
    def read(self, address: str, last_row: int) -> Contents:
        """All data but the rows after `last_row`."""

    @abstractmethod
    def listens(self, machine: Machine) -> str:
        """The running server's value for `listen_parameter`."""

    @abstractmethod
    def restart_by_hand(self, machine: Machine) -> None:
        """Without telling koi."""

    @abstractmethod
    def remove_old_copies(self, machine: Machine) -> None:
        """Of the data that koi has set aside."""

    def further_checks(self, master: Machine, thorough: bool) -> list[Callable[[], str | None]]:
        """Each is repeated until it finds nothing, or for too long."""
        return []

    def violation(self) -> str | None:
        """What its own observers have found. It is asked whenever the run waits."""
        return None

    def summary(self) -> list[str]:
        """For the last line of a run that has passed."""
        return []
