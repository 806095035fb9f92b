"""A master whose interface loses all its addresses, as when a network manager configures it anew."""

import tempfile
from pathlib import Path

from test_vip import PATIENCE, V4, V6, VipCase

from harness.tiers import slow


class RestoringTest(VipCase):
    hosts = ("a", "b")

    def setUp(self):
        super().setUp()
        self.records = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="koi-records-")))

    def step(self, *words, epoch=7, link_wait=0):
        variables = f"KOI_VIP_RECORDS={self.records}", "KOI_IS_PROMOTED=1", f"KOI_EPOCH={epoch}"
        return "a", "env", *variables, f"KOI_LINK_WAIT_MS={link_wait}", self.binary, "vip", *words

    def waiting_promotion(self, *address):
        self.assertEqual((0, ""), self.on(*self.step("promote", *address)))
        self.ip("a", "address flush dev lan scope global")
        self.assertEqual((91, ""), self.on(*self.step("status", *address)))
        promotion = self.background(*self.step("promote", *address))
        self.assertIn("waiting up to 10 s for the node's own address", promotion.stdout.readline())
        return promotion

    def test_the_address_follows_the_own_one_and_is_not_the_source(self):
        for address in ([V4], [f"{V4}/24", "lan"]):
            promotion = self.waiting_promotion(*address)
            self.ip("a", "address add 10.9.0.1/24 dev lan")
            self.assertEqual((0, ""), (promotion.wait(PATIENCE), promotion.stdout.read()))
            self.assertEqual((90, ""), self.vip("a", "status", V4))
            self.assertEqual("10.9.0.1", self.ip("a", "route get 10.9.0.50")[0]["prefsrc"])
        self.assertEqual((0, ""), self.on(*self.step("demote", V4)))
        self.assertEqual([], list(self.records.iterdir()))

    def test_an_address_that_another_host_has_taken_meanwhile_is_refused(self):
        promotion = self.waiting_promotion(V4)
        self.succeed("b", "promote", V4)
        self.ip("a", "address add 10.9.0.1/24 dev lan")
        self.assert_says((promotion.wait(PATIENCE), promotion.stdout.read()), 1, "already in use")

    def test_only_the_same_epoch_waits_and_only_while_its_link_is_up(self):
        self.succeed("a", "promote", V6)  # leaves no record, like an earlier release
        self.assertEqual((90, ""), self.on(*self.step("status", V6)))
        self.ip("a", "address flush dev lan scope global")
        self.assertEqual(91, self.on(*self.step("status", V6))[0])
        self.assertEqual(93, self.on(*self.step("status", V6, epoch=8))[0])
        self.network.disable("a", "lan")
        self.assertEqual(93, self.on(*self.step("status", V6))[0])

    def test_a_link_that_took_the_address_with_it_may_come_back(self):
        self.assertEqual((0, ""), self.on(*self.step("promote", V6)))
        self.network.disable("a", "lan")
        self.assertEqual(93, self.on(*self.step("monitor", V6, link_wait=100))[0])
        check = self.background(*self.step("monitor", V6, link_wait=600_000))
        self.assertIn("waiting for its link", check.stdout.readline())
        self.network.enable("a", "lan")
        self.assertEqual(91, check.wait(PATIENCE))

    def test_a_resumption_waits_for_the_link(self):
        self.assertEqual((0, ""), self.on(*self.step("promote", V4)))
        self.network.unplug("a", "lan")
        self.assertEqual((0, ""), self.on(*self.step()[:-1], "remove", f"vip:{V4}"))
        self.assertEqual(1, self.on(*self.step("promote", V4, link_wait=100))[0])
        promotion = self.background(*self.step("promote", V4, link_wait=600_000))
        self.assertIn("waiting for its link", promotion.stdout.readline())
        self.network.heal()
        self.assertEqual(0, promotion.wait(PATIENCE))

    def test_a_check_of_the_link_waits_too(self):
        self.network.unplug("a", "lan")
        check = self.background(*self.step(link_wait=600_000)[:-1], "link", "status", "interface lan")
        self.assertIn("no carrier", check.stdout.readline())
        self.network.heal()
        self.assertEqual(0, check.wait(PATIENCE))

    @slow
    def test_it_fails_if_the_own_address_stays_away(self):
        promotion = self.waiting_promotion(V4)
        result = promotion.wait(PATIENCE), promotion.stdout.read()
        self.assert_says(result, 1, "no interface is in its subnet")
