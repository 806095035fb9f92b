"""Scripts that are replaced, cannot be run, fail on a dead service, hang or never stop writing."""

import shutil

from harness.case import LONG_LEASE, ClusterCase, configuration, slow

TIMES = LONG_LEASE.replace("time {\n", "time {\n  auto_recover_time 500ms\n")

# The address of the service vip is a file in the node's folder: like a real one, it outlives every process.
ADDRESS = '"$KOI_DEMO/$KOI_NODE/address"'
PROMOTE = f"""#!/bin/sh
touch {ADDRESS}
[ "$(ls "$KOI_DEMO"/*/address | wc -l)" = 1 ] || touch "$KOI_DEMO/two-masters"
"""
DEMOTE = f"#!/bin/sh\nrm -f {ADDRESS}\n"


def write(file, text, mode=0o755):
    """Replaces the file in one step, as deployment tools do."""
    file.parent.mkdir(parents=True, exist_ok=True)
    fresh = file.with_name(".fresh")
    fresh.write_bytes(text.encode())
    fresh.chmod(mode)
    fresh.rename(file)


def link(file, target):
    fresh = file.with_name(".fresh")
    fresh.symlink_to(target)
    fresh.rename(file)


class ScriptFilesTest(ClusterCase):
    """Runners a and b, and the elector c. Their service vip is a link to a release, and has no stop."""

    @classmethod
    def build(cls):
        for number, name in enumerate(cls.names, 1):
            cls.site.network.connect(name, "lan", f"10.9.0.{number}/24")
            node = "runner false\n  priority 9" if name == "c" else "runner true"
            cls.site[name].configure(configuration("10.9.0.1, 10.9.0.2, 10.9.0.3", node, rest=TIMES))
        for name in "ab":
            cls.deploy(cls.site[name], "first")

    @staticmethod
    def deploy(machine, release):
        write(machine.folder / "etc" / release / "promote", PROMOTE)
        write(machine.folder / "etc" / release / "demote", DEMOTE)
        link(machine.folder / "etc/services/vip", f"../{release}")

    def setUp(self):
        name = self.settle()
        self.master, self.standby = self.site[name], self.site["b" if name == "a" else "a"]
        self.services = self.master.folder / "etc/services"

    def judge(self):
        self.assertFalse((self.site.folder / "two-masters").exists(), "the address was on two nodes")

    def holders(self):
        return [file.parent.name for file in self.site.folder.glob("*/address")]

    def await_failover(self):
        self.eventually(lambda: self.holders() == [self.standby.name], "only the other node has the address")

    def await_problem(self, node, *words):
        """The status, as the elector gives it, once it names this problem of the node."""

        def named():
            status = self.site["c"].status() or {"problems": []}
            texts = [f"{p['text']} {p.get('next')}" for p in status["problems"] if p.get("node") == node.name]
            return any(all(word in text for word in words) for text in texts) and status

        status = self.eventually(named, f"the status says {words}")
        self.assertNotEqual("OK", status["verdict"])
        return status

    def test_the_guards_run_a_demote_that_was_replaced(self):
        write(self.services / "vip/demote", DEMOTE)
        self.master.kill_daemon()
        self.await_failover()

    @slow
    def test_a_release_that_is_swapped_in_demotes_on_a_move_and_after_a_kill(self):
        self.deploy(self.master, "second")
        self.obeyed(self.master, "promote", self.standby.name)
        self.await_failover()
        self.setUp()
        self.deploy(self.master, "third")
        self.master.kill_daemon()
        self.await_failover()

    @slow
    def test_a_demote_that_was_not_executable_at_promote_blocks_a_move_until_it_is(self):
        self.master, self.standby = self.standby, self.master
        demote = self.master.folder / "etc/services/vip/demote"
        demote.chmod(0o644)
        self.addCleanup(demote.chmod, 0o755)
        self.await_problem(self.master, "/etc/koi/services/vip/demote", "not executable", "chmod +x")
        self.assertIn("vip/demote cannot be run", self.obeyed(self.master, "config", "check"))
        self.obeyed(self.master, "promote", self.master.name)
        self.eventually(lambda: self.holders() == [self.master.name], "it is master by order")

        self.site["c"].ask("promote", node=self.standby.name)
        self.await_problem(self.master, "is blocked", "vip/demote", f"koi recover {self.master.name}")
        self.assertEqual([self.master.name], self.holders())

        demote.chmod(0o755)
        self.await_failover()

    @slow
    def test_a_stop_that_fails_after_a_crash_blocks_nobody(self):
        for machine in (self.master, self.standby):
            nginx = machine.folder / "etc/services/nginx"
            write(nginx / "stop", 'rm "$KOI_DEMO/$KOI_NODE/nginx.pid"\n')  # without #!, too
            write(nginx / "start", 'touch "$KOI_DEMO/$KOI_NODE/nginx.pid"\n')
            self.addCleanup(shutil.rmtree, nginx)
            self.eventually((machine.folder / "nginx.pid").exists, "nginx runs")
        self.standby.kill()
        (self.standby.folder / "nginx.pid").unlink()
        self.settle()
        self.assertIn("nginx stop failed (exit code 1); ignored", self.standby.said())
        self.assertTrue((self.standby.folder / "nginx.pid").exists())
        self.master.kill_daemon()
        self.await_failover()

    @slow
    def test_a_hung_check_and_an_ignored_entry_are_named(self):
        services = self.standby.folder / "etc/services"
        write(services / "postgres.sh", "#!/bin/sh\n")
        write(services / "probe/status", "#!/bin/sh\nexec sleep 1000\n")
        self.addCleanup((services / "postgres.sh").unlink)
        self.addCleanup(shutil.rmtree, services / "probe")
        self.await_problem(self.standby, "postgres.sh is ignored")
        self.await_problem(self.standby, "probe/status hangs")
        self.assertIn("postgres.sh is ignored", self.obeyed(self.standby, "config", "check"))

    @slow
    def test_a_check_that_floods_and_says_stopped_is_slowed_down_and_fills_no_log(self):
        before = len(self.master.said())
        write(self.services / "loud/status", "#!/bin/sh\nyes | head -c 3000000\nexit 92\n")
        self.addCleanup(shutil.rmtree, self.services / "loud")
        self.await_problem(self.master, "loud is started again and again")
        said = self.master.said(before)
        self.assertIn("too much output", said)
        self.assertLess(said.count("loud status: y"), 5000)
        self.assertEqual([self.master.name], self.holders())
