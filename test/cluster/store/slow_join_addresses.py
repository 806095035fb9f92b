"""All nodes of a cluster from `koi init` and `koi join` get new addresses."""

import re
import unittest

from harness.network import run
from lifecycle_case import LifecycleCase
from manual import blocks, run_block

VIP = "10.9.0.100"


class AddressCase(LifecycleCase):
    def reboot_at_new_address(self, name: str) -> None:
        number = self.names.index(name) + 1
        self.stop(name)
        self.site.network.readdress(name, "lan", f"10.9.0.{number}/24", f"10.9.0.2{number}/24")
        self.site[name].start()

    def peers_file(self, name: str) -> str:
        return (self.site[name].folder / "etc/koi.conf.peers").read_text()

    def await_recorded(self, name: str, address: str) -> None:
        self.eventually(lambda: f"address {address}:" in self.peers_file(name), f"{name} has {address}")

    def old_addresses(self) -> list[str]:
        return re.findall(r"(?m)^address 10\.9\.0\.\d:.*", "".join(map(self.peers_file, self.names)))


class ByTheManual(AddressCase):
    def test_no_old_address_is_left(self) -> None:
        self.three()
        list_both, wait, list_new = blocks("how-to/change-addresses.md", "Change the nodes' addresses")
        for name in self.names:
            run_block(self, self.site[name], list_both)
        for name in self.names:
            self.reboot_at_new_address(name)
            run_block(self, self.site[name], wait)
        for name in self.names:
            run_block(self, self.site[name], list_new)
        self.eventually(lambda: not self.old_addresses(), "the peers files have no old address")


class WithAWitness(AddressCase):
    def ip(self, name: str, *words: str) -> str:
        return run("ip", "-n", self.site.network.machine(name), *words)

    def holder(self) -> str | None:
        return next((name for name in "ab" if VIP in self.ip(name, "address")), None)

    def test_it_records_no_virtual_ip_although_it_has_no_services(self) -> None:
        first, second = self.found()
        self.join("b", first)
        self.join("c", second, "--witness")
        self.whole("abc")
        definition = self.site["a"].folder / "cluster.conf"
        definition.write_text(f"service vip {{ template vip  address {VIP}/24 }}\n")
        self.obeyed(self.site["a"], "apply", str(definition), "--yes", "--settle", "0")
        master = self.eventually(self.holder, "a node has the address")
        self.ip(master, "route", "replace", "10.9.0.0/24", "dev", "lan", "src", VIP)
        other = "b" if master == "a" else "a"
        self.reboot_at_new_address(other)
        self.await_recorded("c", f"10.9.0.2{self.names.index(other) + 1}")
        self.assertNotIn(VIP, self.peers_file("c"))


class WithoutAnEdit(AddressCase):
    def test_the_voters_find_each_other(self) -> None:
        self.three()
        for number, name in enumerate(self.names, 1):
            self.reboot_at_new_address(name)
            self.eventually(self.site.settled, f"all are well after {name} has moved")
            if name != "c":  # it moves last, and records what it hears only once a second
                self.await_recorded("c", f"10.9.0.2{number}")
        self.eventually(lambda: not self.old_addresses(), "the peers files have no old address")


if __name__ == "__main__":
    unittest.main()
