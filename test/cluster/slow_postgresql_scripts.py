"""The scripts of the PostgreSQL template with real servers on loopback, called in the order that koi uses."""

import os
import pwd
import shutil
import signal
import socket
import subprocess
import tempfile
import unittest
from contextlib import ExitStack
from pathlib import Path

from machines import ROOT, demo
from pgclient import Connection, DatabaseError, server_programs

TEMPLATE = ROOT / "cli/src/main/resources/dev/koi/cli/templates/postgresql"
PASSWORD = "5ecre7" * 10
PROGRAMS = server_programs()
INSERT_POSITION = "SELECT pg_current_wal_insert_lsn() - '0/0'"


class Replica:
    def __init__(self, folder, name, number, port):
        self.name, self.address, self.port = name, f"127.0.0.{10 + number}", port
        self.root, self.folder = folder, folder / f"it's node {number}"
        self.data, self.state = self.folder / "data", self.folder / "data.koi"
        self.folder.mkdir()
        shutil.chown(self.folder, "postgres")

    def spawn(self, *command, **variables):
        environment = {
            "PATH": os.environ["PATH"],
            "KOI_DEMO": str(self.root),
            "KOI_DEMO_NODE": self.name,
            "KOI_NODE": self.name,
            "KOI_EPOCH": "1",
            "POSTGRES": str(PROGRAMS / "postgres"),
            "PGDATA": str(self.data),
            "PGPORT": str(self.port),
            "LISTEN": self.address,
            "SOCKET_DIR": str(self.folder),
            **{key: str(value) for key, value in variables.items()},
        }
        user = pwd.getpwnam("postgres")
        return subprocess.Popen(
            command,
            cwd=self.root / "service",
            env=environment,
            user=user.pw_uid,
            group=user.pw_gid,
            text=True,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
        )

    def run(self, *command, code=0, **variables):
        process = self.spawn(*command, **variables)
        output = process.communicate(timeout=180)[0]
        assert process.returncode == code, f"{command} on {self.name}: exit {process.returncode}\n{output}"
        return output

    def promote(self, epoch, *standbys):
        self.run("./promote", KOI_EPOCH=epoch, **sync_variables(standbys))

    def sync(self, *standbys):
        self.run("./sync", **sync_variables(standbys))

    def follow(self, master, code=0):
        return self.run("./follow", code=code, KOI_MASTER=master.name, KOI_MASTER_ADDRESS=master.address)

    def demote(self, reason, deadline=60000):
        self.run("./demote", KOI_REASON=reason, KOI_DEADLINE_MS=deadline)

    def position(self, kind="final"):
        return tuple(map(int, self.run("./position", KOI_POSITION=kind).splitlines()[-1].split()))

    def sql(self, statement):
        return self.run(PROGRAMS / "psql", "-XAtq", "-h", self.folder, "-c", statement).strip()

    def rows(self):
        return self.sql("SELECT string_agg(id::text, ' ' ORDER BY id) FROM t")

    def postmaster(self):
        return int((self.data / "postmaster.pid").read_text().split()[0])

    def child(self, title):
        pids = children_of(self.postmaster())
        return next(pid for pid in pids if title.encode() in Path(f"/proc/{pid}/cmdline").read_bytes())

    def set_aside(self):
        return list(self.folder.glob("data.old-*"))


def children_of(pid):
    return [int(word) for word in subprocess.check_output(["ps", "-o", "pid=", "--ppid", str(pid)]).split()]


def sync_variables(standbys):
    names = " ".join(each.name for each in standbys)
    return {"KOI_SYNC_STANDBYS": names, "KOI_SYNC_REPLICAS": min(1, len(standbys))}


@unittest.skipIf(os.geteuid() != 0 or PROGRAMS is None, "needs root and the package postgresql")
class ScriptsTest(unittest.TestCase):
    def setUp(self):
        folder = Path(tempfile.mkdtemp(prefix="koi-pg-", dir="/tmp"))
        self.addCleanup(shutil.rmtree, folder)
        folder.chmod(0o755)
        shutil.copytree(TEMPLATE, folder / "service")
        (folder / "service/secrets").mkdir()
        (folder / "service/secrets/replication").write_text(PASSWORD + "\n")
        port = demo.free_ports(socket.SOCK_STREAM, 1)[0]
        names = ("db-1", "Db.2", "c'\"),*")
        self.a, self.b, self.c = (Replica(folder, name, n, port) for n, name in enumerate(names, 1))
        for replica in (self.a, self.b, self.c):
            self.addCleanup(replica.run, "./stop", KOI_REASON="emergency")

    def form(self, *standbys):
        """Makes a the primary of these standbys, with row 1."""
        self.a.run("./start")
        self.assertEqual((0,), self.a.position())
        self.a.promote(1)
        for standby in standbys:
            standby.run("./start")
            standby.run("./status", code=91)
            standby.follow(self.a)
        self.a.sync(*standbys)
        self.a.sql("CREATE TABLE t (id int); INSERT INTO t VALUES (1)")

    def await_rows(self, replica, rows):
        demo.await_that(lambda: replica.rows() == rows, 60, f"{replica.name} has the rows {rows}", 0.1)

    def write_unreplicated(self, replica, row):
        replica.sql(f"SET synchronous_commit = local; INSERT INTO t VALUES ({row})")

    def test_planned_move_gives_equal_positions_and_needs_no_rewind(self):
        a, b, c = self.a, self.b, self.c
        self.form(b, c)
        a.run("./status", code=90)
        before = a.position("monitor")
        a.demote("move")
        a.run("./status", code=92)
        final = a.position()
        self.assertGreater(final, before)
        self.assertEqual([final, final], [b.position(), c.position()])
        a.run("./start")
        self.assertEqual(("t", final), (a.sql("SELECT pg_is_in_recovery()"), a.position()))
        b.promote(2, a, c)
        self.assertEqual("2", b.sql("SELECT count(*) FROM pg_replication_slots"))
        self.assertNotIn("rewind", a.follow(b) + c.follow(b))
        b.sql("INSERT INTO t VALUES (2)")
        self.await_rows(a, "1 2")
        self.assertGreater(a.position("monitor"), final)
        self.assertEqual("0", a.sql("SELECT count(*) FROM pg_replication_slots"))
        self.assertEqual([], a.set_aside() + c.set_aside())

    def test_commits_wait_for_exactly_the_named_standbys(self):
        a, b, c = self.a, self.b, self.c
        self.form(b)
        a.sync(c)
        a.sql("ALTER SYSTEM SET synchronous_standby_names = ''")
        a.sql("SELECT pg_reload_conf()")
        self.assertIn("koi manages them", a.run("./status", code=90))
        insert = a.spawn(PROGRAMS / "psql", "-h", a.folder, "-c", "INSERT INTO t VALUES (2)")
        waiting = "SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'SyncRep'"
        demo.await_that(lambda: a.sql(waiting) == "1", 60, "the commit waits", 0.1)
        self.await_rows(b, "1 2")
        self.assertIsNone(insert.poll())
        a.sync(b, c)
        a.sql("INSERT INTO t VALUES (3)")
        self.assertEqual("INSERT 0 1\n", insert.communicate(timeout=60)[0])

    def test_final_position_covers_wal_that_was_not_replayed(self):
        a, b = self.a, self.b
        self.form(b)
        b.sql("SELECT pg_wal_replay_pause()")
        written = (2, int(a.sql("INSERT INTO t SELECT generate_series(1, 300000); " + INSERT_POSITION)))
        a.demote("lease-lost", 800)
        self.assertLess(int(b.sql("SELECT pg_last_wal_replay_lsn() - '0/0'")), written[1])
        final = b.position()
        self.assertLessEqual(written, final)
        self.assertLessEqual(final, a.position())
        b.run("./stop", KOI_REASON="emergency")
        self.assertEqual(final, b.position())
        b.run("./start")
        self.assertEqual((final, final), (b.position("monitor"), b.position()))

    def test_position_at_the_end_of_a_segment(self):
        a, b = self.a, self.b
        self.form(b)
        a.sql("SELECT pg_switch_wal()")
        a.demote("lease-lost", 800)
        final = a.position()
        a.run("./start")
        self.assertEqual(final, a.position())
        self.assertLessEqual(b.position(), final)

    def test_standby_takes_nothing_after_its_final_position(self):
        a, b = self.a, self.b
        self.form(b)
        final = b.position()
        self.write_unreplicated(a, 2)
        self.assertEqual("0", b.sql("SELECT count(*) FROM pg_stat_wal_receiver"))
        self.assertEqual(final, b.position())
        self.assertIn("accepts writes", a.run("./position", code=1, KOI_POSITION="final"))

    def test_restarted_standby_follows_a_primary_that_writes_nothing(self):
        a, b = self.a, self.b
        self.form(b)
        for title in ("background writer", "checkpointer", "autovacuum launcher"):
            os.kill(a.child(title), signal.SIGSTOP)
        b.run("./stop")
        b.run("./start")
        b.follow(a)
        b.run("./status", code=91, KOI_MASTER=a.name)

    def test_former_primary_is_rewound(self):
        a, b = self.a, self.b
        self.form(b)
        b.position()
        self.write_unreplicated(a, 99)
        a.demote("lease-lost", 800)
        b.promote(2)
        b.sql("INSERT INTO t VALUES (2)")
        a.run("./start")
        self.assertIn("rewinding", a.follow(b))
        self.await_rows(a, "1 2")
        self.assertEqual([], a.set_aside())

    def test_two_promotions_to_the_same_timeline_number_are_told_apart(self):
        a, b, c = self.a, self.b, self.c
        self.form(b, c)
        a.demote("move")
        self.assertEqual(b.position(), c.position())
        b.promote(2)
        b.sql("INSERT INTO t VALUES (99)")
        b.demote("lease-lost", 800)
        c.promote(3)
        c.sql("INSERT INTO t SELECT 2 FROM generate_series(1, 9000); DELETE FROM t WHERE id = 2")
        self.assertEqual(b.position()[0], c.position("monitor")[0])
        b.run("./start")
        b.follow(c)
        self.await_rows(b, "1")
        self.assertEqual(1, len(b.set_aside()))

    def test_interrupted_rewind_has_no_position_and_is_replaced_by_a_clone(self):
        a, b = self.a, self.b
        self.form(b)
        b.position()
        self.write_unreplicated(a, 99)
        a.demote("lease-lost", 800)
        b.promote(2)
        self.interrupt(a, "pg_rewind", "./follow", KOI_MASTER=b.name, KOI_MASTER_ADDRESS=b.address)
        self.assertIn("has not finished", a.run("./position", code=1, KOI_POSITION="final"))
        self.assertIn("has not finished", a.run("./promote", code=1, **sync_variables([])))
        a.run("./start")
        a.run("./status", code=93, KOI_MASTER=b.name)
        a.follow(b)
        self.await_rows(a, "1")
        self.assertEqual(1, len(a.set_aside()))

    def test_interrupted_initdb_and_clone_are_repeated(self):
        a, b = self.a, self.b
        self.interrupt(a, "initdb", "./promote", KOI_EPOCH=1, **sync_variables([]))
        self.form()
        b.run("./start")
        self.interrupt(b, "pg_basebackup", "./follow", KOI_MASTER=a.name, KOI_MASTER_ADDRESS=a.address)
        b.run("./position", code=1, KOI_POSITION="final")
        b.follow(a)
        self.await_rows(b, "1")

    def test_clone_that_does_not_start_is_not_repeated(self):
        a, b = self.a, self.b
        self.form()
        with open(a.data / "postgresql.conf", "a") as settings:
            settings.write("shared_preload_libraries = 'absent'\n")
        b.run("./start")
        self.assertIn("cloning", b.follow(a, code=1))
        again = b.follow(a, code=1)
        self.assertIn("absent", again)
        self.assertNotIn("cloning", again)
        (b.data / "postgresql.conf").write_text("")
        b.follow(a)
        self.assertEqual(("1", []), (b.rows(), b.set_aside()))

    def interrupt(self, replica, tool, script, **variables):
        """Kills the script when the tool has done its work, and before the script can record that."""
        programs = replica.folder / "bin"
        programs.mkdir()
        for program in PROGRAMS.iterdir():
            command = (
                f'"{program}" "$@"; kill -KILL $PPID' if program.name == tool else f'exec "{program}" "$@"'
            )
            (programs / program.name).write_text(f"#!/bin/sh\n{command}\n")
            (programs / program.name).chmod(0o755)
        replica.run(script, code=-signal.SIGKILL, POSTGRES=programs / "postgres", **variables)

    def test_unrelated_database_is_replaced_only_without_user_data(self):
        a, b, c = self.a, self.b, self.c
        self.form()
        for replica in (b, c):
            replica.run(PROGRAMS / "initdb", "--no-sync")
        c.run(PROGRAMS / "pg_ctl", "start", "-l", c.folder / "log", "-o", f'-h "" -k "{c.folder}"')
        c.sql("CREATE TABLE t AS SELECT 7 AS id")
        for replica in (b, c):
            replica.run("./start")
        self.assertEqual((0,), b.position())
        self.assertLess((0,), c.position())
        b.follow(a)
        self.assertEqual(("1", 1), (b.rows(), len(b.set_aside())))
        self.assertIn("holds user data and is not a replica", c.follow(a, code=1))
        self.assertEqual(("7", []), (c.rows(), c.set_aside()))

    def test_copy_that_ran_as_a_primary_is_no_replica(self):
        a, b = self.a, self.b
        a.run(PROGRAMS / "initdb", "--no-sync")
        b.run("cp", "-a", a.data, b.data)
        for replica, row in ((a, 1), (b, 2)):
            options = f'-h "" -k "{replica.folder}"'
            replica.run(PROGRAMS / "pg_ctl", "start", "-l", replica.folder / "log", "-o", options)
            replica.sql(f"CREATE TABLE t AS SELECT {row} AS id")
            replica.run("./start")
        a.promote(1)
        self.assertIn("is not a replica", b.follow(a, code=1))
        self.assertEqual("2", b.rows())

    def test_standby_whose_wal_is_gone_is_cloned(self):
        a, b = self.a, self.b
        self.form(b)
        b.run("./stop")
        a.sync()
        for statement in ("max_slot_wal_keep_size = 0", "wal_keep_size = 0"):
            a.sql(f"ALTER SYSTEM SET {statement}")
        a.sql("SELECT pg_reload_conf()")
        for row in (2, 3, 4):
            a.sql(f"INSERT INTO t VALUES ({row}); SELECT pg_switch_wal()")
            a.sql("CHECKPOINT")
        b.run("./start")
        self.assertIn("no longer has the WAL", b.follow(a))
        self.await_rows(b, "1 2 3 4")

    def test_standby_adopts_the_higher_limits_of_its_primary(self):
        a, b = self.a, self.b
        self.form(b)
        a.sql("ALTER SYSTEM SET max_connections = 120")
        a.demote("move")
        b.position()
        a.run("./start")
        a.promote(2, b)
        b.follow(a)
        a.sql("INSERT INTO t VALUES (2)")
        b.follow(a)
        self.await_rows(b, "1 2")
        self.assertEqual("120", b.sql("SHOW max_connections"))

    def test_busy_server_is_not_a_failure(self):
        a = self.a
        self.form()
        a.sql("CREATE ROLE app SUPERUSER LOGIN PASSWORD 'x'")
        with ExitStack() as sessions:
            with self.assertRaisesRegex(DatabaseError, "too many clients"):
                for _ in range(200):
                    conninfo = f"host={a.address} port={a.port} user=app password=x dbname=postgres"
                    sessions.enter_context(Connection(conninfo))
            self.assertIn("primary, 0 streaming", a.run("./status", code=90))
            a.position("monitor")
        os.kill(a.postmaster(), signal.SIGSTOP)
        self.assertIn("not answering", a.run("./status", code=90))
        (a.state / "silent.since").write_text("-60000\n")
        self.assertIn("has not answered for 60 s", a.run("./status", code=1))
        a.demote("lease-lost", 800)
        a.run("./status", code=92)

    def test_demote_ends_backends_that_outlive_the_postmaster(self):
        a = self.a
        self.form()
        os.kill(a.child("checkpointer"), signal.SIGSTOP)
        os.kill(a.postmaster(), signal.SIGKILL)
        self.assertIn("these processes remain", a.run("./status", code=1))
        for _ in range(2):
            a.demote("failure")
            a.run("./stop")
        a.run("./status", code=92)
        a.run("./start")
        self.assertEqual("1", a.rows())

    def test_server_that_accepts_no_connection_as_a_standby_can_be_promoted(self):
        a = self.a
        self.form()
        subtransactions = "SAVEPOINT s; INSERT INTO t VALUES (0);" * 100
        crash = f"COPY t FROM PROGRAM 'kill -QUIT {a.postmaster()}; sleep 5'"
        a.run(
            PROGRAMS / "psql", "-h", a.folder, "-c", f"BEGIN; {subtransactions} CHECKPOINT; {crash}", code=2
        )
        a.demote("failure")
        final = a.position()
        a.run("./start")
        self.assertIn("recovering", a.run("./status", code=91))
        self.assertEqual(final, a.position())
        a.promote(2)
        self.assertEqual("1", a.rows())

    def test_password_is_in_no_log_and_no_command_line(self):
        a, b = self.a, self.b
        self.form(b)
        a.sql("ALTER SYSTEM SET log_statement = 'all'")
        a.demote("move")
        a.run("./start")
        a.promote(2)
        b.follow(a)
        self.assertIn("statement: ", (a.state / "server.log").read_text())
        for replica in (a, b):
            for file in ("data.koi/server.log", "data.koi/role.conf", "data/postmaster.opts"):
                self.assertNotIn(PASSWORD, (replica.folder / file).read_text())
        self.assertIn("SCRAM", a.sql("SELECT rolpassword FROM pg_authid WHERE rolname = 'koi_replication'"))
        (a.root / "service/secrets/replication").write_text("another\n")
        self.assertIn("--secrets-from", b.follow(a, code=1))
