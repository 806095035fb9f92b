"""Three daemons in network namespaces of the arm64 guest. vm_arm64.py runs this module there."""

import subprocess
from pathlib import Path

from harness.case import ClusterCase
from harness.vip_site import V4, V6, add_vips, holders

TIME = """\
time {
  profile relaxed
  heartbeat_interval 1s
  election_timeout 4s
  renew_interval 2s
  lease_soft 12s
  lease_hard 16s
  guard_budget 8s
}
"""


class FailoverTest(ClusterCase):
    rest = TIME

    def await_holder(self, other_than=None):
        def promoted():
            ends = [line for line in self.site.log.lines() if (line.action, line.word) == ("promote", "end")]
            return ends and ends[-1].node != other_than and ends[-1].node

        name = self.eventually(promoted, f"a node other than {other_than} is promoted", 300)
        for address in (V4, V6):
            self.eventually(lambda a=address: holders(self.site, a) == [name], f"only {name} has {address}")
            self.eventually(lambda a=address: self.site.network.reaches("client", a), f"{address} answers")
        return self.site[name]

    def show_logs(self):
        """On the console, because a run takes minutes."""
        logs = [machine.log for machine in self.site.running()]
        self.addCleanup(self.enterContext(subprocess.Popen(["tail", "-f", *logs])).kill)

    def test_the_addresses_leave_a_daemon_that_is_killed(self):
        # Verifying classes is slow under emulation, and does not depend on the processor.
        self.site.environment["_JAVA_OPTIONS"] = "-XX:-BytecodeVerificationRemote"
        self.site.environment["KOI_PRIORITY"] = "normal"
        add_vips(self.site)
        self.site.start()
        self.show_logs()
        first = self.await_holder()
        self.assertIn("libcrypto.so.3", Path(f"/proc/{first.process.pid}/maps").read_text())
        first.kill_daemon()
        second = self.await_holder(other_than=first.name)
        status = second.koi("status", "-t", "30s", "-o", "json").stdout
        self.assertRegex(status, f'"master": ?"{second.name}"')
