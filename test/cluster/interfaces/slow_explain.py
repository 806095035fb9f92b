"""koi simulate, failovers and why on real daemons, through the CLI and over HTTP."""

import json
import unittest

from http_case import HttpCase


class ExplainTest(HttpCase):
    script = '#!/bin/sh\n[ "$1" = status ] || echo "$1 is done"\n'

    def text(self, node, *words):
        done = node.koi(*words)
        self.assertEqual(0, done.returncode, done.stderr)
        return done.stdout

    def failovers(self, node):
        return json.loads(self.text(node, "failovers", "-o", "json"))["failovers"]

    def test_a_failover_is_predicted_explained_and_remembered(self):
        old, (asked, _) = self.settle()
        token = self.token(asked, "viewer")

        def get(path):
            return self.eventually(
                lambda: (a := asked.call(path, token))[0] == 200 and json.loads(a[1]), path
            )

        predicted = get(f"/v1/simulate?action=kill&node={old.name}")["moves"][0]["to"]
        self.assertIn("1 group would move", self.text(asked, "simulate", "--kill", old.name))
        self.assertEqual(400, asked.call("/v1/simulate?action=kill", token)[0])

        losses = {loss["lost"]: loss for loss in get("/v1/simulate?action=all")["losses"]}
        self.assertEqual("interrupted", losses[old.name]["service"])

        old.process.kill()  # the daemon alone: its guards demote
        old.process.wait()
        self.eventually(
            lambda: any(f["to"] for f in get("/v1/failovers?last=1")["failovers"]), "a new master"
        )
        (failover,) = get("/v1/failovers?group=default")["failovers"]
        self.assertEqual(
            ("daemon-lost", False, old.name, predicted),
            tuple(failover[key] for key in ("cause", "planned", "from", "to")),
        )
        self.assertEqual(predicted, get("/v1/why?group=default")["groups"][0]["master"])
        self.assertRegex(self.text(asked, "failovers", "1"), r"app/promote +promote is done")

        self.settle()
        self.assertRegex(
            self.text(asked, "simulate", "--all"), rf"\n{predicted} +interrupted +[\d.]+ s +unknown"
        )
        self.assertIn(f"to {old.name}", self.text(asked, "simulate", "--move", "default", old.name))
        self.text(asked, "move", "default", old.name, "--reason", "new kernel")
        self.eventually(lambda: self.failovers(asked)[0]["to"] == old.name, "the move is on record")
        self.assertRegex(self.text(asked, "failovers", "1"), r"(?s)Reason +new kernel.*demote is done")
        self.assertIn("it was named", self.text(asked, "why"))
        self.assertNotIn("promote is done", self.text(asked, "events"))

        known = {f["id"] for f in self.failovers(asked)}
        saved = asked.folder / "state/failovers"
        self.eventually(lambda: saved.exists() and b"new kernel" in saved.read_bytes(), "it is saved")
        for node in self.nodes.values():
            node.kill()
        self.settle()
        for node in self.nodes.values():
            self.eventually(lambda n=node: known <= {f["id"] for f in self.failovers(n)}, "it is read again")

    def test_wrong_arguments_are_explained(self):
        for words, complaint in (
            ("failovers 0", "N is a number from 1 to 1000"),
            ("simulate", "needs one of --kill NODE"),
            ("simulate --kill a --drain b", "needs one of --kill NODE"),
            ("simulate --all --check", "takes --check only with --kill"),
            ("simulate --kill a --wait 1s", "takes --wait only with --check"),
            ("simulate --kill a --group db", "only with --maintenance"),
        ):
            done = self.nodes["a"].koi(*words.split())
            self.assertEqual(2, done.returncode, words)
            self.assertIn(complaint, done.stderr)


class WitnessTest(HttpCase):
    @classmethod
    def configure(cls, node, api=None):
        super().configure(node, api)
        if node.name == "c":
            node.conf.write_text(node.conf.read_text().replace("runner true", "runner false"))

    def test_no_node_can_be_rebooted_without_the_witness(self):
        a, _, witness = self.nodes.values()
        status = a.koi("status", "--wait", "1m")
        self.assertEqual(0, status.returncode, status.stdout)
        self.assertRegex(a.koi("simulate", "--all").stdout, r"\nwitness c +continues +none +none")
        self.assertEqual(0, a.koi("simulate", "--kill", "c", "--check").returncode)

        witness.kill()
        self.eventually(lambda: a.koi("simulate", "--kill", "b", "--check").returncode == 4, "a refusal")
        self.assertIn("A service stops with the loss of any of: a, b.", a.koi("simulate", "--all").stdout)

        witness.start()
        check = a.koi("simulate", "--kill", "b", "--check", "--wait", "2m")
        self.assertEqual((0, "b can be rebooted now."), (check.returncode, check.stdout.splitlines()[0]))


if __name__ == "__main__":
    unittest.main()
