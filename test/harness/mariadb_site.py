"""Machines with Debian's MariaDB, and a client that writes through the virtual IP."""

import contextlib
import shutil

from harness.case import lacking
from harness.machines import Site, demo
from harness.mariadb_client import Connection, Writer, application, server_program
from harness.pgclient import DatabaseError
from harness.postgresql_site import PATIENCE, VIP, DatabaseSite

SERVER = f"{VIP}:3306"
ADDRESS = f"service vip {{\n  template vip\n  address {VIP}/24\n}}\n"


def missing_for_mariadb():
    """Why these machines cannot be made here; None if they can."""
    return "missing: mariadb-server and mariadb-backup" if server_program() is None else lacking()


def definition(*keys, server=None, **settings):
    """The server is small, and has no name server to ask."""
    settings = {"innodb_log_file_size": "8M", "skip_name_resolve": "ON", **settings}
    server = server or server_program()
    lines = ["template mariadb", f"server {server}", *keys, "settings {"]
    lines += [f"basedir {server.parents[1]}", *(f"{k} {v}" for k, v in settings.items()), "}"]
    return "service mariadb {\n" + "".join(f"  {line}\n" for line in lines) + "}\n" + ADDRESS


class MariadbSite(DatabaseSite):
    """Each data node has an empty /var/lib/mysql."""

    template = "mariadb"

    def __init__(self, names=("a", "b", "c"), witnesses=()):
        super().__init__(names, witnesses)
        for name in self.data_nodes:
            for part in ("lib", "run"):
                (self[name].folder / "mariadb" / part).mkdir(parents=True)
                shutil.chown(self[name].folder / "mariadb" / part, "mysql", "mysql")

    def data(self, name):
        return self[name].folder / "mariadb/lib"

    def sql(self, name, *statements):
        with Connection(str(self[name].folder / "mariadb/run/mysqld.sock"), PATIENCE) as session:
            return [session.query(statement) for statement in statements][-1]

    def create_application(self, master):
        self.sql(master, *application("ALL ON *.*"))

    def connect(self, timeout=60):
        return Connection(SERVER, timeout, self.network.machine("client"))

    def new_writer(self, **options):
        return Writer([SERVER], self.network.machine("client"), **options)

    def acknowledging(self, master):
        with contextlib.suppress(DatabaseError):  # the master has changed meanwhile
            return int(self.sql(master, "SHOW STATUS LIKE 'Rpl_semi_sync_master_clients'")[0][1])
        return None

    def await_equal_checksums(self):
        def equal():
            return len({self.sql(name, "CHECKSUM TABLE app.written")[0][1] for name in self.data_nodes}) == 1

        demo.await_that(equal, PATIENCE, "all replicas have the same checksum", 0.3)

    def complaints(self):
        text = [Site.complaints(self)]
        for name in self.data_nodes:
            for log in self.data(name).glob(".koi/server.log"):
                text += [f"--- MariaDB on {name}", *log.read_text(errors="replace").splitlines()[-25:]]
        return "\n".join(text)
