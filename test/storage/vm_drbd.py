"""Two guests and a witness serve NFS from DRBD, while a client writes and syncs numbered files."""

import re

from nfs_on_drbd import DISK, SPARE, NfsOnDrbdCase, definition

SLOW = True

LOCAL_CONFIGURATION = """\
node { runner true }
cluster { password long-enough-secret  electors "a, b, w" }
service { folder /root/local/services }
"""


class WitnessTest(NfsOnDrbdCase):
    def test_0_local_services_are_added_one_by_one(self):
        self.a.write("/root/local/koi.conf", LOCAL_CONFIGURATION, "600")
        add = "koi -f /root/local/koi.conf service add"
        self.a.run(f"{add} drbd {DISK} addresses=a=192.0.2.1,b=192.0.2.2 format=ext4")
        self.a.run(f"{add} filesystem device=/dev/drbd0 directory=/srv/data")
        self.assertEqual("", self.a.run(f"wipefs {DISK}"))
        self.assertEqual(2, len(self.a.run("ls /root/local/services").split()))

    def test_1_one_apply_serves_nfs_from_empty_disks(self):
        self.cluster.start(witness_leads=True)
        self.cluster.settle()
        self.cluster.apply(definition())
        master = self.cluster.settle()
        self.start_client()
        self.assert_serves(master)

    def test_2_the_client_goes_on_through_the_masters_power_loss(self):
        old, new = self.settle()
        old.power_off()
        self.assert_serves(new)
        old.power_on()

    def test_3_planned_moves(self):
        for _ in range(2):
            _, new = self.settle()
            self.cluster.koi("move", "default", new.name)
            self.assert_serves(new)

    def test_4_a_master_that_is_cut_off_demotes_and_returns_by_itself(self):
        old, new = self.settle()
        old.cut()
        self.assert_serves(new)
        old.until("grep -q ro:Secondary/ /proc/drbd")
        self.site.network.heal()
        self.assertIs(new, self.cluster.settle())

    def test_5_the_guards_of_a_killed_daemon_demote(self):
        old, new = self.settle()
        old.write("/run/systemd/system/koinode.service.d/stay-down.conf", "[Service]\nRestart=no\n")
        old.run("systemctl daemon-reload; systemctl kill --kill-whom=main --signal=KILL koinode")
        self.assert_serves(new)
        old.run("systemctl start koinode")

    def test_6_a_standby_that_has_missed_writes_is_not_promoted(self):
        master, standby = self.settle()
        standby.cut()
        self.await_writes()
        master.power_off()
        self.site.network.heal()
        self.cluster.wait(lambda: self.cluster.master() is None, "the master's lease has ended")
        self.cluster.wait(lambda: "--accept-data-loss" in str(self.cluster.status()), "koi waits")
        self.assertIsNone(self.cluster.master())
        master.power_on()
        self.assert_serves(master)

    def test_7_a_split_brain_is_named_with_the_command_that_resolves_it(self):
        master, standby = self.settle()
        standby.run("systemctl stop koinode")
        self.await_writes()
        saved = standby.run(f"mount -t ext4 -o ro,noload {DISK} /mnt; cat /mnt/share/1; umount /mnt")
        self.assertEqual("1\n", saved)
        # What `drbdadm primary --force` does to the metadata, without a second Primary.
        metadata = f"drbdmeta --force 0 v08 {DISK} internal"
        current = standby.run(f"{metadata} get-gi").split(":")[0]
        standby.run(f"{metadata} set-gi 1234567812345678:{current}:::1:1; systemctl start koinode")
        self.cluster.wait(lambda: "Split brain" in self.cluster.problems(), "status names the split brain")
        command = re.search(r"run: koi (replica reinit \w+ --group \w+)", self.cluster.problems())
        self.cluster.koi(*command[1].split(), "--yes")
        self.assertIs(master, self.cluster.settle())
        self.cluster.koi("move", "default", standby.name)
        self.assert_serves(standby)

    def test_8_a_replaced_disk_is_copied_and_fsck_finds_nothing(self):
        master, standby = self.settle()
        change = "service", "set", "drbd", f"disk={SPARE}", "--node", standby.name, "--cluster"
        self.cluster.koi(*change, "--yes", "--ready", "10m")
        self.assertIs(master, self.cluster.settle())
        self.assert_disks_are_sound(replaced=standby)
