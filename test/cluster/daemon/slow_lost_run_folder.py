"""A node loses its daemon, its guards and its run folder while its master is suspended."""

import os
import shutil
import signal
import unittest
from pathlib import Path

from harness.case import LONG_LEASE, ClusterCase
from harness.cluster import is_dead


class LostRunFolderTest(ClusterCase):
    names = ("a",)
    cluster = "electors a"
    rest = LONG_LEASE

    @classmethod
    def build(cls) -> None:
        cls.site.use_cgroups()
        if cls.site.cgroups is None:
            raise unittest.SkipTest("no cgroup v2")
        super().build()
        services = cls.site["a"].folder / "etc/services"
        shutil.rmtree(services / "1-witness")
        (worker := services / "1-worker").mkdir()
        (worker / "service.conf").write_text("type script\nsuspend true\n")
        # No script ends these processes, so only their trees lead to them.
        for action in ("start", "promote", "demote", "stop"):
            text = "setsid sleep 600 >/dev/null 2>&1 &" if action in ("start", "promote") else "exit 0"
            (worker / action).write_text(f"#!/bin/sh\n{text}\n")
            (worker / action).chmod(0o755)

    def frozen_trees(self) -> list[Path]:
        files = (self.site.cgroups.folder / "a").glob("koi-*/default/*/cgroup.events")
        return [file.parent for file in files if "frozen 1" in file.read_text()]

    def test_the_next_daemon_names_and_kills_the_frozen_processes(self) -> None:
        machine = self.site["a"]
        self.settle()
        os.kill(machine.process.pid, signal.SIGSTOP)
        self.eventually(lambda: len(self.frozen_trees()) == 2, "the guards freeze the group")
        trees = self.frozen_trees()
        frozen = [int(pid) for tree in trees for pid in (tree / "cgroup.procs").read_text().split()]
        self.assertGreaterEqual(len(frozen), 2)
        # A helper that still ran would act on the death of another.
        helpers = machine.helpers("guard") + machine.helpers("launcher")
        for number in (signal.SIGSTOP, signal.SIGKILL):
            for pid in helpers:
                os.kill(pid, number)
        machine.kill_daemon()
        shutil.rmtree(machine.folder / "run")
        (machine.folder / "run").mkdir(mode=0o700)
        self.assertFalse(any(map(is_dead, frozen)))

        logged = len(machine.said())
        self.settle()

        self.assertEqual([], [pid for pid in frozen if not is_dead(pid)])
        self.assertEqual([], self.frozen_trees())
        self.assertIn(f"{trees[0].parent.parent.name}/default", machine.said(logged))
