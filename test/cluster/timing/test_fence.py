"""A group of class fence: nobody is promoted before the agent has turned the old master's machine off."""

from harness.machines import now
from store_case import StoreCase

# Others beside it make a lease lapse that is to hold: see test/side_by_side.py.
ALONE = True

AGENT = """#!/bin/sh
# Turns nothing off: it says whom it was asked for, and does what the test wants.
echo "$KOI_GROUP $KOI_FENCE_NODE $*" >> {folder}/asked
test -f {folder}/works
"""


class FenceTest(StoreCase):
    rest = """\
time {
  profile fast
}
group default {
  class fence
}
fence {
  command "/etc/koi/fence --off"
}
"""

    @classmethod
    def build(cls):
        super().build()
        for machine in cls.site.machines.values():
            agent = machine.folder / "etc/fence"
            agent.write_text(AGENT.format(folder=cls.site.folder), encoding="ascii")
            agent.chmod(0o755)

    def asked(self):
        file = self.site.folder / "asked"
        return file.read_text(encoding="ascii").splitlines() if file.exists() else []

    def test_the_next_master_waits_for_the_agent(self):
        master = self.settle()
        other = self.site.others(master)[0]
        self.site[master].kill()
        begin = now()
        self.eventually(lambda: self.asked() == [f"default {master} --off {master}"] * 2, "it is asked again")
        self.assertEqual([], self.site.log.moves(begin))
        problems = self.eventually(lambda: (other.status() or {}).get("problems"), "it is told")
        self.assertIn("the agent failed: exit code 1", str(problems))
        (self.site.folder / "works").touch()
        self.promoted(begin, other_than=master)
        self.assert_proof(other, "it was fenced")
