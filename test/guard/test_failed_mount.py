"""A file system that has failed, as XFS after an I/O error: statx gives EIO, and umount still works."""

import os
import subprocess
import tempfile
import unittest
from pathlib import Path

from harness import native

# Preloaded into the guard: every statx fails.
FAILING_STATX = "#include <errno.h>\nint statx(void) { errno = EIO; return -1; }\n"


class FailedMountTest(unittest.TestCase):
    def setUp(self):
        if native.compiler() is None:
            self.skipTest("no C compiler")
        if os.geteuid() != 0:
            self.skipTest("not root: a mount namespace cannot be made")
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="koi-mount-")))
        self.library = self.folder / "statx.so"
        command = [native.compiler(), "-shared", "-fPIC", "-x", "c", "-o", self.library, "-"]
        subprocess.run(command, input=FAILING_STATX, text=True, check=True)
        self.mount = self.folder / "data"
        self.mount.mkdir()

    def remove_after(self, *commands):
        """Prints the exit code, then how many mounts are left at the path."""
        guard = native.compiled(sanitized=False)
        remove = f"LD_PRELOAD={self.library} '{guard}' remove {self.mount}; echo $?"
        text = "\n".join((*commands, remove, f"grep -c ' {self.mount} ' /proc/self/mountinfo"))
        done = subprocess.run(
            ["unshare", "-m", "sh", "-c", text], capture_output=True, text=True, check=False
        )
        return done.stdout.split()

    def test_it_is_unmounted_and_so_is_one_below_it(self):
        mount = f"mount -t tmpfs data {self.mount}"
        self.assertEqual(["0", "0"], self.remove_after(mount, mount))

    def test_one_that_is_in_use_is_not_reported_gone(self):
        self.assertEqual(
            ["1", "1"], self.remove_after(f"mount -t tmpfs data {self.mount}", f"cd {self.mount}")
        )
