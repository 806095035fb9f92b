"""The signed indexes for apt and dnf, and the files with which a machine adds them."""

import gzip
from pathlib import Path

from commands import run
from signing import SigningKey


def write_apt(release: Path, url: str, key: SigningKey) -> None:
    apt = release / "apt"
    suite = apt / "dists/stable"
    architectures = sorted({deb.stem.rpartition("_")[2] for deb in apt.glob("pool/*.deb")})
    for architecture in architectures:
        folder = suite / f"main/binary-{architecture}"
        folder.mkdir(parents=True)
        entries = run("apt-ftparchive", "--arch", architecture, "packages", "pool", cwd=apt)
        index = "".join(f"{entry}\n\n" for entry in sorted(entries.strip().split("\n\n"))).encode()
        (folder / "Packages").write_bytes(index)
        (folder / "Packages.gz").write_bytes(gzip.compress(index, mtime=0))
    fields = ["Origin=koi", "Label=koi", "Suite=stable", "Codename=stable", "Components=main"]
    fields.append(f"Architectures={' '.join(architectures)}")
    options = [f"-oAPT::FTPArchive::Release::{field}" for field in fields]
    (suite / "Release").write_text(run("apt-ftparchive", *options, "release", ".", cwd=suite))
    key.sign(suite / "Release", suite / "InRelease", "--clearsign")
    key.sign(suite / "Release", suite / "Release.gpg")
    # With the key inside the source, apt trusts it for no other repository.
    public = "".join(f" {line or '.'}\n" for line in key.public().splitlines())
    (release / "koi.sources").write_text(
        f"Types: deb\nURIs: {url}/apt\nSuites: stable\nComponents: main\nSigned-By:\n{public}"
    )


def write_dnf(release: Path, url: str, key: SigningKey) -> None:
    for folder in (release / "rpm").iterdir():
        run("createrepo_c", "--quiet", "--no-database", "--general-compress-type=gz", folder)
        key.sign(folder / "repodata/repomd.xml", folder / "repodata/repomd.xml.asc")
    (release / "koi.repo").write_text(
        f"[koi]\nname=koi\nbaseurl={url}/rpm/$basearch\nenabled=1\n"
        f"gpgcheck=1\nrepo_gpgcheck=1\ngpgkey={url}/koi.asc\n"
    )
