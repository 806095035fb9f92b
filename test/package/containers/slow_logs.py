"""`koi logs` with a real journal."""

import json
import re

from engine_case import EngineCase

from harness.engine_site import REGISTRY, write

UNIT = "[Service]\nType=notify\nExecStart=/bin/sh /root/shop\n"
# A busy machine may need seconds for the first line.
FOLLOW = """{ koi logs shop -f -n 1 >followed & }
timeout 60 sh -c 'until [ -s followed ]; do sleep 0.1; done' && sleep 4; kill $!; cat followed"""


class LogsTest(EngineCase):
    def test_a_unit_that_was_taken_back(self):
        for machine in self.machines.values():
            write(machine, "/root/shop", r"printf 'no \033[1mcart\n'; sleep 0.3; exit 3")
            write(machine, "/etc/systemd/system/shop.service", UNIT)
            machine.run("systemctl daemon-reload")
        said = self.site.apply("service shop {\n type systemd\n unit shop.service\n}\n", refused=True)
        self.assertIn(r"no \u001b[1mcart", said)
        self.assertIn("1mcart", self.a.run(re.findall(r"`(koi logs .*?)`", said)[-1]))
        self.assertIn("shop promote: ", self.a.run("koi logs shop"))
        self.assertEqual(1, self.a.run(FOLLOW).count("\n"))
        self.a.run("chmod o+x /run/koi; chmod o+rw /run/koi/koi.sock")
        self.assertIn("can hold secrets", self.a.attempt("runuser -u nobody koi logs shop").stdout)
        self.assertIn("no such service", self.a.attempt("koi logs shoop").stdout)

    def test_an_ended_container(self):
        text = f"service app {{\n template container\n image {REGISTRY}/shop:3\n}}\n"
        self.assertIn("cannot load the module cart", self.site.apply(text, refused=True))
        lines = self.a.run("koi logs app --all --since 10m -o json").splitlines()
        self.assertIn("cannot load the module cart", [json.loads(line)["text"] for line in lines])
        self.assertNotIn("module cart", self.a.run("koi events; koi failures; koi config history"))

    def test_status_quotes_a_failed_unit_only_to_root(self):
        for machine in self.machines.values():
            write(machine, "/root/till", "echo private words; exec sleep 1d")
            write(machine, "/etc/systemd/system/till.service", "[Service]\nExecStart=/bin/sh /root/till\n")
            machine.run("systemctl daemon-reload && chmod o+x /run/koi; chmod o+rw /run/koi/koi.sock")
        self.site.apply("service till {\n type systemd\n unit till.service\n}\n")
        for machine in self.machines.values():
            machine.attempt("echo 'echo private words; exit 1' >till; systemctl kill -s KILL till")
        self.await_status("private words", "koi logs till")
        public = self.a.attempt("runuser -u nobody koi status").stdout
        self.assertIn("till", public)
        self.assertNotIn("private words", public)
        self.machines["c"].run("systemctl kill --kill-whom=main -s STOP koinode")
        self.assertIn("c: it does not answer", self.a.attempt("koi logs till --all --timeout 3s").stdout)
        self.machines["c"].run("systemctl kill --kill-whom=main -s CONT koinode")
