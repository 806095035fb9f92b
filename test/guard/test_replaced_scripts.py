"""Scripts that changed since the promotion: the new one runs, and one that cannot run confirms nothing."""

import shutil

from board import CONFIRMED, MILLI, UNCONFIRMED, command, epoch_body, frame, words
from case import EPOCH, FAR, Armed


class ChangedScripts(Armed):
    def setUp(self):
        super().setUp()
        self.current = self.folder / "current"

    def release(self, folder, version):
        """A service folder whose scripts log their version and that of their working directory."""
        folder.mkdir()
        (folder / "version").write_text(version, encoding="ascii")
        for name, code in (("demote", 0), ("stop", 0), ("status", 91)):
            log = f"echo {name}-{version}-$(cat version) >>{self.folder}/log"
            (folder / name).write_text(f"#!/bin/sh\n{log}\nexit {code}\n", encoding="ascii")
            (folder / name).chmod(0o755)
        return folder

    def duty(self, kind, name, **how):
        """With device and inode, as an older daemon hands it over."""
        facts = (self.current / name).stat()
        launched = words(self.current, self.current / name)
        return command(kind, 0, launched, program=(facts.st_dev, facts.st_ino), **how)

    def arm_all(self):
        duties = (self.duty("D", "demote"), self.duty("S", "stop"), self.duty("T", "status"))
        self.arm(*duties, soft=FAR, hard=FAR, cut=2 * FAR)

    def cut(self):
        self.send("guard0", frame("C", 1, epoch_body(EPOCH)))


class ReplacedTest(ChangedScripts):
    def test_a_replaced_file_runs(self):
        self.release(self.current, "old")
        self.arm_all()
        for name in ("demote", "status"):
            (self.release(self.folder / f"new-{name}", "new") / name).rename(self.current / name)
        self.daemon.kill()
        self.confirmed()
        self.assertEqual(["demote-new-old", "status-new-old"], self.names())

    def test_a_swapped_symlink_leads_to_the_new_scripts_and_working_directory(self):
        self.current.symlink_to(self.release(self.folder / "one", "old"))
        self.arm_all()
        (self.folder / "next").symlink_to(self.release(self.folder / "two", "new"))
        (self.folder / "next").rename(self.current)
        self.daemon.kill()
        self.confirmed()
        self.assertEqual(["demote-new-new", "status-new-new"], self.names())

    def test_a_replaced_folder_is_used_in_a_cut(self):
        self.release(self.current, "old")
        self.arm_all()
        fresh = self.release(self.folder / "fresh", "new")  # first, so that it gets other inodes
        shutil.rmtree(self.current)
        fresh.rename(self.current)
        self.cut()
        self.confirmed()
        self.assertEqual(["demote-new-new", "stop-new-new"], self.names())


class CannotRunTest(ChangedScripts):
    def setUp(self):
        super().setUp()
        self.demote = self.release(self.current, "old") / "demote"

    def messages(self):
        return [text.decode() for guard in (0, 1) for text in self.said(f"guard{guard}", "M")]

    def blocks_until_repaired(self, damage, message):
        """The service has no stop, and its status says 91 whatever happens."""
        content = self.demote.read_bytes()
        records = [self.duty("D", "demote"), self.duty("T", "status"), *self.tickets(b"released")]
        self.arm(*records, soft=FAR, hard=FAR, cut=2 * FAR, retry=20 * MILLI)
        damage()
        self.daemon.kill()

        def attempts():
            return sum(message in text for text in self.messages())

        self.eventually(lambda: attempts() > 3 or self.cell.get("phase") == CONFIRMED, "it is retried")
        self.assertNotEqual(CONFIRMED, self.cell.get("phase"))
        self.assertEqual([], self.received())
        repaired = self.folder / "repaired"
        repaired.write_bytes(content)
        repaired.chmod(0o755)
        repaired.rename(self.demote)
        self.eventually(lambda: b"released" in self.received(), "it is released")
        self.assertIn("demote-old-old", self.names())

    def test_a_demote_without_execute_permission_confirms_nothing(self):
        message = f"{self.demote} did not run: cannot execute it: Permission denied"
        self.blocks_until_repaired(lambda: self.demote.chmod(0o644), message)

    def test_a_missing_demote_confirms_nothing(self):
        self.blocks_until_repaired(self.demote.unlink, "did not run: cannot execute it: No such file")

    def test_a_demote_whose_interpreter_env_cannot_find_confirms_nothing(self):
        self.blocks_until_repaired(
            lambda: self.demote.write_text("#!/usr/bin/env no-such-shell\n", encoding="ascii"), "code 127"
        )

    def test_a_stop_confirms_in_its_place_after_a_cut(self):
        self.arm_all()
        self.demote.chmod(0o644)
        self.cut()
        self.confirmed()
        self.assertEqual(["stop-old-old"], self.names())

    def test_a_demote_for_which_a_cut_has_no_time_confirms_nothing(self):
        gate = self.folder / "gate"
        slow = self.order("D", "slow", f"test -e {gate} || exec sleep 1000", service=1, rank=0)
        later = self.duty("D", "demote", rank=1)
        self.arm(slow, later, soft=0, hard=0, cut=6000 * MILLI, retry=20 * MILLI, guards=(0,))
        self.eventually(lambda: self.cell.get("phase") >= CONFIRMED, "the cut ends")
        self.assertEqual(UNCONFIRMED, self.cell.get("phase"))
        gate.touch()
        self.confirmed()
        self.assertIn("demote-old-old", self.names())
