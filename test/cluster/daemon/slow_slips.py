"""A slip in koi.conf or service.conf takes no service down: real daemons on loopback."""

import os
import signal
import subprocess

from cluster.upgrade import slow_handover
from harness.machines import demo

TIMES = "profile relaxed\nheartbeat_interval 500ms\nelection_timeout 4s"


class SlipTest(slow_handover.HandoverCase):
    def test_a_slip_on_one_node_stops_nothing(self):
        for node in self.cluster.nodes.values():
            node.conf.write_text(node.conf.read_text().replace("profile normal", TIMES))
        self.master = self.start()
        self.standby = self.cluster.nodes["c"]
        self.good = self.standby.conf.read_text()
        self.before = self.masters(self.master), self.pid(self.master, "program")

        self.a_reload_refuses_it()
        self.a_restart_only_warns()
        self.a_running_service_keeps_its_settings()
        self.comments_and_warnings()

        self.standby.conf.write_text(self.good.replace("group other", "# group other"))
        self.assertIn("group other: removed", self.koi("reconfigure"))
        self.eventually(lambda: demo.is_dead(self.before[1]), "a removal stops the program")

    def koi(self, *words, code=0):
        done = self.cluster.koi(self.standby, *words)
        self.assertEqual(code, done.returncode, done.stdout)
        return done.stdout

    def assert_undisturbed(self):
        self.assertEqual(self.before, (self.masters(self.master), self.pid(self.master, "program")))
        self.assertFalse(demo.is_dead(self.before[1]))

    def await_problem(self, text):
        self.eventually(lambda: text in str((self.master.status() or {}).get("problems")), text)

    def await_no_problem(self):
        def well():
            status = self.master.status() or {}
            return status.get("problems") == [] and self.master.ask("status")["code"] == 0

        self.eventually(well, "there is no problem")

    def restart(self, text):
        node = self.standby
        old = self.pid(node, "state/lock")
        os.kill(old, signal.SIGTERM)
        self.eventually(lambda: demo.is_dead(old), "the standby has stopped")
        node.process.wait()
        node.conf.write_text(text)
        with node.log.open("ab") as log:
            node.process = subprocess.Popen(
                [self.installed, "-f", node.conf, "--log", "console"],
                stdin=subprocess.DEVNULL,
                stdout=log,
                stderr=log,
                env=dict(os.environ, **self.cluster.environment, KOI_DEMO_NODE=node.name),
                start_new_session=True,
            )
        self.eventually(lambda: (node.status() or {}).get("leader"), "the standby is back")

    def a_reload_refuses_it(self):
        self.standby.conf.write_text(self.good.replace("group other", "grup other"))
        self.assertIn("did you mean group?", self.koi("reconfigure", code=1))
        self.assertIn("did you mean group?", self.koi("config", "check", code=1))
        self.standby.conf.write_text(self.good.replace("group other", "group othr"))
        self.assertIn("did you mean other?", self.koi("reconfigure", code=1))
        self.standby.process.send_signal(signal.SIGUSR1)
        self.eventually(
            lambda: self.standby.log.read_text().count("did you mean other?") == 2, "it is refused again"
        )
        self.assert_undisturbed()

    def a_restart_only_warns(self):
        self.restart(self.good.replace("group other", "group othr"))
        self.await_problem("did you mean other?")
        self.assert_undisturbed()

        self.restart(self.good.replace("group other", "grup other"))
        self.await_problem("did you mean group?")
        self.koi("reconfigure", code=1)
        self.assert_undisturbed()

        self.restart(self.good[: self.good.index("group other")])
        self.koi("reconfigure")
        self.assert_undisturbed()

        self.restart(self.good + "service { failed_timeout 600 }\ngroup other { prefer nowhere }\n")
        self.await_problem("did you mean 600s?")
        self.eventually(lambda: self.master.ask("status")["code"] == 0, "an upgrade could go on")
        self.eventually(lambda: self.cluster.koi(self.standby, "handover").returncode == 0, "handed over")
        self.standby.conf.write_text(self.good)
        self.koi("reconfigure")
        self.await_no_problem()

    def a_running_service_keeps_its_settings(self):
        conf = self.folder / "other/program/service.conf"
        good = conf.read_text()
        for text, problem in (("", "no setting of koi's"), ("type=run\n", "write 'type VALUE'")):
            conf.write_text(text)
            self.await_problem(problem)
            self.assertEqual(4, self.master.ask("status")["code"])
            self.koi("config", "check", code=1)
            self.assert_undisturbed()
        conf.write_text("# restored\n" + good)
        self.await_no_problem()
        self.assert_undisturbed()

    def comments_and_warnings(self):
        self.standby.conf.write_text("# BEGIN\n" + self.good + "time { master_dead_time 5s }\n# END")
        self.koi("config", "set", "notify.timeout", "5s")
        self.assertRegex(self.standby.conf.read_text(), r"(?s)^# BEGIN\n.*\n# END\n")
        self.assertIn("warning: time.master_dead_time", self.koi("reconfigure"))
        self.good = self.standby.conf.read_text()
