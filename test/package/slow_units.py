"""Type systemd and unit leftovers, as koi-guard handles them, against a real systemd."""

import os
import shlex
import shutil
import signal
import subprocess
import tempfile
import unittest
from pathlib import Path

from harness import native
from harness.container import Container, cgroup_mount
from harness.debian import eventually, minimal_root, require, run

# Only SIGKILL ends it, and systemd never sends that.
STUBBORN = "ExecStart=/bin/sh -c 'trap \"\" TERM; exec sleep 7001'\nTimeoutStopSec=infinity\n"
CUT = "KOI_CUT_MS=8000 timeout 30 ./koi-guard remove"


class UnitsTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        require("debootstrap", "unshare", "nsenter", "ip")
        if cgroup_mount() is None or native.compiler() is None:
            raise unittest.SkipTest("needs cgroup v2 and a C compiler")
        folder = Path(cls.enterClassContext(tempfile.TemporaryDirectory(prefix="koi-units-")))
        namespace = f"koi-units-{os.getpid()}"
        run("ip", "netns", "add", namespace)
        cls.addClassCleanup(run, "ip", "netns", "delete", namespace)
        cls.node = Container("a", minimal_root(), folder / "a", namespace)
        cls.addClassCleanup(cls.node.cut_power)
        shutil.copy(native.compiled(sanitized=False), cls.node.home / "koi-guard")
        cls.node.boot()

    def setUp(self):
        self.name = self.id().rpartition(".test_")[2][:60]
        self.unit = f"{self.name}.service"

    def install(self, files, start=None):
        """The unit files by their suffix, with NAME for this test's name."""
        for suffix, text in files.items():
            path = Path(f"/proc/{self.node.init}/root/etc/systemd/system/{self.name}{suffix}")
            path.write_text(text.replace("NAME", self.name))
        self.addCleanup(self.node.attempt, f"systemctl stop --no-block '{self.name}*'")
        self.addCleanup(self.kill_sleepers)
        self.node.run(f"systemctl daemon-reload; systemctl start {start or self.unit}")

    def sleepers(self):
        """The processes `sleep 7001`, seen from outside."""
        found = []
        # systemd removes a unit's cgroup at each restart. os.walk skips it then; Path.glob raises.
        for folder, _, _ in os.walk(self.node.cgroup / "system.slice"):
            try:
                pids = Path(folder, "cgroup.procs").read_text().split()
                found += [int(p) for p in pids if Path(f"/proc/{p}/cmdline").read_bytes().endswith(b"7001\0")]
            except OSError:  # it has just ended
                continue
        return found

    def kill_sleepers(self):
        for pid in self.sleepers():
            os.kill(pid, signal.SIGKILL)

    def service(self, verb, unit=None):
        return self.node.attempt(f"./koi-guard service {verb} 60000 - - systemd {unit or self.unit}")

    def state(self, unit=None):
        return self.node.attempt(f"systemctl is-active {unit or self.unit}").stdout.strip()

    def assert_cut(self, unit=None):
        eventually(self.sleepers, "it runs")
        self.node.run(f"{CUT} {unit or self.unit}")
        self.assertEqual([], self.sleepers())
        self.assertIn(self.state(), ("inactive", "failed"))

    def test_a_cut_kills_a_unit_that_does_not_end_and_it_is_not_restarted(self):
        self.install({".service": f"[Service]\n{STUBBORN}Restart=always\nRestartSec=0\n"})
        self.assert_cut()
        self.assertEqual("0\n", self.node.run(f"systemctl show --value -p NRestarts {self.unit}"))

    def test_a_cut_runs_exec_stop_and_kills_it_when_it_hangs(self):
        stop = "ExecStop=/bin/sh -c 'touch /run/NAME; exec sleep 7001'\nExecStopPost=/bin/sleep 7001\n"
        self.install({".service": f"[Service]\n{STUBBORN}{stop}"})
        self.assert_cut()
        self.node.run(f"test -e /run/{self.name}")

    def test_a_cut_lets_a_oneshot_unit_undo_its_work(self):
        text = "Type=oneshot\nRemainAfterExit=yes\nExecStart=/bin/touch /run/NAME\n"
        self.install({".service": f"[Service]\n{text}ExecStop=/bin/sh -c 'sleep 1; rm /run/NAME'\n"})
        self.node.run(f"KOI_CUT_MS=400 ./koi-guard remove {self.unit} && test ! -e /run/{self.name}")

    def test_a_cut_does_not_kill_the_client_of_a_container(self):
        self.node.run("cp /bin/sh /run/docker")
        relay = 'trap "sleep 1; touch /run/NAME; exit" TERM; touch /run/NAME.up; while :; do sleep 0.1; done'
        self.install({".service": f"[Service]\nExecStart=/run/docker -c '{relay}'\nKillMode=mixed\n"})
        self.node.run(f"until test -e /run/{self.name}.up; do sleep 0.1; done")
        self.node.run(f"KOI_CUT_MS=400 ./koi-guard remove {self.unit} && test -e /run/{self.name}")

    def test_a_cut_kills_a_unit_that_only_calls_a_container_client(self):
        self.node.run("cp /bin/sh /run/podman")
        # The client ends only after the main process.
        relay = 'trap "" TERM; touch /run/$1.up; while kill -0 $PPID; do sleep 0.1; done; : >/run/$1'
        Path(f"/proc/{self.node.init}/root/run/relay").write_text(relay)
        start = "ExecStart=/bin/sh -c '/run/podman /run/relay NAME & trap \"\" TERM; exec sleep 7001'\n"
        self.install({".service": f"[Service]\n{start}TimeoutStopSec=infinity\n"})
        self.node.run(f"until test -e /run/{self.name}.up; do sleep 0.1; done")
        self.assert_cut()
        self.node.run(f"test -e /run/{self.name}")

    def test_a_cut_kills_the_parts_of_a_unit(self):
        whole = (
            "[Unit]\nWants=NAME.service\n[Service]\nType=oneshot\nRemainAfterExit=yes\nExecStart=/bin/true\n"
        )
        part = f"[Unit]\nPartOf=NAME-all.service\n[Service]\n{STUBBORN}"
        self.install({"-all.service": whole, ".service": part}, start=f"{self.name}-all {self.unit}")
        self.assert_cut(f"{self.name}-all.service")

    def test_a_cut_kills_while_systemd_does_not_answer_and_confirms_only_later(self):
        self.install({".service": f"[Service]\n{STUBBORN}Restart=always\n"})
        eventually(self.sleepers, "it runs")
        os.kill(self.node.init, signal.SIGSTOP)
        line = f"KOI_CUT_MS=400 timeout 60 ./koi-guard remove {self.unit}"
        with subprocess.Popen(self.node.command(line)) as removal:
            try:
                eventually(lambda: not self.sleepers(), "it is killed", 20)
                self.assertIsNone(removal.poll())
            finally:
                os.kill(self.node.init, signal.SIGCONT)
        self.assertEqual((0, []), (removal.returncode, self.sleepers()))
        self.assertIn(self.state(), ("inactive", "failed"))

    def test_a_move_ends_what_kill_mode_leaves(self):
        start = "ExecStart=/bin/sh -c 'sleep 7001 & exec sleep 7002'\nKillMode=process\n"
        self.install({".service": f"[Service]\n{start}"})
        eventually(self.sleepers, "it runs")
        self.assertEqual(0, self.service("stop").returncode)
        self.node.run(f"./koi-guard remove {self.unit}")
        self.assertEqual([], self.sleepers())

    def test_a_move_does_not_hurry_a_unit(self):
        stop = "ExecStop=/bin/sh -c 'sleep 1; kill -0 $MAINPID && touch /run/NAME'\n"
        self.install({".service": f"[Service]\nExecStart=/bin/sleep 7001\n{stop}"})
        self.node.run(f"./koi-guard remove {self.unit} && test -e /run/{self.name}")

    def test_triggers_stop_and_start_with_the_unit(self):
        install = "[Install]\nWantedBy=multi-user.target\n"
        files = {
            ".service": "[Service]\nExecStart=/bin/sleep 7001\n",
            ".socket": f"[Socket]\nListenStream=/run/NAME.socket\n{install}",
            ".timer": f"[Timer]\nOnActiveSec=1h\n{install}",
            ".path": f"[Path]\nPathExists=/run/NAME.absent\n{install}",
        }
        triggers = " ".join(self.name + suffix for suffix in files if suffix != ".service")
        self.install(files, start=triggers)
        self.node.run(f"systemctl enable {triggers}")
        self.assertEqual(91, self.service("probe").returncode)
        self.assertEqual(0, self.service("stop").returncode)
        self.assertEqual(
            (["inactive"] * 3, 92), (self.state(triggers).split(), self.service("probe").returncode)
        )
        self.assertEqual(0, self.service("start").returncode)
        self.assertEqual(["active"] * 4, self.state(f"{triggers} {self.unit}").split())
        self.assert_cut(f"{self.name}.timer")
        self.assertEqual(["inactive"] * 3, self.state(triggers).split())

    def test_a_unit_that_awaits_its_restart_fails_the_check(self):
        self.install({".service": "[Service]\nExecStart=/bin/false\nRestart=on-failure\nRestartSec=1h\n"})
        eventually(lambda: "auto-restart" in self.node.run(f"systemctl show {self.unit}"), "it has ended")
        checked = self.service("monitor")
        self.assertEqual(1, checked.returncode)
        self.assertIn("about to restart it", checked.stdout)
        self.assertEqual(91, self.service("probe").returncode)

    def test_a_unit_that_is_restarted_at_once_fails_the_check_the_third_time(self):
        self.install({".service": "[Service]\nExecStart=/bin/sleep 7001\nRestart=always\nRestartSec=0\n"})
        self.assertNotIn("SYSTEMD_UNIT_RESTARTED", self.service("monitor").stdout)
        checks = []
        for _ in range(3):
            before = eventually(self.sleepers, "it runs")
            self.kill_sleepers()
            eventually(lambda before=before: self.sleepers() not in ([], before), "it runs again")
            checks.append(self.service("monitor"))
        self.assertEqual([91, 91, 1], [each.returncode for each in checks])
        self.assertRegex(checks[1].stdout, r"KOI_NOTICE \[SYSTEMD_UNIT_RESTARTED\] .* 2 times")

    def test_restarts_before_a_stop_do_not_count_after_the_next_start(self):
        text = "[Service]\nExecStart=/bin/sleep 7001\nRestart=always\nRestartSec=0\n"
        # The target keeps the unit loaded.
        self.install({".service": text, ".target": "[Unit]\nWants=NAME.service\n"}, f"{self.name}.target")
        eventually(self.sleepers, "it runs")
        self.kill_sleepers()
        eventually(lambda: "NRestarts=1" in self.node.run(f"systemctl show {self.unit}"), "it has restarted")
        eventually(self.sleepers, "it runs again")
        # The stop must find it waiting for the next restart.
        self.install({".service": text.replace("RestartSec=0", "RestartSec=1h")})
        self.kill_sleepers()
        eventually(lambda: "auto-restart" in self.node.run(f"systemctl show {self.unit}"), "it has ended")
        self.assertEqual(0, self.service("stop").returncode)
        self.assertEqual(0, self.service("start").returncode)
        checked = self.service("monitor")
        self.assertEqual((91, False), (checked.returncode, "RESTARTED" in checked.stdout))

    def test_a_unit_that_hangs_on_its_way_up_or_down_is_a_problem(self):
        text = f"[Service]\nType=notify\nTimeoutStartSec=infinity\n{STUBBORN}"
        self.install({".service": text}, start=f"--no-block {self.unit}")
        eventually(self.sleepers, "it runs")
        self.assertIn(
            f"KOI_PROBLEM [SYSTEMD_UNIT_CHANGING] The unit {self.unit} is starting",
            self.service("monitor").stdout,
        )
        self.node.run(f"systemctl stop --no-block {self.unit}")
        eventually(lambda: self.state() == "deactivating", "it stops")
        checked = self.service("monitor")
        self.assertEqual(91, checked.returncode)
        self.assertIn(f"KOI_PROBLEM [SYSTEMD_UNIT_CHANGING] The unit {self.unit} is stopping", checked.stdout)

    def test_a_login_reaches_the_unit_as_text_and_is_no_property(self):
        url = "postgresql://u:p w\"'`$HOME\\%i#;@db/shop?a=b&c=d"
        self.install(
            {
                ".service": "[Service]\nExecStart=/bin/sleep 7001\n"
                f"EnvironmentFile=-/run/koi-logins/{self.plain_name()}\n",
                "-bare.service": "[Service]\nExecStart=/bin/sleep 7001\n",
            }
        )
        self.service("stop")
        start = f"KOI_LOGIN=1 DATABASE_URL={shlex.quote(url)} ./koi-guard service start 2000 - - systemd"
        self.node.run(f"{start} {self.unit}")
        (pid,) = eventually(self.sleepers, "it runs")
        self.assertIn(f"DATABASE_URL={url}", Path(f"/proc/{pid}/environ").read_text().split("\0"))
        self.assertNotIn("p w", self.node.run(f"systemctl show {self.unit}"))
        self.assertEqual("600\n", self.node.run(f"stat -c %a /run/koi-logins/{self.plain_name()}"))
        self.assertIn(
            "drop-in is not in force", self.node.attempt(f"{start} {self.name}-bare.service").stdout
        )

    def plain_name(self):
        return self.unit.replace("_", "_5f")

    def test_what_a_slice_cannot_freeze_is_refused_with_its_cause(self):
        self.node.run("cp /bin/true /run/podman")
        sleep = "ExecStart=/bin/sleep 7001"
        for number, (keys, cause) in enumerate(
            (
                (sleep, ""),
                ("ExecStart=/run/podman run --cgroups=split shop", ""),
                ("ExecStart=/run/podman run shop", "container that can run outside"),
                (f"{sleep}\nPAMName=login", "PAMName="),
                (f"{sleep}\nSlice=shop.slice", "Slice= of its own"),
                ("Type=oneshot\nRemainAfterExit=yes\nExecStart=/bin/true", "RemainAfterExit="),
            )
        ):
            for suffix, instance in (
                (f"-{number}.service",) * 2,
                (f"-{number}@.service", f"-{number}@a.service"),
            ):
                self.install({suffix: f"[Service]\n{keys}\n"}, start="system.slice")
                answer = self.node.attempt(f"./koi-guard service suspendable {self.name}{instance}")
                self.assertEqual(int(bool(cause)), answer.returncode, answer.stdout)
                self.assertIn(cause, answer.stdout)
        self.install({".socket": "[Socket]\nListenStream=/run/NAME\nAccept=yes\n"}, start="system.slice")
        self.assertIn(
            "Accept=yes", self.node.attempt(f"./koi-guard service suspendable {self.name}.socket").stdout
        )

    def test_a_frozen_unit_ends_unrun(self):
        name = f"system-koi_{self.plain_name()}.slice"
        text = (
            f"[Unit]\nWants={name}\n[Service]\n{STUBBORN}Restart=always\nExecStopPost=/bin/touch /run/NAME\n"
        )
        check = f"KOI_SUSPEND=1 ./koi-guard service monitor 9000 - - systemd {self.unit}"
        self.install({".service": text})
        self.assertIn("[UNIT_NOT_SUSPENDED]", self.node.attempt(check).stdout)
        self.install({".service": f"{text}Slice={name}\n"})
        self.assertIn("needs a restart", self.node.attempt(check).stdout)
        self.assert_cut()
        self.service("start")
        self.assertIn("KOI_FREEZABLE", self.node.attempt(check).stdout)

        freeze = f"/sys/fs/cgroup/system.slice/{name}/cgroup.freeze"
        for command in (
            f"remove {self.unit}",
            *(f"service {verb} 9000 - - systemd {self.unit}" for verb in ("stop", "start")),
        ):
            self.service("start")
            (pid,) = eventually(self.sleepers, "it runs")
            self.node.run(f"rm -f /run/{self.name}; echo 1 >{freeze}; timeout 30 ./koi-guard {command}")
            self.assertNotIn(pid, self.sleepers())
            self.assertEqual("0\n", self.node.run(f"test ! -e /run/{self.name} && cat {freeze}"))
        self.assertEqual("active", self.state())

    def test_a_dependent_outside_the_slice_is_refused(self):
        sleep = "[Service]\nExecStart=/bin/sleep 7001\n"
        worker = f"{self.name}-worker.service"
        for keys, refused in (
            ("BindsTo=NAME.service", True),
            ("Requires=NAME.service", True),
            ("Requisite=NAME.service", True),
            ("StopPropagatedFrom=NAME.service", True),
            ("Requires=NAME.service\nPartOf=NAME.service", False),
        ):
            files = {".service": sleep, "-worker.service": f"[Unit]\n{keys}\n{sleep}"}
            files[".target"] = "[Unit]\nRequires=NAME.service\n"
            self.install(files, start=f"{self.name}.target {self.unit} {worker}")
            answer = self.node.attempt(f"./koi-guard service suspendable {self.unit}")
            self.assertEqual((refused, refused), (answer.returncode, worker in answer.stdout), keys)

    def test_an_escape_from_a_subgroup_is_found(self):
        name = f"system-koi_{self.plain_name()}.slice"
        self.install(
            {
                ".service": f"[Unit]\nWants={name}\n[Service]\nSlice={name}\nDelegate=yes\n"
                "ExecStart=/bin/sh -c 'sleep 7001; true'\n"
            }
        )
        check = f"KOI_SUSPEND=1 ./koi-guard service monitor 9000 - - systemd {self.unit}"
        eventually(self.sleepers, "it runs")
        self.assertIn("KOI_FREEZABLE", self.node.attempt(check).stdout)
        self.node.run(
            f"main=$(systemctl show --value -p MainPID {self.unit}); cd /sys/fs/cgroup/system.slice;"
            f" mkdir away {name}/{self.unit}/below; echo $main >{name}/{self.unit}/below/cgroup.procs;"
            " cat /proc/$main/task/$main/children >away/cgroup.procs"
        )
        self.assertIn("has a process outside its cgroup", self.node.attempt(check).stdout)

    def test_a_unit_at_its_start_limit_is_started(self):
        self.install(
            {
                ".service": "[Unit]\nStartLimitIntervalSec=1h\n[Service]\nRestart=always\nRestartSec=0\n"
                "ExecStart=/bin/sh -c 'test -e /run/NAME && exec sleep 7001'\n"
            }
        )
        eventually(lambda: self.state() == "failed", "systemd has given up")
        self.node.run(f"touch /run/{self.name}")
        self.assertEqual(0, self.service("start").returncode)
        eventually(self.sleepers, "it runs")

    def test_the_death_of_koinode_revokes_the_permits_while_a_slice_is_frozen(self):
        lines = (
            (native.ROOT / "packaging/systemd/koinode.service").read_text().replace("\\\n", "").splitlines()
        )
        commands = "\n".join(line for line in lines if line.startswith("ExecStopPost="))
        frozen = f"/sys/fs/cgroup/system.slice/system-koi_{self.plain_name()}.slice"
        self.node.run(f"mkdir -p {frozen} /run/koi-units/master-of-web")
        self.addCleanup(self.node.run, f"rmdir {frozen}")
        for freeze, left in ((0, True), (1, False)):
            self.install({".service": f"[Service]\nExecStart=/bin/sleep 7001\n{commands}\n"})
            self.node.run(f"echo {freeze} >{frozen}/cgroup.freeze")
            eventually(self.sleepers, "it runs")
            self.kill_sleepers()
            eventually(lambda: self.state() == "failed", "its commands have ended")
            self.assertEqual(left, "master-of-web" in self.node.run("ls /run/koi-units"))
