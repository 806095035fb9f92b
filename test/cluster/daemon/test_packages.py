"""lite-raft's package tutorial with `koi package`, and groups that `koi reconfigure` changes beside it."""

import json
import pathlib
import shutil

from harness.case import LONG_LEASE, ClusterCase, configuration

SLOW = True

SCRIPTS = pathlib.Path(__file__).parents[1] / "packages"
TRANSPORT = "10.9.0.1, 10.9.0.2, 10.9.0.3"


class PackageTutorialTest(ClusterCase):
    """e keeps the store; p and q run packages and are no electors."""

    names = ("e", "p", "q")

    @classmethod
    def build(cls):
        for number, name in enumerate(cls.names, 1):
            cls.site.network.connect(name, "lan", f"10.9.0.{number}/24")
            cls.configure(name)

    @classmethod
    def configure(cls, name, groups=""):
        role = "runner false" if name == "e" else "runner true\n  elector false"
        cls.site[name].configure(configuration(TRANSPORT, role, "electors e", LONG_LEASE + groups))

    def koi(self, name, *words, code=0):
        done = self.site[name].koi(*words)
        self.assertEqual(code, done.returncode, done.stdout)
        return done.stdout

    def order(self, name, command, code=0, **words):
        """Over the socket, which is much cheaper than the command line."""
        answer = self.site[name].ask(command, 60, **words)
        self.assertEqual(code, answer["code"], answer)
        return answer["message"]

    def install(self, name, package):
        folder = self.site[name].folder / "etc/packages"
        shutil.copytree(SCRIPTS, folder, dirs_exist_ok=True)
        text = (folder / "template").read_text(encoding="ascii")
        draft = folder / "draft"
        draft.write_text(text.replace("preferred_owner=", "preferred_owner=p"), encoding="ascii")
        draft.chmod(0o755)
        return draft.rename(folder / package)

    def package(self, name):
        view = (self.site["e"].ask("package status", group=name) or {}).get("packages")
        return view["packages"][0] if view else {"state": None, "nodes": []}

    def await_owner(self, name, owner):
        def runs():
            package = self.package(name)
            return package["state"] == "running" and package["owner"] == owner and package

        return self.eventually(runs, f"{name} runs on {owner}")

    def roles(self, name):
        return {node["name"]: node["role"] for node in self.package(name)["nodes"]}

    def calls(self, name):
        return (self.site.folder / f"{name}.calls").read_text(encoding="ascii").splitlines()

    def test_the_tutorial_step_by_step(self):
        # Copy the package files to its nodes, configure the store's servers, and edit a copy of the template.
        script = [self.install(name, "testpkg1") for name in "pq"][-1]
        self.site.start()
        for name in "pq":
            self.eventually(lambda n=name: (self.site[n].status() or {}).get("leader"), "a leader is known")

        self.assertIn("no such control script", self.order("p", "package init", 1, group="missing"))
        self.assertIn("is a folder", self.order("p", "package init", 1, group="modules"))
        self.koi("p", "package", "init", "testpkg1")
        self.assertEqual("unknown", self.package("testpkg1")["state"])

        self.koi("p", "package", "run", "testpkg1")
        self.order("q", "package run", group="testpkg1")
        self.await_owner("testpkg1", "p")
        shown = json.loads(self.koi("q", "package", "status", "testpkg1", "-o", "json"))["packages"][0]
        self.assertEqual(("p", "running"), (shown["owner"], shown["state"]))

        self.koi("p", "package", "stop", "testpkg1")
        self.await_owner("testpkg1", "q")
        self.assertEqual(["p start", "p stop", "q start"], self.calls("testpkg1"))
        self.assertEqual({"p": "stopped", "q": "owner"}, self.roles("testpkg1"))

        self.check_finds_a_different_script(script)
        self.a_critical_package_waits_for_run()
        self.reconfigure_leaves_other_groups_alone()
        self.the_guards_stop_it_when_the_daemon_is_killed()

        self.order("e", "package remove", group="testpkg1")
        self.assertEqual("p stop", self.calls("testpkg1")[-1])
        self.order("e", "package status", 1, group="testpkg1")

    def check_finds_a_different_script(self, script):
        self.order("e", "package check")
        with script.open("a", encoding="ascii") as file:
            file.write("# edited\n")
        self.eventually(lambda: self.site["e"].ask("package check")["code"] == 1, "the scripts differ")

    def a_critical_package_waits_for_run(self):
        flag = self.site["q"].folder / "run/testpkg1.flag"
        flag.with_name("critical").write_text("3", encoding="ascii")
        flag.with_name("critical").rename(flag)
        self.eventually(lambda: self.roles("testpkg1")["q"] == "failed", "it has failed")
        self.assertIn("is not started here again", self.site["q"].said())
        self.order("q", "package run", group="testpkg1")
        self.await_owner("testpkg1", "q")

    def the_guards_stop_it_when_the_daemon_is_killed(self):
        self.order("p", "package run", group="testpkg1")
        self.site["q"].process.kill()
        self.site["q"].exit_code()
        self.await_owner("testpkg1", "p")
        self.assertEqual(["q start", "q stop", "p start"], self.calls("testpkg1")[-3:])

    def reconfigure_leaves_other_groups_alone(self):
        before = self.calls("testpkg1")
        self.install("p", "second")
        self.configure("p", "group second { type package }\n")
        self.assertIn("group second: added", self.order("p", "reconfigure"))
        self.await_owner("second", "p")

        self.configure("p", "group second { type package runners nowhere }\n")
        self.assertIn("unknown node nowhere", self.order("p", "reconfigure", 1))
        self.order("q", "reconfigure")  # its file lacks the group, which p still has
        self.assertEqual(["p start"], self.calls("second"))

        self.configure("p")
        self.assertIn("group second: removed", self.order("p", "reconfigure"))
        self.eventually(lambda: self.calls("second") == ["p start", "p stop"], "it is stopped")
        self.assertEqual(before, self.calls("testpkg1"))
