"""docs/how-to/leaving.md on two Debian machines with systemd: every service still works when koi is gone."""

import json
import re
import shlex
import shutil
import sys
import tempfile
import unittest
from pathlib import Path

from harness import debian
from harness.container import Container, cgroup_mount
from harness.debian import ROOT, eventually, require
from harness.network import Network

ALONE = True

PAGE = (ROOT / "docs/how-to/leaving.md").read_text(encoding="utf-8")
DRY_RUN, HAND_BACK, REMOVE = re.findall(r"(?ms)^```sh\n(.*?)^```", PAGE)
KEPT = "/etc/koi-handed-back"

DEFINITION = r"""
service postgresql {
  template postgresql
  stanza main
  settings { work_mem 9MB }
  file pg_hba.conf { text "host all app 10.9.0.0/24 trust\n" }
  file pgbackrest.conf { text "[global]\nrepo1-path=/srv/repository\nrepo1-retention-full=2\n" }
}
service vip { template vip  address 10.9.0.100  route "10.8.0.0/24" }
group web {
  service redis { template redis  settings { maxmemory 50mb } }
  service nginx { template nginx }
  service haproxy {
    template haproxy
    config proxy.cfg
    file proxy.cfg { text "frontend f\n mode http\n timeout client 5s\n bind :81\n monitor-uri /\n" }
  }
  service unit { type systemd  unit own.service }
  service job { template cron  schedule "0 0 1 1 *"  command "echo 100% >/run/job" }
  service worker {
    type run
    user nobody
    command "/bin/sh -c 'printf %s \"$TEXT\" >/tmp/worker; exec sleep infinity'"
    environment { TEXT "a \"b\" \\ $c %d" }
  }
}
"""
UNIT = "[Service]\nExecStart=/bin/sleep infinity\n[Install]\nWantedBy=multi-user.target\n"


def sql(node, statement):
    return node.attempt(
        f"cd /; timeout 60 runuser -u postgres -- psql -XAtqc {shlex.quote(statement)}"
    ).stdout


def write(node, path, text):
    node.run(f"printf %s {shlex.quote(text)} >{path}")


class LeavingTest(unittest.TestCase):
    def setUp(self):
        require("debootstrap", "ip", "nsenter", "unshare")
        if cgroup_mount() is None:
            self.skipTest("cgroup v2 is not mounted")
        root = debian.backup_root(13)
        folder = Path(self.enterContext(tempfile.TemporaryDirectory(dir=debian.CACHE))).resolve()
        (folder / "repository").mkdir()
        network = Network()
        self.addCleanup(network.remove)
        self.nodes, self.failed = [], True
        for number, name in enumerate("ab", 1):
            network.connect(name, "lan", f"10.9.0.{number}/24")
            node = Container(name, root, folder / name, network.machine(name))
            self.nodes.append(node)
            self.addCleanup(self.remove, node)
            shutil.copy(debian.deb(), node.home / "koi.deb")
            node.share(folder / "repository", "/srv/repository")
            node.boot()
            node.run("apt-get install -y --no-install-recommends ./koi.deb nginx haproxy cron curl")
            node.run("systemctl disable --now nginx haproxy && pg_createcluster 17 main")
            node.run("chown postgres /srv/repository")
            write(node, "/etc/systemd/system/own.service", UNIT)
        self.a, self.b = self.nodes
        start = "systemctl enable --now koinode"
        token = re.search(r"koi1-\S+", self.a.run(f"koi init --profile relaxed && {start}"))[0]
        self.b.run(f"koi join {token} && {start}")
        eventually(lambda: "2 of 2 electors" in self.a.attempt("koi status").stdout, "both vote")
        write(self.a, "cluster.conf", DEFINITION)
        self.a.run("koi apply cluster.conf --yes")
        eventually(lambda: self.a.attempt("koi promote a && koi move web a").returncode == 0, "a is master")

    def remove(self, node):
        if self.failed and node.init:
            logs = "koi status; journalctl -n 60 -u koinode; tail -n 30 /var/log/postgresql/*.log"
            print(node.attempt(logs).stdout, file=sys.stderr)
        node.cut_power()

    def refused(self, line, cause):
        done = self.a.attempt(line)
        self.assertNotEqual(0, done.returncode, done.stdout)
        self.assertIn(cause, done.stdout)

    def test_the_services_run_without_koi(self):
        self.hand_back_the_database()
        self.fail_and_repeat_with_a_local_service()
        self.a.run("redis-cli -a $(cat /etc/koi/groups/web/*-redis/secrets/client) set key kept")
        for name in ("redis", "nginx", "haproxy", "unit", "job", "worker"):
            self.assertTrue(json.loads(self.b.run(f"koi service hand-back {name} --yes -o json"))["changed"])
        self.refused("koi apply cluster.conf --yes", "it was handed back")
        for node in self.nodes:
            node.run(f"set -e\n{REMOVE}")
        self.check_database()
        self.check_other_services()
        for node in self.nodes:
            node.run("rm -f /tmp/worker")
            node.cut_power()
            node.boot()
        self.check_database()
        self.check_other_services()
        self.b.run("pg_ctlcluster 17 main start")
        self.assertEqual("t|1\n", sql(self.b, "SELECT pg_is_in_recovery(), count(*) FROM t"))
        self.failed = False

    def hand_back_the_database(self):
        sql(self.a, "CREATE USER app; CREATE TABLE t AS SELECT 1 AS i; GRANT ALL ON t TO app")
        self.a.run("koi replica backup --group default")
        self.refused("koi service hand-back postgres --yes", "has a service postgres")
        self.refused("koi service hand-back postgresql", "needs --yes")
        self.assertIn("set start.conf to auto", self.b.run(DRY_RUN))
        self.a.run(f"test ! -e {KEPT} && ls /etc/systemd/system/postgresql@17-main.service.d/zz-koi-*")
        said = self.b.run(f"set -e\n{HAND_BACK}")
        for line in re.findall(r"(?m)^- .*", PAGE):
            self.assertIn(line, said)
        self.assertRegex(self.a.run("koi service hand-back postgresql"), r"(?s)Done:.*handed back earlier")
        self.assertNotIn("cannot enter its folder", self.a.run("journalctl -u koinode"))
        self.backup = re.search(r"schedule this for postgres: (.*)", said)[1]
        self.assertEqual("", sql(self.a, re.search(r"DROP OWNED.*", said)[0]))

    def fail_and_repeat_with_a_local_service(self):
        script = '#!/bin/sh\n[ "$KOI_HAND_BACK" = check ] || ! cat /run/obstacle 2>&-\n'
        for node in self.nodes:
            write(node, "hand-back", script)
            node.run("install -D hand-back own/hand-back && ln -s /bin/true own/status")
            node.run("mv own /etc/koi/groups/web")
        command = "koi service hand-back own --yes"
        eventually(lambda: self.a.attempt(f"{command} --dry-run").returncode == 0, "it is known")
        write(self.a, "/run/obstacle", "an obstacle")
        self.refused(command, "an obstacle")
        self.a.run("test -e /etc/koi/groups/web/own/status && rm /run/obstacle")
        eventually(lambda: self.a.attempt(command).returncode == 0, "the second attempt succeeds")
        for node in self.nodes:
            node.run(f"test -e {KEPT}/web/own/status && test ! -e /etc/koi/groups/web/own")

    def check_database(self):
        eventually(lambda: sql(self.a, "SHOW work_mem") == "9MB\n", "it runs with its settings")
        self.b.run("timeout 60 psql -h 10.9.0.100 -U app postgres -c 'INSERT INTO t VALUES (2)'")
        self.assertEqual("0\n", sql(self.a, "SELECT count(*) FROM pg_replication_slots"))
        self.a.run(f"cd / && runuser -u postgres -- {self.backup}")  # waits for the archive
        self.assertIn("down", self.b.run("pg_lsclusters"))
        self.assertIn("10.8.0.0/24", self.a.run("ip route"))

    def check_other_services(self):
        redis = f"REDISCLI_AUTH=$(cat {KEPT}/web/redis/secrets/client) redis-cli"
        eventually(lambda: self.a.attempt(f"{redis} getset key kept").stdout == "kept\n", "Redis is writable")
        self.assertIn("maxmemory_human:50.00M", self.a.run(f"{redis} info memory"))
        self.assertIn("refused", self.b.attempt(f"{redis} ping").stdout)
        for node in self.nodes:
            node.run("curl -fs --retry 5 --retry-connrefused --fail-early 127.0.0.1:80 127.0.0.1:81")
        units = "systemctl is-active nginx own web.worker-standalone"
        self.assertEqual(["active"] * 3, self.a.run(units).split())
        self.assertEqual(["active", "inactive", "inactive"], self.b.run(units).split())
        self.assertEqual('a "b" \\ $c %d', self.a.run("cat /tmp/worker"))
        job = "cut -d ' ' -f 7- /etc/cron.d/web--job-standalone | sh && cat /run/job"
        self.assertEqual("100%\n", self.a.run(job))
        self.b.run("test ! -e /etc/cron.d/web--job-standalone")


if __name__ == "__main__":
    unittest.main()
