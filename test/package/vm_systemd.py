"""The .deb on a real kernel, under systemd, with a watchdog: `bin/test --vm`. Two boots."""

import platform
import re
import shutil
import sys
import tempfile
import unittest
from pathlib import Path

from harness import debian
from harness.debian import require, run
from harness.vm import SHELL_UNIT, VirtualMachine

SLOW = True

# The emulated processor is slow, so the leases are long. The watchdog's time-out is the default.
SETTINGS = """
time {
  heartbeat_interval 1s
  election_timeout 5s
  renew_interval 2s
  lease_soft 15s
  lease_hard 22s
  guard_budget 10s
}
group default {
  class watchdog
  leftovers "app.service"
}
"""

UNIT = """\
[Service]
ExecStart=/bin/sleep infinity
ExecStop=/usr/local/bin/note %p stops
"""

# A script with a leftover unit. It is demoted before the unit web, which koi runs itself.
FILES = {
    "usr/local/bin/note": '#!/bin/sh\necho "<2>note: $*" >/dev/kmsg\n',
    "etc/systemd/system/shell.service": SHELL_UNIT,
    "etc/systemd/system/app.service": UNIT,
    "etc/systemd/system/web.service": UNIT,
    "etc/koi/services/10-web/service.conf": "type systemd\nunit web.service\nrole master\n",
    "etc/koi/services/20-app/service.conf": "demote_timeout 10m\nstatus_timeout 2m\nstatus_interval 10s\n",
    "etc/koi/services/20-app/promote": "#!/bin/sh\nsystemctl start app && touch /run/promoted\n",
    "etc/koi/services/20-app/status": "#!/bin/sh\n[ -e /run/promoted ] && exit 90\nexit 91\n",
    "etc/koi/services/20-app/stop": "#!/bin/sh\n[ ! -e /run/fail ]\n",
    "etc/koi/services/20-app/demote": """#!/bin/sh
[ ! -e /run/fail ] || exit 1
sleep 5 # in which systemd would stop both units
note demote sees $(systemctl is-active app web)
systemctl stop app && rm -f /run/promoted
""",
    "etc/modules-load.d/watchdog.conf": "lpc_ich\niTCO_wdt\n",
    "etc/hostname": "a\n",
    "etc/hosts": "127.0.0.1 localhost a\n",
}

# They only make the boot longer.
UNNEEDED_UNITS = "getty.target timers.target systemd-udev-trigger systemd-logind ldconfig e2scrub_reap"

# With Intel's watchdog. The clock counts instructions and skips idle time, so the host's load has no effect.
MACHINE = """-icount shift=0,sleep=off -rtc clock=vm -machine q35 -global ICH9-LPC.noreboot=false
    -action watchdog=reset -drive file=disk.img,format=raw,if=virtio,cache=unsafe"""

MAIN_PID = "$(systemctl show -P MainPID koinode)"


class SystemdTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        require("qemu-system-x86_64", "debootstrap", "mke2fs", "dpkg-deb")
        if platform.machine() != "x86_64":
            raise unittest.SkipTest("needs x86_64")
        package, cls.root = debian.deb(), debian.bootable_root()
        cls.folder = Path(cls.enterClassContext(tempfile.TemporaryDirectory(prefix="koi-vm-")))
        root = cls.folder / "root"
        run("cp", "-a", cls.root, root)
        for name, text in FILES.items():
            (root / name).parent.mkdir(parents=True, exist_ok=True)
            (root / name).write_text(text)
            (root / name).chmod(0o755 if text.startswith("#!") else 0o644)
        shutil.copy(package, root / "koi.deb")
        debian.chroot(
            root,
            "dpkg --install koi.deb; rm koi.deb; systemctl enable shell; systemd-machine-id-setup"
            f"; systemctl mask {UNNEEDED_UNITS}"
            "; koi init -f /etc/koi/koi.conf --name a --address a=127.0.0.1",
        )
        with open(root / "etc/koi/koi.conf", "a") as conf:
            conf.write(SETTINGS)
        run("mke2fs", "-q", "-t", "ext4", "-d", root, cls.folder / "clean.img", "2G")
        shutil.rmtree(root)

    def setUp(self):
        run("cp", "--sparse=always", self.folder / "clean.img", self.folder / "disk.img")
        self.vm = VirtualMachine(self.root, self.folder, MACHINE, "iTCO_wdt.nowayout=1")
        self.addCleanup(self.vm.close)
        self.addCleanup(lambda: print(self.vm.console(), file=sys.stderr))
        self.vm.boot()
        self.vm.send("journalctl -f -u koinode -o short-monotonic </dev/null >/dev/ttyS0 2>&1 &")
        self.until("test -e /dev/watchdog")

    def until(self, condition):
        self.vm.run(f"timeout 300 sh -c 'until {condition}; do sleep 2; done'")

    def show(self, name):
        return self.vm.run(f"systemctl show -P {name} koinode").strip()

    def set_watchdog_timeout(self):
        self.vm.run("echo 'watchdog { timeout 15s }' >>/etc/koi/koi.conf")

    def await_master(self):
        self.until("test -e /run/promoted")
        self.until('systemctl show -P StatusText koinode | grep -qx "Master of default"')
        self.vm.run("systemctl is-active app.service; systemctl is-active web.service")

    def test_from_start_to_poweroff(self):
        code, said = self.vm.attempt("koi config check")
        with self.subTest("config check"):
            self.assertEqual(1, code, said)
            self.assertIn("(iTCO_wdt) rejects a timeout of 1 s. Set watchdog.timeout to 10s", said)

        pid = self.vm.run(f"systemctl start koinode; kill -USR1 {MAIN_PID}; echo {MAIN_PID}").strip()
        self.vm.run("systemctl reload koinode")
        self.until('journalctl -u koinode | grep -q "rejects a timeout"')
        said = " ".join(self.vm.attempt("koi status -t 2m")[1].split())
        with self.subTest("status"):
            self.assertIn("the shortest that it accepts is 6 s. Set watchdog.timeout to 6s", said)

        with self.subTest("real-time priority"):
            self.assertIn("SCHED_RR", self.vm.run(f"chrt -p {pid}"))
            self.assertNotIn("cpu", self.vm.run("cat /sys/fs/cgroup/system.slice/cgroup.subtree_control"))

        self.vm.run("cp /etc/koi/koi.conf /root; echo 'mistake {' >>/etc/koi/koi.conf")
        self.assertNotEqual(0, self.vm.attempt("systemctl reload koinode")[0])
        self.vm.run("cp /root/koi.conf /etc/koi")
        self.set_watchdog_timeout()
        self.vm.run("systemctl reload koinode")
        self.await_master()
        self.assertEqual((pid, "running"), (self.show("MainPID"), self.show("SubState")))

        self.vm.send("dmesg -n 7; systemd-analyze log-target kmsg; systemctl poweroff")
        self.assertEqual("guest-shutdown", self.vm.await_end())
        console = self.vm.console()
        notes = re.findall(r"note: ([a-z ]+)", console)
        self.assertEqual(["demote sees active active", "app stops", "web stops"], notes)
        self.assertIn("Sending SIGTERM to remaining processes", console)
        self.assertNotRegex(console, r"(Waiting for process|Sending SIGKILL to PID).*koi-guard")

    def test_the_watchdog_resets_only_a_machine_that_cannot_demote(self):
        self.set_watchdog_timeout()
        self.vm.run("systemctl start koinode")
        self.await_master()
        self.vm.run("systemctl stop koinode")
        self.assertEqual("success", self.show("Result"))
        self.assertEqual("inactive\ninactive\n", self.vm.attempt("systemctl is-active app web")[1])
        self.vm.run("systemctl kill --kill-whom=all koinode || true; sleep 35")  # over twice the time-out

        self.vm.run("systemctl start koinode")
        self.await_master()
        self.vm.run(f"touch /run/fail; kill -9 {MAIN_PID}; note killed")
        self.vm.send("while sleep 1; do note alive $(cat /sys/class/watchdog/watchdog0/timeleft); done")
        self.assertEqual("watchdog", self.vm.await_end())
