"""The code blocks of the manual, for the tests that run them."""

import re
import textwrap

from harness.machines import ROOT


def blocks(page, heading, **replacements):
    """Those of the section with this heading. The example network becomes that of the tests."""
    text = (ROOT / "docs" / page).read_text(encoding="utf-8")
    section = re.search(rf"(?ms)^#+ {re.escape(heading)}\n(.*?)(?=^## |\Z)", text)[1]
    found = [textwrap.dedent(block) for block in re.findall(r"(?ms)^ *```\w*\n(.*?)^ *```", section)]
    addresses = {"192.0.2.10": "10.9.0.100", "192.0.2.11": "10.9.0.101", "192.0.2.": "10.9.0."}
    for old, new in (addresses | replacements).items():
        found = [block.replace(old, str(new)) for block in found]
    return found


def run_block(case, machine, block, user="root", seconds=400):
    """Runs its lines on that machine, and fails at the first that fails."""
    script = f'set -e; PATH="{ROOT}/bin:$PATH"; cd "{machine.cluster.folder}"\n{block}'
    done = machine.run("/usr/sbin/runuser", "-u", user, "--", "sh", "-c", script, seconds=seconds)
    case.assertEqual(0, done.returncode, f"{block}\n{done.stdout}")
    return done.stdout
