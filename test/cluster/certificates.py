"""Certificates for tests, with any validity and in each usual form of key."""

import subprocess
import tempfile
from datetime import UTC, datetime, timedelta
from pathlib import Path

KEYS = {
    "pkcs8": ["genpkey", "-algorithm", "ec", "-pkeyopt", "ec_paramgen_curve:P-256"],
    "ecparam": ["ecparam", "-genkey", "-name", "prime256v1"],
    "pkcs1": ["genrsa", "-traditional"],
}

# `openssl req` of OpenSSL 3.0 cannot date a certificate back, and `openssl ca` can.
SIGNING = """\
[ca]
default_ca = test
[test]
database = index
new_certs_dir = .
rand_serial = yes
default_md = sha256
policy = names
x509_extensions = extensions
[names]
commonName = supplied
[extensions]
"""


def self_signed(certificate, key, form="pkcs8", days=(-1, 90), names="IP:127.0.0.1"):
    """Replaces both files. days: the beginning and the end of the validity, from now."""
    start, end = ((datetime.now(UTC) + timedelta(days=day)).strftime("%Y%m%d%H%M%SZ") for day in days)
    with tempfile.TemporaryDirectory(dir=key.parent) as name:
        folder = Path(name)
        (folder / "conf").write_text(f"{SIGNING}subjectAltName = {names}\n", encoding="ascii")
        (folder / "index").touch()
        sign = ["ca", "-config", "conf", "-batch", "-notext", "-selfsign", "-keyfile", "key", "-in", "csr"]
        for words in (
            [*KEYS[form], "-out", "key"],
            ["req", "-new", "-key", "key", "-subj", "/CN=koi", "-out", "csr"],
            [*sign, "-startdate", start, "-enddate", end, "-out", "certificate"],
        ):
            subprocess.run(["openssl", *words], cwd=folder, check=True, capture_output=True)
        (folder / "key").rename(key)
        (folder / "certificate").rename(certificate)
