"""A declared database and its owner in PostgreSQL."""

import shutil
import unittest

from owner_scenarios import FIRST, SECOND, OwnerScenarios
from postgresql_scripts import PROGRAMS, ScriptsCase


@unittest.skipIf(shutil.which("pgbackrest") is None, "missing: pgbackrest")
class OwnerTest(OwnerScenarios, ScriptsCase):
    USER, FOREIGN_BACKUPS = "postgres", "POSTGRESQL_STANZA_FOREIGN"
    CREATE_USER = f"CREATE ROLE shop LOGIN PASSWORD '{SECOND}'"
    SET_PASSWORD = "SET password_encryption = md5; ALTER ROLE shop PASSWORD 'other'"
    RESTRICTIONS = (
        ("ALTER ROLE shop NOLOGIN", "ALTER ROLE shop LOGIN", "NOLOGIN"),
        ("ALTER ROLE shop VALID UNTIL '2001-01-01'", "ALTER ROLE shop VALID UNTIL 'infinity'", "expired"),
        (
            "REVOKE CONNECT ON DATABASE shop FROM PUBLIC, shop",
            "GRANT CONNECT ON DATABASE shop TO shop",
            "CONNECT",
        ),
    )
    SEEN_ONLY_BY_A_LOGIN = ("ALTER ROLE shop SET session_preload_libraries = absent", "absent")

    def promote_alone(self):
        self.a.run("./start")
        self.a.promote(1)

    def fail_over(self):
        self.a.demote("move")
        self.b.position()
        self.b.promote(2)

    def has_user(self, name):
        return self.a.sql(f"SELECT count(*) FROM pg_roles WHERE rolname = '{name}'") == "1"

    def written(self):
        return self.a.sql("SELECT pg_snapshot_xmax(pg_current_snapshot())")

    def creates_table(self, node, database, user, password):
        login = {"PGHOST": node.address, "PGDATABASE": database, "PGUSER": user, "PGPASSWORD": password}
        with node.spawn(PROGRAMS / "psql", "-Xwc", "CREATE TABLE IF NOT EXISTS own ()", **login) as client:
            client.communicate()
        return client.returncode == 0

    def set_rules(self, rules):
        (self.a.data / "pg_hba.conf").write_text("local all all peer\n")
        (self.a.service / "pg_hba.conf").write_text(rules)
        self.a.run("./reload")

    def exclude_own_addresses(self):
        self.set_rules("host shop shop 10.9.0.0/24 scram-sha-256\n")

    def use_repository(self, folder):
        (self.a.service / "pgbackrest.conf").write_text(
            f"[global]\nrepo1-path={folder}\nlock-path={folder}/lock\nrepo1-bundle=y\n"
            "repo1-retention-full=9\ncompress-type=lz4\nlog-level-file=off\n"
        )
        return {"STANZA": "main"}

    def test_only_a_rule_that_rejects_the_applications_too_is_a_problem(self):
        self.form()
        self.write_password(FIRST)
        self.declare(DATABASE_NAME="shop")
        self.set_rules("host shop shop 10.9.0.0/24 scram-sha-256\nhost all all all reject\n")
        self.check_anew("KOI_USABLE")
        self.set_rules("host all shop all reject\nhost all all all scram-sha-256\n")
        self.assertIn("rejects connection", self.check_anew("KOI_PROBLEM [DATABASE_LOGIN_FAILS]"))

    def test_the_plan_asks_a_server_that_koi_has_not_started(self):
        a = self.a
        a.run(PROGRAMS / "initdb", "--no-sync", "--auth=trust")
        a.start_by_hand()
        a.sql(self.CREATE_USER)
        a.sql("CREATE DATABASE shop OWNER shop")
        self.write_password(FIRST, "owner")
        self.assertIn("the password is wrong", a.run("./validate", code=1, DATABASE_NAME="shop"))
        self.write_password(SECOND, "owner")
        self.assertNotIn("shop", a.run("./validate", DATABASE_NAME="shop"))
