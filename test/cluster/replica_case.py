"""What the tests of everyday work on PostgreSQL share: a cluster from a definition, and a writer."""

import json

from definition_case import DefinitionCase
from postgresql_case import PostgresqlCase

from harness.case import LONG_LEASE
from harness.postgresql_site import VIP

ADDRESS = f"service vip {{\n  template vip\n  address {VIP}/24\n}}\n"


def database(*keys):
    return "service postgresql {\n  template postgresql\n" + "".join(f"  {key}\n" for key in keys) + "}\n"


class ReplicaCase(PostgresqlCase, DefinitionCase):
    """The tests of a class share the cluster. Each begins with `definition`, and must lose no row."""

    times = LONG_LEASE

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.site.folder.chmod(0o755)

    def definition(self, *keys):
        return database(*keys) + ADDRESS

    def setUp(self):
        if self.site.writer is None:
            self.site.install(self.times, services=False)
            self.settle()
            self.apply(self.definition())
            self.site.create_application(self.await_replicating())
            self.site.start_writer(pause=0.1, timeout=10)
        else:
            self.site.power_on()
            self.await_replicating()
            self.apply(self.definition(), "--yes")
        self.primary = self.await_replicating()
        self.standbys = [name for name in self.names if name != self.primary]

    def tearDown(self):
        self.assert_no_row_lost()

    def await_replicating(self):
        return self.site.await_replicating()

    def ask_all(self, query):
        return {name: self.site.psql(name, query) for name in self.names}

    def everywhere(self, query):
        """The answer, which all nodes give."""
        (answer,) = set(self.ask_all(query).values())
        return answer

    def starts(self):
        return self.ask_all("SELECT pg_postmaster_start_time()")

    def restarted(self, before):
        return {name for name, start in self.starts().items() if start != before[name]}

    def promotions(self):
        """Each one begins a timeline."""
        with self.site.connect() as connection:
            return int(connection.query("SELECT pg_walfile_name(pg_current_wal_lsn())")[0][0][:8], 16)

    def set_keys(self, *words, code=0):
        return self.change("service", "set", "postgresql", *words, "--cluster", code=code)

    def metrics(self):
        """Of the master, once the definition has an API."""
        self.apply(self.definition() + 'api { listen "127.0.0.1:4280" }\n', "--yes")
        curl = ("curl", "-s", "--retry", "60", "--retry-delay", "1", "--retry-connrefused")
        return self.site.execute(self.await_replicating(), *curl, "http://127.0.0.1:4280/metrics")

    def operate(self, *words, code=0):
        """The JSON of `koi replica …`."""
        done = self.site.running()[0].run("koi", "replica", *words, "-o", "json", seconds=300)
        self.assertEqual(code, done.returncode, done.stdout)
        return json.loads(done.stdout.splitlines()[-1])

    def view(self):
        return self.eventually(lambda: self.site.running()[0].status(), "status answers")

    def group(self, name="default"):
        return next(group for group in self.view()["groups"] if group["name"] == name)

    def replicas(self):
        return {replica["node"]: replica for replica in self.group()["replication"]["replicas"]}

    def problems(self):
        return "\n".join(problem["text"] for problem in self.view()["problems"])

    def await_problem(self, text, seconds=90):
        self.eventually(lambda: text in self.problems(), f"status says: {text}", seconds)

    def await_no_problem(self, text, seconds=90):
        self.eventually(lambda: text not in self.problems(), f"status no longer says: {text}", seconds)
