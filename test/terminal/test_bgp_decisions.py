"""What the template bgp concludes from a routing daemon's answers. cluster/services has real daemons."""

import os
import re
import subprocess
import unittest
from pathlib import Path

FINDINGS = Path(__file__).resolve().parents[2] / "templates/bgp/findings.awk"

HELD, ABSENT = "address 203.0.113.10/32 held", "address 203.0.113.10/32 absent"
ONE, TWO = "session one up ipv4 900 9000 -", "session two up ipv4ipv6 900 9000 -"
TWO_DOWN = "session two down ipv4 0 0 -"
SENT = "exported 203.0.113.10/32 one"
MASTER = {"KOI_STATE": "Master", "KOI_IS_PROMOTED": "1"}

# The facts, the variables, the findings, and the exit code.
CASES = [
    ((HELD, ONE, SENT), MASTER, "", 0),
    ((ABSENT, ONE), {}, "", 0),
    ((ABSENT,), {}, "NO_SESSION", 1),
    ((HELD, TWO_DOWN), MASTER, "NO_SESSION", 1),
    ((HELD, ONE, SENT, TWO_DOWN), MASTER, "SESSION_DOWN", 0),
    ((HELD, ONE, SENT, "session six down ipv6 0 0 -"), MASTER, "", 0),
    ((ABSENT, "address 2001:db8::10/128 absent", ONE), {}, "NO_SESSION", 1),
    ((HELD, ONE), MASTER, "NOT_EXPORTED", 5),
    ((HELD, ONE, SENT, TWO), MASTER, "EXPORT_INCOMPLETE", 4),
    ((HELD, ONE, SENT, TWO), {"BGP_SESSIONS": "one"}, "", 0),
    ((HELD, ONE, SENT), {"BGP_SESSIONS": "one, other"}, "SESSION_DOWN", 0),
    ((ABSENT, ONE, SENT), {}, "STRAY_ROUTE", 4),
    ((ABSENT, ONE), MASTER, "ADDRESS_MISSING", 4),
    ((ABSENT, "session one up ipv4 0 9000 -"), {}, "BFD_MISSING", 0),
    ((ABSENT, "session one up ipv4 0 0 -"), {}, "BFD_MISSING", 0),
    ((ABSENT, "session one up ipv4 0 9000 -"), {"KOI_LEASE_WAIT_MS": "23500"}, "bfd_missing", 0),
    ((ABSENT, "session one up ipv4 2050 9000 -"), {}, "", 0),
    ((ABSENT, "session one up ipv4 10000 9000 -"), {}, "BFD_SLOW", 0),
    ((ABSENT, ONE), {"KOI_LEASE_WAIT_MS": "0"}, "", 0),
    ((ABSENT, "session one up ipv4 900 9000 graceful"), {}, "GRACEFUL_RESTART", 0),
    ((HELD, "unreachable Connection refused"), MASTER, "DAEMON_UNREACHABLE", 1),
    ((HELD, "silent no answer"), MASTER, "DAEMON_UNREACHABLE", 1),
    ((HELD, "silent no answer"), {**MASTER, "BGP_DAEMON": "frr"}, "DAEMON_UNREACHABLE", 0),
    ((ABSENT, "silent no answer"), {"BGP_DAEMON": "frr"}, "DAEMON_UNREACHABLE", 1),
]


class FindingsTest(unittest.TestCase):
    def test_each_case(self):
        """A notice is in lower case."""
        for facts, variables, expected, code in CASES:
            with self.subTest(facts=facts, variables=variables):
                done = subprocess.run(
                    ["awk", "-f", FINDINGS],
                    input="\n".join(facts),
                    env={**os.environ, "BGP_DAEMON": "bird", "KOI_LEASE_WAIT_MS": "2050", **variables},
                    text=True,
                    capture_output=True,
                    check=False,
                )
                lines = re.findall(r"KOI_(PROBLEM|NOTICE) \[BGP_(\w+)", done.stdout)
                found = " ".join(name if kind == "PROBLEM" else name.lower() for kind, name in lines)
                self.assertEqual((expected, code), (found, done.returncode), done.stderr)

    def test_source_ports_are_named_only_if_they_are_too_low_for_bfd_that_is_on(self):
        for fact, named in (("unanswered one 32768", True), ("unanswered one 49152", False), ("", False)):
            facts = f"{ABSENT}\nsession one up ipv4 0 9000 -\n{fact}"
            said = subprocess.check_output(["awk", "-f", FINDINGS], input=facts, text=True)
            self.assertEqual(named, "ip_local_port_range" in said, said)
