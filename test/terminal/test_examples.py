"""The examples that repeat a page's definition. The test of that page applies it."""

import re
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
PAGES = {
    "web-pair": "start/two-machines.md",
    "systemd": "how-to/systemd-service.md",
    "nfs-on-drbd": "how-to/from-pacemaker.md",
}


class ExamplesTest(unittest.TestCase):
    def test_each_is_the_definition_of_its_page(self):
        for name, page in PAGES.items():
            example = (ROOT / "examples" / name / "cluster.conf").read_text(encoding="utf-8")
            definition = re.escape(example.partition("\n\n")[2])
            text = (ROOT / "docs" / page).read_text(encoding="utf-8")
            self.assertRegex(text, f"(<<END|```)\n{definition}(END|```)\n")

    def test_the_slow_tier_applies_all_others(self):
        modules = ROOT.glob("test/package/*/slow_*.py")
        test = "".join(module.read_text(encoding="utf-8") for module in modules)
        applied = re.findall(r'(?:apply_example\("|ROOT / "examples/)([\w-]+)', test)
        names = [file.parent.name for file in ROOT.glob("examples/*/cluster.conf")]
        self.assertCountEqual(names, [*PAGES, *applied])
