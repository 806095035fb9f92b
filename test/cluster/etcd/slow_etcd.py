"""Real daemons with their store in a real etcd, and what goes wrong with etcd.

After each test the scripts' log is checked: never two masters, and epochs only grow.
"""

import os
import re
import subprocess
import sys
import unittest
import zipfile
from pathlib import Path

from certificates import self_signed
from harness import etcd_site
from harness.case import PATIENCE, ClusterCase, configuration
from harness.etcd_site import Authority, EtcdSite
from harness.machines import demo, now

# Outlasts an election inside etcd, and ends sooner than profile relaxed.
SHORT_LEASE = """\
time {
  profile relaxed
  lease_soft 5s
  lease_hard 6s
  guard_budget 4s
}
"""

# On a busy machine the start of `koi` can outlast its default time to reach the daemon.
REACH = ("-t", str(int(PATIENCE)))


class EtcdCase(ClusterCase):
    """Electors a and b, the runner c, and three members of etcd, on one switch."""

    electors = ("a", "b")
    rest = SHORT_LEASE
    options = {}

    @classmethod
    def build(cls):
        if reason := etcd_site.lacking(tls=cls.options.get("tls", False)):
            raise unittest.SkipTest(reason)
        for number, name in enumerate(cls.names, 1):
            cls.site.network.connect(name, "lan", f"10.9.0.{number}/24")
            cls.site[name].service("1-witness")
        cls.etcd = EtcdSite(cls.site.network, **cls.options)
        cls.addClassCleanup(cls.etcd.remove)
        for name in cls.names:
            cls.configure(name)

    @classmethod
    def configure(cls, name, **changes):
        transport = ", ".join(f"10.9.0.{number}" for number in range(1, len(cls.names) + 1))
        node = f"runner true\n  elector {str(name in cls.electors).lower()}"
        electors = f'electors "{", ".join(cls.electors)}"'
        cls.site[name].configure(
            configuration(transport, node, electors, cls.rest + cls.etcd.section(**changes))
        )

    def settle(self):
        """A stall of this machine may have made the guards late, which is not the subject here."""
        self.site.network.heal()
        self.etcd.start()
        self.site.start()
        return self.eventually(
            lambda: self.site.settled(late=True), "all is well", PATIENCE + demo.LATENESS_IS_TOLD
        )

    def ask(self, machine, command, **kv):
        return machine.ask(command, 11, kv=kv, timeoutMillis=10_000) or {}

    def set(self, key, value, on="a"):
        self.eventually(
            lambda: self.ask(self.site[on], "kv set", key=key, value=value).get("code") == 0,
            f"{key} is written",
        )

    def value(self, key, on="a", stale=False):
        answer = self.ask(self.site[on], "kv get", key=key, stale=stale)
        return (answer.get("kv") or {}).get("value")

    def await_problem(self, name, *words):
        """Returns the text of a problem in that node's status which has one of the words."""

        def found():
            status = self.site[name].ask("status", 10) or {}
            texts = [problem["text"] for problem in (status.get("status") or {}).get("problems", [])]
            return next((text for text in texts if any(word in text for word in words)), None)

        return self.eventually(found, f"the status of {name} says {' or '.join(words)}")

    def cut_from_etcd(self, name):
        for member in self.etcd.members:
            self.site.network.part(name, member.name, "lan")

    def await_demotion(self, since):
        self.eventually(
            lambda: any(
                line.word == "end" and line.action == "demote" for line in self.site.log.lines(since)
            ),
            "the master is demoted",
        )

    def assert_no_promotion(self, since):
        self.assertEqual([], [line for line in self.site.log.lines(since) if line.action == "promote"])


class LostMemberTest(EtcdCase):
    rest = "time {\n  profile relaxed\n}\n"

    def survives(self, fault):
        master = self.settle()
        since = now()
        fault()
        self.set("after", str(since))
        self.assert_nothing_moves(since, 8)  # longer than lease_soft
        self.assertEqual(master, self.settle())

    def test_a_killed_etcd_leader_moves_no_master(self):
        self.survives(lambda: self.etcd.leader().kill())

    def test_a_frozen_etcd_leader_moves_no_master(self):
        self.survives(lambda: self.etcd.leader().pause())

    def test_each_member_may_be_cut_off(self):
        for member in self.etcd.members:  # one of them is the one in use
            self.survives(lambda name=member.name: self.site.network.unplug(name, "lan"))

    def test_a_handover_moves_no_master(self):
        self.settle()
        leader = self.site[self.leads()]
        since = now()
        self.addCleanup(leader.kill)  # the site does not know the successor's process
        for _ in range(3):  # a successor that starts too slowly is refused, and the old daemon goes on
            done = leader.koi("handover", *REACH)
            if "was not ready within" not in done.stdout:
                break
        self.assertEqual((0, 0), (done.returncode, leader.exit_code()), done.stdout)
        self.set("after", "handover", leader.name)
        self.assert_nothing_moves(since, 8)

    def test_only_electors_load_the_module_and_its_threads_have_normal_priority(self):
        self.settle()
        for name in self.names:
            pid = self.site[name].process.pid
            tasks = Path(f"/proc/{pid}/task").iterdir()
            threads = [int(task.name) for task in tasks if (task / "comm").read_text() == "koi-etcd\n"]
            files = subprocess.run(["ls", "-l", f"/proc/{pid}/fd"], capture_output=True, text=True).stdout
            self.assertEqual(name in self.electors, "jetcd-grpc" in files, name)
            policies = [os.sched_getscheduler(thread) for thread in threads]
            self.assertEqual([os.SCHED_OTHER] if name in self.electors else [], policies, name)


class CutTest(EtcdCase):
    def test_a_killed_master_is_replaced(self):
        master = self.settle()
        self.set("kept", "1")
        since = now()
        self.site[master].kill()
        successor = self.promoted(since, other_than=master).node
        self.eventually(lambda: self.value("kept", successor) == "1", "the key is read")

    def test_a_leader_without_etcd_gives_way(self):
        self.settle()
        leader = self.leads()
        (other,) = set(self.electors) - {leader}
        self.cut_from_etcd(leader)
        self.eventually(lambda: (self.site[other].status() or {}).get("leader") == other, f"{other} leads")
        self.await_problem(leader, "etcd is unreachable", "etcd does not answer")
        self.set("during", "cut", other)
        self.settle()
        self.assertEqual("cut", self.value("during", leader))

    def test_without_etcd_there_is_no_master_until_it_returns(self):
        self.settle()
        since = now()
        for name in self.electors:
            self.cut_from_etcd(name)
        self.await_demotion(since)
        for name in self.electors:
            self.await_problem(name, "etcd is unreachable", "etcd does not answer")
        self.assertIn("the store is etcd", self.site["c"].koi("status").stdout)
        self.assert_no_promotion(since)
        self.settle()

    def test_an_etcd_without_quorum_is_named(self):
        self.settle()
        since = now()
        for member in self.etcd.members[:2]:
            member.kill()
        self.await_problem("a", "etcd has no leader")
        self.await_demotion(since)
        self.assert_no_promotion(since)
        self.settle()

    def test_an_elector_catches_up_after_its_watch_was_compacted(self):
        self.settle()
        leader = self.leads()
        (follower,) = set(self.electors) - {leader}
        self.cut_from_etcd(follower)
        self.await_problem(follower, "etcd is unreachable", "etcd does not answer")
        for number in range(5):
            self.set("missed", str(number), leader)
        self.etcd.compact()
        self.settle()
        self.eventually(lambda: self.value("missed", follower, stale=True) == "4", "it has the last write")
        self.set("missed", "later", leader)
        self.eventually(lambda: self.value("missed", follower, stale=True) == "later", "it watches again")


class QuotaTest(EtcdCase):
    options = {"quota_backend_bytes": 2**22}
    rest = "time {\n  profile relaxed\n}\n"

    @classmethod
    def configure(cls, name, **changes):
        """A leader that steps down in a stall of this machine could not be elected again."""
        super().configure(name, leader_ttl="10s", **changes)

    def test_a_full_quota_refuses_writes_and_keeps_the_master(self):
        master = self.settle()
        self.set("before", "1")
        since = now()
        self.etcd.fill()
        self.assertNotEqual(0, self.ask(self.site["a"], "kv set", key="full", value="1").get("code"))
        self.await_problem(self.leads(), "quota")
        self.assert_nothing_moves(since, 6)
        self.assertEqual("1", self.value("before"))
        self.etcd.free()
        self.set("after", "1")
        self.assertEqual(master, self.settle())


class RestoreTest(EtcdCase):
    def test_a_restore_from_an_old_snapshot_repeats_no_epoch(self):
        self.settle()
        self.set("key", "old")
        snapshot = self.etcd.snapshot()
        self.set("key", "new")
        for _ in range(2):  # epochs that the snapshot does not know
            target = self.site.others(self.settle())[0]
            self.eventually(lambda to=target: to.koi("promote", to.name).returncode == 0, "the master moves")
        self.settle()
        since = now()
        self.etcd.restore(snapshot)
        self.await_problem("a", "restored")
        self.promoted(since)
        self.set("after", "restore")
        for name in self.electors:
            self.eventually(lambda n=name: self.value("after", n, stale=True) == "restore", f"{name} follows")
        self.assertEqual(*(self.value("key", name, stale=True) for name in self.electors))


class ReplicaRestoreTest(EtcdCase):
    names = electors = ("a", "b")

    @classmethod
    def build(cls):
        super().build()
        for machine in cls.site.machines.values():
            machine.service("2-rows")
            (machine.folder / "data").mkdir()
            (machine.folder / "data/rows").write_text("100\n")
            (machine.folder / "data/role").write_text("stopped\n")

    def power_off(self, machine):
        machine.kill()
        (machine.folder / "data/role").write_text("stopped\n")

    def test_a_standby_that_the_restored_set_counts_on_waits_for_the_last_master(self):
        master = self.site[self.settle()]
        (standby,) = self.site.others(master.name)
        snapshot = self.etcd.snapshot()
        self.power_off(standby)
        sync = master.folder / "data/sync"
        self.eventually(lambda: sync.read_text().startswith("0 of"), "the master goes on alone")
        (master.folder / "data/rows").write_text("200\n")
        self.power_off(master)
        since = now()

        self.etcd.restore(snapshot)
        standby.start()

        self.assertIn(f"{master.name} is not heard", self.await_problem(standby.name, "only copy of a write"))
        self.assert_no_promotion(since)
        self.assertEqual(master.name, self.settle())
        self.assertEqual("200\n", (standby.folder / "data/rows").read_text())

        self.power_off(standby)  # an outage while a data node is down, and the advice for it
        self.power_off(master)
        master.start()
        self.await_problem(master.name, "only copy of a write")
        self.obeyed(master, "promote", master.name, "--accept-data-loss", *REACH)
        self.assertEqual(master.name, self.settle())
        since = now()
        self.power_off(master)
        self.assertEqual(standby.name, self.promoted(since).node)


class PasswordRestoreTest(EtcdCase):
    names = electors = ("a",)
    options = {"auth": True}

    def test_a_token_from_before_a_restore_is_replaced(self):
        """The token names a Raft index, and the restored etcd holds each request until it has reached it."""
        machine = self.site["a"]
        self.etcd.start()
        address = self.etcd.members[0].client_url.removeprefix("http://")
        inside = ["ip", "netns", "exec", self.site.network.machine("a")]
        command = [*inside, sys.executable, Path(__file__).with_name("delaying_proxy.py"), "2379", address]
        proxy = self.enterContext(subprocess.Popen(command))
        self.addCleanup(proxy.kill)
        self.configure("a", endpoints="http://127.0.0.1:2379")
        self.settle()
        for number in range(200):
            self.set("index", str(number))
        machine.kill()  # the next login gets a token with a high index
        self.settle()

        self.etcd.restore(self.etcd.snapshot())

        self.set("after", "restore")
        self.assertEqual("a", self.settle())


class LimitsTest(EtcdCase):
    options = {"max_request_bytes": 8192, "max_txn_ops": 3}

    @classmethod
    def configure(cls, name, **changes):
        super().configure(name, snapshot_period=10, **changes)

    def test_values_and_snapshots_larger_than_a_request_survive_a_restart(self):
        self.settle()
        values = {f"key{number}": f"{number:02}" * 16_000 for number in range(25)}
        for key, value in values.items():
            self.set(key, value)
        for machine in self.site.running():
            machine.kill()
        self.settle()
        for key, value in values.items():
            self.assertTrue(value == self.value(key, "b"), key)


class CredentialsTest(EtcdCase):
    names = electors = ("a",)
    options = {"tls": True, "auth": True}

    def restart_with(self, **changes):
        machine = self.site["a"]
        if not machine.ended():
            machine.kill()
        self.configure("a", **changes)
        self.addCleanup(self.configure, "a")
        machine.start()

    def setUp(self):
        self.etcd.start()
        self.restart_with()
        self.settle()

    def test_each_wrong_credential_is_named_and_a_reload_repairs_it(self):
        wrong = self.etcd.folder / "wrong"
        wrong.write_text("not-the-password")
        stranger = Authority(self.etcd.folder / "stranger")
        certificate, key = stranger.sign("client")
        cases = [
            ({"password_file": wrong}, "authentication failed"),
            ({"user": None, "password_file": None}, "permission denied"),
            ({"tls_ca": stranger.certificate}, "its certificate is not accepted"),
            ({"tls_cert": certificate, "tls_key": key}, "wants another client certificate"),
            ({"tls_key": key}, "does not belong to store.tls_cert"),
        ]
        since = now()
        for changes, words in cases:
            self.restart_with(**changes)
            self.await_problem("a", words)
        self.assert_no_promotion(since)
        self.configure("a")
        self.assertIn("store.tls_key: in place", self.obeyed(self.site["a"], "reconfigure", *REACH))
        self.settle()

    def test_tokens_and_passwords_are_renewed_while_it_runs(self):
        self.etcd.kill()  # etcd forgets its tokens
        self.settle()
        self.set("after", "restart")
        password = "another-" + etcd_site.PASSWORD
        self.etcd.ctl("user", "add", f"second:{password}")
        self.etcd.ctl("user", "grant-role", "second", etcd_site.USER)
        file = self.etcd.folder / "second"
        file.write_text("outdated")
        self.restart_with(user="second", password_file=file)
        self.await_problem("a", "authentication failed")
        file.write_text(password)
        self.settle()

    def test_a_bad_client_certificate_is_refused_and_named_and_the_connection_stays(self):
        machine = self.site["a"]
        certificate, key = self.etcd.authority.sign("renewed")
        self.restart_with(tls_cert=certificate, tls_key=key)
        self.settle()
        for spoil, words in (
            (lambda: self_signed(key.with_name("other.crt"), key), "does not belong to store.tls_cert"),
            (lambda: self_signed(certificate, key, days=(-9, -1)), "expired on"),
        ):
            spoil()
            for command in (["config", "check"], ["reconfigure", *REACH], ["handover", *REACH]):
                done = machine.koi(*command)
                self.assertEqual((1, True), (done.returncode, words in done.stdout), done.stdout)
            self.await_problem("a", words)
            self.eventually(
                lambda w=words: re.search(f"keeps its previous settings.*{w}", machine.said()), "it is read"
            )
            self.set("still", "connected")
        self.etcd.authority.sign("renewed")
        self.assertIn("store.tls_cert: in place", self.obeyed(machine, "reconfigure", *REACH))
        self.settle()

    def test_without_tls_ca_the_authorities_of_the_system_are_trusted(self):
        self.site.environment["SSL_CERT_FILE"] = str(self.etcd.authority.certificate)
        self.addCleanup(self.site.environment.pop, "SSL_CERT_FILE")
        self.restart_with(tls_ca=None)
        self.set("trusted", "by the system")

    def test_keys_in_the_formats_of_cfssl_and_kubeadm_are_read(self):
        authority = self.etcd.authority
        for kind in ("ec", "rsa"):
            certificate, key = authority.sign(kind, rsa=kind == "rsa")
            old = key.with_suffix(".old")
            subprocess.run(["openssl", "pkey", "-traditional", "-in", key, "-out", old], check=True)
            self.assertIn(f"BEGIN {kind.upper()} PRIVATE KEY", old.read_text())
            self.restart_with(tls_cert=certificate, tls_key=old)
            self.set("format", kind)

    def test_secrets_stay_out_of_status_log_and_bundle(self):
        machine = self.site["a"]
        bundle = machine.folder / "bundle.zip"
        shown = machine.koi("doctor", "--bundle", bundle).stdout + machine.said()
        shown += machine.koi("status", "-o", "json").stdout
        with zipfile.ZipFile(bundle) as archive:
            shown += "".join(archive.read(name).decode() for name in archive.namelist())
        self.assertIn("store.password_file", shown)
        self.assertNotIn(etcd_site.PASSWORD, shown)
        self.assertNotIn(self.etcd.settings["tls_key"].read_text().splitlines()[1], shown)
