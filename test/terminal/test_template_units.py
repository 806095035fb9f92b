"""The templates' scripts `units`, with a systemctl that prints what the real one does."""

import os
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

TEMPLATES = Path(__file__).resolve().parents[2] / "templates"
SYSTEMCTL = """#!/bin/sh
for unit; do :; done
case $1 in
  show) cat "$unit" 2>/dev/null || : ;;
  list-unit-files) for pattern; do case $pattern in *.s*) ls -d $pattern 2>/dev/null ;; esac; done ;;
esac
"""
# The last of the options counts, as in the real server.
MARIADBD = """#!/bin/sh
data=/var/lib/mysql/
for word; do
  case $word in --datadir=*) data=${word#*=} ;; --defaults-file=*) data=$(cat "${word#*=}") ;; esac
done
echo "datadir     $data"
"""


def shown(command, environment="", file=""):
    return (
        f"ExecStart={{ path={command.split()[0]} ; argv[]={command} ; ignore_errors=no ; pid=0 }}\n"
        f"Environment={environment}\n" + (file and f"EnvironmentFiles={file} (ignore_errors=yes)\n")
    )


class UnitsTest(unittest.TestCase):
    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.data = self.folder / "the data"
        (self.folder / "link").symlink_to(self.data)
        for name, text in (
            ("systemctl", SYSTEMCTL),
            ("mariadbd", MARIADBD),
            ("pg_lsclusters", "#!/bin/sh\n"),
        ):
            self.file(name, text).chmod(0o755)

    def file(self, name, text):
        (self.folder / name).write_text(text)
        return self.folder / name

    def blocked(self, template, units, **variables):
        work = Path(tempfile.mkdtemp(dir=self.folder))
        for source in [*TEMPLATES.glob("*.sh"), *(TEMPLATES / template).iterdir()]:
            shutil.copy(source, work)
        for name, text in units.items():
            (work / name).write_text(text)
        path = f"{self.folder}:{os.environ['PATH']}"
        done = subprocess.run(
            ["./units"],
            cwd=work,
            env={"PATH": path, **variables},
            text=True,
            capture_output=True,
        )
        self.assertEqual((0, ""), (done.returncode, done.stderr))
        return sorted(done.stdout.split())

    def test_postgresql(self):
        clusters = f"17 main 5432 down postgres {self.data} /log\n17 other 5433 down postgres /other /log"
        self.file("pg_lsclusters", f"#!/bin/sh\necho '{clusters}'\n")
        moved = self.file("sysconfig", f"# PGDATA=/no\nPGDATA='{self.data}'\n")
        units = {
            "postgresql-1.service": shown("/bin/postgres -D ${PGDATA}", f'A=b "PGDATA={self.data}/" C=d'),
            "postgresql-2.service": shown("/bin/postgres", "PGDATA=/other", moved),
            "postgresql-3.service": shown(f"/bin/pg_ctl -D {self.folder}/link start"),
            "postgresql-4.service": shown("/bin/postgres -D /other -p 5433", f'"PGDATA={self.data}"'),
            "postgresql.service": shown("/bin/true"),
        }
        self.assertEqual(
            [
                "postgresql-1.service",
                "postgresql-2.service",
                "postgresql-3.service",
                "postgresql@17-main.service",
            ],
            self.blocked("postgresql", units, POSTGRES="/none/postgres", PGDATA=self.data),
        )

    def test_mariadb(self):
        options = self.file("my.cnf", f"{self.data}/")
        units = {
            "mariadb.service": shown("/usr/sbin/mariadbd $MYSQLD_OPTS"),
            "mariadb@a.service": shown("/usr/sbin/mariadbd $OPTS", f"OPTS=--datadir={self.folder}/link"),
            "db-standalone.service": shown(f"/usr/bin/env -- /usr/sbin/mariadbd --defaults-file={options}"),
            "web-standalone.service": shown("/usr/bin/env -- /usr/sbin/nginx"),
        }
        for data, expected in (
            (self.data, ["db-standalone.service", "mariadb@a.service"]),
            ("/var/lib/mysql", ["mariadb.service"]),
        ):
            found = self.blocked("mariadb", units, MARIADBD=self.folder / "mariadbd", MARIADB_DATA=data)
            self.assertEqual(expected, found)

    def test_mariadb_that_does_not_answer_keeps_the_packages_unit_blocked(self):
        units = {"mariadb.service": shown("/usr/sbin/mariadbd")}
        found = self.blocked("mariadb", units, MARIADBD="/bin/false", MARIADB_DATA=self.data)
        self.assertEqual(["mariadb.service"], found)

    def test_redis(self):
        included = self.file("more.conf", f'dir "{self.data}"\n')
        config = self.file("redis.conf", f"dir /var/lib/redis\ninclude {included}\n")
        units = {
            "redis-server.service": shown(f"/usr/bin/redis-server {config} --supervised systemd"),
            "redis-other.service": shown(f"/usr/bin/redis-server {config} --dir /other"),
        }
        self.assertEqual(["redis-server.service"], self.blocked("redis", units, REDIS_DATA=self.data))

    def test_proxies_and_the_pooler(self):
        ini = self.file("pooler.ini", ";listen_port = 6432\nlisten_port = 7432\n")
        haproxy = shown(
            "/usr/sbin/haproxy -Ws -f $CONFIG -p /run/pid", "CONFIG=/a", self.file("e", 'CONFIG="/b"')
        )
        for template, unit, variable, same, other in (
            ("nginx", shown("/usr/sbin/nginx -g daemon on;"), "NGINX_CONFIG", "/etc/nginx/nginx.conf", "/b"),
            ("haproxy", haproxy, "PROXY_CONFIG", "/b", "/a"),
            ("pgbouncer", shown(f"/usr/sbin/pgbouncer {ini}"), "POOLER_PORT", "7432", "6432"),
        ):
            name = f"{template}.service"
            self.assertEqual([name], self.blocked(template, {name: unit}, **{variable: same}))
            self.assertEqual([], self.blocked(template, {name: unit}, **{variable: other}))
            self.assertEqual([], self.blocked(template, {}, **{variable: same}))

    def test_nfs_blocks_statd_only_for_version_3(self):
        units = {"nfs-server.service": "", "rpc-statd.service": ""}
        self.assertEqual(sorted(units), self.blocked("nfs", units, NFS_VERSIONS="3 4"))
        self.assertEqual(["nfs-server.service"], self.blocked("nfs", units, NFS_VERSIONS="4"))
