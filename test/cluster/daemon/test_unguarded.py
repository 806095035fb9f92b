"""Nodes that have less than they could: no koi-guard, or no privileges. They serve, and status says it."""

from harness.case import ClusterCase, configuration
from harness.cluster import is_dead
from harness.machines import Site

SLOW = True


def problems(machine):
    return [f"{each['node']}: {each['text']}" for each in machine.status()["problems"]]


class NoBinaryTest(ClusterCase):
    nodes = dict.fromkeys("abc", "runner true\n  guard off")

    @classmethod
    def build(cls):
        super().build()
        cls.site.use_guard(cls.site.folder / "no-such-file")

    def test_a_daemon_that_is_to_be_guarded_does_not_begin(self):
        (self.site["a"].folder / "etc/on.conf").write_text("node {\n  guard on\n}\n", encoding="ascii")
        done = self.site["a"].run("koinode", "-f", "/etc/koi/koi.conf", "-f", "/etc/koi/on.conf")
        self.assertEqual(1, done.returncode)
        self.assertRegex(done.stdout, "koi-guard is not built.*node.guard off")

    def test_with_guard_off_masters_move_and_each_node_tells_of_all(self):
        successor = self.site.others(self.settle())[0]
        self.obeyed(successor, "promote", successor.name)
        self.assertEqual([successor.name], self.site.log.masters())
        for machine in self.site.running():
            told = [text[0] for text in problems(machine) if ": unguarded: " in text]
            self.assertEqual(["a", "b", "c"], sorted(told))


class NoPrivilegesTest(ClusterCase):
    """Root without any capability is anybody, but that it may read this checkout."""

    names = ("a",)
    cluster = "quorum 1"

    def start_neighbour(self):
        """A node with privileges and its own /run/koi, as in a container. Returns its guards."""
        site = Site(["n"])
        self.addCleanup(site.remove)
        site.network.connect("n", "lan", "10.9.0.1/24")
        site["n"].configure(configuration("10.9.0.1", cluster=self.cluster))
        site["n"].service("1-witness")
        site["n"].start()
        self.eventually(site.log.masters, "the neighbour is master")
        return site["n"].helpers("guard")

    def test_its_guards_demote_all_the_same(self):
        machine, wrapper = self.site["a"], self.site.folder / "koinode"
        wrapper.write_text("#!/bin/sh\nexec prlimit --rtprio=0 setpriv --bounding-set=-all --inh-caps=-all "
                           f'{self.site.koinode} "$@"\n', encoding="utf-8")
        wrapper.chmod(0o755)
        guards = self.start_neighbour()
        self.site.koinode = wrapper
        self.settle()
        self.assertFalse(any(map(is_dead, guards)), "it has killed the guards of another machine")
        for lack in ("real-time priority", "cgroup"):
            self.assertIn(lack, "\n".join(machine.status()["nodes"][0]["limitations"]))
        machine.kill_daemon()
        self.eventually(lambda: not self.site.log.masters(), "it is demoted")
