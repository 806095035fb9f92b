"""The pages on MariaDB, on Debian 13 machines with the .deb."""

from pathlib import Path

import slow_manual

from harness import debian
from harness.debian import eventually, run
from harness.jdbc import java_command, missing_for_jdbc

ALONE = True

REPLICATION = (
    "CHANGE MASTER TO MASTER_HOST = '192.0.2.{peer}', MASTER_USER = 'old', MASTER_PASSWORD = 'old', "
    "MASTER_CONNECT_RETRY = 1; START SLAVE"
)
KEEPALIVED = """vrrp_instance db {
  interface lan
  virtual_router_id 5
  priority PRIORITY
  virtual_ipaddress {
    192.0.2.10/24
  }
}
"""


class MariadbTest(slow_manual.ManualCase):
    def setUp(self):
        super().setUp()
        self.root = debian.mariadb_root(13)

    def new_machines(self, names):
        machines = super().new_machines(names)
        for machine in machines[:2]:  # overlayfs cannot rename a folder of the shared root
            machine.run("cd /var/lib && cp -a mysql own && rm -r mysql && mv own mysql")
        return machines

    def test_start_page(self):
        self.new_machines("abc")[0].run("chown mysql /mnt/backups")
        events = self.start_receiver()
        page = self.page("start/mariadb.md", edit=slow_manual.with_passphrase).until("Now cut")
        self.assert_fit_for_production(events)
        # The witness has the package too, and no data of koi's.
        self.assertEqual(["c"], self.where("systemctl start mariadb && systemctl is-active mariadb"))
        self.machines["b"].run("systemctl show -p ConditionResult mariadb | grep -x ConditionResult=no")
        self.power_off("b")
        eventually(lambda: self.where("ip address | grep 192.0.2.10/") == ["a"], "a has the address")
        page.finish()
        self.power_on("b")
        self.await_ok()

    def test_example_and_an_update_of_the_package(self):
        a, b, _ = self.new_machines("abc")
        self.page("start/mariadb.md").until("## 3.")
        a.run("chown mysql /mnt/backups && koi status --wait 90s")
        self.apply_example("mariadb")
        eventually(lambda: "full" in a.attempt("koi replica backups").stdout, "there is a backup", 300)
        self.assertEqual(1, len(self.where("ip address | grep 192.0.2.11/")))
        for machine in (a, b):  # as dpkg does it
            machine.run("cd /usr/sbin && cp -p mariadbd new && mv new mariadbd")
        eventually(lambda: "was replaced" in " ".join(a.attempt("koi status").stdout.split()), "koi says so")
        a.run("koi restart mariadb")
        self.assertNotIn("replaced", a.run("koi status --wait 5m"))

    def test_connector_j_uses_the_printed_string_after_a_new_password_and_a_failover(self):
        if missing := missing_for_jdbc():
            self.skipTest(missing)
        a, _, _ = self.new_machines("abc")
        self.network.connect("client", "lan", "192.0.2.100/24")
        self.page("start/mariadb.md").until("## 3.")
        definition = (
            "defaults 2\nservice mariadb { template mariadb  database shop }\n"
            "service vip { template vip  address 192.0.2.10/24 }"
        )
        a.run(f"echo '{definition}' >cluster.conf && koi status --wait 90s && koi apply cluster.conf")
        a.run("koi status --wait 5m && koi move default b && koi tls authority >koi-ca.crt")
        self.machines["b"].run("mariadb shop -e \"CREATE TABLE notes AS SELECT 'still here' AS note\"")

        def read():
            url = a.run("koi database url").strip()
            self.assertIn("serverSslCert=koi-ca.crt", url)
            java = java_command(
                Path(__file__).with_name("Verify.java"), url.replace("koi-ca", f"{a.home}/koi-ca")
            )
            return run("ip", "netns", "exec", self.network.machine("client"), *java)

        self.assertEqual("still here\n", read())
        a.run("koi database rotate-password --yes && koi status --wait 5m")
        self.power_off("b")
        eventually(lambda: self.where("ip address | grep 192.0.2.10/") == ["a"], "a has the address")
        self.assertEqual("still here\n", read())

    def test_unit_is_kept_from_another_data_directory(self):
        (a,) = self.new_machines("a")
        a.run(
            "apt-get install -y ./koi_*.deb && koi init && systemctl stop mariadb && mv /var/lib/mysql /srv"
        )
        a.run("printf '[mariadbd]\\ndatadir = /srv/mysql\\n' >/etc/mysql/mariadb.conf.d/90-data.cnf")
        a.run("systemctl enable --now mariadb && systemctl is-active mariadb")
        a.run("koi service add mariadb data=/srv/mysql")
        a.run("systemctl restart mariadb && ! systemctl is-active mariadb")

    def test_from_keepalived_with_master_master_replication(self):
        a, b, _ = self.new_machines("abc")
        self.page("start/mariadb.md").until("## 3.")
        for number, machine in enumerate((a, b), 1):
            options = f"[mariadbd]\\nlog_bin = old\\nserver_id = {number}\\nbind_address = *\\n"
            machine.run(f"printf '{options}' >/etc/mysql/mariadb.conf.d/90-old.cnf")
            machine.run("systemctl enable --now mariadb")
            grant = "SET sql_log_bin = 0; GRANT REPLICATION SLAVE ON *.* TO old IDENTIFIED BY 'old'"
            machine.run(f'mariadb -e "{grant}; {REPLICATION.format(peer=3 - number)}"')
            device = machine.run("ip -o -4 address show to 192.0.2.0/24").split()[1]
            text = KEEPALIVED.replace("lan", device).replace("PRIORITY", str(200 - number))
            machine.run(f"cat >/etc/keepalived/keepalived.conf <<'END'\n{text}END")
            machine.run("systemctl enable --now keepalived")
        a.run('mariadb -e "CREATE DATABASE app; CREATE TABLE app.notes AS SELECT 1 AS n"')
        eventually(lambda: len(self.where("mariadb -e 'SELECT n FROM app.notes'")) == 2, "b has the table")
        eventually(lambda: self.where("ip address | grep 192.0.2.10/") == ["a"], "a has the address")
        self.page("mariadb/existing.md").finish()
        self.assertEqual(["a", "b"], self.where("mariadb -e 'SELECT n FROM app.notes'"))
        self.assertEqual([], self.where("ls -d /var/lib/mysql/.koi/old-*"))

        a.run("koi service hand-back mariadb --yes")
        self.assertEqual(["a", "b"], self.where("rm /etc/koi-handed-back/default/mariadb.report"))
