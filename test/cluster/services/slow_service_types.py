"""The service types and settings of service.conf, with real daemons, guards and agents."""

import contextlib
import os
import pwd
import signal
import subprocess
import unittest
from pathlib import Path

from harness.case import LONG_LEASE, ClusterCase
from harness.machines import now

AGENTS = Path("/usr/lib/ocf/resource.d/heartbeat")

# Stands in for systemd: a unit is active while its file exists.
SYSTEMCTL = """#!/bin/sh
for unit; do :; done
file=$KOI_DEMO/$KOI_DEMO_NODE.$unit
case $1 in
  start) touch "$file" ;;
  stop) rm -f "$file" ;;
  show)
    if [ "$unit" = app.service ]; then echo LoadState=loaded; else echo LoadState=not-found; fi
    if [ -e "$file" ]; then echo ActiveState=active; else echo ActiveState=inactive; fi ;;
esac
"""

RECORD = """#!/bin/sh
echo "$KOI_NODE $KOI_ACTION $(id -un) $HOME $GREETING" >>"$KOI_DEMO/records"
"""


class TypesCase(ClusterCase):
    """Where `status_interval` is an hour, only a watcher can notice a failure."""

    rest = LONG_LEASE

    @classmethod
    def add(cls, name, conf, scripts=None, machines=None):
        for machine in machines or cls.site.machines.values():
            folder = machine.folder / "etc/services" / name
            staged = folder.with_name(f".{folder.name}")
            staged.mkdir()
            (staged / "service.conf").write_text(conf, encoding="utf-8")
            for action, text in (scripts or {}).items():
                (staged / action).write_text(text, encoding="utf-8")
                (staged / action).chmod(0o755)
            staged.rename(folder)

    def edit(self, machine, name, conf):
        staged = machine.folder / "etc/staged"
        staged.write_text(conf, encoding="utf-8")
        staged.rename(machine.folder / "etc/services" / name / "service.conf")

    def having(self, address):
        return [
            name
            for name in self.site.machines
            if f" {address}/"
            in subprocess.run(
                ["ip", "-n", self.site.network.machine(name), "-o", "address", "show", "dev", "lan"],
                text=True,
                stdout=subprocess.PIPE,
                check=True,
            ).stdout
        ]

    def problems(self, machine):
        return "\n".join(problem["text"] for problem in (machine.status() or {}).get("problems", []))

    def move(self, master):
        target = self.site.others(master)[0].name
        self.obeyed(self.site[master], "promote", target)
        return target


class ProgramsTest(TypesCase):
    @classmethod
    def build(cls):
        super().build()
        cls.site.folder.chmod(0o1777)
        (cls.site.folder / "records").touch()
        (cls.site.folder / "records").chmod(0o666)
        for machine in cls.site.machines.values():
            for part in ("etc", "etc/services"):
                (machine.folder / part).chmod(0o755)
        tools = cls.site.folder / "tools"
        tools.mkdir()
        (tools / "systemctl").write_text(SYSTEMCTL, encoding="ascii")
        (tools / "systemctl").chmod(0o755)
        cls.site.environment["PATH"] = f"{tools}:{os.environ['PATH']}"
        for role in ("master", "standby"):
            script = f"echo hello from {role}; echo $$ >$KOI_DEMO/$KOI_NODE.{role}; exec sleep 9999"
            cls.add(
                f"2-{role}",
                f"type run\nrole {role}\nuser nobody\nstatus_interval 1h\ncommand \"sh -c '{script}'\"\n",
            )
        cls.add("3-unit", "type systemd\nunit app\n")
        cls.add(
            "4-scripts",
            'user nobody\nrole master\nenvironment { GREETING "a $(b); c" }\n',
            dict.fromkeys(("start", "stop"), RECORD),
        )

    def pid(self, name, role):
        with contextlib.suppress(FileNotFoundError, ProcessLookupError, ValueError):
            pid = int((self.site.folder / f"{name}.{role}").read_text())
            if Path(f"/proc/{pid}/cmdline").read_bytes().startswith(b"sleep"):
                return pid
        return None

    def running(self, role):
        return [name for name in self.site.machines if self.pid(name, role)]

    def units(self):
        return [name for name in self.site.machines if (self.site.folder / f"{name}.app.service").exists()]

    def records(self):
        return (self.site.folder / "records").read_text().splitlines()

    def assert_roles(self, master):
        standbys = [machine.name for machine in self.site.others(master)]
        self.eventually(
            lambda: (
                (self.running("master"), self.running("standby"), self.units())
                == ([master], standbys, [master])
            ),
            f"each service runs where its role says, with master {master}",
        )

    def test_each_role_follows_a_move_and_the_output_is_logged(self):
        master = self.settle()
        self.assert_roles(master)
        self.assertEqual(pwd.getpwnam("nobody").pw_uid, os.stat(f"/proc/{self.pid(master, 'master')}").st_uid)
        self.assertIn("hello from master", self.site[master].said())
        self.assert_roles(self.move(master))

    def test_the_exit_of_a_program_is_noticed_at_once(self):
        master = self.settle()
        self.assert_roles(master)
        begin = now()
        os.kill(self.pid(master, "master"), signal.SIGKILL)
        self.promoted(begin, other_than=master)
        self.assertIn("sh was ended by signal 9", self.site[master].said())
        self.obeyed(self.site[master], "recover", master)

    def test_the_guards_stop_everything_with_the_same_user_and_environment(self):
        master = self.settle()
        self.assert_roles(master)
        begin, seen = now(), len(self.records())
        self.site[master].kill_daemon()
        self.promoted(begin, other_than=master)
        self.assertNotIn(master, self.running("master") + self.units())
        self.assertEqual(
            f"{master} stop nobody {pwd.getpwnam('nobody').pw_dir} a $(b); c", self.records()[seen]
        )

    def test_a_unit_that_was_started_on_a_standby_is_stopped(self):
        master = self.settle()
        (self.site.folder / f"{self.site.others(master)[0].name}.app.service").touch()
        self.assert_roles(master)


class AddressTest(TypesCase):
    @staticmethod
    def conf(address):
        return f"type vip\naddress {address}/24\nstatus_interval 1h\n"

    @contextlib.contextmanager
    def address(self, address):
        """Added while the daemons run, and removed likewise."""
        master = self.settle()
        self.add("2-address", self.conf(address))
        try:
            self.eventually(lambda: self.having(address) == [master], "the master has the address")
            yield self.settle()
        finally:
            for machine in self.site.machines.values():
                (machine.folder / "etc/services/2-address").rename(machine.folder / f"removed-{address}")
        self.eventually(lambda: not self.having(address), "the address is gone with its service")

    def test_the_guards_remove_an_address_that_was_added_while_the_daemon_ran(self):
        with self.address("10.9.0.91") as master:
            begin = now()
            self.site[master].kill_daemon()
            successor = self.promoted(begin, other_than=master).node
            self.eventually(lambda: self.having("10.9.0.91") == [successor], "only the successor has it")

    def test_a_deleted_address_comes_back_at_once(self):
        with self.address("10.9.0.92") as master:
            subprocess.run(
                [
                    "ip",
                    "-n",
                    self.site.network.machine(master),
                    "address",
                    "delete",
                    "10.9.0.92/24",
                    "dev",
                    "lan",
                ],
                check=True,
            )
            self.eventually(lambda: self.having("10.9.0.92") == [master], "the master has it again")

    def test_a_broken_or_changed_file_leaves_the_promoted_address_alone(self):
        with self.address("10.9.0.93") as master:
            self.edit(self.site[master], "2-address", "type vip\nadress 10.9.0.94/24\n")
            self.eventually(
                lambda: "service.conf:2:1: unknown key" in self.problems(self.site[master]),
                "status names the line",
            )
            self.assertEqual([master], self.having("10.9.0.93"))
            for machine in self.site.machines.values():
                self.edit(machine, "2-address", self.conf("10.9.0.94"))
            self.eventually(lambda: "earlier settings" in self.problems(self.site[master]), "status says so")
            self.assertEqual([master], self.having("10.9.0.93"))
            target = self.site.others(master)[0]
            self.eventually(lambda: target.koi("promote", target.name).returncode == 0, "the group moves")
            self.assertEqual(([], [target.name]), (self.having("10.9.0.93"), self.having("10.9.0.94")))
        self.eventually(lambda: not self.having("10.9.0.94"), "the new address is gone with its service")


class SharedAddressTest(TypesCase):
    rest = LONG_LEASE + "".join(
        f"group {group} {{\n  folder /etc/koi/{group}\n  runners {node}\n}}\n"
        for group, node in (("one", "a"), ("two", "a"), ("three", "b"))
    )

    def folder(self, node, group):
        return self.site[node].folder / "etc" / group

    def test_an_address_belongs_to_one_group_until_that_has_let_it_go(self):
        conf, a = "type vip\naddress 10.9.0.95/24\n", self.site["a"]
        for node, group in (("a", "one"), ("a", "two")):
            self.folder(node, group).mkdir()
        self.add("../one/address", conf, machines=[a])
        self.site.start()
        self.eventually(lambda: self.having("10.9.0.95") == ["a"], "group one has the address")

        self.add("../two/address", conf, machines=[a])
        self.eventually(lambda: "belongs to a service of group one" in self.problems(a), "two is refused")
        (self.folder("a", "one") / "address").rename(a.folder / "removed")
        self.eventually(lambda: "belongs to" not in self.problems(a), "two is admitted")

        (self.folder("b", "staged") / "address").mkdir(parents=True)
        (self.folder("b", "staged") / "address/service.conf").write_text(conf, encoding="ascii")
        self.eventually(lambda: self.having("10.9.0.95") == ["a"], "group two has the address")
        self.folder("b", "staged").rename(self.folder("b", "three"))
        self.eventually(lambda: "in use by group two" in self.problems(a), "three is not granted")
        self.assertEqual(["a"], self.having("10.9.0.95"))


@unittest.skipUnless((AGENTS / "IPaddr2").exists(), "missing: resource-agents")
class AgentsTest(TypesCase):
    @classmethod
    def build(cls):
        super().build()
        for machine in cls.site.machines.values():
            environment = f"environment {{ HA_RSCTMP {machine.folder}/state }}\n"
            cls.add(
                "2-dummy",
                f"type ocf\nagent heartbeat:Dummy\n{environment}params {{ state {machine.folder}/dummy }}\n",
                machines=[machine],
            )
            cls.add(
                "3-address",
                f"type ocf\nagent heartbeat:IPaddr2\n{environment}"
                "params { ip 10.9.0.90 cidr_netmask 24 }\n",
                machines=[machine],
            )

    def resources(self):
        dummies = [
            name for name, machine in self.site.machines.items() if (machine.folder / "dummy").exists()
        ]
        return dummies, self.having("10.9.0.90")

    def test_the_resources_move_with_the_master(self):
        master = self.settle()
        self.assertEqual(([master], [master]), self.resources())
        target = self.move(master)
        self.assertEqual(([target], [target]), self.resources())

    def test_the_guards_stop_them(self):
        master, begin = self.settle(), now()
        self.site[master].kill_daemon()
        successor = self.promoted(begin, other_than=master).node
        self.eventually(lambda: self.resources() == ([successor], [successor]), "only the successor has them")

    def test_a_resource_that_has_stopped_moves_the_group(self):
        master, begin = self.settle(), now()
        (self.site[master].folder / "dummy").unlink()
        self.promoted(begin, other_than=master)
        self.assertIn("OCF_NOT_RUNNING", self.site[master].said())
        self.obeyed(self.site[master], "recover", master)


if __name__ == "__main__":
    unittest.main()
