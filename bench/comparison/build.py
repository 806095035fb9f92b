"""The builds of koi in a run: this checkout, and a baseline to compare it with."""

from dataclasses import dataclass
from pathlib import Path
from xml.etree import ElementTree

from harness.cluster import ROOT
from harness.versions import RELEASES, release


@dataclass(frozen=True)
class Build:
    name: str  # of its column
    root: Path


THIS_BUILD = Build("koi", ROOT)


def last_release() -> Build:
    root = release(max(RELEASES))
    return Build(f"koi {ElementTree.parse(root / 'pom.xml').findtext('{*}version')}", root)


def other_checkout(root: Path) -> Build:
    return Build(f"koi in {root.name}", root)


def is_baseline(name: str) -> bool:
    return name.startswith(f"{THIS_BUILD.name} ")
