"""How fast a master is replaced that is cut off: electors with a store, in network namespaces. Needs root.

From just before the command that cuts (some 10 ms) until `promote` begins elsewhere. It fails if that was
before `demote` had ended. Nothing else should run meanwhile.
"""

import argparse
import random
import re
import subprocess
import sys
import time

from bench import report
from harness.case import configuration, lacking
from harness.cluster import ROOT, Failure, await_that
from harness.machines import Site
from harness.network import Network
from bench.stamped import NAMES, SETTLE_SECONDS, STORE, first, write_service

# What it is called, how it is done, and the aims of profile fast in ms: for a master that follows, or leads.
CUTS = {
    "cable": ("cable pulled", Network.unplug, 900, 1100),
    "mute": ("nobody hears it", Network.mute, 1600, 1600),
    "deaf": ("it hears nobody", Network.deafen, 1600, 1600),
}
NORMAL_AIM = 2500


class Bench:
    def __init__(self, profile):
        self.site = Site(NAMES)
        addresses = {name: f"10.9.0.{number}" for number, name in enumerate(NAMES, 1)}
        for name, address in addresses.items():
            self.site.network.connect(name, "lan", address + "/24")
            self.site[name].configure(configuration(
                ", ".join(addresses.values()), cluster=STORE, rest=f"time {{ profile {profile} }}"))
            write_service(self.site[name].folder / "etc/services")
        self.site.start()

    def master_where(self, leads):
        """Its name, once it leads or does not, as wanted; else None, and it is moved."""
        master = self.site.settled()
        leader = master and self.site[master].sees()["leader"]
        if leader is None:
            return None
        if (master == leader) == leads:
            return master
        self.site[leader].ask("promote", node=leader if leads else self.site.others(leader)[0].name)
        return None

    def cut(self, how, leads):
        master = await_that(lambda: self.master_where(leads), SETTLE_SECONDS, "all are well", pause=0.1)
        time.sleep(random.uniform(0.3, 0.6))  # anywhere between two renewals
        zero = time.time()
        how(self.site.network, master, "lan")
        promoted = first(self.site.log.path, "promote-begins", zero, master)
        if promoted < first(self.site.log.path, "demote-ends", zero):
            raise Failure(f"another was promoted before {master} had demoted")
        self.site.network.heal()
        return 1000 * (promoted - zero)

    def silences(self):
        """For how long leaders say that they had no RENEW when an epoch lapsed."""
        said = "".join(machine.said() for machine in self.site.running())
        found = re.findall(r"no lease renewal from \S+ for ([\d.]+) (m?s) \(limit", said)
        return [float(number) * (1 if unit == "ms" else 1000) for number, unit in found]


def measure(asked):
    bench, rows = Bench(asked.profile), []
    try:
        for kind in asked.only or CUTS:
            print(f"bench/cut: {kind}", file=sys.stderr)
            what, how, *aims = CUTS[kind]
            for title, leads, aim in zip((what, "the same, and it led"), (False, True), aims):
                taken = [bench.cut(how, leads) for _ in range(asked.n)]
                rows.append((title, "ms", taken, aim if asked.profile == "fast" else NORMAL_AIM))
    except Failure as failure:
        said = (line for machine in bench.site.machines.values() for line in machine.tail())
        raise Failure("\n".join([str(failure), *said])) from failure
    silences = bench.silences()
    return rows + ([("silence before a lapse, as leaders log it", "ms", silences, None)] if silences else [])


def main():
    words = argparse.ArgumentParser(prog="bench/cut", description=__doc__.splitlines()[0])
    words.add_argument("-n", type=int, default=20, help="how often each is measured (default: 20)")
    words.add_argument("--profile", choices=("fast", "normal"), default="fast")
    words.add_argument("--only", action="append", choices=CUTS, help="may be repeated (default: all)")
    words.add_argument("--markdown", action="store_true")
    asked = words.parse_args()
    if asked.n < 1:
        words.error("-n must be at least 1")
    if (reason := lacking()) is not None:
        sys.exit(f"bench/cut: {reason}")
    subprocess.run([ROOT / "bin/build"], check=True)
    try:
        print(f"{report.table(measure(asked), asked.markdown)}\n\n{report.where()}")
    except Failure as failure:
        sys.exit(f"bench/cut: {failure}")
    except KeyboardInterrupt:
        sys.exit(130)


if __name__ == "__main__":
    main()
