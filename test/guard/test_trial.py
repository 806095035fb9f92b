"""A guard's trial of what arming and a demotion need."""

import resource

from board import epoch_body, frame
from case import Armed


class TrialTest(Armed):
    def trial(self):
        before = len(self.said("guard0", "T"))
        self.send("guard0", frame("T", 0, epoch_body(0)))
        self.eventually(lambda: len(self.said("guard0", "T")) > before, "it answers")
        return self.said("guard0", "T")[-1]

    def test_it_names_what_is_missing_and_passes_again_afterwards(self):
        self.assertEqual(b"", self.trial())

        soft, hard = resource.prlimit(self.pids["guard0"], resource.RLIMIT_NOFILE)
        resource.prlimit(self.pids["guard0"], resource.RLIMIT_NOFILE, (5, hard))
        self.assertEqual(b"cannot open a file: Too many open files", self.trial())

        resource.prlimit(self.pids["guard0"], resource.RLIMIT_NOFILE, (soft, hard))
        self.assertEqual(b"", self.trial())
        self.assertEqual([], self.said("guard0", "A"))
