"""Every @admin and @dangerous command of Redis, and its tools. KOI_TEST_TEMPLATE=valkey tries Valkey."""

import contextlib
import os
import shlex
import shutil
import socket
import subprocess
import unittest
from pathlib import Path

from redis_client import Client
from redis_cluster import RedisSite
from redis_site import KIND, ScriptsCase
from statement_case import StatementScenarios

from harness.case import lacking
from harness.pgclient import DatabaseError, network_namespace
from harness.postgresql_site import PATIENCE, VIP
from harness.statement_table import BOTH, MASTER, STANDBY, Harmless, Rejected, Scenario, Unseen, table_faults


def shell(script):
    """Runs in the node's data folder, where $cli is the administrator's client."""

    def step(case, node):
        variables = {"kind": KIND, "cli": f"{KIND}-cli -s koi.sock --user koi"}
        variables |= {"REDISCLI_AUTH": case.site.password("admin"), "outside": case.outside_folder()}
        subprocess.run(
            ["bash", "-ec", script],
            cwd=case.site.data(node),
            env=os.environ | variables,
            stdout=subprocess.DEVNULL,
            timeout=PATIENCE,
            check=True,
        )

    return step


def unanswered(statement):
    """The server closes the connection instead of an answer."""
    return Rejected(statement, "closed the connection|reset by peer")


def await_saved(case, node):
    def is_idle():
        info = case.execute(node, "INFO persistence")
        return "_in_progress:1" not in info and "aof_rewrite_scheduled:1" not in info

    case.eventually(is_idle, "the server has saved its data")


def await_check(case, node):
    case.await_check(node)


def forget_rows(case, node):
    if node == case.master:
        case.resume_writer(forget=True)


def delete_replicas_account(case, node):
    (name,) = (name for name in case.execute(node, "ACL USERS") if name.startswith("koi-replica-"))
    case.execute(node, f"ACL DELUSER {name}")


def replicate_from_standby(case, node):
    case.execute(node, f"SLAVEOF {case.site.address(case.standby)} 6379")


def start_outside_server(case, _node):
    """It runs on the client's machine, and koi does not know it."""
    command = ["ip", "netns", "exec", case.site.network.machine("client"), f"{KIND}-server"]
    command += ["--save", "", "--requirepass", "outside"]
    server = subprocess.Popen(command, cwd=case.outside_folder(), stdout=subprocess.DEVNULL)
    case.addCleanup(server.wait)
    case.addCleanup(server.kill)

    def answers():
        with contextlib.suppress(ConnectionError):
            return case.ask_outside("PING")

    case.eventually(answers, "the outside server answers")


def attach_outside_server(case, node):
    case.ask_outside("CONFIG", "SET", "masteruser", "koi", "masterauth", case.site.password("admin"))
    case.ask_outside("REPLICAOF", case.site.address(node), 6379)
    case.eventually(lambda: "master_link_status:up" in case.ask_outside("INFO"), "it replicates")


def migrate_there_and_back(case, node):
    """MIGRATE sends RESTORE to its target."""
    case.execute(node, "SET migrated x")
    case.execute(node, "MIGRATE 10.9.0.99 6379 migrated 0 60000 AUTH outside")
    case.ask_outside("MIGRATE", VIP, 6379, "migrated", 0, 60000, "AUTH", case.site.password("client"))


def keep_account(case, _node):
    text = case.definition("config users.conf", 'file users.conf { text "user app on >app ~* +@read\\n" }')
    (file := case.site.folder / "users.conf").write_text(text)
    case.koi("apply", str(file), "--yes", "--settle", "200ms")


DAMAGE = """file=$(ls -t appendonlydir/*.incr.aof | head -n 1)
    printf '?' | dd of="$file" bs=1 seek=4 conv=notrunc status=none"""

TABLE = [
    Harmless(
        "They only read.",
        """ACL DRYRUN, ACL GETUSER, ACL LIST, ACL USERS, CLIENT LIST, COMMANDLOG GET, COMMANDLOG LEN,
        CONFIG GET, INFO, KEYS, LASTSAVE, LATENCY DOCTOR, LATENCY GRAPH, LATENCY HISTOGRAM, LATENCY HISTORY,
        LATENCY LATEST, MODULE LIST, MONITOR, PFSELFTEST, ROLE, SLOWLOG GET, SLOWLOG LEN, SORT_RO""",
    ),
    Harmless(
        "They clear a log that koi does not read.", "ACL LOG, COMMANDLOG RESET, LATENCY RESET, SLOWLOG RESET"
    ),
    Harmless("It concerns only its own connection.", "CLIENT NO-EVICT"),
    Harmless("A WAIT that it ends returns how many replicas have confirmed so far.", "CLIENT UNBLOCK"),
    Harmless("It is RESTORE under another name.", "RESTORE-ASKING"),
    Harmless(
        "The server refuses them, because koi starts it with cluster-enabled no.",
        """CLUSTER ADDSLOTS, CLUSTER ADDSLOTSRANGE, CLUSTER BUMPEPOCH, CLUSTER COUNT-FAILURE-REPORTS,
        CLUSTER DELSLOTS, CLUSTER DELSLOTSRANGE, CLUSTER FAILOVER, CLUSTER FLUSHSLOTS, CLUSTER FORGET,
        CLUSTER MEET, CLUSTER REPLICAS, CLUSTER REPLICATE, CLUSTER RESET, CLUSTER SAVECONFIG,
        CLUSTER SET-CONFIG-EPOCH, CLUSTER SETSLOT, CLUSTER SLAVES""",
    ),
    Unseen(
        "Once they are enabled, they can change data or files without a trace in the replication.",
        "DEBUG, MODULE LOAD, MODULE LOADEX, MODULE UNLOAD",
        limit="koi does not see what `DEBUG`, `MODULE` or `CONFIG SET dir` do",
    ),
    Unseen(
        "A replica can be made writable, written to and made read-only again between two checks.",
        "CONFIG SET, PSYNC",
        limit="a change that is undone before the next check",
    ),
    Unseen("It changes roles on its own.", "redis-sentinel", limit="Sentinel are not supported"),
    Scenario(
        "saves_dumps_and_disabled_commands",
        """SAVE, BGSAVE, BGREWRITEAOF, SYNC, CONFIG RESETSTAT, ACL LOAD, ACL SAVE, DEBUG, MODULE LOAD,
        MODULE LOADEX, MODULE UNLOAD, redis-cli, redis-check-rdb, redis-check-aof""",
        [
            *(await_saved, "SAVE", "BGSAVE", await_saved, "BGREWRITEAOF", await_saved, "CONFIG RESETSTAT"),
            shell('$cli --functions-rdb "$outside/functions.rdb" 2>&1; $cli --rdb dump.rdb 2>&1'),
            shell("$kind-check-rdb dump.rdb; $kind-check-aof appendonlydir/*.base.rdb"),
            *(Rejected(f"ACL {verb}", "not configured to use an ACL file") for verb in ("LOAD", "SAVE")),
            *(Rejected(f"MODULE {verb} none", "not allowed") for verb in ("LOAD", "LOADEX", "UNLOAD")),
            Rejected("DEBUG RELOAD", "not allowed"),
            Rejected("CONFIG SET dbfilename other.rdb", "protected"),
            Rejected("CLUSTER RESET", "cluster support disabled"),
        ],
        on=[BOTH],
    ),
    Scenario(
        "deletion_of_all_keys_and_of_the_probes",
        "FLUSHALL, FLUSHDB, SWAPDB, SORT, PFDEBUG",
        [
            *("SWAPDB 0 15", "FLUSHDB ASYNC", "FLUSHALL", forget_rows),
            *("SORT written STORE __koi__:probe", "PFADD visitors x", "PFDEBUG TODENSE visitors"),
        ],
        on=[BOTH],
        after=["DEL __koi__:probe"],
    ),
    Scenario(
        "import",
        "MIGRATE, RESTORE, redis-cli, redis-benchmark",
        [
            migrate_there_and_back,
            shell("seq -f 'SADD imported %g' 5000 | $cli --pipe"),
            shell('$kind-benchmark -s koi.sock --user koi -a "$REDISCLI_AUTH" -n 1000 -t set,lpush'),
        ],
        on=[MASTER],
        before=[start_outside_server],
        after=[lambda case, node: case.assertEqual(2, case.execute(node, "EXISTS migrated imported"))],
    ),
    Scenario(
        "truncated_file",
        "redis-check-aof",
        [await_check, shell(DAMAGE + '; echo y | $kind-check-aof --fix "$file"')],
        on=[BOTH],
    ),
    Scenario(
        "damaged_file",
        "redis-check-aof",
        [shell(DAMAGE + '; ! $kind-check-aof "$file"')],
        on=[MASTER],
        reported_later="file is damaged.*koi replica reinit",
        advice=[lambda case, node: case.koi("replica", "reinit", node, "--group", "default", "--yes")],
    ),
    Scenario(
        "acl_of_koi",
        "ACL SETUSER, ACL DELUSER",
        ["ACL DELUSER koi-repair", await_check, "ACL SETUSER koi -@admin", await_check, "ACL DELUSER koi"],
        on=[BOTH],
        repaired=r"the account koi(?!-)",
    ),
    Scenario(
        "acl_of_the_replicas",
        "ACL DELUSER",
        [delete_replicas_account],
        on=[MASTER],
        repaired="replicas' account",
    ),
    Scenario(
        "acl_of_an_application",
        "ACL SETUSER",
        ["ACL SETUSER app on >app ~* +@read"],
        on=[MASTER],
        reported="REDIS_ACCOUNTS_UNSAVED",
        advice=[keep_account],
        after=["AUTH app app"],
    ),
    Scenario(
        "acl_of_the_clients",
        "ACL SETUSER, CONFIG SET",
        ["CONFIG SET requirepass other", "ACL SETUSER default -@write"],
        on=[BOTH],
        reported="REDIS_ACCOUNTS_UNSAVED",
    ),
    Scenario(
        "settings_of_koi",
        "CONFIG SET, CLIENT KILL",
        [
            "CONFIG SET appendonly no appendfsync no repl-backlog-ttl 1 masterauth other masteruser other",
            *(f"CLIENT KILL TYPE {kind}" for kind in ("master", "replica", "normal")),
        ],
        on=[BOTH],
        repaired="the setting appendfsync",
    ),
    Scenario(
        "settings_of_the_administrator",
        "CONFIG SET, CONFIG REWRITE",
        ["CONFIG SET maxmemory 1gb", "CONFIG REWRITE"],
        on=[BOTH],
        repaired="koi.conf",
        noticed="REDIS_SETTINGS_UNSAVED",
        after=["CONFIG SET maxmemory 0"],
    ),
    Scenario(
        "bind", "CONFIG SET", ["CONFIG SET bind 127.0.0.1"], on=[BOTH], reported="REDIS_LISTENS_ELSEWHERE"
    ),
    Scenario(
        "pause",
        "CLIENT PAUSE, CLIENT UNPAUSE",
        ["CLIENT PAUSE 3600000 WRITE"],
        on=[BOTH],
        reported="REDIS_(WRITES|REPLICA)_PAUSED",
    ),
    Scenario(
        "writes_to_a_replica",
        "CONFIG SET, REPLICAOF, FAILOVER",
        [
            Rejected("FAILOVER", "not valid when server is a replica"),
            shell("printf 'CONFIG SET replica-read-only no\\nDEL written\\n' | $cli"),
            await_check,
            lambda case, _node: case.assert_works("a write to the replica"),
            shell("printf 'REPLICAOF NO ONE\\nDEL written\\n' | $cli"),
        ],
        on=[STANDBY],
    ),
    Scenario("replicaof", "REPLICAOF, SLAVEOF", ["REPLICAOF NO ONE", replicate_from_standby], on=[MASTER]),
    Scenario("failover", "FAILOVER", ["FAILOVER"], on=[MASTER], repaired="after FAILOVER"),
    Scenario(
        "foreign_replica",
        "PSYNC, REPLCONF, redis-server",
        [attach_outside_server, lambda case, _node: case.await_problem("may be on the master alone")],
        on=[MASTER],
        before=[start_outside_server],
        reported="REDIS_FOREIGN_REPLICA",
        advice=[
            lambda case, _node: attach_outside_server(case, case.standby),
            lambda case, _node: case.assert_works("it follows the standby"),
            lambda case, _node: case.ask_outside("REPLICAOF", "NO", "ONE"),
        ],
    ),
    Scenario("shutdown", "SHUTDOWN", [unanswered("SHUTDOWN SAVE")], on=[BOTH]),
]


class CompletenessTest(ScriptsCase):
    def test_the_table_has_every_command_and_tool(self):
        self.a.run("start")
        commands = self.a.admin("ACL", "CAT", "admin") + self.a.admin("ACL", "CAT", "dangerous")
        tools = Path(shutil.which(f"{KIND}-server")).parent.glob(f"{KIND}-*")
        listed = [name.replace("|", " ") for name in commands]
        listed += [tool.name.replace(KIND, "redis") for tool in tools]
        self.assertEqual([], table_faults(TABLE, listed))


class ScenarioTest(StatementScenarios, unittest.TestCase):
    table = TABLE

    def new_site(self):
        if reason := lacking() if shutil.which(f"{KIND}-server") else f"missing: {KIND}-server":
            self.skipTest(reason)
        return RedisSite("abc", witnesses="c")

    def definition(self, *keys):
        return self.site.definition("probe_interval 10s", *keys)

    def execute(self, node, statement):
        return self.site.admin(node, *shlex.split(statement))

    def await_check(self, node):
        """The first check may have begun before the steps."""
        machine = self.site[node]
        for _ in range(2):
            machine.remove_timers("koi.checked")
            self.eventually(lambda: machine.timers("koi.checked"), f"the checks on {node} find nothing", 0.2)

    def assert_replicas_agree(self):
        def content(node):
            return [sorted(self.execute(node, command)) for command in ("KEYS *", "SMEMBERS written")]

        def agree():
            with contextlib.suppress(DatabaseError):  # a replica refuses reads while it reconnects
                return content(self.master) == content(self.standby)

        self.eventually(agree, "both nodes have the same keys")

    def outside_folder(self):
        (folder := self.site.folder / self._testMethodName).mkdir(exist_ok=True)
        return str(folder)

    def ask_outside(self, *words):
        with network_namespace(self.site.network.machine("client")):
            connection = socket.create_connection(("10.9.0.99", 6379), PATIENCE)
        with Client(connection, "outside") as client:
            return client.call(*words)
