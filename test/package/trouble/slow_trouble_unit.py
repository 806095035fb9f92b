"""A systemd unit gets the troubles that koi can meet while it starts, checks and stops one."""

import socket

import trouble_case
from harness import pgclient
from trouble_case import PLAIN
from troubles import select

ALONE = True
ROWS = select(
    "tmp_is_full",
    "the_state_disk_is_full",
    "run_is_full",
    "run_has_no_inodes",
    "journald_does_not_answer",
    "dbus_does_not_answer",
)
INSTALL = """cat >/usr/local/bin/echo-server <<'END'
use IO::Socket::INET;
$SIG{CHLD} = "IGNORE";
my $listener = IO::Socket::INET->new(LocalPort => 7, Listen => 16, ReuseAddr => 1) or die $!;
while (my $client = $listener->accept) {
  next if fork;
  print $client $_ while <$client>;
  exit;
}
END
printf '[Service]\\nExecStart=perl /usr/local/bin/echo-server\\n' >/etc/systemd/system/echo.service
systemctl daemon-reload"""


class Writer(trouble_case.SocketWriter):
    def write_rows(self, address, rows):
        with pgclient.network_namespace(self.namespace):
            connection = socket.create_connection((address, 7), self.timeout)
        with connection:
            for row in rows:
                connection.sendall(b"%d\n" % row)
                if not connection.recv(100):
                    raise ConnectionError("the server closed the connection")


@trouble_case.with_rows(*ROWS)
class UnitTest(trouble_case.TroubleCase):
    service = 'service echo { template systemd  unit echo.service  probe "tcp 7" }'
    unit = "echo"
    standby = None

    @classmethod
    def install(cls, machine):
        machine.run(INSTALL)
        if machine.name == PLAIN:
            machine.run(f"systemctl start {cls.unit}")

    def new_writer(self, addresses, **options):
        return Writer(addresses, **options)

    def assert_nothing_is_lost(self):
        """The service has no data."""
