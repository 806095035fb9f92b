"""What pytest needs for these tests: the tiers, cleanups that always run, and results for side_by_side.py."""

import json
import os
import signal
import unittest

import pytest
from harness import tiers

CASE = pytest.StashKey[object]()


def pytest_addoption(parser):
    parser.addoption("--tier-results", metavar="FILE", help="run only one tier, and append its results here")
    parser.addoption("--name", default="", help="run only the tests whose full name contains this")


def interrupted(number, _frame):
    raise KeyboardInterrupt(signal.Signals(number).name)


def pytest_configure(config):
    signal.signal(signal.SIGTERM, interrupted)
    # For the Python programs that tests start.
    os.environ["PYTHONPATH"] = os.pathsep.join(map(str, config.getini("pythonpath")))


def name_of(item):
    return f"{item.path.stem}.{item.getmodpath()}"


def record(item, outcome, reason=""):
    """Written at once, so that it is known even if this process is killed."""
    if file := item.config.getoption("tier_results"):
        with open(file, "a", encoding="utf-8") as results:
            print(json.dumps([name_of(item), outcome, " ".join(reason.split())]), file=results)


@pytest.hookimpl(trylast=True)
def pytest_collection_modifyitems(config, items):
    # Classes that share their module's machines rely on unittest's order.
    items.sort(key=lambda item: (item.path, item.parent.name))
    if config.getoption("tier_results"):
        items[:] = [item for item in items if tiers.is_selected(item.path, item.cls, item.function)]
    wanted = config.getoption("name")
    items[:] = [item for item in items if wanted in f"{item.path.parent.name}/{name_of(item)}"]
    for item in items:
        record(item, "selected")


@pytest.hookimpl(tryfirst=True)
def pytest_runtest_setup(item):
    record(item, "started")


@pytest.hookimpl(hookwrapper=True)
def pytest_runtest_makereport(item):
    report = (yield).get_result()
    if report.skipped and isinstance(report.longrepr, tuple):
        record(item, "skipped", report.longrepr[2].removeprefix("Skipped: "))
    elif report.failed or report.when == "call":
        record(item, report.outcome)
    if report.failed and report.when == "call" and hasattr(item.stash.get(CASE, None), "failure_logs"):
        report.sections.append(("logs", item.stash[CASE].failure_logs()))


# pytest knows no module cleanups, runs none after an interrupt, and before version 8 hides the errors of a
# class's cleanups. Each would leave daemons and namespaces behind.


@pytest.fixture(autouse=True, scope="module")
def module_cleanups():
    yield
    unittest.doModuleCleanups()


@pytest.fixture(autouse=True, scope="class")
def class_cleanups(request):
    yield
    if hasattr(request.cls, "doClassCleanups"):
        errors = vars(request.cls).get("tearDown_exceptions", [])
        request.cls.doClassCleanups()
        for _, error, _ in errors + request.cls.tearDown_exceptions:
            raise error


@pytest.fixture(autouse=True)
def case_cleanups(request):
    case = request.node.stash[CASE] = request.instance
    yield
    if isinstance(case, unittest.TestCase):
        case.doCleanups()
