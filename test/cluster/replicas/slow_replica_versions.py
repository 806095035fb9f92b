"""PostgreSQL 17 and 18 from conda-forge: upgrades, TLS, new databases, and logical slots."""

import shutil
import unittest

from manual import blocks, run_block
from replica_case import ReplicaCase

from harness import conda
from harness.network import run

DATA = "/var/lib/postgresql/17/main"
UPGRADES = "postgresql/upgrades.md"


class VersionsTest(ReplicaCase):
    @classmethod
    def setUpClass(cls):
        if conda.MISSING:
            raise unittest.SkipTest(conda.MISSING)
        super().setUpClass()
        cls.programs = conda.install_postgresql(cls.site.folder / "17", "17.9")
        cls.version = f"postgres {cls.programs}/postgres\n  data {DATA}"
        folder = cls.site.folder
        request = (
            "openssl",
            "req",
            "-x509",
            "-newkey",
            "ec",
            "-pkeyopt",
            "ec_paramgen_curve:P-256",
            "-nodes",
        )
        run(*request, "-subj", "/CN=ca", "-keyout", folder / "ca.key", "-out", folder / "ca.crt")
        for name, hosts in (("server", "DNS:a,DNS:b,DNS:c"), ("stranger", "DNS:x")):
            signer = (
                "-CA",
                folder / "ca.crt",
                "-CAkey",
                folder / "ca.key",
                "-addext",
                f"subjectAltName={hosts}",
            )
            files = ("-keyout", folder / f"{name}.key", "-out", folder / f"{name}.crt")
            run(*request, "-subj", "/CN=db", *signer, *files)

    def definition(self, *keys):
        (tls,) = blocks("postgresql/settings.md", "TLS")
        return super().definition(
            self.version,
            "socket_dir /run/postgresql",
            "locale C",
            "checksums false",
            "wal_dir /var/lib/postgresql/wal",
            "clone_rate 200MB",
            "tablespaces extra=/var/lib/postgresql/elsewhere",
            "logical_slots true",
            *tls.splitlines()[2:-1],
            *keys,
        )

    def test_1_new_database_and_clones_have_their_options_and_verified_tls(self):
        self.assertEqual("off", self.everywhere("SHOW data_checksums"))
        self.assertEqual("C", self.everywhere("SELECT datcollate FROM pg_database WHERE datname = 'app'"))
        for name in self.names:
            self.assertIn("/wal/koi-wal-", self.site.execute(name, "readlink", f"{DATA}/pg_wal"))
        encrypted = "SELECT bool_and(ssl) FROM pg_stat_ssl JOIN pg_stat_replication USING (pid)"
        self.assertEqual("t", self.site.psql(self.primary, encrypted))
        self.assertIn("sslmode=verify-full", self.site.psql(self.standbys[0], "SHOW primary_conninfo"))
        stranger = self.definition().replace("server.", "stranger.")
        self.assertIn("would not accept it for the name", self.apply(stranger, code=1)["message"])

    @unittest.skipUnless(shutil.which("pgbackrest"), "missing: pgbackrest")
    def test_1_pgbackrest_that_is_too_old_for_this_version_is_refused(self):
        if int(run("pgbackrest", "version").split(".")[1]) >= 52:
            self.skipTest("this pgBackRest supports PostgreSQL 17")
        keys = ("stanza main", 'secret pgbackrest.conf { text "[global]\\nrepo1-path=/tmp\\n" }')
        refusal = self.apply(self.definition(*keys), code=1)
        self.assertIn("PostgreSQL 17 needs pgBackRest 2.53.1 or newer", refusal["message"])

    def test_2_clone_puts_a_tablespace_into_its_own_folder(self):
        for name in self.names:
            self.site.execute(name, "install", "-d", "-o", "postgres", "/var/lib/postgresql/extra")
        self.site.psql(self.primary, "CREATE TABLESPACE extra LOCATION '/var/lib/postgresql/extra'")
        node, location = self.standbys[0], "SELECT max(pg_tablespace_location(oid)) FROM pg_tablespace"
        self.operate("reinit", node, "--yes")
        self.assertEqual("/var/lib/postgresql/elsewhere", self.site.psql(node, location))
        self.site.psql(self.primary, "DROP TABLESPACE extra")
        self.eventually(lambda: self.replicas()[node].get("setAside"), "the former data is listed")
        self.operate("prune", "--yes")
        self.assertEqual(1, len(self.site.execute(node, "ls", "/var/lib/postgresql/wal").split()))

    def test_3_logical_slot_survives_a_failover_and_the_way_back(self):
        (statement,) = blocks("postgresql/clients.md", "Logical slots", pgoutput="test_decoding")
        self.site.psql(self.primary, "\\connect app", statement)
        self.site.psql(self.primary, "SELECT pg_create_logical_replication_slot('plain', 'test_decoding')")
        self.await_problem("A failover would lose these logical slots: plain")
        self.site.psql(self.primary, "SELECT pg_drop_replication_slot('plain')")
        seen = set()

        def consume(master):
            query = "SELECT data FROM pg_logical_slot_get_changes('audit', NULL, NULL)"
            changes = self.site.psql(master, "SELECT pg_log_standby_snapshot()", "\\connect app", query)
            seen.update(int(line.rpartition(":")[2]) for line in changes.splitlines() if "INSERT" in line)

        def is_everywhere(master):
            consume(master)
            ready = (
                "SELECT count(*) FROM pg_replication_slots WHERE slot_name = 'audit' AND NOT temporary AND "
            )
            return all(self.site.psql(name, ready + "synced") == "1" for name in self.names if name != master)

        self.eventually(lambda: is_everywhere(self.primary), "the standbys have the slot", 120)
        self.site.power_off(self.primary)
        self.site.await_writes()
        self.site.power_on()
        master = self.await_replicating()
        self.assertNotIn("promote has been running for more than", self.site[master].said())
        self.eventually(lambda: is_everywhere(master), "the former master has it too", 120)
        self.obeyed(self.site["a"], "promote", self.primary)
        self.await_replicating()
        rows = {row[0] for row in self.site.writer.acknowledged[:]}
        consume(self.primary)
        self.assertEqual(set(), {row for row in rows if row > min(seen)} - seen)
        self.site.psql(self.primary, "SELECT pg_drop_replication_slot('audit')")

    def test_4_minor_upgrade(self):
        promotions = self.promotions()
        newer = conda.install_postgresql(self.site.folder / "17.10", "17.10")
        for program in newer.iterdir():  # as dpkg does: none is missing at any moment
            shutil.copy(program, self.programs / "new")
            (self.programs / "new").replace(self.programs / program.name)
        self.await_problem("restart pending: its program was replaced")
        run_block(self, self.site["a"], *blocks(UPGRADES, "A minor version"))
        self.assertEqual("170010", self.everywhere("SHOW server_version_num"))
        self.assertEqual(promotions + 1, self.promotions())

    def test_5_major_upgrade_carries_the_options_over(self):
        self.operate("upgrade", "--to", "18", "--program", str(conda.cached_postgresql(18)), "--yes")
        self.await_replicating()
        self.assertEqual("18", self.everywhere("SHOW server_version_num")[:2])
        self.assertEqual("off", self.everywhere("SHOW data_checksums"))
        self.assertEqual("C", self.everywhere("SELECT DISTINCT datcollate FROM pg_database"))
        self.assertEqual("on", self.everywhere("SHOW ssl"))
        for name in self.names:
            wal = self.site.execute(name, "readlink", f"{DATA.replace('17', '18')}/pg_wal")
            self.assertIn("/wal/koi-wal-", wal)


if shutil.which("openssl") is None:
    VersionsTest = unittest.skip("missing: openssl")(VersionsTest)
