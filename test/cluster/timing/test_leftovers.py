"""A virtual address that promote adds and nothing but koi removes: it is never on two machines."""

import subprocess
import unittest

from harness.case import ClusterCase, also_quick, timing
from harness.machines import now

# Others beside it make a lease lapse that is to hold: see test/side_by_side.py.
ALONE = True

ADDRESS = "10.9.0.99"
PROMOTE = f"#!/bin/sh\nexec ip address add {ADDRESS}/24 dev lan\n"
DEMOTE = "#!/bin/sh\nexit 0\n"


class LeftoversTest(ClusterCase):
    rest = timing("time {\n  profile fast\n}\n") + f"group default {{\n  leftovers {ADDRESS}\n}}\n"

    @classmethod
    def build(cls):
        super().build()
        for machine in cls.site.machines.values():
            folder = machine.folder / "etc/services/2-address"
            folder.mkdir()
            for name, text in (("promote", PROMOTE), ("demote", DEMOTE)):
                (folder / name).write_text(text, encoding="ascii")
                (folder / name).chmod(0o755)

    def having(self):
        """The machines that have the address."""
        return [name for name in self.site.machines if f" {ADDRESS}/" in subprocess.run(
            ["ip", "-n", self.site.network.machine(name), "-o", "address", "show", "dev", "lan"],
            text=True, stdout=subprocess.PIPE, check=True).stdout]

    def moved(self, master, since):
        """The old master has no address once another is promoted; then only the current master has it."""
        self.promoted(since, other_than=master)
        self.assertNotIn(master, self.having())
        self.eventually(lambda: len(having := self.having()) == 1 and having == self.site.log.masters(),
                        "only the master has the address")

    def test_after_a_demote_that_left_it_behind_it_is_removed_before_another_is_promoted(self):
        master = self.settle()
        self.eventually(lambda: self.having() == [master], "the master has the address")
        begin = now()
        self.obeyed(self.site[master], "promote", self.site.others(master)[0].name)
        self.moved(master, begin)

    @also_quick
    def test_the_guards_of_a_killed_daemon_remove_it(self):
        master = self.settle()
        begin = now()
        self.site[master].kill_daemon()
        self.moved(master, begin)

    def test_a_demote_that_hangs_does_not_keep_it(self):
        master = self.settle()
        self.site[master].order("demote", "hangs")
        self.addCleanup(self.site[master].order, "demote", None)
        begin = now()
        self.site[master].kill_daemon()
        self.moved(master, begin)

    def test_what_a_run_left_whose_guards_died_with_it_goes_before_any_script_is_through(self):
        master = self.settle()
        old, begin = self.site[master], now()
        old.kill()  # its address stays, as where somebody kills all of koi
        successor = self.promoted(begin, other_than=master).node
        for action in ("demote", "stop"):
            old.order(action, "takes 10")
            self.addCleanup(old.order, action, None)
        old.start()
        self.eventually(lambda: self.having() == [successor], f"only {successor} has the address", 8)


if __name__ == "__main__":
    unittest.main()
