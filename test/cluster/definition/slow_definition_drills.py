"""Probes and drills of a web server behind a virtual IP, with real crashes and a fence agent."""

import json
import os
import shutil
import unittest
from typing import Any

from definition_case import DefinitionCase, witness
from template_case import ADDRESSES, VIP

from harness.machines import demo
from harness.network import run
from harness.versions import HANDOVER_LEASE

AGENT = "/usr/sbin/fence_dummy"


class WebCase(DefinitionCase):
    rest = HANDOVER_LEASE  # a lease that lapses by itself fails a drill

    def definition(self, *keys: str) -> str:
        command = f"{shutil.which('python3')} -m http.server 8080 -d /usr/share/doc"
        lines = "".join(
            f"  {key}\n" for key in ("type run", f'command "{command}"', 'probe "http 8080"', *keys)
        )
        return f"{witness()}service web {{\n{lines}}}\nservice vip {{ template vip  address {VIP}/24 }}\n"

    def view(self) -> Any:
        return self.eventually(lambda: self.site.running()[0].status(), "status answers")

    def problems(self) -> str:
        return "\n".join(problem["text"] for problem in self.view()["problems"])

    def master(self) -> Any:
        return self.view()["groups"][0]["master"]

    def proven(self) -> list[str]:
        return [proof["node"] for proof in self.view()["groups"][0]["proofs"] or []]

    def report(self) -> Any:
        return json.loads(self.obeyed(self.site["a"], "drill", "report", "-o", "json"))["drills"]

    def block(self, name: str, hook: str) -> None:
        nft = ("ip", "netns", "exec", self.site.network.machine(name), "nft")
        chain = f"type filter hook {hook} priority 0; tcp dport 8080 reject with tcp reset;"
        run(*nft, f"table inet planted {{ chain planted {{ {chain} }}; }}")
        self.addCleanup(run, *nft, "delete table inet planted")

    def await_end(self, *, each_turn: Any = lambda: None) -> Any:
        """The command may lose its daemon, so the result is that of the history."""

        def is_over() -> bool:
            each_turn()
            return self.rollout().get("state") in ("done", "failed")

        demo.await_that(is_over, 900, "the drill ends", 0.5)
        self.settle()
        print(self.obeyed(self.site["a"], "drill", "report"))
        return self.report()[0]

    def begin_drill(self, *words: str) -> None:
        self.obeyed(self.site["a"], "drill", "--yes", "--no-wait", "--settle", "500ms", *words)


class ProbesTest(WebCase):
    def await_probes(self, master: str) -> None:
        """Only a probe that has worked counts against a master. The web server logs each request."""
        before = len(self.site[master].said())
        clients = [f"{ADDRESSES[machine.name]} - - " for machine in self.site.others(master)]
        self.eventually(
            lambda: all(self.site[master].said()[before:].count(client) > 1 for client in clients),
            "both peers use the master",
        )

    def test_master_that_its_peers_cannot_use_is_degraded_and_moves_only_if_asked(self) -> None:
        master = self.begin_with(self.definition("probe_interval 1s"))
        self.begin_drill("--node", self.site.others(master)[0].name)
        self.await_end()
        self.assertIn(master, self.proven())
        self.await_probes(master)
        self.block(master, "input")
        cause = f"cannot use the master {master} of default: web: {VIP} answers, but refuses"
        self.eventually(lambda: self.problems().count(cause) == 2, "both peers say so")
        self.assertEqual(("DEGRADED", master), (self.view()["verdict"], self.master()))

        self.apply(self.definition("probe_interval 1s", "probe_failure move"))
        self.eventually(lambda: self.master() not in (None, master), "the group moves", 180)
        self.eventually(lambda: "cannot use" not in self.problems(), "the new master can be used")
        self.eventually(lambda: master not in self.proven(), "the old one has lost its proof")

    def test_observer_with_its_own_fault_moves_nothing(self) -> None:
        master = self.begin_with(self.definition("probe_interval 1s", "probe_failure move"))
        observer = self.site.others(master)[0].name
        self.await_probes(master)
        self.block(observer, "output")
        self.eventually(lambda: "cannot use the master" in self.problems(), "the observer says so")
        with self.assertRaises(demo.Failure):
            demo.await_that(lambda: self.master() != master, 25, "the group moves", 1)

        for machine in self.site.others(observer):
            machine.kill()
        self.eventually(
            lambda: "cannot use the master" not in self.problems(), "no move is advised without a leader", 30
        )

    def test_drill_takes_the_group_back_from_a_master_behind_a_firewall(self) -> None:
        master = self.begin_with(self.definition("probe_timeout 2s"))
        standby = self.site.others(master)[0].name
        self.block(standby, "input")
        done = self.site["a"].run("koi", "drill", "--yes", "--reason", "the audit", seconds=600)
        print(done.stdout, self.site["a"].koi("status").stdout)
        self.assertEqual(1, done.returncode, done.stdout)
        self.assertIn(f"has failed: the probe after the failover failed on {standby}", done.stdout)
        self.assertEqual(("DEGRADED", master), (self.view()["verdict"], self.master()))
        self.assertIn("`probe_timeout`", self.site["a"].koi("status").stdout)
        self.assertIn("reason: the audit", self.site["a"].koi("drill", "report").stdout)
        self.doCleanups()
        done = self.site["a"].run("koi", "drill", "--yes", seconds=600)
        print(done.stdout)
        self.assertEqual((0, master), (done.returncode, self.settle()), done.stdout)


class CrashTest(WebCase):
    def test_each_masters_daemon_crashes_and_its_supervisor_starts_it(self) -> None:
        self.site.environment["KOI_SUPERVISED"] = "1"
        master = self.begin_with(self.definition())
        crashed = []

        def supervise() -> None:
            for machine in self.site.machines.values():
                if machine.ended():
                    crashed.append(machine.name)
                    machine.start()

        self.begin_drill("--fault", "daemon")
        drill = self.await_end(each_turn=supervise)
        self.assertEqual(("passed", master), (drill["outcome"], self.master()), drill)
        self.assertEqual((master, 2), (crashed[0], len(crashed)))
        self.assertEqual(["daemon", "daemon", "move"], [each["fault"] for each in drill["results"]])


@unittest.skipUnless(os.access(AGENT, os.X_OK), "fence_dummy is missing: install fence-agents")
class FenceTest(WebCase):
    @classmethod
    def build(cls) -> None:
        cls.site.environment["KOI_SUPERVISED"] = "1"
        super().build()

    def fence(self, action: str) -> str:
        nodes = "".join(
            f'  node {name} {{ status_file "{self.site.folder}/power-{name}" }}\n' for name in "abc"
        )
        defaults = f"defaults {{\n    agent fence_dummy\n    action {action}\n  }}"
        return f"group default {{ class fence }}\nfence {{\n  timeout 20s\n  {defaults}\n{nodes}}}\n"

    def test_fence_needs_a_device_that_switches_the_machine_on_again(self) -> None:
        powers = {name: self.site.folder / f"power-{name}" for name in self.names}
        for power in powers.values():
            power.write_text("on")
        master = self.begin_with(self.definition() + self.fence("off"))
        refused = self.site["a"].koi("drill", "--yes", "--fault", "fence")
        self.assertIn("a person would have to switch", refused.stdout)
        self.assertIn("use --fault fence", self.site["a"].koi("drill", "--yes", "--fault", "silence").stdout)

        self.apply(self.definition() + self.fence("reboot"), "--yes")
        before = powers[master].stat().st_mtime_ns
        self.begin_drill("--fault", "fence", "--node", self.site.others(master)[0].name)
        drill = self.await_end()
        self.assertEqual(("passed", master), (drill["outcome"], self.master()), drill)
        self.assertGreater(powers[master].stat().st_mtime_ns, before)
