"""Two removals of addresses, stopped and continued at each pair of their requests to the kernel."""

import itertools
import os
import signal
import subprocess
import tempfile
from pathlib import Path

import test_vip

from harness import native

# Preloaded into the guard, which then stops before its request with the number $STOP_AT.
STOPPING_SEND = """
#include <signal.h>
#include <stdlib.h>
#include <sys/socket.h>
ssize_t send(int file, const void *bytes, size_t size, int flags) {
  static int count;
  if (++count == atoi(getenv("STOP_AT"))) raise(SIGSTOP);
  return sendto(file, bytes, size, flags, NULL, 0);
}
"""
FIRST, SECOND, FOREIGN = "10.8.0.11/24", "10.8.0.12/24", "10.8.0.6/24"


class RemovalOrderTest(test_vip.VipCase):
    def setUp(self):
        super().setUp()
        self.library = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="koi-send-")), "send.so")
        command = [native.compiler(), "-shared", "-fPIC", "-x", "c", "-o", self.library, "-"]
        subprocess.run(command, input=STOPPING_SEND, text=True, check=True)

    def begin_with(self, *addresses):
        lines = ["ip address flush dev lan to 10.8.0.0/24"]
        lines += ["echo 0 | tee /proc/sys/net/ipv4/conf/*/promote_secondaries >/dev/null"]
        lines += [f"ip address add {address} dev lan" for address in addresses]
        self.assertEqual((0, ""), self.on("a", "sh", "-ec", "\n".join(lines)))

    def remove_until(self, request, address):
        """The process, and whether it has stopped. It ends instead if it needs fewer requests."""
        preload = ("env", f"LD_PRELOAD={self.library}", f"STOP_AT={request}")
        process = self.background("a", *preload, self.binary, "remove", address.partition("/")[0])
        state = os.waitid(os.P_PID, process.pid, os.WEXITED | os.WSTOPPED | os.WNOWAIT)
        return process, state.si_code == os.CLD_STOPPED

    def finish(self, process):
        process.send_signal(signal.SIGCONT)
        self.assertEqual(("", 0), (process.communicate(timeout=test_vip.PATIENCE)[0], process.returncode))

    def test_no_order_of_two_removals_deletes_another_address(self):
        """In the last round of each row, the second removal ends while the first is stopped."""
        for first_stop in itertools.count(1):
            for second_stop in itertools.count(1):
                self.begin_with(FIRST, SECOND, FOREIGN)
                first, first_stopped = self.remove_until(first_stop, FIRST)
                second, second_stopped = self.remove_until(second_stop, SECOND)
                self.finish(first)
                self.finish(second)
                self.assertEqual([FOREIGN], self.addresses("a"), f"stops at {first_stop} and {second_stop}")
                if not second_stopped:
                    break
            if not first_stopped:
                break
        self.assertGreater(first_stop, 4)

    def test_an_address_that_is_added_during_a_removal_stays(self):
        for stop in itertools.count(1):
            self.begin_with(FIRST)
            removal, stopped = self.remove_until(stop, FIRST)
            self.ip("a", f"address add {FOREIGN} dev lan")
            self.finish(removal)
            self.assertEqual([FOREIGN], self.addresses("a"), f"stop at {stop}")
            if not stopped:
                break
        self.assertGreater(stop, 2)

    def test_a_removal_that_ends_late_does_not_endanger_addresses_that_were_added_meanwhile(self):
        for stop in itertools.count(1):
            self.begin_with(FIRST)
            late, stopped = self.remove_until(stop, FIRST)
            for address in (SECOND, FOREIGN):
                self.ip("a", f"address add {address} dev lan")
            second, _ = self.remove_until(3, SECOND)  # it has listed the addresses and read the setting
            self.finish(late)
            self.finish(second)
            self.assertEqual([FOREIGN], self.addresses("a"), f"stop at {stop}")
            if not stopped:
                break
