"""A power switch for test machines. Its agent reaches it by a Unix socket, so also during a network cut."""

import contextlib
import socketserver
import threading
import time
from collections.abc import Callable, Iterable
from pathlib import Path

AGENT = Path(__file__).resolve().with_name("fence_switch")


class PowerSwitch:
    """Confirms a request after `power_off` has returned. A request outlives the machine that sent it."""

    def __init__(self, folder: Path, power_off: Callable[[str], None]) -> None:
        self.socket = folder / "power.sock"
        # Requests for these machines fail.
        self.unreachable: set[str] = set()
        self.requests: list[str] = []
        # How long it takes to cut the power.
        self.seconds = 0.0
        # While another thread holds it, requests wait, as at a slow device.
        self.lock = threading.RLock()
        switch = self

        class Handler(socketserver.StreamRequestHandler):
            def handle(self) -> None:
                if not (name := self.rfile.readline().decode().strip()):
                    return  # a test of the device, or the agent was killed
                switch.requests.append(name)
                time.sleep(switch.seconds)
                with switch.lock:
                    if name not in switch.unreachable:
                        power_off(name)
                        with contextlib.suppress(ConnectionError):  # the sender is off too
                            self.wfile.write(b"off\n")

        self._server = socketserver.ThreadingUnixStreamServer(str(self.socket), Handler)
        threading.Thread(target=self._server.serve_forever, daemon=True).start()

    def section(self, names: Iterable[str], delay: int | None = None) -> str:
        """For koi.conf or the cluster definition. `delay` replaces koi's default, in seconds."""
        defaults = f'  defaults {{\n    agent "{AGENT}"\n    socket "{self.socket}"\n  }}\n'
        nodes = "".join(f"  node {name} {{ plug {name} }}\n" for name in names)
        setting = "" if delay is None else f"  delay {delay}s\n"
        return f"fence {{\n{setting}{defaults}{nodes}}}\n"

    def close(self) -> None:
        self._server.shutdown()
        self._server.server_close()
