"""Real daemons fence by SCSI reservation, with stand-ins for sg_persist and fence_scsi.

Their disk is a folder. test/storage has the same with the real programs and a real target.
"""

import re

from harness.case import LONG_LEASE
from harness.machines import now
from store_case import StoreCase

CLASS = "group default { class fence }\n"

# The disk has a file for each registered machine, which holds its key, and one if it is reserved.
SG_PERSIST = """\
#!/bin/sh
for word; do
  case $word in
    --device=*) cd "${word#*=}" || exit 15 ;;
    --param-rk=*) own=${word#*=} ;;
    --param-sark=*) other=${word#*=} ;;
  esac
done
mine=key-$(hostname)
while [ -e "slow-$(hostname)" ]; do touch waiting; sleep 0.1; done
case "$*" in
  *--read-reservation*)
    [ -e reserved ] && echo "type: Write Exclusive, registrants only" || echo "NO reservation held" ;;
  *--read-keys*) echo "registered reservation keys follow:"; cat key-* | sed 's/^/    0x/' ;;
  *--param-aptpl*) [ ! -e volatile ] || exit 5; grep -qsx "$own" "$mine" || exit 24 ;;
  *--register-ignore*) echo "$other" >"$mine" ;;
  *--register*) grep -qsx "$own" "$mine" || exit 24 ;;
  *--preempt-abort*)
    grep -qsx "$own" "$mine" || exit 24
    grep -lx "$other" key-* | grep -vx "$mine" | xargs rm -f ;;
  *) exit 1 ;;
esac
"""

FENCE_SCSI = """\
#!/bin/sh
while IFS== read -r name value; do
  case $name in action | devices | key) export "$name=$value" ;; esac
done
echo "$(hostname) $action" >>"$devices/calls"
echo "$key" >"$devices/key-$(hostname)"
touch "$devices/reserved"
"""


class ScsiCase(StoreCase):
    """a and b run the service; c is a witness."""

    nodes = {"c": "runner false\n  priority -1000"}
    rest = LONG_LEASE

    @classmethod
    def build(cls):
        folder = cls.site.folder
        cls.disk, cls.tool = folder / "disk", folder / "sg_persist"
        cls.disk.mkdir()
        for path, text in ((cls.tool, SG_PERSIST), (folder / "fence_scsi", FENCE_SCSI)):
            path.write_text(text, encoding="ascii")
            path.chmod(0o755)
        defaults = f"agent {folder}/fence_scsi\ndevices {cls.disk}\nsg_persist_path {cls.tool}"
        cls.fence = f"fence {{\ndefaults {{\n{defaults}\n}}\nnode a {{ }}\nnode b {{ }}\n}}\n"
        super().build()

    def registered(self):
        return sorted(path.name.removeprefix("key-") for path in self.disk.glob("key-*"))


class ScsiDefinitionTest(ScsiCase):
    def test_an_apply_with_a_wrong_device_changes_nothing_and_a_right_one_protects_the_group(self):
        machine = self.site[self.settle()]
        file, command = machine.folder / "etc/cluster.conf", ("apply", "--yes", "/etc/koi/cluster.conf")
        file.write_text(CLASS + self.fence.replace(f"devices {self.disk}", "devices /dev/nowhere"))
        refused = machine.koi(*command)
        self.assertEqual(1, refused.returncode, refused.stdout)
        self.assertIn("/dev/nowhere does not exist", refused.stdout)
        self.assertEqual([], self.registered())

        file.write_text(CLASS + self.fence)
        self.obeyed(machine, *command)
        self.eventually(lambda: self.registered() == ["a", "b"], "both are registered")
        master, begin = self.settle(), now()
        self.site[master].kill()
        successor = self.promoted(begin, other_than=master).node
        self.assertEqual([successor], self.registered())


class ScsiFenceTest(ScsiCase):
    @classmethod
    def build(cls):
        super().build()
        for name, machine in cls.site.machines.items():
            machine.configure(machine.conf.read_text() + CLASS + ("" if name == "c" else cls.fence))

    def calls(self):
        return (self.disk / "calls").read_text().splitlines()

    def test_a_lost_master_is_fenced_and_registers_when_it_returns(self):
        master = self.settle()
        self.assertEqual(["a", "b"], self.registered())
        begin = now()
        self.site[master].kill()
        successor = self.promoted(begin, other_than=master).node
        self.assertEqual([successor], self.registered())
        self.assert_proof(self.site[successor], "it was fenced")
        self.settle()
        self.assertEqual(["a", "b"], self.registered())
        self.obeyed(self.site[successor], "promote", master)
        self.assertEqual({"on"}, {call.split()[1] for call in self.calls()})

    def test_a_handover_and_a_reload_leave_the_master_and_its_key(self):
        machine = self.site[self.settle()]
        begin, calls, mark = now(), self.calls(), len(machine.said())
        self.assertIn("stays master", self.obeyed(machine, "handover"))
        self.eventually(lambda: re.search(r"Key \w+ is registered", machine.said(mark)), "it has checked")
        self.obeyed(machine, "config", "set", "fence.timeout", "45s")
        self.obeyed(machine, "reconfigure")
        self.assertEqual(machine.name, self.settle())
        self.assertEqual([], self.site.log.moves(begin))
        self.assertEqual(calls, self.calls())

    def test_a_demotion_without_cgroups_does_not_kill_a_check(self):
        machine = self.site[self.settle()]
        mark, slow = len(machine.said()), self.disk / f"slow-{machine.name}"
        slow.touch()
        self.eventually((self.disk / "waiting").exists, "a check waits for the disk")
        self.obeyed(machine, "promote", "a" if machine.name == "b" else "b")
        slow.unlink()
        self.settle()
        self.assertNotIn("Not a candidate", machine.said(mark))

    def test_a_disk_that_forgets_its_reservation_is_named_and_used(self):
        machine = self.site[self.settle()]
        (self.disk / "volatile").touch()
        self.addCleanup((self.disk / "volatile").unlink)
        self.eventually(lambda: "forgets its reservation" in machine.koi("status").stdout, "status names it")
        self.obeyed(machine, "promote", "a" if machine.name == "b" else "b")

    def test_without_sg_persist_the_master_stays_and_status_names_the_package(self):
        machine = self.site[self.settle()]
        begin = now()
        self.tool.chmod(0o644)
        self.addCleanup(self.tool.chmod, 0o755)
        self.eventually(
            lambda: any("install sg3-utils" in problem for problem in self.problems(machine)),
            "status names it",
        )
        self.assertIn("install sg3-utils", machine.koi("config", "check").stdout)
        self.tool.chmod(0o755)
        self.settle()
        self.assertEqual([], self.site.log.moves(begin))
