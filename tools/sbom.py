"""Lists what a package contains: sbom.cdx.json (CycloneDX) and third-party.txt.

usage: sbom.py PACKAGE VERSION FOLDER [JDK_RELEASE_FILE], with the paths of the jars on standard input.
A library's coordinates and licenses come from the POM beside its jar, or from that POM's parents.
"""

import hashlib
import json
import sys
from dataclasses import dataclass
from pathlib import Path
from xml.etree import ElementTree


@dataclass(frozen=True)
class Library:
    group: str
    name: str
    version: str
    sha256: str
    licenses: dict[str, str]  # name: URL


def text(element: ElementTree.Element, path: str) -> str:
    return element.findtext("/".join("{*}" + step for step in path.split("/")), "").strip()


def licenses(pom: ElementTree.Element, repository: Path) -> dict[str, str]:
    own = {text(one, "name"): text(one, "url") for one in pom.findall("{*}licenses/{*}license")}
    group, name, version = (text(pom, "parent/" + part) for part in ("groupId", "artifactId", "version"))
    if own or not name:
        return own
    parent = repository.joinpath(*group.split("."), name, version, f"{name}-{version}.pom")
    return licenses(ElementTree.parse(parent).getroot(), repository)


def read_library(jar: Path) -> Library:
    name, version = jar.parent.parent.name, jar.parent.name
    pom = ElementTree.parse(jar.with_name(f"{name}-{version}.pom")).getroot()
    group = text(pom, "groupId") or text(pom, "parent/groupId")
    found = licenses(pom, jar.parents[3 + group.count(".")])
    if not found:
        sys.exit(f"sbom.py: the POM of {group}:{name}:{version} names no license")
    return Library(group, name, version, hashlib.sha256(jar.read_bytes()).hexdigest(), found)


def component(library: Library) -> dict[str, object]:
    purl = f"pkg:maven/{library.group}/{library.name}@{library.version}"
    return {
        "type": "library",
        "group": library.group,
        "name": library.name,
        "version": library.version,
        "purl": purl,
        "hashes": [{"alg": "SHA-256", "content": library.sha256}],
        "licenses": [
            {"license": {"name": name, "url": url} if url else {"name": name}}
            for name, url in library.licenses.items()
        ],
    }


def java_runtime(release_file: str) -> dict[str, object]:
    pairs = (line.partition("=") for line in Path(release_file).read_text(encoding="utf-8").splitlines())
    release = {key: value.strip('"') for key, _, value in pairs}
    java = release["JAVA_VERSION"]
    return {
        "type": "platform",
        "name": "openjdk",
        "version": java,
        "publisher": release.get("IMPLEMENTOR", ""),
        "purl": f"pkg:generic/openjdk@{java}",
        "licenses": [{"expression": "GPL-2.0-only WITH Classpath-exception-2.0"}],
    }


def main(package: str, version: str, folder: str, *release_files: str) -> None:
    jars = sorted(Path(line) for line in sys.stdin.read().splitlines())
    libraries = [read_library(jar) for jar in jars if jar.parent.name != "target"]
    runtimes = [java_runtime(file) for file in release_files]
    koi = {
        "type": "application",
        "name": package,
        "version": version,
        "licenses": [{"expression": "Apache-2.0"}],
    }
    sbom = {
        "bomFormat": "CycloneDX",
        "specVersion": "1.5",
        "version": 1,
        "metadata": {"component": koi},
        "components": [*runtimes, *map(component, libraries)],
    }
    Path(folder, "sbom.cdx.json").write_text(json.dumps(sbom, indent=2) + "\n", encoding="utf-8")

    lines = []
    for runtime in runtimes:
        lines.append(f"OpenJDK {runtime['version']}")
        lines.append("  GPL version 2 with the Classpath Exception; see lib/*/runtime/legal")
    for library in libraries:
        lines.append(f"{library.group}:{library.name} {library.version}")
        lines.extend(f"  {name} {url}".rstrip() for name, url in library.licenses.items())
    Path(folder, "third-party.txt").write_text("\n".join(lines) + "\n", encoding="utf-8")


if __name__ == "__main__":
    main(*sys.argv[1:])
