"""MariaDB gets the troubles that its scripts and its driver can meet."""

import trouble_case
from harness import mariadb_client
from trouble_case import PLAIN
from troubles import select

ALONE = True
ROWS = select(
    "tmp_is_full",
    "tmp_cannot_be_written",
    "the_log_folder_is_full",
    "the_data_disk_is_full_on_the_master",
    "run_is_full",
    "dns_does_not_answer",
    "a_mount_does_not_answer",
)


@trouble_case.with_rows(*ROWS)
class MariadbTest(trouble_case.TroubleCase):
    service = "service mariadb { template mariadb }"
    unit = "mariadb"
    data_folder = "/var/lib/mysql"
    # MariaDB needs /tmp to list its plugins, so koi cannot compare those of the master and the successor.
    forced = ("tmp_is_full", "tmp_cannot_be_written")

    @classmethod
    def install(cls, machine):
        # Otherwise no client can log in without DNS, with koi or without.
        options = "/etc/mysql/mariadb.conf.d/90-clients.cnf"
        machine.run(f"printf '[mariadbd]\\nskip_name_resolve\\n' >{options}")
        if machine.name == PLAIN:
            machine.run(f"echo 'bind-address=*' >>{options} && systemctl start {cls.unit}")

    @classmethod
    def create_application(cls, name):
        cls.machines[name].run(f'mariadb -e "{"; ".join(mariadb_client.application())}"')

    def connect(self, address):
        return mariadb_client.Connection(f"{address}:3306", namespace=self.client)

    def new_writer(self, addresses, **options):
        return mariadb_client.Writer([f"{address}:3306" for address in addresses], **options)

    def test_servers_outlast_the_loss_of_their_socket(self):
        socket = "/run/mysqld/mysqld.sock"
        self.outlast(
            f"mv {socket} {socket}.away", f"mv {socket}.away {socket}", "STATUS_CANNOT_RUN", seconds=15
        )
