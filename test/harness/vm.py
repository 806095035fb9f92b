"""A virtual machine under software emulation, with a root shell on its second serial port."""

import contextlib
import json
import socket
import subprocess
import threading
import time
from collections.abc import Sequence
from pathlib import Path
from typing import TextIO

from harness.debian import eventually

SHELL_UNIT = """\
[Service]
ExecStart=/bin/sh -c 'exec </dev/ttyS1 >/dev/ttyS1 2>&1; stty raw -echo; echo shell-ready; cat | bash'
[Install]
WantedBy=multi-user.target
"""

PATIENCE = 1800

# Checks and hardening that are slow under emulation. A busy host would make the kernel distrust its clock.
FAST_KERNEL = """mitigations=off nokaslr norandmaps init_on_alloc=0 randomize_kstack_offset=off lsm=capability
    hardened_usercopy=off audit=0 cryptomgr.notests tsc=reliable no_timer_check nowatchdog"""


class VirtualMachine:
    """One boot, on a processor without AVX. QEMU ends at a reset or poweroff."""

    def __init__(
        self, root: Path, folder: Path, options: str, kernel: str, launcher: Sequence[str] = ()
    ) -> None:
        """`options` are QEMU's and name the disks. `launcher` is a command that runs QEMU."""
        self.folder = folder
        self.log = folder / "console.log"
        self.log.write_text("")  # until QEMU has started, it would show the boot before
        kernel += f" root=/dev/vda rw console=ttyS0 quiet printk.devkmsg=on {FAST_KERNEL}"
        kernel = " ".join(kernel.split())
        options += """ -accel tcg -cpu Westmere -smp 1 -m 1024 -nic none -display none -monitor none
            -no-reboot -serial file:console.log
            -serial unix:shell.sock,server,nowait -qmp unix:qmp.sock,server,nowait -S"""
        for name in ("shell.sock", "qmp.sock"):
            (folder / name).unlink(missing_ok=True)
        boot = ["-kernel", str(root / "vmlinuz"), "-initrd", str(root / "initrd.img"), "-append", kernel]
        self.process = subprocess.Popen(
            [*launcher, "qemu-system-x86_64", *options.split(), *boot], cwd=folder, stdin=subprocess.DEVNULL
        )
        self.streams: list[TextIO] = []
        self.shell_lock = threading.Lock()

    def boot(self) -> None:
        self.shell, self.monitor = self.connect("shell.sock"), self.connect("qmp.sock")
        self.order("qmp_capabilities")
        self.order("cont")
        self.read_until("shell-ready")

    def connect(self, name: str) -> TextIO:
        with socket.socket(socket.AF_UNIX) as connection:
            eventually(lambda: connection.connect_ex(str(self.folder / name)) == 0, "QEMU listens")
            connection.settimeout(PATIENCE)
            self.streams.append(connection.makefile("rw", errors="replace"))
        return self.streams[-1]

    def order(self, command: str, **arguments: object) -> None:
        """Has QEMU carry out a command of its monitor."""
        self.monitor.write(json.dumps({"execute": command, "arguments": arguments}))
        self.monitor.flush()
        for line in self.monitor:
            message = json.loads(line)
            assert "error" not in message, f"{command}: {message}"
            if "return" in message:
                return
        raise AssertionError(f"QEMU ended before {command}")

    def read_until(self, marker: str) -> tuple[str, str]:
        """The text before the marker, and the rest of its line."""
        text = ""
        while marker not in text:
            line = self.shell.readline()
            assert line, f"the machine ended with {self.await_end()}:\n{text}"
            text += line
        before, _, after = text.partition(marker)
        return before, after

    def send(self, script: str) -> None:
        self.shell.write(script + "\n")
        self.shell.flush()

    def attempt(self, script: str) -> tuple[int, str]:
        """The exit code and the output."""
        marker = f"end-{time.monotonic_ns()}:"
        with self.shell_lock:
            self.send(f"(\n{script}\n) </dev/null; echo {marker}$?")
            output, code = self.read_until(marker)
        return int(code), output

    def run(self, script: str) -> str:
        code, output = self.attempt("set -e\n" + script)
        assert code == 0, f"{script} ended with {code}:\n{output}"
        return output

    def await_end(self) -> str:
        """ "watchdog", or the reason of QEMU's SHUTDOWN event."""
        for line in self.monitor:
            message = json.loads(line)
            if message.get("event") == "WATCHDOG":
                return "watchdog"
            if message.get("event") == "SHUTDOWN":
                self.process.wait(PATIENCE)
                return str(message["data"]["reason"])
        return "no event"

    def console(self) -> str:
        return self.log.read_text(errors="replace")

    def close(self) -> None:
        self.process.kill()
        self.process.wait()
        for stream in self.streams:
            with contextlib.suppress(BrokenPipeError):  # a command that the machine never read
                stream.close()
