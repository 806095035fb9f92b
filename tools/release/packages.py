"""Builds the packages of a commit, and checks that those of a release belong together."""

import os
import re
import shutil
import subprocess
import tempfile
from pathlib import Path

from commands import ReleaseError, require, run, say

DEBIAN_ARCHITECTURES = {"x86_64": "amd64", "aarch64": "arm64"}
TARBALL = re.compile(rf"koi-(\d[^-]*)-linux-({'|'.join(DEBIAN_ARCHITECTURES)})\.tar\.gz")


def build(root: Path) -> Path:
    """Builds in a new folder, so that nothing from an earlier build gets in. Returns build/dist."""
    require({"git": "git", "dpkg-deb": "dpkg", "rpmbuild": "rpm"})
    if changes := run("git", "status", "--short", "--untracked-files=no", cwd=root):
        raise ReleaseError(f"a release is made from a commit; commit or stash these:\n{changes.rstrip()}")
    commit, time = run("git", "log", "-1", "--no-show-signature", "--format=%h %ct", cwd=root).split()
    environment = os.environ | {"SOURCE_DATE_EPOCH": time, "KOI_FOR_RELEASE": "1"}
    say(f"building the packages of {commit}, which takes some minutes")
    dist = root / "build/dist"
    dist.mkdir(parents=True, exist_ok=True)
    source = Path(tempfile.mkdtemp(prefix="source-", dir=dist.parent))
    run("git", "-c", "tar.umask=022", "archive", "--output", source / "source.tar", commit, cwd=root)
    run("tar", "-xpf", "source.tar", cwd=source)
    if subprocess.run([source / "bin/package"], env=environment, stdout=subprocess.DEVNULL).returncode != 0:
        raise ReleaseError(f"bin/package failed; the build and its logs are in {source}")
    for old in dist.glob("koi[-_]*"):
        old.unlink()
    for package in (source / "build/dist").iterdir():
        shutil.move(package, dist)
    shutil.rmtree(source)
    return dist


def places(version: str, machine: str) -> list[Path]:
    """Where a release has the files that bin/package writes on one machine."""
    names = ("koi", "koi-etcd")
    return [
        *(Path(f"apt/pool/{name}_{version}_{DEBIAN_ARCHITECTURES[machine]}.deb") for name in names),
        *(Path(f"rpm/{machine}/{name}-{version}-1.{machine}.rpm") for name in names),
        Path(f"tar/koi-{version}-linux-{machine}.tar.gz"),
        Path(f"tar/koi-etcd-{version}-{machine}.tar.gz"),
    ]


def collect(folders: list[Path]) -> dict[Path, Path]:
    """The packages in these folders, by their place in the release."""
    found, versions = {}, {}
    for folder in folders:
        builds = [match for name in sorted(os.listdir(folder)) if (match := TARBALL.fullmatch(name))]
        if not builds:
            raise ReleaseError(f"{folder} has no koi-VERSION-linux-ARCH.tar.gz; see bin/release --help")
        for match in builds:
            versions[match[1]] = folder
            for place in places(match[1], match[2]):
                found[place] = folder / place.name
                if not found[place].is_file():
                    raise ReleaseError(f"{folder} lacks {place.name}; make it with bin/release --packages")
    if len(versions) > 1:
        listed = ", ".join(f"{version} in {folder}" for version, folder in versions.items())
        raise ReleaseError(f"the versions differ: {listed}. Run bin/release --packages on the same commit")
    return found
