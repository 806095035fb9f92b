"""A shared SCSI disk with persistent reservations: one guest exports it with the kernel's iSCSI target."""

from collections.abc import Iterable

from harness.guests import Guest, each

TARGET = "iqn.2026-01.org.example:shared"
SERIAL = "0123456789abcdef012345678"

# Its name on the initiators.
DISK = f"/dev/disk/by-id/wwn-0x6001405{SERIAL}"


def export(target: Guest, device: str) -> None:
    """Lets every initiator use this block device of the guest, until the guest's next boot."""
    target.run(
        f"""modprobe -a target_core_iblock iscsi_target_mod
        mountpoint -q /sys/kernel/config || mount -t configfs none /sys/kernel/config
        mkdir -p /etc/target/pr /var/target/pr
        disk=/sys/kernel/config/target/core/iblock_0/shared
        mkdir -p $disk
        echo udev_path={device} >$disk/control
        echo 1 >$disk/enable
        echo {SERIAL} >$disk/wwn/vpd_unit_serial
        group=/sys/kernel/config/target/iscsi/{TARGET}/tpgt_1
        mkdir -p $group/lun/lun_0 $group/np/{target.address}:3260
        ln -s $disk $group/lun/lun_0/shared
        cd $group/attrib
        echo 0 | tee authentication demo_mode_write_protect
        echo 1 | tee generate_node_acls cache_dynamic_acls ../enable"""
    )


def connect(initiators: Iterable[Guest], target: Guest, device: str) -> None:
    export(target, device)
    each(initiators, lambda initiator: log_in(initiator, target))


def log_in(initiator: Guest, target: Guest) -> None:
    """Connects it to DISK, now and at each boot."""
    node = f"iscsiadm -m node -T {TARGET} -p {target.address}"
    initiator.run(
        f"""echo softdep iscsi_tcp post: sd_mod >/etc/modprobe.d/sd.conf # no udev rule loads it here
        modprobe sd_mod
        echo InitiatorName=iqn.2026-01.org.example:{initiator.name} >/etc/iscsi/initiatorname.iscsi
        systemctl restart iscsid
        {node} -o new
        {node} -o update -n node.startup -v automatic
        {node} --login
        sync"""
    )
    initiator.until(f"test -b {DISK}")
