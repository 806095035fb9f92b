"""koi's script for SCSI reservations, with fence_scsi and the kernel's iSCSI target, without koinode."""

import shlex
import unittest

from harness import iscsi
from harness.debian import ROOT
from harness.guests import Site

SLOW = True

SCRIPT = ROOT / "node/src/main/resources/dev/koi/node/base/scsi-reservations.sh"
KEYS = {"a": "a1", "b": "b2"}
FAILED, NOT_REGISTERED = 1, 10
UNIT_ATTENTION = 6

site = a = b = target = None


def setUpModule():
    global site, a, b, target
    site = Site(with_koi=False)
    unittest.addModuleCleanup(site.close)
    a, b, target = (site.add(name) for name in ("a", "b", "target"))
    device = target.add_disk("shared")
    site.power_on()
    iscsi.connect([a, b], target, device)
    for node in a, b:
        node.write("/opt/scsi", SCRIPT.read_text(), "755")


def script(node, action, devices=iscsi.DISK, **variables):
    """The exit code and the last line."""
    key = KEYS[node.name]
    variables = {
        "TOOL": "/usr/bin/sg_persist",
        "KEY": key,
        "LOCK": "/run/scsi.lock",
        "AGENT": "/usr/sbin/fence_scsi",
        "INPUT": f"devices={iscsi.DISK}\nkey={key}\naction=on\n",
        "MASTER": "",
        **variables,
    }
    words = " ".join(f"KOI_SCSI_{name}={shlex.quote(value)}" for name, value in variables.items())
    code, output = node.attempt(f"{words} /opt/scsi {action} {devices}")
    return code, "".join(output.strip().splitlines()[-1:])


def fence(node, other):
    return script(node, "fence", TARGET=KEYS[other.name], SPARED=KEYS[node.name])


def persist(node, options):
    """Repeats it, because the device first reports what has happened to it."""
    while (result := node.attempt(f"sg_persist -n {options} {iscsi.DISK}"))[0] == UNIT_ATTENTION:
        pass
    assert result[0] == 0, result
    return result[1]


def writes(node):
    return node.attempt(f"dd if=/dev/zero of={iscsi.DISK} bs=4k count=1 oflag=direct")[0] == 0


def reconnect(node):
    """A new connection, as after a reboot. The device keeps the key of the old one."""
    node.run("iscsiadm -m node --logout; iscsiadm -m node --login; udevadm settle")
    node.until(f"test -b {iscsi.DISK}")


class ScsiKeysTest(unittest.TestCase):
    def setUp(self):
        persist(a, "--out --register-ignore --param-sark=ff")
        persist(a, "--out --clear --param-rk=ff")

    def register(self, *nodes):
        for node in nodes:
            self.assertEqual((0, ""), script(node, "register"))

    def assert_ends(self, code, text, result):
        self.assertEqual(code, result[0], result)
        self.assertIn(text, result[1])

    def test_a_fenced_node_can_neither_write_nor_fence_until_it_registers_again(self):
        self.register(a, b)
        self.assertIn("(PTPL_A): 1", persist(a, "--in --report-capabilities"))
        self.assertEqual((0, ""), fence(b, a))
        self.assertEqual([False, True], [writes(a), writes(b)])
        self.assert_ends(NOT_REGISTERED, "key a1 of this node is not registered", script(a, "check"))
        self.assert_ends(FAILED, "this node is not registered there", fence(a, b))
        self.assertEqual([False, True], [writes(a), writes(b)])
        self.assertEqual((0, ""), fence(b, a))
        self.register(a)
        self.assertEqual([True, True], [writes(a), writes(b)])
        self.assertEqual((0, ""), script(a, "check"))

    def test_without_a_reservation_an_absent_key_is_no_success(self):
        self.assert_ends(FAILED, "has no reservation, so every node can write", fence(b, a))
        self.assert_ends(NOT_REGISTERED, "has no reservation", script(b, "check"))
        self.assert_ends(NOT_REGISTERED, "would lock a out", script(b, "register", MASTER="a"))
        self.assertTrue(writes(a))

    def test_a_key_that_the_leader_does_not_know_is_removed(self):
        self.register(a, b)
        self.assertEqual((0, ""), script(b, "fence", TARGET="c3", SPARED="b2"))
        self.assertFalse(writes(a))

    def test_the_key_of_an_earlier_connection_does_not_count_and_its_node_can_remove_it(self):
        self.register(a, b)
        for node in a, b:  # the first holds the reservation
            reconnect(node)
            self.assert_ends(NOT_REGISTERED, "is not registered", script(node, "check"))
            self.register(node)
            self.assertEqual((0, ""), script(node, "fence", TARGET=KEYS[node.name], SPARED="a1 b2"))
            self.register(node)
            self.assertEqual(1, persist(node, "--in --read-keys").count(f"0x{KEYS[node.name]}\n"))
            self.assertEqual([True, True], [writes(a), writes(b)])

    def test_a_missing_tool_or_device_changes_nothing(self):
        for text, options in (
            ("/bin/none is missing: install sg3-utils", {"TOOL": "/bin/none"}),
            ("/bin/none is missing: install fence-agents", {"AGENT": "/bin/none"}),
            ("/dev/none does not exist", {"devices": f"{iscsi.DISK} /dev/none"}),
            ("cannot read the reservation of /dev/vda", {"devices": f"{iscsi.DISK} /dev/vda"}),
        ):
            self.assert_ends(FAILED, text, script(a, "register", **options))
        self.assertIn("NO registered reservation keys", persist(a, "--in --read-keys"))

    def test_a_device_mapper_device_is_refused(self):
        a.run(f"modprobe dm_mod; dmsetup create path --table '0 8 linear {iscsi.DISK} 0'")
        self.addCleanup(a.run, "dmsetup remove --retry path")
        self.assert_ends(FAILED, "multipath or LVM device", script(a, "register", "/dev/mapper/path"))

    def test_one_path_of_a_multipath_device_is_refused(self):
        a.run(f"modprobe dm_mod; dmsetup create path --uuid mpath-1 --table '0 8 linear {iscsi.DISK} 0'")
        self.addCleanup(a.run, "dmsetup remove --retry path")
        self.assert_ends(FAILED, "one path of a multipath device", script(a, "register"))

    def test_no_registration_turns_persistence_off(self):
        a.write("/opt/agent", f"#!/bin/sh\nfence_scsi && sg_persist -nc {iscsi.DISK} >/run/flags\n", "755")
        self.assertEqual(0, script(a, "register", AGENT="/opt/agent")[0])
        self.assertIn("(PTPL_A): 1", a.run("cat /run/flags"))

    def test_the_reservation_of_another_program_is_left_alone(self):
        persist(b, "--out --register-ignore --param-sark=77")
        persist(b, "--out --reserve --prout-type=1 --param-rk=77")
        self.assert_ends(FAILED, "another program", script(a, "register"))
        self.assertNotIn("0xa1", persist(a, "--in --read-keys"))

    def test_a_target_that_cannot_save_its_reservations_gives_no_evidence(self):
        target.run("mv /etc/target/pr /etc/target/away; mv /var/target/pr /var/target/away")
        self.addCleanup(target.run, "mv /etc/target/away /etc/target/pr; mv /var/target/away /var/target/pr")
        self.assert_ends(FAILED, "Device not ready", script(a, "register"))

    def test_no_check_succeeds_while_a_registration_runs(self):
        self.register(a)
        a.run("exec 8>/run/held.lock; flock 8; sleep 1000 >/dev/null 2>&1 & echo $! >/run/held.pid")
        self.addCleanup(a.run, "kill $(cat /run/held.pid)")
        self.assert_ends(FAILED, "has not ended", script(a, "check", LOCK="/run/held.lock"))
