"""Units and containers with `suspend true`, against a real systemd and Podman (SAFETY S8, S9)."""

import time

from engine_case import EngineCase

from harness.debian import eventually
from harness.engine_site import REGISTRY, write
from harness.short_disturbances import disturb as disturb_briefly

ALONE = True

WRITER = """#!/bin/bash
read -r run </run/writer
for ((i = 0; ; i++)); do
  echo "$run" >>/mnt/log/writes
  ((i % 25)) || systemd-notify WATCHDOG=1
  sleep 0.02
done
"""

WRITE_ONCE = "/bin/sh -c 'cat /run/writer >>/mnt/log/writes'"
UNITS = {
    "writer.service": f"""[Unit]
Wants=job.timer
[Service]
ExecStartPre=/bin/sh -c 'echo "%H $INVOCATION_ID" >/run/writer'
ExecStart=/bin/bash /usr/local/bin/writer
ExecStopPost={WRITE_ONCE}
Restart=always
WatchdogSec=20
NotifyAccess=all
""",
    "job.timer": """[Unit]
PartOf=writer.service
[Timer]
OnActiveSec=1s
OnUnitActiveSec=1s
AccuracySec=10ms
""",
    "job.service": f"""[Unit]
After=writer.service
StartLimitIntervalSec=0
[Service]
Type=oneshot
ExecStart={WRITE_ONCE}
""",
    "session.service": "[Service]\nExecStart=/bin/sleep 1d\nPAMName=login\n",
}
SLICE = "system-koi_writer.service.slice"
FREEZE = f"/sys/fs/cgroup/system.slice/{SLICE}/cgroup.freeze"

UNIT = "service writer { template systemd  unit writer.service  status_interval 1s  suspend true }\n"
CONTAINER = f"""service app {{
  template container  image {REGISTRY}/shop:1  suspend true
  health_command "sleep 1.5"
}}
"""

# Asks the test to switch a machine off, through the folder that the machines share.
AGENT = """#!/bin/sh
arguments=$(cat)
echo "$arguments" | grep -qx action=off || exit 0
echo "$arguments" | sed -n 's/^plug=//p' >/mnt/log/request.new && mv /mnt/log/request.new /mnt/log/request
until [ -e /mnt/log/off ]; do sleep 0.1; done
"""
FENCE = """fence {
  defaults { agent /usr/local/sbin/fence_test }
  node a { plug a }
  node b { plug b }
  node c { plug c }
}
"""


class SuspendedApplicationsTest(EngineCase):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        for machine in cls.machines.values():
            write(machine, "/usr/local/bin/writer", WRITER)
            write(machine, "/usr/local/sbin/fence_test", AGENT)
            for name, text in UNITS.items():
                write(machine, f"/etc/systemd/system/{name}", text)
            machine.run("chmod 755 /usr/local/sbin/fence_test && systemctl daemon-reload")

    def apply(self, definition):
        self.site.apply("group default { }\n")
        self.site.writes.write_text("")
        return self.site.apply(definition)

    def settled_master(self):
        """The guards get their permit after the service's first check, which nothing shows."""
        self.site.await_ok()
        name = self.site.await_writer()
        time.sleep(2)
        return name

    def assert_outlasts_a_short_cut(self):
        name = self.settled_master()
        runs, before = self.site.runs(), self.resumptions(name)
        self.site.network.unplug(name, "lan")
        time.sleep(1)
        self.site.network.heal()
        eventually(lambda: self.resumptions(name) > before, "it has resumed")
        self.assertEqual(name, self.settled_master())
        self.assertEqual(runs, self.site.runs())

    def assert_outlasts_all_disturbances(self):
        name, runs = self.settled_master(), self.site.runs()
        self.machines[name].run("systemctl stop job.timer job.service")  # its job ends a long suspension
        for disturbance in disturb_briefly(self.site.network, self.machines, name):
            time.sleep(15)  # five suspensions within a minute would move the group
            self.assertEqual((name, runs), (self.settled_master(), self.site.runs()), disturbance)

    def resumptions(self, name):
        return self.machines[name].run("journalctl -u koinode -o cat").count(": resumed after ")

    def test_a_unit_outlasts_a_short_cut(self):
        said = self.site.apply(UNIT.replace("writer.service", "session.service"), refused=True)
        self.assertIn("suspend: koi cannot freeze the unit, because session.service has PAMName=", said)
        self.assertIn("killed without its stop", self.apply(UNIT.replace("suspend true", "")))
        self.assertIn("suspend true", self.a.attempt("koi doctor --production").stdout)
        self.assertIn("WatchdogSec=20", self.site.apply(UNIT))
        self.assert_outlasts_a_short_cut()
        master = self.machines[self.site.await_writer()]
        self.assertNotIn("cgroup.freeze", master.run("cat /proc/1/mountinfo"))

    def test_systemd_neither_starts_nor_thaws_a_replaced_unit(self):
        self.apply(UNIT)
        first = self.settled_master()
        machine = self.machines[first]

        def stays_frozen(_):
            pid = machine.run("systemctl show -P MainPID writer")
            for command in ("thaw writer", f"thaw {SLICE}", "thaw system.slice", f"stop {SLICE}"):
                machine.attempt(f"timeout 2 systemctl {command}")
            machine.run("systemctl daemon-reload && systemctl daemon-reexec")
            self.assertEqual(
                ("1\n", pid), (machine.run(f"cat {FREEZE}"), machine.run("systemctl show -P MainPID writer"))
            )

        def ends_after(command):
            def disturb(_):
                machine.attempt(f"timeout 20 {command}")
                eventually(lambda: machine.run(f"cat {FREEZE}") == "0\n", "it has ended", 20)
                machine.run("! systemctl is-active writer job.timer job.service && ! systemctl start writer")

            return disturb

        for disturb in (
            stays_frozen,
            ends_after("systemctl restart writer"),
            ends_after("sh -c 'systemctl daemon-reload; systemctl try-restart writer'"),
            ends_after("systemctl start writer"),  # which starts its timer
            ends_after("systemctl kill --signal=KILL writer"),
            ends_after("systemctl kill --kill-whom=main --signal=KILL koinode"),
        ):
            machine.run("systemctl stop job.timer job.service")  # or its job would end each suspension
            self.cut_cable(disturb)
            # OK needs only one successor, so the former master may still be starting its service.
            eventually(lambda: self.a.attempt(f"koi move default {first}").returncode == 0, "it moves back")
            self.assertEqual(first, self.settled_master())

    def test_a_container_outlasts_a_short_cut_and_is_replaced_after_a_long_one(self):
        self.apply(CONTAINER)
        self.assert_outlasts_a_short_cut()
        self.cut_cable()

    def test_class_fence_suspends_a_unit_and_a_container(self):
        for service in (CONTAINER, UNIT):
            self.apply(f"{FENCE}group default {{ class fence\n{service}}}\n")
            self.assert_outlasts_all_disturbances()
        request = self.site.folder / "log/request"
        self.assertFalse(request.exists())

        name = self.settled_master()
        self.site.network.unplug(name, "lan")
        eventually(request.exists, "the agent is called")
        self.assertEqual((f"{name}\n", name), (request.read_text(), self.site.runs()[-1][0]))

        def confirm():
            (self.site.folder / "log/off").touch()
            self.site.await_writer(but=name)

        self.site.reboot(name, confirm)
        self.site.network.heal()
        self.site.await_ok()
