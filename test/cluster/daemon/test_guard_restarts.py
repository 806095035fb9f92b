"""What the guards do for a killed daemon whose scripts were replaced or fail, and after its restart."""

import struct

from harness.case import LONG_LEASE, ClusterCase
from harness.machines import now

LEFT = 4096 + 256 + 112  # of cell 1 in RUN_DIR/cells (guard/README.md)
DAEMON, BEAT, FED = 8, 72, 136


class OneNode(ClusterCase):
    names = ("a",)
    cluster = "quorum 1"
    rest = LONG_LEASE

    @classmethod
    def write_script(cls, service, action, text):
        """Replaces the file by a rename, as deploy tools do."""
        folder = cls.site["a"].folder / "etc/services" / service
        folder.mkdir(exist_ok=True)
        fresh = cls.site["a"].folder / "scratch/script"
        fresh.write_text(f"#!/bin/sh\n{text}\n", encoding="ascii")
        fresh.chmod(0o755)
        fresh.rename(folder / action)

    def word(self, offset):
        return struct.unpack_from("=Q", (self.site["a"].folder / "run/cells").read_bytes(), offset)[0]


class CutTest(OneNode):
    PHASE, CONFIRMED = 4096 + 256 + 80, 4

    @classmethod
    def build(cls):
        super().build()
        cls.address = cls.site["a"].folder / "address"
        cls.write_script("2-address", "promote", f"touch {cls.address}")
        cls.write_script("2-address", "demote", "exit 1")
        cls.write_script("3-proxy", "start", "exit 0")
        cls.write_script("3-proxy", "stop", "exit 1")

    def test_a_replaced_demote_runs_and_a_service_with_nothing_to_confirm_does_not_block(self):
        self.settle()
        # It fails the first time, so that the guards cut.
        tried = self.site["a"].folder / "tried"
        self.write_script("2-address", "demote", f"mkdir {tried} && exit 1\nrm {self.address}")
        self.site["a"].kill_daemon()
        self.eventually(lambda: self.word(self.PHASE) == self.CONFIRMED, "the guards confirm")
        self.assertFalse(self.address.exists())


class WatchdogRestartTest(OneNode):
    loses_cells = False
    rest = LONG_LEASE + (
        "group default {\n  class watchdog\n}\nwatchdog {\n  device /run/koi/device\n  timeout 5s\n}\n"
    )

    @classmethod
    def build(cls):
        super().build()
        cls.site.use_tested_guards()
        (cls.site["a"].folder / "run/device").touch()

    def restart_and_fail_to_demote(self):
        machine = self.site["a"]
        machine.start()
        cells = machine.folder / "run/cells"
        self.eventually(lambda: cells.exists() and self.word(DAEMON) == machine.process.pid, "new cells")
        since = now()
        self.eventually(
            lambda: any(line.action == "stop" for line in self.site.log.lines(since)),
            "the new daemon's demote has failed",
        )
        beat = self.word(BEAT)
        self.eventually(lambda: self.word(BEAT) > beat + 500_000_000, "its guards have had time to feed")
        self.assertEqual(0, self.word(FED))
        self.assertNotEqual(0, self.word(LEFT))

    def test_the_device_is_not_fed_by_later_runs_until_one_confirms_the_demotion(self):
        machine = self.site["a"]
        self.settle()
        for action in ("demote", "stop"):
            machine.order(action, "fails")
        machine.kill_daemon()
        self.restart_and_fail_to_demote()

        machine.kill_daemon()
        if self.loses_cells:
            (machine.folder / "run/cells").unlink()
        self.restart_and_fail_to_demote()

        for action in ("demote", "stop"):
            machine.order(action, None)
        self.eventually(lambda: self.word(FED) != 0, "the device is fed again")


class WatchdogRestartWithoutCellsTest(WatchdogRestartTest):
    """Only the state file knows of the epoch. The new daemon waits a whole lease for the old guards."""

    loses_cells = True
    only_slow = True
