"""The guard at the end of the machine, a watchdog's range of timeouts, and `koi-guard delay-stop`."""

import os
import shutil
import signal
import subprocess
from pathlib import Path

from board import MILLI, UNCONFIRMED, boot
from case import PATIENCE, SOON, GuardCase, lives


class WatchdogTimeoutTest(GuardCase):
    def setUp(self):
        super().setUp()
        self.device, self.timeout = self.folder / "device", self.folder / "timeout"
        self.device.touch()
        self.timeout.touch()
        (self.folder / "timeouts").write_text("3 255")
        self.board.set("feed", 20 * MILLI)

    def begin_with(self, seconds):
        self.board.set("timeout", seconds)
        self.begin("device", self.device)
        self.eventually(lambda: self.board.get("fed"), "it is fed")

    def terminate(self, init):
        (self.folder / "init-comm").write_text(init + "\n")
        for guard in ("guard0", "guard1"):
            if lives(self.pids[guard]):
                self.signal(guard, signal.SIGTERM)

    def assert_stays(self):
        for _ in range(2):
            self.beats_after(boot(), 0)

    def test_a_rejected_timeout_is_reported_with_the_shortest_one(self):
        self.begin_with(1)
        said = self.eventually(lambda: self.said("guard0", "M"), "it says so")
        self.assertIn(b"rejects a timeout of 1 s; the shortest that it accepts is 3 s", said[0])
        self.assertEqual((1, "30"), (self.board.get("slow"), self.timeout.read_text()))

    def test_a_device_that_counts_twice_gets_half_of_the_timeout(self):
        (self.folder / "twice").touch()
        self.begin_with(15)
        self.eventually(lambda: self.timeout.exists() and self.timeout.read_text() == "7", "it is set")
        self.assertEqual(0, self.board.get("slow"))

    def test_after_a_clean_stop_it_leaves_only_at_the_final_shutdown_with_the_longest_timeout(self):
        self.begin_with(5)
        self.board.set("end", 1)
        self.eventually(lambda: not lives(self.pids["guard1"]), "the other ends")
        self.daemon.kill()
        self.terminate("systemd")
        self.assert_stays()
        self.assertEqual("5", self.timeout.read_text())
        self.terminate("systemd-shutdow")
        self.eventually(lambda: not lives(self.pids["guard0"]), "it ends")
        self.assertEqual("255", self.timeout.read_text())

    def test_after_a_crash_both_leave_once_the_demotion_is_confirmed(self):
        self.begin_with(5)
        mended = self.folder / "mended"
        self.arm(*self.service(stop=f"test -e {mended}", status="exit 90"), cut=SOON, retry=100 * MILLI)
        self.daemon.kill()
        self.eventually(lambda: self.cell.get("phase") == UNCONFIRMED, "it is unconfirmed")
        self.terminate("systemd-shutdow")
        self.assert_stays()
        self.assertEqual("5", self.timeout.read_text())
        mended.touch()
        self.eventually(lambda: not any(lives(self.pids[g]) for g in ("guard0", "guard1")), "both end")


class DelayStopTest(GuardCase):
    def spawn(self, *command):
        process = subprocess.Popen(command, stdin=subprocess.PIPE)
        self.addCleanup(process.communicate)
        self.addCleanup(process.kill)
        return process

    def setUp(self):
        super().setUp()
        self.name = f"koi-test-{os.getpid()}"
        self.koinode = self.spawn("cat")
        self.delay = self.spawn(self.binary, "delay-stop", str(self.koinode.pid), self.name + ".service")
        self.eventually(lambda: "SigBlk:\t0000000000004000" in self.status(), "it blocks SIGTERM")
        self.delay.terminate()

    def status(self):
        return Path(f"/proc/{self.delay.pid}/status").read_text()

    def systemctl(self, *words):
        """A process of that name and with these arguments, which only waits."""
        program = self.folder / "systemctl"
        if not program.exists():
            program.symlink_to(shutil.which("sh"))
        self.spawn(program, "-c", "read line", *words)

    def assert_waits(self):
        def sleeps():
            return int(self.status().partition("\nvoluntary_ctxt_switches:")[2].split()[0])

        before = sleeps()
        self.eventually(lambda: sleeps() > before + 5 or not lives(self.delay.pid), "it has looked again")
        self.assertIsNone(self.delay.poll())

    def test_it_outlasts_sigterm_until_the_daemon_ends(self):
        self.assert_waits()
        self.koinode.kill()
        self.assertEqual(0, self.delay.wait(PATIENCE))

    def test_it_gives_way_only_to_a_stop_of_its_unit(self):
        self.systemctl("is-active", self.name)
        self.systemctl("stop", self.name + "-other")
        self.assert_waits()
        self.systemctl("stop", self.name)
        self.assertEqual(0, self.delay.wait(PATIENCE))
