"""Which tests belong to the quick tier (bin/test) and which to the slow one (bin/test --all).

A module is slow if it is named slow_*.py or vm_*.py, or has the line `SLOW = True` or `ALONE = True`. All
others are quick. Two decorators, for a class or a single test, make exceptions.

`pytest FILE` runs all tests of a module with the quick tier's leases and patience.
For the short leases and the assertions on latency, run `test/run --slow FILE`.
"""

import os
from pathlib import Path

# Set by side_by_side.py. The slow tier uses short leases and asserts how long things take.
SLOW_TIER = os.environ.get("KOI_TEST_TIER") == "slow"


def slow(test):
    """In a quick module: runs only in the slow tier."""
    test.only_slow = True
    return test


def also_quick(test):
    """In a slow module: runs in both tiers, so its leases come from `timing` in cluster/case.py."""
    test.also_quick = True
    return test


def runs_alone(file: Path) -> bool:
    """Whether the module measures time or boots guests, so that no other may run beside it."""
    return file.name.startswith("vm_") or "\nALONE = True\n" in file.read_text(encoding="utf-8")


def is_slow_module(file: Path) -> bool:
    marked = "\nSLOW = True\n" in file.read_text(encoding="utf-8")
    return marked or file.name.startswith("slow_") or runs_alone(file)


def may_have_tests(file: Path, slow_tier: bool) -> bool:
    """False if the module need not even be imported for that tier."""
    return slow_tier or not is_slow_module(file) or "also_quick" in file.read_text(encoding="utf-8")


def is_selected(file: Path, case: type | None, method: object) -> bool:
    def has(marker: str) -> bool:
        return getattr(method, marker, False) or getattr(case, marker, False)

    if SLOW_TIER:
        return is_slow_module(file) or has("only_slow")
    return not has("only_slow") and (not is_slow_module(file) or has("also_quick"))
