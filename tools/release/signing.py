"""The release's OpenPGP key."""

import contextlib
import shutil
import tempfile
import time
from collections.abc import Iterator
from pathlib import Path

from commands import ReleaseError, run, say

# OpenPGP's numbers for algorithms.
RSA, MD5_SHA1_RIPEMD = "1", ("1", "2", "3")


class SigningKey:
    def __init__(self, home: str, *names: str) -> None:
        self.home = home
        records = [line.split(":") for line in self.gpg("--with-colons", "-K", "--", *names).splitlines()]
        if (count := sum(record[0] == "sec" for record in records)) != 1:
            raise ReleaseError(f"expected one secret key, found {count}")
        self.fingerprint = next(record[9] for record in records if record[0] == "fpr")

    def gpg(self, *arguments: str | Path) -> str:
        return run("gpg", "--homedir", self.home, "--batch", "--armor", *arguments)

    def public(self) -> str:
        return self.gpg("--export-options", "export-minimal", "--export", self.fingerprint)

    def check_usable(self, work: Path) -> None:
        """Users keep their copy of the key, so a key that their machines refuse cannot be mended later."""
        (public := work / "public").write_text(self.public())
        for line in self.gpg("--with-colons", "--with-sig-list", "--show-keys", public).splitlines():
            record = line.split(":")
            if record[0] == "sig" and record[15] in MD5_SHA1_RIPEMD:
                raise ReleaseError("it is certified with SHA-1 or another hash that RHEL 9 refuses")
            is_signing_subkey = record[0] == "sub" and "s" in record[11] and record[1] not in ("e", "r")
            if record[0] == "pub" or is_signing_subkey:
                if record[3] != RSA or int(record[2]) < 2048:
                    raise ReleaseError("RHEL 9 needs an RSA key of at least 2048 bits")
                if record[6]:
                    day = time.strftime("%Y-%m-%d", time.gmtime(int(record[6])))
                    say(f"the key expires on {day}; every machine must then add the repository again")

    def sign(self, file: Path, output: Path, mode: str = "--detach-sign") -> None:
        self.gpg("--local-user", self.fingerprint, "--digest-algo", "SHA256", "--output", output, mode, file)

    def sign_rpm(self, file: Path) -> None:
        macros = (
            f"__gpg {shutil.which('gpg')}",
            f"_gpg_path {self.home}",
            f"_gpg_name {self.fingerprint}",
            "_gpg_digest_algo sha256",
        )
        run("rpmsign", *(f"--define={macro}" for macro in macros), "--addsign", file.name, cwd=file.parent)

    def verify(self, file: Path, signature: Path) -> None:
        status = self.gpg("--status-fd", "1", "--verify", signature, file).splitlines()
        signers = [line.split()[-1] for line in status if line.startswith("[GNUPG:] VALIDSIG ")]
        if self.fingerprint not in signers:
            raise ReleaseError(f"it is signed by {', '.join(signers)}")


@contextlib.contextmanager
def open_key(name: str) -> Iterator[SigningKey]:
    """A key from a file is in a keyring of its own, which is removed afterwards."""
    with contextlib.ExitStack() as cleanup:
        work = cleanup.enter_context(tempfile.TemporaryDirectory(prefix="koi-key-"))
        try:
            if Path(name).exists() and not Path(name).is_dir():
                cleanup.callback(run, "gpgconf", "--homedir", work, "--kill", "gpg-agent")
                secret = Path(work, "secret")  # gpg would not inherit a pipe, such as /dev/fd/63
                secret.write_bytes(Path(name).read_bytes())
                run("gpg", "--homedir", work, "--batch", "--import", secret)
                key = SigningKey(work)
            else:
                key = SigningKey(run("gpgconf", "--list-dirs", "homedir").strip(), name)
            key.sign(Path(__file__), Path(work, "trial"))  # an expired or locked key fails before the build
            key.check_usable(Path(work))
        except ReleaseError as error:
            raise ReleaseError(f"--key: cannot sign with {name}: {error}") from error
        yield key
