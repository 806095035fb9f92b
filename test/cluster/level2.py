"""The machines and services with which the fixtures of test/fixtures/level2 are written and opened."""

import shutil
import subprocess

import level1
from harness.case import PATIENCE
from harness.machines import ROOT, Machine, only_late
from harness.versions import add_machines
from template_case import TemplateCase

FIXTURES = ROOT / "test/fixtures/level2"


class FixtureCase(level1.FixtureCase):
    """Beside `default` it has the replicated group db, the group web with an address, and a package."""

    fixtures = FIXTURES
    machine = level1.FixtureMachine
    machine_names = "abc"

    @classmethod
    def build(cls):
        add_machines(cls.site, cls.machine, cls.machine_names)
        for machine in cls.site.machines.values():
            etc = machine.folder / "etc"
            shutil.copytree(ROOT / "test/fixtures/services/2-rows", etc / "groups/db/2-rows", symlinks=True)
            (etc / "groups/db/2-rows/service.conf").write_text("replicated true\n")
            (etc / "groups/web/vip").mkdir(parents=True)
            (etc / "groups/web/vip/service.conf").write_text("type vip\naddress 10.9.0.100/24\n")
            shutil.copytree(ROOT / "test/cluster/packages", etc / "packages")
            (etc / "packages/template").rename(etc / "packages/pkg")
            (machine.folder / "data").mkdir()
            (machine.folder / "data/rows").write_text("7\n")
            (machine.folder / "data/role").write_text("stopped\n")

    def settle(self):
        """The groups may have different masters."""

        def is_well(machine):
            view = machine.status()
            if not view or not (view["verdict"] == "OK" or only_late(view)):
                return False
            return len(view["nodes"]) == len(self.machine_names) and not any(
                node["state"] == "Live" for node in view["nodes"]
            )

        self.site.start()
        machines = self.site.machines.values()
        self.eventually(lambda: all(map(is_well, machines)), "all machines are well", 4 * PATIENCE)

    def await_store(self):
        self.site.start()
        self.eventually(lambda: self.items(self.site["a"]), "the store answers", 4 * PATIENCE)

    def take_back_orders(self):
        """Those of the fixture store-stopped."""
        self.order("maintenance", on=False, group="web")
        self.order("undrain", node="c")
        self.order("start", node="b", group="db")
        self.settle()


class DatabaseCase(FixtureCase, TemplateCase):
    """One machine with the folders of Debian's PostgreSQL, which also hold the data of Redis."""

    machine_names = "a"
    programs = ("pg_createcluster", "redis-server", "redis-cli", "xz")

    @classmethod
    def build(cls):
        add_machines(cls.site, cls.machine, cls.machine_names)
        cls.addClassCleanup(cls.kill_rest, "a")
        cls.node = cls.site["a"]
        cls.prepare_for_databases(cls.node)

    @classmethod
    def prepare_for_databases(cls, machine):
        for folder in (cls.site.folder, machine.folder, *machine.folder.glob("etc/**")):
            folder.chmod(0o755)
        for part in ("etc", "run", "lib", "log", "shm"):
            (machine.folder / "postgresql" / part).mkdir(parents=True)
            shutil.chown(machine.folder / "postgresql" / part, "postgres", "postgres")

    def execute(self, program, *words):
        command = Machine.command(self.node, shutil.which(program), *words)
        return subprocess.check_output(command, text=True, cwd="/", env=self.node.environment()).strip()

    def sql(self, statement):
        return self.execute("runuser", "-u", "postgres", "--", "psql", "-XAtqc", statement)

    def redis(self, *words):
        password = (self.node.folder / "etc/groups/cache/50-redis/secrets/client").read_text().strip()
        return self.execute("redis-cli", "--no-auth-warning", "-a", password, *words)

    def await_promoted(self):
        def promoted():
            groups = (self.node.status() or {}).get("groups", [])
            return {"default", "cache"} <= {group["name"] for group in groups if group["phase"] == "Promoted"}

        self.site.start()
        self.eventually(promoted, "both databases are promoted", 8 * PATIENCE)
