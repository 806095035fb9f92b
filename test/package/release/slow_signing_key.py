"""bin/release refuses a key with which some machines could never install koi."""

import os
import tempfile
import unittest
from pathlib import Path

from harness.debian import ROOT, require, run
from releases import RELEASE_TOOLS, URL, attempt

ACCEPTED = "there are no packages"


class SigningKeyTest(unittest.TestCase):
    def release_with(self, key: str, subkey: str = "", digest: str = "SHA256") -> str:
        """`key` and `subkey` are gpg's algorithm, usage and expiry."""
        require(*RELEASE_TOOLS, root=False)
        home = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.addCleanup(run, "gpgconf", "--homedir", home, "--kill", "gpg-agent")
        gpg = ["gpg", "--homedir", home, "--batch", "--passphrase", "", "--cert-digest-algo", digest]
        made = run(*gpg, "--status-fd", "1", "--quick-generate-key", "NAME", *key.split())
        if subkey:
            run(*gpg, "--quick-add-key", made.partition("KEY_CREATED P ")[2].split()[0], *subkey.split())
        command = [ROOT / "bin/release", "--key", "NAME", "--url", URL, "--no-build", home / "public"]
        return attempt(*command, env=os.environ | {"GNUPGHOME": str(home)}).stdout

    def test_only_rsa_of_2048_bits_may_sign(self) -> None:
        self.assertIn("needs an RSA key", self.release_with("ed25519 sign never"))
        self.assertIn("needs an RSA key", self.release_with("rsa1024 sign never"))
        self.assertIn("needs an RSA key", self.release_with("rsa2048 cert never", "ed25519 sign never"))
        self.assertIn(ACCEPTED, self.release_with("rsa2048 sign never", "cv25519 encr never"))

    def test_a_key_that_is_certified_with_sha1_is_refused(self) -> None:
        self.assertIn("certified with SHA-1", self.release_with("rsa2048 sign never", digest="SHA1"))

    def test_a_key_that_expires_gets_a_warning(self) -> None:
        said = self.release_with("rsa2048 sign 2090-06-15")
        self.assertIn("expires on 2090-06-15", said)
        self.assertIn(ACCEPTED, said)
