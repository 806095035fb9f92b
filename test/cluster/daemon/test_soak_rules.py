"""What decides a soak, without daemons: the rule for flat resources, the sampling, and the writer's check."""

import os
import random
import tempfile
import unittest
from collections import Counter
from pathlib import Path
from types import SimpleNamespace

from chaos import resources, usage
from chaos.flatness import trend
from chaos.oracle import Oracle, parse
from chaos.workload import Writer

HOUR = 3600


def is_flat(shape, allowed=100):
    return trend([(second, int(shape(second))) for second in range(0, HOUR, 7)], HOUR).is_flat(allowed)


class FlatnessTest(unittest.TestCase):
    def test_flat_shapes(self):
        dice = random.Random(1)
        shapes = {
            "constant": lambda _: 5000,
            "noise": lambda _: 5000 + dice.randrange(1000),
            "saw-tooth that ends on a peak": lambda second: second % 600 * 10,
            "growth during the warm-up": lambda second: min(second, 900) * 10,
            "cache that is full after 40 minutes": lambda second: min(second, 1800) + min(second, 2400) / 40,
            "slow drift": lambda second: second / 20,
            "shrinking": lambda second: HOUR - second,
        }
        self.assertEqual([], [name for name, shape in shapes.items() if not is_flat(shape)])

    def test_leaks(self):
        shapes = {
            "steady": lambda second: second / 10,
            "below a saw-tooth ten times its size": lambda second: second % 300 * 12 + second / 10,
            "in steps": lambda second: second // 500 * 60,
            "only in the second half": lambda second: max(0, second - 1800),
        }
        self.assertEqual([], [name for name, shape in shapes.items() if is_flat(shape)])

    def test_a_quarter_without_samples_is_a_violation(self):
        used = usage.Usage()
        for second in (0, 30, 100):
            used.record(second, "a", "daemon", {resources.THREADS: 30})
        self.assertIn("raise --minutes", used.rows(100)[0].violation())


class SamplingTest(unittest.TestCase):
    def test_leaked_descriptors_and_files_are_found_and_nothing_else(self):
        folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        for name in ("state/store", "run"):
            (folder / name).mkdir(parents=True)
        used = usage.Usage()
        for second in range(40):
            self.enterContext(open(folder / "run" / str(second), "wb"))
            (folder / "state/store/1.base").write_bytes(b"x" * (second % 5 * 200_000))
            used.record(
                second, "a", "daemon", resources.of_process(os.getpid(), resources.JVM_MEMORY, Counter())
            )
            used.record(second, "a", "node", resources.of_folders(folder / "state", folder / "run"))
        rows = used.rows(40)
        self.assertEqual(["descriptors", "files"], [row.resource.name for row in rows if row.violation()])
        self.assertRegex(usage.text(rows), r"(?m)^a +node +files +13 +33 +42 +20 +8 +GROWS$")


class ForgetfulStore:
    """Acknowledges every write, and drops each `nth`."""

    def __init__(self, nth):
        self.nth, self.values, self.writes = nth, {}, 0

    def ask(self, command, _seconds, kv, **_):
        if command == "kv get":
            value = self.values.get(kv["key"])
            return {"code": 9 if value is None else 0, "kv": {"value": value}}
        self.writes += 1
        if self.writes % self.nth:
            self.values[kv["key"]] = kv["value"]
        return {"code": 0}


class WriterTest(unittest.TestCase):
    def violations(self, store):
        options = SimpleNamespace(seed=1, soak=False)
        writer = Writer(SimpleNamespace(options=options, names=["a"], machine=lambda _: store))
        for _ in range(300):
            writer.step()
        writer.check_all()
        return writer.violations

    def test_a_lost_write_is_found(self):
        self.assertEqual([], self.violations(ForgetfulStore(10**6)))
        self.assertIn("was acknowledged", self.violations(ForgetfulStore(50))[0])


class ForgettingTest(unittest.TestCase):
    def test_the_oracle_still_knows_the_highest_epoch_and_finds_a_forgotten_process(self):
        oracle = Oracle()
        for line in ("a 1 1 begin", "a 1 2 end", "b 2 3 begin", "b 2 4 end"):
            oracle.hear(parse(f"default {line}"))
        oracle.forget(before=1)
        self.assertEqual([("default", "b", 2)], list(oracle.tenures))
        for line in ("c 2 5 begin", "a 1 6 alive"):
            oracle.hear(parse(f"default {line}"))
        self.assertEqual(2, len(oracle.disorder()))


if __name__ == "__main__":
    unittest.main()
