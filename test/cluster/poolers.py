"""What the tests with PgBouncer share."""

import base64
import functools
import hashlib
import hmac
import socket
import struct
import subprocess
import sys
from pathlib import Path

from manual import blocks

from harness.machines import ROOT

CONSOLE_PASSWORD = "console secret"


@functools.cache
def recent_pgbouncer() -> str:
    """The program of Debian 13, which pools prepared statements."""
    command = [sys.executable, "-m", "harness.debian_13", "pgbouncer"]
    return subprocess.check_output(command, cwd=ROOT / "test", text=True).splitlines()[-1]


def write_own_pooler(folder: Path, replacements: dict[str, str]) -> Path:
    """Writes the configuration that the manual gives for an application's machine."""
    users, file = folder / "userlist.txt", folder / "pgbouncer.ini"
    users.write_text(f'"app" "app-secret"\n"koi" "{CONSOLE_PASSWORD}"\n')
    replacements = {"/etc/pgbouncer/userlist.txt": str(users), **replacements}
    file.write_text(blocks("postgresql/clients.md", "PgBouncer", **replacements)[0] + "unix_socket_dir =\n")
    return file


def scram_login(port: int, user: str, password: str, database: str = "app") -> bool:
    """Whether a pooler on loopback admits this login. libpq sends no empty password."""
    with (
        socket.create_connection(("127.0.0.1", port), 30) as connection,
        connection.makefile("rb") as answers,
    ):

        def exchange(kind: bytes, body: bytes) -> bytes | None:
            """Returns the data of an authentication message, or None for an error."""
            connection.sendall(kind + struct.pack("!i", len(body) + 4) + body)
            answer, length = struct.unpack("!ci", answers.read(5))
            return answers.read(length - 4)[4:] if answer == b"R" else None

        startup = f"user\0{user}\0database\0{database}\0\0"
        if not exchange(b"", struct.pack("!i", 3 << 16) + startup.encode()):
            return False
        first = b"n=,r=nonce"
        challenge = exchange(b"p", b"SCRAM-SHA-256\0" + struct.pack("!i", len(first) + 3) + b"n,," + first)
        if not challenge:
            return False
        nonce, salt, rounds = (field[2:] for field in challenge.split(b","))
        salted = hashlib.pbkdf2_hmac("sha256", password.encode(), base64.b64decode(salt), int(rounds))
        key, final = hmac.digest(salted, b"Client Key", "sha256"), b"c=biws,r=" + nonce
        signature = hmac.digest(hashlib.sha256(key).digest(), b",".join([first, challenge, final]), "sha256")
        proof = bytes(one ^ other for one, other in zip(key, signature, strict=True))
        return exchange(b"p", final + b",p=" + base64.b64encode(proof)) is not None
