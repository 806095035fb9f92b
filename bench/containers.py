"""What the template container adds to Podman's own stop and start.

Needs root and debootstrap. Three Debian 13 machines run in namespaces. The figure is the pause between the
last write of one container and the first write of the next: for `koi move`, and for `podman stop` followed
by `podman run` on one machine. Nothing else should run meanwhile.
"""

import argparse
import contextlib
import statistics
import time

from bench import report
from harness.debian import require
from harness.engine_site import REGISTRY, EngineSite

IMAGE = f"{REGISTRY}/plain:1"
RUN = f"podman run --detach --rm --name own --publish 80:8080 {IMAGE}"
DEFINITION = f"service app {{ template container  image {IMAGE}  publish 80:8080 }}\n"


def pause(site: EngineSite, command: str) -> float:
    """Runs the command on a, and returns the longest time without a write, in milliseconds."""
    time.sleep(2)
    site.writes.write_text("", encoding="utf-8")
    longest, last = 0.0, time.time()
    with site.start(command) as process:
        while process.poll() is None or len(site.runs()) < 2:
            if process.returncode:
                raise RuntimeError(f"`{command}` ended with {process.returncode}")
            written = site.writes.stat().st_mtime
            longest, last = max(longest, written - last), written
            time.sleep(0.005)
    return 1000 * max(longest, site.writes.stat().st_mtime - last)


def main() -> None:
    words = argparse.ArgumentParser(prog="bench/containers", description=(__doc__ or "").splitlines()[0])
    words.add_argument("-n", "--rounds", type=int, default=20, help="of each kind (default: 20)")
    rounds = words.parse_args().rounds
    require("debootstrap", "ip", "nft", "nsenter", "unshare")
    with contextlib.ExitStack() as cleanup:
        site = EngineSite(cleanup)
        site.form_cluster()
        a = site.machines["a"]
        a.run(RUN)
        own = [pause(site, f"podman stop own && {RUN}") for _ in range(rounds)]
        a.run("podman stop own")
        site.apply(DEFINITION)
        a.run("koi move default a")
        moves = [pause(site, f"koi move default {'ba'[number % 2]}") for number in range(rounds)]
    rows = [("podman stop, podman run", "ms", own, None), ("koi move", "ms", moves, None)]
    print(report.table(rows, False))
    added, allowed = statistics.median(moves) - statistics.median(own), max(300, statistics.median(own) / 10)
    print(f"koi adds {added:.0f} ms; the target is at most {allowed:.0f} ms")
    print(report.where())


if __name__ == "__main__":
    main()
