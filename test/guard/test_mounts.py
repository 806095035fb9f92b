"""`koi-guard remove` ends every mount that touches a disk, and no other.

Each test has mount and pid namespaces of its own, so it sees and kills only its own processes.
"""

import os
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

from harness import native

PRELUDE = """
mount -t tmpfs -o mode=755 scratch "$SCRATCH" && mount --make-shared "$SCRATCH" && cd "$SCRATCH" || exit
mkdir data other third
remove() { "$GUARD" remove "$1" 2>error; echo "removed: $?"; }
cut() { KOI_CUT_MS=1000 "$GUARD" remove "$1" 2>error; echo "cut: $?"; }
# Repeats as the guards do, because a killed process takes its time on a busy machine.
cut_until_gone() {
  for _ in $(seq 50); do KOI_CUT_MS=1000 "$GUARD" remove "$1" 2>error && return; done
  cat error
}
mounts() {
  awk -v at="$SCRATCH/" 'index($5, at) == 1 { print substr($5, length(at) + 1) }' "/proc/${1:-self}/mountinfo"
}
# hold SETUP [WRAPPER...]: starts a process that runs SETUP and then sleeps. Sets $held.
hold() {
  setup=$1; shift; rm -f ready; mkfifo ready
  "$@" sh -c "$setup; echo >$SCRATCH/ready; exec sleep 600" & held=$!
  read -r _ <ready
}
state() { case $(sed 's/.*) //' "/proc/$1/stat" 2>/dev/null) in [RSD]*) echo lives ;; *) echo dead ;; esac; }
"""
DISK = "mount -t tmpfs disk data; mkdir data/sub"


class MountCase(unittest.TestCase):
    def setUp(self):
        if native.compiler() is None:
            self.skipTest("no C compiler")
        if os.geteuid() != 0:
            self.skipTest("not root: namespaces cannot be made")
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="koi-mounts-")))
        (self.folder / "scratch").mkdir()

    def inside(self, *lines):
        """What the lines print. Process 1 is a shell above them, because koi never kills it."""
        variables = {"GUARD": str(native.compiled(sanitized=False)), "SCRATCH": str(self.folder / "scratch")}
        script = "\n".join((PRELUDE, *lines))
        command = ["unshare", "-mpf", "--mount-proc", "--kill-child", "sh", "-c", 'sh -c "$0"; :', script]
        done = subprocess.run(
            command, env=os.environ | variables, capture_output=True, text=True, timeout=120, check=False
        )
        self.assertEqual("", done.stderr.replace("Killed\n", ""))
        return done.stdout.splitlines()


class RelatedMountsTest(MountCase):
    def test_bind_mounts_and_mounts_below_go_with_it(self):
        said = self.inside(
            DISK,
            "mount --bind data/sub other; mount --bind data third",
            "mkdir data/sub/deep; mount -t tmpfs below data/sub/deep",
            'remove "$PWD/data"; mounts',
        )
        self.assertEqual(["removed: 0"], said)

    def test_an_overlay_on_it_goes_and_another_stays(self):
        said = self.inside(
            DISK,
            "mkdir data/work lower lower2",
            'mount -t overlay -o "lowerdir=$PWD/lower,upperdir=$PWD/data/sub,workdir=$PWD/data/work" o other',
            'mount -t overlay -o "lowerdir=$PWD/lower:$PWD/lower2" o third',
            'remove "$PWD/data"; mounts',
        )
        self.assertEqual(["removed: 0", "third"], said)

    def test_it_goes_from_other_mount_namespaces_whose_processes_live_on(self):
        said = self.inside(
            DISK,
            "hold 'mount --bind data/sub other; mount -t tmpfs own third' unshare -m",
            'remove "$PWD/data"; mounts $held; state $held',
        )
        self.assertEqual(["removed: 0", "third", "lives"], said)

    def test_a_user_of_a_bind_mount_blocks_a_move_and_dies_in_a_cut(self):
        said = self.inside(
            DISK,
            "hold :; bystander=$held",
            "hold 'mount --bind data/sub other; exec 3>other/file' unshare -m",
            'remove "$PWD/data"; grep -c "other in the mount namespace.*(pid $held)" error; state $held',
            'mounts; cut_until_gone "$PWD/data"; mounts; state $held; state $bystander',
        )
        self.assertEqual(["removed: 1", "1", "lives", "data", "dead", "lives"], said)

    def test_an_open_file_on_a_lazily_unmounted_bind_mount_counts(self):
        said = self.inside(
            DISK,
            "mount --bind data/sub other; hold 'exec 3>other/file'; umount --lazy other",
            'remove "$PWD/data"; remove "$PWD/data"; grep -c "lazy unmount.*(pid $held)" error',
            'cut_until_gone "$PWD/data"; mounts; state $held',
        )
        self.assertEqual(["removed: 1", "removed: 1", "1", "dead"], said)


class CopiesTest(MountCase):
    """Copies in other namespaces that umount(2) cannot be called on."""

    HOME = "mkdir other/x; mount -t tmpfs disk other/x"
    COVER = "mount -t tmpfs cover other"

    def test_a_hidden_copy_goes_by_propagation(self):
        # As in a unit with ProtectHome=, and in a namespace that such a unit makes.
        slave = "unshare -m --propagation slave"
        said = self.inside(
            self.HOME,
            f"hold 'mount --make-shared $SCRATCH; {self.COVER}' {slave}; first=$held",
            f'hold : nsenter -t $first -m --wd="$PWD" {slave}',
            'remove "$PWD/other/x"; mounts; mounts $first; mounts $held; state $held',
        )
        self.assertEqual(["removed: 0", "other", "other", "lives"], said)

    def test_a_locked_copy_goes_by_propagation(self):
        said = self.inside(
            DISK,
            "hold : unshare -Urm --propagation unchanged",
            'remove "$PWD/data"; mounts; mounts $held; state $held',
        )
        self.assertEqual(["removed: 0", "lives"], said)

    def test_a_hidden_copy_that_would_stay_is_never_confirmed(self):
        said = self.inside(
            self.HOME,
            f"hold '{self.COVER}' unshare -m",
            'remove "$PWD/other/x"; remove "$PWD/other/x"; mounts',
        )
        self.assertEqual(["removed: 1", "removed: 1", "other/x"], said)

    def test_a_locked_copy_that_would_stay_ends_with_its_namespace_in_a_cut(self):
        said = self.inside(
            DISK,
            "hold : unshare -Urm --propagation unchanged; bystander=$held; hold : unshare -Urm",
            'remove "$PWD/data"; grep -c "in use by [a-z]* (pid $held)$" error; state $held',
            'cut_until_gone "$PWD/data"; mounts; state $held; state $bystander',
        )
        self.assertEqual(["removed: 1", "1", "lives", "dead", "lives"], said)


class UnrelatedMountsTest(MountCase):
    def test_the_origin_of_a_bind_mount_and_its_users_stay(self):
        for source in ("other", "other/sub"):
            with self.subTest(source):
                said = self.inside(
                    "mount -t tmpfs local other; mkdir other/sub",
                    f"mount --bind {source} data; mount --bind other/sub third; hold 'cd other/sub'",
                    'cut "$PWD/data"; mounts; state $held',
                )
                self.assertEqual(["cut: 0", "other", "third", "lives"], said)

    def test_nothing_is_killed_for_a_folder_of_the_root_file_system(self):
        said = self.inside(
            "mount --bind -o ro /usr data; mount --bind -o ro /usr/bin other; hold 'cd data'",
            'cut "$PWD/data"; state $held; kill $held; wait; cut "$PWD/data"; mounts',
        )
        self.assertEqual(["cut: 1", "lives", "cut: 0", "other"], said)

    def test_an_unmount_below_it_does_not_propagate_to_where_that_was_bound_from(self):
        said = self.inside(
            DISK,
            "mount -t tmpfs dev other; mkdir other/pts; mount -t tmpfs pts other/pts; hold 'cd other/pts'",
            'mount --rbind other data/sub; cut "$PWD/data"; mounts; state $held',
        )
        self.assertEqual(["cut: 0", "other", "other/pts", "lives"], said)

    def test_a_mount_that_hides_a_bind_mount_stays_and_nothing_is_confirmed(self):
        said = self.inside(
            DISK,
            "mkdir other/x; mount --bind data/sub other/x",
            "mount -t tmpfs cover other; mkdir other/x; mount -t tmpfs inner other/x",
            'remove "$PWD/data"; grep -c "another mount hides it" error; mounts',
        )
        self.assertEqual(["removed: 1", "1", "data", "other/x", "other", "other/x"], said)


class BlockDeviceTest(MountCase):
    def setUp(self):
        super().setUp()
        if shutil.which("mkfs.ext4") is None:
            self.skipTest("no mkfs.ext4")
        image = self.folder / "image"
        subprocess.run(["mkfs.ext4", "-q", image, "8M"], check=True, stdout=subprocess.DEVNULL)
        made = subprocess.run(["losetup", "-f", "--show", image], capture_output=True, text=True, check=False)
        if made.returncode != 0:
            self.skipTest(f"no loop device: {made.stderr}")
        self.device = made.stdout.strip()
        self.addCleanup(subprocess.run, ["losetup", "--detach", self.device], check=True)

    def test_a_second_mount_and_an_image_on_the_disk_go_with_it(self):
        said = self.inside(
            f"mount {self.device} data; mount {self.device} other",
            "mkfs.ext2 -q data/image 1M >/dev/null; mount -o loop data/image third",
            'cut_until_gone "$PWD/data"; mounts',
        )
        self.assertEqual([], said)

    def test_only_a_cut_runs_the_hook_of_the_device_and_before_it_unmounts(self):
        said = self.inside(
            f"mount -t tmpfs run /run; mkdir /run/koi-disks; mount {self.device} data",
            f"hook=/run/koi-disks/$(stat -c %Hr:%Lr {self.device}).cut",
            "echo 'mountpoint -q data && echo hook finds it mounted' >$hook",
            f"cut {self.device}; mount {self.device} data; remove {self.device}",
        )
        self.assertEqual(["hook finds it mounted", "cut: 0", "removed: 0"], said)

    def test_the_device_finds_what_is_left_after_its_mount_point_is_gone(self):
        said = self.inside(
            f"mount {self.device} data; mkdir data/sub; mount --bind data/sub other",
            "hold 'exec 3>data/file'; umount --lazy data",
            f'remove {self.device}; mounts; grep -c "still holds its device.*(pid $held)" error',
            f"cut_until_gone {self.device}; state $held",
        )
        self.assertEqual(["removed: 1", "1", "dead"], said)

    def test_a_device_that_fstab_mounts_at_boot_is_left_alone(self):
        said = self.inside(
            f"mount {self.device} other; hold 'cd other'; mount -t tmpfs etc /etc",
            'echo "LABEL=var $PWD/other/ ext4 defaults 0 2" >/etc/fstab',
            f'cut {self.device}; grep -c "$PWD/other" /proc/mounts; state $held',
            f"sed -i s/defaults/noauto/ /etc/fstab; cut_until_gone {self.device}; state $held",
        )
        self.assertEqual(["cut: 0", "1", "lives", "dead"], said)
