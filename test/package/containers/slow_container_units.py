"""Existing units with Debian's Docker, Compose and Quadlets."""

from engine_case import EngineCase

from harness.debian import ROOT, eventually
from harness.engine_site import REGISTRY, write

ALONE = True

IMAGE = f"{REGISTRY}/plain:1"
ENGINE = "dockerd containerd containerd-shim-runc-v2"

FILES = {
    "/etc/systemd/system/single.service": f"""[Unit]
Requires=docker.service
After=docker.service
[Service]
ExecStartPre=-/usr/bin/docker rm -f single
ExecStart=/usr/bin/docker run --name single -v /mnt/log:/log -v /etc/hostname:/log-name {IMAGE}
ExecStop=/usr/bin/docker stop single
""",
    "/etc/systemd/system/shop.service": """[Unit]
Requires=docker.service
After=docker.service
[Service]
Type=oneshot
RemainAfterExit=yes
WorkingDirectory=/srv/shop
ExecStart=/usr/bin/docker compose up -d
ExecStop=/usr/bin/docker compose stop
""",
    "/srv/shop/compose.yml": f"""services:
  web:
    image: {IMAGE}
    volumes: ["/mnt/log:/log", "/etc/hostname:/log-name"]
""",
    "/etc/containers/systemd/quadlet.container": f"[Container]\nImage={IMAGE}\n",
}

CGROUP = "/sys/fs/cgroup/system.slice/quadlet.service"

# Freezes the Quadlet's Podman once it handles SIGTERM. systemd would undo a SIGSTOP.
FREEZE = f"""until pid=$(pgrep -f '^/usr/bin/podman run') && grep -q 'SigCgt:.*fff' /proc/$pid/status
do :; done
echo 1 >{CGROUP}/cgroup.freeze && echo $pid >/run/frozen
"""


def definition(unit, keys=""):
    return f"service {unit} {{ template systemd  unit {unit}.service  status_interval 1s  {keys} }}\n"


class UnitsTest(EngineCase):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        for machine in cls.machines.values():
            for path, text in FILES.items():
                write(machine, path, text)
            machine.run("systemctl daemon-reload && systemctl enable --now docker")
            machine.run(f"docker pull -q {IMAGE} && podman pull -q {IMAGE}")

    def setUp(self):
        for machine in self.machines.values():
            self.signal(machine, "CONT", ENGINE)
        self.site.network.heal()
        self.site.apply("time { auto_recover_time 5s }\n")
        super().setUp()

    def apply(self, unit, keys=""):
        said = self.site.apply("time { auto_recover_time 5s }\n" + definition(unit, keys))
        self.site.await_writer()
        self.site.await_ok()
        return said

    def cut_cable_while_docker_hangs(self):
        self.signal(self.machines[self.site.await_writer()], "STOP", ENGINE)
        self.cut_cable(lambda machine: self.signal(machine, "CONT", ENGINE))

    def test_the_guards_kill_a_container_of_docker_run(self):
        write(self.a, "/root/plain.conf", definition("single"))
        said = self.a.run("koi apply plain.conf --dry-run")
        self.assertRegex(said, "cannot kill.*`leftover docker/NAME`")
        said = self.apply("single", "leftover docker/single")
        self.assertRegex(said, "two masters.*hangs during a start.*class watchdog")
        self.cut_cable_while_docker_hangs()
        self.kill_daemon()

    def test_the_guards_kill_a_compose_project(self):
        self.apply("shop", "leftover docker/shop")
        self.cut_cable_while_docker_hangs()
        self.cut_cable()
        self.reboot()

    def test_no_demotion_is_confirmed_while_docker_hangs(self):
        """This is why class watchdog helps: the guards stop feeding the device."""
        self.apply("shop", "leftover docker/shop")
        master = self.machines[self.site.await_writer()]
        self.signal(master, "STOP", ENGINE)
        removal = f"timeout 3 {ROOT}/build/koi-guard remove docker/shop"
        done = master.attempt(removal)
        self.assertEqual(124, done.returncode, done.stdout)
        self.assertIn("Docker does not answer", done.stdout)
        self.assertNotEqual(0, master.attempt("pidof -x application").returncode)
        self.signal(master, "CONT", ENGINE)
        master.run(removal)
        self.await_status("DEGRADED", "no container or Compose project named shop runs")

    def test_a_restart_policy_is_a_problem_and_a_stray_container_is_stopped(self):
        self.apply("shop", "leftover docker/shop")
        standby = self.machines["b" if self.site.await_writer() == "a" else "a"]
        project = f"--label com.docker.compose.project=shop {IMAGE} sleep 600"
        stray = f"--name stray --label com.docker.compose.config-hash=1 {project}"
        standby.run(f"docker run -d --name other {project}")  # as from an image that Compose has built
        self.addCleanup(standby.run, "docker rm -f other")
        standby.run(f"docker create --restart=always {stray}")
        self.addCleanup(standby.run, "docker rm -f stray")
        self.await_status("DEGRADED", "restart policy is always", "docker update --restart=no stray")
        changed = "time { auto_recover_time 5s }\n" + definition("shop", "leftover docker/shop  priority 50")
        self.assertIn("Docker would start the container stray", self.site.apply(changed, refused=True))
        # A start fails if koi kills the container before Docker has finished.
        eventually(lambda: standby.attempt("docker start stray").returncode == 0, "the container starts")
        running = "docker ps --format '{{.Names}}'"
        eventually(lambda: standby.run(running) == "other\n", "koi stops the container on the standby")
        standby.run("docker update --restart=no stray")
        self.site.await_ok()

    def test_a_daemon_with_the_paths_of_the_snap_is_found_and_any_other_is_named(self):
        root, guard = "/var/snap/docker/common/var-lib-docker", f"{ROOT}/build/koi-guard"
        drop_in = "/run/systemd/system/docker.service.d/paths.conf"
        restart = "systemctl daemon-reload && systemctl reset-failed && systemctl restart docker"
        self.addCleanup(self.a.run, f"rm {drop_in} && {restart}")
        self.a.run(f"mkdir -p /run/snap.docker {root} && mount -t tmpfs none {root}")

        def run_docker(data, pid_file="/run/snap.docker/docker.pid"):
            command = f"dockerd -H fd:// --exec-root=/run/snap.docker --data-root={data} --pidfile={pid_file}"
            write(self.a, drop_in, f"[Service]\nExecStart=\nExecStart={command}\n")
            self.a.run(restart)

        def status():
            check = f"KOI_DOCKER=web {guard} service monitor 10000 root - systemd docker.service master"
            return self.a.attempt(check).stdout

        run_docker(root)
        self.a.run(f"docker run -d --name web --restart=always {IMAGE} sleep 600")
        self.assertIn("policy is always", self.a.attempt(f"{guard} service restart-policies web").stdout)
        self.assertNotRegex(status(), "MISSING|MOVED")
        self.a.run(f"{guard} remove docker/web")
        self.assertEqual("", self.a.run("docker ps -q"))
        self.a.run("docker rm web")
        run_docker(f"{root}/moved")
        self.assertIn(f"Bind-mount that folder on {root}\n", status())
        run_docker(root, "/run/other.pid")
        self.assertIn("koi finds no Docker daemon", status())

    def test_a_quadlet_has_one_master_also_if_podman_hangs_during_its_start(self):
        self.assertNotIn("two masters", self.apply("quadlet"))
        self.cut_cable()
        self.kill_daemon()
        target = self.machines["b" if self.site.await_writer() == "a" else "a"]
        write(target, "/root/freeze", FREEZE)
        target.run("systemd-run bash /root/freeze")
        self.a.run(f"koi move default {target.name} --no-wait")
        eventually(lambda: target.attempt("test -e /run/frozen").returncode == 0, "Podman is frozen")
        self.site.network.unplug(target.name, "lan")
        self.site.await_writer(but=target.name)
        left = target.attempt("grep -a . /proc/$(cat /run/frozen)/cmdline").stdout
        target.attempt(f"echo 0 >{CGROUP}/cgroup.freeze")
        self.assertNotIn("podman", left)
        self.site.network.heal()
        self.site.await_ok()
