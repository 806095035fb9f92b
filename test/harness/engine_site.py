"""Three Debian 13 machines with Podman, Docker and this checkout's koi, and a fourth with a registry.

Every container of Podman has the folder /log, which all machines share. The application appends its node
and a number of its run to /log/writes fifty times a second, so that two at once show as alternating lines.
"""

import contextlib
import itertools
import re
import shutil
import subprocess
import tempfile
from collections.abc import Callable
from pathlib import Path

from harness import debian
from harness.container import Container
from harness.debian import ROOT, eventually
from harness.network import Network

REGISTRY = "registry.example.com"

APPLICATION = r"""#!/bin/sh
trap 'exit 0' TERM
[ ! -e /broken ] || { echo "cannot load the module cart" >&2; exit 3; }
[ ! -e /brief ] || { sleep 9; echo "the migration failed" >&2; exit 4; }
httpd -p 8080 -h /www
read -r run </proc/sys/kernel/random/uuid
read -r node </log-name
while :; do echo "$node $run" >>/log/writes; usleep 20000; done
"""

NOTES = r"""#!/bin/sh
printf 'Content-Type: text/plain\r\n\r\n'
psql "$DATABASE_URL" -Atc 'SELECT note FROM notes' 2>&1
"""

# shop:1 and shop:2 work, shop:3 exits, shop:4 never passes its health check, and plain:1 has none.
# shop:5 exits after 9 s.
IMAGES = f"""set -e
mkdir -p root/bin root/tmp root/www/cgi-bin
cp /usr/bin/busybox /usr/lib/postgresql/*/bin/psql root/bin
for applet in $(busybox --list); do [ -e root/bin/$applet ] || ln -s busybox root/bin/$applet; done
cp -L --parents $(ldd root/bin/psql | grep -o '/[^ ]*') root
install application root/bin && install notes root/www/cgi-bin
echo 1 >root/www/index.html
tar -C root -c . | podman import -q --change 'CMD ["/bin/application"]' - {REGISTRY}/plain:1
build() {{
  printf 'FROM {REGISTRY}/plain:1\\nCOPY marker %s\\n%s\\n' "$2" \\
    'HEALTHCHECK --interval=2s --timeout=2s --retries=2 CMD echo SECRET; test ! -e /sick' >Containerfile
  echo "$1" >marker
  podman build -q --format docker --ignorefile <(printf '*\\n!marker\\n') -t "{REGISTRY}/shop:$1" .
  podman push -q "{REGISTRY}/shop:$1"
}}
podman push -q {REGISTRY}/plain:1
build 1 /www/index.html; build 2 /www/index.html; build 3 /broken; build 4 /sick; build 5 /brief
"""

# These machines have no cgroup controllers if their host mounts them as cgroup v1.
CONTAINERS_CONF = """[containers]
pids_limit = 0
volumes = ["/mnt/log:/log", "/etc/hostname:/log-name:ro"]
"""


def write(machine: Container, path: str, text: str) -> None:
    """Writes a file on a running machine."""
    file = Path(f"/proc/{machine.init}/root{path}")
    file.parent.mkdir(parents=True, exist_ok=True)
    file.write_text(text, encoding="utf-8")


def share_checkout(machine: Container, place: Path = ROOT) -> None:
    """From its next boot on, the machine has this checkout and its JDK."""
    java = re.findall(r'"([^"]*)/bin/java"', (ROOT / "build/launch/koi").read_text(encoding="utf-8"))[0]
    machine.share(ROOT, place)
    machine.share(java, java)


def install_checkout(machine: Container, place: Path = ROOT) -> None:
    """Gives a running machine that shares the checkout its programs and its unit."""
    shutil.copy(ROOT / "packaging/systemd/koinode.service", machine.home)
    machine.run(f"ln -s {place}/bin/koi /usr/bin && ln -s {place}/bin/koinode /usr/sbin")
    machine.run("mv koinode.service /etc/systemd/system && systemctl daemon-reload")


class EngineSite:
    node_names, registry_name = "abc", "d"

    def __init__(self, cleanup: contextlib.ExitStack, root: Path | None = None) -> None:
        self.cleanup = cleanup
        self.root = root or debian.engine_root()
        self.folder = Path(cleanup.enter_context(tempfile.TemporaryDirectory(dir=debian.CACHE.resolve())))
        (self.folder / "log").mkdir()
        self.writes = self.folder / "log/writes"
        self.writes.touch()
        self.writes.chmod(0o666)
        self.network = Network()
        cleanup.callback(self.network.remove)
        self.machines = {name: self.new_machine(name) for name in self.node_names}
        self.registry = self.new_machine(self.registry_name)
        self.fill_registry()
        for machine in self.machines.values():
            self.install_koi(machine)

    def install_koi(self, machine: Container) -> None:
        install_checkout(machine)

    def address(self, name: str) -> str:
        return f"192.0.2.{(self.node_names + self.registry_name).index(name) + 1}"

    def new_machine(self, name: str) -> Container:
        disk = self.folder / name
        machine = Container(name, self.root, disk, self.network.machine(name))
        self.cleanup.callback(machine.cut_power)
        (disk / "engines").touch()
        for storage in ("containers", "docker", "containerd"):  # an overlay cannot be stored on an overlay
            (disk / storage).mkdir()
            machine.share(disk / storage, f"/var/lib/{storage}")
        share_checkout(machine)
        machine.share(self.folder / "log", "/mnt/log")
        self.boot(machine)
        write(machine, "/etc/hosts", f"127.0.0.1 localhost\n{self.address(self.registry_name)} {REGISTRY}\n")
        write(machine, "/etc/containers/containers.conf", CONTAINERS_CONF)
        insecure = f'[[registry]]\nlocation = "{REGISTRY}"\ninsecure = true\n'
        write(machine, "/etc/containers/registries.conf.d/test.conf", insecure)
        write(machine, "/etc/docker/daemon.json", f'{{"insecure-registries": ["{REGISTRY}"]}}')
        return machine

    def boot(self, machine: Container) -> None:
        self.network.connect(machine.name, "lan", f"{self.address(machine.name)}/24")
        machine.boot()

    def reboot(self, name: str, meanwhile: Callable[[], object]) -> None:
        """Cuts the power. The new network namespace has none of the old one's addresses and rules."""
        machine = self.machines[name]
        self.network.disconnect(name, "lan")
        machine.cut_power()
        debian.run("ip", "netns", "delete", machine.namespace)
        self.network.namespaces.remove(machine.namespace)
        meanwhile()
        self.boot(machine)

    def fill_registry(self) -> None:
        settings = "version: 0.1\nstorage: {filesystem: {rootdirectory: /srv/images}}\nhttp: {addr: ':80'}\n"
        write(self.registry, "/root/registry.yml", settings)
        write(self.registry, "/root/application", APPLICATION)
        write(self.registry, "/root/notes", NOTES)
        self.registry.run("systemd-run -u registry docker-registry serve /root/registry.yml")
        eventually(lambda: self.registry.attempt("curl -f localhost/v2/").returncode == 0, "the registry")
        self.registry.run(IMAGES)

    def form_cluster(self) -> None:
        a, *others = self.machines.values()
        joins = re.findall(r"koi join \S+", a.run("mkdir -p /etc/koi/services && cd /etc/koi && koi init"))
        a.run("systemctl enable --now koinode")
        for machine, join in zip(others, joins, strict=False):
            machine.run(
                f"mkdir -p /etc/koi/services && cd /etc/koi && {join} && systemctl enable --now koinode"
            )
        self.await_ok()

    def await_ok(self) -> None:
        self.machines["a"].run("koi status --wait 3m")

    def apply(self, definition: str, refused: bool = False, options: str = "--settle 2s") -> str:
        """Returns what `koi apply` prints."""
        write(self.machines["a"], "/root/cluster.conf", definition)
        done = self.machines["a"].attempt(f"koi apply cluster.conf --yes {options}")
        assert done.returncode == int(refused), done.stdout
        return str(done.stdout)

    def start(self, command: str) -> subprocess.Popen[bytes]:
        """Starts a command on a, and discards what it prints to its standard output."""
        words = self.machines["a"].command(command)
        return subprocess.Popen(words, stdout=subprocess.DEVNULL, env=debian.ENVIRONMENT)

    def runs(self) -> list[str]:
        """The runs of the application, in the order of their writes. One that overlapped is there twice."""
        lines = self.writes.read_text(encoding="utf-8").split("\n")[:-1]
        return [line for line, _ in itertools.groupby(lines)]

    def await_writer(self, but: str = "") -> str:
        """Waits for a new write of a node other than `but`, and returns that node."""
        size = self.writes.stat().st_size

        def found() -> str:
            node = self.runs()[-1][0] if self.writes.stat().st_size > size + 100 else but
            return node if node != but else ""

        return str(eventually(found, f"a node other than '{but}' writes"))
