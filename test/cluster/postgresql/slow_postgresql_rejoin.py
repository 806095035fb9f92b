"""A node that returns to a busy master is not cloned without need, also if `follow` is interrupted."""

import os
import signal
from collections.abc import Callable

from harness.machines import demo
from postgresql_scripts import MEGABYTE, PATIENCE, PROGRAMS, BusyCase, Replica, write_wal

LIMITS = "max_slot_wal_keep_size = 8MB; wal_keep_size = 0; min_wal_size = 2MB"
SLOT_IS_NEAR = "SELECT pg_current_wal_lsn() - restart_lsn < 3e6 FROM pg_replication_slots"


def before_the_server(command: str) -> str:
    """For a wrapper of `postgres`: it runs before a server that takes WAL through restore_command."""
    return f'case "$*" in *"restore_command=sh "*) {command} ;; esac\nexec postgres "$@"'


class RejoinCase(BusyCase):
    def form_with_archive(self) -> None:
        folder = self.a.root / "scratch"
        archive = f"archive_command = 'cp %p {folder}/%f'; restore_command = 'cp {folder}/%f %p'"
        self.form_with(f"{LIMITS}; archive_mode = on; {archive}", self.b)

    def remove_old_wal(self, master: Replica) -> None:
        needed = master.sql("SELECT pg_walfile_name(pg_current_wal_lsn())")
        write_wal(master, 12)
        master.await_answer("SELECT count(*) FROM pg_ls_archive_statusdir() WHERE name LIKE '%.ready'", "0")
        master.sql("CHECKPOINT")
        self.assertFalse((master.data / "pg_wal" / needed).exists())

    def write_beyond_the_limit(self, master: Replica) -> None:
        for _ in range(3):
            master.await_answer(SLOT_IS_NEAR, "t")
            write_wal(master, 4)
            master.sql("CHECKPOINT")
        master.await_answer(SLOT_IS_NEAR, "t")

    def kill_follow(
        self, replica: Replica, master: Replica, when: Callable[[], object], **variables: object
    ) -> None:
        with replica.spawn("./follow", **master.as_master(), **variables) as follow:
            try:
                when()
            finally:
                os.killpg(follow.pid, signal.SIGKILL)


class RewindTest(RejoinCase):
    def test_late_master_is_rewound_with_the_wal_of_the_archive(self) -> None:
        a, b = self.a, self.b
        self.form_with_archive()
        self.diverge()
        b.sql("INSERT INTO t VALUES (2)")
        self.remove_old_wal(b)
        output = a.follow(b)
        self.assertNotIn("cloning", output)
        self.await_rows(a, "1 2")
        progress = [line for line in output.splitlines() if line.startswith("KOI_PROGRESS")]
        self.assertEqual([], [line for line in progress if "(This node has WAL that" not in line])

    def test_rewound_node_streams_the_last_wal_of_a_quiet_master(self) -> None:
        a, b = self.a, self.b
        self.form_with("", b)
        self.diverge()
        write_wal(b, 6)
        b.sql("SELECT pg_switch_wal(); INSERT INTO t VALUES (2)")
        # pg_rewind reads the master's position after it has copied the files.
        current = b.sql("SELECT pg_walfile_name(pg_current_wal_lsn())")
        a.follow(b, POSTGRES=a.wrapped(pg_rewind=f'pg_rewind "$@" && rm "$PGDATA/pg_wal/{current}"'))
        self.await_rows(a, "1 2")
        self.assertEqual([], a.set_aside())

    def test_slot_moves_on_while_a_rewound_node_replays(self) -> None:
        a, b = self.a, self.b
        self.form_with(LIMITS, b)
        self.diverge()
        write_wal(b, 6)
        held, go = a.folder / "held", a.folder / "go"
        wait = f'touch "{held}"; until [ -e "{go}" ]; do sleep 0.2; done'
        slow = a.wrapped(
            postgres=f'if [ -e "$PGDATA/backup_label" ] && [ $# -gt 6 ]; then {wait}; fi\nexec postgres "$@"'
        )
        with a.spawn("./follow", **b.as_master(), POSTGRES=slow) as follow:
            try:
                demo.await_that(held.exists, PATIENCE, "the rewound copy is started")
                self.write_beyond_the_limit(b)
            finally:
                go.touch()
            self.assertIn("standby, streaming", follow.communicate(timeout=PATIENCE)[0])
        b.sql("INSERT INTO t VALUES (2)")
        self.await_rows(a, "1 2")
        self.assertEqual([], a.set_aside())


class StandbyTest(RejoinCase):
    def test_slot_that_is_lost_during_the_catch_up_is_replaced(self) -> None:
        a, b = self.a, self.b
        self.form_with_archive()
        b.run("./stop")
        a.sync()
        self.remove_old_wal(a)
        archived = "SELECT pg_sleep(1)"
        late = b.wrapped(postgres=before_the_server(self.on_master(MEGABYTE * 12, archived, "CHECKPOINT")))
        b.follow(a, POSTGRES=late)
        self.assertEqual("reserved", a.sql("SELECT wal_status FROM pg_replication_slots"))
        self.assertEqual([], b.set_aside())

    def test_comparison_without_an_answer_is_no_reason_for_a_clone(self) -> None:
        a, b = self.a, self.b
        self.form_with("", b)
        file = b.data / "pg_wal/00000002.history"
        file.write_text(file.read_text().rpartition("# promoted")[0])
        silent = b.wrapped(psql='case "$*" in *digest=*) exit 2 ;; esac\nexec psql "$@"')
        self.assertIn("Cannot query PostgreSQL", b.follow(a, code=1, POSTGRES=silent))
        self.assertIn("is in the history", b.follow(a))


class InterruptionTest(RejoinCase):
    def test_wal_that_a_clone_has_received_outlasts_the_driver(self) -> None:
        a, b = self.a, self.b
        self.form_with(LIMITS)
        held = b.wrapped(
            pg_basebackup=f'pg_basebackup "$@" && {self.on_master(MEGABYTE * 6)}'
            f' && cp "{a.data}"/pg_wal/0* "$PGDATA.koi/new/pg_wal"',
            postgres=before_the_server("exec sleep 600"),
        )

        def slot_has_moved() -> None:
            demo.await_that((b.state / "pid").exists, PATIENCE, "the copy is started")
            self.write_beyond_the_limit(a)

        self.kill_follow(b, a, slot_has_moved, POSTGRES=held)
        os.kill(int((b.state / "pid").read_text()), signal.SIGKILL)

        # This server becomes consistent, and takes none of the received segments.
        programs = b.folder / "path"
        programs.mkdir()
        (programs / "mv").symlink_to("/bin/false")

        def is_consistent() -> None:
            demo.await_that(lambda: not (b.state / "incomplete").exists(), PATIENCE, "it is consistent")

        self.kill_follow(b, a, is_consistent, PATH=f"{programs}:{os.environ['PATH']}")
        self.assertNotIn("cloning", b.follow(a))
        a.sql("INSERT INTO t VALUES (2)")
        self.await_rows(b, "1 2")
        self.assertFalse((b.data / "pg_wal/koi_received").exists())

    def test_data_that_a_clone_will_replace_counts_while_its_server_stops(self) -> None:
        a, b = self.a, self.b
        self.form_with("", b)
        b.run("./reinit")
        checkpointer = b.child("checkpointer")
        os.kill(checkpointer, signal.SIGSTOP)

        def is_stopping() -> None:
            lock = b.data / "postmaster.pid"
            demo.await_that(lambda: "stopping" in lock.read_text(), PATIENCE, "the server stops", 0.1)

        self.kill_follow(b, a, is_stopping)
        os.kill(checkpointer, signal.SIGCONT)
        self.assertGreater(b.position(), (0,))


class TimelineTest(RejoinCase):
    def test_other_receiver_does_not_make_a_timeline_shared(self) -> None:
        a, b = self.a, self.b
        self.form_with("", b)
        b.position()
        a.await_answer("SELECT count(*) FROM pg_stat_replication WHERE state = 'streaming'", "0")
        unshared = a.state / "unshared"
        a.run("touch", unshared)
        with a.spawn(PROGRAMS / "pg_receivewal", "-h", a.folder, "-D", a.root / "scratch") as receiver:
            try:
                a.await_answer("SELECT count(*) FROM pg_stat_replication WHERE state = 'streaming'", "1")
                a.status(a)
            finally:
                receiver.kill()
        self.assertTrue(unshared.exists())
        b.follow(a)
        a.status(a)
        self.assertFalse(unshared.exists())
