"""Upgrades from the .deb of a release to that of this checkout, under systemd."""

import json
import re
import shutil
import sys
import tempfile
import threading
import unittest
from pathlib import Path

from harness import debian
from harness.container import Container, cgroup_mount
from harness.debian import eventually, require
from harness.network import Network
from harness.versions import CURRENT_LEVEL, HANDOVER_LEASE

VIP = "192.0.2.10"
INSTALL_NEW = "apt-get install -y ./new/koi_*.deb"
# As the last release's manual has it.
RELEASED_LOOP = "timeout 180 sh -c 'until koi local && koi status; do sleep 1; done'"
MAIN_PID = "systemctl show -P MainPID koinode"

# A service whose demotion takes longer than systemd needs to send SIGKILL after SIGTERM.
TRACE = """#!/bin/sh
case $1 in
  demote) sleep 1; echo "demote $KOI_REASON" >>/var/log/trace ;;
  start | promote | stop) echo "$1" >>/var/log/trace ;;
esac
"""

DEFINITION = f"""\
service postgresql {{ template postgresql  secret token {{ text "kept" }} }}
service vip {{ template vip  address {VIP}/24 }}
"""
MARIADB = f"""\
service mariadb {{ template mariadb  backup_folder /srv }}
service vip {{ template vip  address {VIP}/24 }}
"""
STANZA = r'stanza main  secret pgbackrest.conf { text "[global]\nrepo1-path=/srv\nrepo1-bundle=y\n" }'


class UpgradeCase(unittest.TestCase):
    release = debian.LAST_RELEASE

    def boot(self, root, names):
        """Machines with the release installed, and the new package in /root/new."""
        folder = Path(self.enterContext(tempfile.TemporaryDirectory(dir=debian.CACHE)))
        network = Network()
        self.addCleanup(network.remove)
        self.passed = False
        shared = folder / "shared"
        shared.mkdir()
        nodes = []
        for number, name in enumerate(names, 1):
            network.connect(name, "lan", f"192.0.2.{number}/24")
            node = Container(name, root, folder / name, network.machine(name))
            self.addCleanup(self.remove, node)
            shutil.copy(debian.released_deb(self.release), node.home)
            (node.home / "new").mkdir()
            shutil.copy(debian.deb(), node.home / "new")
            (node.home / "trace").write_text(TRACE)
            (node.home / "lease.conf").write_text(HANDOVER_LEASE)
            node.share(shared, "/srv")
            node.boot()
            node.run("dpkg --install koi_*.deb && install trace /etc/koi/services/10-trace")
            nodes.append(node)
        return nodes

    def setUp(self):
        require("debootstrap", "ip", "nsenter", "unshare", "git")
        if cgroup_mount() is None:
            self.skipTest("cgroup v2 is not mounted")

    def remove(self, node):
        if not self.passed and node.init:
            print(node.attempt("koi status; journalctl -n 60 -u koinode").stdout, file=sys.stderr)
        node.cut_power()

    def start(self, node):
        node.run("cat lease.conf >>/etc/koi/koi.conf && systemctl enable --now koinode")

    def assert_stop_is_orderly(self, master):
        """The daemon itself demotes and stops the services, and systemctl waits for that."""
        trace = master.run(": >/var/log/trace && systemctl stop koinode && cat /var/log/trace")
        self.assertEqual(["demote stop", "stop"], trace.splitlines())
        self.assertEqual("success\n", master.run("systemctl show -P Result koinode"))


class HandoverByHandTest(UpgradeCase):
    def check(self, version):
        (node,) = self.boot(debian.minimal_root(version), "a")
        node.run("koi init --electors 1")
        self.start(node)
        node.run(RELEASED_LOOP)
        node.run("dpkg --unpack new/koi_*.deb && /usr/lib/koi/pin-runtime")
        for old_daemon in ("the last release", "this checkout"):
            with self.subTest(old_daemon=old_daemon):
                self.assertIn("stays master", node.run("systemctl daemon-reload && koi handover"))
                self.assert_stop_is_orderly(node)
            node.run("systemctl start koinode")
            node.run(RELEASED_LOOP)
        self.passed = True

    def test_systemctl_stop_is_orderly_on_debian_12(self):
        self.check(12)

    def test_systemctl_stop_is_orderly_on_debian_13(self):
        self.check(13)


def sql(node, statement):
    connection = f"host={VIP} user=app password=app dbname=app connect_timeout=10"
    return node.attempt(f"timeout 60 psql '{connection}' -XAtc '{statement}'")


class Writer(threading.Thread):
    """Inserts rows through the virtual IP, and remembers the acknowledged ones."""

    def __init__(self, node, client=sql):
        super().__init__(daemon=True)
        self.node, self.client = node, client
        self.acknowledged, self.errors = [], []
        self.stopping = threading.Event()

    def run(self):
        while not self.stopping.wait(0.3):  # limits the rate
            number = len(self.acknowledged) + len(self.errors)
            done = self.client(self.node, f"insert into numbers values ({number})")
            if done.returncode == 0:
                self.acknowledged.append(number)
            else:
                self.errors.append(done.stdout)

    def await_more(self):
        count = len(self.acknowledged)
        eventually(lambda: len(self.acknowledged) > count + 1, "more rows are written")

    def stop(self):
        self.stopping.set()
        self.join()


class DatabaseCase(UpgradeCase):
    service = "postgresql"
    create = "pg_createcluster --start $(ls /usr/lib/postgresql) main"
    server_pid = "head -n 1 /var/lib/postgresql/*/main/postmaster.pid"

    def set_up_cluster(self, on_each, root=debian.database_root):
        nodes = self.boot(root(13), "abc")
        tokens = []
        for node in nodes:
            node.run(self.create)
            said = node.run(f"koi join {tokens.pop()}" if tokens else "koi init")
            tokens += re.findall(r"koi join .*?(koi1-\S+)", said)
            node.run(on_each)
            self.start(node)
        eventually(lambda: nodes[0].attempt("koi status").returncode == 0, "the cluster is OK", 600)
        return nodes

    def master(self, node):
        (group,) = json.loads(node.attempt("koi status -o json").stdout)["groups"]
        return group["master"], group["epoch"]

    def scripts(self, node):
        services = json.loads(node.run("koi service list -o json"))["services"]
        return next(service["scripts"] for service in services if service["name"] == self.service)

    def upgrade(self, node, nodes, has_driver=True):
        """No script but the checks runs, and the loop ends whichever node is asked."""
        services = f"cat /var/log/trace; {self.server_pid}"
        running, daemon = node.run(services), node.run(MAIN_PID)
        said = node.run(INSTALL_NEW)
        self.assertIn("took over", said)
        self.assertNotEqual(daemon, node.run(MAIN_PID))
        for asked in nodes:
            asked.run(RELEASED_LOOP)
        driver = 'pgrep -f "pinned/$(ls /usr/lib/koi/lib)/drivers/"'
        if has_driver:
            eventually(lambda: node.attempt(driver).returncode == 0, "the checks use the new driver")
        self.assertEqual(running, node.run(services))
        return said


class PostgresqlCase(DatabaseCase):
    def start_writing(self, master, standby):
        master.run(
            "cd / && runuser -u postgres -- psql -c \"create user app password 'app'\""
            " -c 'create database app owner app'"
        )
        self.assertEqual("CREATE TABLE\n", sql(standby, "create table numbers (n int)").stdout)
        writer = Writer(standby)
        writer.start()
        self.addCleanup(writer.stop)
        return writer


class DrillUpgradeTest(PostgresqlCase):
    release = debian.LEVEL_3_RELEASE

    def assert_refused(self, node, command, cause):
        done = node.attempt(command)
        self.assertEqual(1, done.returncode, done.stdout)
        self.assertRegex(done.stdout, cause)

    def test_drills_and_probes_wait_for_every_node_and_its_scripts(self):
        nodes = self.set_up_cluster("true")
        nodes[0].run(f"echo '{DEFINITION}' >cluster.conf && koi apply cluster.conf --yes")
        nodes[0].run(RELEASED_LOOP)
        before = self.master(nodes[0])
        first, second, master = sorted(nodes, key=lambda node: node.name == before[0])
        probing = "koi service set postgresql probe_interval=1s --cluster"
        self.upgrade(first, nodes)
        for leader in (second, first):
            first.run(f"koi member transfer {leader.name}")
            first.run(RELEASED_LOOP)
            self.assert_refused(first, "koi drill --yes", "upgrade|older")
            self.assert_refused(first, probing, "upgrade every node")
        self.assertEqual(before, self.master(first))

        self.upgrade(second, nodes)
        self.upgrade(master, nodes)
        self.assert_refused(first, "koi drill --yes", "koi upgrade finalize")
        master.run("koi upgrade finalize")
        second.run("rm /etc/koi/services/85-postgresql/probe")  # as edited scripts of the release lack it
        self.assert_refused(first, "koi drill --yes", f"`koi service refresh postgresql` on {second.name}")
        second.run("koi service refresh postgresql")
        first.run(probing)
        first.run("koi status --wait 5m && koi drill --yes")
        self.assertEqual(3, first.run("koi drill report").count("nothing lost of"))
        self.passed = True


class DefinitionUpgradeTest(PostgresqlCase):
    release = debian.LEVEL_3_RELEASE

    def test_new_findings_wait_for_finalize_and_the_definition_stays_usable(self):
        nodes = self.set_up_cluster("true")
        nodes[0].run(f"echo '{DEFINITION}' >cluster.conf")
        nodes[0].run("koi apply cluster.conf --yes")
        nodes[0].run(RELEASED_LOOP)
        before = self.master(nodes[0])
        first, second, master = sorted(nodes, key=lambda node: node.name == before[0])
        writer = self.start_writing(master, first)
        master.run(f"koi drain {first.name} && koi drain {second.name}")

        for node in (first, second, master):
            self.upgrade(node, nodes)
            self.assertEqual(before, self.master(node))
            writer.await_more()
        self.assertEqual([], writer.errors)
        self.assertRegex(master.run("koi status"), r"(?s)NOTICES.*No standby can take over")
        self.assertIn(f"level {CURRENT_LEVEL}", master.run("koi upgrade finalize"))
        self.assertEqual(4, master.attempt("koi status").returncode)
        master.run(f"koi undrain {first.name} && koi undrain {second.name}")
        master.run(RELEASED_LOOP)

        master.run("koi key rotate && koi service set postgresql settings.work_mem=8MB --cluster")
        self.assertEqual("8MB\n", sql(first, "show work_mem").stdout)
        self.assertEqual("kept", first.run("cat /etc/koi/services/85-postgresql/token").strip())
        master.run(RELEASED_LOOP)
        master.run("systemctl stop koinode")
        writer.await_more()
        writer.stop()
        rows = set(map(int, sql(first, "select n from numbers").stdout.split()))
        self.assertEqual(set(), set(writer.acknowledged) - rows)
        master.run("systemctl start koinode")
        master.run(RELEASED_LOOP)
        self.passed = True


class NewDefaultsTest(PostgresqlCase):
    release = debian.LEVEL_5_RELEASE

    def test_a_cluster_of_the_release_adopts_the_line_under_a_writer(self):
        nodes = self.set_up_cluster("true")
        nodes[0].run(f"echo '{DEFINITION}' >cluster.conf && koi apply cluster.conf --yes")
        nodes[0].run(RELEASED_LOOP)
        before = self.master(nodes[0])
        first, second, master = sorted(nodes, key=lambda node: node.name == before[0])
        writer = self.start_writing(master, first)
        for node in (first, second, master):
            self.upgrade(node, nodes)
        nodes[0].run("echo 'defaults 2' >>cluster.conf")
        self.assertIn("needs feature level 6", nodes[0].attempt("koi apply cluster.conf").stdout)
        master.run("koi upgrade finalize && koi status --wait 5m")

        servers = [node.run(self.server_pid) for node in nodes]
        self.assertIn("+ postgresql: tls offer", nodes[0].run("koi apply cluster.conf"))
        for standby in (first, second):
            login = "cd / && runuser -u postgres -- psql -Atc 'show primary_conninfo'"
            eventually(lambda s=standby, login=login: "verify-full" in s.run(login), "it verifies", 300)
        verified = f"host={VIP} user=app password=app sslmode=verify-full sslrootcert=ca.crt"
        shown = first.run(f"koi tls authority >ca.crt && psql '{verified}' -XAtc 'show shared_buffers'")
        self.assertEqual("128MB\n", shown)
        master.run("koi status --wait 5m")
        writer.await_more()
        writer.stop()
        self.assertEqual(servers, [node.run(self.server_pid) for node in nodes])
        self.assertEqual((before, []), (self.master(first), writer.errors))
        rows = set(map(int, sql(first, "select n from numbers").stdout.split()))
        self.assertEqual(set(writer.acknowledged), rows)
        self.passed = True


class GoBackTest(PostgresqlCase):
    def test_the_release_takes_over_what_upgraded_nodes_wrote_before_finalize(self):
        nodes = self.set_up_cluster("chown postgres /srv", debian.backup_root)
        first = nodes[0]
        (first.home / "cluster.conf").write_text(DEFINITION.replace("secret", f"{STANZA}  secret"))
        first.run("koi apply cluster.conf --yes")
        first.run(RELEASED_LOOP)
        standby, other, master = sorted(nodes, key=lambda node: node.name == self.master(first)[0])
        writer = self.start_writing(master, standby)
        for node in (standby, other, master):
            self.upgrade(node, nodes)
        if self.release == debian.LEVEL_3_RELEASE:  # Its archive command differs.
            eventually(
                lambda: "koi reload postgresql" in first.attempt("koi status").stdout,
                "status asks for a reload",
            )
        first.run("koi upgrade status && koi reload postgresql")
        self.assertIn("unshared", sql(first, "show archive_command").stdout)
        first.run("koi service set postgresql settings.work_mem=8MB --cluster")
        first.run(f"koi promote {other.name}")
        first.run(RELEASED_LOOP)

        for node in (standby, master, other):
            node.run("apt-get install -y --allow-downgrades ./koi_*.deb && systemctl restart koinode")
            node.run("koi service refresh postgresql && koi service refresh vip")
            node.run(RELEASED_LOOP)
            self.assertEqual("current", self.scripts(node))
            writer.await_more()
        first.run("koi service set postgresql settings.work_mem=9MB --cluster")
        self.assertEqual("9MB\n", sql(first, "show work_mem").stdout)
        writer.stop()
        rows = set(map(int, sql(first, "select n from numbers").stdout.split()))
        self.assertEqual(set(), set(writer.acknowledged) - rows)
        self.passed = True


class GoBackToLevel5Test(GoBackTest):
    release = debian.LEVEL_5_RELEASE


class GoBackToLevel4Test(GoBackTest):
    release = debian.LEVEL_4_RELEASE


class GoBackToLevel3Test(GoBackTest):
    release = debian.LEVEL_3_RELEASE


class LocalServicesUpgradeTest(PostgresqlCase):
    release = debian.LEVEL_2_RELEASE

    def test_a_rolling_upgrade_under_writes(self):
        nodes = self.set_up_cluster(f"koi service add postgresql && koi service add vip {VIP}/24")
        before = self.master(nodes[0])
        edited, standby, master = sorted(nodes, key=lambda node: node.name == before[0])
        edited.run("echo '# my change' >>/etc/koi/services/85-postgresql/follow")
        writer = self.start_writing(master, standby)

        for node in (edited, standby, master):
            said = self.upgrade(node, nodes, has_driver=node is not edited)  # It keeps its shell scripts.
            self.assertEqual(before, self.master(node))
            self.assertEqual("edited" if node is edited else "current", self.scripts(node), said)
            writer.await_more()
        self.assertEqual([], writer.errors)
        self.check_edit_is_named(edited, master)

        self.assert_stop_is_orderly(master)
        self.assertEqual("", master.attempt("pgrep -a postgres").stdout)
        writer.await_more()
        writer.stop()
        rows = set(map(int, sql(standby, "select n from numbers").stdout.split()))
        self.assertEqual(set(), set(writer.acknowledged) - rows)
        master.run("systemctl start koinode")
        master.run(RELEASED_LOOP)
        self.passed = True

    def check_edit_is_named(self, edited, asked):
        def notices():
            problems = json.loads(asked.attempt("koi status -o json").stdout)["problems"]
            return [problem for problem in problems if "edited" in problem["text"]]

        edited.run("grep -q 'my change' /etc/koi/services/85-postgresql/follow")
        (notice,) = notices()
        self.assertEqual(edited.name, notice["node"])
        self.assertIn("postgresql/follow", notice["text"])
        edited.run(re.search(r"`(koi .*?)`", notice["next"])[1])
        self.assertEqual("current", self.scripts(edited))
        eventually(lambda: not notices(), "the notice is gone")
        asked.run(RELEASED_LOOP)


def mariadb(node, statement):
    return node.attempt(f"timeout 60 mariadb -h {VIP} -u app -papp app -Ne '{statement}' 2>/dev/null")


class MariadbUpgradeTest(DatabaseCase):
    service = "mariadb"
    # overlayfs cannot rename a folder of the shared root.
    create = "cd /var/lib && cp -a mysql own && rm -r mysql && mv own mysql"
    server_pid = "pidof mariadbd"

    def drills(self, node):
        """Without empty fields, of which a later release may have more."""

        def filled(fields):
            return {name: value for name, value in fields.items() if value is not None}

        return json.loads(node.run("koi drill report -o json"), object_hook=filled)["drills"]

    def test_the_servers_drills_and_backups_of_the_release_are_kept(self):
        nodes = self.set_up_cluster("chown mysql /srv", debian.mariadb_root)
        first = nodes[0]
        (first.home / "cluster.conf").write_text(MARIADB)
        first.run("koi apply cluster.conf --yes && koi status --wait 5m")
        standby, other, master = sorted(nodes, key=lambda node: node.name == self.master(first)[0])
        master.run("""mariadb -e "CREATE DATABASE app; GRANT ALL ON app.* TO app IDENTIFIED BY 'app'" """)
        self.assertEqual(0, mariadb(standby, "create table numbers (n int primary key)").returncode)
        first.run("koi replica backup && koi status --wait 5m && koi drill --yes && koi status --wait 5m")
        before, drills = self.master(first), self.drills(first)
        backups = re.findall(r'"label":"(.*?)"', first.run("koi replica backups -o json"))
        # The master takes the first backup by itself.
        self.assertEqual((2, ["passed"]), (len(backups), [drill["outcome"] for drill in drills]))
        writer = Writer(standby, mariadb)
        writer.start()
        self.addCleanup(writer.stop)

        for node in (standby, other, master):
            self.upgrade(node, nodes)
            self.assertEqual((before, "current"), (self.master(node), self.scripts(node)))
            writer.await_more()
        first.run("koi upgrade finalize")
        self.assertEqual(CURRENT_LEVEL, json.loads(first.run("koi upgrade status -o json"))["level"])
        first.run("koi status --wait 5m")
        self.assertEqual([], writer.errors)
        self.assertEqual(drills, self.drills(first))

        first.run("koi restart mariadb && koi status --wait 5m")
        first.run("koi drill --yes && koi status --wait 5m")
        self.assertEqual(backups, re.findall(r'"label":"(.*?)"', first.run("koi replica backups -o json")))
        self.assertEqual(["passed"] * 2, [drill["outcome"] for drill in self.drills(first)])
        writer.await_more()
        writer.stop()
        rows = set(map(int, mariadb(standby, "select n from numbers").stdout.split()))
        self.assertEqual(set(), set(writer.acknowledged) - rows)
        self.passed = True
