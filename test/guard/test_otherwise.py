"""Without cgroup v2: the tests of what ends and what lives; the first of them as bin/build compiles."""

from test_lease import DaemonGoneTest, RenewalTest
from test_trees import EachOtherTest, LauncherTest

CASES = (RenewalTest, DaemonGoneTest, EachOtherTest, LauncherTest)
del DaemonGoneTest, RenewalTest, EachOtherTest, LauncherTest  # else they would run here too, as they are

for case in CASES:
    name = case.__name__ + "WithoutCgroups"
    globals()[name] = type(name, (case,), {
        "__module__": __name__, "cgroup": "off", "sanitized": case is not CASES[0]})
del case
