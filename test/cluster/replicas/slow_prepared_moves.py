"""Planned moves of a service with the script `prepare`, with real daemons and plain scripts."""

import hashlib
import json
import os
import shutil
import signal
import time

from definition_case import DefinitionCase
from replica_case import ReplicaCase
from template_case import ADDRESSES

from harness.machines import ROOT
from harness.versions import HANDOVER_LEASE, VersionedMachine, release

HEAD = "#!/bin/sh\ndata=$KOI_DEMO/$KOI_NODE/data\n"
SCRIPTS = {
    "prepare": """cd "$data"
if [ "$KOI_PREPARE" = resume ]; then grep ^prepare calls | tail -n 1 >>resumes; exit; fi
echo "prepare $KOI_PREPARE $KOI_MASTER $KOI_MASTER_ADDRESS" >>calls
case $KOI_PREPARE in
  successor)
    if [ -e unfit ]; then echo "a locale is missing" && exit 1; fi
    if [ -e behind ]; then echo "38 s of changes are still to be applied" && exit 93; fi ;;
  master) if [ -e dump ]; then echo "a transaction is open" && exit 93; fi ;;
esac""",
    "promote": 'while [ -e "$data/behind" ]; do sleep 0.2; done\nexec ./actions.sh',
    "position": 'if [ -e "$data/behind" ]; then echo KOI_READABLE 1; fi\nexec ./actions.sh',
    "probe": """case $KOI_PROBE in allow | inspect) [ ! -e "$data/dump" ] || echo KOI_BUSY a dump ;; esac
sleep 0.2""",
    "backup": 'while [ -e "$data/backup" ]; do sleep 0.2; done',
    "status": 'if [ -e "$data/backup" ]; then echo KOI_BACKUP 0; fi\nexec ./actions.sh',
}
BEHIND = "is not ready: rows: 38 s of changes are still to be applied"


class PrepareCase(DefinitionCase):
    rest = HANDOVER_LEASE

    @classmethod
    def write_service(cls, folder):
        shutil.copytree(ROOT / "test/fixtures/services/2-rows", folder, symlinks=True)
        for name, text in SCRIPTS.items():
            (folder / name).unlink(missing_ok=True)
            (folder / name).write_text(HEAD.replace("$KOI_DEMO", str(cls.site.folder)) + text + "\n")
            (folder / name).chmod(0o755)

    @classmethod
    def build(cls):
        super().build()
        for name in cls.names:
            (cls.site[name].folder / "data").mkdir()
            (cls.site[name].folder / "data/rows").write_text("5\n")

    def data(self, node, name):
        return self.site[node].folder / "data" / name

    def mark(self, name, *nodes):
        for node in nodes:
            self.data(node, name).touch()
            self.addCleanup(self.data(node, name).unlink, missing_ok=True)

    def view(self):
        return self.eventually(lambda: self.site.running()[0].status(), "status answers")

    def await_problem(self, text):
        self.eventually(lambda: text in json.dumps(self.view()["problems"]), f"status says: {text}", 120)

    def koi(self, *words, code=0):
        done = self.site["a"].run("koi", *words, seconds=300)
        print("$ koi", *words, "\n" + done.stdout)
        self.assertEqual(code, done.returncode, done.stdout)
        return done.stdout


class PreparedMovesTest(PrepareCase):
    @classmethod
    def build(cls):
        super().build()
        cls.write_service(cls.site.folder / "rows")
        (cls.site.folder / "rows/service.conf").unlink()

    def definition(self, keys="prepare_timeout 2m"):
        return f'service rows {{\n  from "{self.site.folder}/rows"\n  replicated true\n  {keys}\n}}\n'

    def begin(self, *keys):
        self.home = self.begin_with(self.definition(*keys))
        self.one, self.other = (name for name in self.names if name != self.home)
        for name in self.names:
            self.data(name, "calls").write_text("")
            self.data(name, "resumes").write_text("")

    def calls(self, node):
        return self.data(node, "calls").read_text()

    def test_move_shows_what_it_waits_for_and_goes_on(self):
        self.begin()
        self.mark("behind", self.one)
        move = self.in_background(self.site["a"], "move", "default", self.one)
        self.assertTrue(any(BEHIND in line for line in move.stdout))
        self.assertIn(f"waits to move from {self.home}", self.koi("status"))
        self.assertEqual("", self.calls(self.home))
        self.data(self.one, "behind").unlink()
        self.assertEqual(0, move.wait(120))
        self.assertIn(f"prepare successor {self.home} {ADDRESSES[self.home]}", self.calls(self.one))
        self.assertRegex(self.calls(self.home), r"^prepare master .*\ndemote move ")
        self.eventually(self.data(self.one, "resumes").read_text, "the new master resumes the clients")

    def test_each_kind_of_move_gives_up_with_the_cause(self):
        self.begin("prepare_timeout 6s")
        self.mark("behind", self.one)
        self.mark("unfit", self.other)
        self.assertIn("a locale is missing", self.koi("move", "default", self.other, code=1))
        self.assertIn(f"because {self.one} {BEHIND}", self.koi("move", "default", self.one, code=1))
        self.assertIn(f"cannot move default: {self.one} {BEHIND}", self.koi("drain", self.home, code=1))
        self.koi("undrain", self.home)
        self.assertIn(f"stays on {self.home}, because", self.koi("restart", "rows", "--yes", code=1))
        self.assertNotIn("demote", self.calls(self.home))

    def test_restart_takes_the_standby_that_is_ready(self):
        self.begin()
        self.mark("unfit", self.one)
        self.koi("restart", "rows", "--yes", "--settle", "0")
        self.assertEqual(self.other, self.settle())

    def test_cancel_drops_a_move_and_the_master_undoes_its_part(self):
        self.begin()
        self.mark("dump", self.home)
        move = self.in_background(self.site["a"], "move", "default", self.one)
        self.await_problem("a transaction is open")
        self.assertIn(f"would stop the move of default to {self.one}", self.koi("cancel", "--dry-run"))
        self.koi("cancel")
        self.assertIn("the move was cancelled", move.stdout.read())
        self.eventually(lambda: "prepare cancel" in self.calls(self.home), "the master undoes its part")
        self.eventually(
            lambda: "cancel" in self.data(self.home, "resumes").read_text(), "it resumes after that"
        )
        self.assertNotIn("demote", self.calls(self.home))

    def test_cancel_returns_the_group_from_a_forced_move(self):
        self.begin()
        self.mark("behind", self.one, self.other)
        self.koi("move", "default", self.one, "--force", "--no-wait")
        self.await_problem(f"{self.home} has all its data")
        self.assertIn(f"was stopped, and {self.home} is master", self.koi("cancel"))
        self.assertIn("demote move", self.calls(self.one))

    def test_shutdown_prepares(self):
        self.begin()
        self.site[self.home].terminate()
        self.site[self.home].process.wait(120)
        self.assertRegex(self.calls(self.home), r"^prepare master .*\ndemote stop ")

    def test_undeclared_script_does_not_run(self):
        self.begin("")
        self.koi("move", "default", self.one)
        self.assertNotIn("prepare", self.calls(self.one) + self.calls(self.home))

    def test_window_waits_for_a_backup_and_a_dump_and_a_manual_drill_names_them(self):
        self.begin("backup_interval 24h")
        self.mark("dump", self.home)
        self.mark("backup", self.home)
        self.await_problem("rows/backup is in progress")
        plan = self.koi("drill", "--dry-run")
        self.assertIn("interrupts a dump", plan)
        self.assertIn(f"interrupts the backup that is running on {self.home}", plan)

        window = "-".join(time.strftime("%H:%M", time.localtime(time.time() + s)) for s in (-120, 3600))
        self.apply(self.definition(f'backup_interval 24h  drill_window "{window}"'), "--yes")
        self.await_problem("it waits for the backup")
        self.koi("status")
        self.data(self.home, "backup").unlink()
        self.await_problem("it waits for a dump")
        self.mark("dump", self.other)
        self.data(self.home, "dump").unlink()
        self.await_problem(f"it waits for a dump on {self.other}")
        self.assertIn(f"interrupts a dump on {self.other}", self.koi("drill", "--dry-run"))
        self.assertNotIn("demote", self.calls(self.home))
        self.data(self.other, "dump").unlink()
        self.eventually(lambda: self.rollout()["kind"] == "drill" and not self.is_rolling(), "it drills", 300)
        self.assertEqual("done", self.rollout()["state"])


class MixedVersionsTest(PrepareCase):
    """The node c runs 0.3.0, and the service declares the script as a template's does."""

    @classmethod
    def build(cls):
        shutil.rmtree(cls.site["c"].folder)
        cls.site.machines["c"] = VersionedMachine(cls.site, "c")
        cls.site["c"].daemon_root = release(4)
        super().build()
        for name in cls.names:
            folder = cls.site[name].folder / "etc/services/rows"
            cls.write_service(folder)
            digest = hashlib.sha256((folder / "prepare").read_bytes()).hexdigest()
            (folder / ".template").write_text(f"template rows {{\n  prepare {digest}\n}}\n")

    def lead_by(self, *names):
        self.settle()
        while (leader := self.leads()) not in names:
            self.site[leader].terminate()
            self.site[leader].process.wait(120)
            self.settle()

    def test_older_node_is_not_waited_for(self):
        self.lead_by("a", "b")
        self.mark("unfit", "b", "c")
        for target in "ac":
            self.koi("move", "default", target)
            self.assertEqual(target, self.settle())
        self.assertIn("a locale is missing", self.koi("move", "default", "b", code=1))
        self.koi("move", "default", "a")


class PostgresqlTest(ReplicaCase):
    def test_master_serves_while_a_move_waits_for_replay(self):
        machine, standby = self.site[self.primary], self.standbys[0]
        query = "SELECT pid FROM pg_stat_activity WHERE backend_type = 'startup'"
        replayer = int(self.site.psql(standby, query))
        os.kill(replayer, signal.SIGSTOP)
        try:
            self.site.psql(self.primary, "CREATE TABLE bulk AS SELECT generate_series(1, 500000)")
            self.obeyed(machine, "move", "default", standby, "--no-wait")
            self.await_problem(f"{standby} is not ready")
            self.site.await_writes()
        finally:
            os.kill(replayer, signal.SIGCONT)
        self.eventually(lambda: self.group()["master"] == standby, "the move goes on", 120)
        self.assertEqual(standby, self.await_replicating())
