"""What `koi apply` says of the network and the machines before it changes anything."""

import socket

from definition_case import DefinitionCase, witness

from harness.machines import now
from harness.network import run
from harness.pgclient import network_namespace
from harness.versions import HANDOVER_LEASE

HELD, STRANGER = "10.9.0.100", "10.9.0.77"


def vip(address, keys=""):
    return f"service vip {{ type vip  address {address}  {keys} }}\n"


class ReviewTest(DefinitionCase):
    rest = HANDOVER_LEASE

    def warnings(self, text):
        return "\n".join(self.apply(witness() + text, "--dry-run")["warnings"])

    def test_a_strangers_address_stops_no_master_and_a_wrong_prefix_is_named(self):
        network = self.site.network
        network.connect("stranger", "lan", f"{STRANGER}/24")
        mac = run("ip", "-n", network.machine("stranger"), "-brief", "link", "show", "lan").split()[2]
        master = self.begin_with(witness() + vip(f"{HELD}/24"))
        begin = now()
        for words in (["--dry-run"], [], ["--yes"]):
            refusal = self.apply(witness() + vip(f"{STRANGER}/24"), *words, code=1)
            self.assertRegex(refusal["message"], f"service vip on a, b, c: {STRANGER}.*{mac}")
            self.assertEqual([], refusal["warnings"])

        successor = self.site.others(master)[0]
        run("ip", "-n", network.machine("stranger"), "address", "add", f"{HELD}/32", "dev", "lan")
        moved = successor.koi("move", "default", successor.name)
        self.assertRegex(moved.stdout, f"(?s){master} stays master.*{HELD}.*{mac}")
        self.assertEqual([], self.actions(begin, "demote"))
        run("ip", "-n", network.machine("stranger"), "address", "delete", f"{HELD}/32", "dev", "lan")
        self.obeyed(successor, "move", "default", successor.name)

        self.assertRegex(self.warnings(vip(f"{HELD}/2")), r"^on a, b, c: caution: .*is a /24.*$")
        for harmless in (vip("10.9.0.101/24"), vip(HELD), vip(STRANGER, "probe_time 0")):
            self.assertEqual("", self.warnings(harmless))

    def test_a_client_that_would_lose_its_address_is_named(self):
        master = self.begin_with(witness() + vip(f"{HELD}/24"))
        with network_namespace(self.site.network.machine(master)):
            self.enterContext(socket.create_server(("", 8080)))
        self.assertEqual("", self.warnings(vip("10.9.0.101/24")))
        with network_namespace(self.site.network.machine("client")):
            self.enterContext(socket.create_connection((HELD, 8080), 30))
        lost = f"on {master}: caution: service vip would no longer serve at {HELD} port 8080, to which 10."
        self.assertIn(lost, self.warnings(vip("10.9.0.101/24")))
        self.assertEqual("", self.warnings(vip(HELD)))

    def test_a_new_runner_does_not_take_the_master_for_a_stranger(self):
        group = f'group web {{ runners "RUNNERS"  {vip("10.9.0.102/24")} }}\n'
        self.begin_with(witness())
        self.apply(witness() + group.replace("RUNNERS", "a, b"))
        self.eventually(lambda: self.site.network.reaches("client", "10.9.0.102"), "web has its address")
        self.assertEqual("", self.warnings(group.replace("RUNNERS", "a, b, c")))
        renamed = group.replace("web", "shop").replace("RUNNERS", "c")
        self.assertRegex(self.warnings(renamed), "on c: caution: .*already in use")

    def test_a_healthy_restart_prints_each_step_once_and_no_warning(self) -> None:
        self.begin_with(witness() + vip(f"{HELD}/24"))
        said = self.obeyed(self.site["a"], "restart", "vip", "--yes", "--in-place", "--settle", "10s")
        self.assertEqual((2, 1), (said.count(": no restart of vip"), said.count(": restart vip")), said)
        self.assertIn("still waiting", said)
        self.assertNotIn("warning", said)

    def test_the_report_of_drills_is_empty_before_the_first(self):
        self.begin_with(witness())
        self.assertIn("No drill has run", self.obeyed(self.site["a"], "drill", "report"))

    def test_a_dry_run_names_a_missing_watchdog(self):
        self.begin_with(witness())
        said = self.warnings("group default { class watchdog }\nwatchdog { device /run/koi/none }\n")
        self.assertRegex(said, "on a, b, c: caution: .*/run/koi/none is not there")

    def test_with_new_defaults_a_script_gives_up_a_protection_only_by_its_flag(self) -> None:
        strong, weak = witness(), witness() + "group default { class crash-only }\n"
        line = "defaults 2\n"
        self.begin_with(line + strong)
        revision = self.apply(line + strong)["revision"]
        for text, loss in ((line + weak, "weaker class"), (strong, "loses the line `defaults 2`")):
            for words in ([], ["--yes"]):
                refusal = self.apply(text, *words, code=2)
                self.assertRegex(refusal["message"], f"needs --accept-less-safety.*{loss}")
            self.assertIn("--accept-less-safety", str(self.apply(text, "--dry-run")["warnings"]))
        unchanged = self.apply(line + strong)
        self.assertEqual((False, revision), (unchanged["changed"], unchanged["revision"]))

        self.assertTrue(self.apply(strong, "--accept-less-safety")["changed"])
        self.assertIn("weaker class", str(self.apply(weak, "--yes")["warnings"]))
        self.assertTrue(self.apply(line + strong, "--yes")["changed"])
        self.assertRegex(str(self.change("config", "rollback", "--yes")["warnings"]), "caution: .*defaults 2")
