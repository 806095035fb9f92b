"""koinode under a service manager: sd_notify(3), the order of units at shutdown, and an early SIGUSR1."""

import contextlib
import os
import signal
import socket
import subprocess
import tempfile
import unittest
from pathlib import Path

from harness.case import LONG_LEASE, PATIENCE, configuration
from harness.machines import ROOT, demo


class NotifyTest(unittest.TestCase):
    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.manager = self.enterContext(socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM))
        self.manager.bind(f"\0{self.folder}")
        self.manager.settimeout(PATIENCE)
        with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as probe:
            probe.bind(("127.0.0.1", 0))
            port = probe.getsockname()[1]
        self.script("bin/systemd-run", f'echo "$*" >>{self.folder}/transient')
        self.script("bin/systemctl", "exit 0")
        self.script("services/app/start", f"env >{self.folder}/environment")
        node = f"name a\nrunner true\nport {port}\nstate_dir {self.folder}/state\nrun_dir {self.folder}/run"
        rest = f"service {{ folder {self.folder}/services\nworkingdir / }}\n"
        rest += 'group default { leftovers "app.service" }\n' + LONG_LEASE
        self.conf = self.folder / "koi.conf"
        self.conf.write_text(configuration(f"127.0.0.1:{port}", node, "quorum 1", rest))
        self.conf.chmod(0o600)
        path = f"{self.folder}/bin:{os.environ['PATH']}"
        self.daemon = subprocess.Popen(
            [ROOT / "bin/koinode", "-f", self.conf],
            env=dict(os.environ, NOTIFY_SOCKET=f"@{self.folder}", PATH=path),
        )
        self.addCleanup(self.daemon.wait, PATIENCE)
        self.addCleanup(self.daemon.terminate)

    def script(self, name, text):
        file = self.folder / name
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_text(f"#!/bin/sh\n{text}\n")
        file.chmod(0o755)

    def expect(self, start):
        """Skips changes of the status."""
        while not (message := self.manager.recv(4096).decode()).startswith(start):
            self.assertRegex(message, "^STATUS=", f"expected {start}")

    def written(self, name):
        def text():
            with contextlib.suppress(FileNotFoundError):
                return (self.folder / name).read_text()

        demo.await_that(text, PATIENCE, f"{name} is written", 0.02)
        return text()

    def test_ready_reloading_and_stopping_are_reported(self):
        def is_java():
            return Path(f"/proc/{self.daemon.pid}/comm").read_text() == "java\n"

        demo.await_that(is_java, PATIENCE, "the JVM starts", 0.001)
        self.daemon.send_signal(signal.SIGUSR1)  # usually before the JVM has a handler for it
        self.expect("READY=1")
        self.assertTrue((self.folder / "run/koi.sock").is_socket())
        self.assertNotIn("NOTIFY_SOCKET", self.written("environment"))
        self.assertRegex(
            self.written("transient"), f"After=app.service .* delay-stop {self.daemon.pid} app.service\n$"
        )
        while b"STATUS=Master of default" not in self.manager.recv(4096):
            pass

        for text in ("node { force_restart true }\n", "a mistake {"):
            with self.conf.open("a") as conf:
                conf.write(text)
            self.daemon.send_signal(signal.SIGUSR1)
            self.expect("RELOADING=1\nMONOTONIC_USEC=")
            self.expect("READY=1")

        self.daemon.terminate()
        self.expect("STOPPING=1")
        self.expect("STATUS=Stopped")
        self.assertEqual(0, self.daemon.wait(PATIENCE))
        self.assertEqual(1, len(self.written("transient").splitlines()))
