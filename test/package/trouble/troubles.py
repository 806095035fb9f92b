"""The table of machine trouble: what begins and what ends each, as root's commands on a machine."""

from dataclasses import dataclass

# These folders get file systems of their own, so that each can be filled alone.
SEPARATE = """for folder in /tmp /var/log; do
  cp -a $folder /root/moved && mount -t tmpfs -o size=200m,nr_inodes=5000 none $folder &&
    cp -a /root/moved/. $folder && rm -r /root/moved || exit 1
done
systemctl restart systemd-journald && journalctl --flush"""

SILENT_DNS = """nft 'add table ip dns; add chain ip dns in { type filter hook input priority 0; }'
nft add rule ip dns in udp dport 53 drop
printf 'nameserver 127.0.0.1\\noptions timeout:20 attempts:2\\n' >/etc/resolv.conf"""
DNS_BACK = "nft delete table ip dns; : >/etc/resolv.conf"


@dataclass(frozen=True)
class Trouble:
    """`seconds` pass before the move. Status must then have the problem `named`, if that is given."""

    name: str
    begin: str
    end: str
    seconds: int = 5
    named: str = ""


def of_file_system(name: str, folder: str) -> list[Trouble]:
    filler = f"{folder}/filler"
    no_inodes = f"mkdir {filler}; seq 5000 | (cd {filler} && xargs touch); ! touch {folder}/one-more"
    return [
        Trouble(f"{name}_is_full", f"! cat /dev/zero >{filler}", f"rm {filler}"),
        Trouble(f"{name}_has_no_inodes", no_inodes, f"rm -r {filler}"),
    ]


def read_only(name: str, folder: str) -> Trouble:
    begin = f"mkdir -p {folder} && mount --bind -o ro {folder} {folder}"
    return Trouble(f"{name}_cannot_be_written", begin, f"umount --lazy {folder}")


def stopped(name: str, unit: str) -> Trouble:
    signal = f"pkill -{{}} -f '^[^ ]*/{unit}'"
    return Trouble(f"{name}_does_not_answer", signal.format("STOP"), signal.format("CONT"), seconds=15)


TROUBLES = [
    *of_file_system("tmp", "/tmp"),
    read_only("tmp", "/tmp"),
    *of_file_system("the_log_folder", "/var/log"),
    read_only("the_configuration", "/etc/koi"),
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
    stopped("journald", "systemd-journald"),
    stopped("dbus", "dbus-daemon"),
    Trouble(
        "another_service_floods_the_log",
        "systemd-run --unit flood sh -c 'while :; do seq 2000; sleep 0.5; done'",
        "systemctl stop flood",
    ),
    Trouble(
        "an_address_is_added",
        'ip address add "$OTHER_ADDRESS" dev "$DEVICE"',
        'ip address del "$OTHER_ADDRESS" dev "$DEVICE"',
    ),
]
