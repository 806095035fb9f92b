"""PostgreSQL at a main site, with a distant copy in another subnet."""

from shutil import which

from definition_case import DefinitionCase
from disaster_scenarios import DisasterScenarios, TwoSites, row_ids

from harness.pgclient import Writer, server_programs
from harness.postgresql_site import PostgresqlSite, missing_for_postgresql
from manual import blocks

ALONE = True


class Site(TwoSites, PostgresqlSite):
    def server(self, name):
        return f"host={self.address(name)} user=app password=app-secret dbname=app connect_timeout=2"

    def writer_for(self, names, **options):
        return Writer([self.server(name) for name in names], self.network.machine("client"), **options)

    def create_application(self, master):
        self.psql(master, "CREATE ROLE app LOGIN PASSWORD 'app-secret'", "CREATE DATABASE app OWNER app")
        with self.writer_for([master], timeout=60).connect(self.server(master)) as connection:
            connection.query(Writer.TABLE)

    def write_much(self, master):
        self.psql(master, "CREATE TABLE filler AS SELECT generate_series(1, 200000)", "DROP TABLE filler")

    def kept_copies(self, name):
        return [note.parent for note in self.data(name).parent.glob("main.old-*/koi_lost_writes")]

    def kept_rows(self, name, copy):
        """As in docs/templates/postgresql.md."""
        programs = server_programs()
        script = f"""
            cd /var/lib/postgresql/{self.version}/{copy.name}
            touch postgresql.conf pg_ident.conf; echo 'local all all peer' >pg_hba.conf
            {programs}/pg_ctl start -D . -l log -o '-p 5440'
            {programs}/psql -XAtq -p 5440 -c 'SELECT id FROM written' app
            {programs}/pg_ctl stop -D .
        """
        return row_ids(self.execute(name, "runuser", "-u", "postgres", "--", "sh", "-ec", script))


class PostgresqlDisasterTest(DisasterScenarios, DefinitionCase):
    new_site = Site

    @staticmethod
    def missing():
        return missing_for_postgresql() or (None if which("pgbouncer") else "missing: pgbouncer")

    def definition(self):
        networks = {'"10.9.0.0/24': '"10.9.9.0/24, 10.9.0.0/24'}
        networks |= {"10.9.0.": "10.9.1.", "198.51.100.": "10.9.2."}
        return blocks("how-to/disaster-recovery.md", "1. Set it up", **networks)[0]

    def lost_writes(self, _rows):
        return r"has what the master lacks: [1-9]\d* bytes of WAL, from \S+ to \S+"

    def assert_quick_demotion(self, name):
        """A shutdown that waits for a WAL sender is ended by force."""
        (log,) = (self.site[name].folder / "postgresql/log").glob("*.log")
        text = log.read_text(errors="replace")
        self.assertNotIn("immediate shutdown", text[text.rindex("fast shutdown request") :])
