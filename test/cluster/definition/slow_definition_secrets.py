"""A definition's secrets stay out of scripts' output and away from a rotated key, and callers are logged."""

import re
import tempfile
import unittest
from pathlib import Path

from harness.cluster import Cluster, await_that

SERVICE = """service app {{
  secret token {{ text "{}" }}
  script start {{ text "#!/bin/sh\\necho starts with $(cat token)\\n" }}
  script reload {{ text "#!/bin/sh\\n[ ! -e broken ] || {{ echo refuses $(cat token); exit 1; }}\\n" }}
}}
"""


class Secrets(unittest.TestCase):
    def setUp(self):
        empty = self.enterContext(tempfile.TemporaryDirectory())
        self.cluster = Cluster(["a"], empty, rule="electors a", times="profile relaxed")
        self.addCleanup(self.cluster.remove)
        self.addCleanup(self.cluster.stop)
        self.node = self.cluster.nodes["a"]
        self.key = self.node.folder / "koi.key"
        self.key.touch(0o600)
        self.key.write_text(f"first {'A' * 43}=\n")
        self.node.conf.write_text(re.sub("password .*", f'keyfile "{self.key}"', self.node.conf.read_text()))
        self.service = self.cluster.folder / "services/app"
        self.start()

    def start(self):
        self.node.start()
        await_that(lambda: self.node.status(), 120, "the daemon answers", pause=0.5)
        self.koi("status", "--wait", "150s")

    def koi(self, *words, code=0):
        done = self.cluster.koi(self.node, *words)
        if code is not None:
            self.assertEqual(code, done.returncode, done.stdout)
        return done.stdout

    def apply(self, text, code=0):
        file = self.cluster.folder / "cluster.conf"
        file.write_text(text)
        return self.koi("apply", file, "--yes", "--settle", "0", code=code)

    def logged(self, text):
        await_that(lambda: text in self.node.log.read_text(), 30, f"the log has '{text}'", pause=0.2)
        return self.node.log.read_text()

    def test_output_hides_a_secret_file(self):
        self.apply(SERVICE.format("dummy-one"))
        (self.service / "broken").touch()
        said = self.koi("reload", "app", code=1)
        self.assertIn("refuses (secret)", said)
        said += self.koi("events") + self.koi("status", code=None) + self.koi("failures", code=None)
        self.assertNotIn("dummy-one", said + self.logged("starts with (secret)"))

    def test_the_old_key_neither_signs_nor_reads_after_a_rotation(self):
        self.apply(SERVICE.format("dummy-one"))
        export = re.sub(r"(?m)^revision.*", "", self.koi("export"))
        old_key = Path(f"{self.key}.old")
        old_key.touch(0o600)
        old_key.write_text(self.key.read_text())
        old_conf = self.node.folder / "old.conf"
        old_conf.write_text(self.node.conf.read_text().replace("koi.key", old_key.name))

        self.koi("key", "rotate")

        self.assertIn("Nothing to do", self.apply(SERVICE.format("dummy-one")))
        self.apply(SERVICE.format("dummy-two"))
        conf, self.node.conf = self.node.conf, old_conf
        self.assertIn("has been rotated", self.apply(SERVICE.format("dummy-three"), code=1))
        self.assertIn("another cluster key", self.koi("config", "rollback", "2", "--yes", code=1))
        self.node.conf = conf

        self.koi("key", "rotate")
        self.apply(export)
        self.assertEqual("dummy-one", (self.service / "token").read_text())
        self.koi("config", "rollback", "2", "--yes", "--settle", "0")
        self.assertEqual("dummy-two", (self.service / "token").read_text())

    def test_changes_are_logged_with_their_caller(self):
        self.koi("kv", "set", "colour", "dummy-value")
        self.koi("token", "create", "--role", "viewer", "--name", "deploy")
        self.koi("token", "revoke", "deploy")
        self.koi("key", "rotate")
        by = f", by {self.key.owner()} on a"
        for order in "kv set colour", "token create deploy", "token revoke deploy":
            self.assertNotIn("dummy-value", self.logged(order + by))
        self.assertRegex(self.logged("dropped all keys"), r"Key rotation: accepting key \S+" + by)

    def test_a_private_key_in_a_plain_file_is_named(self):
        key = '%s server.key { text "-----BEGIN PRIVATE KEY-----\\ndummy" }\n  secret token'
        text = SERVICE.format("dummy-one").replace("secret token", key)
        self.assertIn("server.key holds a private key", self.apply(text % "file"))
        self.assertNotIn("private key", self.apply(text % "secret"))
