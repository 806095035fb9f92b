"""Today's daemons and CLI on the files and requests that the level 1 release left in test/fixtures/level1."""

import json
import unittest

import level1
from harness.case import slow
from harness.machines import only_late
from harness.scripts_log import tenures
from json_shape import differences
from level1 import FIXTURES, read_lines


def ignore_late_guards(answer):
    """Guards that a busy host keeps making late turn the verdict OK into DEGRADED and exit code 0 into 4."""
    for output in answer["output"]:
        view = output.get("status") or output
        if "verdict" in view and only_late(view):
            view["verdict"] = "OK"
            answer["code"] = 0
            if "code" in output:
                output["code"] = 0


class RestoredCase(level1.FixtureCase):
    def open(self, scenario):
        self.facts = json.loads((FIXTURES / scenario / "facts.json").read_text(encoding="utf-8"))
        self.restore(scenario)

    def assert_same_nodes_and_higher_epoch(self):
        status = self.site["a"].status()
        self.assertEqual(self.facts["nodes"], {node["name"]: node["id"] for node in status["nodes"]})
        self.assertGreater(tenures(self.site.log.lines())[0].epoch, self.facts["epoch"])

    def assert_every_key(self):
        for machine in self.site.machines.values():
            self.eventually(
                lambda machine=machine: self.items(machine, stale=True) == self.facts["items"],
                f"{machine.name} has every key with its value and revision",
            )


class StoppedStore(RestoredCase):
    def states(self):
        return {node["name"]: node["state"] for node in self.site["a"].status()["nodes"]}

    def test_keys_and_orders_are_kept(self):
        self.open("store-stopped")
        status = self.await_maintenance()
        self.assert_every_key()
        self.eventually(lambda: self.site["a"].status()["groups"][0]["manual"], "manual mode is restored")
        self.assertEqual([], self.site.log.lines(), f"a script ran in maintenance: {status}")
        self.order("maintenance", on=False)
        self.eventually(lambda: self.states()["a"] == self.states()["b"] == "Slave", "a and b are ready")
        self.assertIsNone(self.site.log.first("begin", "start", "c"), "c forgot that it was stopped")
        self.resume()
        self.assert_same_nodes_and_higher_epoch()

    @slow
    def test_keys_orders_and_answers_are_kept(self):
        self.test_keys_and_orders_are_kept()
        found = []
        for number, step in enumerate(read_lines(FIXTURES / "answers.jsonl"), 1):
            if answer := self.perform(step):
                if step["code"] == 0:
                    ignore_late_guards(answer)
                frozen = {"code": step["code"], "output": step["output"]}
                if "b holds nothing" in str(frozen):
                    # The release accepted `confirm-dead` of a node that runs, which was a wrong result.
                    self.assertEqual("not-eligible", answer["output"][0]["refusal"])
                    continue
                if problems := differences(frozen, answer):
                    request = step.get("cli") or step["socket"]
                    found.append(f"answers.jsonl:{number}: {request}: {problems}\n  now: {answer}")
        self.assertFalse(found, "\n" + "\n".join(found))


@slow
class KilledStore(RestoredCase):
    def test_keys_are_kept_and_the_export_imports(self):
        self.open("store-killed")
        self.settle()
        self.assert_every_key()
        self.assert_same_nodes_and_higher_epoch()

        machine, export = self.site["a"], FIXTURES / "export.jsonl"
        for pair in read_lines(export):
            self.order("kv unset", kv={"key": pair["key"]})
        self.assertFalse(self.items(machine))
        self.obeyed(machine, "kv", "import", "--yes", str(export))
        self.assertEqual(export.read_text(encoding="utf-8"), self.obeyed(machine, "kv", "export"))


@slow
class StoppedBully(RestoredCase):
    def test_maintenance_and_epoch_are_kept(self):
        self.open("bully-stopped")
        self.await_maintenance()
        self.assertEqual([], self.site.log.lines(), "a script ran in maintenance")
        self.resume()
        self.assert_same_nodes_and_higher_epoch()


@slow
class KilledBully(RestoredCase):
    def test_epoch_is_kept(self):
        self.open("bully-killed")
        self.settle_cluster()
        self.assert_same_nodes_and_higher_epoch()


class Comparison(unittest.TestCase):
    FROZEN = {"code": 0, "leader": "a", "extra": None, "nodes": [{"name": "a", "port": 1}]}

    def test_added_fields_and_other_values_are_compatible(self):
        nodes = [{"name": "b", "port": 2, "level": 2}, {"name": "c", "port": 3}]
        self.assertEqual([], differences(self.FROZEN, {"code": 0, "leader": "b", "extra": 1, "nodes": nodes}))

    def test_each_break_is_named(self):
        for change, expected in (
            ({"code": 1}, "$.code: [1] instead of [0]"),
            ({"leader": None}, "$.leader: unexpected type NoneType"),
            ({"nodes": []}, "$.nodes: empty"),
            ({"nodes": [{"name": "a", "port": 1}, {"name": "b"}]}, "$.nodes[].port: missing"),
            ({"nodes": [{"name": "a", "port": True}]}, "$.nodes[].port: unexpected type bool"),
        ):
            self.assertEqual([expected], differences(self.FROZEN, self.FROZEN | change))
