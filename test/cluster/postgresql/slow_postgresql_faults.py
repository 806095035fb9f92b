"""The PostgreSQL template's scripts when something is wrong: lost writes, certificates, the stanza."""

import os
import re
import shutil
import signal
import socket
import time
import unittest

from dated_certificates import issue
from postgresql_scripts import PATIENCE, PROGRAMS, ScriptsCase

from harness.machines import demo


def fresh_status(replica, master):
    (replica.timers / "configuration.since").unlink(missing_ok=True)
    code = 90 if replica is master else 91
    return replica.run("./status", code=code, KOI_MASTER=master.name, KOI_FEATURE_LEVEL=4)


class ServerTest(ScriptsCase):
    def test_master_and_standby_that_are_ahead_of_an_accepted_loss_keep_their_rows(self):
        a, b, c = self.a, self.b, self.c
        self.form(b, c)
        b.position()
        a.sql("INSERT INTO t VALUES (99)")
        a.demote("lease-lost", 800)
        b.promote(2)
        for replica in (a, c):
            replica.follow(b, KOI_KEEP_DATA=1, KEEP_ASIDE=1)
            self.assertEqual(("1", 1), (replica.rows(), len(replica.set_aside())))
        (kept,) = a.set_aside()
        a.run("./reinit")
        a.follow(b, KOI_KEEP_DATA=0, KEEP_ASIDE=1)
        self.assertIn(f"KOI_SOLE_COPY {kept}\n", a.status(b))
        a.run("./stop")
        a.data = kept
        a.run("sh", "-c", """cd "$PGDATA"; : >postgresql.conf; echo 'local all all peer' >pg_hba.conf""")
        a.start_by_hand()
        self.await_rows(a, "1 99")

    def test_clone_that_cannot_fit_beside_the_kept_data_is_not_begun(self):
        a, b = self.a, self.b
        self.form(b)
        b.position()
        self.write_unreplicated(a, 99)
        a.demote("lease-lost", 800)
        b.promote(2)
        (a.root / "stat").write_text("#!/bin/sh\necho 1280 4096\n")  # free blocks, and their size
        (a.root / "stat").chmod(0o755)
        said = a.follow(b, code=1, KOI_KEEP_DATA=1, PATH=f"{a.root}:{os.environ['PATH']}")
        self.assertRegex(said, r"needs \d\d MB beside .* 5 MB are free")
        self.assertEqual(("1 99", False), (a.rows(), (a.state / "new").exists()))
        a.follow(b, KOI_KEEP_DATA=1)
        self.assertEqual("1", a.rows())

    def test_rehearsal_takes_no_changes_from_the_publishers_of_production(self):
        self.a.variables.update(STANZA="main", REHEARSAL="true")
        self.form()
        launchers = "SELECT count(*) FROM pg_stat_activity WHERE backend_type LIKE 'logical replication%'"
        self.assertEqual("0", self.a.sql(launchers))

    def test_warning_at_each_login_keeps_no_standby_from_following(self):
        a, b = self.a, self.b
        self.form(b)
        a.sql("UPDATE pg_database SET datcollversion = '1.1' WHERE datname = 'postgres'")
        self.assertIn("WARNING", a.sql("SELECT 1"))
        b.follow(a)
        self.assertEqual([], b.set_aside())
        self.assertRegex(fresh_status(a, a), "KOI_NOTICE .*collation version .* postgres\n")

    def test_rule_on_the_master_alone_shows_in_the_comparison(self):
        a, b = self.a, self.b
        self.form(b)

        def compared():
            return {re.search("KOI_COMPARE .*", fresh_status(each, a))[0] for each in (a, b)}

        self.assertEqual(1, len(compared()))
        with open(a.data / "pg_hba.conf", "a") as rules:
            rules.write("host all app 10.9.0.0/24 scram-sha-256\n")
        self.assertEqual(2, len(compared()))

    def test_the_systems_authorities_do_not_replace_tls_ca(self):
        a, system = self.a, self.a.root / "scratch"
        certificate, key = issue(system, a.name, 99)
        shutil.chown(key, "postgres")
        a.run("openssl", "rehash", system)
        a.variables.update(TLS_CERT=certificate, TLS_KEY=key, TLS_CA=issue(a.service, "other", 99)[0])
        self.assertIn("would not accept it", a.run("./validate", code=1, SSL_CERT_DIR=system))

    def test_expired_certificate_is_a_problem_and_refuses_only_its_own_change(self):
        a = self.a
        certificate, key = issue(a.service, a.name, -1)
        shutil.chown(key, "postgres")
        a.variables.update(TLS_CERT=certificate, TLS_KEY=key, TLS_CA=certificate)
        self.form()
        self.assertRegex(fresh_status(a, a), "KOI_PROBLEM .*crt expired on")
        self.assertIn("has expired", a.run("./validate", code=1, KOI_CHANGED=certificate.name))
        self.assertIn("has expired", a.run("./validate", KOI_CHANGED=""))
        a.run("./validate", KOI_CATCH_UP=1)
        issue(a.service, a.name, 99)
        self.assertIn("expired", fresh_status(a, a), "the server still has the old one")
        a.run("./reload")
        self.assertNotIn("certificate", fresh_status(a, a))


@unittest.skipIf(shutil.which("pgbackrest") is None, "missing: pgbackrest")
class StanzaTest(ScriptsCase):
    def setUp(self):
        super().setUp()
        self.repository = self.a.root / "scratch"
        (self.a.service / "pgbackrest.conf").write_text(
            f"[global]\nrepo1-path={self.repository}\nlock-path={self.repository}/lock\nrepo1-bundle=y\n"
            "repo1-retention-full=9\ncompress-type=lz4\nlog-level-file=off\n"
        )
        for replica in (self.a, self.b, self.c):
            replica.variables.update(STANZA="main", KOI_FEATURE_LEVEL=4)

    def archive(self, primary):
        segment = primary.sql("SELECT pg_walfile_name(pg_switch_wal() - 1)")

        def is_archived():
            primary.status(primary)
            return (primary.data / f"pg_wal/archive_status/{segment}.done").exists()

        demo.await_that(is_archived, PATIENCE, f"{segment} is archived", 0.5)

    def restore(self, replica, **variables):
        for stage in ("check", "prepare", "install"):
            replica.run(
                "./restore",
                KOI_RESTORE=stage,
                KOI_RESTORE_TO="latest",
                KOI_RESTORE_ID=replica.port,
                **variables,
            )
        replica.promote(1)

    @unittest.skipIf(shutil.which("pg_conftool") is None, "missing: postgresql-common")
    def test_settings_of_a_hand_back_survive_what_pg_upgradecluster_does(self):
        a, old, new = self.a, self.repository / "old", self.repository / "new"
        self.form()
        self.archive(a)
        a.demote("move")
        a.run("mkdir", old, new)
        a.run("cp", a.data / "pg_hba.conf", a.data / "postgresql.conf", old)
        (old / "postgresql.conf").write_text("data_directory = '/none'\n Port 1 # own\ngeqo = off")
        variables = {"KOI_HAND_BACK": "apply", "KOI_MASTER": a.name, "KOI_SETTINGS": "work_mem=9MB\n"}
        a.run("./hand-back", CONFIG_DIR=old, **variables)
        text = (old / "postgresql.conf").read_text()
        a.run("./hand-back", CONFIG_DIR=old, **variables)
        self.assertEqual(text, (old / "postgresql.conf").read_text())

        # It copies no included file, and edits the first line that has a setting.
        a.run("cp", old / "pg_hba.conf", old / "postgresql.conf", new)
        a.data = a.data.rename(new / "data")
        for name, value in (("data_directory", a.data), ("port", "2")):
            a.run("pg_conftool", new / "postgresql.conf", "set", name, value)

        def show(name):
            return a.run(PROGRAMS / "postgres", "-D", new, "-C", name).strip()

        expected = {"data_directory": str(a.data), "port": "2", "work_mem": "9216", "geqo": "off"}
        self.assertEqual(expected, {name: show(name) for name in expected})
        command = show("archive_command").replace("%p", "pg_wal/00000002.history")
        a.run("env", "-C", a.data, "sh", "-c", command)

    def test_timeline_that_no_standby_has_stays_out_of_the_archive(self):
        a, b, c = self.a, self.b, self.c
        self.form(b, c)
        self.archive(a)
        a.demote("lease-lost", 800)
        c.position()
        b.promote(2, c)
        self.write_unreplicated(b, 99)
        b.sql("SELECT pg_switch_wal()")
        b.sql("CHECKPOINT")
        report = b.status(b)
        b.demote("lease-lost", 800)
        self.assertEqual([], list(self.repository.glob("archive/main/*/00000003*")))
        self.assertIn("archives no WAL until a standby", report)
        c.promote(3)
        self.archive(c)

    def test_second_cluster_in_the_stanza_is_named_and_a_restore_must_choose(self):
        a, b, c = self.a, self.b, self.c
        self.form(b)
        self.archive(a)
        a.run("./backup")
        self.restore(c)
        self.archive(c)
        c.run("./stop")
        time.sleep(1)  # the repository's times are whole seconds
        a.sql("INSERT INTO t VALUES (2)")
        self.archive(a)

        shutil.rmtree(c.data)
        refusal = c.run("./restore", code=1, KOI_RESTORE="check", KOI_RESTORE_TO="latest")
        self.assertRegex(refusal, "Timeline 4 comes from a restore .* --timeline 4 or --timeline 2")
        c.variables["REHEARSAL"] = "true"
        self.restore(c, KOI_RESTORE_TIMELINE=2)
        self.assertEqual("1 2", c.rows())

        (a.timers / "repository.since").unlink()
        a.await_problem(a, "has written timeline 4 .* on timeline 2")
        a.demote("move")
        a.promote(2, b)
        said = b.follow(a)
        self.assertEqual((5, []), (a.position("monitor")[0], b.set_aside()), said)
        a.sql("INSERT INTO t VALUES (3)")
        self.archive(a)
        a.await_no_problem(a)
        b.run("./stop")
        b.follow(a)
        c.run("./stop")
        shutil.rmtree(c.data)
        self.restore(c)
        self.assertEqual("1 2 3", c.rows())

    def test_timeline_of_a_server_outside_koi_is_not_followed_unasked(self):
        a, b, c = self.a, self.b, self.c
        self.form(b)
        self.archive(a)
        a.run("./backup")
        backrest = f"pgbackrest --config={a.service}/pgbackrest.conf --stanza=main"
        c.data = self.repository / "by-hand"
        c.run(*backrest.split(), f"--pg1-path={c.data}", "restore")
        c.start_by_hand(
            f"-c archive_mode=on -c archive_command='{backrest} --pg1-path={c.data} archive-push %p'"
        )
        c.await_answer("SELECT pg_is_in_recovery()", "f")
        a.sql("INSERT INTO t VALUES (2)")
        self.archive(a)
        segment = c.sql("INSERT INTO t VALUES (99); SELECT pg_walfile_name(pg_switch_wal() - 1)")
        c.await_answer("SELECT last_archived_wal FROM pg_stat_archiver", segment)
        c.stop_by_hand()
        shutil.rmtree(c.data)
        self.assertIn("timeline 2", b.run("./copy", KOI_COPY="check", KOI_RESTORE_TO="latest"))
        refusal = c.run("./copy", code=1, KOI_COPY="check", KOI_RESTORE_TO="latest")
        self.assertIn("--timeline 3 or --timeline 2", refusal)

    def test_backups_that_a_second_cluster_has_expired_are_missed(self):
        a, c = self.a, self.c
        a.variables["KOI_FEATURE_LEVEL"] = 5
        self.form()
        self.archive(a)
        a.run("./backup")
        self.restore(c)
        self.archive(c)
        c.run("./backup", KOI_BACKUP_FULL=1, PGBACKREST_REPO1_RETENTION_FULL=1)
        c.run("./stop")
        a.await_checked(a, "POSTGRESQL_BACKUPS_UNRELATED")
        a.demote("move")
        a.promote(2)
        self.archive(a)
        a.run("./backup", KOI_BACKUP_FULL=1)
        a.await_no_problem(a)

    def test_gap_in_the_archive_is_filled_or_reported(self):
        a = self.a
        a.variables["KOI_FEATURE_LEVEL"] = 5
        with open(a.service / "pgbackrest.conf", "a") as conf:
            conf.write(f"archive-async=y\nspool-path={self.repository}/spool\narchive-push-queue-max=1GB\n")
        self.form()
        a.alter_system("archive_timeout = 0")  # the next segment would clear pgBackRest's spool
        self.archive(a)
        a.run("./backup")
        segment = a.sql("INSERT INTO t VALUES (2); SELECT pg_walfile_name(pg_current_wal_insert_lsn())")
        self.archive(a)
        archived = next(self.repository.glob(f"archive/main/*/*/{segment}-*"))
        archived.unlink()
        a.await_checked(a, f"KOI_REPAIRED restored the WAL .* {segment}")

        archived.parent.chmod(0o550)
        archived.unlink()
        gap = f"KOI_PROBLEM .POSTGRESQL_ARCHIVE_GAP.* {segment}"
        a.await_checked(a, gap)
        for _ in range(3):
            (a.state / "archive.found").unlink()
            while not (a.state / "archive.found").exists():
                (a.timers / "archive.since").unlink(missing_ok=True)
                self.assertRegex(a.status(a), gap, "it lasts while the segment cannot be sent")
        archived.parent.chmod(0o750)
        a.await_checked(a, f"KOI_REPAIRED restored the WAL .* {segment}")

        history = next(self.repository.glob("archive/main/*/00000002.history"))
        history.unlink()
        a.await_checked(a, f"KOI_REPAIRED restored the WAL .* {history.name}")
        self.assertTrue(history.exists())
        (a.data / "pg_wal" / segment).unlink()
        archived.rename(f"{archived}.pgbackrest.tmp")  # as a failed push leaves it
        a.await_checked(a, gap)
        a.run("./backup")
        a.await_no_problem(a)

    def test_cancelled_restore_leaves_nothing_and_an_unreadable_file_is_named(self):
        a = self.a
        self.form()
        self.archive(a)
        a.run("./backup")
        copy = a.state / "restored"
        with a.spawn("./restore", KOI_RESTORE="prepare", KOI_RESTORE_TO="latest", KOI_RESTORE_ID=1) as script:
            demo.await_that((copy / "base").exists, PATIENCE, "the restore begins", 0.01)
            os.killpg(script.pid, signal.SIGSTOP)
            try:
                a.status(a)
                demo.await_that((a.state / "leftover.found").exists, PATIENCE, "it is checked", 0.1)
                self.assertTrue(copy.exists())
            finally:
                os.killpg(script.pid, signal.SIGKILL)
        a.await_checked(a, "KOI_REPAIRED .* unfinished restore")
        self.assertFalse(copy.exists())

        for file in self.repository.glob("backup/main/backup.info*"):
            file.chmod(0)
        a.await_checked(a, "POSTGRESQL_REPOSITORY_FAILING.*backup.info.*Permission denied")

    def test_failed_repository_refuses_only_a_change_of_it(self):
        self.repository.chmod(0o000)
        for variables in ({}, {"KOI_CHANGED": "A\npgbackrest.conf"}, {"KOI_CHANGED": "STANZA"}):
            self.assertIn("cannot be read", self.a.run("./validate", code=1, **variables))
        for variables in ({"KOI_CHANGED": ""}, {"KOI_CHANGED": "pg_hba.conf"}, {"KOI_CATCH_UP": 1}):
            self.a.run("./validate", **variables)

    def test_second_repository_gets_wal_and_never_stands_in_for_the_first(self):
        a, second = self.a, self.repository / "second"
        self.form()
        self.archive(a)
        a.run("mkdir", second)
        with open(a.service / "pgbackrest.conf", "a") as conf:
            conf.write(f"repo2-path={second}\nrepo2-bundle=y\nrepo2-retention-full=9\n")
        self.assertIn("repo2 gets WAL", a.run("./validate"))
        a.run("./reload")
        self.archive(a)
        a.run("./backup")
        options = (f"--pg1-path={a.data}", f"--pg1-socket-path={a.folder}", f"--pg1-port={a.port}")
        options += (f"--config={a.service}/pgbackrest.conf", "--stanza=main", "--start-fast")
        a.run("pgbackrest", *options, "--repo=2", "backup")
        (own,) = self.repository.glob("backup/main/2*")
        for mode in (0o755, 0o000):
            second.chmod(mode)
            self.assertIn(own.name, a.run("./restore", KOI_RESTORE="check", KOI_RESTORE_TO="latest"))

    def test_certificates_of_a_repository_host_may_be_files_of_the_service(self):
        a, port = self.a, demo.free_ports(socket.SOCK_STREAM, 1)[0]
        a.folder, a.data = self.repository, self.repository / "data"  # it passes no space on to a host
        certificate, key = issue(a.service, "localhost", 99)
        shutil.chown(key, "postgres")
        key.chmod(0o600)
        conf, host_conf = a.service / "pgbackrest.conf", a.root / "host.conf"
        shared = conf.read_text()

        def tls(prefix: str, folder: str) -> str:
            files = {"ca": certificate, "cert": certificate, "key": key}
            lines = (f"{prefix}-{kind}-file={folder}{file.name}\n" for kind, file in files.items())
            return f"{prefix}-port={port}\n" + "".join(lines)

        host = "tls-server-address=127.0.0.1\ntls-server-auth=localhost=*\n"
        host_conf.write_text(shared + host + tls("tls-server", f"{a.service}/"))
        server = a.spawn("pgbackrest", f"--config={host_conf}", "server")
        self.addCleanup(lambda: (server.kill(), server.wait(), server.stdout.close()))
        client = shared.replace("/lock", "/client") + "repo1-host=localhost\nrepo1-host-type=tls\n"
        client += f"repo1-host-config={host_conf}\n"
        conf.write_text(client + tls("repo1-host", ""))
        self.form()
        self.archive(a)
        conf.write_text(client + tls("repo1-host", "/not/installed/85-postgresql/"))
        a.run("./validate", KOI_CHANGED=certificate.name)
        certificate.write_text("damaged")
        self.assertIn("cannot be read", a.run("./validate", code=1, KOI_CHANGED=certificate.name))
