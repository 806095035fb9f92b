"""The template dns with real daemons and BIND, in routed subnets."""

import os
import re
import shutil
import time
import unittest

from definition_case import DefinitionCase, witness
from manual import blocks, run_block
from pair_case import PairCase

from harness.bind import NAME, PROGRAMS, NameServer
from harness.case import ClusterCase, configuration, lacking
from harness.machines import now
from harness.network import run
from harness.pgclient import Connection
from harness.postgresql_site import PostgresqlSite, missing_for_postgresql
from harness.routed import ROUTER, RoutedSite, RoutedSubnets

PAGE = "templates/dns.md"
TXT = f"_koi.{NAME}"
NORMAL = "time {\n  profile normal\n}\n"
UNREACHABLE, OUTDATED, CLAIMED = "DNS_SERVER_UNREACHABLE", "DNS_NAME_OUTDATED", "DNS_NAME_CLAIMED"

# While the file exists, this machine's updates go there, as if the network held them back.
HOLDING_NSUPDATE = """\
#!/bin/sh
held={folder}/held-$(hostname)
[ -e "$held" ] || exec {nsupdate} "$@"
cat >"$held.new" && mv "$held.new" "$held"
exit 2
"""


class DnsCase(ClusterCase):
    @classmethod
    def name_server(cls, who, address):
        if missing := [name for name in PROGRAMS if shutil.which(name) is None]:
            raise unittest.SkipTest(f"missing: {', '.join(missing)}")
        cls.key = cls.site.folder / "koi.key"
        if not cls.key.exists():
            cls.key.write_text(run("tsig-keygen", "koi"))
            cls.key.chmod(0o600)
        manual = blocks(PAGE, "Prepare the name server")[1:]
        server = NameServer(cls.site.network.machine(who), address, cls.site.folder / who, cls.key, manual)
        cls.addClassCleanup(server.stop)
        server.start()
        return server

    def service(self, *more, **changed):
        """The manual's, with further lines and other values."""
        text = blocks(PAGE, "Add the service", **{"10.9.0.53": self.bind.address})[0]
        for key, value in changed.items():
            text = re.sub(rf"(?m)^  {key} .*", f"  {key} {value}", text)
        return text.replace("template dns\n", "\n".join(("template dns", *more, "")))

    def problems(self, name):
        found = (self.site[name].status() or {}).get("problems", [])
        return {problem["code"]: problem for problem in found}

    def await_problem(self, name, code):
        return self.eventually(lambda: self.problems(name).get(code), f"{name} reports {code}")

    def await_name(self, *addresses, kind="A", server=None):
        ask = (server or self.bind).ask
        self.eventually(lambda: ask(kind=kind) == sorted(addresses), f"the name has {addresses}")

    def reset(self, name):
        """Runs the command of the advice, which is also the manual's."""
        advice = self.await_problem(name, CLAIMED)["next"]
        (command,) = re.findall(r"`([^`]+)`", advice)
        self.assertEqual(blocks(PAGE, "Reset the epoch")[0].strip(), command)
        self.assertIn(f"on {name}", advice)
        return run_block(self, self.site[name], command)

    def failure_logs(self):
        return super().failure_logs() + "\n--- BIND\n" + "\n".join(self.bind.log().splitlines()[-25:])


class RoutedTest(DnsCase, DefinitionCase):
    @classmethod
    def build(cls):
        network = cls.site.network
        cls.subnets = RoutedSubnets(network)
        forward = "echo 1 >/proc/sys/net/ipv6/conf/all/forwarding"
        run("ip", "netns", "exec", network.machine(ROUTER), "sh", "-c", forward)
        for number, who in enumerate((*cls.names, "ns", "ns2"), 1):
            cls.subnets.attach(who, number)
            for host, address, device in ((ROUTER, "fe", f"net{number}"), (who, "1", "lan")):
                words = f"address add fd09:{number}::{address}/64 dev {device} nodad"
                run("ip", "-n", network.machine(host), *words.split())
            run(
                "ip", "-n", network.machine(who), "-6", "route", "add", "default", "via", f"fd09:{number}::fe"
            )
        cls.address = cls.subnets.addresses
        transport = ", ".join(cls.address[name] for name in cls.names)
        for machine in cls.site.machines.values():
            machine.configure(configuration(transport, "runner true", cls.cluster, cls.rest))
            machine.conf.chmod(0o600)
        cls.bind = cls.name_server("ns", cls.address["ns"])
        wrapper = cls.site.folder / "bin/nsupdate"
        wrapper.parent.mkdir()
        wrapper.write_text(HOLDING_NSUPDATE.format(folder=cls.site.folder, nsupdate=shutil.which("nsupdate")))
        wrapper.chmod(0o755)
        cls.site.environment["PATH"] = f"{wrapper.parent}:{os.environ['PATH']}"

    def setUp(self):
        self.bind.start()
        self.first = self.begin_with(witness() + self.service())
        self.other = self.site.others(self.first)[0].name
        self.await_name(self.address[self.first])

    def change_in_place(self, *more, **changed):
        since = now()
        self.assertEqual("done", self.apply(witness() + self.service(*more, **changed))["state"])
        self.assertEqual([], self.site.log.moves(since))

    def await_successor(self, since, fault):
        promotion = self.promoted(since, other_than=self.first)
        self.await_name(self.address[promotion.node])
        print(
            f"\n{fault}: promotion after {promotion.seconds - since:.2f} s, name after {now() - since:.2f} s"
        )
        return promotion.node

    def cut_power(self):
        self.site.network.unplug(self.first, self.subnets.switch(self.first))
        since = now()
        self.site[self.first].kill()
        return self.await_successor(since, "power cut")

    def move(self, target):
        """Returns the seconds from the order to the promotion."""
        since = now()
        answer = self.site[target].ask("move", 60, group="default", node=target, timeoutMillis=50_000)
        self.assertEqual(0, answer["code"], answer)
        return self.promoted(since).seconds - since

    def test_the_name_follows_a_power_cut(self):
        lookup = blocks(PAGE, "Add the service", **{"10.9.0.53": self.bind.address})[1]
        self.assertEqual(self.address[self.first], run_block(self, self.site["a"], lookup).strip())
        successor = self.cut_power()
        self.assertEqual(successor, self.settle())
        self.assertEqual([self.address[successor]], self.bind.ask())

    def test_a_partitioned_master_that_still_reaches_the_server_leaves_the_name_to_its_successor(self):
        since = now()
        self.site.network.block_udp(self.first, self.subnets.switch(self.first))
        successor = self.await_successor(since, "partition")
        serial = self.bind.serial()
        time.sleep(6)
        self.assertEqual(successor, self.settle())
        self.assertEqual(serial, self.bind.serial())

    def test_the_server_rejects_the_late_update_of_a_former_master(self):
        held = self.site.folder / f"held-{self.first}"
        held.touch()
        self.addCleanup(held.unlink, missing_ok=True)
        self.bind.update(f"update delete {NAME} A")
        update = self.eventually(held.read_text, "the master sends an update")
        self.bind.send(update)
        self.assertEqual([self.address[self.first]], self.bind.ask(), "in time it is accepted")
        successor = self.cut_power()
        self.assertRaisesRegex(RuntimeError, "NXRRSET", self.bind.send, update)
        self.assertEqual([self.address[successor]], self.bind.ask())

    def test_a_silent_server_is_a_problem_and_delays_nothing(self):
        since = now()
        self.site.network.unplug("ns", self.subnets.switch("ns"))
        self.await_problem(self.other, UNREACHABLE)
        self.assert_nothing_moves(since, 8)
        self.assertNotIn(OUTDATED, self.problems(self.first), "the name is still right")
        # The second move interrupts the new master's first check, which waits for the server.
        for target in (self.other, self.first, self.other):
            self.assert_in_time(self.move(target), 2)
        self.assertEqual("critical", self.await_problem(self.other, OUTDATED)["severity"])
        self.assertIn(
            "does not answer", self.site["a"].koi("apply", self.file(self.service("port 54"))).stdout
        )
        self.change_in_place("ttl 6")
        since = now()
        self.site.network.heal()
        self.await_name(self.address[self.other])
        print(f"\nserver back: name after {now() - since:.2f} s")
        self.assertEqual(self.other, self.settle())

    def test_the_master_repairs_what_someone_has_changed(self):
        text = self.bind.ask(TXT, "TXT")
        odd = r'"x\"; $(id) & \010send" "y"'
        self.bind.update(f"update add {NAME} 900 A 10.9.7.7", f"update add {NAME} 900 AAAA fd09:7::7")
        self.await_name(self.address[self.first])
        self.assertEqual([], self.bind.ask(kind="AAAA"))
        self.eventually(lambda: f"pointed {NAME}" in self.obeyed(self.site[self.first], "events"), "an event")
        self.bind.update(f"update add {TXT} 900 TXT {odd}")
        self.eventually(lambda: self.bind.ask(TXT, "TXT") == text, "the TXT record is repaired")
        self.bind.restart_with('* A 10.9.7.7\n* TXT "v=spf1 -all"\n')
        self.await_name(self.address[self.first])
        self.assertEqual(text, self.bind.ask(TXT, "TXT"))
        self.bind.restart_with("db CNAME ns\n")
        self.eventually(lambda: "is a CNAME" in str(self.problems(self.first)), "the CNAME is named")
        self.bind.restart_with("")
        self.await_name(self.address[self.first])

    def test_the_name_of_another_cluster_is_taken_only_by_order(self):
        foreign = 'db A 10.9.7.7\n_koi.db TXT "koi cluster=other epoch=1 group=default node=z"\n'
        self.bind.restart_with(foreign)
        self.await_problem(self.first, OUTDATED)
        self.assertEqual(["10.9.7.7"], self.bind.ask())
        self.assertIn(self.address[self.first], self.reset(self.first))
        self.assertEqual([self.address[self.first]], self.bind.ask())
        self.assertEqual(self.first, self.settle())
        self.assertEqual([], list(self.site.folder.glob("*/run/services/default/dns/reset")))

        self.apply(witness(), "--yes")
        self.bind.restart_with(foreign)
        apply = ("apply", self.file(witness() + self.service()))
        self.assertIn("of another cluster; if that group is gone", self.site["a"].koi(*apply).stdout)
        (delete,) = blocks(PAGE, "Take over the name of another cluster", **{"10.9.0.53": self.bind.address})
        run_block(self, self.site["a"], delete)
        self.assertIn("already, which koi replaces", self.obeyed(self.site["a"], *apply))
        self.await_name(self.address[self.first])

    def test_a_second_group_cannot_have_the_name(self):
        copy = "group copy {\n" + self.service() + "}\n"
        done = self.site["a"].koi("apply", self.file(witness() + self.service() + copy), "--yes")
        self.assertEqual(1, done.returncode, done.stdout)
        self.assertIn(f"last written by {self.first} for the group default; if that group", done.stdout)

    def test_bad_input_is_refused_and_the_key_is_never_shown(self):
        key = self.key.read_text()
        secret = re.search(r'secret "(.*)"', key)[1]
        self.file(run("tsig-keygen", "koi"), "other.key")
        self.file(key.replace(secret, secret[1:]), "damaged.key")
        self.file(key, "open.key")
        before, serial, said = self.history(), self.bind.serial(), ""
        for text, cause in (
            (self.service(secret="koi.key { from other.key }"), "key_file: the name server"),
            (self.service(secret="koi.key { from damaged.key }"), "holds no usable TSIG key"),
            (self.service("file open.key { }", key_file="open.key"), "write 'secret' instead of 'file'"),
            (self.service(name='"db.example.com 5 A 10.9.7.7"'), "name: expected a DNS name"),
            (self.service(name="www.example.com"), "refuses to update www.example.com"),
            (self.service(name="db.example.org"), "no authoritative answer for db.example.org"),
            (self.service(name="db.eu.example.com"), "has no zone eu.example.com"),
            (self.service("zone example.org"), "zone: db.example.com is not in the zone"),
            (self.service(server=self.address["ns2"]), "does not answer on TCP port 53"),
            (self.service(server="ns.example.com"), "server: expected the IPv4 or IPv6 address"),
        ):
            done = self.site["a"].koi("apply", self.file(witness() + text), "--yes")
            self.assertEqual(1, done.returncode, done.stdout)
            self.assertRegex(done.stdout, rf"cluster.conf:\d+:\d+: service dns .*{re.escape(cause)}")
            said += "" if "open.key" in text else done.stdout
        self.assertEqual((before, serial), (self.history(), self.bind.serial()))
        for words in (("status", "-o", "json"), ("export",), ("events",)):
            said += self.site[self.first].koi(*words).stdout
        self.assertNotIn(secret[1:-1], said + "".join(each.said() for each in self.site.running()))

    def test_ipv6_and_a_second_primary(self):
        second = self.name_server("ns2", self.address["ns2"])
        self.addCleanup(second.stop)
        ipv6 = {name: f"fd09:{number}::1" for number, name in enumerate(self.names, 1)}
        self.change_in_place(server="fd09:4::1")
        self.await_name(ipv6[self.first], kind="AAAA")
        self.assertEqual([], self.bind.ask())
        both = [
            f'node {name} {{ address "{self.address[name]}, {ipv6[name].upper().replace("::", ":0::0")}" }}'
            for name in self.names
        ]
        self.change_in_place(*both, server=f'"{second.address}, fd09:4::1"')
        self.await_name(self.address[self.first], server=second)
        self.settle()
        second.stop()
        self.move(self.other)
        self.await_name(ipv6[self.other], kind="AAAA")
        self.assertEqual([self.address[self.other]], self.bind.ask())
        self.await_problem(self.other, UNREACHABLE)
        self.assertNotIn(OUTDATED, self.problems(self.other))
        second.start()
        self.await_name(ipv6[self.other], kind="AAAA", server=second)
        self.settle()

    def test_the_name_waits_for_a_slow_promotion_whatever_the_priorities(self):
        master = self.begin_with(witness() + self.service("priority 0"))
        target = self.site.others(master)[0]
        self.await_name(self.address[master])
        target.order("promote", "takes 7")
        self.addCleanup(target.order, "promote", None)
        since = now()
        self.obeyed(target, "move", "default", target.name, "--no-wait")
        self.await_name(self.address[target.name])
        self.assertGreater(now() - self.promoted(since).seconds, 7)

    def test_a_hand_back_leaves_the_name(self):
        said = self.obeyed(self.site["a"], "service", "hand-back", "dns", "--yes")
        self.assertIn(
            f"no longer follows the master: check that it points to {self.address[self.first]}", said
        )
        self.assertEqual([self.address[self.first]], self.bind.ask())
        for name in self.names:
            (self.etc_of_daemon(name) / "koi-handed-back/default/dns.report").unlink()


class PairTest(DnsCase, PairCase):
    def test_epochs_fall_when_both_nodes_have_continued_alone(self):
        self.site.network.connect("ns", "lan", "10.9.0.53/24")
        self.bind = self.name_server("ns", "10.9.0.53")
        self.create_pair("manual")
        for machine in self.site.running():
            self.obeyed(machine, "service", "add", "dns", NAME, "server=10.9.0.53", f"key_file={self.key}")
        first, second = self.await_ok()
        self.power_off(first.name)
        # A node begins its generations above its last, so the one that founds fewer stores stays below.
        for _ in range(3):
            self.power_off(second.name)
            second.start()
            self.continue_alone(second)
        self.eventually(lambda: self.has_epoch_of(second), "the record has the new epoch")
        self.power_off(second.name)
        first.start()
        self.continue_alone(first)
        self.await_problem(first.name, CLAIMED)
        self.assertIn(f"node={second.name}", self.bind.ask(TXT, "TXT")[0])
        self.reset(first.name)
        self.assertTrue(self.has_epoch_of(first))
        self.assertEqual([f"10.9.0.{self.names.index(first.name) + 1}"], self.bind.ask())
        self.eventually(lambda: not {CLAIMED, OUTDATED} & set(self.problems(first.name)), "the problems end")

    def continue_alone(self, machine):
        self.follow_advice(machine, "does not answer, so")
        self.await_master(machine)

    def has_epoch_of(self, machine):
        return f"epoch={machine.status()['groups'][0]['epoch']} " in str(self.bind.ask(TXT, "TXT"))

    def judge(self):
        """The epochs are meant to fall."""


class GatewayTest(DnsCase):
    names = ("a",)

    def test_a_gateway_pair_refuses_the_template(self):
        self.site.network.connect("ns", "lan", "10.9.0.53/24")
        self.bind = self.name_server("ns", "10.9.0.53")
        machine = self.site["a"]
        machine.conf.unlink()
        words = (
            "init --name a --address a=10.9.0.1,b=10.9.0.2 --tiebreak gateway 10.9.0.53 -f /etc/koi/koi.conf"
        )
        self.obeyed(machine, *words.split())
        definition = self.site.folder / "cluster.conf"
        definition.write_text(self.service())
        for command in (
            ("apply", str(definition), "--local"),
            ("service", "add", "dns", NAME, "server=10.9.0.53", f"key_file={self.key}"),
        ):
            done = machine.koi(*command)
            self.assertEqual(1, done.returncode, done.stdout)
            self.assertIn("tiebreak gateway does not allow the template dns", done.stdout)
        self.assertEqual([], list(machine.folder.glob("etc/services/*dns*")))


class DatabaseSite(RoutedSite, PostgresqlSite):
    pass


class PostgresqlTest(DnsCase, DefinitionCase):
    @classmethod
    def setUpClass(cls):
        if (reason := lacking() or missing_for_postgresql()) is not None:
            raise unittest.SkipTest(reason)
        cls.site = DatabaseSite(cls.names)
        cls.addClassCleanup(cls.site.remove)
        cls.site.subnets.attach("ns", 8)
        cls.bind = cls.name_server("ns", cls.site.address("ns"))
        cls.site.install(NORMAL, services=False)

    def write(self, address, statement):
        target = f"host={address} user=app password=app-secret dbname=app"
        with Connection(target, 60, self.site.network.machine("client")) as connection:
            connection.query(statement)

    def test_the_first_write_to_a_new_address_succeeds(self):
        self.settle()
        self.apply("service postgresql { template postgresql  clients 10.9.9.0/24 }\n" + self.service())
        master = self.site.await_replicating()
        self.site.psql(master, "CREATE ROLE app LOGIN PASSWORD 'app-secret'", "CREATE DATABASE app OWNER app")
        self.await_name(old := self.site.address(master))
        self.write(old, "CREATE TABLE rows (id int)")
        since = now()
        self.site.power_off(master)
        (new,) = self.eventually(lambda: set(self.bind.ask()) - {old}, "the name has another address")
        print(f"\nPostgreSQL, power cut: name after {now() - since:.2f} s")
        self.write(new, "INSERT INTO rows VALUES (1)")
