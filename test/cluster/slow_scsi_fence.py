"""Real daemons fence by SCSI reservation, with stand-ins for sg_persist and fence_scsi.

Their disk is a folder. test/storage has the same with the real programs and a real target.
"""

import re

from harness.case import LONG_LEASE
from harness.machines import now
from store_case import StoreCase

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


class ScsiFenceTest(StoreCase):
    """a and b run the service; c is a witness."""

    nodes = {"c": "runner false\n  priority -1000"}

    @classmethod
    def build(cls):
        folder = cls.site.folder
        cls.disk, cls.tool = folder / "disk", folder / "sg_persist"
        cls.disk.mkdir()
        for path, text in ((cls.tool, SG_PERSIST), (folder / "fence_scsi", FENCE_SCSI)):
            path.write_text(text, encoding="ascii")
            path.chmod(0o755)
        defaults = f"agent {folder}/fence_scsi\ndevices {cls.disk}\nsg_persist_path {cls.tool}"
        fence = f"fence {{\ndefaults {{\n{defaults}\n}}\nnode a {{ }}\nnode b {{ }}\n}}\n"
        cls.rest = f"{LONG_LEASE}group default {{ class fence }}\n{fence}"
        super().build()
        cls.site["c"].configure(cls.site["c"].conf.read_text().replace(fence, ""))

    def registered(self):
        return sorted(path.name.removeprefix("key-") for path in self.disk.glob("key-*"))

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
