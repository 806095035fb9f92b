"""A script's call of the process that stays."""

import subprocess
import sys

from case import PATIENCE, GuardCase

# The process that listened is gone, but its socket still accepts: as for a moment after it was killed.
AGENT = f"""#!{sys.executable}
import contextlib, os, socket, sys
if sys.argv[1] != "--resident":
    with contextlib.suppress(ChildProcessError):
        os.wait()  # for the one that this call has started
    print("answered by itself")
    sys.exit(91)
if os.fork() == 0:
    os.setsid()
    listener = socket.socket(fileno=0)
    listener.settimeout({PATIENCE})
    for _ in range(2):
        listener.accept()[0].close()
"""


class ResidentTest(GuardCase):
    def test_a_call_runs_by_itself_if_the_process_has_just_ended(self):
        agent = self.folder / "agent"
        agent.write_text(AGENT)
        agent.chmod(0o755)
        for _ in range(2):
            done = subprocess.run(
                [self.binary, "resident", "shop", agent, "status"],
                capture_output=True,
                text=True,
                timeout=PATIENCE,
            )
            self.assertEqual((91, "answered by itself\n", ""), (done.returncode, done.stdout, done.stderr))
