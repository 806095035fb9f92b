"""The same commands on a new cluster of the last release and of this checkout, with exit codes and JSON."""

import json
import shlex
import shutil
import unittest

from definition_case import DefinitionCase, witness

from harness.machines import ROOT
from harness.versions import RELEASES, VersionedMachine, release

DEFINITION = (
    witness()
    + """
group web {
  service app { type run  command "sleep infinity" }
  service vip { template vip  address 10.9.0.100/24 }
}
"""
)

# They run on a, in this order. FOLDER is a scratch folder.
HEALTHY = """
move default a
move web a
status
status b
status nobody
tree
local
why
why web
why nothing
simulate --all
group list
group show web
group show nothing
doctor
replica list
replica backup
replica backups
replica prune --yes
replica reinit b --yes
move web b
move web b
move web nobody
failovers
failovers 1
failovers 999
events
failures
drill web --yes --fault move
drill report web
apply FOLDER/cluster.conf --yes
apply FOLDER/changed.conf --dry-run
apply FOLDER/changed.conf --yes --settle 200ms
apply FOLDER/wrong.conf --yes
apply FOLDER/missing.conf
config history
config rollback --yes --settle 200ms
restart app --yes --settle 200ms
restart nothing --yes
export
cancel
config check
config list
config get node.name
config get no.key
service list
service templates
service templates vip
kv set key 1
kv get key
kv get missing
kv list
kv if key = 2 set 3
kv if key = 1 set 2
kv cas key 1 3
kv unset key
noop
member list
member remove nobody
backup FOLDER/koi.backup
package status
token create --role operator --name deploy
token list
token revoke deploy
upgrade status
upgrade finalize
handover status
version
maintenance on
status
maintenance off
drain c
status
move web c
undrain c
stop c
start c
recover c
reconfigure c
demote
status
elect
no-such-command
status --no-such-option
"""
ONE_LOST = "status\nwhy\nmove web c\nmember list\nsimulate --all\nkv set key 1"
TWO_LOST = "status\nkv set key 1 --timeout 2s\nlocal"
NO_DAEMON = "status\nlocal\nconfig check\nversion"

# It is there only at a moment when a script runs.
WHILE_RUNNING = ".services[].action str"


def fields(value, path=""):
    """The paths to all values, each with its type. The elements of a list share one path."""
    if isinstance(value, dict):
        return {field for key, inner in value.items() for field in fields(inner, f"{path}.{key}")}
    if isinstance(value, list):
        return {f"{path} list"} | {field for inner in value for field in fields(inner, f"{path}[]")}
    if value is None:
        return set()
    return {f"{path} {'number' if type(value) in (int, float) else type(value).__name__}"}


class Cluster(DefinitionCase):
    __test__ = False
    root = ROOT

    @classmethod
    def build(cls):
        for name in cls.names:
            shutil.rmtree(cls.site[name].folder)
            machine = cls.site.machines[name] = VersionedMachine(cls.site, name)
            machine.daemon_root = machine.cli_root = cls.root
        super().build()

    def run_all(self, state, commands):
        for line in commands.strip().splitlines():
            words = shlex.split(line.replace("FOLDER", str(self.site.folder)))
            done = self.site["a"].run("koi", *words, "-o", "json", seconds=300)
            found = set()
            for text in done.stdout.splitlines():
                found |= fields(json.loads(text)) if text.startswith(("{", "[{", "[]")) else set()
            yield f"{state}: {line}", done.returncode, found
            if state == "healthy" and words[0] in ("move", "drill", "undrain", "start", "restart", "config"):
                self.site["a"].koi("status", "--wait", "10s")

    def answers(self):
        self.site.start()
        self.eventually(lambda: self.history(), "there is a leader")
        self.file(DEFINITION.replace("infinity", "1d"), "changed.conf")
        self.file("service app { tpye run }", "wrong.conf")
        self.apply(DEFINITION, "--yes")
        self.site["a"].koi("member", "transfer", "a")
        self.obeyed(self.site["a"], "status", "--wait", "60s")
        yield from self.run_all("healthy", HEALTHY)
        for group in ("default", "web"):
            self.eventually(lambda g=group: self.site["a"].koi("move", g, "a").returncode == 0, "a is master")
        self.power_off("c")
        self.eventually(lambda: self.site["a"].status()["verdict"] == "DEGRADED", "c is missed")
        self.eventually(
            lambda: '"severity"' in self.site["a"].koi("events", "-o", "json").stdout, "its event"
        )
        yield from self.run_all("one lost", "events")
        yield from self.run_all("one lost", ONE_LOST)
        self.power_off("b")
        self.eventually(lambda: self.site["a"].status()["verdict"] == "NO QUORUM", "b is missed")
        self.eventually(lambda: self.master() is None, "the lease has ended")
        yield from self.run_all("two lost", TWO_LOST)
        self.power_off("a")
        yield from self.run_all("no daemon", NO_DAEMON)


def answers_of(checkout):
    kind = type("Cluster", (Cluster,), {"root": checkout})
    try:
        kind.setUpClass()
        return list(kind().answers())
    finally:
        kind.doClassCleanups()


class SameAnswersTest(unittest.TestCase):
    def test_each_exit_code_and_each_field_of_the_release_is_kept(self):
        before, now = answers_of(release(max(RELEASES))), answers_of(ROOT)
        self.assertGreaterEqual({code for _, code, _ in before}, {0, 1, 2, 3, 4})
        self.assertGreater(sum(len(found) for _, _, found in before), 1000)
        differences = []
        for (command, code, found), (_, new_code, new_found) in zip(before, now, strict=True):
            print(command, code, len(found))
            if code != new_code:
                differences.append(f"{command}: exit code {code} is now {new_code}")
            if command == "healthy: events":  # Only a busy machine has had a problem by then.
                found -= {".code str", ".severity str"}
            if missing := {field for field in found - new_found if not field.endswith(WHILE_RUNNING)}:
                differences.append(f"{command}: lacks {sorted(missing)}")
        self.assertEqual("", "\n".join(differences))
