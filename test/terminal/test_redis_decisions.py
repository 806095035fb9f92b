"""What the Redis template concludes about its data, from real files and a played server.

cluster/redis tests the same scripts with real servers.
"""

import os
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

TEMPLATES = Path(__file__).resolve().parents[2] / "templates"

PRELUDE = f"""set -u
cd "$TEMPLATES/redis" && . ../common.sh && . ./history.sh && cd "$REDIS_DATA" || exit
declare -A info=([run_id]=run [loading]=0 [master_replid]=id [master_replid2]={"0" * 40})
sync() {{ :; }}
load_state; load_record
"""

UNSAVED = 999999999999999999
EMPTY, UNRANKED, UNKNOWN = "0 0 0", "0 1 0", "unknown"

# The record is of offset 500 in the term 7-2. Each row has the state, the recorded size of the append-only
# file, its real size, and the position after a restart.
RESTARTS = {
    "a new node": (None, None, None, EMPTY),
    "adopted files": (None, None, 100, UNRANKED),
    "a crashed master outranks a replica at its record": ("master", 100, 100, "7 2 500 1"),
    "a crashed master claims no later write": ("master", 100, 900, "7 2 500 1"),
    "a crashed master without a record claims only its promotion": ("master", None, 100, "7 2 0 1"),
    "a master with a shortened file": ("master", 100, 99, UNRANKED),
    "a master that ran without appendonly": ("master", UNSAVED, 100, UNRANKED),
    "a master without its file": ("master", 100, None, EMPTY),
    "a crashed standby": ("standby", 100, 100, UNKNOWN),
    "a standby with a shortened file": ("standby", 100, 99, UNRANKED),
    "a standby that was still saving a copy": ("standby", UNSAVED, 100, UNKNOWN),
    "a stopped node": ("frozen", 100, 100, "7 2 500"),
    "a stopped node with a shortened file": ("frozen", 100, 99, UNRANKED),
    "a stopped node that another server wrote to": ("frozen", 100, 101, UNKNOWN),
    "a stopped node without its file": ("frozen", 100, None, EMPTY),
    "an interrupted copy": ("syncing", None, 100, UNKNOWN),
}

MASTER = "role=master"
REPLICA = "role=slave master_host=source master_link_status=up master_repl_offset=9 slave_repl_offset=9"
CONTINUED = "master_replid=new master_replid2=id"

# Each row has the state, what the server says, and whether its offset counts as a position.
OFFSETS = {
    "a master": ("master", MASTER, True),
    "a restarted master": ("master", f"{MASTER} run_id=other", False),
    "a master after an aborted FAILOVER": ("master", f"{MASTER} {CONTINUED}", True),
    "a master that has copied another": ("master", f"{MASTER} master_replid=new", False),
    "a master that follows its former replica": ("master", f"{REPLICA} {CONTINUED}", False),
    "a standby": ("standby", REPLICA, True),
    "a standby without a link": ("standby", f"{REPLICA} master_link_status=down", True),
    "a standby that loads a copy": ("standby", f"{REPLICA} loading=1", False),
    "a standby that has dropped its data": ("standby", f"{REPLICA} slave_repl_offset=1", False),
    "a standby whose master took a new id": ("standby", f"{REPLICA} {CONTINUED}", True),
    "a standby with an equal offset in another history": ("standby", f"{REPLICA} master_replid=new", False),
    "a standby of another master": ("standby", f"{REPLICA} {CONTINUED} master_host=other", False),
    "a standby that was master by hand": ("standby", f"{REPLICA} {CONTINUED} master_link_status=down", False),
    "a node that has only begun to follow": ("syncing", REPLICA, False),
}

TAG = "0123456789ab"

# Each row has what precedes `set_aside`, its argument, and whether koi may delete the copy later.
COPIES = {
    "the master has every confirmed write": ("", "", True),
    "a crashed standby": ("state=unknown", "", True),
    "the promotion may have lost writes": ("KOI_KEEP_DATA=1", "", False),
    "adopted data": ("term=$UNRANKED_TERM", "", False),
    "data that was changed by hand": ("save_changed_by_hand", "", False),
    "damaged files": ("", "damaged", False),
    "no master has crashed": (f"master_term=9-0-{TAG}", "", True),
    "ahead of a crashed master's record": (f"master_term=9-0-{TAG}7f2f499", "", False),
    "at a crashed master's record": (f"master_term=9-0-{TAG}7f2f500", "", True),
    "crashed with its master": (f"master_term=9-0-{TAG}7f2f500 state=unknown offset=0", "", False),
    "away since before the crashed master's term": (f"master_term=9-0-{TAG}8f0f900", "", False),
    "has followed since the crash": (f"master_term=9-0-{TAG}6f0f1 term=7-2-{TAG}6f0f1", "", True),
}


class RedisDecisionsTest(unittest.TestCase):
    maxDiff = None

    def decide(self, script, state, recorded=100, size=100):
        data = Path(self.enterContext(tempfile.TemporaryDirectory()))
        (files := data / "appendonlydir").mkdir()
        if state:
            (data / "koi.state").write_text(f"{state} 7-2-tag {500 if state == 'frozen' else 0} run\n")
        if recorded:
            (data / "koi.aof").write_text(f"7-2-tag {state} 500 1 {recorded} id source\n")
        if state or size:
            (files / "appendonly.aof.manifest").write_text("file last.aof seq 1 type i\n")
        if size:
            (files / "last.aof").write_bytes(bytes(size))
        variables = {"PATH": os.environ["PATH"], "TEMPLATES": TEMPLATES, "REDIS_DATA": data}
        done = subprocess.run(
            ["bash", "-c", PRELUDE + script], env=variables, text=True, capture_output=True, check=False
        )
        self.assertEqual("", done.stderr)
        return done.stdout.strip()

    def assert_table(self, table, decide):
        expected = {name: row[-1] for name, row in table.items()}
        self.assertEqual(expected, {name: decide(*row[:-1]) for name, row in table.items()})

    def test_the_position_after_a_restart(self):
        script = "recover_state >/dev/null; [[ $state == frozen ]] && print_frozen_position || echo unknown"
        self.assert_table(RESTARTS, lambda *files: self.decide(script, *files))

    def test_the_length_of_a_killed_masters_file_proves_no_later_write(self):
        script = "echo 7-2-tag 1 900 >koi.killed; recover_state; print_frozen_position"
        self.assertEqual("7 2 500 1", self.decide(script, "master", 100, 900))

    def test_a_rewrite_after_unsaved_writes_proves_no_later_write(self):
        manifest = "echo file last.aof seq 2 type i >$MANIFEST"
        script = f"{manifest}; recover_state; print_frozen_position"
        self.assertEqual("7 2 500 1", self.decide(script, "master", UNSAVED, 100))

    def test_an_offset_counts_only_in_the_recorded_history(self):
        def counts(state, info):
            fields = "".join(f"info[{field.replace('=', ']=')}\n" for field in info.split())
            return self.decide(fields + "has_live_offset && echo yes", state) == "yes"

        self.assert_table(OFFSETS, counts)

    def test_only_a_redundant_copy_expires(self):
        def expires(before, argument):
            files = self.decide(f"{before}\nset_aside {argument}; ls -R set-aside", "frozen").split()
            self.assertIn("last.aof", files)
            return "expires" in files

        self.assert_table(COPIES, expires)

    @unittest.skipUnless(shutil.which("redis-server"), "needs redis-server")
    def test_a_failed_start_names_its_first_error(self):
        script = """KOI_NODE=a KOI_GROUP=db KOI_SERVICE=redis REDIS_SERVER=redis-server REDIS_PORT=0
            . "$TEMPLATES/redis/instance.sh"
            write_config() { printf 'port 0\\nunixsocket socket\\n%s\\n' "$setting" >koi.conf; }
            read_info() { false; }; report_progress() { :; }; refuse_taken_port() { :; }
            echo '1:M 01 Jan 2020 00:00:00.000 # An earlier error' >server.log; echo no-snapshot >dump.rdb
            (launch_server) 2>&1 | tail -n 1"""
        for setting, cause in (("", "Wrong signature"), ("no-such hidden", "Bad directive")):
            said = self.decide(f"setting='{setting}'; {script}", None)
            self.assertRegex(said, f"^The server exited while it started: {cause}.* See /.*/server.log")
            self.assertNotIn("hidden", said)

    def test_a_skipped_address_is_not_the_first_error(self):
        def first_error(*lines):
            log = "".join(f"1:M 01 Jan 2020 00:00:00.000 # {line}\n" for line in lines)
            script = f"""KOI_NODE=a; . "$TEMPLATES/redis/instance.sh"; printf %s '{log}' >server.log"""
            return self.decide(f"{script}; first_error 0", None)

        unbound = "Warning: Could not create server TCP listening socket"
        skipped, fatal = f"{unbound} ::*:6379: errno: 97", f"{unbound} *:6379: bind: Permission denied"
        self.assertEqual("Wrong signature", first_error(skipped, "Server initialized", "Wrong signature"))
        self.assertEqual(fatal, first_error(skipped, fatal, "Failed listening on port 6379 (TCP), aborting."))

    def test_the_backlog_raises_the_hard_limit_of_a_replica(self):
        def advised(megabytes, limits):
            script = f""". "$TEMPLATES/redis/koi-copies.sh"; service_folder=. KOI_MASTER=b
                ask_master() {{
                  printf '%s\\n' client-output-buffer-limit "normal 0 0 0 slave {limits} pubsub 1 1 1"
                  [[ $* != *backlog* ]] || printf '%s\\n' repl-backlog-size {64 << 20}
                }}
                fail_as_repeated() {{ grep -o '"replica.*"' <<<"$2"; }}
                check_overflow {megabytes << 20} 10"""
            return self.decide(script, None)

        self.assertEqual("", advised(2, f"{1 << 20} 0 0"))
        self.assertEqual('"replica 320mb 0 0"', advised(64, f"{1 << 20} 0 0"))
        self.assertEqual('"replica 64mb 0 0"', advised(2, f"0 {1 << 20} 5"))
        self.assertEqual("", advised(100, "0 0 0"))
