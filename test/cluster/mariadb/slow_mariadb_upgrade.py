"""docs/mariadb/upgrade.md under real daemons and a writing client, from MariaDB 10.11 to 11.8."""

import re
import sys
import time
from pathlib import Path

import slow_mariadb

from harness.case import LONG_LEASE
from harness.machines import ROOT, demo
from harness.mariadb_packages import NEW, OLD, install, prefixes
from harness.mariadb_site import definition

PAGE = (ROOT / "docs/mariadb/upgrade.md").read_text(encoding="utf-8")
SERVER = Path("/run/mysqld/usr/sbin/mariadbd")  # each machine has its own


def blocks(kind):
    return re.findall(rf"(?ms)^```{kind}\n(.*?)^```", PAGE)


class UpgradeCase(slow_mariadb.AppliedCase):
    keys = ()
    times = LONG_LEASE.replace("lease_soft 4s", "lease_soft 8s").replace("lease_hard 6s", "lease_hard 10s")

    @classmethod
    def setUpClass(cls):
        prefixes()
        super().setUpClass()
        for name in cls.site.data_nodes:
            cls.install(OLD, name)

    @classmethod
    def install(cls, version, *names):
        for name in names:
            install(cls.site[name].folder / "mariadb/run/usr", version)

    def first_definition(self):
        return definition(*self.keys, server=SERVER)

    def versions(self):
        return self.ask_all("SELECT SUBSTRING_INDEX(@@version, '.', 2)")

    def koi(self, command, code=0, on="a"):
        done = self.site[on].run(*command.split(), seconds=1200)
        print(f"$ {command}\n{done.stdout}", file=sys.stderr, flush=True)
        self.assertEqual(code, done.returncode, done.stdout)
        return " ".join(done.stdout.split())

    def assert_upgraded(self):
        self.assertEqual({NEW}, self.versions())
        self.assertEqual({"1"}, self.ask_all("SELECT COUNT(Show_create_routine_priv) >= 0 FROM mysql.db"))
        self.assertEqual([], self.site.lost_rows())
        for name in self.site.data_nodes:
            if list(self.site.data(name).glob(".koi/old-*")):
                self.assert_copy_was_needed(name)

    def assert_copy_was_needed(self, name):
        self.fail(f"{name} was copied")


class CommandTest(UpgradeCase):
    witnesses = ("c",)

    def first_definition(self):
        self.keys = (f"backup_folder {self.backup_folder()}",)
        return super().first_definition()

    def test_the_page_loses_no_row_and_a_drill_restores_the_old_backup(self):
        site, first = self.site, self.primary
        backup, check, upgrade, status = "".join(blocks("sh")).splitlines()
        self.koi(backup)
        self.install(NEW, self.standby())
        self.assertIn(f"MariaDB {OLD} is installed, not {NEW}", self.koi(upgrade + " --yes", code=1))
        self.install(NEW, first)
        self.await_status(upgrade)
        said = self.koi(check)
        for line in blocks("text")[0].splitlines():
            pattern = re.sub(r"\b[ab]\b", "[ab]", re.escape(" ".join(line.split())))
            self.assertRegex(said, pattern)
        kept = dict(re.findall(r'settings: (\w+) ("\w*")', said))
        self.apply(definition(*self.keys, server=SERVER, **kept))
        self.assertNotIn("changes to", self.koi(check))
        self.assertEqual({OLD}, self.versions())

        epoch = site["a"].status()["groups"][0]["epoch"]
        self.assertNotEqual(first, self.survive("upgrade", lambda: self.koi(upgrade + " --yes")))
        self.assertEqual(epoch + 1, site["a"].status()["groups"][0]["epoch"])
        self.koi(status)
        self.assert_upgraded()
        self.assertEqual({"0"}, self.ask_all("SELECT @@innodb_snapshot_isolation"))
        self.assertIn("Nothing to do", self.koi(upgrade + " --yes"))
        self.assertIn("cannot go back", self.koi(f"koi replica upgrade --to {OLD} --yes", code=1))

        drill = "koi drill --yes --fault move --ready 5m"
        self.survive("drill", lambda: self.assertIn("restore", self.koi(drill, on=self.primary)))


class CrashCase(UpgradeCase):
    def assert_copy_was_needed(self, name):
        self.assertIn("lacks commits that an older major version may have logged", self.site[name].said())

    def upgrading(self):
        for name in self.site.data_nodes:
            marker = self.site.data(name) / "koi_version"
            if marker.exists() and "unfinished" in marker.read_text():
                return name
        return None


class CrashTest(CrashCase):
    def test_a_standby_and_the_master_lose_power_while_tables_are_upgraded(self):
        site = self.site
        self.install(NEW, *site.data_nodes)
        self.koi(f"koi replica upgrade --to {NEW} --yes --no-wait")
        first = self.eventually(self.upgrading, "a standby upgrades its tables", 300)
        site.power_off(first)
        site.await_writes()
        site.power_on()
        self.eventually(lambda: self.upgrading() not in (None, first), "the next one does", 300)
        self.survive("master", lambda: site.power_off(self.primary))
        self.eventually(lambda: self.history() and not self.is_rolling(), "the roll-out ends", 400)
        site.await_replicating()
        self.assert_upgraded()


class LateCrashTest(CrashCase):
    def test_the_leader_loses_power_and_then_the_new_master_while_the_former_one_is_upgraded(self):
        site, first = self.site, self.primary
        leader = next(name for name in site.data_nodes if name != first)
        if site["a"].status()["leader"] != leader:
            self.koi(f"koi member transfer {leader}")
        self.install(NEW, *site.data_nodes)
        self.koi(f"koi replica upgrade --to {NEW} --yes --no-wait")
        self.eventually(self.upgrading, "a standby upgrades its tables", 300)
        site.power_off(leader)
        site.await_writes()
        site.power_on()

        def is_last_step():
            if self.upgrading() != first and self.history() and not self.is_rolling():
                site[first].koi("replica", "upgrade", "--to", NEW, "--yes", "--no-wait")
            return self.upgrading() == first

        self.eventually(is_last_step, "the former master upgrades its tables", 400)
        site.power_off(site[first].status()["groups"][0]["master"])
        site.power_on()
        self.eventually(lambda: self.history() and not self.is_rolling(), "the roll-out ends", 400)
        site.await_replicating()
        self.assert_upgraded()


class DistributionTest(UpgradeCase):
    def first_definition(self):
        self.site.folder.chmod(0o755)
        options = self.site.folder / "my.cnf"
        options.write_text("[mariadbd]\nsocket = /run/mysqld/mysqld.sock\n" + blocks("ini")[0])
        self.keys = (f"config {options}",)
        return super().first_definition()

    def reboot_with_new_packages(self, name):
        self.install(NEW, name)
        self.site[name].terminate()
        demo.await_that(self.site[name].ended, 300, "its daemon ends")
        self.site.power_on()
        self.eventually(lambda: self.site[name].koi("undrain", name).returncode == 0, "it is back")
        self.site.await_replicating()

    def test_node_by_node_without_the_command(self):
        site, first = self.site, self.primary
        newer, older = (name for name in site.data_nodes if name != first)
        self.koi(f"koi drain {newer}")
        self.reboot_with_new_packages(newer)
        self.await_status("MARIADB_VERSIONS_DIFFER")
        self.assertIn(f"Upgrade {older} first", self.koi(f"koi move default {newer}", code=1))

        site.writer.pause = 3  # so that both standbys have the last commit
        time.sleep(1)
        site.power_off(first)
        site.writer.pause = 0.05
        self.assertEqual(older, self.survive("failover", lambda: None))

        self.koi(f"koi drain {first}")
        self.reboot_with_new_packages(first)
        self.koi(f"koi drain {older}")
        self.await_status(f"Install {NEW} on {older}")
        self.reboot_with_new_packages(older)
        self.assert_upgraded()
        self.assertEqual({"utf8mb4_general_ci"}, self.ask_all("SELECT COLLATION(_utf8mb4'x')"))
