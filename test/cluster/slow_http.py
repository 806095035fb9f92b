"""The HTTP API of real daemons, with real clients: the Python client, HAProxy, curl."""

import json
import os
import shutil
import signal
import subprocess
import sys
import unittest
from pathlib import Path

from case import also_quick
from http_case import HttpCase, free_port
from machines import ROOT

sys.path.insert(0, str(ROOT / "clients/python"))

import koi


def needs(*programs):
    missing = [name for name in programs if shutil.which(name) is None]
    return unittest.skipIf(missing, f"missing: {', '.join(missing)}")


class ApiTest(HttpCase):
    @also_quick
    def test_a_token_of_one_node_orders_on_another_until_it_is_revoked(self):
        master, (standby, other) = self.settle()
        token = self.token(master, "operator", "--name", "deploy")
        self.assertEqual(200, standby.call("/health/ready")[0])
        self.assertEqual(master.name, koi.Client(standby.url).master())
        for client in (koi.Client(other.url, token=token), koi.Client(str(other.folder / "run/koi.sock"))):
            revision = client.set("app/<b>", "grüße\n")
            self.assertEqual(("grüße\n", revision), client.get("app/<b>"))
            self.assertIsNone(client.cas("app/<b>", revision + 1, "x"))
            self.assertEqual(["<b>"], list(client.names("app")))
            self.assertEqual(
                [], [i for i in other.ask("kv export", kv={})["kv"]["items"] if "koi/" in i["key"]]
            )
            client.unset("app/<b>")
            self.assertIsNone(client.get("app/<b>"))
            with self.assertRaises(koi.Refused) as refused:
                client.move("default", "nobody")
            self.assertEqual("unknown-node", refused.exception.refusal)
        client = koi.Client(other.url, token=token)
        self.assertEqual(403, other.call("/v1/kv/set", token, {"key": "koi/tokens/x", "value": "{}"})[0])
        client.move("default", standby.name, reason="test")
        self.assertEqual(200, standby.call("/groups/default/master")[0])
        self.assertEqual(503, master.call("/groups/default/master")[0])
        self.assertTrue(next(e for e in client.events(follow=True) if "token deploy" in e["why"]))
        self.assertEqual(0, standby.koi("token", "revoke", "deploy").returncode)
        self.assertEqual(401, other.call("/v1/local", token)[0])

    def test_the_master_stays_one_in_maintenance_and_is_none_without_its_lease(self):
        master, standbys = self.settle()
        client = koi.Client(str(master.folder / "run/koi.sock"))
        token = self.token(master, "admin")
        client.maintenance(True, group="default", seconds=600)
        self.assertEqual(200, master.call("/groups/default/master")[0])
        client.maintenance(False, group="default")
        self.assertEqual(503, master.call("/groups/unknown/master")[0])
        self.eventually(
            lambda: master.ask("local", group="default")["local"]["lease"]["promotedEpoch"], "armed"
        )
        for node in standbys:
            node.kill()
        self.eventually(lambda: master.call("/groups/default/master")[0] == 503, "its lease has ended")
        self.assertEqual((200, 503), (master.call("/health/live")[0], master.call("/health/ready")[0]))
        self.assertEqual("NO QUORUM", koi.Client(master.url, token=token).status()["verdict"])
        self.assertEqual(503, master.call("/v1/demote", token, {})[0])

    @needs("haproxy")
    def test_haproxy_follows_the_master(self):
        master, _ = self.settle()
        port, conf = free_port(), self.folder / "haproxy.cfg"
        servers = "".join(f" server {n.name} 127.0.0.1:{n.http_port}\n" for n in self.nodes.values())
        conf.write_text(
            f"listen db\n bind 127.0.0.1:{port}\n"
            " timeout connect 5s\n timeout client 60s\n timeout server 60s\n"
            " option httpchk GET /groups/default/master\n timeout check 5s\n"
            f" default-server check inter 250ms fall 1 rise 1\n{servers}"
        )
        haproxy = self.enterContext(subprocess.Popen(["haproxy", "-db", "-q", "-f", conf]))
        self.addCleanup(haproxy.send_signal, signal.SIGTERM)
        client = koi.Client(f"http://127.0.0.1:{port}", token=self.token(master, "viewer"))

        def reaches_master():
            try:
                name = client._call("local", "local", 5)["name"]
            except koi.KoiError:
                return None
            return self.nodes[name].call("/groups/default/master")[0] == 200 and name

        self.assertEqual(master.name, self.eventually(reaches_master, "HAProxy reaches the master"))
        master.kill()
        self.assertNotEqual(master.name, self.eventually(reaches_master, "HAProxy reaches the next master"))

    @needs("curl", "openssl")
    def test_tls_is_switched_on_in_place_and_a_stream_ends_with_its_token(self):
        master, (standby, _) = self.settle()
        epoch = master.status()["groups"][0]["epoch"]
        key, certificate = self.folder / "key.pem", self.folder / "cert.pem"
        subprocess.run(
            ["openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj", "/CN=koi", "-keyout", key]
            + ["-out", certificate, "-addext", "subjectAltName=DNS:db.example,IP:127.0.0.1"],
            check=True,
            capture_output=True,
        )
        port = free_port()
        listen = f'listen "127.0.0.1:{master.http_port}, 127.0.0.1:{port}"'
        self.configure(master, f'{listen} tls_cert "{certificate}" tls_key "{certificate}"')
        self.assertEqual(0, master.koi("reconfigure").returncode)
        self.eventually(
            lambda: "HTTPS is off: api.tls_key" in master.log.read_text(), "the wrong key is logged"
        )
        self.configure(master, f'{listen} tls_cert "{certificate}" tls_key "{key}"')
        token = self.token(master, "operator", "--name", "stream")
        self.assertEqual(0, master.koi("reconfigure").returncode)
        curl = [
            "curl",
            "-sSN",
            "--noproxy",
            "*",
            "--cacert",
            certificate,
            "-H",
            f"Authorization: Bearer {token}",
        ]
        curl += ["--resolve", f"db.example:{port}:127.0.0.1"]
        live = [*curl, f"https://db.example:{port}/health/live"]
        self.eventually(
            lambda: subprocess.run(live, capture_output=True).stdout == b"live\n", "HTTPS answers"
        )
        self.assertEqual(epoch, master.status()["groups"][0]["epoch"])
        self.assertEqual(200, master.call("/health/live")[0])
        url = f"https://db.example:{port}/v1/events/stream?group=default"
        stream = self.enterContext(subprocess.Popen([*curl, url], stdout=subprocess.PIPE, text=True))
        self.addCleanup(stream.kill)
        self.assertEqual(":\n", stream.stdout.readline())
        koi.Client(f"https://127.0.0.1:{port}", token=token, cafile=certificate).move("default", standby.name)
        events = (json.loads(line[6:]) for line in stream.stdout if line.startswith("data: "))
        self.assertEqual(standby.name, next(e for e in events if e["what"] == "promoted")["node"])
        master.koi("token", "revoke", "stream")
        self.eventually(lambda: stream.poll() is not None, "the stream has ended")


class WithoutStoreTest(HttpCase):
    names = "a"
    cluster = "quorum 1"

    @classmethod
    def setUpClass(cls):
        os.environ.pop("KOI_PRIORITY", None)
        super().setUpClass()

    def test_tokens_are_hashed_in_a_file(self):
        node, _ = self.settle()
        token = self.token(node, "viewer", "--name", "grafana", "--expires", "1h")
        self.assertNotIn(token[-64:], (node.folder / "state/tokens").read_text())
        self.assertEqual(200, node.call("/v1/group/list", token)[0])
        self.assertEqual(403, node.call("/v1/demote", token, {})[0])
        self.assertIn("grafana", node.koi("token", "list").stdout)
        self.assertEqual(1, node.koi("token", "create", "--name", "grafana").returncode)
        for wrong in (["--role", "root"], ["--expires", "30"], ["--name", "a/b"]):
            self.assertEqual(2, node.koi("token", "create", *wrong).returncode)
        self.assertEqual(0, node.koi("token", "revoke", "grafana").returncode)
        self.assertEqual(401, node.call("/v1/group/list", token)[0])

    def test_http_has_no_real_time_priority(self):
        node, _ = self.settle()
        if os.sched_getscheduler(node.process.pid) == os.SCHED_OTHER:
            self.skipTest("real-time priority is not allowed here")
        tasks = Path(f"/proc/{node.process.pid}/task").glob("*/comm")
        (thread,) = [int(task.parent.name) for task in tasks if task.read_text() == "koi-http\n"]
        self.assertEqual(os.SCHED_OTHER, os.sched_getscheduler(thread))
