"""The launcher holds a script back while `koi service refresh` replaces the files of its service."""

import fcntl
import time

from board import BASE
from case import EPOCH, Armed


class RefreshTest(Armed):
    def test_a_script_waits_for_a_refresh_but_not_for_ever(self):
        self.cell.fill("shop", EPOCH)
        with open(self.folder / ".template", "w") as stamp:
            fcntl.lockf(stamp, fcntl.LOCK_EX)
            begin = time.monotonic()
            self.launch(1, BASE, EPOCH, self.script("status"))
            self.ending(1)
            self.assertGreaterEqual(time.monotonic() - begin, 1)
        self.assertEqual(["status"], self.names())
