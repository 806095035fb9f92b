"""The template container and its how-to page, with Debian's Podman."""

import json
import time
from urllib.parse import urlsplit

from engine_case import EngineCase

from harness.debian import ROOT, eventually
from harness.engine_site import REGISTRY, write
from walkthrough import Walkthrough


ALONE = True


def definition(keys, image="plain:1"):
    return f"service app {{\n template container\n image {REGISTRY}/{image}\n {keys}\n}}\n"


class PageTest(EngineCase):
    def assert_serves(self, version):
        def get(path):
            return self.site.registry.attempt(f"curl -sm 2 http://192.0.2.12/{path}").stdout

        eventually(lambda: get("cgi-bin/notes") == "still here\n", "the application reads its database")
        self.assertEqual(f"{version}\n", get(""))

    def test_the_application_survives_four_faults_and_broken_images(self):
        for machine in self.machines.values():
            machine.run('pg_createcluster --start "$(ls /usr/lib/postgresql)" main')
        page = Walkthrough("how-to/containers.md", self.machines).until("## 3.")
        self.assert_serves(1)
        example = (ROOT / "examples/container/cluster.conf").read_text(encoding="utf-8")
        write(self.a, "/root/example.conf", example)
        self.assertIn("Nothing to do", self.a.run("koi apply example.conf"))
        page.until("## Go back")
        self.assert_serves(2)
        self.assert_gets_a_new_password_in_secret()
        self.survive_broken_images_and_faults()

    def assert_gets_a_new_password_in_secret(self):
        self.a.run("koi database rotate-password --yes")
        self.site.await_ok()
        self.assert_serves(2)
        master = self.machines[self.site.await_writer()]
        url = master.run("podman exec koi-web.shop sh -c 'echo $DATABASE_URL'")
        self.assertIn("sslmode=verify-full", url)
        public = master.run("ps axww; koi status --json; journalctl -o cat")
        self.assertNotIn(urlsplit(url).password, public)

    def survive_broken_images_and_faults(self):
        working = self.a.run("cat cluster.conf")
        for tag, cause in (("3", "cannot load the module cart"), ("4", "its health check")):
            self.assertIn(cause, self.site.apply(working.replace("shop:2", f"shop:{tag}"), refused=True))
            self.assert_serves(2)
            self.site.await_ok()

        self.site.registry.run("systemctl stop registry")
        for fault in (self.cut_cable, self.kill_daemon, self.freeze_engine, self.reboot):
            fault()
            self.assert_serves(2)
        self.assertIn("Nothing to do", self.site.apply(working))

    def freeze_engine(self):
        self.signal(self.machines[self.site.await_writer()], "STOP", "conmon podman")
        self.cut_cable(lambda machine: self.signal(machine, "CONT", "conmon podman"))


class TemplateTest(EngineCase):
    def master(self):
        return self.machines[self.site.await_writer()]

    def inside(self, command):
        return self.master().run(f"podman exec koi-default.app {command}")

    def test_mistakes_are_refused_with_their_cause(self):
        for text, cause in (
            (definition("", "plain:9"), r"cluster.conf:3.*cannot download .*plain:9.*manifest unknown"),
            (definition("", "plain:1@sha256:" + "0" * 64), "on a, b, c: image: cannot download"),
            (definition("").replace(REGISTRY, "localhost"), "podman load"),
            (definition("volume /srv/none:/data"), "/srv/none does not exist"),
            (definition("volume data:/data"), "a named volume would stay behind"),
            (definition("volume /srv"), "expected SOURCE:TARGET"),
            (definition("volume /srv:/data:fast"), "invalid option .*fast"),
            (definition("publish 80:http"), "Podman refuses the container: .*port"),
            (definition("options --restart=always"), "could run beside another master's"),
            (definition("options --memory=1g"), "would have no effect"),
            (definition("options --read-onyl"), "unknown flag: --read-onyl"),
            (definition('command "a | b"'), "needs a shell"),
        ):
            with self.subTest(cause):
                self.assertRegex(self.site.apply(text, refused=True), cause)

    def test_text_stays_text_and_a_user_reads_the_secret(self):
        text = "$(touch /run/hurt) `id` 'a' *  b "
        script = r"printf [%s] \"$@\" >/dev/shm/words; exec application"
        said = self.site.apply(
            definition(
                f"""environment {{ TEXT "{text}"  LINES "1\\n2"  PATH /bin:/opt  API_TOKEN very-private }}
                command "sh -c '{script}' - '$HOME; *' '' \\"it's\\""
                user 1000
                secret key {{ text hidden }}
                volume key:/run/secrets/key
                volume /srv:/data"""
            )
        )
        self.assertIn("/srv stays behind at a failover", said)
        self.assertNotIn("very-private", said + self.a.run("koi export"))
        variables = self.inside("""sh -c 'printf "[%s]" "$TEXT" "$LINES" "$PATH" "$API_TOKEN"'""")
        self.assertEqual(f"[{text}][1\n2][/bin:/opt][very-private]", variables)
        self.assertEqual("[$HOME; *][][it's]", self.inside("cat /dev/shm/words"))
        self.assertEqual("hidden", self.inside("cat /run/secrets/key"))
        self.assertEqual("1000\n", self.inside("id -u"))
        self.master().run("test ! -e /run/hurt")
        losses = json.loads(self.a.run("koi simulate --all -o json"))
        impact, root = losses["impacts"]
        self.assertEqual("unknown", root["kind"])
        self.assertIn("would lose the files of the local volume /srv", impact["text"])
        self.assertIn("Data that koi does not replicate is at risk", losses["summary"])

    def test_all_nodes_get_what_the_tag_meant_when_it_was_set(self):
        def push(version):
            self.site.registry.run(f"podman push -q {REGISTRY}/shop:{version} {REGISTRY}/shop:latest")

        def assert_everywhere(version):
            for name in "abc":
                self.a.run(f"koi move default {name}")
                self.assertEqual(f"{version}\n", self.inside("cat /www/index.html"))

        push(2)
        self.machines["b"].run(f"podman pull -q {REGISTRY}/shop:latest")
        push(1)
        self.site.apply(definition("", "shop:latest"))
        assert_everywhere(1)
        push(2)
        self.assertIn("Nothing to do", self.site.apply(definition("", "shop:latest")))

        self.site.registry.run("systemctl kill --signal=STOP registry")
        self.machines["b"].run("podman rmi --all --force")
        self.await_status("DEGRADED", "is missing")
        self.site.registry.run("systemctl kill --signal=CONT registry")
        self.site.await_ok()
        assert_everywhere(1)

        self.a.run(f"koi service set app image={REGISTRY}/shop:latest --cluster --yes")
        assert_everywhere(2)

    def test_an_image_that_was_built_on_the_node_or_is_in_no_registry(self):
        self.a.run(f"podman pull -q {REGISTRY}/plain:1")
        self.a.run(f"podman create --name base {REGISTRY}/plain:1 && podman commit -q base localhost/own:1")
        self.a.run(f"podman tag localhost/own:1 {REGISTRY}/own:1 && podman push -q {REGISTRY}/own:1")
        local = definition("", "own:1").replace(REGISTRY, "localhost")
        self.assertIn("on b, c: image: this node lacks", self.site.apply(local, refused=True))
        self.site.apply(definition("", "own:1"))
        self.site.await_writer()
        self.site.apply(local)
        self.site.await_writer()

    def test_a_crash_and_a_failing_health_check_move_the_group(self):
        self.site.apply(definition("", "shop:1"))
        master = self.master()
        master.run("podman exec koi-default.app touch /sick")
        self.site.await_writer(but=master.name)
        public = self.a.attempt("koi failures; koi events; koi failovers 3; koi status -o json").stdout
        self.assertIn("failed 2 health checks: exit code 1", " ".join(public.split()))
        self.assertNotIn("SECRET", public)
        self.assertIn("SECRET", self.a.run(f"koi logs app --node {master.name}"))
        self.site.await_ok()
        master = self.master()
        master.run("podman kill koi-default.app")
        self.site.await_writer(but=master.name)
        self.site.await_ok()

    def test_a_check_that_fails_after_its_time_limit_moves_the_group(self):
        self.site.apply(definition('health_command "test ! -e /sick || { sleep 2.3; exit 1; }"', "shop:1"))
        master = self.master()
        master.run("podman exec koi-default.app touch /sick")
        self.site.await_writer(but=master.name)
        self.site.await_ok()

    def test_a_slow_start_a_new_volume_and_a_port_that_a_standby_lacks(self):
        for machine in self.machines.values():
            machine.run("mkdir -p /srv/disk && mount -t tmpfs none /srv/disk && mkdir /srv/disk/new")
            self.addCleanup(machine.run, "umount -l /srv/disk")
        slow = "start_seconds 30  command \"sh -c 'touch /sick; sleep 8; rm /sick; exec application'\""
        self.site.apply(definition(f"publish 80:8080  volume /srv/disk/new:/data  {slow}", "shop:1"))
        self.site.await_ok()
        standby = self.machines["b" if self.master() is self.a else "a"]
        standby.run("rmdir /srv/disk/new && systemd-run -u other systemd-socket-activate -l 80 true")
        self.await_status("DEGRADED", "TCP port 80 is in use", "CONTAINER_PORT_IN_USE")
        standby.run("systemctl stop other")
        self.site.await_ok()
        self.a.run(f"koi move default {standby.name}")
        standby.run("test -d /srv/disk/new")

    def test_an_idle_container_calls_no_podman_and_moves_while_podman_hangs(self):
        self.site.apply(definition("publish 80:8080"))
        self.site.await_ok()
        master = self.master()
        write(master, "/usr/local/bin/podman", "#!/bin/sh\necho called >>/run/calls\nexec sleep 600\n")
        master.run("chmod +x /usr/local/bin/podman")
        self.addCleanup(master.run, "rm -f /usr/local/bin/podman")
        time.sleep(3)
        master.run("test ! -e /run/calls")
        self.a.run(f"koi move default {'b' if master is self.a else 'a'}")
        self.site.await_writer(but=master.name)
        self.await_status("DEGRADED", "Podman does not answer")
        master.run("rm /usr/local/bin/podman")
        self.site.await_ok()
        eventually(lambda: master.run("podman ps -aq --filter name=koi-") == "", "the container is removed")

    def test_lost_firewall_rules_are_restored_or_the_group_moves(self):
        def await_answer(machine):
            get = f"curl -sm 2 192.0.2.{ord(machine.name) - 96}"
            eventually(lambda: self.site.registry.attempt(get).stdout == "1\n", "the port answers")

        driver = "/etc/containers/containers.conf.d/driver.conf"
        write(self.machines["c"], driver, '[network]\nfirewall_driver = "iptables"\n')
        self.addCleanup(self.machines["c"].run, f"rm {driver}")
        self.site.apply(definition("publish 80:8080  publish 81:9  publish 5300-5301:53-54/udp"))
        for name in "cb":
            self.a.run(f"koi move default {name}")
            master = self.machines[name]
            process = master.run("pidof conmon")
            for _ in range(2):
                master.run("systemctl restart nftables")
                await_answer(master)
            self.site.await_ok()
            self.assertEqual(process, master.run("pidof conmon"))
        self.assertIn("the firewall rules for the published ports", master.run("journalctl -u koinode"))

        refusing = '#!/bin/sh\n[ "$1" = network ] || exec /usr/bin/podman "$@"\necho Error: broken; exit 1\n'
        write(master, "/usr/local/bin/podman", refusing)
        self.addCleanup(master.run, "rm /usr/local/bin/podman")
        master.run("chmod +x /usr/local/bin/podman && systemctl restart nftables")
        await_answer(self.machines[self.site.await_writer(but=master.name)])
        self.assertIn("published ports: broken", " ".join(self.a.attempt("koi failures").stdout.split()))
        self.site.await_ok()

    def test_a_start_that_hangs_cannot_finish_after_the_failover(self):
        self.site.apply(definition("publish 80:8080"))
        self.site.await_ok()
        master = self.master().name
        target = self.machines["b" if master == "a" else "a"]
        stopping = '#!/bin/sh\ncase "$*" in *" create "*) touch /run/hangs; kill -STOP $$ ;; esac\n'
        target.run("mv /usr/bin/crun /usr/bin/crun.real")
        self.addCleanup(target.run, "[ ! -e /usr/bin/crun.real ] || mv /usr/bin/crun.real /usr/bin/crun")
        write(target, "/usr/bin/crun", stopping + 'exec /usr/bin/crun.real "$@"\n')
        target.run("chmod +x /usr/bin/crun")
        self.a.run(f"koi move default {target.name} --no-wait")
        eventually(lambda: target.attempt("rm /run/hangs").returncode == 0, "the start hangs")
        self.site.network.unplug(target.name, "lan")
        self.site.await_writer(but=target.name)
        self.assertNotEqual(0, self.signal(target, "CONT", "-x crun conmon").returncode)
        target.run("mv /usr/bin/crun.real /usr/bin/crun")
        self.site.network.heal()
        self.site.await_ok()
        self.a.run(f"koi move default {target.name}")
        self.assertEqual("1\n", self.site.registry.run(f"curl -sm 5 192.0.2.{ord(target.name) - 96}"))

    def test_the_container_is_handed_back_as_a_unit(self):
        self.site.apply(
            definition('environment { A "b c" }  secret key { text k }  volume key:/key').replace(
                "app", "kept"
            )
        )
        master = self.master()
        self.a.run("koi service hand-back kept --yes")
        self.addCleanup(master.run, "systemctl disable --now kept-standalone")
        self.site.await_writer()
        self.assertIn("kept-standalone", master.run("cat /proc/$(pidof conmon)/cgroup"))
        self.assertEqual("b c\nk", master.run("podman exec koi-default.kept sh -c 'echo $A; cat /key'"))


class BadReleaseTest(EngineCase):
    def test_an_image_that_crashes_late_is_taken_back_or_named_with_its_rollback(self) -> None:
        def web(image: str) -> str:
            return "group web {\n" + definition("status_interval 1s", image) + "}\n"

        self.site.apply(web("shop:1"))
        self.assertNotIn("ongoing", self.a.run("koi failovers"))
        said = self.site.apply(web("shop:5"), refused=True, options="")
        self.assertIn("watched on its master for 30 s", said)
        self.assertIn("the migration failed", said)
        self.site.await_writer()
        self.site.await_ok()

        self.site.apply(web("shop:5"), options="--settle 0")
        self.await_status("times since revision 3", "koi config rollback 1")
        self.a.run("koi config rollback 1")
        self.site.await_writer()
        self.site.await_ok()
