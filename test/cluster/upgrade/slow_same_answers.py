"""The same commands on a new cluster of the last release and of this checkout, with exit codes and JSON."""

import shutil
import unittest

from answers import answers_of_both, ask, differences
from definition_case import DefinitionCase, witness

from harness.machines import ROOT
from harness.versions import VersionedMachine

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

DISTURBING = ("move", "drill", "undrain", "start", "restart", "config")

# Only a busy machine has had a problem by then.
BY_CHANCE = [r"healthy: events: \.(code|severity)\b"]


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
            yield ask(self.site, state, line)
            if state == "healthy" and line.split()[0] in DISTURBING:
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
            lambda: "NODE_NOT_HEARD" in self.site["a"].koi("events", "-o", "json").stdout, "its event"
        )
        yield from self.run_all("one lost", "events")
        yield from self.run_all("one lost", ONE_LOST)
        self.power_off("b")
        self.eventually(lambda: self.site["a"].status()["verdict"] == "NO QUORUM", "b is missed")
        self.eventually(lambda: self.master() is None, "the lease has ended")
        yield from self.run_all("two lost", TWO_LOST)
        self.power_off("a")
        yield from self.run_all("no daemon", NO_DAEMON)


class SameAnswersTest(unittest.TestCase):
    def test_each_exit_code_and_each_field_of_the_release_is_kept(self):
        pairs = answers_of_both(Cluster)
        self.assertGreaterEqual({old.code for old, _ in pairs}, {0, 1, 2, 3, 4})
        self.assertGreater(sum(len(old.fields) for old, _ in pairs), 1000)
        self.assertEqual("", differences(pairs, BY_CHANCE))
