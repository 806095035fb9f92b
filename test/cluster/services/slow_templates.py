"""The templates vip, nginx, haproxy, filesystem and cron, with the real programs."""

import os
import signal
import subprocess
import sys
import unittest
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from chaos import cgroups
from harness.case import LONG_LEASE, PATIENCE
from harness.machines import demo
from harness.network import run
from template_case import ADDRESSES, VIP, TemplateCase

# A file name that would create the file "injected" if a shell ever read it as code.
HOSTILE = 'it\'s "$(touch injected)" `touch injected`; touch injected #{x} %s \\ *'


class FailoverCase(TemplateCase):
    """A failed node waits for `settle`: on a slow machine it would recover before its group moves."""

    rest = LONG_LEASE + "time {\n  auto_recover_time 1h\n  failure_promotion_timeout 3s\n}\n"

    def settle(self):
        self.site.start()

        def recovered():
            machine = self.site.running()[0]
            for node in (machine.status() or {}).get("nodes", []):
                if node["state"] == "Failed":
                    machine.koi("recover", node["name"])
            return self.site.settled()

        return self.eventually(recovered, "all machines are well", PATIENCE + demo.LATENESS_IS_TOLD)


class WebServerTests:
    """A server on every node behind a virtual IP. Each answers with its node's name."""

    template = config = None

    @classmethod
    def build(cls):
        super().build()
        for name, machine in cls.site.machines.items():
            config = machine.folder / HOSTILE
            config.write_text(cls.config.replace("NAME", name).replace("FOLDER", str(machine.folder)))
            cls.add(machine, cls.template, f"config={config}")
            cls.add(machine, "vip", VIP + "/24")

    def served_by(self, host=VIP):
        try:
            with self.connect(host, 80) as connection, connection.makefile("rb") as answer:
                connection.sendall(b"GET / HTTP/1.0\r\n\r\n")
                return answer.read().partition(b"\r\n\r\n")[2].decode()
        except OSError:
            return None

    def await_service(self, name):
        self.eventually(lambda: self.served_by() == name, f"{name} answers on the virtual IP")

    def tearDown(self):
        self.assertEqual([], list(self.site.folder.rglob("injected")))

    def test_the_address_follows_a_move_and_a_lost_node(self):
        first = self.settle()
        self.await_service(first)
        second = self.site.others(first)[0].name
        self.obeyed(self.site[first], "promote", second)
        self.await_service(second)
        self.power_off(second)
        self.await_service(self.await_other_master(second))

    def test_a_killed_server_fails_over_and_is_restarted(self):
        old = self.settle()
        before = self.pids(old, self.template)
        record = self.site[old].folder / f"run/services/default/{self.template}/process"
        os.kill(int(record.read_text().split()[0]), signal.SIGKILL)  # its workers may live on
        self.await_service(self.await_other_master(old))
        self.settle()
        self.assertEqual(old, self.served_by(ADDRESSES[old]))
        self.assertEqual(set(), set(before) & set(self.pids(old, self.template)))

    def test_a_hanging_server_fails_over(self):
        old = self.settle()
        for pid in self.pids(old, self.template):
            os.kill(pid, signal.SIGSTOP)
        self.await_service(self.await_other_master(old))
        self.assertIn("does not answer", self.obeyed(self.site[old], "failures", "-o", "json"))
        self.settle()

    def test_a_taken_port_is_named_with_its_owner(self):
        machine = self.site.others(self.settle())[0]
        self.obeyed(machine, "stop")
        self.assertEqual([], self.pids(machine.name, self.template))
        listen = (
            "import socket, sys; s = socket.create_server(('', 80), reuse_port=True);"
            " print(flush=True); sys.stdin.read()"
        )
        command = [
            "ip",
            "netns",
            "exec",
            self.site.network.machine(machine.name),
            sys.executable,
            "-c",
            listen,
        ]
        with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as owner:
            owner.stdout.readline()
            machine.koi("start")
            self.eventually(
                lambda: f"(pid {owner.pid})" in machine.koi("failures", "-o", "json").stdout,
                "koi failures names the owner of the port",
            )
        self.settle()


class NginxTest(WebServerTests, FailoverCase):
    template = "nginx"
    programs = ("nginx",)
    config = """\
pid FOLDER/nginx.pid;
error_log FOLDER/error.log;
events {}
http {
    access_log off;
    client_body_temp_path FOLDER/temp;
    proxy_temp_path FOLDER/temp;
    fastcgi_temp_path FOLDER/temp;
    uwsgi_temp_path FOLDER/temp;
    scgi_temp_path FOLDER/temp;
    server { listen 80; return 200 NAME; }
}
"""

    def test_add_refuses_an_address_of_no_local_network(self):
        done = self.site["a"].koi("service", "add", "vip", "203.0.113.9/24", "--name", "far")
        self.assertEqual(1, done.returncode)
        self.assertIn("203.0.113.9", done.stdout)

    def test_add_refuses_a_taken_port(self):
        machine = self.site[self.settle()]
        done = machine.koi(
            "service", "add", "nginx", f"config={machine.folder / HOSTILE}", "--name", "second"
        )
        self.assertEqual(1, done.returncode)
        self.assertIn("TCP port 80 is in use by nginx", done.stdout)
        self.assertEqual(["60-nginx", "80-vip"], sorted(os.listdir(machine.folder / "etc/services")))


class HaproxyTest(WebServerTests, FailoverCase):
    template = "haproxy"
    programs = ("haproxy",)
    config = """\
defaults
    mode http
    timeout client 5s
frontend web
    bind :80
    http-request return status 200 content-type text/plain string NAME
"""


class FilesystemTest(FailoverCase):
    """One ext4 file system on a loop device stands for a shared disk."""

    programs = ("losetup", "mkfs.ext4", "nsenter")

    @classmethod
    def build(cls):
        image = cls.site.folder / "disk"
        with open(image, "wb") as file:
            file.truncate(16 << 20)
        run("mkfs.ext4", "-q", image)
        try:
            cls.device = run("losetup", "--find", "--show", image).strip()
        except RuntimeError as error:
            raise unittest.SkipTest(f"no loop device: {error}") from None
        cls.addClassCleanup(run, "losetup", "--detach", cls.device)
        super().build()
        cls.directory = cls.site.folder / HOSTILE
        cls.said = [
            cls.add(machine, "filesystem", f"device={cls.device}", f"directory={cls.directory}")
            for machine in cls.site.machines.values()
        ]

    def seen_by(self, name):
        return Path(f"/proc/{self.site[name].process.pid}/root{self.directory}")

    def is_mounted(self, pid):
        return self.device + " " in Path(f"/proc/{pid}/mounts").read_text()

    def mounted_on(self):
        return [machine.name for machine in self.site.running() if self.is_mounted(machine.process.pid)]

    def test_add_asks_for_fencing(self):
        self.assertIn("class fence or watchdog", self.said[0])

    def test_the_files_move_with_the_master(self):
        old = self.settle()
        self.assertEqual([old], self.mounted_on())
        (self.seen_by(old) / "file").write_text("kept")
        new = self.site.others(old)[0].name
        self.obeyed(self.site[old], "promote", new)
        self.assertEqual([new], self.mounted_on())
        self.assertEqual("kept", (self.seen_by(new) / "file").read_text())
        self.assertEqual([], list(self.site.folder.rglob("injected")))

    def test_a_stall_fails_neither_the_master_nor_its_move(self):
        old = self.settle()
        new = self.site.others(old)[0].name
        with ThreadPoolExecutor(1) as pool:
            self.assertEqual([old], self.mounted_on())
            run("fsfreeze", "--freeze", self.seen_by(old))
            try:
                self.await_text(new, "status", "has not answered")
                move = pool.submit(self.site[old].koi, "promote", new)
                self.await_text(new, "tree", "for 35 s")  # beyond demote_timeout
            finally:
                run("fsfreeze", "--unfreeze", self.seen_by(old))
            self.assertEqual(0, move.result().returncode)
        self.assertEqual([new], self.mounted_on())

    def await_text(self, node, command, text):
        self.eventually(lambda: text in self.site[node].koi(command, "-o", "json").stdout, text, 100)

    def test_the_guards_unmount_it_without_any_script(self):
        old = self.settle()
        script = self.site[old].folder / "etc/services/20-filesystem/service"
        text = script.read_text()
        self.addCleanup(script.write_text, text)
        script.write_text(text.replace("demote | stop) ", "demote | stop) : "))
        # This process keeps the machine's mount namespace alive.
        command = ["nsenter", "-m", "-t", str(self.site[old].process.pid), "sh", "-c", "echo; exec cat"]
        with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as witness:
            witness.stdout.readline()
            self.assertTrue(self.is_mounted(witness.pid))
            self.site[old].process.kill()
            self.site[old].exit_code()
            self.await_other_master(old)
            self.assertFalse(self.is_mounted(witness.pid))

    def test_a_bind_mount_and_its_writer_do_not_outlive_a_move(self):
        old = self.settle()
        (self.seen_by(old) / "uploads").mkdir()
        bound = self.site.folder / "bound"
        bound.mkdir()
        enter = ["nsenter", "-m", "-t", str(self.site[old].process.pid)]
        run(*enter, "mount", "--bind", self.directory / "uploads", bound)
        write = f"exec 3>{bound}/file; echo; exec cat"  # in a namespace of its own, as with PrivateTmp=
        command = [*enter, "unshare", "-m", "sh", "-c", write]
        with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as writer:
            writer.stdout.readline()
            target = self.site.others(old)[0].name
            self.site[old].koi("promote", target)
            self.assertEqual([self.await_other_master(old)], self.mounted_on())
            self.assertEqual(-signal.SIGKILL, writer.poll())

    def test_a_disk_that_is_mounted_on_a_standby_is_unmounted(self):
        master = self.settle()
        standby = self.site.others(master)[0]
        self.directory.mkdir(exist_ok=True)
        run("nsenter", "-m", "-t", standby.process.pid, "mount", self.device, self.directory)
        self.eventually(lambda: self.mounted_on() == [master], "only the master has it")
        self.assertEqual(master, self.settle())

    def test_a_file_system_that_turns_read_only_fails_over(self):
        old = self.settle()
        run("nsenter", "-m", "-t", self.site[old].process.pid, "mount", "-o", "remount,ro", self.directory)
        new = self.await_other_master(old)
        (self.seen_by(new) / "writable").write_text("again")
        self.assertIn("read-only", self.obeyed(self.site[old], "failures", "-o", "json"))


class CronTest(FailoverCase):
    """Each machine's cron sees empty crontabs of its own."""

    programs = ("cron", "nsenter", "runuser")
    own_cron = (
        "mount -t tmpfs -o mode=755 none /etc/cron.d && mount -t tmpfs none /var/spool/cron"
        " && mount --bind /dev/null /etc/crontab && exec cron"
    )

    @classmethod
    def build(cls):
        root = cgroups.mounted()
        if root is None:
            raise unittest.SkipTest("koi exec needs cgroup v2")
        cgroup = cgroups.Cgroup(root)
        cls.addClassCleanup(cgroup.remove)
        events = cgroup.folder / "cgroup.events"  # a killed process leaves its cgroup a moment later
        cls.addClassCleanup(
            demo.await_that, lambda: "populated 0" in events.read_text(), PATIENCE, "all ended"
        )
        cls.addClassCleanup((cgroup.folder / "cgroup.kill").write_text, "1")
        cls.addClassCleanup(demo.kill_marked, cls.site.folder)
        cls.site.environment["KOI_TEST_CGROUP"] = cgroup.name
        super().build()
        cls.runs = cls.site.folder / "runs"
        cls.runs.touch()
        cls.runs.chmod(0o666)
        command = (
            f'printf \'%s %s 100%% \\\\ "$HOME"\\n\' "$KOI_NODE" "$(id -un)" >>{cls.runs}; exec sleep 600'
        )
        for machine in cls.site.machines.values():
            cls.add(machine, "cron", "schedule=* * * * *", f"command={command}", "user=nobody")

    def test_the_job_runs_on_the_master_only_and_ends_with_its_epoch(self):
        self.site.start()
        self.eventually(
            lambda: "cron does not run" in self.site["a"].koi("tree", "-o", "json").stdout, "a misses cron"
        )
        self.assertIsNone(self.master())
        for machine in self.site.machines.values():
            self.eventually(machine.status, f"{machine.name} answers")
            run("nsenter", "-m", "-n", "-t", machine.process.pid, "sh", "-c", self.own_cron)
        old = self.settle()
        self.eventually(lambda: self.pids(old, "sleep") and self.runs.read_text(), "the job runs", 100)
        new = self.site.others(old)[0].name
        moved = self.site[old].koi("promote", new)
        self.assertEqual(0, moved.returncode, moved.stdout)
        self.assertIn(f"on {old} would interrupt the job that has run since", moved.stdout)
        self.assertEqual([], self.pids(old, "sleep"))
        self.assertEqual([], os.listdir(f"/proc/{self.site[old].process.pid}/root/etc/cron.d"))
        self.eventually(lambda: self.pids(new, "sleep"), "the job runs on the new master", 100)
        expected = [f'{name} nobody 100% \\ "$HOME"' for name in (old, new)]
        self.assertEqual(expected, self.runs.read_text().splitlines())
