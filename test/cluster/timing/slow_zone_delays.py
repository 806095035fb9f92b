"""Plain daemons in three routed zones, with 2, 30 and 100 ms between them."""

import json
import re
import time

from harness.case import ClusterCase, configuration
from harness.machines import now
from harness.routed import RoutedSubnets
from harness.zone_site import SUBNETS
from harness.zone_site import TWO_AND_A_WITNESS as ZONES

ALONE = True


class ZoneDelaysTest(ClusterCase):
    """Only a and b run the service, so the master is in zone east."""

    names = tuple(ZONES)

    @classmethod
    def build(cls):
        cls.subnets = RoutedSubnets(cls.site.network)
        for name, zone in ZONES.items():
            cls.subnets.attach(name, SUBNETS[zone])
            cls.site[name].service("1-witness")

    def start(self, profile):
        """Returns the master."""
        transport, electors = ", ".join(self.subnets.addresses.values()), f'electors "{", ".join(ZONES)}"'
        for name, zone in ZONES.items():
            node = f"runner {str(zone == 'east').lower()}\n  zone {zone}"
            self.site[name].configure(
                configuration(transport, node, electors, f"time {{ profile {profile} }}")
            )
        self.addCleanup(self.stop)
        self.site.network.heal()
        self.site.start()

        def master():
            views = [machine.status() for machine in self.site.running()]
            agreed = all(view and view["electors"]["heard"] == 5 and view["groups"] for view in views)
            members = agreed and (self.site["a"].ask("member list") or {}).get("members")
            voting = members and [row["role"] != "learner" for row in members["members"]] == [True] * 5
            return voting and views[0]["groups"][0]["phase"] == "Promoted" and views[0]["groups"][0]["master"]

        return self.eventually(master, "all five vote, and there is a master", 120)

    def stop(self):
        for machine in self.site.running():
            machine.kill()

    def doctor(self, millis):
        """Its findings about profiles and paths, once it measures the delay."""

        def measured():
            time.sleep(2)  # the smoothed round trips take a while to forget the daemons' start
            report = json.loads(self.site["a"].koi("doctor", "-o", "json").stdout)
            trips = [
                (path["roundTripMicros"] or 0) / 1000
                for node in report["nodes"]
                for path in node["paths"]
                if ZONES[node["name"]] != ZONES[path["to"]]
            ]
            return len(trips) == 16 and millis <= min(trips) and max(trips) < 1.5 * millis + 7 and report

        findings = self.eventually(measured, f"doctor measures {millis} ms between the zones", 90)["findings"]
        return [each for each in findings if each["check"] == "profile" or "round trip" in each["text"]]

    def assert_master_outlasts_the_leaders_zone(self, master):
        if self.leads() != "c":
            self.obeyed(self.site["a"], "member", "transfer", "c")
        self.eventually(lambda: self.leads() == "c", "c leads")
        since = now()
        self.subnets.unplug(SUBNETS["west"])
        self.assert_nothing_moves(since, 8)  # longer than any of these leases lasts unanswered
        self.assertIn(self.leads(), ("a", "b", "e"))
        self.assertEqual([master], self.site.log.masters())

    def follow_the_advice(self, millis):
        with self.subnets.delayed(millis):
            self.start("normal")
            (finding,) = self.doctor(millis)
            self.assertIn("Profile normal is too short for the round trip", finding["text"])
            self.stop()
            master = self.start(re.search(r"`profile (\w+)`", finding["next"])[1])
            self.assertEqual([], self.doctor(millis))
            self.assert_master_outlasts_the_leaders_zone(master)

    def test_2_ms_suit_the_default_profile(self):
        with self.subnets.delayed(2):
            master = self.start("normal")
            self.assertEqual([], self.doctor(2))
            self.assert_master_outlasts_the_leaders_zone(master)

    def test_30_ms_need_another_profile(self):
        self.follow_the_advice(30)

    def test_100_ms_need_another_profile(self):
        self.follow_the_advice(100)
