"""bin/release. The new content is put together in a temporary folder, so a failure changes nothing."""

import argparse
import hashlib
import os
import re
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

import packages
import repositories
from commands import ReleaseError, require, run, say
from signing import SigningKey, open_key

ROOT = Path(__file__).resolve().parents[2]
PROGRAMS = {
    "gpg": "gnupg",
    "dpkg-deb": "dpkg",
    "rpmsign": "rpm",
    "apt-ftparchive": "apt-utils",
    "createrepo_c": "createrepo-c",
    "mkdocs": "mkdocs mkdocs-material",
}
SUMS, SIGNATURE = "SHA256SUMS", "SHA256SUMS.asc"
START_PAGE = """<!doctype html>
<title>koi</title>
<meta http-equiv="refresh" content="0; url=manual/index.html">
<a href="manual/index.html">The manual of koi</a>
"""


def sha256(file: Path) -> str:
    return hashlib.sha256(file.read_bytes()).hexdigest()


def files_in(folder: Path) -> list[Path]:
    return sorted(file.relative_to(folder) for file in folder.rglob("*") if file.is_file())


def earlier_files(folder: Path, key: SigningKey) -> list[Path]:
    """The folder may have come back from a web host, so only what the key has signed is signed again."""
    if not (folder / SUMS).exists():
        for name in ("apt", "rpm", "tar", "manual", "index.html"):
            if (folder / name).exists():
                raise ReleaseError(f"{folder} has {name} but no {SUMS}; give a whole release or a new folder")
        return []
    try:
        key.verify(folder / SUMS, folder / SIGNATURE)
    except ReleaseError as error:
        raise ReleaseError(f"{folder / SUMS} has no valid signature of {key.fingerprint}: {error}") from error
    kept = []
    for checksum, name in map(str.split, (folder / SUMS).read_text().splitlines()):
        if not (folder / name).exists():
            say(f"{name} was deleted, and is no longer offered")
        elif sha256(folder / name) != checksum:
            raise ReleaseError(f"{folder / name} has changed since its release; restore or delete it")
        else:
            kept.append(Path(name))
    return kept


def with_parent(file: Path) -> Path:
    file.parent.mkdir(parents=True, exist_ok=True)
    return file


def add_package(source: Path, stage: Path, place: Path, key: SigningKey) -> None:
    """Each kind is read to its end, so a file that was cut short on its way here is refused."""
    file = shutil.copyfile(source, with_parent(stage / place))
    try:
        if file.suffix == ".deb":
            run("dpkg-deb", "--contents", file)
        elif file.suffix == ".rpm":
            run("rpmkeys", "--checksig", "--nosignature", file.name, cwd=file.parent)
            key.sign_rpm(file)
        else:
            sbom = with_parent(stage / "sbom" / file.name.replace(".tar.gz", ".cdx.json"))
            sbom.unlink(missing_ok=True)  # it may be a link to a released file
            sbom.write_text(run("tar", "-xzOf", file, "--wildcards", "*/sbom.cdx.json"), encoding="utf-8")
    except ReleaseError as error:
        raise ReleaseError(f"cannot add {source}: {error}") from error


def add_manual(stage: Path, url: str) -> None:
    fixed_time = "SOURCE_DATE_EPOCH=1700000000"  # else the site map has the time of day
    run("env", fixed_time, sys.executable, ROOT / "tools/manual/build_site.py", ROOT, url)
    shutil.copytree(ROOT / "build/site", stage / "manual")
    (stage / "index.html").write_text(START_PAGE)


def publish(stage: Path, folder: Path, downloads: list[Path]) -> None:
    """Packages go in before the indexes that name them, because the folder may be served meanwhile."""
    new = files_in(stage)
    for file in sorted(new, key=lambda file: file not in downloads):
        (stage / file).replace(with_parent(folder / file))
    for generated in (folder / "manual", folder / "apt/dists", *folder.glob("rpm/*/repodata")):
        for file in files_in(generated):
            if generated.relative_to(folder) / file not in new:
                (generated / file).unlink()


def release(options: argparse.Namespace, key: SigningKey) -> None:
    folder = options.folder.resolve()
    kept = earlier_files(folder, key)
    incoming = packages.collect(options.add)
    folder.mkdir(parents=True, exist_ok=True)
    if not options.no_build:
        if ROOT / "build/dist" in [added.resolve() for added in options.add]:
            raise ReleaseError("--add: the build would replace build/dist; move it, or give --no-build")
        incoming = packages.collect([*options.add, packages.build(ROOT)])
    if not incoming and not kept:
        raise ReleaseError("there are no packages; give --add PACKAGES, or leave out --no-build")
    say("writing the repositories and the manual")
    with tempfile.TemporaryDirectory(prefix=".new-", dir=folder) as temporary:
        stage = Path(temporary)
        for place in kept:
            os.link(folder / place, with_parent(stage / place))
        for place, source in incoming.items():
            if place in kept:
                say(f"{place} is already released, and stays as it is")
            else:
                add_package(source, stage, place, key)
        downloads = files_in(stage)
        (stage / SUMS).write_text("".join(f"{sha256(stage / file)}  {file}\n" for file in downloads))
        key.sign(stage / SUMS, stage / SIGNATURE)
        (stage / "koi.asc").write_text(key.public())
        repositories.write_apt(stage, options.url, key)
        repositories.write_dnf(stage, options.url, key)
        add_manual(stage, options.url)
        publish(stage, folder, downloads)
    print(f"Serve {folder} at {options.url}/. It is signed with the key {key.fingerprint}.")


def address(text: str) -> str:
    if not re.fullmatch(r"(https?://[\w.:\[\]-]+|file://(?=/))(/[\w.~%+/-]*)?", text, re.ASCII):
        raise argparse.ArgumentTypeError(f"expected https://HOST/PATH, or http:// or file://, found '{text}'")
    return text.rstrip("/")


def parse(arguments: list[str]) -> argparse.Namespace:
    usage = "%(prog)s --key KEY --url URL [--add PACKAGES]... [--no-build] FOLDER\n       %(prog)s --packages"
    parser = argparse.ArgumentParser(prog="bin/release", usage=usage, add_help=False, allow_abbrev=False)
    parser.add_argument("--key", required=True)
    parser.add_argument("--url", required=True, type=address)
    parser.add_argument("--add", action="append", default=[], type=Path)
    parser.add_argument("--no-build", action="store_true")
    parser.add_argument("folder", metavar="FOLDER", type=Path)
    options = parser.parse_args(arguments)
    if not options.key.strip() or "PRIVATE KEY" in options.key:
        parser.error("argument --key: expected a key's fingerprint or a file's name")
    return options


def main(arguments: list[str]) -> None:
    os.umask(0o022)
    options = None if arguments == ["--packages"] else parse(arguments)
    if subprocess.run([ROOT / "bin/test", "--missing"], stdout=sys.stderr, check=False).returncode != 0:
        raise ReleaseError("cannot list the parts of the tests that have no result")
    if options is None:
        print(f"The packages are in {packages.build(ROOT)}.")
        return
    require(PROGRAMS)
    with open_key(options.key) as key:
        release(options, key)


if __name__ == "__main__":
    try:
        main(sys.argv[1:])
    except (ReleaseError, OSError) as failure:
        sys.exit(f"bin/release: {failure}")
