"""The shared disk of the tests of SCSI reservations."""

from harness import iscsi
from harness.guests import each


def connect(nodes, target, device):
    """Exports the target's device, and logs the nodes in."""
    iscsi.export(target, device)

    def log_in(node):
        # The guests have no udev rule that loads drivers.
        node.run("echo softdep iscsi_tcp post: sd_mod >/etc/modprobe.d/sd.conf; modprobe sd_mod")
        iscsi.log_in(node, target)

    each(nodes, log_in)
