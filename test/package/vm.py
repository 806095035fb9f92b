"""A virtual machine under software emulation, with a root shell on its second serial port."""

import json
import socket
import subprocess
import time

from harness.debian import eventually

SHELL_UNIT = """\
[Service]
ExecStart=/bin/sh -c 'exec </dev/ttyS1 >/dev/ttyS1 2>&1; stty raw -echo; echo shell-ready; cat | bash'
[Install]
WantedBy=multi-user.target
"""

PATIENCE = 1800


class VirtualMachine:
    """One boot, on a processor without AVX and with Intel's watchdog. QEMU ends at a reset or poweroff.

    The guest's clock counts instructions and skips idle time, so the host's load does not change the result.
    """

    def __init__(self, root, folder):
        self.folder = folder
        self.log = folder / "console.log"
        kernel = "root=/dev/vda rw console=ttyS0 quiet mitigations=off printk.devkmsg=on iTCO_wdt.nowayout=1"
        options = """-accel tcg -icount shift=0,sleep=off -rtc clock=vm
            -cpu Westmere -smp 1 -m 1024 -nic none -display none -monitor none -no-reboot
            -machine q35 -global ICH9-LPC.noreboot=false -action watchdog=reset
            -drive file=disk.img,format=raw,if=virtio,cache=unsafe -serial file:console.log
            -serial unix:shell.sock,server,nowait -qmp unix:qmp.sock,server,nowait -S"""
        for name in ("shell.sock", "qmp.sock"):
            (folder / name).unlink(missing_ok=True)
        boot = ["-kernel", root / "vmlinuz", "-initrd", root / "initrd.img", "-append", kernel]
        self.process = subprocess.Popen(
            ["qemu-system-x86_64", *options.split(), *boot], cwd=folder, stdin=subprocess.DEVNULL
        )
        self.streams = []

    def boot(self):
        self.shell, self.monitor = self.connect("shell.sock"), self.connect("qmp.sock")
        self.monitor.write('{"execute":"qmp_capabilities"}{"execute":"cont"}\n')
        self.monitor.flush()
        self.read_until("shell-ready")

    def connect(self, name):
        with socket.socket(socket.AF_UNIX) as connection:
            eventually(lambda: connection.connect_ex(str(self.folder / name)) == 0, "QEMU listens")
            connection.settimeout(PATIENCE)
            self.streams.append(connection.makefile("rw", errors="replace"))
        return self.streams[-1]

    def read_until(self, marker):
        """The text before the marker, and the rest of its line."""
        text = ""
        while marker not in text:
            line = self.shell.readline()
            assert line, f"the machine ended with {self.await_end()}:\n{text}"
            text += line
        before, _, after = text.partition(marker)
        return before, after

    def send(self, script):
        self.shell.write(script + "\n")
        self.shell.flush()

    def attempt(self, script):
        """The exit code and the output."""
        marker = f"end-{time.monotonic_ns()}:"
        self.send(f"(\n{script}\n) </dev/null; echo {marker}$?")
        output, code = self.read_until(marker)
        return int(code), output

    def run(self, script):
        code, output = self.attempt("set -e\n" + script)
        assert code == 0, f"{script} ended with {code}:\n{output}"
        return output

    def await_end(self):
        """ "watchdog", or the reason of QEMU's SHUTDOWN event."""
        for line in self.monitor:
            message = json.loads(line)
            if message.get("event") == "WATCHDOG":
                return "watchdog"
            if message.get("event") == "SHUTDOWN":
                self.process.wait(PATIENCE)
                return message["data"]["reason"]
        return "no event"

    def console(self):
        return self.log.read_text(errors="replace")

    def close(self):
        self.process.kill()
        self.process.wait()
        for stream in self.streams:
            stream.close()
