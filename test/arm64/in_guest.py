"""Runs tests inside the arm64 guest. It has no compiler, so they get the guards that the host has built."""

import unittest
from unittest import mock

from harness import native

if __name__ == "__main__":
    with mock.patch.multiple(
        native,
        compiler=lambda: "cc",
        has_sanitizers=lambda folder: True,
        compiled=lambda sanitized: native.ROOT / "build/koi-guard-tested",
        usual=lambda: native.ROOT / "build/koi-guard-usual",
    ):
        unittest.main(module=None)
