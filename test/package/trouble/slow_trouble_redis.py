"""Redis gets the troubles that its scripts can meet."""

import socket

import trouble_case
from harness import pgclient
from redis_client import Client, Refused
from trouble_case import PLAIN, VIP
from troubles import STANDS_BACK, select

ALONE = True
DATA_DISK_ROWS = ("the_data_disk_is_full_on_the_master", "the_data_disk_has_no_inodes_on_the_master")
ROWS = select(
    "tmp_is_full",
    "tmp_cannot_be_written",
    *DATA_DISK_ROWS,
    "run_is_full",
    "run_has_no_inodes",
    "the_directory_server_does_not_answer",
)
# With snapshots, the server would refuse to stop on a full disk.
PLAIN_SETTINGS = 'bind *\nappendonly yes\nappendfsync always\nsave ""'


def log_in(address, password, namespace, timeout):
    with pgclient.network_namespace(namespace):
        return Client(socket.create_connection((address, 6379), timeout), password)


class Writer(trouble_case.SocketWriter):
    password = ""

    def write_rows(self, address, rows):
        try:
            with log_in(address, self.password, self.namespace, self.timeout) as client:
                for row in rows:
                    client.call("SADD", "written", row)
                    if address == VIP and client.call("WAIT", 1, 1000) == 0:
                        raise ConnectionError("no replica has confirmed the write")
        except Refused as error:
            raise ConnectionError(error) from error


@trouble_case.with_rows(*ROWS)
class RedisTest(trouble_case.TroubleCase):
    service = "service redis { template redis  data /var/lib/redis/koi }"
    unit = "redis-server"
    data_folder = "/var/lib/redis"
    # A former master must set aside the writes that only it has, before it follows.
    stands_back = STANDS_BACK | dict.fromkeys(DATA_DISK_ROWS, "D3")

    @classmethod
    def create_application(cls, name):
        Writer.password = cls.a.run("cat /etc/koi/services/*redis/secrets/client").strip()
        if name == PLAIN:
            settings = f"{PLAIN_SETTINGS}\nrequirepass {Writer.password}"
            cls.machines[name].run(f"echo '{settings}' >>/etc/redis/redis.conf; systemctl start {cls.unit}")

    def new_writer(self, addresses, **options):
        return Writer(addresses, **options)

    def assert_nothing_is_lost(self):
        with log_in(VIP, Writer.password, self.client, 30) as client:
            found = {int(row) for row in client.call("SMEMBERS", "written")}
        self.assertLessEqual({row[0] for row in self.koi.acknowledged}, found)

    def test_servers_outlast_the_loss_of_what_their_checks_need(self):
        scripts = "$(find /etc/koi -path '*redis/instance.sh')"
        self.outlast(f"chmod 600 {scripts}", f"chmod 644 {scripts}", "STATUS_CANNOT_RUN", seconds=10)
        socket = "/var/lib/redis/koi/koi.sock"
        self.outlast(
            f"mv {socket} {socket}.away", f"mv {socket}.away {socket}", "STATUS_CANNOT_RUN", seconds=10
        )
