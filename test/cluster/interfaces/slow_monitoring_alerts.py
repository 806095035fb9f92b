"""Alerts as the real Alertmanager gets them, messages as a mock of Slack does, and failures in koi doctor."""

import contextlib
import http.server
import json
import shutil
import subprocess
import threading
import time
import unittest
import urllib.request

from harness.case import PATIENCE
from harness.machines import demo
from http_case import HttpCase, free_port

ALERTMANAGER = shutil.which("prometheus-alertmanager") or shutil.which("alertmanager")


class Recorder(http.server.BaseHTTPRequestHandler):
    """Gives the answers in `refusals` first, and keeps the bodies that it accepts."""

    def do_POST(self):
        body = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        self.server.times.append(time.monotonic())
        status, text = self.server.refusals.pop(0) if self.server.refusals else (200, "ok")
        if status == 200:
            self.server.bodies.append(body)
        self.send_response(status)
        if status == 429:
            self.send_header("Retry-After", "2")
        self.send_header("Content-Length", str(len(text)))
        self.end_headers()
        self.wfile.write(text.encode())

    def log_message(self, *_):
        pass


class ReceiversTest(HttpCase):
    script = (
        "#!/bin/sh\n[ $1 != promote -o ! -e broken ] || { printf '\\033[31mdisk full\\033[0m\\n'; exit 1; }\n"
        "[ $1 != status -o ! -e say ] || cat say\n"
    )

    def recorder(self):
        server = self.enterContext(http.server.HTTPServer(("127.0.0.1", 0), Recorder))
        server.bodies, server.refusals, server.times = [], [], []
        server.url = f"http://127.0.0.1:{server.server_port}"
        threading.Thread(target=server.serve_forever, daemon=True).start()
        self.addCleanup(server.shutdown)
        return server

    def notify(self, node, settings):
        self.configure(node)
        node.conf.write_text(f"{node.conf.read_text()}notify {{ {settings} }}\n")
        done = node.koi("reconfigure")
        self.assertEqual(0, done.returncode, done.stderr)

    def findings(self, node):
        report = json.loads(node.koi("doctor", "-o", "json").stdout)
        return [f"{f['text']}; {f['next']}" for f in report["findings"] if f["check"] == "notify"]

    def start_alertmanager(self, port, pager):
        route = {"receiver": "pager", "group_by": ["..."], "group_wait": "0s", "group_interval": "1s"}
        receiver = {"name": "pager", "webhook_configs": [{"url": pager.url}]}
        conf = self.folder / "alertmanager.yml"
        conf.write_text(json.dumps({"route": route, "receivers": [receiver]}))
        command = [ALERTMANAGER, f"--config.file={conf}", f"--storage.path={self.folder}/alertmanager"]
        command += [f"--web.listen-address=127.0.0.1:{port}", "--cluster.listen-address=", "--log.level=warn"]
        self.addCleanup(self.enterContext(subprocess.Popen(command)).terminate)

    @unittest.skipUnless(ALERTMANAGER, "prometheus-alertmanager is missing")
    def test_alertmanager_pages_once_for_an_outage_and_once_for_its_end(self):
        master, _ = self.settle()
        port, pager = free_port(), self.recorder()
        url = f"http://127.0.0.1:{port}"
        for node in self.nodes.values():
            self.notify(node, f'alertmanager "{url}" cluster_name prod')
            self.addCleanup(self.notify, node, "")
        self.eventually(
            lambda: f"Cannot notify Alertmanager on 127.0.0.1:{port}" in str(self.findings(master)),
            "doctor names the Alertmanager that is down",
        )
        self.start_alertmanager(port, pager)

        def pages(name):
            return [a for body in pager.bodies for a in body["alerts"] if a["labels"]["alertname"] == name]

        def await_pages(name, count):
            # An alert takes 30 s to fire or to resolve.
            demo.await_that(lambda: len(pages(name)) >= count, 30 + 2 * PATIENCE, f"{count} of {name}", 0.2)

        for node in self.nodes.values():
            (node.folder / "broken").touch()
        for order in ("demote", "elect"):
            master.koi(order, "--yes")
        await_pages("KoiServiceFailed", 3)
        self.assertIn("last output: disk full", pages("KoiServiceFailed")[0]["annotations"]["description"])
        await_pages("KoiGroupWithoutMaster", 1)
        for node in self.nodes.values():
            (node.folder / "broken").unlink()
        master.koi("recover")
        await_pages("KoiGroupWithoutMaster", 2)
        await_pages("KoiServiceFailed", 6)

        labels = {
            "alertname": "KoiGroupWithoutMaster",
            "severity": "critical",
            "cluster": "prod",
            "group": "default",
        }
        self.assertEqual(
            [("firing", labels), ("resolved", labels)],
            [(alert["status"], alert["labels"]) for alert in pages("KoiGroupWithoutMaster")],
        )
        with urllib.request.urlopen(f"{url}/api/v2/alerts", timeout=PATIENCE) as active:
            self.assertEqual([], json.load(active))
        self.assertEqual([], self.findings(master))

    @unittest.skipUnless(ALERTMANAGER, "prometheus-alertmanager is missing")
    def test_a_start_resolves_only_the_alerts_that_fire(self):
        """Another resolution would delay the next page by Alertmanager's group_interval."""
        master, _ = self.settle()
        url = f"http://127.0.0.1:{(port := free_port())}"
        self.start_alertmanager(port, self.recorder())

        def get(path):
            with contextlib.suppress(OSError), urllib.request.urlopen(url + path, timeout=PATIENCE) as answer:
                return answer.read().decode()
            return None  # it is starting

        self.eventually(lambda: get("/api/v2/alerts"), "Alertmanager answers")
        labels = {"alertname": "KoiNoQuorum", "severity": "critical", "cluster": "prod", "node": master.name}
        body, headers = json.dumps([{"labels": labels}]).encode(), {"Content-Type": "application/json"}
        urllib.request.urlopen(urllib.request.Request(f"{url}/api/v2/alerts", body, headers)).close()
        self.notify(master, f'alertmanager "{url}" cluster_name prod')
        self.addCleanup(self.notify, master, "")
        self.eventually(lambda: json.loads(get("/api/v2/alerts")) == [], "the earlier alert is resolved")
        self.assertIn('alerts_received_total{status="resolved",version="v2"} 1\n', get("/metrics"))

    @unittest.skipUnless(ALERTMANAGER, "prometheus-alertmanager is missing")
    def test_a_silenced_code_hides_no_other_and_hooks_get_each_code(self):
        master, (standby, _) = self.settle()
        port, pager = free_port(), self.recorder()
        url = f"http://127.0.0.1:{port}"
        self.start_alertmanager(port, pager)
        silence = {"createdBy": "test", "comment": "known", "startsAt": "2020-01-01T00:00:00Z"}
        silence["endsAt"] = "2099-01-01T00:00:00Z"
        silence["matchers"] = [{"name": "code", "value": "SHOP_KNOWN", "isRegex": False}]

        def ask(path, body=None):
            request = urllib.request.Request(
                f"{url}/api/v2/{path}", body, {"Content-Type": "application/json"}
            )
            with contextlib.suppress(OSError), urllib.request.urlopen(request, timeout=PATIENCE) as answer:
                return json.load(answer)
            return []  # It is starting.

        self.eventually(lambda: ask("silences", json.dumps(silence).encode()), "the code is silenced")
        hook, calls = self.folder / "problem-hooks/record", self.folder / "problem-calls"
        hook.parent.mkdir()
        hook.write_text(f'#!/bin/sh\necho "$KOI_EVENT $KOI_CODE $KOI_SEVERITY" >>{calls}\n')
        hook.chmod(0o755)
        calls.touch()
        self.notify(standby, f'alertmanager "{url}" folder "{hook.parent}"')
        self.addCleanup(self.notify, standby, "")
        lines = "KOI_PROBLEM [SHOP_KNOWN critical] known\nKOI_PROBLEM [SHOP_CLOSED critical] closed\n"
        for node in (master, standby):
            (node.folder / "say").write_text(f"{lines}KOI_ADVICE run `koi restart shop`\n")
            self.addCleanup((node.folder / "say").unlink, missing_ok=True)

        def pages():
            alerts = [alert for body in pager.bodies for alert in body["alerts"]]
            return [(a["status"], *map(a["labels"].get, ("alertname", "code", "node"))) for a in alerts]

        demo.await_that(pages, 30 + 2 * PATIENCE, "the page", 0.2)
        states = {alert["labels"]["code"]: alert["status"]["state"] for alert in ask("alerts")}
        self.assertEqual({"SHOP_KNOWN": "suppressed", "SHOP_CLOSED": "active"}, states)
        closed = {p["node"]: p for p in standby.status()["problems"] if p["code"] == "SHOP_CLOSED"}
        self.assertEqual("warning", closed[standby.name]["severity"])
        self.assertEqual(["koi restart shop"], closed[master.name]["commands"])
        self.assertRegex(standby.koi("status").stdout, r"closed\s+\(for\s[^)]+\)\s+\[SHOP_CLOSED\]")

        def await_call(line):
            demo.await_that(lambda: line in calls.read_text(), 60 + PATIENCE, line, 0.2)

        await_call("problem SHOP_CLOSED critical")
        for node in (master, standby):
            (node.folder / "say").unlink()
        await_call("problem-ended SHOP_CLOSED critical")
        demo.await_that(lambda: len(pages()) > 1, 30 + 2 * PATIENCE, "the resolution", 0.2)
        page = ("KoiServiceUnusable", "SHOP_CLOSED", master.name)
        self.assertEqual([("firing", *page), ("resolved", *page)], pages())

    def test_slack_gets_escaped_text_and_its_url_stays_secret(self):
        master, (observer, _) = self.settle()
        slack = self.recorder()
        slack.refusals = [(429, "rate_limited")]
        self.notify(observer, f'slack "{slack.url}/services/T0/B0/planted" events order cluster_name prod')
        master.koi("drain", observer.name, "--reason", "<!channel> *a* & b\u202e")
        self.eventually(lambda: slack.bodies, "Slack has the message")
        self.assertRegex(slack.bodies[0]["text"], r"^\[prod\] [abc]: .*&lt;!channel&gt; \*a\* &amp; b")
        self.assertNotIn("\u202e", slack.bodies[0]["text"])
        self.assertIs(False, slack.bodies[0]["mrkdwn"])
        self.assertGreaterEqual(slack.times[1] - slack.times[0], 2, "Retry-After")

        slack.refusals = [(404, "no_service")] * 100
        master.koi("undrain", observer.name)
        self.eventually(
            lambda: "HTTP status 404 (no_service)" in str(self.findings(master)), "doctor says why"
        )
        shown = [
            observer.koi(*words).stdout
            for words in (["doctor"], ["events"], ["config", "list", "-o", "wide"])
        ]
        self.assertNotIn("planted", observer.log.read_text() + "".join(shown))
        self.notify(observer, "")
        self.eventually(lambda: not self.findings(master), "the finding ends with its receiver")
