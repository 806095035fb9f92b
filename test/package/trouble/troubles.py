"""The table of machine trouble: what begins and what ends each, as root's commands on a machine.

The commands get these variables: UNIT is koinode or the plain server's unit, DEVICE the interface, ADDRESS
the machine's address, and OTHER_ADDRESS one that nobody has.
"""

from dataclasses import dataclass, replace

# Each of these is a file system of its own, so that it can be filled alone.
DATA_DISK, STATE_DISK = "/disks/data", "/disks/state"
INODES = 8000
SEPARATE = f"""for folder in /tmp /var/log; do
  cp -a $folder /root/moved && mount -t tmpfs -o size=200m,nr_inodes={INODES} none $folder &&
    cp -a /root/moved/. $folder && rm -r /root/moved || exit 1
done
mount -o remount,size=100m,nr_inodes={INODES} /run &&
  systemctl restart systemd-journald && journalctl --flush"""

SILENT_DNS = """nft 'add table ip dns; add chain ip dns in { type filter hook input priority 0; }'
nft add rule ip dns in udp dport 53 drop
printf 'nameserver 127.0.0.1\\noptions timeout:20 attempts:2\\n' >/etc/resolv.conf"""
DNS_BACK = "nft delete table ip dns; : >/etc/resolv.conf"

# Nobody reads the FUSE device, so every access to the mount waits, as with a hard mount of a lost NFS server.
SILENT_MOUNT = """mkdir -p /mnt/nfs && systemd-run --unit nfs bash -c 'exec 9<>/root/fuse &&
  mount -i -t fuse -o fd=9,rootmode=40000,user_id=0,group_id=0,allow_other server:/export /mnt/nfs &&
  exec sleep infinity'
timeout 20 sh -c 'until grep -q /mnt/nfs /proc/mounts; do sleep 0.1; done' &&
  ! timeout -s KILL 1 stat -f /mnt/nfs"""

OUT_OF_FILES = """systemd-run --unit files -p LimitNOFILE=1024 perl -e '
  while (1) { open(my $file, "<", "/dev/null") or last; push @files, $file } sleep'
timeout 20 sh -c 'until [ -e /proc/$(systemctl show --value -p MainPID files)/fd/1023 ]; do sleep 0.1; done'
"""


@dataclass(frozen=True)
class Trouble:
    """`seconds` pass before the move. Status must then have the problem `named`, if that is given.

    A trouble that `interrupts` may cost one failover by itself.
    """

    name: str
    begin: str
    end: str
    seconds: int = 5
    named: str = ""
    master_alone: bool = False
    interrupts: bool = False


def full(name: str, folder: str) -> Trouble:
    # ext4 returns some reserved blocks when it has written its cache.
    begin = f"""fallocate -l $(($(df --output=avail -B1 {folder} | tail -n 1) - 65536)) {folder}/filler
    add() {{ dd if=/dev/zero of={folder}/filler bs=4096 oflag=append conv=notrunc "$@"; }}
    for _ in 1 2 3; do add; sync -f {folder}; done; ! add count=64"""
    return Trouble(f"{name}_is_full", begin, f"rm {folder}/filler")


def without_inodes(name: str, folder: str) -> Trouble:
    begin = f"""mkdir {folder}/filler && cd {folder}/filler && seq {2 * INODES} | xargs touch 2>/dev/null
    ! touch one-more"""
    return Trouble(f"{name}_has_no_inodes", begin, f"rm -r {folder}/filler")


def read_only(name: str, folder: str) -> Trouble:
    begin = f"mkdir -p {folder} && mount --bind -o ro {folder} {folder}"
    return Trouble(f"{name}_cannot_be_written", begin, f"umount --lazy {folder}")


def immutable(name: str, folder: str) -> Trouble:
    """Unlike a mount, this reaches working directories, and on ext4 also the files that are open."""
    change = f"find {folder} -xdev -type d,f -print0 | xargs -0 chattr -f"
    return Trouble(
        f"{name}_cannot_be_written",
        f"{change} +i; ! touch {folder}/one-more",
        f"{change} -i; touch {folder}/one-more && rm {folder}/one-more",
    )


def of_file_system(name: str, folder: str, unwritable=immutable) -> list[Trouble]:
    return [kind(name, folder) for kind in (full, without_inodes, unwritable)]


def stopped(name: str, unit: str) -> Trouble:
    signal = f"pkill -{{}} -f '^[^ ]*/{unit}'"
    return Trouble(f"{name}_does_not_answer", signal.format("STOP"), signal.format("CONT"), seconds=15)


def killed(name: str, pattern: str) -> Trouble:
    return Trouble(
        f"{name}_is_killed", f"pkill -KILL -f '{pattern}'", ":", master_alone=True, interrupts=True
    )


def readdress(old: str, new: str) -> str:
    """The pause lets the others learn the address before the next machine changes its own."""
    return f"ip address del {old} dev $DEVICE && ip address add {new} dev $DEVICE && sleep 5"


OF_DISKS = [
    *of_file_system("tmp", "/tmp", read_only),
    *of_file_system("the_log_folder", "/var/log"),
    *of_file_system("the_data_disk", DATA_DISK),
    *of_file_system("the_state_disk", STATE_DISK),
    *of_file_system("run", "/run"),
    read_only("the_configuration", "/etc/koi"),
]

TROUBLES = [
    *OF_DISKS,
    *(replace(each, name=f"{each.name}_on_the_master", master_alone=True) for each in OF_DISKS),
    Trouble("dns_does_not_answer", SILENT_DNS, DNS_BACK),
    # glibc's module hesiod stands for LDAP. The database's user is local.
    Trouble(
        "the_directory_server_does_not_answer",
        f"""{SILENT_DNS}
        printf 'lhs=.ns\\nrhs=.example.test\\nclasses=IN\\n' >/etc/hesiod.conf
        sed -Ei.before 's/^(passwd|group):.*/\\1: files hesiod/' /etc/nsswitch.conf""",
        f"mv /etc/nsswitch.conf.before /etc/nsswitch.conf; {DNS_BACK}",
        seconds=25,
        named="USER_LOOKUP_SLOW",
    ),
    Trouble("a_mount_does_not_answer", SILENT_MOUNT, "systemctl stop nfs; umount -cl /mnt/nfs", seconds=15),
    stopped("journald", "systemd-journald"),
    stopped("dbus", "dbus-daemon"),
    Trouble("another_service_is_out_of_files", OUT_OF_FILES, "systemctl stop files"),
    Trouble(
        "another_service_floods_the_log",
        "systemd-run --unit flood sh -c 'while :; do seq 2000; sleep 0.5; done'",
        "systemctl stop flood",
    ),
    Trouble(
        "an_address_is_added",
        "ip address add $OTHER_ADDRESS dev $DEVICE",
        "ip address del $OTHER_ADDRESS dev $DEVICE",
    ),
    Trouble(
        "an_address_comes_late",
        """systemctl stop $UNIT && ip address del $ADDRESS dev $DEVICE && systemctl start --no-block $UNIT &&
        sleep 10 && ip address add $ADDRESS dev $DEVICE && sleep 5""",
        ":",
        interrupts=True,
    ),
    Trouble(
        "an_address_changes",
        readdress("$ADDRESS", "$OTHER_ADDRESS"),
        readdress("$OTHER_ADDRESS", "$ADDRESS"),
        interrupts=True,
    ),
]

# In these rows a node cannot keep that rule of docs/safety.md, so koi need not find a successor.
STANDS_BACK = {
    "the_state_disk_cannot_be_written": "R1, E1",
    "the_state_disk_cannot_be_written_on_the_master": "R1, E1",
    "run_cannot_be_written": "R3",
    "run_cannot_be_written_on_the_master": "R3",
}


def select(*names: str) -> list[Trouble]:
    by_name = {each.name: each for each in TROUBLES}
    return [by_name[name] for name in names]
