"""A cluster fences its master with the real fence_dummy, whose machines are files that say on or off."""

import os
import unittest

from harness.case import LONG_LEASE, slow
from harness.machines import now
from store_case import StoreCase

AGENT = "/usr/sbin/fence_dummy"
SECRET = "not-for-the-log"


@slow
@unittest.skipUnless(os.access(AGENT, os.X_OK), "fence_dummy is missing: install fence-agents")
class FenceAgentTest(StoreCase):
    @classmethod
    def build(cls):
        nodes = ""
        for name in cls.names:
            cls.power(name).write_text("on", encoding="ascii")
            nodes += f'  node {name} {{ status_file "{cls.power(name)}" }}\n'
        defaults = f"  defaults {{\n    agent fence_dummy\n    password {SECRET}\n  }}\n"
        cls.rest = f"{LONG_LEASE}group default {{ class fence }}\nfence {{\n{defaults}{nodes}}}\n"
        super().build()

    @classmethod
    def power(cls, name):
        return cls.site.folder / f"power-{name}"

    def test_only_the_failed_master_is_switched_off(self):
        master = self.settle()
        begin = now()
        self.site[master].kill()
        self.promoted(begin, other_than=master)
        powers = {name: self.power(name).read_text(encoding="ascii") for name in self.names}
        self.assertEqual({name: "off" if name == master else "on" for name in self.names}, powers)
        others = self.site.others(master)
        self.assert_proof(others[0], "it was fenced")
        self.assertNotIn(SECRET, others[0].koi("config", "list").stdout)
        logs = "".join(m.log.read_text(errors="replace") for m in self.site.machines.values())
        self.assertIn("password=(hidden)", logs)  # fence_dummy has no password, and prints the line
        self.assertNotIn(SECRET, logs)
