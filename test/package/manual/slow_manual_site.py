"""bin/docs with the real MkDocs."""

import re
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

from harness.debian import LAST_RELEASE, ROOT, run


@unittest.skipUnless(shutil.which("mkdocs"), "mkdocs is missing")
class SiteTest(unittest.TestCase):
    def build(self, page, redirects=""):
        """A manual with this one page, and a source file beside it."""
        self.root = Path(self.enterContext(tempfile.TemporaryDirectory()))
        (self.root / "docs").mkdir()
        (self.root / "docs/README.md").write_text("# Index\n\n## Start\n\n- [A page](page.md)\n")
        (self.root / "docs" / "page.md").write_text(f"# A page\n\n{page}\n")
        (self.root / "Main.java").write_text("class Main {}\n")
        (self.root / "tools/manual").mkdir(parents=True)
        (self.root / "tools/manual/redirects.txt").write_text(redirects)
        command = [sys.executable, ROOT / "tools/manual/build_site.py", self.root]
        return subprocess.run(command, capture_output=True, text=True, check=False)

    def test_the_manual_builds_with_a_tab_for_each_kind_and_needs_no_other_host(self):
        subprocess.run([ROOT / "bin/docs"], check=True)
        html = (ROOT / "build/site/explanation/concepts.html").read_text(encoding="utf-8")
        tabs = re.findall(r"md-tabs__link[^>]*>\s*([\w-]+)", html)
        kinds = ["Home", "Start", "How-to", "Explanation", "Reference", "Protocol", "Internals"]
        self.assertEqual(kinds, tabs)
        self.assertNotRegex(html, r'<(script|link|img)[^>]*"(https?:)?//')

    def test_a_release_names_its_repository_and_keeps_the_addresses_of_the_last_one(self):
        url, site = "https://example.org/koi", ROOT / "build/site"
        subprocess.run([sys.executable, ROOT / "tools/manual/build_site.py", ROOT, url], check=True)
        for page in (ROOT / "docs/start").iterdir():
            html = (site / f"start/{page.stem}.html").read_text(encoding="utf-8")
            self.assertRegex(html, f"{url}/koi.sources|postgresql.html#1-install")
            self.assertNotRegex(html, r"bin/package|\.deb\b|KOI_URL")
        files = run("git", "-C", ROOT, "ls-tree", "-r", "--name-only", LAST_RELEASE, "docs")
        pages = re.findall(r"docs/(.*)\.md", files.replace("templates/", "template/"))
        self.assertEqual(["README"], [page for page in pages if not (site / f"{page}.html").exists()])

    @unittest.skipUnless(shutil.which("node"), "node is missing")
    def test_a_redirect_keeps_or_translates_the_anchor(self):
        built = self.build("## A\n## B\n## C", "x/old.html page.html#a\nx/old.html#renamed page.html#c\n")
        self.assertEqual(0, built.returncode, built.stderr)
        html = (self.root / "build/site/x/old.html").read_text(encoding="utf-8")
        self.assertIn('content="0; url=../page.html#a"', html)
        script = re.search(r"(?s)<script>(.*)</script>", html)[1]
        for old, new in {"": "#a", "#b": "#b", "#renamed": "#c"}.items():
            location = f"const location = {{hash: '{old}', replace: console.log}};"
            self.assertEqual(f"../page.html{new}\n", run("node", "-e", location + script))

    def test_a_redirect_to_nowhere_or_over_a_page_fails_the_build(self):
        faults = {"old.html page.html#gone": "broken link in old.html", "page.html index.html": "is a page"}
        for line, message in faults.items():
            built = self.build("", line)
            self.assertEqual(1, built.returncode)
            self.assertIn(message, built.stderr)

    def test_a_missing_page_source_image_or_heading_fails_the_build(self):
        for link in ("[x](gone.md)", "[x](../gone.java)", "![x](gone.svg)", "[x](README.md#gone)"):
            with self.subTest(link=link):
                built = self.build(link)
                self.assertEqual(1, built.returncode)
                self.assertRegex(built.stderr, "broken link in .*page.*gone")

    def test_lists_tables_and_links_to_sources_read_as_on_a_forge(self):
        steps = "Steps:\n1. One\n\n   ```sh\n   run\n   ```\n2. Two\n   - [inner](../Main.java)\n"
        built = self.build(steps + "\n| a | b |\n|---|---|\n| `on\\|off` | c |")
        self.assertEqual(0, built.returncode, built.stderr)
        html = (self.root / "build/site/page.html").read_text(encoding="utf-8")
        (items,) = re.findall(r"(?s)<ol>.*?</ol>", html)
        self.assertRegex(items, r'(?s)One.*<pre.*run.*Two.*<ul>.*"repository/Main.java.html"')
        self.assertIn("<code>on|off</code>", html)
        self.assertTrue((self.root / "build/site/repository/Main.java.html").exists())
