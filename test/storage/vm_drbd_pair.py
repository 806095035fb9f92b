"""Two guests with `tiebreak fence` serve NFS from DRBD. A serial line connects each to the power switch."""

from harness.guest_cluster import GuestCluster
from harness.power_switch import PowerSwitch
from nfs_on_drbd import NfsOnDrbdCase, definition

SLOW = True

AGENT = """\
#!/bin/sh -e
exec 3<>/dev/ttyS2
stty raw -echo <&3
echo "$1" >&3
read -r answer <&3
[ "$answer" = off ]
"""


class FencedPairTest(NfsOnDrbdCase):
    @classmethod
    def make_cluster(cls):
        cls.switch = PowerSwitch(cls.site.folder, lambda name: cls.cluster.nodes[name].power_off())
        cls.addClassCleanup(cls.switch.close)
        for node in (cls.a, cls.b):
            cls.addClassCleanup(node.power_off)  # first: the switch waits until its serial lines are closed
            node.devices = f"""-chardev socket,id=power,path={cls.switch.socket},reconnect=1
                -device isa-serial,chardev=power,index=2"""
        fence = "fence {\n  command /usr/local/sbin/power-off\n}\n"
        return GuestCluster(cls.site, cls.a, cls.b, "fence", fence)

    @classmethod
    def prepare(cls, node):
        node.write("/usr/local/sbin/power-off", AGENT, "755")
        super().prepare(node)

    def test_1_one_apply_serves_nfs(self):
        self.cluster.start()
        self.cluster.settle()
        self.cluster.apply(definition().replace("group default {", "group default {\n  class fence"))
        master = self.cluster.settle()
        self.start_client()
        self.assert_serves(master)

    def test_2_a_paused_master_is_switched_off_and_replaced(self):
        old, new = self.settle()
        old.pause()
        self.assert_serves(new)
        self.assertIsNone(old.vm)
        old.power_on()

    def test_3_a_standby_that_is_cut_off_costs_no_write(self):
        master, standby = self.settle()
        standby.cut()
        self.cluster.wait(lambda: standby.vm is None, "the standby is switched off")
        self.assert_serves(master)
        self.site.network.heal()
        standby.power_on()

    def test_4_fsck_finds_nothing(self):
        self.assert_disks_are_sound()
