"""What the guards do so that a busy machine does not delay a failover."""

import os
import struct
import subprocess
import sys
import unittest
from pathlib import Path

from board import BASE, MILLI, UNCONFIRMED, command, epoch_body, frame, words
from case import EPOCH, FAR, Armed, GuardCase

SLOW = True

# Plays the daemon's shell in a second thread. Its first thread ends on request, as a killed JVM's does long
# before the process is gone.
THREADED_DAEMON = """
import ctypes, subprocess, sys, threading, time

def serve():
    for line in sys.stdin:
        child = subprocess.Popen(["/bin/sh", "-c", "exec " + line.split(" & ")[0]])
        print(child.pid, flush=True)
        if "launcher" in line:
            break
    sys.stdin.readline()
    dying.set()
    while open("/proc/self/stat").read().rsplit(")", 1)[1].split()[0] != "Z":
        time.sleep(0.01)

dying = threading.Event()
threading.Thread(target=serve).start()
threading.Thread(target=time.sleep, args=(300,)).start()
dying.wait()
ctypes.CDLL(None).pthread_exit(None)
"""


class DyingDaemonTest(GuardCase):
    def test_the_guards_demote_while_the_last_thread_of_the_daemon_still_exists(self):
        self.daemon.kill()
        self.daemon.process = subprocess.Popen(
            [sys.executable, "-c", THREADED_DAEMON],
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            text=True,
            env=self.environment,
            cwd=self.folder,
        )
        self.board.set("daemon", self.daemon.process.pid)
        self.begin()
        self.arm(soft=FAR, hard=FAR, cut=FAR)
        print("exit", file=self.daemon.process.stdin, flush=True)
        self.confirmed()
        self.assertEqual(["demote", "status"], self.names())
        self.assertIsNone(self.daemon.process.poll())


def may_have_real_time():
    child = "import os; os.sched_setscheduler(0, os.SCHED_RR, os.sched_param(10))"
    tried = subprocess.run([sys.executable, "-c", child], stderr=subprocess.DEVNULL, check=False)
    return tried.returncode == 0


@unittest.skipUnless(may_have_real_time(), "real-time priority is not allowed here")
class AddressPriorityTest(Armed):
    """Each program stops in the dynamic loader, which waits for a FIFO, so none of them runs."""

    sanitized = False

    def new_daemon(self):
        self.environment["KOI_PRIORITY"] = "realtime"
        daemon = super().new_daemon()
        os.sched_setscheduler(daemon.pid, os.SCHED_RR, os.sched_param(2))
        os.mkfifo(self.folder / "fifo")
        return daemon

    def waiting(self, *arguments):
        return words(self.folder, "/proc/self/exe", *arguments, LD_PRELOAD=self.folder / "fifo")

    def policy_of_child(self, parent, *arguments):
        line = "".join(f"{word}\0" for word in ("/proc/self/exe", *arguments)).encode()

        def find():
            children = Path(f"/proc/{parent}/task/{parent}/children").read_text(encoding="ascii").split()
            return [pid for pid in children if Path(f"/proc/{pid}/cmdline").read_bytes() == line]

        return os.sched_getscheduler(int(self.eventually(find, f"{arguments} has begun")[0]))

    def test_the_launcher_keeps_real_time_priority_only_for_the_short_steps(self):
        self.arm(soft=FAR, hard=FAR, cut=FAR)
        expected = {
            ("vip", "status", "192.0.2.1"): os.SCHED_RR,
            ("remove", "vip:192.0.2.1"): os.SCHED_RR,
            ("vip", "watch", "192.0.2.1"): os.SCHED_OTHER,
            ("remove", "/nowhere"): os.SCHED_OTHER,
        }
        for number, (arguments, policy) in enumerate(expected.items(), 1):
            place = struct.pack(">IIQ", 1, BASE, EPOCH)
            self.send("launcher", frame("J", number, place + self.waiting(*arguments)))
            self.assertEqual(policy, self.policy_of_child(self.pids["launcher"], *arguments), arguments)

    def test_a_guard_gives_it_to_the_demotion_of_an_address(self):
        address, other = ("vip", "demote", "192.0.2.1"), ("service", "exit", "0")
        duties = command("D", 0, self.waiting(*address)), command("D", 1, self.waiting(*other))
        self.arm(*duties, soft=FAR, hard=FAR, cut=FAR)
        self.daemon.kill()
        owner = self.pids[f"guard{self.eventually(lambda: self.cell.get('owner'), 'a guard acts') - 1}"]
        self.assertEqual(os.SCHED_OTHER, self.policy_of_child(owner, *other))  # begun second
        self.assertEqual(os.SCHED_RR, self.policy_of_child(owner, *address))

    def test_a_short_attempt_after_an_unconfirmed_cut_runs_the_removal(self):
        removal = command("L", 0, words(self.folder, "/proc/self/exe", "vip", "demote", "no-address"))
        cut = 345 * MILLI  # the second attempt has 90 ms
        end = self.arm(removal, soft=250 * MILLI, hard=300 * MILLI, cut=cut) + cut
        self.beats_after(end + 500 * MILLI)
        self.assertEqual(UNCONFIRMED, self.cell.get("phase"))

        def removals():
            return sum(len(self.said(name, "M")) for name in ("guard0", "guard1"))

        before = removals()
        for name in ("guard0", "guard1"):
            self.send(name, frame("R", 1, epoch_body(EPOCH)))
        self.eventually(lambda: removals() > before, "it runs again", seconds=10)
