"""What the README's definition gives to clients, through a renewal and a replaced machine."""

import re
from pathlib import Path

from harness.debian import ROOT, eventually, run
from harness.jdbc import java_command, missing_for_jdbc
from slow_manual import PostgresqlCase

ALONE = True
DEFINITION = re.compile(r"cat >cluster.conf <<END.*\n((?:.*\n)*?)END")


class ProductionTest(PostgresqlCase):
    def setUp(self):
        if missing := missing_for_jdbc():
            self.skipTest(missing)
        super().setUp()
        self.network.connect("client", "lan", "192.0.2.100/24")

    def servers(self):
        return ["192.0.2.10:5432", *(f"{self.addresses[each.name]}:6432" for each in self.running())]

    def assert_clients_verify(self):
        c = self.machines["c"]
        options = "app?sslmode=verify-full&sslrootcert="
        for server in self.servers():
            read = f"psql 'postgresql://app:change-me@{server}/{options}koi-ca.crt' -Atc 'TABLE notes'"
            self.assertEqual("still here\n", c.run(read))
        urls = [
            f"jdbc:postgresql://{server}/{options}{c.home}/koi-ca.crt&user=app&password=change-me"
            for server in self.servers()
        ]
        java = java_command(Path(__file__).with_name("Verify.java"), *urls)
        said = run("ip", "netns", "exec", self.network.machine("client"), *java)
        self.assertEqual(["still here"] * len(urls), said.splitlines())

    def serials(self):
        show = "openssl s_client -starttls postgres -connect {} 2>/dev/null | openssl x509 -noout -serial"
        return {self.machines["c"].run(show.format(server)) for server in self.servers()}

    def test_verify_full_after_a_renewal_and_a_failover_to_a_replacement(self):
        texts = [(ROOT / page).read_text() for page in ("README.md", "docs/start/postgresql.md")]
        self.assertEqual(*(DEFINITION.search(text)[1] for text in texts))
        a, _, c = self.new_machines("abc")
        self.page("start/postgresql.md").until("## 5.")
        self.assertEqual("on\n", self.sql("SHOW data_checksums"))
        memory = self.sql("SHOW shared_buffers")
        self.assertNotEqual("128MB\n", memory)
        c.run("koi tls authority >koi-ca.crt")
        self.assert_clients_verify()

        before = self.serials()
        a.run("koi tls renew")
        eventually(lambda: not before & self.serials(), "all servers have a new certificate")
        self.assert_clients_verify()

        a.run("koi status --wait 5m && koi move default a")
        self.power_off("b")
        self.addresses["b"] = "192.0.2.22"
        self.new_machines("b")
        self.page("how-to/replace-a-machine.md").finish()
        a.run("koi drain c")
        synchronous = "koi status | grep -E '^default +b +following .* sync'"
        eventually(lambda: c.attempt(synchronous).returncode == 0, "b has every commit")
        self.power_off("a")
        for server in self.servers():
            write = f"psql postgresql://app:change-me@{server}/app -c 'UPDATE notes SET note = note'"
            eventually(lambda w=write: c.attempt(f"timeout 10 {w}").returncode == 0, f"{server} writes")
        self.assertEqual(["b"], self.where("ip address | grep 192.0.2.10/"))
        self.assert_clients_verify()
        self.assertEqual(
            memory, c.run("psql postgresql://app:change-me@192.0.2.10 -Atc 'SHOW shared_buffers'")
        )
