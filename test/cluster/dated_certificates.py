"""Self-signed certificates with a chosen end."""

import subprocess
import time
from pathlib import Path

AUTHORITY = """[ca]
default_ca=own
[own]
database=index
serial=serial
policy=names
[names]
commonName=supplied
"""


def issue(folder: Path, name: str, days: int) -> tuple[Path, Path]:
    """The certificate and its key. Only `openssl ca` takes a date in the past in every version."""
    (folder / "authority.conf").write_text(AUTHORITY)
    (folder / "index").write_text("")
    end = time.strftime("%Y%m%d%H%M%SZ", time.gmtime(time.time() + days * 86400))
    for command in (
        f"req -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout {name}.key -subj /CN={name}"
        " -out request",
        f"ca -config authority.conf -batch -selfsign -keyfile {name}.key -in request -out {name}.crt"
        f" -notext -outdir . -md sha256 -rand_serial -startdate 20200101000000Z -enddate {end}",
    ):
        subprocess.run(["openssl", *command.split()], cwd=folder, check=True, capture_output=True)
    return folder / f"{name}.crt", folder / f"{name}.key"
