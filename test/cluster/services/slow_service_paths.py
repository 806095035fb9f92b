"""Root runs no program of a service that has a user, and follows no link that another user can replace."""

import os
import pwd
import shutil
import subprocess
import tempfile
import unittest
import zipfile
from pathlib import Path

from harness.tiers import also_quick

ROOT = Path(__file__).resolve().parents[3]
TEMPLATES = ROOT / "templates"
USER = "nobody"
DUMMY = "a-dummy-line-for-root-only\n"


@unittest.skipUnless(os.geteuid() == 0, "needs root")
class PathsCase(unittest.TestCase):
    """`home` belongs to the service's user. `closed` is root's, and no test may change it."""

    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory())).resolve()
        self.folder.chmod(0o755)
        self.home = self.make("home", USER)
        self.closed = self.make("closed", "root")
        self.closed.chmod(0o700)
        self.dummy = self.closed / "dummy"
        self.dummy.write_text(DUMMY)

    def tearDown(self):
        self.assertEqual([self.dummy], list(self.closed.iterdir()))
        self.assertEqual(DUMMY.encode(), self.dummy.read_bytes())
        self.assertEqual(("root", "root"), (self.closed.owner(), self.dummy.owner()))
        self.assertEqual(0o700, self.closed.stat().st_mode & 0o777)

    def make(self, name, owner):
        path = self.folder / name
        path.mkdir(parents=True)
        shutil.chown(path, owner)
        return path

    def link(self, name, target):
        path = self.home / name
        path.symlink_to(target)
        os.lchown(path, pwd.getpwnam(USER).pw_uid, -1)
        return path

    def run_program(self, code, *command, **options):
        done = subprocess.run(command, text=True, capture_output=True, check=False, **options)
        if code is not None:
            self.assertEqual(code, done.returncode, done.stdout + done.stderr)
        return done.stdout + done.stderr


class Commands(PathsCase):
    def setUp(self):
        super().setUp()
        self.make("services", "root")
        (self.folder / "koi.conf").write_text(
            f'node {{ name a\nrunner true\nstate_dir "{self.home}"\nrun_dir "{self.folder}/run"\n'
            f'logfile "{self.home}/a.log" }}\nservice {{ folder "{self.folder}/services" }}\n'
            'cluster { password "only for this test"\ntransport 127.0.0.1\nelectors a }\n'
        )

    def koi(self, code, *words):
        environment = {**os.environ, "KOI_SECRET": "only for this test"}
        command = ROOT / "bin/koi", "-f", self.folder / "koi.conf", *words
        return self.run_program(code, *command, env=environment)

    def program(self, name, output):
        """It notes who runs it, and whether it is told the cluster's password."""
        path = self.home / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(f"#!/bin/sh\necho $(id -un) $KOI_SECRET >>{self.home}/callers\necho '{output}'\n")
        path.chmod(0o755)
        return path

    def assert_run_by_user(self):
        self.assertEqual({USER}, set((self.home / "callers").read_text().splitlines()))

    def add_redis(self, code, data):
        server = self.program("server", "Redis server v=7.0.0")
        values = f"server={server}", f"cli={server}", f"user={USER}", f"data={data}", "port=1"
        return self.koi(code, "service", "add", "redis", *values)

    @also_quick
    def test_the_check_runs_as_the_user(self):
        data = self.home / "new/data"
        self.add_redis(0, data)
        self.assert_run_by_user()
        self.assertEqual((USER, 0o700), (data.owner(), data.stat().st_mode & 0o777))

    def test_the_check_shows_no_file_of_root(self):
        for tool in (
            "postgres",
            "initdb",
            "psql",
            "pg_basebackup",
            "pg_controldata",
            "pg_rewind",
            "pg_waldump",
        ):
            self.program(tool, "postgres (PostgreSQL) 15.1")
        data = self.make("home/data", USER)
        self.link("data/PG_VERSION", self.dummy)
        (self.make("home/data/global", USER) / "pg_control").write_text("x")
        values = f"postgres={self.home}/postgres", f"user={USER}", f"data={data}", "port=1"
        self.assertNotIn(DUMMY.strip(), self.koi(1, "service", "add", "postgresql", *values))
        self.assert_run_by_user()

    def test_an_agent_describes_itself_as_the_user(self):
        self.program("resource.d/own/App", "<resource-agent/>")
        (self.make("services/app", "root") / "service.conf").write_text(
            f'type ocf\nagent own:App\nuser {USER}\nenvironment {{ OCF_ROOT "{self.home}" }}\n'
        )
        self.koi(0, "config", "check")
        self.assert_run_by_user()

    def test_no_data_folder_is_made_through_a_link_to_a_folder_of_root(self):
        self.assertIn("symbolic link", self.add_redis(1, self.link("disk", self.closed) / "data"))

    def test_a_data_folder_is_made_through_a_link_to_a_folder_of_the_user(self):
        disk = self.make("disk", USER)
        self.add_redis(0, self.link("disk", disk) / "data")
        self.assertEqual(USER, (disk / "data").owner())

    def test_a_data_folder_is_made_below_a_third_user_behind_a_link_of_root(self):
        (self.folder / "disk").symlink_to(self.make("third", "daemon"))
        self.add_redis(0, self.folder / "disk/new/data")
        data = self.folder / "third/new/data"
        self.assertEqual((USER, 0o700), (data.owner(), data.stat().st_mode & 0o777))

    def test_root_keeps_no_state_in_a_folder_of_another_user(self):
        values = "nginx=/bin/true", f"config={self.dummy}", "port=1", f"state={self.home}/state"
        said = self.koi(1, "service", "add", "nginx", *values)
        self.assertIn(f"user {USER} can change {self.home}", said)

    def test_a_program_of_another_user_that_root_runs_is_named(self):
        values = f"nginx={self.program('nginx', '')}", f"config={self.dummy}", "port=1"
        said = self.koi(0, "service", "add", "nginx", *values)
        self.assertIn(f"user {USER} can change {self.home}", said)

    def test_a_service_folder_of_the_user_is_named(self):
        service = self.make("services/app", USER)
        (service / "service.conf").write_text(f"type run\ncommand /bin/true\nuser {USER}\n")
        self.assertIn(f"user {USER} can change {service}", self.koi(0, "config", "check"))

    def test_the_support_archive_follows_no_link_of_the_user(self):
        self.link("a.log", self.dummy)
        self.koi(None, "doctor", "--bundle", self.folder / "support.zip", "-t", "100")
        with zipfile.ZipFile(self.folder / "support.zip") as archive:
            self.assertNotIn("koi-support/koinode.log", archive.namelist())
            self.assertIn(b"symbolic link", archive.read("koi-support/README.txt"))


@also_quick
class Scripts(PathsCase):
    def script(self, code, template, commands, **variables):
        """Runs the commands beside the template's files, in a mount namespace of their own."""
        service = self.folder / template
        shutil.copytree(TEMPLATES / template, service)
        for shared in TEMPLATES.glob("*.sh"):
            shutil.copy(shared, service)
        variables |= {"PATH": os.environ["PATH"], "KOI_GROUP": "g", "KOI_SERVICE": "s"}
        commands = f"mount -t tmpfs none /run || exit\n{commands}"
        return self.run_program(code, "unshare", "-m", "bash", "-c", commands, cwd=service, env=variables)

    def mount(self, code, directory):
        commands = 'KOI_ACTION=promote sh service && findmnt -no FSTYPE --mountpoint "$FS_DIRECTORY"'
        source = {"FS_DEVICE": "none", "FS_TYPE": "tmpfs", "FS_OPTIONS": "defaults"}
        return self.script(code, "filesystem", commands, FS_DIRECTORY=directory, **source)

    def test_nothing_is_mounted_through_a_link(self):
        self.assertIn("symbolic link", self.mount(1, self.link("disk", self.closed) / "data"))

    def test_a_mount_point_may_be_in_a_folder_of_the_user(self):
        self.assertEqual("tmpfs\n", self.mount(0, self.home / "new/data"))

    def test_options_that_mount_applies_afterwards_work_in_a_folder_of_the_user(self):
        commands = """for FS_OPTIONS in bind,ro bind,unbindable bind,_netdev; do
            KOI_ACTION=promote sh service || exit
            findmnt --mtab -nro OPTIONS,PROPAGATION "$FS_DIRECTORY" | grep -ow "${FS_OPTIONS#*,}"
            umount "$FS_DIRECTORY"
        done"""
        source = {"FS_DEVICE": "/run", "FS_TYPE": "auto", "FS_OPTIONS": ""}
        said = self.script(0, "filesystem", commands, FS_DIRECTORY=self.home / "data", **source)
        self.assertEqual(["ro", "unbindable", "_netdev"], said.split())

    def place_records(self, then=":"):
        commands = f"KOI_ACTION=stop; . ./service; claim_server; place_records || exit; {then}"
        said = self.script(0, "nfs", commands, NFS_DIRECTORY=self.home, NFS_VERSIONS="3 4")
        self.assertEqual(4, (self.home / ".koi-nfs/v3/state").lstat().st_size)
        return said

    def test_a_link_in_place_of_the_nfs_records_is_removed(self):
        self.link(".koi-nfs", self.closed)
        self.place_records()

    def test_links_among_the_nfs_records_are_not_followed(self):
        self.make("home/.koi-nfs/v3", USER)
        self.link(".koi-nfs/v3/state", self.dummy)
        self.place_records()

    def test_nfs_clients_are_notified_of_what_statd_may_read(self):
        (self.make("home/.koi-nfs/v3/sm", USER) / "client").write_text("client server\n")
        said = self.place_records(
            f"""statd_user() {{ id -u {USER}; }}; prepare_records; cd "$RECORDS/v3"
            sm-notify() {{ cat "$4"/sm.bak/*; }}; notify_for first; wait
            ln -s {self.dummy} "$RECORDS/v3/sm.bak/other"; notify_for second; wait"""
        )
        self.assertIn("client first", said)
        self.assertNotIn(DUMMY, said)

    def test_the_notifier_keeps_to_its_records_when_their_folder_is_replaced(self):
        (self.make("home/.koi-nfs/v3/sm", USER) / "client").write_text("client server\n")
        self.place_records(
            """mkdir -p /run/other/v3/sm.bak; touch /run/other/v3/sm.bak/kept
            start_daemon() { ("${@:2}"); }; sm-notify() { :; }; present_addresses() { echo first; }
            lockd_in_grace() { [[ ! -L $RECORDS ]]; }
            sleep() { mv "$RECORDS" "$RECORDS.moved"; ln -s /run/other "$RECORDS"; }
            begin_lock_recovery; rm "$RECORDS"; mv "$RECORDS.moved" "$RECORDS"
            ls /run/other/v3/sm.bak/kept && ! has_files "$RECORDS/v3/sm.bak" """
        )

    def test_the_nfs_records_are_copied_to_memory_if_the_disk_is_full(self):
        self.place_records(
            """disk=$RECORDS; touch "$disk/v4/old"; make_room_for_records() { false; }; place_records &&
            cmp "$disk/v3/state" "$RUN/records/v3/state" && [[ -e $RECORDS/v4/old && ! -e $disk/v4/old ]]"""
        )
