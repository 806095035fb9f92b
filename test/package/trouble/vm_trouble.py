"""The troubles that need a kernel of their own: the limit of processes, the OOM killer and the clock.

One node runs PostgreSQL with a virtual IP, and in another group a program that leaks on request. A plain
server beside it shows what clients can expect.
"""

import json
import platform
import shutil
import sys
import tempfile
import unittest
from pathlib import Path

from harness import debian
from harness.debian import require, run
from harness.vm import SHELL_UNIT, VirtualMachine

SLOW = ALONE = True
LIMIT = 300

# The emulated processor is slow, so the leases are long.
SETTINGS = """
time {
  heartbeat_interval 1s
  election_timeout 5s
  renew_interval 2s
  lease_soft 15s
  lease_hard 22s
  guard_budget 10s
}
group jobs { }
"""

LEAK = """#!/usr/bin/perl
sleep 1 until -e "/run/leak-processes" or -e "/run/leak-memory";
if (unlink "/run/leak-memory") { fork or do { push @memory, "x" x 10_000_000 while 1 }; wait; exec $0 }
while (-e "/run/leak-processes") {
  $pid = fork;
  if (!defined $pid) { sleep 1 } elsif ($pid) { push @children, $pid } else { sleep 9999; exit }
}
kill 9, @children;
1 while wait > 0;
exec $0;
"""

# Each line of /run/failed is a write through a new connection that only the plain server has taken.
CLIENT = """#!/bin/sh
write() { /usr/lib/postgresql/15/bin/psql -XqAt "$1 user=postgres" -c 'SELECT txid_current()' 2>&1; }
while sleep 3; do
  if write "port=5433" >/dev/null && ! said=$(write "host=192.0.2.10 password=x"); then
    echo "$said" >>/run/failed
  fi
  echo >>/run/rounds
done
"""

FILES = {
    "usr/local/bin/leak": LEAK,
    "usr/local/bin/client": CLIENT,
    "etc/systemd/system/shell.service": SHELL_UNIT,
    "etc/systemd/system.conf.d/small.conf": f"[Manager]\nDefaultTasksMax={LIMIT}\n",
    "etc/koi/groups/jobs/10-leak/service.conf": "type run\ncommand /usr/local/bin/leak\nrole any\n",
    # Its demotion must start a program, although its group can start none.
    "etc/koi/groups/jobs/20-app/promote": "#!/bin/sh\nulimit -n >/run/promoted\n",
    "etc/koi/groups/jobs/20-app/demote": "#!/bin/sh\n/bin/true && rm -f /run/promoted && : >/run/demoted\n",
    "etc/hostname": "a\n",
    "etc/hosts": "127.0.0.1 localhost a\n",
}

UNNEEDED_UNITS = "getty.target timers.target systemd-udev-trigger systemd-logind ldconfig e2scrub_reap"

# The clock counts instructions and skips idle time, so the host's load has no effect.
MACHINE = """-icount shift=0,sleep=off -rtc clock=vm -machine q35
    -drive file=disk.img,format=raw,if=virtio,cache=unsafe"""

UNIT = "/sys/fs/cgroup/system.slice/koinode.service"
TREES = f"{UNIT}/koi-*-????????????"
JOBS = f"{TREES}/jobs"
MAIN_PID = "$(systemctl show -P MainPID koinode)"
POSTMASTER = "$(head -n 1 /var/lib/postgresql/15/main/postmaster.pid)"
SQL = "runuser -u postgres -- /usr/lib/postgresql/15/bin/psql -XqAt"


def root_with_postgresql():
    name = f"{debian.SUITES[12]}-kernel-postgresql"
    with debian.building(name) as root:
        if root:
            run("cp", "-a", debian.bootable_root(), root)
            debian.install_stopped(root, "postgresql iproute2 procps kmod")
    return debian.CACHE / name


class GuestTroubleTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        require("qemu-system-x86_64", "debootstrap", "mke2fs", "dpkg-deb")
        if platform.machine() != "x86_64":
            raise unittest.SkipTest("needs x86_64")
        kernel = root_with_postgresql()
        folder = Path(cls.enterClassContext(tempfile.TemporaryDirectory(prefix="koi-vm-")))
        cls.make_disk(kernel, folder)
        cls.vm = VirtualMachine(kernel, folder, MACHINE, "")
        cls.addClassCleanup(cls.vm.close)
        cls.addClassCleanup(lambda: print(cls.vm.console(), file=sys.stderr))
        cls.vm.boot()
        cls.vm.send("journalctl -f -u koinode -o short-monotonic </dev/null >/dev/ttyS0 2>&1 &")
        cls.vm.run(
            """cd /; ip link add eth0 type dummy; ip address add 192.0.2.1/24 dev eth0; ip link set eth0 up
            pg_ctlcluster 15 plain start
            koi service add postgresql; koi service add vip address=192.0.2.10/24
            systemctl start koinode"""
        )
        cls.await_masters()
        cls.vm.run(f"""{SQL} -c "ALTER USER postgres PASSWORD 'x'"; systemd-run --unit client client""")
        cls.upgrade()

    @classmethod
    def make_disk(cls, kernel, folder):
        root = folder / "root"
        run("cp", "-a", kernel, root)
        shutil.copy(debian.released_deb(), root / "released.deb")
        shutil.copy(debian.deb(), root / "koi.deb")
        for name, text in FILES.items():
            (root / name).parent.mkdir(parents=True, exist_ok=True)
            (root / name).write_text(text)
            (root / name).chmod(0o755 if text.startswith("#!") else 0o644)
        debian.chroot(
            root,
            f"""dpkg --install released.deb; systemctl enable shell; systemd-machine-id-setup
            systemctl mask {UNNEEDED_UNITS}; systemctl disable postgresql
            pg_createcluster 15 plain --port 5433 -- --auth trust
            koi init -f /etc/koi/koi.conf --name a --address a=127.0.0.1""",
        )
        with open(root / "etc/koi/koi.conf", "a") as conf:
            conf.write(SETTINGS)
        run("mke2fs", "-q", "-t", "ext4", "-d", root, folder / "disk.img", "3G")
        shutil.rmtree(root)

    @classmethod
    def upgrade(cls):
        """The groups of the last release get their limits without a restart."""
        before = cls.vm.run(f"echo {POSTMASTER}")
        cls.vm.run("dpkg --install /koi.deb")
        cls.until(f"grep -qsx {LIMIT} {JOBS}/pids.max")
        cls.vm.run("koi upgrade finalize -t 2m")
        assert before == cls.vm.run(f"echo {POSTMASTER}")

    @classmethod
    def until(cls, condition):
        cls.vm.run(f"for i in $(seq 300); do if {condition}; then exit 0; fi; sleep 2; done; exit 1")

    @classmethod
    def await_masters(cls):
        cls.until("test -e /run/promoted && ip address | grep -q 192.0.2.10/")

    def setUp(self):
        self.addCleanup(self.vm.run, "rm -f /run/leak-processes")
        self.await_masters()
        self.await_health()
        self.before = self.processes()

    def await_health(self):
        for _ in range(20):
            problems = json.loads(self.vm.attempt("koi status -o json -t 2m 2>/dev/null")[1])["problems"]
            codes = {each["code"] for each in problems if not each["notice"]}
            if not codes:
                break
            self.vm.run("sleep 10")
        self.assertEqual(set(), codes, problems)
        self.vm.run(": >/run/failed")

    def processes(self):
        return self.vm.run(f"echo {MAIN_PID} {POSTMASTER}")

    def assert_undisturbed(self, rounds=6):
        self.vm.run(": >/run/rounds")
        self.until(f"test $(wc -l </run/rounds) -ge {rounds}")
        self.assertEqual("", self.vm.run("cat /run/failed"))
        self.assertEqual(self.before, self.processes())

    def leak_processes(self):
        self.vm.run("touch /run/leak-processes")
        self.until(f"test $(cat {JOBS}/pids.current) -ge $(cat {JOBS}/pids.max)")

    def status(self):
        return " ".join(self.vm.attempt("koi status -t 2m")[1].split())

    def test_a_leak_of_processes_stays_in_its_group(self):
        self.leak_processes()
        self.assert_undisturbed()
        self.assertIn(f"The group jobs has reached its limit of {LIMIT} processes", self.status())
        self.assertIn("SCHED_RR", self.vm.run(f"chrt -p {MAIN_PID}"))
        self.vm.run("systemctl reload koinode")

    def test_the_guards_demote_a_group_at_its_limit_and_koinode_restarts(self):
        self.leak_processes()
        self.vm.run(f"rm -f /run/demoted; kill -9 {MAIN_PID}")
        self.until("test -e /run/demoted")
        self.vm.run("rm /run/leak-processes")
        self.await_masters()
        self.assertEqual("1\n", self.vm.run("systemctl show -P NRestarts koinode"))
        self.until(f"grep -qsx {LIMIT} {JOBS}/pids.max")

    def test_a_demotion_that_cannot_start_its_programs_is_left_to_the_guards(self):
        self.leak_processes()
        self.addCleanup(
            self.vm.run, "rm /run/leak-processes; koi recover a -t 2m; koi elect --group jobs -t 2m"
        )
        self.vm.run("rm -f /run/demoted; koi demote --group jobs -t 5m")
        self.vm.run("test -e /run/demoted && test ! -e /run/promoted")

    def test_a_limit_of_the_unit_leaves_koi_and_the_other_group_a_reserve(self):
        self.addCleanup(self.until, f"grep -qsx {LIMIT} {JOBS}/pids.max")
        self.addCleanup(self.vm.run, "systemctl revert koinode; systemctl daemon-reload")
        self.vm.run("systemctl set-property --runtime koinode TasksMax=600")
        self.until(f"grep -qsx 413 {JOBS}/pids.max")
        self.leak_processes()
        self.assert_undisturbed()

    def test_a_database_whose_checks_cannot_start_is_left_running(self):
        limit = f"$(echo {TREES}/default/pids.max)"
        self.addCleanup(self.vm.run, f"echo {LIMIT} >{limit}")
        self.vm.run(f"echo 1 >{limit}; pkill -9 -f drivers.*--resident; sleep 45")
        self.assertIn("cannot check the service: the group or the machine is at its limit", self.status())
        self.vm.run(f"echo {LIMIT} >{limit}")
        self.await_health()
        self.assert_undisturbed()

    def test_the_oom_killer_takes_the_program_that_has_the_memory(self):
        self.vm.run("rm /run/promoted; systemctl restart koinode")  # the release gave no ranks
        self.setUp()
        backend = "$(pgrep -P " + POSTMASTER + " | head -n 1)"
        ranks = " ".join(
            f"/proc/{pid}/oom_score_adj" for pid in (MAIN_PID, POSTMASTER, backend, "$(pgrep -x leak)")
        )
        self.assertEqual(["-999", "-900", "0", "0"], self.vm.run(f"cat {ranks}").split())
        self.assertGreaterEqual(int(self.vm.run("cat /run/promoted")), 65535)  # Redis's unit has the most
        self.vm.run("touch /run/leak-memory")
        self.until("dmesg | grep -q 'Killed process .* (leak)'")
        self.assert_undisturbed()

    def test_the_clock_steps(self):
        for step in ("+1 day", "-1 day"):
            self.vm.run(f"date -s '{step}'")
            self.assert_undisturbed(rounds=12)
        self.await_health()
