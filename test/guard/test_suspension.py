"""The guards freeze a group whose lease has lapsed, and then thaw or kill it (SAFETY S2 to S5)."""

import contextlib
import os
import shutil
import shlex
import signal
import subprocess
from pathlib import Path

from board import ARMED, BASE, MILLI, PROMOTED, SHARED, UNCONFIRMED, boot, command, epoch_body, frame, words
from case import EPOCH, FAR, GROUP, Armed, lives, remove_cgroup

from harness import disks

RUNNING, SUSPENDING, SUSPENDED, RESUMING = range(4)
EPOCH_TREE, BASE_TREE, DECLARED_TREES = 4, 8, 12
PERMIT, NO_COMMANDS, LOCAL_WRITES, NEEDS_ANSWER, ONE_CHANGE = 16, 32, 64, 128, 256
SOFT = 3000 * MILLI
# It appends to a file of its own for as long as it runs.
WRITER = "while :; do echo >>ticks-$$; sleep 0.05; done"


class Suspendable(Armed):
    def setUp(self):
        super().setUp()
        if self.board.get("mode") != 1:
            self.skipTest("no cgroup v2")
        self.tolerate_late_guards()

    def promote(self, scope=BASE_TREE, removal="exit 0", hard=FAR, cut=2 * FAR):
        self.arm(
            *self.service(), self.order("L", "remove", removal, service=1), soft=SOFT, hard=hard, cut=cut
        )
        self.base, self.promoted, self.shared = (
            self.running(tree + 1, tree, EPOCH, WRITER) for tree in (BASE, PROMOTED, SHARED)
        )
        self.assert_run(self.base, self.promoted)
        self.cell.set("suspension", scope | PERMIT if scope else 0)

    def ticks(self, *pids):
        files = [self.folder / f"ticks-{pid}" for pid in pids]
        return [file.stat().st_size if file.exists() else 0 for file in files]

    def assert_run(self, *pids):
        for pid, before in zip(pids, self.ticks(*pids), strict=True):
            self.eventually(lambda p=pid, b=before: self.ticks(p)[0] > b + 2, f"{pid} runs")

    def await_state(self, state):
        self.eventually(lambda: self.cell.get("suspension") % 4 == state, f"the state is {state}")
        events = Path(self.trees(), GROUP, "base/cgroup.events")
        if self.cell.get("suspension") & BASE_TREE:  # a write may have been under way
            self.eventually(lambda: "frozen 1" in events.read_text(), "the base tree is frozen")
        return self.ticks(self.base, self.promoted)

    def ask_to_resume(self):
        self.cell.set("suspension", self.cell.get("suspension") // 4 * 4 + ONE_CHANGE + RESUMING)

    def assert_killed_while_frozen(self, ticks):
        self.confirmed()
        self.assertEqual(ticks, self.ticks(self.base, self.promoted))
        self.assertEqual([False, False, True], list(map(lives, (self.base, self.promoted, self.shared))))
        self.assertNotIn(b"unconfirmed", self.received())


class SuspensionTest(Suspendable):
    def test_it_resumes_only_under_a_live_lease(self):
        self.promote()
        ticks = self.await_state(SUSPENDED)
        self.ask_to_resume()
        self.await_state(SUSPENDED)
        self.cell.renew()
        self.assert_run(self.shared)
        self.assertEqual(ticks, self.ticks(self.base, self.promoted))
        self.cell.renew()
        self.cell.set("suspension", self.cell.get("suspension") - PERMIT)
        self.ask_to_resume()
        self.assert_run(self.base, self.promoted)
        self.assertEqual({"remove"}, {name for name in self.names() if not name.startswith("run-")})

    def test_a_revoked_group_is_killed_without_running_and_can_start_again(self):
        self.promote()
        ticks = self.await_state(SUSPENDED)
        self.send("guard0", frame("C", 1, epoch_body(EPOCH)))
        self.assert_killed_while_frozen(ticks)
        self.assert_run(self.running(9, BASE, EPOCH + 1, WRITER))

    def test_guards_that_stood_still_beyond_the_lease_suspend_and_end_it_with_their_daemon(self):
        self.promote(hard=2 * SOFT, cut=3 * SOFT)
        self.board.set("k", 1000 * MILLI)
        renewed = self.cell.renew()
        for guard in ("guard0", "guard1"):
            self.signal(guard, signal.SIGSTOP)
        self.eventually(lambda: boot() > renewed + 3.1 * SOFT, "Lcut has passed")
        for guard in ("guard0", "guard1"):
            self.signal(guard, signal.SIGCONT)
        ticks = self.await_state(SUSPENDED)
        self.assertEqual(ARMED, self.cell.get("phase"))
        self.daemon.kill()
        self.assert_killed_while_frozen(ticks)

    def test_a_group_of_addresses_keeps_its_base_tree(self):
        self.promote(EPOCH_TREE)
        self.await_state(SUSPENDED)
        self.send("guard0", frame("C", 1, epoch_body(EPOCH)))
        self.confirmed()
        self.assert_run(self.base)
        self.assertFalse(lives(self.promoted))

    def test_a_child_that_stalled_before_its_thaw_is_dead_before_the_confirmation(self):
        self.promote(EPOCH_TREE)
        self.await_state(SUSPENDED)
        child = self.enterContext(subprocess.Popen(["sleep", "1000"]))
        self.addCleanup(child.kill)
        Path(f"{self.trees()}-guard", GROUP, "freezer/cgroup.procs").write_text(str(child.pid))
        self.ask_to_resume()
        self.await_state(SUSPENDED)
        self.assertEqual(-signal.SIGKILL, child.wait(timeout=60))

    def test_a_suspension_that_is_not_confirmed_by_lhard_is_a_cut(self):
        self.promote(removal='[ -n "$KOI_CUT_MS" ] || exec sleep 1000', hard=2 * SOFT)
        self.confirmed()
        self.assertEqual(SUSPENDING, self.cell.get("suspension") % 4)
        self.assertFalse(any(map(lives, (self.base, self.promoted, self.shared))))

    def test_a_declared_service_that_has_left_its_tree_is_killed(self):
        self.promote(scope=None)
        away = self.trees().with_name(self.trees().name + "-guard")
        (away / "cgroup.procs").write_text(str(self.base))
        self.cell.set("suspension", DECLARED_TREES | PERMIT)
        self.confirmed()
        self.assertFalse(lives(self.base))

    def test_the_dns_server_of_podman_may_have_left_the_trees(self):
        self.promote(scope=None)
        program = shutil.copy(shutil.which("sleep"), self.folder / "aardvark-dns")
        server = self.running(9, BASE, EPOCH, f"exec {program} 1000")
        self.eventually(lambda: Path(f"/proc/{server}/exe").resolve().name == "aardvark-dns", "it runs")
        Path(f"{self.trees()}-guard", "cgroup.procs").write_text(str(server))
        self.cell.set("suspension", DECLARED_TREES | PERMIT)
        self.eventually(lambda: self.cell.get("suspension") % 4 == SUSPENDED, "it is suspended", 15)
        self.assertEqual(ARMED, self.cell.get("phase"))

    def test_a_suspension_that_the_daemon_has_not_answered_is_released_at_lhard(self):
        self.promote(BASE_TREE | NEEDS_ANSWER, hard=2 * SOFT)
        ticks = self.await_state(SUSPENDED)
        self.eventually(lambda: b"released" in self.received(), "it is released", 15)
        self.assert_killed_while_frozen(ticks)


class BlockedSystemdTest(Suspendable):
    """In mount namespaces of their own, the guards read our files in place of those of process 1."""

    CLONE3 = 435

    def begin(self, *arguments):
        unified = Path("/sys/fs/cgroup/unified")
        root = (unified if unified.exists() else unified.parent) / f"{self.node}-systemd"
        if not os.access(root.parent / "cgroup.subtree_control", os.W_OK):
            self.skipTest("needs root and cgroup v2")
        (root / "system.slice/system-koi_a.service.slice").mkdir(parents=True)
        self.addCleanup(self.eventually, lambda: remove_cgroup(root), "the slice is removed")
        (self.folder / "cgroup").write_text(f"0::/{root.name}/init.scope\n")
        (self.folder / "syscall").write_text("running\n")
        mounts = "".join(f"mount --bind {name} /proc/1/{name} && " for name in ("cgroup", "syscall"))
        guard = shlex.quote(str(self.binary))
        self.binary = self.script(
            "run-guard", f"""exec unshare -m sh -c '{mounts}exec "$0" "$@"' {guard} "$@" """
        )
        super().begin(*arguments)

    def test_the_wait_for_systemd_ends_when_another_group_is_cut(self):
        removal = words(self.folder, self.script("remove"), "remove", "a.service")
        self.arm(command("L", 1, removal), soft=SOFT, hard=FAR, cut=2 * FAR)
        self.cell.set("suspension", EPOCH_TREE | PERMIT)
        other = self.board.cell(2)
        self.hand_over(self.order("L", "hang", "exec sleep 1000"), number=2)
        other.fill("other", EPOCH, soft=FAR, hard=FAR, cut=2 * FAR, w=3 * FAR, retry=FAR)
        other.renew()
        for guard in ("guard0", "guard1"):
            self.send(guard, frame("A", 2, epoch_body(EPOCH)))
        self.eventually(lambda: self.cell.get("suspension") % 4 == SUSPENDED, "it is suspended")
        self.send("guard0", frame("C", 2, epoch_body(EPOCH)))
        self.eventually(lambda: "hang" in self.names(), "the other group's removal waits")
        self.assertEqual(ARMED, self.cell.get("phase"))

        (self.folder / "syscall").write_text(f"{self.CLONE3} 0x0\n")
        self.eventually(lambda: self.cell.get("phase") != ARMED, "it is cut before the usual 3 s", 2.5)


class StalledDiskTest(Suspendable):
    """A server writes to its disk and then acknowledges that, with a tick."""

    def setUp(self):
        disks.require()
        super().setUp()
        self.disk = self.enterContext(disks.new(self.folder / "image", self.folder / "disk", "16M"))
        self.stall = self.enterContext(contextlib.ExitStack())

    def serve(self, tree, word, promote_ends=True):
        """Starts the server, stalls its disk, and renews the lease for the last time."""
        self.arm(soft=SOFT, hard=3 * SOFT // 2, cut=2 * SOFT)
        loop = f"while :; do echo >>{self.disk}/wal; echo >>ticks-$$; sleep 0.05; done"
        script = self.script("server", f"echo $$ >pid; {loop}")
        self.launch(1, tree, EPOCH, self.script("start", f"{script} &\n{'' if promote_ends else 'wait'}"))
        pid = self.folder / "pid"
        self.server = int(self.eventually(lambda: pid.exists() and pid.read_text(), "the server runs"))
        self.assert_run(self.server)
        if promote_ends:
            self.ending(1)
        self.stall.enter_context(disks.frozen(self.disk))
        self.cell.renew()
        self.cell.set("suspension", word | PERMIT)

    def await_suspended(self):
        self.eventually(
            lambda: self.cell.get("suspension") % 4 == SUSPENDED or self.cell.get("phase") != ARMED,
            "it is suspended or cut",
        )
        self.assertEqual(ARMED, self.cell.get("phase"))
        self.assertTrue(disks.waits(self.server))
        return self.ticks(self.server)

    def assert_cut(self):
        self.eventually(lambda: self.cell.get("phase") == UNCONFIRMED, "the cut waits for the disk")
        self.assertEqual(SUSPENDING, self.cell.get("suspension") % 4)
        ticks = self.ticks(self.server)
        self.stall.close()
        self.eventually(lambda: not lives(self.server), "it dies")
        self.assertEqual(ticks, self.ticks(self.server))

    def test_a_database_is_suspended_and_acknowledges_nothing_when_its_disk_returns(self):
        self.serve(BASE, BASE_TREE | LOCAL_WRITES)
        ticks = self.await_suspended()
        self.stall.close()
        events = Path(self.trees(), GROUP, "base/cgroup.events")
        self.eventually(lambda: "frozen 1" in events.read_text(), "it has left the kernel")
        self.assertEqual(ticks, self.ticks(self.server))
        self.cell.renew()
        self.ask_to_resume()
        self.assert_run(self.server)

    def test_a_database_that_promote_has_started_resumes_before_its_disk_returns(self):
        self.serve(PROMOTED, BASE_TREE | LOCAL_WRITES | NO_COMMANDS)
        self.await_suspended()
        self.cell.renew()
        self.ask_to_resume()
        self.eventually(lambda: self.cell.get("suspension") % 4 == RUNNING, "it resumes")
        self.stall.close()
        self.assert_run(self.server)

    def test_a_revoked_database_is_released_only_when_its_disk_has_returned(self):
        self.serve(BASE, BASE_TREE | LOCAL_WRITES)
        ticks = self.await_suspended()
        self.send("guard0", frame("C", 1, epoch_body(EPOCH)))
        self.eventually(lambda: "stop" in self.names(), "the cut has run its scripts")
        self.assertEqual([], self.received())
        self.stall.close()
        self.confirmed()
        self.assertFalse(lives(self.server))
        self.assertEqual(ticks, self.ticks(self.server))

    def test_a_database_that_may_write_to_an_archive_is_cut(self):
        self.serve(BASE, BASE_TREE | NO_COMMANDS)
        self.assert_cut()

    def test_a_database_that_may_write_to_an_archive_is_cut_if_promote_has_started_it(self):
        self.serve(PROMOTED, BASE_TREE | NO_COMMANDS)
        self.assert_cut()

    def test_a_declared_service_is_cut(self):
        self.serve(BASE, DECLARED_TREES | NO_COMMANDS)
        self.assert_cut()

    def test_what_may_be_a_command_of_koi_exec_is_cut(self):
        self.serve(PROMOTED, BASE_TREE | LOCAL_WRITES)
        self.assert_cut()

    def test_a_promote_that_still_runs_is_cut(self):
        self.serve(PROMOTED, BASE_TREE | LOCAL_WRITES | NO_COMMANDS, promote_ends=False)
        self.assert_cut()
