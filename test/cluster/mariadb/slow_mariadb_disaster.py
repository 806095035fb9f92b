"""MariaDB at a main site, with a distant copy in another subnet."""

import re

from definition_case import DefinitionCase
from disaster_scenarios import DisasterScenarios, TwoSites, row_ids

from harness.mariadb_site import ADDRESS, MariadbSite, definition, missing_for_mariadb
from harness.mariadb_client import Writer, application, server_program

ALONE = True


class Site(TwoSites, MariadbSite):
    def server(self, name):
        return f"{self.address(name)}:3306"

    def writer_for(self, names, **options):
        return Writer([self.server(name) for name in names], self.network.machine("client"), **options)

    def create_application(self, master):
        self.sql(master, *application())

    def write_much(self, master):
        self.sql(
            master,
            "CREATE TABLE app.filler (id int PRIMARY KEY, t text) SELECT seq id, repeat('x', 2000) t"
            " FROM app.seq_1_to_5000",
            "DROP TABLE app.filler",
        )

    def kept_copies(self, name):
        return [note.parent for note in self.data(name).glob(".koi/old-*/koi_lost_writes")]

    def kept_rows(self, name, copy):
        """As in docs/templates/mariadb.md."""
        server, socket = server_program(), "--socket=/run/mysqld/old.sock"
        client = f"{server.parents[1]}/bin/mariadb --no-defaults {socket} -N"
        script = f"""
            cd /var/lib/mysql/.koi/{copy.name}
            runuser -u mysql -- {server} --no-defaults --datadir=$PWD --log-bin=koi-bin --skip-networking \\
                {socket} --basedir={server.parents[1]} >/dev/null 2>&1 &
            until {client} -e 'SELECT id FROM app.written; SHUTDOWN'; do kill -0 $!; sleep 0.5; done
            wait
        """
        return row_ids(self.execute(name, "sh", "-ec", script))


class MariadbDisasterTest(DisasterScenarios, DefinitionCase):
    missing = staticmethod(missing_for_mariadb)
    new_site = Site

    def definition(self):
        return definition().replace(ADDRESS, "")

    def lost_writes(self, rows):
        """One more may have been under way when the master stopped."""
        return rf"has what the master lacks: ({rows}|{rows + 1}) transactions, up to the GTID"

    def assert_quick_demotion(self, name):
        """A shutdown that waits for a dump thread is ended by force, and so never completes."""
        text = (self.site.data(name) / ".koi/server.log").read_text(errors="replace")
        # A standby is stopped by a signal, whose sender is unknown.
        _, *shutdowns = re.split(r"initiated by: (?!unknown)", text)
        self.assertNotEqual([], shutdowns)
        self.assertIn("Shutdown complete", shutdowns[-1].split("Starting MariaDB")[0])
