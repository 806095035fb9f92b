"""The HTTP API of real daemons, with real clients: the Python client, HAProxy, curl."""

import contextlib
import json
import os
import re
import shutil
import signal
import socket
import socketserver
import ssl
import subprocess
import threading
import time
import unittest
from pathlib import Path

import koi
from certificates import self_signed
from harness.case import PATIENCE
from harness.machines import ROOT
from http_case import HttpCase, free_port


def needs(*programs):
    missing = [name for name in programs if shutil.which(name) is None]
    return unittest.skipIf(missing, f"missing: {', '.join(missing)}")


class AnswersWithName(socketserver.StreamRequestHandler):
    def handle(self):
        with contextlib.suppress(ConnectionError):  # HAProxy resets the sessions that it cuts
            for _ in self.rfile:
                self.wfile.write(self.server.name.encode())


class ApiTest(HttpCase):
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

    def test_force_allows_writes_below_the_tokens_and_nowhere_else_below_koi(self):
        master, _ = self.settle()
        self.assertIn("koi/tokens/", master.koi("kv", "set", "--help").stdout)
        token = self.token(master, "admin", "--name", "damaged")
        key = "koi/tokens/damaged"
        record = master.koi("kv", "get", key).stdout.strip()
        self.assertEqual(1, master.koi("kv", "unset", key).returncode)
        self.assertEqual(1, master.koi("kv", "set", "koi/other", "x", "--force").returncode)
        self.assertEqual(400, master.call("/v1/kv/unset", token, {"key": key, "force": True})[0])
        self.assertEqual(0, master.koi("kv", "unset", key, "--force").returncode)
        self.assertEqual(401, master.call("/v1/local", token)[0])
        self.assertEqual(0, master.koi("kv", "set", key, record, "--force").returncode)
        self.assertEqual(200, master.call("/v1/local", token)[0])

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

    def start_haproxy(self):
        """Runs the backend of the manual. Returns its port; each node's server answers with its name."""
        manual = (ROOT / "docs/how-to/connect-applications.md").read_text(encoding="utf-8")
        head = re.search(r"(?ms)^defaults\n.*?(?=^    server )", manual)[0]
        servers = ""
        for node in self.nodes.values():
            server = self.enterContext(socketserver.ThreadingTCPServer(("127.0.0.1", 0), AnswersWithName))
            server.name, server.daemon_threads = node.name, True
            threading.Thread(target=server.serve_forever, daemon=True).start()
            self.addCleanup(server.shutdown)
            servers += f" server {node.name} 127.0.0.1:{server.server_address[1]} port {node.http_port}\n"
        port, conf = free_port(), self.folder / "haproxy.cfg"
        conf.write_text(head.replace(":5000", f":{port}") + servers)
        haproxy = self.enterContext(subprocess.Popen(["haproxy", "-db", "-q", "-f", conf]))
        self.addCleanup(haproxy.send_signal, signal.SIGTERM)
        return port

    @needs("haproxy")
    def test_haproxy_keeps_a_session_while_koinode_pauses_and_follows_the_master(self):
        master, _ = self.settle()
        port = self.start_haproxy()

        def ask(session):
            try:
                session.sendall(b"\n")
                return session.recv(100).decode()
            except ConnectionError:
                return ""

        def session_with(*names):
            try:
                session = socket.create_connection(("127.0.0.1", port), PATIENCE)
            except ConnectionError:
                return None
            if ask(session) in names:
                return self.enterContext(session)
            return session.close()

        session = self.eventually(lambda: session_with(master.name), "HAProxy reaches the master")
        master.process.send_signal(signal.SIGSTOP)
        time.sleep(0.7)  # the fault itself: shorter than the default lease
        master.process.send_signal(signal.SIGCONT)
        self.assertEqual(200, master.call("/groups/default/master")[0])
        self.assertEqual(master.name, ask(session))

        master.kill()
        self.eventually(lambda: ask(session) == "", "the session with the old master is cut")
        successor, _ = self.settle()
        self.eventually(lambda: session_with(successor.name), "HAProxy reaches the next master")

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
        self.assertEqual(1, master.koi("reconfigure").returncode)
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


@needs("openssl")
class CertificateTest(HttpCase):
    names = "a"
    cluster = 'electors "a"'

    def setUp(self):
        self.node, _ = self.settle()
        self.certificate, self.key = self.folder / "api.crt", self.folder / "api.key"
        listen = f'listen "127.0.0.1:{self.node.http_port}"'
        self.configure(self.node, f'{listen} tls_cert "{self.certificate}" tls_key "{self.key}"')
        self.first = self.install()
        self.reload(0)
        self.await_served(self.first)

    def install(self, **options):
        """Replaces both files. Returns the certificate."""
        self_signed(self.certificate, self.key, **options)
        return self.certificate.read_text()

    def reload(self, code):
        done = self.node.koi("reconfigure")
        self.assertEqual(code, done.returncode, done.stdout + done.stderr)
        return done.stdout + done.stderr

    def served(self):
        try:
            return ssl.get_server_certificate(("127.0.0.1", self.node.http_port), timeout=PATIENCE)
        except (ssl.SSLError, ConnectionError):
            return None

    def await_served(self, certificate):
        self.eventually(lambda: self.served() == certificate, "the new certificate is served")

    def problems(self):
        status = self.node.ask("status", PATIENCE)["status"]
        return [problem["text"] for problem in status["problems"] if "api.tls" in problem["text"]]

    def await_problem(self, words):
        self.eventually(lambda: any(words in text for text in self.problems()), f"status says {words}")

    def test_a_renewed_certificate_is_loaded_in_each_form_of_its_key(self):
        for form in ("ecparam", "pkcs1"):
            renewed = self.install(form=form)
            self.assertIn("api.tls_cert: in place", self.reload(0))
            self.await_served(renewed)
        self.assertIn("unchanged", self.reload(0))
        renewed = self.install()
        both = self.key.read_text() + renewed
        for file in (self.key, self.certificate):
            file.write_text(both)
        self.reload(0)
        self.await_served(renewed)
        self.await_served(self.install())  # also without a reload

    def test_a_bad_pair_is_refused_and_named_and_the_old_certificate_stays(self):
        def with_another_key():
            self_signed(self.folder / "other.crt", self.key)

        for spoil, words in (
            (with_another_key, "does not belong to api.tls_cert"),
            (lambda: self.install(days=(-9, -1)), "expired on"),
        ):
            spoil()
            check = self.node.koi("config", "check")
            self.assertEqual((1, True), (check.returncode, words in check.stdout), check.stdout)
            self.assertIn(words, self.reload(1))
            self.await_problem(words)
            self.eventually(
                lambda w=words: re.search(f"keeps its previous certificate.*{w}", self.node.log.read_text()),
                "the server has read the files",
            )
            self.assertEqual(self.first, self.served())

        expiring = self.install(days=(-80, 5))
        self.assertEqual(0, self.node.koi("config", "check").returncode)
        self.reload(0)
        self.await_served(expiring)
        self.await_problem("expires on")
        self.install()
        self.eventually(lambda: not self.problems(), "status no longer names the certificate")

    def test_a_node_starts_with_an_expired_certificate_and_can_be_reloaded(self):
        self.node.kill()
        expired = self.install(days=(-9, -1))
        self.settle()
        self.await_served(expired)
        self.await_problem("expired on")
        self.reload(0)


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
