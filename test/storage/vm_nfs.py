"""The scripts of the template nfs, with the kernel's server and client and without koinode.

Two servers with different host names mount one disk in turn.
"""

import shlex
import unittest
from pathlib import Path

from harness.guests import Site, each

SLOW = True

TEMPLATES = Path(__file__).resolve().parents[2] / "templates"
VIP = "192.0.2.10"
DISK = "/dev/disk/by-id/virtio-data"
SHARE = "/srv/data/share 192.0.2.0/24(rw,no_root_squash)"
FREE_UNITS = "systemctl disable --now nfs-server nfsdcld rpc-statd"
MASTER, STANDBY, UNFIT = 90, 91, 93

# Holds a lock, and writes through it and to numbered files. A write fails once its NFSv4 lock is lost.
WRITER = """\
import fcntl, itertools, os, sys, time
version = sys.argv[1]
os.makedirs(f"/mnt/{version}/{version}")
os.chdir(f"/mnt/{version}/{version}")
locked = os.open("lock", os.O_RDWR | os.O_CREAT | os.O_SYNC)
fcntl.lockf(locked, fcntl.LOCK_EX)
for number in itertools.count(1):
    os.write(locked, b"%d\\n" % number)
    with open(str(number), "w") as file:
        print(number, file=file, flush=True)
        os.fsync(file.fileno())
    print(number, flush=True)
    time.sleep(0.5)
"""

TRY_LOCK = """\
import fcntl, sys
for path in sys.argv[1:]:
    try:
        fcntl.lockf(open(path, "r+"), fcntl.LOCK_EX | fcntl.LOCK_NB)
        print("free")
    except BlockingIOError:
        print("held")
"""

HOLD_LOCKS = """\
import fcntl, signal, sys
files = [open(path, "w+") for path in sys.argv[1:]]
for file in files:
    fcntl.lockf(file, fcntl.LOCK_EX)
open("/run/locked", "w").close()
signal.pause()
"""

LATE_STOP = """\
#!/bin/sh
until grep -q POSIX.*WRITE.*:$(stat -c %i /srv/data/share/3/lock) /proc/locks ||
    dmesg | grep 'cannot monitor'; do
  sleep 1
done
exec /usr/sbin/rpc.nfsd "$@"
"""

USE_UP_BLOCKS = "for _ in 1 2 3; do ! cat /dev/zero >>filler; sync; done"
USE_UP_INODES = "! touch filler-$HOSTNAME-{1..1024} 2>/dev/null; [ $(stat -f -c %d .) = 0 ]"

site = a = b = client = None


def setUpModule():
    global site, a, b, client
    site = Site(with_koi=False)
    unittest.addModuleCleanup(site.close)
    a, b, client = (site.add(name) for name in ("a", "b", "client"))
    for server in a, b:
        server.add_disk("data", shared=True)
    site.power_on()
    each([a, b], lambda server: server.run(f"{FREE_UNITS}; mkdir -p /srv/data"))
    install()


def install():
    for file in [
        TEMPLATES / "common.sh",
        TEMPLATES / "slow-disk.sh",
        TEMPLATES / "server.sh",
        *(TEMPLATES / "nfs").iterdir(),
    ]:
        for server in a, b:
            server.write(f"/opt/nfs/{file.name}", file.read_text(), "755")
    for guest in site.guests:
        guest.write("/opt/writer.py", WRITER)
        guest.write("/opt/try_lock.py", TRY_LOCK)


class NfsCase(unittest.TestCase):
    def setUp(self):
        self.exports, self.threads = [SHARE], 4
        self.variables = {
            "KOI_GROUP": "default",
            "KOI_SERVICE": "nfs",
            "KOI_CLASS": "graceful",
            "KOI_USER": "root",
            "KOI_GROUP_MOUNTS": "/srv/other\n/srv/data",
            "NFS_DIRECTORY": "/srv/data",
            "NFS_VERSIONS": "3 4",
            "NFS_LEASE_SECONDS": "15",
            "NFS_GRACE_SECONDS": "30",
        }
        self.versions = []
        a.run(f"mkfs.ext4 -q -F -m 0 {DISK}; sync")
        self.addCleanup(self.clean_up)

    def clean_up(self):
        client.run("systemctl stop --no-block 'writer-*'")
        if any(
            server.vm and server.attempt("grep -qs '^[1-9]' /proc/fs/nfsd/threads")[0] == 0
            for server in (a, b)
        ):
            client.run("systemctl stop 'writer-*'; umount -a -t nfs,nfs4")
        elif self.versions:
            client.power_off()  # its writers wait for a server
        for server in a, b:
            if server.vm:
                server.run(f"{self.command('stop')}\nip address flush to {VIP}")
                server.run("! mountpoint -q /srv/data || umount /srv/data")
        each([guest for guest in site.guests if not guest.vm], lambda guest: guest.power_on())

    def command(self, action, **changes):
        settings = "".join(f"export.{number}={line}\n" for number, line in enumerate(self.exports, 1))
        variables = self.variables | {"KOI_SETTINGS": f"{settings}threads={self.threads}\n"} | changes
        words = shlex.join(f"{name}={value}" for name, value in variables.items())
        return f"env -C /opt/nfs KOI_ACTION={action} {words} ./service"

    def assert_answer(self, server, action, code, text="", **changes):
        got, output = server.attempt(self.command(action, **changes))
        self.assertEqual(got, code, output)
        self.assertIn(text, output)
        return output

    def assert_master(self, server, text="exported folders"):
        output = self.assert_answer(server, "status", MASTER, text, KOI_IS_PROMOTED="1")
        self.assertEqual([line for line in output.splitlines() if not line.startswith("KOI_")], [])
        return output

    def mount_disk(self, server):
        server.run(f"blockdev --flushbufs {DISK}; mount {DISK} /srv/data")

    def promote(self, server, mark="metric 7040873"):
        self.mount_disk(server)
        server.run(self.command("promote"))
        server.run(f"ip address add {VIP}/24 dev eth0 {mark}")
        for guest in site.guests:
            if guest.vm:
                guest.run(f"ip neighbour flush to {VIP}")

    def demote(self, server):
        """In the order of a planned move. The disk must be free at once."""
        server.run(f"{self.command('demote')}\numount /srv/data\nip address flush to {VIP}")
        self.assert_answer(server, "status", STANDBY)

    def await_end_of_grace(self, server):
        server.until("! grep -q N /proc/fs/nfsd/v4_end_grace /proc/fs/lockd/nlm_end_grace")

    def mount(self, guest, version, folder="/srv/data/share"):
        source = shlex.quote(f"{VIP}:{folder}")
        guest.run(f"mkdir -p /mnt/{version}; mount -o vers={version} {source} /mnt/{version}")

    def start_writers(self, *versions):
        self.versions = versions
        for version in versions:
            self.mount(client, version)
            client.run(f""": >/run/acknowledged-{version}; : >/run/errors-{version}
                systemd-run --quiet --collect --unit writer-{version} \\
                    -p StandardError=append:/run/errors-{version} \\
                    -p StandardOutput=append:/run/acknowledged-{version} python3 /opt/writer.py {version}""")
        self.await_writes()

    def await_writes(self):
        """Returns the last acknowledged number of each writer."""
        numbers = {}
        for version in self.versions:
            count = f"$(wc -l </run/acknowledged-{version})"
            numbers[version] = int(client.run(f"echo {count}")) + 2
            client.until(f"[ {count} -ge {numbers[version]} -o -s /run/errors-{version} ]")
            self.assertEqual(client.run(f"cat /run/errors-{version}"), "", f"NFS {version}")
        return numbers

    def start_idle_holders(self, *versions):
        self.versions = versions
        for version in versions:
            self.mount(client, version)
        paths = [f"/mnt/{version}/lock-{version}" for version in versions]
        holder = shlex.join(["python3", "-c", HOLD_LOCKS, *paths])
        client.run(f"systemd-run --quiet --collect --unit writer-idle {holder}")
        client.until("[ -e /run/locked ] && rm /run/locked")

    def assert_idle_locks_held(self, server):
        self.await_end_of_grace(server)
        locks = server.run("python3 /opt/try_lock.py /srv/data/share/lock-*").split()
        self.assertEqual(["held"] * len(self.versions), locks, client.run("dmesg | tail -n 3"))

    def assert_clients_unharmed(self, server):
        """The locks are tried on the server, because the client's kernel would refuse them by itself."""
        self.await_end_of_grace(server)
        for version, last in self.await_writes().items():
            folder = f"/srv/data/share/{version}"
            expected = [str(number) for number in range(1, last + 1)]
            self.assertEqual(server.run(f"cd {folder}; cat $(seq {last})").split(), expected, version)
            self.assertEqual(server.run(f"head -n {last} {folder}/lock").split(), expected, version)
            if server.run(f"python3 /opt/try_lock.py {folder}/lock") != "held\n":
                self.fail(f"the lock of NFS {version} is lost:\n{client.run('dmesg | tail -n 3')}")
        self.assertNotIn("KOI_PROBLEM", self.assert_master(server))


class Failover(NfsCase):
    def test_clients_keep_writing_and_keep_their_locks_after_a_power_loss(self):
        self.variables["NFS_VERSIONS"] = "3 4 4.0"
        self.assert_answer(a, "check", 0, "an NFS 4.0 client can lose its locks at its second failover")
        self.promote(b)
        self.start_writers("4.2", "4.0", "3")

        b.power_off()
        self.promote(a)
        self.assert_clients_unharmed(a)

        client.run("systemctl stop 'writer-*'")
        a.until("[ $(python3 /opt/try_lock.py /srv/data/share/*/lock | grep -c free) = 3 ]")

    def test_idle_clients_keep_their_locks(self):
        self.variables |= {"NFS_LEASE_SECONDS": "20", "NFS_GRACE_SECONDS": "60"}
        self.promote(b)
        self.start_idle_holders("4.2", "3")
        b.power_off()
        self.promote(a)
        self.assert_idle_locks_held(a)

        b.power_on()
        for source, target in (a, b), (b, a):
            self.demote(source)
            self.promote(target)
        self.assert_idle_locks_held(a)

    def test_after_a_cut_and_a_return_within_the_grace_period(self):
        self.variables |= {"NFS_ADDRESSES": f"2001:db8::10,{VIP}", "NFS_GRACE_SECONDS": "60"}
        b.write("/opt/late/rpc.nfsd", LATE_STOP, "755")
        b.run("dmesg --clear")
        self.promote(a, mark="")
        self.start_writers("4.2", "3")

        a.run(f"ip address flush to {VIP}; kill -KILL $(cut -d ' ' -f 1 /run/koi-nfs/*.process)")
        self.assert_answer(a, "status", MASTER)
        self.demote(a)
        self.assert_answer(a, "stop", 0)
        self.promote(b, mark="")
        # The server's stop is held up until the NFSv3 client has tried to reclaim.
        b.until("grep -q 'notified successfully' /run/koi-nfs/notifier.log")
        b.run(f"PATH=/opt/late:$PATH {self.command('demote')}")
        self.demote(b)
        self.promote(a, mark="")
        self.assert_clients_unharmed(a)

    def test_a_terminated_statd_delays_no_demotion_and_loses_no_lock(self):
        self.promote(a)
        self.start_writers("3")
        a.run("kill $(cat /run/rpc.statd.pid)")
        a.until("[ ! -s /run/rpc.statd.pid ]")
        self.assert_answer(a, "status", 1, "rpc.statd has ended", KOI_IS_PROMOTED="1")

        a.run("dmesg --clear; rpcdebug -m nlm -s monitor")
        self.demote(a)
        log = a.run("rpcdebug -m nlm -c monitor; dmesg")
        self.assertIn("NSM upcall RPC failed, status=-111", log)  # refused; a time-out takes minutes
        self.promote(b)
        self.assert_clients_unharmed(b)

    def test_no_connection_of_an_earlier_promotion_is_left(self):
        self.promote(a)
        self.start_writers("4.2")
        connections = "ss -Htn state connected sport = :2049"
        client.pause()  # so that the connection is never closed
        try:
            self.demote(a)
            self.assertIn(client.address, a.run(connections))
            self.mount_disk(a)
            self.assertEqual(a.run(f"{self.command('promote')}\n{connections}"), "")
        finally:
            a.run(f"ip address add {VIP}/24 dev eth0")
            client.resume()
        self.assert_clients_unharmed(a)

    def test_version_4_alone_needs_no_rpcbind(self):
        self.variables["NFS_VERSIONS"] = "4.1,4.2"
        for server in a, b:
            server.run("systemctl stop rpcbind.socket rpcbind")
            self.addCleanup(server.run, "systemctl start rpcbind")
        self.assert_answer(a, "check", 1, "systemctl enable --now rpcbind", NFS_VERSIONS="3")
        self.promote(a)
        self.assertEqual(
            a.run("cat /proc/fs/nfsd/versions").split()[-5:], ["-3", "+4", "-4.0", "+4.1", "+4.2"]
        )
        self.start_writers("4.2")
        self.demote(a)
        self.promote(b)
        self.assert_clients_unharmed(b)


class FullFileSystem(NfsCase):
    def move_when_full(self, source, target, fill, before=":"):
        self.demote(source)
        self.mount_disk(source)
        source.run(f"{before}; (cd /srv/data/share; {fill}); umount /srv/data")
        self.promote(target)

    def test_each_failover_finds_blocks(self):
        self.promote(a)
        self.mount(client, "4.2")
        self.versions = ["4.2"]
        client.run("echo kept >/mnt/4.2/file")
        for source, target in (a, b), (b, a):
            self.move_when_full(source, target, USE_UP_BLOCKS)
            self.assertNotIn("KOI_PROBLEM", self.assert_master(target))
        self.assertEqual(client.run("cat /mnt/4.2/file; rm /mnt/4.2/filler"), "kept\n")

    def test_without_inodes_and_then_without_a_reserve(self):
        a.run(f"mkfs.ext4 -q -F -m 0 -N 1024 {DISK}; sync")
        self.variables["NFS_GRACE_SECONDS"] = "60"
        self.promote(a)
        a.run("echo kept >/srv/data/share/file")
        self.start_idle_holders("4.2", "3")
        self.move_when_full(a, b, USE_UP_INODES)
        self.assertNotIn("KOI_PROBLEM", self.assert_master(b))
        self.assertEqual(b.run("ls /srv/data/.koi-nfs/reserve | wc -l"), "112\n")

        self.move_when_full(b, a, USE_UP_INODES, before="rm -r /srv/data/.koi-nfs/reserve")
        self.assert_master(a, "could not be written to /srv/data/.koi-nfs: No space left on device")
        self.assert_idle_locks_held(a)
        self.assertEqual(client.run("cat /mnt/4.2/file"), "kept\n")
        self.assertEqual(a.run("ls /srv/data/.koi-nfs/v4"), "")
        a.run("cmp /srv/data/.koi-nfs/v3/state /run/koi-nfs/records/v3/state")


class Master(NfsCase):
    def test_a_reload_changes_exports_and_threads(self):
        a.write("/etc/exports", "/etc *(ro,no_subtree_check)\n")
        self.addCleanup(a.run, ": >/etc/exports; exportfs -r")
        self.assert_answer(a, "check", 0, "/etc/exports.d list is not served")
        self.promote(a)
        self.start_writers("4.2")

        self.exports.append('"/srv/data/$(new) folder/" -ro,fsid=7 client 198.51.100.0/255.255.255.0(rw)')
        self.threads = 6
        self.assert_master(a, "KOI_NOTICE [NFS_RELOAD_PENDING] The changed exports")
        self.assert_answer(b, "reload", 0)
        self.assert_answer(a, "reload", 0)
        a.run("exportfs -r")
        self.assertEqual(self.assert_master(a), "KOI_REPORT exported folders: 2, threads: 6\n")
        for version in "4.1", "3":
            self.mount(client, version, "/srv/data/$(new) folder")
            self.assertIn("Read-only file system", client.run(f"! touch /mnt/{version}/file"))
            client.run(f"umount /mnt/{version}")
            for folder in "/etc", "/srv/data/.koi-nfs":
                self.assertIn(folder, client.run(f"! mount -o vers={version} {VIP}:{folder} /mnt/{version}"))

        self.demote(a)
        self.promote(b)
        self.assert_clients_unharmed(b)

    def test_a_link_in_place_of_an_export_is_not_followed(self):
        self.exports.append("/srv/data/share/inner *(rw)")
        self.mount_disk(a)
        a.run("mkdir /srv/data/share; ln -s /etc /srv/data/share/inner; umount /srv/data")
        self.promote(a)
        cause = "/srv/data/share/inner is not exported: it passes a symbolic link"
        self.assert_master(a, f"KOI_PROBLEM [NFS_EXPORT_UNUSABLE critical] {cause}")
        self.assertEqual(
            client.run(f"showmount --no-headers -e {VIP}").split(), ["/srv/data/share", "192.0.2.0/24"]
        )
        self.threads = 6
        self.assert_answer(a, "reload", 0)
        self.assertIn(cause, self.assert_master(a, "exported folders: 1, threads: 6"))
        self.assert_answer(a, "reload", 1, cause, KOI_SETTINGS=f"export.1={self.exports[1]}")
        a.run("rm /srv/data/share/inner")
        self.assert_answer(a, "reload", 0)
        self.assertNotIn("KOI_PROBLEM", self.assert_master(a, "exported folders: 2"))

    def test_status_fails_for_a_dead_part_and_promote_repairs_it(self):
        self.promote(a)
        pid = "$(cut -d ' ' -f 1 /run/koi-nfs/%s.process)"
        for fault, text in [
            (f"kill -KILL {pid % 'rpc.mountd'}", "rpc.mountd has ended"),
            (f"kill -STOP {pid % 'nfsdcld'}", "was stopped by a signal"),
            ("rpc.nfsd 0", "nfsd was stopped, and not by koi"),
        ]:
            a.run(fault)
            self.assert_answer(a, "status", 1, text, KOI_IS_PROMOTED="1")
            self.assert_answer(a, "promote", 0)
            self.assert_master(a)

        before = a.run(f"echo {pid % 'rpc.mountd'}")
        self.assert_answer(a, "promote", 0)
        self.assertEqual(a.run(f"echo {pid % 'rpc.mountd'}"), before)
        self.assertEqual(a.run(f"ps -o user= {pid % 'rpc.statd'}"), "statd\n")

        a.run("systemctl start nfsdcld")
        self.addCleanup(a.run, "systemctl stop nfsdcld")
        self.assert_answer(a, "status", 1, "is not koi's", KOI_IS_PROMOTED="1")
        self.assert_answer(a, "demote", 0)
        a.run("systemctl is-active nfsdcld")

    def test_a_frozen_disk_is_no_failure_and_a_killed_demotion_is_repeated(self):
        self.threads = 1
        self.promote(a)
        self.start_writers("4.2")
        a.run("fsfreeze --freeze /srv/data")
        try:
            a.until("ps -C nfsd -o state= | grep -q D")
            self.assert_master(a, "KOI_PROBLEM [NFS_NOT_ANSWERING critical] nfsd did not answer")
            a.run(f"systemd-run --quiet --collect --unit demote {self.command('demote')}")
            a.until("ps -C rpc.nfsd -o state= | grep -q '[DI]'")
            a.run("systemctl kill --signal KILL demote")
        finally:
            a.run("fsfreeze --unfreeze /srv/data")
        self.demote(a)
        self.promote(b)
        self.assert_clients_unharmed(b)

    def test_lost_locks_are_reported_when_the_address_does_not_come(self):
        self.variables |= {"NFS_LEASE_SECONDS": "10", "NFS_GRACE_SECONDS": "10"}
        self.promote(a)
        self.start_writers("3")
        self.demote(a)
        self.promote(b, mark="")
        status = self.command("status", KOI_IS_PROMOTED="1")
        b.until(f"{status} | grep -qF 'KOI_PROBLEM [NFS_LOCKS_LOST] NFSv3 clients have lost'")

    def test_a_master_that_mounts_with_version_3_frees_its_disk(self):
        client.run("systemctl start nfs-server; mkdir -p /srv/own; exportfs -o ro,fsid=9 a:/srv/own")
        self.addCleanup(client.run, "exportfs -u a:/srv/own")
        self.promote(a)
        self.start_writers("3")
        a.run("mkdir -p /mnt/own; mount -o vers=3 client:/srv/own /mnt/own")
        self.addCleanup(a.run, "umount /mnt/own")
        cause = "/mnt/own is an NFSv3 mount with locks"
        self.assert_master(a, f"KOI_PROBLEM [NFS_LOCAL_MOUNT] {cause}")

        a.run(f"ip address flush to {VIP}\n{self.command('demote')}\numount /srv/data")
        self.assert_answer(a, "status", UNFIT, cause)
        self.assert_answer(a, "status", STANDBY, NFS_VERSIONS="4")
        self.promote(b)
        self.assert_clients_unharmed(b)


class Refusals(NfsCase):
    def assert_refused(self, cause, **changes):
        for action in "check", "promote":
            self.assert_answer(a, action, 1, cause, **changes)

    def test_the_distributions_server_is_named_and_left_running(self):
        self.mount_disk(a)
        a.run("systemctl enable --now nfs-server")
        self.addCleanup(a.run, FREE_UNITS)
        self.assert_refused(f"not koi's runs. koi starts it itself, so run: {FREE_UNITS}")
        a.run("exportfs -o ro client:/opt")
        self.assert_refused("has exports")
        self.assert_answer(a, "status", UNFIT, FREE_UNITS)
        self.assert_answer(a, "stop", 0)
        a.run("rpcinfo -T tcp 127.0.0.1 nfs 4; systemctl stop nfs-server")
        self.assert_refused(f"runs, and is not koi's. koi starts it itself, so run: {FREE_UNITS}")
        a.run("systemctl stop nfsdcld rpc-statd")
        self.assertEqual(self.assert_answer(a, "check", 0), "")
        self.assertEqual(a.run("ls -A /srv/data"), "lost+found\n")

    def test_the_empty_mount_point_is_not_exported(self):
        self.assert_answer(a, "promote", 1, "No file system is mounted on /srv/data")
        self.assertEqual(a.run("ls -A /srv/data"), "")
        self.assert_answer(a, "status", STANDBY)
        self.assert_answer(a, "check", 1, "mounts /srv/data", KOI_GROUP_MOUNTS="/srv/data2")

    def test_a_control_character_in_an_export(self):
        self.mount_disk(a)
        for character in "\t", "\r", "\v":
            self.exports = [f"/srv/data/share{character}*(rw,async) client"]
            self.assert_refused("a tab or another control character")
        self.assertEqual(a.run("ls -A /srv/data"), "lost+found\n")

    def test_a_second_service_leaves_the_first_alone(self):
        self.promote(a)
        cause = "The service default/nfs runs this node's NFS server"
        self.assert_refused(cause, KOI_GROUP="other")
        self.assert_answer(a, "status", UNFIT, cause, KOI_GROUP="other")
        self.assert_answer(a, "stop", 0, KOI_GROUP="other")
        self.assert_master(a)

    def test_what_the_machine_or_the_group_lacks(self):
        self.mount_disk(a)
        self.assert_answer(a, "check", 1, "class crash-only", KOI_CLASS="crash-only")
        self.assert_answer(a, "check", 1, "needs root", KOI_USER="nobody")
        for section, key in ("exports", "rootdir"), ("nfsd", "host"), ("sm-notify", "outgoing-addr"):
            a.write("/etc/nfs.conf.d/test.conf", f"[{section}]\n{key}=/x\n")
            self.assert_refused(f"sets {key}")
            a.run("rm /etc/nfs.conf.d/test.conf")

        module = a.run("systemctl stop proc-fs-nfsd.mount; rmmod nfsd; modinfo -n nfsd").strip()
        a.run(f"mv {module} /root/nfsd.module")
        try:
            self.assert_refused("The kernel has no module nfsd")
            self.assert_answer(a, "status", UNFIT, "no module nfsd")
        finally:
            a.run(f"mv /root/nfsd.module {module}")
        self.assertEqual(a.run("ls -A /srv/data"), "lost+found\n")
        self.assert_answer(a, "promote", 0)
        self.assert_master(a)
