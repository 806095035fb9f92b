"""A database whose disk stalls keeps its role, with the time-outs of its template."""

import contextlib
import os
import shutil
import signal
import tempfile
import time
import unittest
from pathlib import Path

from harness import disks
from harness.case import LONG_LEASE
from harness.machines import demo
from harness.network import run

STALL_SECONDS = 35

# The last check, the server's end and the promotion take this long at most on a busy machine.
FAILOVER_SECONDS = 25


class DiskStallScenarios:
    """A mixin for a case whose `site` is a DatabaseSite. The case adds `server_pid(name)`."""

    folders = ()  # those of a machine that hold the server's data and logs
    silence_seconds = 30  # after which the manual says that a silent server has failed

    def install(self):
        self.site.install(LONG_LEASE)

    def use_connection(self, connection):
        connection.query("SELECT 1")

    def setUp(self):
        disks.require()
        if self.site.writer is None:
            type(self).disks = Path(tempfile.mkdtemp(prefix="koi-disks-"))
            unittest.addModuleCleanup(shutil.rmtree, self.disks)
            for name in self.site.data_nodes:
                self.move_to_own_disk(self.site[name])
            self.install()
            self.site.create_application(self.site.await_replicating())
            self.site.start_writer(pause=0.05, timeout=3 * STALL_SECONDS)
        self.name = self.site.await_replicating()
        self.site.await_writes()

    def move_to_own_disk(self, machine):
        """The disk's image lies on a second file system, so that freezing that one stalls the device."""
        store, disk = self.disks / f"{machine.name}-store", self.disks / machine.name
        self.enterClassContext(disks.new(store.with_suffix(".img"), store, "3G"))
        self.enterClassContext(disks.new(store / "disk.img", disk, "2G"))
        for part in ("state", *self.folders):
            folder = machine.folder / part
            run("cp", "-a", folder, disk)
            self.enterClassContext(disks.mounted("bind", disk / folder.name, folder))
        machine.log = disk / "koinode.log"

    def assert_outlasts_freeze(self, mount, meanwhile=lambda: None):
        pid = self.server_pid(self.name)
        with self.site.connect() as connection:
            with disks.frozen(mount):
                frozen = time.monotonic()
                meanwhile()
                time.sleep(frozen + STALL_SECONDS - time.monotonic())  # the fault's length
            self.site.await_writes()
            self.assertEqual(self.name, self.site.await_replicating())
            self.assertEqual(pid, self.server_pid(self.name))
            self.use_connection(connection)
        times = [row[2] - frozen for row in self.site.writer.acknowledged]
        self.assertEqual([], [at for at in times if 2 < at < STALL_SECONDS - 2], "the writes did not stall")
        self.assertEqual([], self.site.lost_rows())

    def test_a_frozen_file_system_does_not_move_the_master(self):
        self.assert_outlasts_freeze(self.disks / self.name)

    def test_a_stalled_device_does_not_move_the_master(self):
        self.assert_outlasts_freeze(self.disks / f"{self.name}-store")

    def test_a_master_that_is_suspended_while_its_device_stalls_resumes(self):
        def pull_cable():
            time.sleep(1)  # the next commit reaches the disk
            self.site.network.unplug(self.name, "lan")
            time.sleep(7)  # longer than lease_hard, and shorter than the electors wait
            self.site.network.heal()

        if self.site.cgroups is None:
            self.skipTest("no cgroup v2")
        logged = len(self.site[self.name].said())
        self.assert_outlasts_freeze(self.disks / f"{self.name}-store", pull_cable)
        self.assertIn("resumed after", self.site[self.name].said(logged))

    def test_the_master_is_replaced_if_it_hangs_on_a_working_disk(self):
        def is_replaced():
            view = self.site.others(self.name)[0].status()
            return view and view["groups"][0]["master"] not in (None, self.name)

        pid = self.server_pid(self.name)
        os.kill(pid, signal.SIGSTOP)
        try:
            demo.await_that(is_replaced, self.silence_seconds + FAILOVER_SECONDS, "another is master", 0.5)
        finally:
            with contextlib.suppress(ProcessLookupError):
                os.kill(pid, signal.SIGCONT)
        self.site.await_writes()
        self.assertEqual([], self.site.lost_rows())
