"""PostgreSQL gets the whole table of machine trouble."""

import trouble_case
from harness.debian import eventually
from harness.pgclient import Connection, Writer
from trouble_case import NODES, PLAIN, VIP
from troubles import TROUBLES, killed

ALONE = True
LOGIN = "user=app password=app dbname=app"


@trouble_case.with_rows(*TROUBLES, killed("a_backend", "^postgres: .*app app"))
class PostgresqlTest(trouble_case.TroubleCase):
    service = "service postgresql { template postgresql }"
    unit = "postgresql@17-main"
    data_folder = "/var/lib/postgresql"

    @classmethod
    def install(cls, machine):
        machine.run("LANG=de_DE.UTF-8 pg_createcluster --start 17 main")
        if machine.name == PLAIN:
            machine.run(
                f"""pg_conftool set listen_addresses '*'
                echo 'host all all samenet scram-sha-256' >>/etc/postgresql/17/main/pg_hba.conf
                systemctl restart {cls.unit}"""
            )
        else:
            machine.run(f"systemctl disable --now postgresql {cls.unit}")

    @classmethod
    def create_application(cls, name):
        cls.sql(name, "CREATE USER app PASSWORD 'app'", "CREATE DATABASE app OWNER app")
        # The table has room for all rows, since one that must grow fails on a full disk at a random time.
        table = "CREATE TABLE written (id bigint) WITH (vacuum_truncate = false)"
        room = (
            "INSERT INTO written SELECT generate_series(1, 50000)",
            "DELETE FROM written",
            "VACUUM written",
        )
        cls.sql(name, "SET ROLE app", table, *room, database="app")

    @classmethod
    def sql(cls, name, *statements, database="postgres"):
        words = " ".join(f'-c "{each}"' for each in statements)
        psql = f"/usr/lib/postgresql/17/bin/psql -XAtq -v ON_ERROR_STOP=1 -d {database} {words}"
        return cls.machines[name].run(
            f"cd / && setpriv --reuid postgres --regid postgres --clear-groups {psql}"
        )

    def connect(self, address):
        return Connection(f"host={address} {LOGIN}", namespace=self.client)

    def new_writer(self, addresses, **options):
        return Writer([f"host={address} {LOGIN}" for address in addresses], **options)

    def test_servers_and_poolers_outlast_the_loss_of_what_their_checks_need(self):
        pool = "group pool { service pgbouncer { template pgbouncer  database postgresql } }"
        self.addCleanup(self.a.run, "koi apply cluster.conf --yes --settle 0")
        self.a.run(f"(cat cluster.conf; echo '{pool}') >more.conf; koi apply more.conf --yes --settle 0")
        self.a.run("koi status --wait 2m")
        psql = "/usr/lib/postgresql/17/bin/psql"
        away, back = f"mv {psql} /root/psql", f"mv /root/psql {psql}"
        self.outlast(away, back, "STATUS_CANNOT_RUN", seconds=20)
        without_library = f"{away}; printf '#!/bin/sh\\nexit 127' >{psql}; chmod +x {psql}"
        self.outlast(without_library, back, "CHECK_IMPOSSIBLE", seconds=70)

    def test_servers_outlast_the_removal_of_their_folders_in_run(self):
        restart = "systemd-tmpfiles --create; systemctl restart koinode; koi status --wait 20s || true"
        self.addCleanup(self.run_on, NODES, restart)
        self.outlast("rm -r /run/postgresql", "true", "POSTGRESQL_SOCKET_MISSING", seconds=70)
        for name in sorted(NODES, key=self.master().__eq__):
            self.a.run(f"koi stop {name} && koi start {name}")
            follows = f"koi status | grep -E '^default +{name} +following'"
            eventually(lambda line=follows: self.a.attempt(line).returncode == 0, f"{name} follows", 60)
        self.await_write("the servers have started without the folder")
        target = next(name for name in "bc" if name != self.master())
        self.machines[target].run("rm -r /run/koi")
        self.a.run(f"koi move default {target}")

    def test_a_missing_locale_is_named_although_the_machine_is_german(self):
        master = self.master()
        self.assertEqual("de_DE.UTF-8\n", self.sql(PLAIN, "SHOW lc_messages"))
        for name in NODES:
            self.machines[name].run("localedef --no-archive -i sv_SE -f UTF-8 /usr/lib/locale/sv_SE.utf8")
        self.sql(master, "CREATE DATABASE shop TEMPLATE template0 LOCALE 'sv_SE.UTF-8'")
        standby = next(name for name in NODES if name != master)
        self.addCleanup(self.a.run, f"koi stop {standby} && koi start {standby}")
        self.addCleanup(self.sql, master, "DROP DATABASE shop")
        self.machines[standby].run(
            f"rm -r /usr/lib/locale/sv_SE.utf8; koi stop {standby}; koi start {standby}"
        )
        eventually(
            lambda: "lacks the locale" in str(self.status()["problems"]), "status names the locale", 60
        )

    def test_the_record_of_a_failover_says_that_a_backend_was_killed(self):
        master = self.master()
        with self.connect(VIP) as connection:
            self.machines[master].run(f"kill -9 {connection.query('SELECT pg_backend_pid()')[0][0]}")
        said = "koi failovers 1 | tr -s ' \\n' ' ' | grep 'terminated by signal 9'"
        eventually(lambda: self.a.attempt(said).returncode == 0, "the failover has its cause", 60)

    def test_a_virtual_ip_that_was_recorded_as_a_nodes_address_is_dropped(self):
        master = self.master()
        standby = self.machines[next(name for name in NODES if name != master)]
        standby.run(f"systemctl stop koinode; echo address {VIP} >>/etc/koi/koi.conf.peers")
        standby.run("systemctl start koinode")
        eventually(lambda: VIP not in standby.run("cat /etc/koi/koi.conf.peers"), "it is dropped", 60)
        self.a.run(f"koi status --wait 2m && koi move default {standby.name}")

    def test_haproxy_logs_from_its_chroot_as_under_its_own_unit(self):
        frontend = "printf 'frontend shop\\n bind :81\\n' >>/etc/haproxy/haproxy.cfg"
        for name in NODES:
            self.machines[name].run(f"apt-get install -y --no-install-recommends haproxy && {frontend}")
            self.machines[name].run("systemctl disable --now haproxy")
        self.a.run(
            "cp cluster.conf more.conf; echo 'group web { service haproxy { template haproxy } }' >>more.conf"
        )
        self.addCleanup(self.a.run, "koi apply cluster.conf --yes --settle 0")
        self.a.run("koi apply more.conf --yes --settle 0 && koi status --wait 2m")
        self.a.run("exec 3<>/dev/tcp/127.0.0.1/81; printf 'GET /cart HTTP/1.0\\r\\n\\r\\n' >&3; cat <&3")
        eventually(
            lambda: "GET /cart" in self.a.attempt("koi logs haproxy --node a").stdout, "it is logged", 20
        )
