"""The faults of --verdict. Most of them leave open connections alone."""

import contextlib
from collections.abc import Iterator, Sequence

from harness.debian import run as on_host

from .checks import LOGIN_SECONDS, Violation
from .deck import Action
from .machines import CLIENT, VIP, Machine
from .run import Run


def nft(machine: Machine, commands: str) -> None:
    on_host("ip", "netns", "exec", machine.container.namespace, "nft", commands)


@contextlib.contextmanager
def firewall(run: Run, machines: Sequence[Machine], match: str = "iifname != lo") -> Iterator[None]:
    """Drops those new connections to the database that match."""
    rule = f"{match} tcp dport {run.database.port} tcp flags & (syn | ack) == syn drop"
    for machine in machines:
        nft(machine, f"table inet admin {{ chain input {{ type filter hook input priority 0; {rule}; }}; }}")
    yield
    for machine in machines:
        nft(machine, "delete table inet admin")


def firewall_on_master(run: Run) -> None:
    """The master's firewall drops new connections to the database."""
    with firewall(run, [run.master]):
        run.watch()


def firewall_on_standbys(run: Run) -> None:
    """Those of the standbys do."""
    with firewall(run, run.standbys):
        run.watch()


def await_firewall_proofs(run: Run) -> None:
    """koi takes a connection for a client's only after it has lasted for a while."""

    def has_all() -> bool:
        status = run.monitors[0].latest
        proofs = (status["evidence"] if status else None) or []
        proven = [each for each in proofs if each["kind"] == "firewall" and each["state"] == "proven"]
        return len(proven) == len(run.site.machines)

    if not run.wait(has_all, 4 * LOGIN_SECONDS):
        raise Violation("not every node has proven that its firewall admits the client")


def master_admits_only_nodes(run: Run) -> None:
    """The master's firewall does so for all but the nodes, whose probes go on passing."""
    await_firewall_proofs(run)
    nodes = ", ".join(each.address for each in run.site.machines)
    with firewall(run, [run.master], f"iifname != lo ip saddr != {{ {nodes} }}"):
        run.watch()


def standbys_close_the_address(run: Run) -> None:
    """The standbys' firewalls do so for the virtual IP, which they do not have yet."""
    await_firewall_proofs(run)
    with firewall(run, run.standbys, f"ip daddr {VIP}"):
        run.watch()


def master_loses_the_route(run: Run) -> None:
    """The master has no route to the client."""
    await_firewall_proofs(run)
    machine = run.master
    machine.run(f"ip route add blackhole {CLIENT}")
    run.watch()
    machine.run(f"ip route delete blackhole {CLIENT}")


def drained_standbys(run: Run) -> None:
    """Both standbys are drained."""
    standbys = run.standbys
    for machine in standbys:
        run.master.attempt(f"koi drain {machine} --yes")
    run.watch()
    for machine in standbys:
        run.master.run(f"koi undrain {machine}")


def broken_unit(run: Run) -> None:
    """One node's koinode.service needs a file that is missing."""
    machine, drop_in = run.any_machine(), "/etc/systemd/system/koinode.service.d/site.conf"
    machine.path(drop_in).parent.mkdir(exist_ok=True)
    machine.path(drop_in).write_text("[Service]\nEnvironmentFile=/etc/default/missing\n")
    machine.run("systemctl daemon-reload")
    if not run.wait(lambda: "lacks its file /etc/default/missing" in run.status_text(), LOGIN_SECONDS):
        raise Violation(f"koinode would not start again on {machine}, and status says {run.status_text()}")
    machine.run(f"rm {drop_in} && systemctl daemon-reload")


FIREWALLS = (firewall_on_master, firewall_on_standbys, master_admits_only_nodes, standbys_close_the_address)
ACTIONS = [Action(perform) for perform in (*FIREWALLS, master_loses_the_route, drained_standbys, broken_unit)]
