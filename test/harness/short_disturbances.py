"""The README's five disturbances, for machines with systemd on the switch `lan`."""

import time
from collections.abc import Iterator, Mapping

from harness.container import Container
from harness.network import Network


def disturb(network: Network, machines: Mapping[str, Container], master: str) -> Iterator[str]:
    """Causes each in turn, and yields its name when it is over."""

    def unplug(names: list[str], seconds: float) -> None:
        network.set_links(names, "lan", "down")
        time.sleep(seconds)
        network.set_links(names, "lan", "up")

    def freeze(names: list[str], seconds: float) -> None:
        for state, pause in (("1", seconds), ("0", 0)):
            for name in names:
                (machines[name].cgroup / "cgroup.freeze").write_text(state)
            time.sleep(pause)

    everyone = list(machines)
    for name, cause, victims, seconds in (
        ("the master's cable is out for 1 s", unplug, [master], 1),
        ("its machine stands still for 1 s", freeze, [master], 1),
        ("the switch is out for 1.5 s", unplug, everyone, 1.5),
        ("all machines stand still for 3 s", freeze, everyone, 3),
        ("the switch is out for 10 s", unplug, everyone, 10),
    ):
        cause(victims, seconds)
        yield name
