"""The base class of the tests with real container engines."""

import contextlib
import sys
import unittest

from harness.container import cgroup_mount
from harness.debian import eventually, require
from harness.engine_site import EngineSite


class EngineCase(unittest.TestCase):
    """The tests of a class share one cluster. None may leave two writers at once in the log."""

    @classmethod
    def setUpClass(cls):
        require("debootstrap", "ip", "nft", "nsenter", "unshare")
        if cgroup_mount() is None:
            raise unittest.SkipTest("cgroup v2 is not mounted")
        cls.site = EngineSite(cls.enterClassContext(contextlib.ExitStack()))
        cls.machines, cls.a = cls.site.machines, cls.site.machines["a"]
        cls.site.form_cluster()

    def setUp(self):
        self.site.network.heal()
        self.site.writes.write_text("")

    def tearDown(self):
        print(self.a.attempt("koi status; koi failovers").stdout, file=sys.stderr)
        for machine in self.machines.values():
            print(machine.attempt("journalctl -u koinode -n 40 -o cat").stdout, file=sys.stderr)
        runs = self.site.runs()
        self.assertEqual(len(set(runs)), len(runs), f"two containers wrote at once: {runs[:20]}")

    def await_status(self, *words):
        def says():
            text = " ".join(self.a.attempt("koi status").stdout.split())
            return all(word in text for word in words)

        eventually(says, f"koi status says {words}")

    def cut_cable(self, meanwhile=lambda _: None):
        """Cuts the master off until another node writes."""
        master = self.site.await_writer()
        self.site.network.unplug(master, "lan")
        self.site.await_writer(but=master)
        meanwhile(self.machines[master])
        self.site.network.heal()
        self.site.await_ok()

    def kill_daemon(self):
        master = self.site.await_writer()
        self.machines[master].run("systemctl kill --kill-whom=main --signal=KILL koinode")
        self.site.await_writer(but=master)
        self.site.await_ok()

    def reboot(self):
        master = self.site.await_writer()
        self.site.reboot(master, lambda: self.site.await_writer(but=master))
        self.site.await_ok()

    def signal(self, machine, name, programs):
        """Signals these programs of one machine, which has a pid namespace of its own."""
        return machine.attempt(f"kill -{name} $(pidof {programs})")
