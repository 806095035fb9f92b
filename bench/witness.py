"""The memory of one witness with many clusters, as a multiple of an ordinary daemon that is a witness.

Two more witness processes are the other voters of every cluster, and of the ordinary daemon's. All run on
loopback at the same time. The figures are the resident memory of each JVM, without the daemon's guards.
"""

import argparse
import json
import signal
import socket
import subprocess
import sys
import tempfile
import time
from pathlib import Path

from bench.processes import cpu_seconds, resident_mb
from harness.cluster import ROOT, await_that, free_ports

CONFIGURATION = """\
node {{
  name {name}
  port {port}
  state_dir "{folder}/state"
  run_dir "{folder}/run"
  {extra}
}}
cluster {{
  id {number}
  electors "a, b, w"
  keyfile "{folder}/koi.key"
  transport "{transport}"
}}
time {{
  profile {profile}
}}
"""

HOSTED = "priority -1000\n  cluster_scripts false"
SAMPLES = 10


def write_clusters(home: Path, count: int, profile: str) -> list[Path]:
    """Returns the folders of the voters w. That of cluster 0 is the ordinary daemon's."""
    subprocess.run([ROOT / "bin/koi", "key", "new", home / "key"], check=True, capture_output=True)
    ports = free_ports(socket.SOCK_DGRAM, 3 * (count + 1))
    measured = []
    for number in range(count + 1):
        own = ports[3 * number : 3 * number + 3]
        for name, port in zip("abw", own, strict=True):
            ordinary = (name, number) == ("w", 0)
            folder = home / "ordinary" if ordinary else home / name / f"c{number}"
            folder.mkdir(parents=True, mode=0o700)
            (folder / "koi.key").touch(mode=0o600)
            (folder / "koi.key").write_bytes((home / "key").read_bytes())
            (folder / "koi.conf").write_text(
                CONFIGURATION.format(
                    name=name,
                    port=port,
                    folder=folder,
                    extra="" if ordinary else HOSTED,
                    number=number + 1,
                    transport=", ".join(f"127.0.0.1:{each}" for each in own),
                    profile=profile,
                )
            )
        measured.append(folder)
    return measured


def has_three_voters(folder: Path) -> bool:
    try:
        with socket.socket(socket.AF_UNIX) as link:
            link.settimeout(10)
            link.connect(str(folder / "run/koi.sock"))
            link.sendall(b'{"version": 1, "command": "member list"}\n')
            with link.makefile("rb") as answer:
                view = json.loads(answer.readline())["members"]
    except (OSError, ValueError):
        return False  # it has not started yet
    members = view["members"] if view else []
    return len([row for row in members if row["role"] != "learner" and row["behind"] == 0]) == 3


def await_voters(folders: list[Path]) -> None:
    await_that(lambda: all(map(has_three_voters, folders)), 300, "each cluster has three voters", pause=1)


def main() -> None:
    words = argparse.ArgumentParser(prog="bench/witness", description=__doc__.splitlines()[0])
    words.add_argument("--clusters", type=int, default=20, help="of the witness (default: 20)")
    words.add_argument("--profile", default="normal", help="of all clusters (default: normal)")
    words.add_argument("--rest", type=float, default=120, help="seconds before it is measured (default: 120)")
    asked = words.parse_args()
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))
    with tempfile.TemporaryDirectory(prefix="koi-witness-", dir="/tmp") as name:
        home = Path(name)
        folders = write_clusters(home, asked.clusters, asked.profile)
        commands = [["--witness", str(home / host)] for host in "abw"] + [["-f", f"{folders[0]}/koi.conf"]]
        processes = []
        try:
            for command in commands:
                processes.append(
                    subprocess.Popen([ROOT / "bin/koinode", *command], stdout=subprocess.DEVNULL)
                )
            pids = [process.pid for process in processes[-2:]]
            await_voters(folders)
            time.sleep(asked.rest)
            began, before = time.monotonic(), [cpu_seconds(pid) for pid in pids]
            memory = [0.0, 0.0]
            for _ in range(SAMPLES):
                time.sleep(0.5)
                memory = [max(most, resident_mb(pid)) for most, pid in zip(memory, pids, strict=True)]
            took = time.monotonic() - began
            cores = [(cpu_seconds(pid) - was) / took for pid, was in zip(pids, before, strict=True)]
            await_voters(folders)
        finally:
            for process in processes:
                process.terminate()
            for process in processes:
                process.wait()
    names = [f"a witness of {asked.clusters} clusters", "an ordinary daemon"]
    for what, megabytes, share in zip(names, memory, cores, strict=True):
        print(f"{what:28}{megabytes:6.0f} MB{100 * share:7.1f} % of a core")
    print(f"{'ratio of the memory':28}{memory[0] / memory[1]:6.2f}")


if __name__ == "__main__":
    main()
