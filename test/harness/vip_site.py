"""An IPv4 and an IPv6 service of type vip on each machine, and a client; also for bench/vip.

They are on the switch "front", which the cluster does not use: a fault there does not touch the lease.
"""

import json

from harness.network import run

V4, V6 = "10.8.0.100", "fd08::100"
PREFIXES = {V4: 24, V6: 64}


def ip(site, host, line):
    return json.loads(run("ip", "-json", "-n", site.network.machine(host), *line.split()) or "[]")


def add_vips(site, addresses=(V4, V6)):
    for number, host in enumerate([*site.machines, "client"], 1):
        site.network.connect(host, "front", f"10.8.0.{number}/24")
        ip(site, host, f"address add fd08::{number}/64 dev front nodad")
    for machine in site.machines.values():
        for address in addresses:
            folder = machine.folder / "etc/services" / ("2-ipv4" if address == V4 else "2-ipv6")
            folder.mkdir()
            (folder / "service.conf").write_text(f"type vip\naddress {address}\n", encoding="ascii")


def holders(site, address):
    return [
        name
        for name in site.machines
        if any(each["local"] == address for each in ip(site, name, "address show front")[0]["addr_info"])
    ]


def mac(site, host):
    return ip(site, host, "link show front")[0]["address"]
