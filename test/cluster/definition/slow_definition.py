"""Roll-outs of the cluster definition, judged by what the services' scripts write."""

import json
import os
import re
import signal
import subprocess

from definition_case import DefinitionCase, witness

from harness.machines import now
from harness.scripts_log import epochs_that_do_not_grow, overlaps

CONF = "services/01-witness/service.conf"

APP = """\
service app {
  priority 50
  script start { text "#!/bin/sh\\n[ $MODE != bad ] && touch /run/koi/app\\n" }
  script stop { text "#!/bin/sh\\nrm -f /run/koi/app\\n" }
  script status { text "#!/bin/sh\\n[ -e /run/koi/app ] || exit 91\\n" }
  script reload { text "#!/bin/sh\\necho reloaded >>/run/koi/app\\n" }
  environment { MODE VALUE }
}
"""


def version(number):
    return witness(f"environment {{ VERSION v{number} }}")


class RolloutTest(DefinitionCase):
    def tearDown(self):
        for machine in self.site.machines.values():
            machine.order("start", None)
        super().tearDown()

    def judge(self):
        """A service that is restarted in place is promoted again within the same grant."""
        lines = self.site.log.lines()
        self.assertEqual([], overlaps(lines), "two masters by the scripts' log")
        pairs = epochs_that_do_not_grow(lines)
        self.assertEqual([], [(a, b) for a, b in pairs if (a.node, a.epoch) != (b.node, b.epoch)])

    def slow_starts(self):
        for machine in self.site.machines.values():
            machine.order("start", "takes 2")

    def assert_rolled(self, since, old):
        """Each standby was restarted in turn, then the master moved, and then it was restarted."""
        new = self.settle()
        actions = self.actions(since)
        first, second = actions[0].split()[0], actions[2].split()[0]
        self.assertEqual({first, second, old}, set(self.names))
        standbys = [f"{first} stop", f"{first} start", f"{second} stop", f"{second} start"]
        self.assertEqual(
            [*standbys, f"{old} demote", f"{new} promote", f"{old} stop", f"{old} start"], actions
        )

    def test_standbys_come_first_and_the_master_moves_once_as_the_preview_says(self):
        old = self.begin_with(version(1))
        since, revision = now(), self.history()["revision"]
        preview = self.apply(version(2), "--dry-run")
        self.assertEqual((True, "planned"), (preview["changed"], preview["state"]))
        self.assertEqual(["-", "+"], [line.split()[0] for line in preview["difference"] if "VERSION" in line])
        self.assertEqual(([], revision), (self.actions(since), self.history()["revision"]))
        done = self.apply(version(2))
        self.assertEqual((True, preview["revision"]), (done["changed"], done["revision"]))
        self.assert_rolled(since, old)
        self.assertEqual(
            [(step["node"], step["action"]) for step in preview["steps"]],
            [(step["node"], step["action"]) for step in done["steps"]],
        )
        self.assert_everywhere(CONF, "v2")

    def test_repeated_change_and_export_change_nothing(self):
        self.begin_with(version(1))
        since = now()
        self.assertFalse(self.apply(version(1))["changed"])
        self.assertFalse(self.apply(self.obeyed(self.site["b"], "export"))["changed"])
        self.assertFalse(
            self.change("service", "set", "witness", "environment.VERSION=v1", "--cluster")["changed"]
        )
        absent = self.change("service", "remove", "absent", "--cluster")
        self.assertFalse(absent["changed"])
        self.assertIn("has no service absent", absent["warnings"][0])
        self.assertEqual([], self.actions(since))

    def test_first_failure_restores_the_former_revision(self):
        master = self.begin_with(version(1) + APP.replace("VALUE", "good"))
        since = now()
        done = self.change("service", "set", "app", "environment.MODE=bad", "--cluster", code=1)
        self.assertEqual("taken-back", done["state"])
        self.assertEqual(master, self.settle())
        self.assertEqual([], self.actions(since, "promote", "demote"))
        self.assert_everywhere("services/50-app/service.conf", "good")
        self.assertEqual("taken-back", self.history()["history"][0]["state"])
        self.assertIn("was taken back", self.obeyed(self.site["a"], "config", "history"))

    def test_rollback_restores_the_previous_revision_as_a_new_one(self):
        self.begin_with(version(1))
        second = self.apply(version(2))["revision"]
        self.assertEqual(second + 1, self.change("config", "rollback", "--reason", "too slow")["revision"])
        self.assert_everywhere(CONF, "v1")
        self.assertEqual("too slow", self.history()["history"][0]["reason"])
        self.assertIn("no revision 999", self.change("config", "rollback", "999", code=1)["message"])

    def test_second_change_is_refused_and_rollback_stops_the_first(self):
        master = self.begin_with(version(1))
        self.slow_starts()
        since = now()
        self.obeyed(self.site["a"], "apply", self.file(version(2)), "--no-wait", "--settle", "5m")
        self.eventually(lambda: self.actions(since, "start"), "a standby is changed")
        self.assertIn("is under way", self.apply(version(3), code=1)["message"])

        def advice():
            problems = (self.site["a"].status() or {}).get("problems", [])
            return {each["next"].split(";")[0] for each in problems if each["code"] == "SERVICE_DIFFERS"}

        self.eventually(lambda: advice() == {"wait for the change that is under way"}, "it advises waiting")
        self.assertEqual("taken-back", self.change("config", "rollback")["state"])
        self.assertEqual(master, self.settle())
        self.assert_everywhere(CONF, "v1")

    def test_ctrl_c_names_cancel_which_stops_only_what_runs(self):
        self.begin_with(version(1))
        machine, since = self.site["a"], now()
        waiting = self.in_background(machine, "apply", self.file(version(2)), "--settle", "5m")
        self.eventually(lambda: self.actions(since, "start"), "a standby is changed")
        waiting.send_signal(signal.SIGTERM)  # a background job ignores SIGINT; koi treats both alike
        self.assertIn("`koi cancel` stops it", waiting.communicate(timeout=60)[0])
        self.assertIn("was taken back", self.obeyed(machine, "cancel"))
        self.assert_everywhere(CONF, "v1")
        before = self.history()["history"]
        self.assertIn("Nothing to cancel", self.obeyed(machine, "cancel"))
        self.assertEqual(before, self.history()["history"])

    def answer(self, reply, command):
        """What the command asks on a terminal."""
        machine = self.site["a"]
        keyboard, terminal = os.openpty()
        self.addCleanup(os.close, keyboard)
        self.addCleanup(os.close, terminal)
        os.write(keyboard, f"{reply}\n".encode())
        done = subprocess.run(
            machine.command(*command.split()),
            stdin=terminal,
            stdout=terminal,
            stderr=subprocess.PIPE,
            text=True,
            env=machine.environment(),
            timeout=300,
            check=False,
        )
        return done.stderr

    def test_rollback_and_a_weaker_class_ask_on_a_terminal_and_warn_elsewhere(self):
        self.begin_with(version(1))
        revision = self.apply(version(2))["revision"]
        self.assertIn(f"undo revision {revision}", self.answer("n", "koi config rollback"))
        weaker = version(2) + "group default { class crash-only }\n"
        self.assertRegex(self.answer("n", f"koi apply {self.file(weaker)}"), r"although .*weaker class")
        self.assertIn("weaker class", "".join(self.apply(weaker, "--dry-run")["warnings"]))
        self.assertEqual(revision, self.history()["revision"])
        self.assertIn("[y/N]", self.answer("y", "koi config rollback --settle 0"))
        self.assert_everywhere(CONF, "v1")

    def test_node_with_an_edited_file_is_degraded_and_chosen_last(self):
        text = witness("file rules { text strict }")
        master = self.begin_with(text)
        edited, other = (self.site[name] for name in self.names if name != master)
        (edited.folder / "etc/services/01-witness/rules").write_text("open")
        self.eventually(lambda: other.status()["verdict"] == "DEGRADED", "the edit is noticed")
        self.assertIn("edit of rules", self.change("restart", "witness", code=1)["message"])
        self.assertIn("witness differs", self.obeyed(other, "group", "show", "default", "-o", "json"))
        self.apply(self.obeyed(other, "export"))
        self.settle()
        self.assert_everywhere("services/01-witness/rules", "strict")

    def test_export_of_an_older_revision_does_not_overwrite_a_change(self):
        self.begin_with(version(1))
        mine = self.obeyed(self.site["a"], "export").replace("v1", "v3")
        self.change("service", "set", "witness", "stop_timeout=7s", "--cluster")
        self.assertIn("the file was made from revision", self.apply(mine, code=1)["message"])
        self.assert_everywhere(CONF, "7s")

    def test_it_goes_on_without_the_command_and_with_another_leader(self):
        self.begin_with(version(1))
        master, leader = self.settle_with(master_leads=False)
        self.slow_starts()
        since = now()
        command = self.in_background(self.site[master], "apply", self.file(version(2)))
        self.eventually(lambda: self.actions(since, "start"), "a standby is changed")
        command.kill()
        self.site[leader].kill()
        self.eventually(lambda: self.rollout().get("state") == "done", "the roll-out is done", 120)
        self.assert_everywhere(CONF, "v2")
        self.assertEqual(1, len(self.actions(since, "promote")))
        self.site[leader].start()
        self.eventually(lambda: "v2" in self.installed(leader, CONF), "the former leader has caught up")
        self.settle()

    def test_node_starts_from_its_copy_and_catches_up(self):
        master = self.begin_with(version(1))
        absent = self.site.others(master)[0]
        absent.kill()
        self.eventually(lambda: self.site.settled_but(absent.name), "the others are alone")
        self.eventually(
            lambda: any("not heard" in w for w in self.apply(version(2), "--dry-run")["warnings"]),
            "the preview names the absent node",
        )
        self.apply(version(2))
        self.assertIn("v1", self.installed(absent.name, CONF))
        master = self.master()
        absent.start()
        self.eventually(lambda: "v2" in self.installed(absent.name, CONF), "it has caught up")
        self.assertEqual(master, self.settle())

    def test_removing_what_runs_needs_consent(self):
        self.begin_with(version(1) + APP.replace("VALUE", "good"))
        refused = self.change("service", "remove", "app", "--cluster", code=2)
        self.assertIn("needs --yes", refused["message"])
        self.assertTrue(all((m.folder / "run/app").exists() for m in self.site.running()))
        self.change("service", "remove", "app", "--cluster", "--yes")
        self.assertFalse(any((m.folder / "run/app").exists() for m in self.site.running()))
        self.assertIsNone(self.installed("a", "services/50-app/start"))
        self.settle()

    def test_restart_and_reload(self):
        old = self.begin_with(version(1) + APP.replace("VALUE", "good"))
        since, mark = now(), len(self.site["a"].said())
        self.change("restart", "witness")
        self.assert_rolled(since, old)
        self.assertNotIn("folder", self.site["a"].said(mark))
        master, since = self.settle(), now()
        self.change("restart", "witness", "--node", master, "--in-place", "--yes")
        self.assertEqual(master, self.settle())
        self.assertEqual(
            [f"{master} {a}" for a in ("demote", "stop", "start", "promote")], self.actions(since)
        )
        since = now()
        self.change("reload", "app")
        self.assertEqual(
            ["reloaded\n"] * 3, [(m.folder / "run/app").read_text() for m in self.site.running()]
        )
        self.assertEqual([], self.actions(since))
        self.assertIn("reload", self.change("reload", "witness", code=1)["errors"][0])
        self.assertIn("koi tree", self.change("restart", "nothing", code=1)["errors"][0])

    def test_values_of_one_node(self):
        self.begin_with(version(1))
        self.change("service", "set", "witness", "environment.VERSION=own", "--node", "b", "--cluster")
        self.assertEqual([False, True, False], ["own" in self.installed(name, CONF) for name in self.names])
        self.settle()
        typo = self.apply(witness("node bb { environment { VERSION v1 } }"), "--dry-run")
        self.assertIn("the cluster has no node bb", "".join(typo["warnings"]))

    def test_secrets_are_shown_nowhere_and_survive_an_export(self):
        self.begin_with(version(1))
        keys = 'environment { DB_PASSWORD hunter2-a }\n  secret key.pem { text "hunter2-b" }'
        logged = {machine: len(machine.said()) for machine in self.site.running()}
        said = [json.dumps(self.apply(witness(keys)))]
        machine = self.site["a"]
        export = self.obeyed(machine, "export")
        said += [export, self.obeyed(machine, "export", "--local"), self.obeyed(machine, "events")]
        said += [self.obeyed(machine, "kv", "export", "koi"), self.obeyed(machine, "config", "history")]
        said += [one.said(since) for one, since in logged.items()]
        self.assertNotIn("hunter2", "".join(said))
        self.assertFalse(self.apply(export)["changed"])
        self.assert_everywhere("services/01-witness/key.pem", "hunter2-b")
        self.assertEqual(0, (machine.folder / "etc/services/01-witness/key.pem").stat().st_mode & 0o077)

        known = re.search(r"DB_PASSWORD \W?(secret:\w+)", export)[1]
        words = ("service", "set", "witness", "--cluster", "--dry-run")
        self.assertFalse(self.change(*words, f"environment.DB_PASSWORD={known}")["changed"])
        self.assertTrue(self.change(*words, f"environment.OTHER_PASSWORD={known}")["changed"])
        refused = self.change(*words, "environment.OTHER_PASSWORD=secret:" + "0" * 20, code=1)
        self.assertRegex(refused["errors"][0], "^OTHER_PASSWORD refers to a secret that")

    def test_secret_that_a_failing_script_prints_is_hidden(self):
        self.begin_with(version(1) + APP.replace("VALUE", "good"))
        loud = APP.replace("VALUE", "bad  DB_PASSWORD hunter2").replace(
            "[ $MODE", "echo no $DB_PASSWORD; [ $MODE"
        )
        self.assertIn("no (secret)", self.apply(version(1) + loud, code=1)["message"])
        said = [
            self.obeyed(self.site["a"], *words) for words in (["events"], ["failures"], ["config", "history"])
        ]
        self.assertNotIn("hunter2", "".join(said))

    def test_kv_cannot_write_the_definition(self):
        self.begin_with(version(1))
        for words in (("set", "koi/definition/log", "{}"), ("unset", "koi/definition/log")):
            self.assertEqual(1, self.site["a"].koi("kv", *words, "--force").returncode)
        self.assertGreater(self.history()["revision"], 0)

    def test_new_group_starts_and_is_removed_again(self):
        master = self.begin_with(version(1))
        since = now()
        self.apply(version(1) + "group web {\n" + APP.replace("VALUE", "good") + "}\n")

        def phases():
            return {group["name"]: group["phase"] for group in self.site["a"].status()["groups"]}

        self.eventually(lambda: phases() == {"default": "Promoted", "web": "Promoted"}, "both have a master")
        self.apply(version(1), "--yes")
        self.eventually(lambda: phases() == {"default": "Promoted"}, "the group is gone")
        self.assertFalse(any((m.folder / "run/app").exists() for m in self.site.running()))
        self.assertEqual((master, []), (self.settle(), self.actions(since)))

    def test_settings_reach_every_node(self):
        self.begin_with(version(1))
        since = now()
        self.apply(
            version(1) + "time { auto_recover_time 7s }\nnode b { time { auto_recover_time 8s } }\n", "--yes"
        )
        values = [
            self.obeyed(m, "config", "get", "time.auto_recover_time").strip() for m in self.site.running()
        ]
        self.assertEqual(["7s", "8s", "7s"], values)
        self.settle()
        self.assertLessEqual(len(self.actions(since, "promote")), 1)


class AdoptionTest(DefinitionCase):
    """A cluster with local folders; node c refuses scripts from the cluster at the end."""

    @classmethod
    def build(cls):
        super().build()
        for machine in cls.site.machines.values():
            machine.service("1-witness")
            cls.add(machine, "vip", "10.9.0.100/24")

    def test_local_services_become_the_definition_and_local_again_without_a_restart(self):
        master = self.settle()
        since = now()
        clash = self.apply(version(1), code=1)
        self.assertIn("it is also a local service", clash["errors"][0])
        export = self.obeyed(self.site["a"], "export", "--local")
        self.assertIn("template vip", export)
        self.assertTrue(self.apply(export)["changed"])
        self.assertFalse(self.apply(self.obeyed(self.site["b"], "export", "--local"))["changed"])
        self.change("config", "rollback")
        self.assertIsNone(self.installed("a", "services/1-witness/.cluster"))
        self.assertEqual((master, []), (self.settle(), self.actions(since)))

    def test_local_add_can_be_repeated_only_with_if_missing(self):
        words = ("service", "add", "vip", "10.9.0.100/24")
        self.assertEqual(1, self.site["a"].koi(*words).returncode)
        self.assertFalse(
            json.loads(self.obeyed(self.site["a"], *words, "--if-missing", "-o", "json"))["changed"]
        )
        other = self.site["a"].koi("service", "add", "vip", "10.9.0.101/24", "--if-missing")
        self.assertEqual(1, other.returncode, other.stdout)

    def test_node_can_refuse_scripts(self):
        self.settle()
        self.obeyed(self.site["c"], "config", "set", "node.cluster_scripts", "false")
        self.obeyed(self.site["c"], "reconfigure")
        self.settle()
        done = self.apply(APP.replace("VALUE", "good"))
        self.assertRegex(done["warnings"][0], "on c: node.cluster_scripts is false")
        has = [self.installed(name, "services/50-app/start") is not None for name in self.names]
        self.assertEqual([True, True, False], has)
        self.assertRegex(self.site["a"].koi("status").stdout, r"c: .*(it lacks|it is master without) app")
        self.change("config", "rollback", "--yes")
        self.obeyed(self.site["c"], "config", "set", "node.cluster_scripts", "true")
        self.obeyed(self.site["c"], "reconfigure")
