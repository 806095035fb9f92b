"""Two of five machines on a LAN are off, so that datagrams to them wait for ARP in the sender's buffer."""

import re

from harness.machines import now
from harness.network import run
from store_case import StoreCase
from test_bulk import noise


class DeadNeighboursTest(StoreCase):
    names = electors = ("a", "b", "c", "d", "e")
    cluster = 'electors "a, b, c, d, e"'
    rest = ""  # the default profile: its lease is shorter than the wait for ARP

    def queued(self, machine):
        """Bytes that the kernel charges to the daemon's socket."""
        sockets = run("ip", "netns", "exec", self.site.network.machine(machine.name), "ss", "-uanm")
        return max(int(size) for size in re.findall(r",t(\d+),", sockets))

    def test_large_writes_do_not_demote_the_master(self):
        master, leader = self.settle(), self.site[self.leads()]
        for machine in self.site.others(master, leader.name)[:2]:
            self.site.network.unplug(machine.name, "lan")
            machine.kill()
        for machine in self.site.running():  # as if their entries had expired
            run("ip", "-n", self.site.network.machine(machine.name), "neigh", "flush", "dev", "lan")
        since, queued = now(), []
        for number in range(12):
            self.set(leader, f"k{number}", noise(30000))
            if number == 0:  # fills what may be under way to each dead peer at once
                self.set(leader, "more", noise(30000))
            queued.append(self.queued(leader))
            self.assert_nothing_moves(since, 1)
        self.assertGreater(max(queued), 0, "no datagram waited for a neighbour")
