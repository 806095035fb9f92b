"""The page on an application with its database, and what it promises, with Miniflux."""

import json
import time

from harness import debian
from harness.container import Container
from harness.debian import eventually
from harness.short_disturbances import disturb
from slow_manual import PostgresqlCase
from slow_manual_restores import LOST, START, as_superuser, copy, without_terminal

ALONE = True
PAGE = "how-to/application.md"
BACKUPS = "database news  stanza main  secret pgbackrest.conf { }"
# By default, Miniflux closes each connection after 5 minutes, and all idle ones but one.
POOL = r"RUN_MIGRATIONS=1\nDATABASE_MIN_CONNS=20\nDATABASE_CONNECTION_LIFETIME=60"
REPOSITORY = "printf '[global]\\nrepo1-path=/mnt/backups\\nrepo1-retention-full=2\\n' >pgbackrest.conf"


class ApplicationTest(PostgresqlCase):
    def setUp(self) -> None:
        super().setUp()
        self.root = debian.application_root()

    def test_the_site_outlasts_disturbances_a_power_cut_and_the_loss_of_all_nodes(self) -> None:
        a, _, _ = self.new_machines("abc")
        self.page(START).until("## 3.")
        a.run(REPOSITORY)
        page = self.page(
            PAGE, edit=lambda text: text.replace("database news", BACKUPS).replace("RUN_MIGRATIONS=1", POOL)
        )
        page.until("## Replace the password")
        self.assertNotEqual(self.master("default"), self.master("web"))
        first = self.url()
        self.assertIn("sslmode=verify-full", first)
        self.assertIn("Nothing to do", a.run("koi apply cluster.conf"))
        self.assertIn("Nothing to do", a.run("koi database begin"))
        page.finish()
        self.assertNotEqual(first, self.url())
        self.assertNotEqual(0, a.attempt(f"psql '{first}' -c ''").returncode)
        self.await_site()
        self.assert_password_is_hidden()

        self.outlast_disturbances_and_a_failover()
        self.lose_power()
        self.lose_all_nodes()

    def outlast_disturbances_and_a_failover(self) -> None:
        web, process = self.master("web"), self.process()
        connections = self.connections()
        for disturbance in disturb(self.network, self.machines, web):
            time.sleep(15)  # five suspensions within a minute would move the group
            self.await_site()
            self.assertEqual(process, self.process(), disturbance)
            self.assertLessEqual(connections, self.connections(), disturbance)
        self.running()[0].run(f"koi move default {next(name for name in 'abc' if name != web)}")
        self.await_ok()
        database = self.master("default")
        self.power_off(database)
        eventually(self.serves, "the site works with the next master")
        self.power_on(database)
        self.await_site()
        self.assertEqual(process, self.process())

    def lose_power(self) -> None:
        for name in "abc":
            self.power_off(name)
        for name in "abc":
            self.power_on(name)
        self.await_site()
        self.assert_it_never_failed()

    def lose_all_nodes(self) -> None:
        old, url = self.machines["a"], self.url()
        old.run(f"psql '{url}' -c 'CREATE TABLE notes AS SELECT 42 AS note' && koi replica backup")
        self.page(LOST, edit=without_terminal).until("## 1.")
        for name in "abc":
            self.power_off(name)
        a, _, _ = self.new_machines("abc")
        self.page(START).until("## 3.")
        self.page(PAGE).until("## 2.")
        copy("cluster.export", old, a)
        page = self.page(LOST, edit=lambda text: without_terminal(text).partition("## 2.")[2])
        page.until("## 3.")
        eventually(lambda: "SERVICE_AWAITS_RESTORE" in self.codes(), "the application waits")
        self.assertEqual([], self.where("systemctl is-active miniflux"))
        self.assertEqual([], self.where("runuser -u postgres -- psql -l | grep -w news"))
        page.until("## 4.")
        self.await_site()
        a.run("koi tls authority >koi-ca.crt")
        self.assertEqual("42\n", a.run(f"psql '{url}' -Atc 'SELECT note FROM notes'"))
        self.assert_it_never_failed()

    def assert_password_is_hidden(self) -> None:
        password = self.url().partition("news:")[2].partition("@")[0]
        self.assertEqual(48, len(password))
        places = (
            "ps axww; systemctl show miniflux; systemctl cat miniflux; journalctl; koi status -o json;"
            " koi why; koi events; koi export; koi config history; koi logs postgresql;"
            " runuser -u nobody -- grep -rs . /etc/koi /run/koi* /var/lib/koi"
        )
        for machine in self.running():
            self.assertNotIn(password, machine.attempt(places).stdout)

    def assert_it_never_failed(self) -> None:
        self.assertNotIn("news", self.any().run("koi failures"))

    def any(self) -> Container:
        return self.running()[0]

    def status(self) -> dict:
        return json.loads(self.any().attempt("koi status -o json").stdout)

    def codes(self) -> set[str]:
        return {problem["code"] for problem in self.status()["problems"]}

    def master(self, group: str) -> str:
        return next(each["master"] for each in self.status()["groups"] if each["name"] == group)

    def process(self) -> tuple[str, str]:
        web = self.master("web")
        return web, self.machines[web].run("systemctl show -p MainPID -p InvocationID miniflux")

    def connections(self) -> set[str]:
        """The application's, on the database's master."""
        query = "SELECT pid FROM pg_stat_activity WHERE usename = 'news' AND application_name = ''"
        found = set(as_superuser(self.machines[self.master("default")], query).split())
        self.assertTrue(found)
        return found

    def url(self) -> str:
        return self.any().run("koi database url").strip()

    def serves(self) -> bool:
        return self.any().attempt("curl -sfm 5 http://192.0.2.11:8080/healthcheck").returncode == 0

    def await_site(self) -> None:
        eventually(self.serves, "the site works", 300)
        self.await_ok()
