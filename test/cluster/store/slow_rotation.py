"""`koi key rotate` with real daemons and guards."""

import signal
import unittest

from harness.machines import now
from lifecycle_case import CONF, LifecycleCase


class Rotation(LifecycleCase):
    names = ("a", "b", "c", "d")

    def key(self, name):
        return (self.site[name].folder / "etc/koi.key").read_text(encoding="ascii")

    def test_the_key_changes_under_a_running_master(self):
        master = self.three()
        other = next(name for name in "cb" if name != master)
        old, unused, since = self.key("a"), self.token("a"), now()

        self.stop(other)
        self.refused(master, ("key", "rotate"), f"would be locked out: {other}")
        self.assertEqual(old, self.key(master))
        self.site[other].start()
        self.eventually(self.site.settled, "all are well")

        # A node that cannot take the key interrupts the rotation, and the next run finishes it.
        file = self.site[other].folder / "etc/koi.key"
        file.chmod(0o644)
        self.refused(master, ("key", "rotate"), f"node {other}: cannot replace /etc/koi/koi.key")
        file.chmod(0o600)
        self.assertIn("resuming", self.obeyed(self.site[other], "key", "rotate"))
        self.assertEqual({self.key("a")}, {self.key(name) for name in "bc"})
        self.assertNotIn(old.split()[-1], self.key("a"))
        self.assertEqual(0o600, file.stat().st_mode & 0o777)
        self.assertIn("the configuration is unchanged", self.obeyed(self.site[master], "reconfigure"))
        self.assertEqual([], [line for line in self.site.log.moves(since) if line.node == master])

        self.refused("d", ("join", unused, *CONF), "the key was rotated since")
        self.join("d", self.token("b"), "--no-elector")
        self.assertEqual(self.key("a"), self.key("d"))
        self.eventually(self.site.settled, "all hear d")

        # Only a ticket under the new key tells the others that the guards have demoted.
        since = now()
        self.site[master].process.send_signal(signal.SIGKILL)
        self.site[master].exit_code()
        self.promoted(since, other_than=master)
        self.assert_proof(self.site[other], "guards")

        said = self.obeyed(self.site[other], "key", "rotate", "--without", master)
        self.assertIn("The cluster key is now", said)
        self.assertNotEqual(self.key(master), self.key("d"))
        secrets = {line for name in "abcd" for line in self.key(name).splitlines() if "service-" in line}
        self.assertEqual(1, len(secrets))


if __name__ == "__main__":
    unittest.main()
