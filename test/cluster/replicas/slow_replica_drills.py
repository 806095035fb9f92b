"""Drills of PostgreSQL under a writing client: what they prove, and the faults that they find."""

import json
import time
from pathlib import Path
from typing import Any

from slow_replica_backups import BackupCase

from harness.network import run
from harness.versions import HANDOVER_LEASE

QUERY = ("drill_database app", 'drill_query "SELECT count(*) >= 0 FROM pg_tables"')


class DrillCase(BackupCase):
    times = HANDOVER_LEASE  # a lease that lapses by itself fails a drill

    def drill(self, *words: str, code: int = 0) -> str:
        done = self.site[self.primary].run("koi", "drill", "--yes", "--ready", "5m", *words, seconds=1200)
        print(done.stdout)
        self.assertEqual(code, done.returncode, done.stdout)
        return str(done.stdout)

    def proofs(self) -> dict[str, Any]:
        found = self.group()["proofs"] or []
        return {each["node"] if each["subject"] == "failover" else "backup": each for each in found}

    def report(self) -> Any:
        return json.loads(self.obeyed(self.site["a"], "drill", "report", "-o", "json"))["drills"]

    def assert_found(self, subject: str, step: str, cause: str, *words: str) -> None:
        self.assertEqual(self.primary, self.await_replicating())  # status is OK
        self.assertIn(cause, self.drill(*words, code=1))
        self.assertEqual((step, self.primary), (self.proofs()[subject]["step"], self.group()["master"]))
        self.assertEqual("DEGRADED", self.view()["verdict"])
        self.assertIn(cause, self.report()[0]["message"])

    def copies(self) -> list[Path]:
        return [copy for name in self.names for copy in self.site.data(name).parent.glob("main.koi/copy")]


class ScheduleTest(DrillCase):
    def test_scheduled_drill_proves_both_standbys_and_the_backup(self) -> None:
        self.assertEqual("", self.site.psql(self.primary, "\\dn koi_probe"))
        self.operate("backup")
        opens, closes = (time.strftime("%H:%M", time.localtime(time.time() + later)) for later in (0, 3600))
        window = f'drill_window "{opens}-{closes}"'
        self.apply(self.definition(window, "probe_interval 5s", *QUERY), "--no-wait")
        self.eventually(lambda: self.rollout()["kind"] == "drill", "the drill begins", 300)
        self.assertNotIn("backup", self.eventually(self.proofs, "the failovers are proven", 1200))
        self.eventually(lambda: not self.is_rolling(), "the drill ends", 1200)
        print(self.obeyed(self.site["a"], "drill", "report"), self.site["a"].koi("status").stdout)

        (drill,) = self.report()
        self.assertEqual(("passed", True, None), (drill["outcome"], drill["scheduled"], drill["message"]))
        proofs = self.proofs()
        self.assertEqual({*self.names, "backup"}, {key for key in proofs if proofs[key]["state"] == "proven"})
        self.assertTrue(all(proofs[name]["writes"] > 0 for name in self.names), proofs)
        self.assertTrue(proofs["backup"]["newestCommit"])
        self.assertEqual((self.primary, []), (self.await_replicating(), self.copies()))
        status = self.site["a"].koi("status").stdout
        self.assertRegex(status, rf"failover to {self.standbys[0]} proven .* ago: .*s, nothing lost")
        self.assertEqual(1, len(self.report()))
        self.assertIn("scheduled\n  failover to ", self.obeyed(self.site["a"], "drill", "report"))


class FaultsTest(DrillCase):
    def test_firewall_that_blocks_the_port(self) -> None:
        node = self.standbys[0]
        nft = ("ip", "netns", "exec", self.site.network.machine(node), "nft")
        chain = "chain input { type filter hook input priority 0; tcp dport 5432 drop; };"
        run(*nft, f"table inet planted {{ {chain} }}")
        promotions = self.promotions()
        try:
            self.assert_found(node, "reach", "a firewall drops it", "--only", "failover")
        finally:
            run(*nft, "delete table inet planted")
        self.assertEqual(promotions, self.promotions())
        self.await_no_problem("in a drill", 180)

    def test_missing_access_rule(self) -> None:
        node = self.standbys[0]
        file = self.site[node].folder / "postgresql/etc" / self.site.version / "main/pg_hba.conf"
        before = file.read_text()
        file.write_text(before.replace("host all all samenet scram-sha-256 # koi\n", ""))
        self.site.psql(node, "SELECT pg_reload_conf()")
        try:
            self.assert_found(node, "inspect", "does not admit the user app to the database app")
        finally:
            file.write_text(before)
            self.site.psql(node, "SELECT pg_reload_conf()")
        self.await_no_problem("in a drill", 180)

    def test_promote_that_fails(self) -> None:
        node = self.standbys[0]
        blocked = self.site.data(node) / "promote"
        blocked.symlink_to("missing/file")  # pg_promote() cannot create its file
        try:
            self.assert_found(node, "promote", "the promotion failed on " + node, "--only", "failover")
        finally:
            blocked.unlink(missing_ok=True)
        self.obeyed(self.site["a"], "recover")
        self.eventually(lambda: self.replicas()[node]["state"] == "following", f"{node} follows", 300)
        self.eventually(lambda: self.site["a"].koi("drill", "--dry-run").returncode == 0, "it may run", 300)
        self.drill("--only", "failover", "--node", node)
        self.await_no_problem("in a drill")

    def test_damaged_backup(self) -> None:
        bundle = max(self.repository.glob("backup/main/2*F/bundle/*"), key=lambda path: path.stat().st_size)
        whole = bundle.read_bytes()
        bundle.write_bytes(bytes(len(whole)))
        try:
            self.assert_found("backup", "restore", "Cannot restore the backup", "--only", "backup")
        finally:
            bundle.write_bytes(whole)
        self.assertEqual([], self.copies())
        self.drill("--only", "backup")
        self.await_no_problem("in a drill")

    def test_unlogged_rows_refuse_a_drill(self) -> None:
        self.site.psql(self.primary, "CREATE UNLOGGED TABLE cache AS SELECT 1")
        try:
            self.assertIn("Unlogged tables have rows", self.drill("--only", "failover", code=1))
        finally:
            self.site.psql(self.primary, "DROP TABLE cache", "CHECKPOINT")

    def test_cancelled_drill_keeps_the_unlogged_rows_of_its_new_master(self) -> None:
        node = self.standbys[0]
        self.drill("--only", "failover", "--node", node, "--settle", "4m", "--no-wait")
        self.eventually(lambda: "nothing lost" in json.dumps(self.rollout()), f"{node} is proven", 300)
        self.site.psql(node, "CREATE UNLOGGED TABLE cache AS SELECT 1")
        try:
            self.site["a"].run("koi", "cancel", "--yes", seconds=600)
            self.eventually(lambda: not self.is_rolling(), "the drill ends", 600)
            self.assertRegex(self.report()[0]["message"], f"stays on {node}, .*Unlogged tables have rows")
            self.assertEqual("1", self.site.psql(node, "SELECT count(*) FROM cache"))
        finally:
            self.site.psql(self.group()["master"], "DROP TABLE cache", "CHECKPOINT")

    def test_silence_loses_no_row(self) -> None:
        self.drill("--fault", "silence", "--only", "failover", "--node", self.standbys[0])
        self.assertIn("silence", {proof["fault"] for proof in self.proofs().values()})
        self.assertEqual(self.primary, self.await_replicating())

    def test_crash_is_refused_unless_something_restarts_the_daemon(self) -> None:
        self.assertIn("nothing may start it again", self.drill("--fault", "daemon", code=1))
