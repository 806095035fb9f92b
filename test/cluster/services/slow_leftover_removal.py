"""Without cgroups, a leftover that takes its time to go is not killed with the processes of the old epoch."""

import os

from harness.case import LONG_LEASE, ClusterCase

SYSTEMCTL = '#!/bin/sh\nsleep 1\necho "$KOI_DEMO_NODE $*" >>"$KOI_DEMO/stopped"\n'


class SlowRemovalTest(ClusterCase):
    """`ip netns exec` hides cgroup v2."""

    rest = LONG_LEASE + "group default {\n  leftovers slow.service\n}\n"

    @classmethod
    def build(cls):
        super().build()
        systemctl = cls.site.folder / "bin/systemctl"
        systemctl.parent.mkdir()
        systemctl.write_text(SYSTEMCTL, encoding="ascii")
        systemctl.chmod(0o755)
        cls.site.environment["PATH"] = f"{systemctl.parent}:{os.environ['PATH']}"

    def test_a_planned_move_waits_for_it_and_needs_no_guards(self):
        old = self.site[self.settle()]
        self.obeyed(old, "promote", self.site.others(old.name)[0].name)
        self.assertRegex((self.site.folder / "stopped").read_text(), rf"{old.name} .*stop .*slow\.service")
        self.assertNotIn("cannot be removed", old.said())
        self.assertNotIn("the guards take the group down", old.said())
