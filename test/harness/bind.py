"""BIND in a namespace of a test's network, with the zone and the policy of docs/templates/dns.md."""

import shutil
import subprocess
from pathlib import Path

from harness.cluster import await_that
from harness.network import run

PROGRAMS = ("named", "tsig-keygen", "dig", "nsupdate")
NAME = "db.example.com"

OPTIONS = """\
options {{
  directory "{folder}"; pid-file none; session-keyfile none;
  recursion no; dnssec-validation no; notify no; listen-on {{ any; }}; listen-on-v6 {{ any; }};
}};
controls {{ }};
"""


class NameServer:
    """The primary of example.com. It asks no other server."""

    def __init__(self, namespace: str, address: str, folder: Path, key: Path, manual: list[str]) -> None:
        """`manual` has the page's configuration and zone file."""
        self.namespace, self.address, self.folder, self.key = namespace, address, folder, key
        self.process: subprocess.Popen[bytes] | None = None
        folder.mkdir()
        shutil.copy(key, folder / "koi.key")
        configuration, self.zone = manual
        for path in ("/etc/bind", "/var/lib/bind"):
            configuration = configuration.replace(path, str(folder))
        (folder / "named.conf").write_text(OPTIONS.format(folder=folder) + configuration)
        (folder / "example.com.zone").write_text(self.zone)

    def command(self, *words: object) -> list[str]:
        return ["ip", "netns", "exec", self.namespace, *map(str, words)]

    def start(self) -> None:
        if self.process is None:
            with open(self.folder / "log", "ab") as log:
                named = self.command("named", "-g", "-n", 1, "-c", self.folder / "named.conf")
                self.process = subprocess.Popen(named, stdin=subprocess.DEVNULL, stdout=log, stderr=log)
            await_that(lambda: self.ask("example.com", "SOA"), 60, "BIND answers", 0.1)

    def stop(self) -> None:
        if self.process is not None:
            self.process.kill()
            self.process.wait()
            self.process = None

    def restart_with(self, records: str) -> None:
        """Forgets all updates, and adds these lines to the manual's zone."""
        self.stop()
        (self.folder / "example.com.zone.jnl").unlink(missing_ok=True)
        (self.folder / "example.com.zone").write_text(self.zone + records)
        self.start()

    def ask(self, name: str = NAME, kind: str = "A") -> list[str]:
        dig = self.command("dig", "-r", "+short", "+tries=1", "+time=2", f"@{self.address}", name, kind)
        done = subprocess.run(dig, capture_output=True, text=True, check=False)
        return sorted(done.stdout.splitlines()) if done.returncode == 0 else []

    def serial(self) -> int:
        return int(self.ask("example.com", "SOA")[0].split()[2])

    def send(self, text: str) -> str:
        """Raises RuntimeError if the server rejects this input of nsupdate."""
        return str(run(*self.command("nsupdate", "-v", "-k", self.key), given=text))

    def update(self, *lines: str) -> None:
        self.send("\n".join((f"server {self.address}", "zone example.com", *lines, "send\n")))

    def log(self) -> str:
        return (self.folder / "log").read_text(errors="replace")
