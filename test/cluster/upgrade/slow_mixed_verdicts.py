"""A cluster with nodes of the last release judges and decides alike, whichever version leads."""

import json
import shutil

from definition_case import DefinitionCase, witness

from harness.versions import HANDOVER_LEASE, RELEASES, VersionedMachine, release

OLD, NEW, MASTER = "a", "b", "c"
DEFINITION = r"""
service app {
  status_interval 500ms  probe_interval 1s  probe_failure move
  environment { KEEP_ASIDE 2 }
  file motd { text hello }
  script status { text "#!/bin/sh\n[ ! -e /run/koi/says ] || cat /run/koi/says\n" }
  script probe {
    text "#!/bin/sh\n[ $KOI_PROBE = use ] || exit 0\n" \
         "[ ! -e /run/koi/no-$KOI_PROBE_ADDRESS ] && : >/run/koi/used-$KOI_PROBE_ADDRESS\n"
  }
}
service gate {
  status_interval 500ms
  script status { text "#!/bin/sh\n[ ! -e /run/koi/closed ] || exit 93\n" }
}
service rank {
  on_failure rank  status_interval 500ms
  script status { text "#!/bin/sh\n[ ! -e /run/koi/low ]\n" }
}
"""


class MixedVerdictsTest(DefinitionCase):
    """Node a runs the release, and the others this checkout. Each fault strikes a standby of each version."""

    rest = HANDOVER_LEASE
    level = max(RELEASES)

    @classmethod
    def build(cls):
        shutil.rmtree(cls.site[OLD].folder)
        old = cls.site.machines[OLD] = VersionedMachine(cls.site, OLD)
        old.daemon_root = old.cli_root = release(cls.level)
        super().build()

    def setUp(self):
        for machine in self.site.machines.values():
            for pattern in ("says", "low", "closed", "no-*"):
                for file in (machine.folder / "run").glob(pattern):
                    file.unlink()
        self.begin_with(witness() + DEFINITION)
        self.order("promote", node=MASTER)

    def order(self, command, **fields):
        answer = self.site[NEW].ask(command, 61, timeoutMillis=60_000, **fields)
        self.assertEqual(0, answer and answer["code"], f"{command} {fields}: {answer}")

    def lead(self, name):
        if self.leads() != name:
            self.order("member transfer", node=name)

    def write(self, node, name, text=""):
        file = self.site[node].folder / "run" / name
        file.write_text(text)
        return file

    def assert_verdict(self, verdict, words=""):
        """Under both leaders, all nodes give this verdict, for problems of the same nodes."""
        causes = []
        for leader in (OLD, NEW):
            self.lead(leader)
            views = []

            def agree(leader=leader, views=views):
                views[:] = [machine.status() for machine in self.site.running()]
                return all(
                    view
                    and (view["leader"], view["verdict"]) == (leader, verdict)
                    and words in json.dumps(view["problems"])
                    for view in views
                )

            try:
                self.eventually(agree, f"all say {verdict} with '{words}' while {leader} leads", 60)
            except AssertionError as failure:
                self.fail(f"{failure}: {[view and (view['verdict'], view['problems']) for view in views]}")
            self.assertTrue(all(problem["code"] for problem in views[1]["problems"]))
            causes.append({problem["node"] for problem in views[1]["problems"] if not problem["notice"]})
        self.assertEqual(causes[0], causes[1])

    def test_problems_and_notices_of_scripts(self):
        for node in (OLD, NEW, MASTER):
            self.write(node, "says", f"KOI_PROBLEM [APP_BROKEN critical] broken {node}\n")
            self.assert_verdict("DEGRADED", f"broken {node}")
            self.write(node, "says", f"KOI_NOTICE [APP_SLOW] slow {node}\n")
            self.assert_verdict("OK", f"slow {node}")

    def test_a_failing_ranking_check(self):
        for node in (OLD, NEW):
            low = self.write(node, "low")
            self.assert_verdict("DEGRADED", "ranking check")
            low.unlink()
            self.assert_verdict("OK")

    def test_an_edited_file_of_the_definition(self):
        for node in (OLD, NEW):
            motd = self.site[node].folder / "etc/services/app/motd"
            original = motd.read_text()
            motd.write_text("edited")
            self.assert_verdict("DEGRADED", "motd")
            motd.write_text(original)
            self.assert_verdict("OK")

    def test_drained_standbys(self):
        for node, verdict in ((OLD, "OK"), (NEW, "DEGRADED")):
            self.order("drain", node=node)
            self.addCleanup(self.order, "undrain", node=node)
            self.assert_verdict(verdict, f"koi undrain {node}")

    def test_no_master(self):
        self.order("demote")
        self.assert_verdict("OK", "manual mode")
        for node in self.names:
            self.write(node, "closed")
        self.eventually(
            lambda: not any(each["eligible"] for each in self.site[NEW].status()["groups"][0]["candidates"]),
            "no node is ready",
        )
        self.site[NEW].ask("elect", 10, timeoutMillis=5000)  # It ends manual mode, and finds no master.
        self.assert_verdict("NO MASTER")

    def test_a_lost_node(self):
        self.site[MASTER].terminate()
        self.site[MASTER].exit_code()
        self.assert_verdict("DEGRADED")

    def test_one_failing_probe(self):
        for node in (OLD, NEW):
            blocked = self.write(node, "no-10.9.0.3")
            self.assert_verdict("DEGRADED", "cannot use the master")
            blocked.unlink()
            self.assert_verdict("OK")

    def test_each_leader_counts_the_other_versions_vote_for_a_move(self):
        for leader in (OLD, NEW):
            self.order("promote", node=MASTER)
            self.assert_verdict("OK")
            self.lead(leader)
            for node in (OLD, NEW):  # A node votes only if its probe has worked before.
                used = self.write(node, "used-10.9.0.3", "not yet")
                self.eventually(lambda used=used: not used.read_text(), f"{node} has used the master")
            blocked = [self.write(node, "no-10.9.0.3") for node in (OLD, NEW)]
            self.eventually(lambda: self.site.settled() in (OLD, NEW), f"{leader} moves the group", 120)
            for file in blocked:
                file.unlink()

    def test_each_leader_moves_and_rolls_out_between_the_versions(self):
        for leader in (OLD, NEW):
            self.lead(leader)
            for target in (OLD, NEW):
                self.obeyed(self.site[MASTER], "move", "default", target)
                self.assertEqual(target, self.settle())
            self.apply(witness(f"environment {{ LEADER {leader} }}") + DEFINITION, on=self.site[NEW])
            self.assert_everywhere("services/01-witness/service.conf", f"LEADER {leader}")


class Level5VerdictsTest(MixedVerdictsTest):
    level = 5

    def test_the_keys_of_level_6_are_refused(self):
        for text in (witness("suspend false"), witness() + "time { failover_after 5m }\n"):
            refusal = self.apply(text + DEFINITION, code=1, on=self.site[NEW])
            self.assertIn("needs feature level 6", json.dumps(refusal))


class Level4VerdictsTest(Level5VerdictsTest):
    level = 4

    def test_a_key_of_a_later_level_is_refused(self):
        refusal = self.apply(witness("prepare_timeout 1m") + DEFINITION, code=1, on=self.site[NEW])
        self.assertIn("prepare_timeout needs feature level 5", json.dumps(refusal))
