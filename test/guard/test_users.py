"""The copies of users and groups, with a C library whose directory is played by files."""

import os
import pwd
import subprocess
import tempfile
import unittest
from pathlib import Path

from harness import native

# The file `groups` has the directory's group. With the file `silent`, the next one lacks it, after 4 s,
# and with the file `down` all lack it.
DIRECTORY = r"""
#include <stdio.h>
#include <unistd.h>
int getgrouplist(const char *user, gid_t own, gid_t *groups, int *count) {
  FILE *asked = fopen("asked", "a");
  fprintf(asked, "%s\n", user);
  fclose(asked);
  groups[0] = own;
  if (access("silent", F_OK) == 0) return sleep(4), unlink("silent"), *count = 1;
  if (access("down", F_OK) == 0) return *count = 1;
  return *count = 1 + fscanf(fopen("groups", "r"), "%u", groups + 1);
}
void *getgrgid(gid_t group) {
  static char entry[64];
  return access("down", F_OK) == 0 ? NULL : entry;
}
"""
FILES_AT = 8  # where a copy has the stamp of /etc/passwd and /etc/group


@unittest.skipUnless(os.geteuid() == 0, "not root")
class UsersTest(unittest.TestCase):
    def setUp(self):
        if native.compiler() is None:
            self.skipTest("no C compiler")
        self.guard = native.compiled(sanitized=False)
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        library = self.folder / "directory.so"
        build = [native.compiler(), "-shared", "-fPIC", "-x", "c", "-o", library, "-"]
        subprocess.run(build, input=DIRECTORY, text=True, check=True)
        self.users = self.folder / "users"
        self.variables = dict(os.environ, LD_PRELOAD=str(library), KOI_USERS=str(self.users))
        (self.folder / "groups").write_text("4001")
        self.assertEqual("4001", self.group())

    def run_guard(self, *words):
        options = {"cwd": self.folder, "env": self.variables, "text": True, "stderr": subprocess.DEVNULL}
        return subprocess.check_output([self.guard, *words], timeout=60, **options)

    def group(self):
        """The group that nobody has beside its own."""
        status = self.run_guard("as", "nobody", "/bin/grep", "^Groups", "/proc/self/status")
        return " ".join(sorted(set(status.split()[1:]) - {str(pwd.getpwnam("nobody").pw_gid)}))

    def change_local_files(self):
        with open(self.users / "nobody", "r+b") as copy:
            copy.seek(FILES_AT)
            copy.write(bytes(8))

    def test_a_service_gets_a_folder_for_its_timers_unless_others_could_replace_it(self):
        self.folder.chmod(0o755)
        parent = self.folder / "run.timers"
        self.variables |= {"KOI_TIMER_FOLDERS": str(parent), "KOI_GROUP": "web", "KOI_SERVICE": "db"}
        script = ("as", "nobody", "/bin/sh", "-c", 'echo "${KOI_TIMERS-none}"')
        timers = Path(self.run_guard(*script).strip())
        self.assertEqual((parent, "nobody", 0o40700), (timers.parent, timers.owner(), timers.stat().st_mode))
        self.run_guard("as", "nobody", "/bin/touch", timers / "full.since")
        parent.chmod(0o777)
        self.assertEqual("none\n", self.run_guard(*script))

    def test_a_script_asks_no_directory_and_a_refresh_does(self):
        (self.folder / "groups").write_text("4002")
        self.assertEqual("4001", self.group())
        self.assertEqual("nobody\n", (self.folder / "asked").read_text())
        self.run_guard("users", self.users)
        self.assertEqual("4002", self.group())

    def test_a_change_of_the_local_files_counts_at_once(self):
        (self.folder / "groups").write_text("4002")
        self.change_local_files()
        self.assertEqual("4002", self.group())

    def test_a_silent_directory_takes_no_group_away(self):
        (self.folder / "silent").touch()
        self.change_local_files()
        self.assertEqual("4001", self.group())
        self.assertTrue((self.folder / "silent").exists(), "it has waited for the whole lookup")
        self.run_guard("users", self.users)
        self.assertEqual("4001", self.group())

    def test_nor_does_one_that_fails_at_once(self):
        (self.folder / "down").touch()
        self.run_guard("users", self.users)
        self.assertEqual("4001", self.group())

    def test_a_demotion_never_asks(self):
        self.change_local_files()
        self.variables["KOI_ACTION"] = "demote"
        self.assertEqual("4001", self.group())
        self.assertEqual("nobody\n", (self.folder / "asked").read_text())

    def test_copies_that_others_could_have_written_are_not_read(self):
        (self.folder / "groups").write_text("4002")
        self.users.chmod(0o777)
        self.assertEqual("4002", self.group())

    def test_a_damaged_copy_is_replaced(self):
        (self.folder / "groups").write_text("4002")
        os.truncate(self.users / "nobody", 100)
        self.assertEqual("4002", self.group())
