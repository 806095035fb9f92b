"""What the tests of HTTP share: three daemons on loopback with the API on, and a plain client."""

import http.client
import json
import os
import shutil
import socket
import subprocess
import tempfile
import unittest
from pathlib import Path

from harness.case import LONG_LEASE, PATIENCE, PAUSE
from harness.machines import ROOT, demo


def free_port(kind=socket.SOCK_STREAM):
    with socket.socket(socket.AF_INET, kind) as probe:
        probe.bind(("127.0.0.1", 0))
        return probe.getsockname()[1]


class HttpNode(demo.Node):
    def __init__(self, cluster, name):
        super().__init__(cluster, name, free_port(socket.SOCK_DGRAM))
        self.http_port = free_port()
        self.url = f"http://127.0.0.1:{self.http_port}"

    def koi(self, *words):
        # On a busy machine the command's own start can outlast its default time to reach the daemon.
        reach = [] if words[0] == "config" else ["-t", str(int(PATIENCE))]
        command = [ROOT / "bin/koi", "-f", self.conf, *words, *reach]
        return subprocess.run(command, text=True, capture_output=True, check=False, stdin=subprocess.DEVNULL)

    def call(self, path, token=None, body=None):
        """The status and the text of the answer; (None, "") if nobody listens."""
        connection = http.client.HTTPConnection("127.0.0.1", self.http_port, timeout=PATIENCE)
        headers = {"Authorization": f"Bearer {token}"} if token else {}
        try:
            connection.request(
                "GET" if body is None else "POST", path, None if body is None else json.dumps(body), headers
            )
            answer = connection.getresponse()
            return answer.status, answer.read().decode()
        except ConnectionError:
            return None, ""
        finally:
            connection.close()


class HttpCase(unittest.TestCase):
    """Nodes a, b and c run the group `default`, whose one service is this script."""

    names = "abc"
    cluster = 'electors "a, b, c"'
    rest = LONG_LEASE
    script = "#!/bin/sh\n"
    node_keys = {}  # by name

    @classmethod
    def setUpClass(cls):
        cls.folder = Path(tempfile.mkdtemp(prefix="koi-http-", dir="/tmp"))  # short: sockets lie below
        cls.addClassCleanup(shutil.rmtree, cls.folder)
        cls.environment = {"KOI_DEMO": str(cls.folder)}
        cls.nodes = {name: HttpNode(cls, name) for name in cls.names}
        cls.addClassCleanup(demo.kill_marked, cls.folder)
        for node in cls.nodes.values():
            (node.folder / "services").mkdir(parents=True)
            (node.folder / "services/app").write_text(cls.script, encoding="utf-8")
            (node.folder / "services/app").chmod(0o755)
            cls.configure(node)
            node.start()
            cls.addClassCleanup(lambda node=node: node.ended() or node.kill())

    @classmethod
    def configure(cls, node, api=None):
        transport = ", ".join(f"127.0.0.1:{each.port}" for each in cls.nodes.values())
        node.conf.write_text(
            f"""node {{ name {node.name} runner true port {node.port} {cls.node_keys.get(node.name, "")}
  state_dir "{node.folder}/state" run_dir "{node.folder}/run" }}
cluster {{ {cls.cluster} password "{os.path.basename(cls.folder)}" transport "{transport}" }}
service {{ folder "{node.folder}/services" workingdir "{node.folder}" }}
api {{ {f'listen "127.0.0.1:{node.http_port}"' if api is None else api} }}
{cls.rest}""",
            encoding="utf-8",
        )

    def eventually(self, condition, what):
        try:
            return demo.await_that(condition, PATIENCE, what, PAUSE)
        except demo.Failure as failure:
            logs = "\n".join(line for node in self.nodes.values() for line in node.tail())
            raise self.failureException(f"{failure}\n{logs}") from None

    def settle(self):
        """Starts what has ended. Returns the master and the standbys, as the health checks tell them."""
        for node in self.nodes.values():
            if node.ended():
                node.start()

        def roles():
            found = [
                [node for node in self.nodes.values() if node.call(f"/groups/default/{role}")[0] == 200]
                for role in ("master", "standby")
            ]
            return [len(each) for each in found] == [1, len(self.nodes) - 1] and (found[0][0], found[1])

        return self.eventually(roles, "one node is master and the others are standbys")

    def token(self, node, role, *more):
        created = node.koi("token", "create", "--role", role, *more)
        self.assertEqual(0, created.returncode, created.stderr)
        return created.stdout.strip()
