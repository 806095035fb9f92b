"""usage: download.py URL FOLDER

Fetches the packages that a host serves, so that a release made on a new machine keeps the earlier versions.
bin/release then checks them against their signature.
"""

import re
import sys
from pathlib import Path
from urllib.error import HTTPError
from urllib.parse import quote
from urllib.request import urlopen


def fetch(url: str, folder: Path, name: str) -> Path:
    if not re.fullmatch(r"\w[\w.+~-]*(/\w[\w.+~-]*)*", name):
        sys.exit(f"{url}/SHA256SUMS lists '{name}', which is no file of a release")
    file = folder / name
    with urlopen(f"{url}/{quote(name)}", timeout=60) as answer:
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_bytes(answer.read())
    return file


def download(url: str, folder: Path) -> None:
    try:
        sums = fetch(url, folder, "SHA256SUMS")
    except HTTPError as error:
        if error.code != 404:
            raise
        print(f"{url} has no release yet")
        return
    for name in ["SHA256SUMS.asc", *sums.read_text().split()[1::2]]:
        fetch(url, folder, name)


if __name__ == "__main__":
    if len(sys.argv) != 3 or "://" not in sys.argv[1]:
        sys.exit(__doc__)
    try:
        download(sys.argv[1].rstrip("/"), Path(sys.argv[2]))
    except OSError as failure:
        sys.exit(f"cannot fetch {failure.filename or sys.argv[1]}: {failure}")
