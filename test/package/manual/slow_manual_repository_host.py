"""A repository host whose certificates are in the definition. It needs the pgBackRest of Debian 13."""

import json
import re

from harness.debian import eventually
from slow_manual import PostgresqlCase
from slow_manual_restores import BACKUPS, START, as_superuser, copy

INSTALLED = "/etc/koi/services/85-postgresql"


class RepositoryHostTest(PostgresqlCase):
    def test_backups_and_a_replaced_node(self) -> None:
        self.new_machines("abcd")
        self.begin_with_backups()
        self.change_the_paths_while_a_node_lacks_the_service()

    def begin_with_backups(self) -> None:
        a, d = self.machines["a"], self.machines["d"]
        self.page(START).until("## 3.")
        page = self.page(BACKUPS).until("Copy `repository.pem`")
        copy("repository.pem", d, a)
        self.power_off("d")  # its server must return after a reboot
        self.power_on("d")
        secret = re.findall(r"also `(secret .*?)`", page.rest)[0]
        service = re.findall(r"(?ms)^(service postgresql .*?)^}\n", page.rest)[0]
        address = "service vip { template vip  address 192.0.2.10/24 }"
        a.run(f"koi status --wait 90s; cat >cluster.conf <<'END'\n{service}{secret}\n}}\n{address}\nEND")
        page.until("## 3.")
        info = "runuser -u postgres -- pgbackrest info"
        eventually(lambda: "full backup" in d.run(info), "the host has the first backup", 300)
        page.finish()
        self.await_ok()
        a.run("sed '/secret repository.pem/d' cluster.conf >incomplete.conf")
        refused = a.attempt("koi apply incomplete.conf 2>&1")
        self.assertNotEqual(0, refused.returncode)
        self.assertIn("names repository.pem, which the service lacks", refused.stdout)
        a.run("koi move default a")
        self.await_ok()
        self.assert_archives()

    def change_the_paths_while_a_node_lacks_the_service(self) -> None:
        a = self.machines["a"]
        self.power_off("c")
        eventually(lambda: "DEGRADED" in a.attempt("koi status").stdout, "c is missed")
        a.run("sed -i '/template postgresql/a node c { postgres /opt/missing/postgres }' cluster.conf")
        a.run("koi apply cluster.conf --settle 0 --yes")
        (c,) = self.new_machines("c")
        self.page("how-to/replace-a-machine.md", edit=lambda text: text.replace("on b", "on c")).until(
            "## 4."
        )
        eventually(lambda: "/opt/missing" in a.attempt("koi status").stdout, "c cannot install it", 300)

        # Absolute paths of a file that no node has yet.
        a.run("mv repository.pem new.pem; sed -i '/node c/d; s/repository.pem/new.pem/' cluster.conf")
        a.run(f"sed -i s,=repository.pem,={INSTALLED}/new.pem, pgbackrest.conf")
        identity = "SELECT pg_postmaster_start_time(), pg_is_in_recovery()"
        before = as_superuser(a, identity)
        result = json.loads(a.run("koi apply cluster.conf --settle 0 -o json").splitlines()[-1])
        self.assertEqual([], result["interruptions"])
        self.await_ok()
        self.assertEqual(before, as_superuser(a, identity))
        self.assertIn("restoring the backup", c.run("journalctl -u koinode"))
        self.assert_archives()

    def assert_archives(self) -> None:
        as_superuser(self.machines["a"], "SELECT pg_logical_emit_message(true, 'test', '')")
        segment = as_superuser(self.machines["a"], "SELECT pg_walfile_name(pg_switch_wal() - 1)")
        find = f"find /var/lib/pgbackrest/archive -name '{segment}-*.gz'"
        eventually(lambda: self.machines["d"].run(find), f"the host has {segment}")
