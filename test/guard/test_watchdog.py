"""An unconfirmed demotion gets its reset: nothing opens, feeds or closes the device meanwhile.

The fake device is a FIFO. The test build locks it, so that it opens only once, like a real one.
"""

import fcntl
import os
import signal
from pathlib import Path

from board import MILLI, UNCONFIRMED, boot
from case import EPOCH, FAR, GuardCase, lives


class FakeDevice(GuardCase):
    def setUp(self):
        super().setUp()
        self.device = self.folder / "device"
        os.mkfifo(self.device)
        self.reader = os.open(self.device, os.O_RDONLY | os.O_NONBLOCK)
        self.addCleanup(os.close, self.reader)
        self.board.set("feed", 10 * MILLI)
        self.board.set("k", 200 * MILLI)

    def read(self):
        """What was fed since the last call; b"" if nobody has it open, None if it is open and not fed."""
        try:
            return os.read(self.reader, 65536)
        except BlockingIOError:
            return None

    def await_feeding(self):
        self.read()
        self.eventually(self.read, "it is fed")

    def fail_to_demote(self, *arguments):
        self.begin("device", self.device, *arguments)
        self.await_feeding()
        self.repaired = self.folder / "repaired"
        records = self.service(stop=f"test -e {self.repaired}", status="exit 90")
        self.arm(*records, soft=0, hard=0, cut=100 * MILLI, retry=50 * MILLI, guards=(0,))
        self.eventually(lambda: self.cell.get("phase") == UNCONFIRMED, "it is unconfirmed")
        self.beats_after(boot())
        self.read()

    def kill_guards(self, *numbers):
        for number in numbers:
            self.signal(f"guard{number}", signal.SIGKILL)
            self.eventually(lambda n=number: not lives(self.pids[f"guard{n}"]), "it is killed")

    def start_guards(self):
        for number in (0, 1):
            self.begin_guard(number, "device", self.device)

    def assert_open_and_unfed(self):
        self.beats_after(boot() + 5 * self.board.get("feed"))
        self.assertIsNone(self.read())

    def messages(self):
        return [text.decode() for guard in (0, 1) for text in self.said(f"guard{guard}", "M")]


class RestartTest(FakeDevice):
    def test_killed_guards_do_not_close_it_and_new_ones_feed_only_after_confirmation(self):
        self.fail_to_demote()
        self.kill_guards(0, 1)
        self.assertIsNone(self.read())
        self.start_guards()
        self.assert_open_and_unfed()
        self.repaired.touch()
        self.confirmed()
        self.await_feeding()

    def test_guards_that_the_next_daemon_ends_do_not_close_it_and_leave_the_epoch_armed(self):
        self.fail_to_demote()
        self.board.set("end", 2)
        self.eventually(lambda: not any(lives(self.pids[f"guard{n}"]) for n in (0, 1)), "they end")
        self.assertIsNone(self.read())
        self.assertEqual(EPOCH, self.cell.get("armed0"))

    def test_the_other_guard_does_not_feed_for_an_epoch_that_it_never_armed(self):
        self.fail_to_demote()
        self.kill_guards(0)
        self.beats_after(boot() + 5 * self.board.get("feed"), 1)
        self.assertIsNone(self.read())

    def test_a_new_guard_that_cannot_arm_the_epoch_does_not_feed(self):
        self.fail_to_demote()
        self.kill_guards(0, 1)
        (self.folder / "arm.1").unlink()
        self.start_guards()
        self.assert_open_and_unfed()

    def test_after_a_clean_end_nothing_keeps_it_open(self):
        self.begin("device", self.device)
        self.await_feeding()
        self.board.set("end", 2)
        self.eventually(lambda: self.read() == b"", "it is closed")

    def test_a_stop_right_after_the_confirmation_leaves_a_guard_that_feeds(self):
        self.cell.set("left_armed", 1)
        self.cell.set("left", EPOCH)
        self.start_guards()
        self.beats_after(boot())
        self.assertEqual(b"", self.read())
        self.signal("guard0", signal.SIGSTOP)
        self.board.set("end", 1)
        self.eventually(lambda: not lives(self.pids["guard1"]), "the other ends")
        self.cell.set("left", 0)
        self.signal("guard0", signal.SIGCONT)
        self.await_feeding()


class RestartWithoutCgroupsTest(FakeDevice):
    cgroup = "off"

    def test_a_cut_spares_the_process_that_keeps_it_open(self):
        self.begin("device", self.device)
        self.await_feeding()
        guard = self.pids["guard0"]
        children = Path(f"/proc/{guard}/task/{guard}/children")
        if not children.exists():
            self.skipTest("the kernel does not list children")
        holder = int(children.read_text(encoding="ascii"))
        self.eventually(lambda: b"hold" in Path(f"/proc/{holder}/cmdline").read_bytes(), "it has started")
        self.arm(soft=0, hard=0, cut=FAR, guards=(0,))
        self.confirmed()
        self.assertTrue(lives(holder))


class BusyTest(FakeDevice):
    def test_another_program_that_holds_it_is_reported_and_it_is_fed_once_free(self):
        fcntl.flock(self.reader, fcntl.LOCK_EX)
        self.start_guards()
        self.eventually(lambda: any("another program has it open" in m for m in self.messages()), "a report")
        self.assertEqual(0, self.board.get("fed"))
        fcntl.flock(self.reader, fcntl.LOCK_UN)
        self.await_feeding()

    def test_the_other_guard_that_holds_it_is_not_reported(self):
        self.start_guards()
        self.await_feeding()
        self.kill_guards(0)
        self.await_feeding()
        self.begin_guard(0, "device", self.device)
        self.beats_after(boot() + 60 * self.board.get("feed"))
        self.assertEqual([], self.messages())


class LastResortTest(FakeDevice):
    def setUp(self):
        super().setUp()
        self.trigger, self.rebooted = self.folder / "sysrq-trigger", self.folder / "rebooted"
        self.assertNotIn(b"/proc/sysrq-trigger", Path(self.binary).read_bytes())

    def test_sysrq_is_used_instead_of_the_system_call(self):
        self.trigger.touch()
        self.fail_to_demote("reboot")
        self.assertEqual((b"b", False), (self.trigger.read_bytes(), self.rebooted.exists()))

    def test_without_sysrq_a_running_watchdog_is_left_to_reset(self):
        self.fail_to_demote("reboot")
        self.eventually(lambda: "leaving the reset to the watchdog" in "".join(self.messages()), "it says so")
        self.assertFalse(self.rebooted.exists())

    def test_in_a_container_sysrq_is_not_used(self):
        self.trigger.touch()
        (self.folder / "container").touch()
        self.fail_to_demote("reboot")
        self.assertEqual((b"", True), (self.trigger.read_bytes(), self.rebooted.exists()))
