"""The stage: machines of test/cluster with the service and the disks of bin/chaos, and who is who on them."""

import atexit
import math
import os
import re
import shutil
import signal
import subprocess
import tempfile
import time
from pathlib import Path

from chaos import cgroups
from harness.case import configuration
from harness.etcd_site import EtcdSite
from chaos.layout import DEFAULT, Layout, folder_of
from harness.machines import AT_REST, ROOT, Site, but_for_a_witness, demo, only_late
from chaos.oracle import Log
from chaos.pulse import Pulse
from chaos.tiebreaks import TIEBREAKS
from harness.versions import VersionedMachine

HERE = Path(__file__).resolve().parent

LAN = "lan"
ZONES = {"a": "east", "b": "east", "c": "west", "d": "west", "e": "north"}
STATE_SIZE = "8m"
REST = """\
time {{
  profile {profile}
  status_interval 1s
  auto_recover_time 500ms
  failure_promotion_timeout 2s
}}
service {{
  start_timeout 5s
  stop_timeout 3s
  status_timeout 3s
  promote_timeout 5s
  demote_timeout 3s
}}
"""
ACTIONS = ("start", "stop", "promote", "demote", "status")


class Broken(Exception):
    """Something that has to happen did not: a violation."""


class Stage:
    def __init__(self, options, release=None, settings=""):
        """release: the root of a built release, which all nodes then run at first.

        settings: more sections for every koi.conf.
        """
        self.options, self.release, self.settings = options, release, settings
        self.tiebreak = TIEBREAKS[options.tiebreak]()
        self.layout = Layout(options.groups, options.profile)
        # By group: its master when all was well last, and when it was last added again.
        self.masters, self.readded = {}, {}
        # When the feature level was ordered to rise.
        self.finalized = math.inf if release else -math.inf
        self.names = [chr(ord("a") + number) for number in range(options.nodes)]
        self.electors = self.names[:options.electors]
        self.helpers, self.missing = [], ""
        # Each client that writes may have one entry under way, which a healthy member still lacks.
        self.writers = 0
        self.hanging, self.unpromised = set(), set()
        self.cgroup = self.diary = self.pulse = self.etcd = None
        self.site = Site([])
        atexit.register(self.close)
        self.site.machines = {name: VersionedMachine(self.site, name) for name in self.names}
        self.folder = self.site.folder
        self.log = Log(self.folder / "chaos.log")
        self.diary = open(self.folder / "rounds.log", "w", encoding="utf-8")
        root = cgroups.mounted() if options.cgroups == "on" else None
        self.cgroup = root and cgroups.Cgroup(root)
        if self.cgroup:
            self.site.environment["KOI_TEST_CGROUP"] = self.cgroup.name
        self._compile()
        self.pulse = Pulse(self.folder / "pulse", self.folder / "stalls.log")
        if options.etcd:
            self.etcd = EtcdSite(network=self.site.network, switch=LAN)
        self.addresses = {name: f"10.9.0.{number}" for number, name in enumerate(self.names, 1)}
        for name, address in self.addresses.items():
            self.site.network.connect(name, LAN, address + "/24")
            self._furnish(self.site[name])
            self.install(name, released=release is not None)
        self.tiebreak.build(self)

    def _compile(self):
        service, slow = self.folder / "service", self.folder / "slow_disk.so"
        for words in (["-o", service, HERE / "service.c"],
                      ["-shared", "-fPIC", "-o", slow, HERE / "slow_disk.c"]):
            subprocess.run(["cc", "-std=c11", "-O2", *words], check=True)
        (self.folder / "pulse").symlink_to(service)
        self.site.environment["LD_PRELOAD"] = str(slow)

    def install(self, name, released):
        """The build that this node starts next, with a koi.conf that it can read."""
        self.site[name].daemon_root = self.site[name].cli_root = self.release if released else ROOT
        self.configure(name)
        if self.options.suspend:
            for group in self.layout.declared():
                # The release does not know the key.
                conf = self.site[name].folder / "etc" / folder_of(group) / "1-chaos/service.conf"
                conf.write_text("type script\n" + ("" if released else "suspend true\n"))
            if self.release:
                self.site[name].node_specific("chaos")

    def runs_release(self, name):
        return self.site[name].daemon_root != ROOT

    def is_at_level_1(self):
        return self.finalized == math.inf

    def configure(self, name):
        groups = "" if self.runs_release(name) else self.layout.text()
        self.site[name].configure(self._configuration(name, self.options.profile) + groups)

    def _configuration(self, name, profile):
        store = self.options.store
        return configuration(
            ", ".join(self.addresses.values()),
            "runner true" + ("\n  guard off" if self.options.guard == "off" else "")
            + ("" if name in self.electors else "\n  elector false")
            + (f"\n  zone {ZONES[name]}" if self.options.zones else ""),
            self.tiebreak.cluster_keys(
                f'electors "{", ".join(self.electors)}"' if store else f"quorum {len(self.names) // 2 + 1}"),
            REST.format(profile=profile) + self.settings + self._store_section())

    def _store_section(self):
        # Several snapshots in each quarter of a soak, so that its lowest sample is a trough of the journal.
        period = 1000 if self.options.soak else None
        if self.etcd:
            return self.etcd.section(snapshot_period=period)
        return f"store {{\n  snapshot_period {period}\n}}\n" if period else ""

    def add_services(self, machine, group):
        folder = machine.folder / "etc" / folder_of(group) / "1-chaos"
        folder.mkdir(parents=True)
        for action in ACTIONS:
            (folder / action).symlink_to(self.folder / "service")

    def _furnish(self, machine):
        for group in self.layout.declared():
            self.add_services(machine, group)
        subprocess.run(["mount", "-t", "tmpfs", "-o", f"size={STATE_SIZE},mode=700", "none",
                        machine.folder / "state"], check=True)

    # Who is who.

    def machine(self, name):
        return self.site[name]

    def processes(self, name):
        """Of this machine: daemon, guard 0, guard 1, launcher, services, "master of G": role -> pids."""
        found = {"daemon": [], "guard 0": [], "guard 1": [], "launcher": [], "services": []}
        machine = self.site[name]
        for pid in demo.marked(self.folder, name):
            try:
                words = Path(f"/proc/{pid}/cmdline").read_bytes().decode(errors="replace").split("\0")
            except OSError:
                continue
            if machine.process is not None and pid == machine.process.pid:
                found["daemon"].append(pid)
            elif len(words) > 3 and words[1] == "guard":
                found[f"guard {words[3]}"].append(pid)
            elif len(words) > 2 and words[1] == "launcher":
                found["launcher"].append(pid)
            elif script := re.search(r"/etc/koi/(?:services|groups/(\w+))/1-chaos/(\w+)", words[0]):
                found["services"].append(pid)
                if script[2] == "promote":
                    found.setdefault(f"master of {script[1] or DEFAULT}", []).append(pid)
        return found

    def serves(self, name, group):
        """Whether a process that the group's promote began lives on this node."""
        return f"master of {group}" in self.processes(name)

    def views(self):
        return {name: self.site[name].status() for name in self.names if not self.site[name].ended()}

    def master(self):
        """The node whose process was heard last; the log decides, not a daemon."""
        return self.masters.get(DEFAULT, self.names[0])

    def leader(self):
        return next((view["leader"] for view in self.views().values() if view and view["leader"]), None)

    # What is done to it.

    def say(self, text):
        self.diary.write(f"{time.monotonic_ns()} {text}\n")
        self.diary.flush()

    def signal(self, pids, number):
        for pid in pids:
            try:
                os.kill(pid, number)
            except ProcessLookupError:
                pass

    def start(self, name):
        machine = self.site[name]
        if machine.process is not None:
            machine.process.wait(20)
        machine.start()

    def kill_all_of(self, name):
        """As a power cut does."""
        demo.Node.kill(self.site[name])
        self.tiebreak.power_off(self, name)
        self.log.killed(name, time.monotonic_ns())

    def order(self, name, action, does):
        self.site[name].order(action, does)
        (self.hanging.add if does == "hangs" else self.hanging.discard)((name, action))

    def never_demotes(self, name):
        return {(name, "demote"), (name, "stop")} <= self.hanging

    def no_promise_for(self, name):
        """For this round: nobody can hear of this node that its scripts do not end, and class graceful
        promises only that its processes are dead before another begins."""
        self.unpromised.add(name)

    def helper(self, *command, **more):
        """A process of ours that is ended with the fault, or with us."""
        process = subprocess.Popen([str(word) for word in command], stdin=subprocess.DEVNULL,
                                   start_new_session=True, **more)
        self.helpers.append(process)
        return process

    def end_helpers(self):
        while self.helpers:
            process = self.helpers.pop()
            process.kill()
            process.wait()
            if process.stdout:
                process.stdout.close()

    # How it comes to rest.

    def well(self):
        """Each group's master, once all are whole and agree; else None, and `missing` says what lacks."""
        for name in self.names:
            if self.site[name].ended():
                return self._lacks(f"the daemon of {name} has ended")
        masters = self._agreed_masters()
        if masters is None:
            return None
        for name in self.names:
            found = self.processes(name)
            guards = [found[f"guard {number}"] for number in (0, 1)]
            if self.options.guard == "on" and not all(len(pids) == 1 for pids in guards):
                return self._lacks(f"{name} has not its two guards")
        if self.options.store and not self.etcd and not self._votes():
            return self._lacks("not all are members that vote and have everything")
        return masters

    def _agreed_masters(self):
        groups = [DEFAULT] if self.is_at_level_1() else self.layout.declared()
        opinions = []
        for name in self.names:
            view = self.site[name].status()
            if view is None:
                return self._lacks(f"{name} does not answer")
            view = but_for_a_witness(view) if len(self.electors) == 2 else view
            # Groups that wait for the upgrade to be finalized are a problem, as they should be.
            problems = [each for each in view["problems"] if "upgrade finalize" not in str(each)]
            # The faults of a run suspend a master so often that it is rightly unsteady for the next minute.
            steady = [each for each in problems if each.get("code") != "MASTER_UNSTEADY"]
            unsteady = steady != problems and all(each.get("notice") for each in steady)
            late = only_late({**view, "problems": steady})
            excused = late or unsteady or (self.is_at_level_1() and not problems)
            if view["verdict"] != "OK" and not excused:
                return self._lacks(f"{name} says {view['verdict']}: {[each['text'] for each in problems]}")
            if not {node["name"] for node in view["nodes"] if node["state"] in AT_REST} >= set(self.names):
                return self._lacks(f"{name} does not see every node at rest")
            masters = {each["name"]: each["master"] for each in view["groups"] if each["phase"] == "Promoted"}
            opinions.append((view["leader"], masters))
        if sorted(opinions[0][1]) != sorted(groups) or any(each != opinions[0] for each in opinions):
            return self._lacks(f"the daemons do not agree on a leader and a master of each group: {opinions}")
        return opinions[0][1]

    def _lacks(self, what):
        self.missing = what

    def _votes(self):
        answers = [self.site[name].ask("member list", 3) for name in self.electors]
        members = next((a["members"]["members"] for a in answers if a and a["members"]), [])
        return sorted((row["name"], row["role"] == "learner", row["behind"] <= self.writers)
                      for row in members) == [(name, False, True) for name in self.electors]

    def settle(self, seconds):
        end = time.monotonic() + seconds
        while (masters := self.well()) is None:
            dead = next((name for name in self.names if self.site[name].ended()), None)
            if dead is not None:
                raise Broken(f"the daemon of {dead} ended by itself, with {self.site[dead].exit_code()}")
            if time.monotonic() > end:
                raise Broken(f"not well {seconds:.0f} s after everything was healed: {self.missing}")
            time.sleep(0.3 if self.options.soak else 0.05)
        self.masters = masters

    def promised(self):
        """Seconds until there is a master again, by `koi config check`, when it also led: by group.

        A named group may have profile normal at any time, so it gets the bound of that.
        """
        machine, bounds = self.site[self.names[0]], {}
        for profile in {self.options.profile, "normal" if self.layout.sections else self.options.profile}:
            machine.configure(self._configuration(machine.name, profile))
            text = machine.koi("config", "check").stdout
            bounds[profile] = self.tiebreak.bound(text)
            if bounds[profile] is None:
                raise Broken(f"koi config check says no bound: {text}")
        self.configure(self.names[0])
        return {group: bounds[self.options.profile if group == DEFAULT else "normal"]
                for group in self.layout.declared()}

    # The end.

    def keep(self):
        """The logs, in a folder that stays."""
        kept = Path(tempfile.mkdtemp(prefix="koi-chaos-logs-"))
        self.diary.flush()
        for file in (self.folder / "chaos.log", self.folder / "rounds.log", self.folder / "stalls.log"):
            shutil.copy(file, kept)
        for name, machine in self.site.machines.items():
            if machine.log.exists():
                shutil.copy(machine.log, kept / f"{name}.log")
            for guard in (machine.folder / "run").glob("guard-*"):
                shutil.copy(guard, kept / f"{name}.{guard.name}")
        for member in self.etcd.members if self.etcd else ():
            if member.log.exists():
                shutil.copy(member.log, kept / f"{member.name}.log")
        return kept

    def close(self):
        """Everything that was begun, by pid; the disks, the namespaces, the folder."""
        atexit.unregister(self.close)
        for ending in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):  # once is enough
            signal.signal(ending, signal.SIG_IGN)
        self.end_helpers()
        if self.pulse:
            self.pulse.end()
        demo.kill_marked(self.folder)
        if self.etcd:
            self.etcd.remove()
        if self.diary:
            self.diary.close()
        for machine in self.site.machines.values():
            if os.path.ismount(machine.folder / "state"):
                subprocess.run(["umount", "-l", machine.folder / "state"], check=True)
        self.site.remove()
        if self.cgroup:
            self.cgroup.remove()
