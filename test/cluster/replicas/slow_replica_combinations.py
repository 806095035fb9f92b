"""Every operation on one PostgreSQL cluster that has a pooler, backups, zones, TLS and a replaced machine.

The nodes a and b are in the zone east, c and d are in west, and e is a witness. d is the replaced machine.
"""

import contextlib
import json
import re
import subprocess
import time
import traceback
from collections.abc import Callable, Iterator
from datetime import datetime
from typing import Any

from certificates import self_signed
from poolers import recent_pgbouncer
from replica_case import ADDRESS
from slow_replica_restores import RestoresCase
from upgrade_case import UpgradeCase

from harness.machines import AT_REST, demo
from harness.pgclient import Connection, DatabaseError, Writer
from harness.postgresql_site import CONF, PATIENCE
from harness.versions import HANDOVER_LEASE
from harness.zone_site import PostgresqlZones

# The rows run in this order. A row is the method `run_ROW`, and a cell is the method `COLUMN_CELL`.
TABLE = """
operation     pooler    backups       zones       tls       replaced   unlogged
replace       no_error  no_gap        other_zone  required  current    kept
move          no_error  no_gap        other_zone  required  master     warning
drain         no_error  no_gap        neighbour   required  current    warning
restart       no_error  no_gap        other_zone  required  restarted  caution
apply         no_error  no_gap        other_zone  required  restarted  in_json
failed_apply  no_error  no_gap        other_zone  required  current    kept
drill         no_error  proven        other_zone  required  promoted   refusal
backup        no_error  one_more      other_zone  required  master     kept
upgrade       no_error  both_periods  other_zone  required  master     in_json
failover      serves    no_gap        neighbour   required  current    in_json
restore       serves    no_gap        other_zone  required  master     -
replace       no_error  no_gap        other_zone  required  current    kept
copy          no_error  old_rows      other_zone  -         untouched  kept
"""
NOT_APPLICABLE = {
    ("restore", "unlogged"): "a restore replaces all data, and no backup has unlogged rows",
    ("copy", "tls"): "a copy listens only on a Unix socket",
}

REPLACED, NEW_ADDRESSES = "d", ("10.9.2.11", "10.9.2.12")
DIRECT, POOLED = 5432, 6432
TLS = "tls_ca db.crt  tls_cert db.crt  tls_key db.key  file db.crt { }  secret db.key { }"
LOSS = "postgresql on {} would lose the rows of all unlogged tables, such as public.sessions in app"


class CombinationsTest(UpgradeCase, RestoresCase):
    names = ("a", "b", "c", "d")
    times = HANDOVER_LEASE
    new_site = PostgresqlZones

    def definition(self, *keys: str) -> str:
        nodes = ",".join(map(self.site.address, self.names))
        database = super().definition(
            TLS,
            'file pg_hba.conf { text "hostssl app app 10.9.0.0/16 scram-sha-256\\n" }',
            f'pooler_nodes "{nodes}"  pause_seconds 10  socket_dir /run/postgresql',
            *(f'{key} "{value}"' for key, value in self.keys.items()),
            *keys,
        )
        pooler = f'template pgbouncer  servers "{nodes}"  pgbouncer {recent_pgbouncer()}  {TLS}'
        return f"{database.removesuffix(ADDRESS)}group pool {{ service pgbouncer {{ {pooler} }} }}\n"

    def setUp(self) -> None:
        site = self.site
        self.failures: list[str] = []
        self.keys: dict[str, str] = {}
        self.given_up: set[int] = set()
        self.spare_addresses = iter(NEW_ADDRESSES)
        self.client = site.network.machine("client")
        self.use_recent_pgbackrest()
        names = [f"DNS:{name},IP:{site.address(name)}" for name in self.names]
        names += [f"IP:{address}" for address in NEW_ADDRESSES]
        self_signed(site.folder / "db.crt", site.folder / "db.key", names=",".join(names))
        site.login += f" sslmode=verify-full sslrootcert={site.folder}/db.crt"
        site.install(self.times, services=False)
        self.settle()
        self.roll_out("apply", self.file(self.definition()))
        self.start_clients()

    def start_clients(self) -> None:
        self.site.create_application(self.await_replicating())
        self.sql("CREATE UNLOGGED TABLE sessions (id int)")
        self.eventually(lambda: self.group()["replication"].get("lastBackupMillis"), "a backup", PATIENCE)
        addresses = [*map(self.site.address, self.names), *NEW_ADDRESSES]
        servers = [f"host={address} {self.site.login}" for address in addresses]
        direct = self.site.writer = Writer(servers, self.client, pause=0.2, timeout=10)
        direct.handshake = 0.5
        direct.start()
        # The machine c is never lost, so each error of this client comes from an operation.
        self.pooled = Writer([self.login("c", POOLED)], self.client, pause=0.2, timeout=PATIENCE)
        self.pooled.first_id = 10**9
        self.pooled.start()
        self.addCleanup(self.pooled.stop)
        self.writers = [direct, self.pooled]
        self.await_clients()

    def test_each_operation_with_each_feature(self) -> None:
        (_, *columns), *rows = (line.split() for line in TABLE.strip().splitlines())
        with self.recorded("the remaining rows cannot run"):
            for operation, *cells in rows:
                self.check_row(operation, dict(zip(columns, cells, strict=True)))
        with self.recorded("at the end"):
            self.assert_no_row_lost()
        print("acknowledged rows:", [len(writer.acknowledged) for writer in self.writers])
        if self.failures:
            self.fail("\n".join(self.failures))

    def check_row(self, operation: str, cells: dict[str, str]) -> None:
        """An operation yields for its cells, and afterwards makes the cluster whole again."""
        begun, self.pooled.last_error = time.monotonic(), ""
        with self.recorded(operation), contextlib.contextmanager(getattr(self, f"run_{operation}"))():
            self.await_clients()
            for column, cell in cells.items():
                with self.recorded(f"{operation} with {column}"):
                    if cell == "-":
                        print(f"{operation} with {column}: {NOT_APPLICABLE[operation, column]}")
                    else:
                        getattr(self, f"{column}_{cell}")()
            with self.recorded(f"{operation}: acknowledged rows"):
                self.assert_no_row_lost()
        self.await_replicating()
        print(f"{operation} took {time.monotonic() - begun:.0f} s", flush=True)

    @contextlib.contextmanager
    def recorded(self, what: str) -> Iterator[None]:
        """A run is long, so it goes on after a failure, and reports them all at its end."""
        try:
            yield
        except Exception:
            self.failures.append(f"FAILED {what}\n{traceback.format_exc()}")
            print(self.failures[-1], flush=True)

    # The operations

    def run_replace(self) -> Iterator[None]:
        """Follows docs/how-to/replace-a-machine.md."""
        site = self.site
        self.begin_on("a", "b", "c")
        site.power_off(REPLACED)
        site.reinstall(REPLACED)
        site.subnets.readdress(REPLACED, next(self.spare_addresses))
        site.network.heal()
        self.eventually(self.has_noticed_the_loss, "the others go on without it", PATIENCE)
        self.roll_out("apply", self.file(self.definition()))
        token = re.findall(r"koi1-\S+", self.koi("join-token", *CONF).stdout)[0]
        self.koi("join", token, "--replace", *site.zone(REPLACED), *CONF, on=REPLACED)
        site.set_times(REPLACED, self.times)
        site[REPLACED].start()
        self.await_replicating()
        yield

    def run_move(self) -> Iterator[None]:
        self.begin_on("a", "b", "c")
        self.said = self.koi("move", "default", REPLACED)
        yield

    def run_drain(self) -> Iterator[None]:
        self.begin_on(REPLACED)
        try:
            self.said = self.koi("drain", "--zone", "west")
            yield
        finally:
            self.koi("undrain", "--zone", "west")

    def run_restart(self) -> Iterator[None]:
        self.begin_on(*self.names)
        self.said = self.koi("restart", "postgresql", "--yes", "--settle", "200ms")
        self.assertEqual(set(self.names), self.restarted(self.former_starts))
        yield

    def run_apply(self) -> Iterator[None]:
        self.begin_on(*self.names)
        self.keys["listen"] = "0.0.0.0"
        self.roll_out("apply", self.file(self.definition()))
        self.assertEqual("0.0.0.0", self.everywhere("SHOW listen_addresses"))
        yield

    def run_failed_apply(self) -> Iterator[None]:
        self.begin_on(*self.names)
        nowhere = self.definition().replace("0.0.0.0", "10.9.1.77")
        self.assertEqual("taken-back", self.roll_out("apply", self.file(nowhere), code=1)["state"])
        self.assertEqual(self.former_master, self.await_replicating())
        self.assertEqual("0.0.0.0", self.everywhere("SHOW listen_addresses"))
        yield

    def run_drill(self) -> Iterator[None]:
        self.begin_on("a", "b", "c")
        words = ("drill", "default", "--node", REPLACED, "--yes", "--ready", "5m")
        self.said = self.koi(*words, code=1)
        self.unlogged_kept()
        self.sql("TRUNCATE sessions")
        self.koi(*words)
        self.assertEqual(self.former_master, self.master())
        self.assertNotIn("service.conf: Permission denied", self.site[self.former_master].said())
        yield

    def run_backup(self) -> Iterator[None]:
        self.begin_on(REPLACED)
        self.koi("replica", "backup")
        yield

    def run_upgrade(self) -> Iterator[None]:
        self.begin_on(REPLACED)
        self.before_upgrade, self.rows_before_upgrade = self.mark_time("after_old_time")
        self.said = self.koi("replica", *self.upgrade_words(17), "--yes", "-o", "json")
        self.keys.update(postgres=self.upgrade_words(17)[-1], data="/var/lib/postgresql/17/main")
        self.assertEqual(17, self.version())
        yield

    def run_failover(self) -> Iterator[None]:
        self.begin_on("a", "b")
        self.said = self.koi("simulate", "--kill-zone", "east", "-o", "json")
        self.site.cut_power(["a", "b"])
        try:
            yield
        finally:
            self.site.power_on()

    def run_restore(self) -> Iterator[None]:
        self.begin_on(REPLACED)
        moment, earlier_rows = self.mark_time("mistake")
        self.koi("replica", "restore", "--to", moment, "--yes")
        self.given_up = self.acknowledged() - earlier_rows
        self.await_replicating()
        self.assertEqual("", self.sql("SELECT to_regclass('mistake')"))
        yield

    def run_copy(self) -> Iterator[None]:
        """The machine was replaced after the upgrade, so it has never run the earlier version."""
        self.begin_on(*self.names)
        self.said = self.koi("replica", "copy", "--to", self.before_upgrade, "-o", "json", on=REPLACED)
        yield
        self.koi("replica", "copy", "--remove", on=REPLACED)

    # The cells

    def pooler_serves(self) -> None:
        master = self.site.address(self.master())
        self.await_equal(
            dict.fromkeys(self.living(), master),
            lambda: {name: self.ask(name, POOLED, "SELECT inet_server_addr()") for name in self.living()},
        )

    def pooler_no_error(self) -> None:
        self.assertEqual("", self.pooled.last_error)
        self.pooler_serves()

    def backups_no_gap(self) -> None:
        """The repository has each segment of this version up to the present one, on any timeline."""
        last = self.site.psql(self.master(), "SELECT pg_walfile_name(pg_switch_wal() - 1)")
        archive = max(self.repository.glob("archive/main/*-*"))
        self.await_equal(True, lambda: any(archive.glob(f"*/{last}-*.lz4")))

        def missing() -> set[int]:
            segments = {int(file.name[8:24], 16) for file in archive.glob(f"*/{'?' * 24}-*.lz4")}
            return set(range(min(segments), int(last[8:], 16))) - segments

        self.await_equal(set(), missing)

    def backups_proven(self) -> None:
        self.assertIn(("backup", "proven"), [(p["subject"], p["state"]) for p in self.group()["proofs"]])
        self.backups_no_gap()

    def backups_one_more(self) -> None:
        self.assertEqual(self.former_backups, self.backups()[:-1])
        self.backups_no_gap()

    def backups_both_periods(self) -> None:
        self.backups_no_gap()
        listed = self.listed()["repo1"]
        self.assertEqual(self.backups(), [each["label"] for each in listed["backups"]])
        self.assertEqual("full", listed["backups"][len(self.former_backups)]["type"])
        self.assertEqual(["15", None], [each["earlierVersion"] for each in listed["periods"]])
        old = listed["periods"][0]
        times = [datetime.fromisoformat(each) for each in (old["from"], self.before_upgrade, old["to"])]
        self.assertEqual(sorted(times), times)

    def backups_old_rows(self) -> None:
        connect = f'\\connect "{json.loads(self.said.stdout)["connect"]} dbname=app"'
        facts = "SELECT current_setting('server_version_num')::int / 10000, to_regclass('after_old_time')"
        found, *rows = self.site.psql(REPLACED, connect, facts, "TABLE written").splitlines()
        self.assertEqual(("15|", set()), (found, self.rows_before_upgrade - set(map(int, rows))))
        self.backups_no_gap()

    def zones_other_zone(self) -> None:
        self.assert_commits_wait_for(self.site.synchronous_standbys(self.master()))

    def zones_neighbour(self) -> None:
        """The former master's zone is out of use."""
        master = self.master()
        self.assertNotIn(master, self.site.zone_of(self.former_master))
        self.assert_commits_wait_for([name for name in self.site.zone_of(master) if name != master])

    def tls_required(self) -> None:
        encrypted = "SELECT ssl FROM pg_stat_ssl WHERE pid = pg_backend_pid()"
        for name in self.living():
            for port, refusal in ((DIRECT, "no encryption"), (POOLED, "no authentication method")):
                self.await_equal("t", self.ask, name, port, encrypted)
                with self.assertRaisesRegex(DatabaseError, refusal):
                    Connection(f"{self.login(name, port)} sslmode=disable", 60, self.client).close()
        replication = "SELECT count(*) FROM pg_stat_ssl JOIN pg_stat_replication USING (pid) WHERE ssl"
        self.await_equal(str(len(self.living()) - 1), self.site.psql, self.master(), replication)

    def replaced_current(self) -> None:
        query = f"SELECT count(*) FROM written WHERE id = {self.pooled.acknowledged[-1][0]}"
        self.await_equal("1", self.ask, REPLACED, DIRECT, query)

    def replaced_master(self) -> None:
        self.assertEqual(REPLACED, self.master())

    def replaced_restarted(self) -> None:
        self.assertIn(REPLACED, self.restarted(self.former_starts))
        self.replaced_current()

    def replaced_untouched(self) -> None:
        self.assertNotIn(REPLACED, self.restarted(self.former_starts))
        self.replaced_current()

    def replaced_promoted(self) -> None:
        """It was master for one timeline, and has restarted as a standby."""
        self.assertEqual(self.former_promotions + 2, self.promotions())
        self.replaced_restarted()

    def unlogged_kept(self) -> None:
        self.assertEqual("1", self.sql("SELECT count(*) FROM sessions"))

    def unlogged_warning(self) -> None:
        self.assert_loss_named("warning: ", self.said.stderr)

    def unlogged_caution(self) -> None:
        self.assert_loss_named("warning: caution: ", self.said.stderr)

    def unlogged_in_json(self) -> None:
        impacts = json.loads(self.said.stdout.splitlines()[-1])["impacts"]
        self.assert_loss_named("loses: ", " ".join(f"{each['kind']}: {each['text']}" for each in impacts))

    def unlogged_refusal(self) -> None:
        self.assertIn("unlogged tables", self.said.stderr.lower())

    # What they share

    def begin_on(self, *masters: str) -> None:
        """Makes one of these nodes master, adds an unlogged row, and notes what the cells compare with."""
        self.sql("TRUNCATE sessions")
        if self.master() not in masters:
            said = self.koi("move", "default", masters[0])
            with self.recorded("a move without unlogged rows"):
                self.assertNotIn("would lose", said.stdout + said.stderr)
        self.former_master = self.await_replicating()
        self.former_starts, self.former_backups = self.starts(), self.backups()
        self.former_promotions = self.promotions()
        self.sql("INSERT INTO sessions VALUES (1)")

    def has_noticed_the_loss(self) -> bool:
        view = self.view()
        roles = {view["leader"], *(group["master"] for group in view["groups"])}
        heard = {node["name"] for node in view["nodes"] if node["state"] in AT_REST}
        return REPLACED not in heard and roles <= heard

    def mark_time(self, later_table: str) -> tuple[str, set[int]]:
        """Returns the present time and the rows that were acknowledged before it."""
        rows, moment = self.acknowledged(), self.sql("SELECT clock_timestamp()")
        self.sql(f"CREATE TABLE {later_table} ()")
        return moment, rows

    def koi(self, *words: str, code: int = 0, on: str = "c") -> subprocess.CompletedProcess[str]:
        command, environment = self.site[on].command("koi", *words), self.site[on].environment()
        done = subprocess.run(
            command, input="", text=True, capture_output=True, env=environment, cwd="/", timeout=1200
        )
        self.assertEqual(code, done.returncode, done.stdout + done.stderr)
        return done

    def roll_out(self, *words: str, code: int = 0) -> Any:
        self.said = self.koi(*words, "--yes", "--settle", "200ms", "-o", "json", code=code)
        return json.loads(self.said.stdout.splitlines()[-1])

    def login(self, name: str, port: int) -> str:
        return f"host={self.site.address(name)} port={port} {self.site.login}"

    def ask(self, name: str, port: int, query: str) -> str:
        with Connection(self.login(name, port), 60, self.client) as connection:
            return connection.query(query)[0][0]

    def sql(self, statement: str) -> str:
        with self.site.connect() as connection:
            return "".join(row[0] for row in connection.query(statement))

    def master(self) -> str:
        """The node that accepts writes."""
        return {self.site.address(name): name for name in self.names}[self.sql("SELECT inet_server_addr()")]

    def living(self) -> list[str]:
        return [name for name in self.names if not self.site[name].ended()]

    def acknowledged(self) -> set[int]:
        return {row[0] for writer in self.writers for row in writer.acknowledged[:]}

    def await_equal(self, expected: object, ask: Callable[..., object], *arguments: object) -> None:
        def is_equal() -> bool:
            with contextlib.suppress(DatabaseError):
                return ask(*arguments) == expected
            return False

        try:
            demo.await_that(is_equal, 90, "it is equal", 0.5)
        except demo.Failure:
            self.assertEqual(expected, ask(*arguments), arguments)

    def await_clients(self) -> None:
        since = time.monotonic()
        self.site.await_writes(2)
        self.await_equal(True, lambda: self.pooled.rows_since(since) > 0 or self.pooled.last_error)

    def assert_commits_wait_for(self, names: list[str]) -> None:
        query = "SELECT client_addr FROM pg_stat_replication WHERE sync_state = 'quorum' ORDER BY 1"
        self.await_equal("\n".join(map(self.site.address, names)), self.site.psql, self.master(), query)

    def assert_loss_named(self, prefix: str, text: str) -> None:
        self.assertIn(prefix + LOSS.format(self.former_master), " ".join(text.split()))
        self.assertEqual("0", self.sql("SELECT count(*) FROM sessions"))

    def assert_no_row_lost(self) -> None:
        """Except those that the restore was told to give up."""
        with self.site.connect() as connection:
            lost = {row for writer in self.writers for row in writer.lost_rows(connection)}
        self.assertEqual(set(), lost - self.given_up)
