"""What the programs that write test/fixtures share."""

import gzip
import json
import subprocess
from pathlib import Path

import level1

from harness.machines import ROOT

# Stands in for the successor: copies the state that the daemon offers, and refuses it.
SUCCESSOR = """#!/usr/bin/python3
import shutil, socket, sys
with socket.socket(socket.AF_UNIX) as link:
    link.connect(sys.argv[2])
    link.makefile().readline()
    shutil.copy("/run/koi/handover.state", "/run/koi/offered")
    link.sendall(b"refused only a copy was wanted\\n")
"""


# Each gets a group of its own. The template systemd needs a running systemd, and writes no script.
TEMPLATES = [
    "vip 10.9.0.100/24 interface=lan",
    "nginx /etc/koi/nginx.conf",
    "haproxy /etc/koi/haproxy.cfg",
    "filesystem device=/usr/share directory=/run/mounted options=bind",
    "cron schedule=@daily command=true crontabs=/run",
    "valkey user=redis server=redis-server cli=redis-cli",
    "redis",
    "postgresql",
    "run /bin/cat",
    "ocf heartbeat:Dummy",
]


class RecordedMachine(level1.FixtureMachine):
    root = ROOT

    def __init__(self, site, name):
        super().__init__(site, name)
        self.daemon_root = self.cli_root = self.root
        (self.folder / "boot_id").write_text(f"00000000-0000-4000-8000-00000000000{name}\n")
        (self.folder / "koinode").symlink_to("/run/installed/bin/koinode")

    def executable(self, root, program):
        words = super().executable(root, program)
        return [*words[:-1], self.folder / "koinode"] if program == "koinode" else words


def keep(file, target):
    """Never overwrites."""
    content = file.read_bytes()
    if len(content) > 16384:
        target, content = Path(f"{target}.gz"), gzip.compress(content, mtime=0)
    target.parent.mkdir(parents=True, exist_ok=True)
    with open(target, "xb") as out:
        out.write(content)


def keep_json(value, target):
    with open(target, "x", encoding="utf-8") as out:
        print(json.dumps(value, ensure_ascii=False, indent=1), file=out)


def keep_answer(folder, line, code, answer):
    with open(folder / "answers.jsonl", "a", encoding="utf-8") as out:
        print(json.dumps({"cli": line, "code": code, "output": answer}), file=out)


def archive(target, folder, *parts):
    """With owners, modes and links, which git does not keep."""
    with open(target, "xb") as out:
        subprocess.run(["tar", "-cJ", "-C", folder, *parts], stdout=out, check=True)


def keep_state(folder, target):
    for file in folder.glob("state/**/*"):
        if (
            file.is_file()
            and file.stat().st_size > 0
            and not file.name.endswith(("lock", "reserve", "cgroup"))
        ):
            keep(file, target / file.relative_to(folder))


def keep_handover_state(machine, target):
    program = machine.folder / "koinode"
    program.rename(machine.folder / "link")
    program.write_text(SUCCESSOR)
    program.chmod(0o755)
    said = machine.koi("handover").stdout
    assert "only a copy was wanted" in said, said
    (machine.folder / "link").rename(program)
    keep(machine.folder / "run/offered", target / "handover.state")


def keep_templates(case, target, templates=TEMPLATES):
    """The node needs the groups t0, t1 and so on."""
    etc = case.node.folder / "etc"
    (etc / "nginx.conf").write_text("error_log stderr;\nevents {}\nhttp { access_log off; }\n")
    (etc / "haproxy.cfg").write_text("defaults\n  mode http\nfrontend web\n  bind :8080\n")
    case.execute("pg_createcluster", "15", "main", "--", "--no-sync")
    koi = case.node.executable(case.node.root, "koi")
    with_cgroups = ("-c", 'mount -t cgroup2 none /sys/fs/cgroup && exec "$@"', "sh")  # for cron's check
    for number, line in enumerate(templates):
        case.execute("sh", *with_cgroups, *koi, "service", "add", *line.split(), "--group", f"t{number}")
    archive(target / "services.tar.xz", etc, "groups")
