"""The manual's HAProxy settings against a health port that fails briefly, as in a handover of koinode."""

import re
import shutil
import socket
import subprocess
import tempfile
import unittest

from manual import blocks

from harness.case import PATIENCE
from harness.machines import demo


@unittest.skipUnless(shutil.which("haproxy"), "missing: haproxy")
class ChecksTest(unittest.TestCase):
    def listen(self):
        server = self.enterContext(socket.create_server(("127.0.0.1", 0)))
        server.settimeout(PATIENCE)
        return server, server.getsockname()[1]

    def test_a_session_survives_five_failed_checks_but_not_six(self):
        (health, health_port), (database, database_port) = self.listen(), self.listen()
        (port,) = demo.free_ports(socket.SOCK_STREAM, 1)
        _, text = blocks("how-to/connect-applications.md", "HAProxy", **{":5000": f":{port}"})
        head = re.split(r"(?m)^ +server ", text)[0]
        conf = self.enterContext(tempfile.NamedTemporaryFile("w"))
        print(f"{head} server a 127.0.0.1:{database_port} port {health_port}", file=conf, flush=True)
        self.addCleanup(self.enterContext(subprocess.Popen(["haproxy", "-db", "-q", "-f", conf.name])).kill)

        def answer(count, well):
            for _ in range(count):
                with health.accept()[0] as check:
                    check.recv(1000)
                    check.sendall(b"HTTP/1.0 200 OK\r\n\r\n" if well else b"")

        answer(6, well=True)
        client = self.enterContext(socket.create_connection(("127.0.0.1", port), PATIENCE))
        session = self.enterContext(database.accept()[0])
        answer(5, well=False)
        answer(1, well=True)
        session.sendall(b"x")
        self.assertEqual(b"x", client.recv(1))
        answer(6, well=False)
        answer(1, well=True)
        self.assertEqual(b"", client.recv(1))
