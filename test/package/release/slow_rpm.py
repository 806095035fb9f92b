"""The rpm, the Ansible role with dnf, and the templates in imitations of PGDG's and RHEL's layouts."""

import os
import unittest
from pathlib import Path

from harness import debian
from harness.container import Container
from harness.debian import ROOT, eventually, require, run
from releases import MachinesCase, later_packages
from slow_ansible import INVENTORY, SETTINGS, SSH, example

ALONE = True

# The programs, the data directory and the unit.
PGDG = ("/usr/pgsql-17/bin", "/var/lib/pgsql/17/data", "postgresql-17")
RHEL = ("/usr/bin", "/var/lib/pgsql/data", "postgresql")


def lay_out_postgresql(machine: Container, programs: str, data: str, unit: str) -> None:
    machine.run(f"""set -e
systemctl disable --now postgresql
rm /usr/lib/systemd/system/postgresql*
mkdir -p {programs} && mv -f /usr/lib/postgresql/17/bin/* {programs}
mkdir -p {programs}/../lib && ln -s /usr/lib/postgresql/17/lib/*.so {programs}/../lib
[ {programs} = /usr/bin ] || ln -sf {programs}/psql /usr/bin
rm -rf /etc/postgresql /var/lib/postgresql /var/log/postgresql
install -d -o postgres -g postgres -m 700 /var/lib/pgsql $(dirname {data}) {data}
usermod --home /var/lib/pgsql postgres
echo 'logging_collector = on' >>/usr/share/postgresql/17/postgresql.conf.sample
rm /etc/init.d/postgresql
cat >/usr/lib/systemd/system/{unit}.service <<'END'
[Service]
Type=notify
User=postgres
Environment=PGDATA={data}/
ExecStart={programs}/postgres -D ${{PGDATA}}
KillMode=mixed
KillSignal=SIGINT
Restart=on-failure
[Install]
WantedBy=multi-user.target
END
systemctl daemon-reload""")


def sql(statement: str) -> str:
    return f"cd / && runuser -u postgres -- psql -Atc '{statement}'"


class LintTest(unittest.TestCase):
    def test_rpmlint_finds_nothing(self) -> None:
        require("rpmbuild", "rpmlint", "dpkg-deb", root=False)
        rpms = debian.deb().parent.glob("*.rpm")
        said = run("rpmlint", "--config", ROOT / "packaging/rpm/rpmlint.toml", *rpms)
        self.assertIn("2 packages and 0 specfiles checked; 0 errors, 0 warnings", said)


class RpmMachinesTest(MachinesCase):
    def setUp(self) -> None:
        require("rpmbuild", "dpkg-deb")
        super().setUp()

    def play(self, packages: Path) -> str:
        (rpm,) = packages.glob("koi-[0-9]*.rpm")
        variables = f"koi_rpm: {rpm}\n      koi_firewalld: true"
        playbook = example("yaml").replace("koi_definition: definition", variables)
        for name, text in (("site.yml", playbook), ("hosts", INVENTORY), ("ssh", SSH)):
            (self.folder / name).write_text(text)
        (self.folder / "ssh").chmod(0o755)
        for name, machine in self.machines.items():
            (self.folder / f"{name}.pid").write_text(str(machine.init))
        environment = SETTINGS | {
            "PATH": f"{self.folder}:{os.environ['PATH']}",
            "HOME": str(self.folder),
            "ANSIBLE_ROLES_PATH": str(ROOT / "packaging/ansible/roles"),
        }
        return run("ansible-playbook", "-i", "hosts", "site.yml", cwd=self.folder, env=environment, input="")

    def install(self, name: str) -> Container:
        machine = self.new_rpm_machine(name)
        run("cp", *debian.deb().parent.glob("koi-[0-9]*.rpm"), f"/proc/{machine.init}/root/root")
        self.assertIn("Next: run `koi init`", machine.run("dnf install -y ./koi-[0-9]*.rpm"))
        return machine

    def test_ansible_installs_and_upgrades_with_dnf(self) -> None:
        require("ansible-playbook")
        machines = [self.new_rpm_machine(name) for name in "abc"]
        for machine in machines[:2]:
            machine.run("systemctl start firewalld && firewall-cmd --state")
        self.play(debian.deb().parent)
        machines[0].run("firewall-cmd --permanent --query-service=koi")
        self.play(later := later_packages(self.folder / "later"))
        for machine in machines:
            self.assertIn("/next/", machine.run("readlink /proc/$(systemctl show -P MainPID koinode)/exe"))
        self.assertEqual(3, self.play(later).count("changed=0 "))

    def test_postgresql_is_adopted_cloned_moved_and_handed_back_without_parameters(self) -> None:
        a, b = self.install("a"), self.install("b")
        lay_out_postgresql(a, *RHEL)
        lay_out_postgresql(b, *PGDG)
        a.run(f"cd / && runuser -u postgres -- initdb -N {RHEL[1]} && systemctl enable --now postgresql")
        a.run(sql("CREATE TABLE kept AS SELECT 42"))
        a.run("koi init --profile relaxed && systemctl enable --now koinode")
        token = a.run("koi join-token -o json | jq -r .token").strip()
        b.run(f"koi join {token} --no-elector && systemctl enable --now koinode")
        eventually(lambda: b.attempt("koi kv set joined yes").returncode == 0, "b is a member")

        a.run("echo 'service postgresql { template postgresql }' >cluster.conf")
        apply, unit = "koi apply cluster.conf --yes", "/usr/lib/systemd/system/postgresql-17.service"
        b.run(f"sed -i s,17/data,17/moved, {unit} && systemctl daemon-reload")
        eventually(
            lambda: "data=/var/lib/pgsql/17/moved" in a.attempt(f"{apply} --dry-run").stdout, "refusal"
        )
        b.run(f"sed -i s,17/moved,17/data, {unit} && systemctl daemon-reload")
        a.run(apply)
        eventually(lambda: b.attempt(sql("TABLE kept")).stdout == "42\n", "the clone", 300)
        for machine, (_, _, name) in ((a, RHEL), (b, PGDG)):
            machine.run(f"systemctl start {name} && ! systemctl is-active {name}")
        self.assertEqual(f"{PGDG[1]}\n", b.run(sql("SHOW data_directory")))
        eventually(lambda: a.attempt("koi move default b").returncode == 0, "the move", 300)
        b.run(sql("INSERT INTO kept VALUES (43)"))

        b.run("koi service hand-back postgresql --yes")
        b.run("systemctl is-enabled postgresql-17 && systemctl is-active postgresql-17")
        self.assertEqual("DELETE 2\n", b.run(sql("DELETE FROM kept")))
        self.assertEqual("disabled\n", a.attempt("systemctl is-enabled postgresql").stdout)

    def test_haproxy_redis_and_nfs_find_the_folders_units_and_users_of_rhel(self) -> None:
        machine = self.new_rpm_machine("a")
        run("cp", "-r", ROOT / "templates", f"/proc/{machine.init}/root/root")
        machine.run("""set -e
apt-get install -y --no-install-recommends haproxy && systemctl disable --now haproxy
mkdir /etc/haproxy/conf.d
printf 'frontend more\\n bind :81\\n monitor-uri /\\n' >/etc/haproxy/conf.d/more.cfg
cd /usr/lib/systemd/system
sed -i '/^.Service/a Environment="CFGDIR=/etc/haproxy/conf.d"' haproxy.service
sed /^Alias/d redis-server.service >redis.service && rm redis-server.service /etc/init.d/redis-server
systemctl enable redis
install -d -o 29 /var/lib/nfs/statd/sm""")
        with self.subTest("haproxy"):
            machine.run(
                "cd templates && KOI_ACTION=start PROXY_PROGRAM=/usr/sbin/haproxy PROXY_MONITOR_PORT=8409"
                " PROXY_CONFIG=/etc/haproxy/haproxy.cfg STATE_FOLDER=/run/proxy bash haproxy/service"
                " && curl --fail http://127.0.0.1:81/"
            )
        with self.subTest("redis"):
            said = machine.run(". templates/common.sh && warn_if_enabled redis-server.service redis.service")
            self.assertIn("systemctl disable redis.service", said)
        with self.subTest("nfs"):
            self.assertEqual("29\n", machine.run(". templates/nfs/locks.sh && statd_user"))
