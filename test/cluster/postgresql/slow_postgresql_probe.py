"""The probe of the PostgreSQL template beside logical replication, with a real server and no daemon."""

from harness.pgclient import Connection
from postgresql_scripts import BusyCase


class ProbeTest(BusyCase):
    def probe(self, step: str, number: int = 1, code: int = 0, **more: str) -> str:
        variables = {"KOI_PROBE_ADDRESS": self.a.address, "KOI_PROBE_SERIES": "s", "KOI_TIMEOUT_MS": 60000}
        return str(
            self.a.run(
                "./probe",
                code=code,
                KOI_PROBE=step,
                KOI_PROBE_NUMBER=number,
                KOI_DRILL_FAULT="move",
                **variables,
                **more,
            )
        )

    def test_a_failure_ends_with_the_sqlstate_and_not_the_servers_text(self) -> None:
        self.form()
        self.probe("setup")
        self.a.sql("ALTER TABLE koi_probe.writes ADD CONSTRAINT secret CHECK (false) NOT VALID")
        *earlier, last = self.probe("use", code=1).splitlines()
        self.assertRegex(earlier[-1], "^KOI_QUOTE .*secret")
        self.assertRegex(last, "fails the probe with SQLSTATE 23514; koinode's log on db-1 has its answer$")

    def test_it_stays_out_of_a_publication_of_all_tables(self) -> None:
        self.form()
        self.a.sql("CREATE PUBLICATION feed FOR ALL TABLES")
        for step in ("allow", "setup"):
            self.assertIn("The publication feed is FOR ALL TABLES", self.probe(step, code=1))
        self.assertEqual("", self.a.sql("SELECT to_regnamespace('koi_probe')"))

        self.a.sql("DROP PUBLICATION feed; CREATE PUBLICATION own FOR TABLE t")
        self.probe("setup")
        self.assertIn("KOI_WRITTEN", self.probe("use"))

        self.a.sql("CREATE PUBLICATION later FOR ALL TABLES")
        self.assertNotIn("KOI_WRITTEN", self.probe("use", 2))
        self.assertEqual("1", self.a.sql("SELECT max(number) FROM koi_probe.writes"))
        self.assertIn("the publication later includes its tables", self.a.status(self.a))

    def test_it_allows_no_failover_that_would_lose_a_logical_slot(self) -> None:
        self.form_with("wal_level = logical")
        self.probe("allow")
        self.a.sql("SELECT pg_create_logical_replication_slot('feed', 'pgoutput')")
        self.assertIn("would lose these logical slots: feed", self.probe("allow", code=1))
        self.assertIn("logical slots: feed", self.probe("allow", code=1, KOI_DRILL_RETURN="1"))
        self.assertIn("would lose these logical slots: feed", self.a.status(self.a))

    def test_inspection_finds_a_single_address_that_only_the_standby_turns_away(self) -> None:
        self.form(self.b)
        self.a.sql("CREATE USER app")
        self.a.sql("CREATE DATABASE app OWNER app")
        both, single = "host all all 10.1.0.9/32 reject\n", "host app app 10.2.0.4/32 scram-sha-256\n"
        rest = "host all all 10.1.0.0/24 scram-sha-256\n" + (self.a.data / "pg_hba.conf").read_text()
        (self.a.data / "pg_hba.conf").write_text(both + single + rest)
        self.probe("setup")
        for rules, address in (
            (both + single, ""),
            (both + single + "host app app 10.1.0.4/32 reject\n", "10.1.0.4"),
            (both, "10.2.0.4"),
        ):
            with self.subTest(address=address):
                (self.b.data / "pg_hba.conf").write_text(rules + rest)
                code = int(bool(address))
                said = self.b.run("./probe", code=code, KOI_PROBE="inspect", KOI_PROBE_SERIES="s")
                self.assertIn(address, said)

    def test_a_connected_client_that_the_rules_reject_is_named_before_and_after_the_change(self) -> None:
        a = self.a
        self.form()
        a.sql("CREATE ROLE blocked; CREATE USER app SUPERUSER PASSWORD 'x'")
        self.enterContext(Connection(f"host={a.address} port={a.port} user=app password=x dbname=postgres"))
        rules = a.data / "pg_hba.conf"
        own = [line for line in rules.read_text().splitlines(True) if not line.startswith("host")]
        own += [line for line in rules.read_text().splitlines(True) if line.endswith("# koi\n")]
        harmless = "host all +blocked all reject\nhostgssenc all all all reject\n"
        rules.write_text(harmless + "".join(own))

        for networks, is_named in (("127.0.0.0/8", False), ("10.1.0.0/24", True)):
            said = a.run("./validate", KOI_CHANGED="CLIENT_NETWORKS", CLIENT_NETWORKS=networks)
            self.assertNotIn("not compared", said)
            self.assertEqual(is_named, "KOI_CAUTION would reject a client" in said, said)

        a.variables["KOI_FEATURE_LEVEL"] = "7"
        rules.write_text("host all app all reject\n" + "".join(own))
        a.await_checked(a, "POSTGRESQL_CLIENTS_LOCKED_OUT.*the user app to the database postgres")

    def test_status_says_when_no_database_accepts_a_login(self) -> None:
        self.form()
        self.a.variables["KOI_FEATURE_LEVEL"] = "7"
        self.a.sql("CREATE DATABASE shop CONNECTION LIMIT 0")
        self.a.await_checked(self.a, "POSTGRESQL_CLIENTS_LOCKED_OUT.*None of your databases")

    def test_status_says_when_the_only_database_is_read_only(self) -> None:
        self.form()
        self.a.variables["KOI_FEATURE_LEVEL"] = "7"
        self.a.sql("CREATE DATABASE shop")
        self.a.sql("ALTER DATABASE shop SET default_transaction_read_only = on")
        self.a.await_checked(self.a, "POSTGRESQL_CLIENTS_LOCKED_OUT.*None of your databases")

    def test_status_says_when_the_ldap_server_of_a_rule_does_not_answer(self) -> None:
        self.form()
        self.a.variables["KOI_FEATURE_LEVEL"] = "7"
        rules = self.a.data / "pg_hba.conf"
        rule = 'host all app all ldap ldapurl="ldap://127.0.0.1:1/dc=example?uid?sub" ldapbindpasswd=secret\n'
        rules.write_text(rules.read_text() + rule)
        self.a.await_checked(self.a, "POSTGRESQL_CLIENTS_LOCKED_OUT.*LDAP server 127.0.0.1, which does not")

    def test_status_names_unlogged_rows_unless_their_loss_is_accepted(self) -> None:
        self.form_with("")
        self.a.sql("CREATE UNLOGGED TABLE cache AS SELECT 1; CREATE UNLOGGED TABLE empty (n int)")
        self.a.await_checked(
            self.a, "KOI_NOTICE .POSTGRESQL_UNLOGGED_ROWS.*such as public.cache in postgres\n"
        )
        self.assertNotIn("UNLOGGED_ROWS", self.a.status(self.a, DISCARD_UNLOGGED="true"))

    def test_impact_names_what_each_occasion_would_lose(self) -> None:
        def impact(occasion: str, **variables: str) -> str:
            return self.a.run("./impact", KOI_IMPACT=occasion, KOI_IS_PROMOTED="1", **variables).strip()

        self.form_with("wal_level = logical")
        for occasion in ("move", "failover", "restart", "successor"):
            self.assertEqual("", impact(occasion))
        self.a.sql("CREATE UNLOGGED TABLE cache AS SELECT 1; CREATE UNLOGGED TABLE empty (n int)")
        self.a.sql("SELECT pg_create_logical_replication_slot('audit', 'pgoutput')")
        rows = "KOI_LOSES the rows of all unlogged tables, such as public.cache in postgres"
        self.assertEqual(rows, impact("restart"))
        self.assertEqual(rows + "\nKOI_LOSES the logical slots audit", impact("move"))
        self.a.sql("UPDATE pg_database SET datcollversion = '1.1' WHERE datname = 'postgres'")
        self.assertRegex(impact("successor"), "KOI_ENDANGERS indexes.* the database postgres")
        self.a.run("./stop")
        self.assertIn("KOI_UNKNOWN", impact("move"))

    def test_only_a_loss_forbids_the_move_back(self) -> None:
        self.form()
        self.a.sql("CREATE PUBLICATION feed FOR ALL TABLES; CREATE UNLOGGED TABLE cache AS SELECT 1")
        refusal = self.probe("allow", code=1, KOI_DRILL_RETURN="1")
        self.assertIn("Unlogged tables have rows, such as public.cache in postgres", refusal)
        self.a.sql("TRUNCATE cache")
        self.probe("allow", KOI_DRILL_RETURN="1")
        self.probe("allow", KOI_DRILL_RETURN="1", PGPORT="1")  # no server answers
