"""Two whole runs of bin/release on the last commit differ only where docs/internals/releasing.md says."""

import filecmp
import os
import re
import unittest
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from harness.debian import ROOT, require, run
from releases import RELEASE_TOOLS, URL, attempt, module_folder, new_keyring, unpack_rpm

ALONE = True


def differences(one: Path, other: Path) -> set[str]:
    files = {str(file.relative_to(top)) for top in (one, other) for file in top.rglob("*") if file.is_file()}
    assert files, f"{one} is empty"
    equal, _, _ = filecmp.cmpfiles(one, other, files, shallow=False)
    return files - set(equal)


class ReproducibleTest(unittest.TestCase):
    def test_only_the_files_that_the_manual_names_differ(self) -> None:
        require("git", *RELEASE_TOOLS, root=False)
        if not (ROOT / ".git").exists():
            self.skipTest("this is not a git checkout")
        work, key = module_folder(), new_keyring() / "secret"
        one, other = work / "one", work / "the other"

        def release_and_unpack(clone: Path, zone: str, umask: int) -> None:
            run("git", "clone", "--quiet", "--depth=1", ROOT.as_uri(), clone, umask=umask)
            command = [clone / "bin/release", "--key", key, "--url", URL, clone / "public"]
            run(*command, env=os.environ | {"TZ": zone}, umask=umask, cwd="/")
            self.assertEqual("", run("find", clone / "public", "!", "-perm", "-o=r"))
            dist, unpacked = clone / "build/dist", clone / "unpacked"
            unpacked.mkdir()
            run("tar", "-C", unpacked, "-xf", *dist.glob("koi-*-linux-*.tar.gz"))
            run("dpkg-deb", "--extract", *dist.glob("koi_*.deb"), unpacked / "deb")
            unpack_rpm(*dist.glob("koi-[0-9]*.rpm"), unpacked / "rpm")

        with ThreadPoolExecutor() as pool:
            list(pool.map(release_and_unpack, (one, other), ("UTC", "Asia/Tokyo"), (0o022, 0o077)))

        def differing(folder: str) -> set[str]:
            return differences(one / folder, other / folder)

        page = (ROOT / "docs/internals/releasing.md").read_text().partition("## Reproducibility")[2]
        found = {re.sub(r".*/lib/[0-9a-f]{16}/", "lib/ID/", name) for name in differing("unpacked")}
        found |= {name for name in differing("build/dist") if name.startswith("koi-etcd")}
        found |= differing("public/manual") | differing("public/sbom")
        self.assertEqual(set(re.findall(r"(?m)^\| `(.*?)`", page)), found)

        (one / "README.md").write_text("changed")
        self.assertIn(
            "commit or stash these:\n M README.md", attempt(one / "bin/release", "--packages").stdout
        )
