"""The decisions of the PostgreSQL template, as tables and without a server."""

import os
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

from dated_certificates import issue
from postgresql_scripts import TEMPLATE

LIBRARIES = "lib settings wal origin datadir plan timelines facts ../certificates ../common"


class DecisionsTest(unittest.TestCase):
    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))

    def shell(self, script, **variables):
        environment = {"PATH": os.environ["PATH"], "POSTGRES": "/none", "PGDATA": f"{self.folder}/data"}
        environment |= {key: str(value) for key, value in variables.items()}
        command = ["sh", "-c", f"for each in {LIBRARIES}; do . ./$each.sh; done\n{script}"]
        done = subprocess.run(
            command, cwd=TEMPLATE, env=environment, text=True, capture_output=True, check=False
        )
        self.assertEqual((0, ""), (done.returncode, done.stderr))
        return done.stdout.strip()

    def test_the_default_data_directory_and_the_unit_follow_from_the_program(self):
        for folder, expected in (
            ("/usr/lib/postgresql/99/bin", "/var/lib/postgresql/99/main"),
            ("/usr/pgsql-99/bin", "/var/lib/pgsql/99/data postgresql-99.service"),
        ):
            found = self.shell("echo $PGDATA $RPM_UNIT", POSTGRES=f"{folder}/postgres", PGDATA="")
            self.assertEqual(expected, found)

    def test_the_log_is_that_of_the_logging_collector_unless_the_server_ended_before_it_began(self):
        output, collected = self.folder / "data.koi/server.log", self.folder / "data/log/Mon.log"
        for file in (output, collected):
            file.parent.mkdir(parents=True)
            file.touch()
        (self.folder / "data/current_logfiles").write_text("stderr log/Mon.log\n")
        self.assertEqual(str(collected), self.shell('echo "$LOG"'))
        os.utime(collected, (0, 0))
        self.assertEqual(str(output), self.shell('echo "$LOG"'))

    def test_plan_of_follow(self):
        ahead = """
            rm -rf "$STATE"; mkdir "$STATE"; cd "$STATE"
            system_id=1 master_id=1 from_backup=false lsn=9 fork=5 own_history= timeline=2 KOI_MASTER=b
            related=true wal=true restore=false
            has_database() { true; }; is_independent() { false; }; find_fork() { $related; }
            has_wal() { $wal; }; master_has_wal() { $wal; }; was_restored_since() { $restore; }
        """
        for facts, plan_and_keeps in (
            ("KOI_KEEP_DATA=0", "rewind false"),
            ("KOI_KEEP_DATA=1", "clone true"),
            ("KOI_KEEP_DATA=1 wal=false", "clone true"),
            ("KOI_KEEP_DATA=1 lsn=5", "attach false"),
            ("KOI_KEEP_DATA=1 lsn=5 wal=false", "clone false"),
            ("wal=false", "clone false"),
            ("restore=true wal=false", "clone true"),
            ("related=false", "clone true"),
            (">unprotected", "clone true"),
            (">reinit >redundant >incomplete", "clone true"),
            (">incomplete", "clone true"),
            (">incomplete >redundant", "clone false"),
        ):
            with self.subTest(facts):
                script = f"{ahead}{facts}; choose_plan >/dev/null; echo $plan $keeps"
                self.assertEqual(plan_and_keeps, self.shell(script))

    def test_keep_aside_spares_what_may_be_the_only_copy(self):
        for year, marks in enumerate(("", "expires", "expires", "expires unused", ""), 2020):
            (copy := self.folder / f"data.old-{year}0101T000000Z").mkdir()
            for mark in marks.split():
                (copy / f"koi_{mark}").touch()
        for keep, years in ((1, ["2020", "2022", "2024"]), ("", [])):
            self.shell(f"remove_former_directories {keep}")
            self.assertEqual(years, sorted(copy.name[9:13] for copy in self.folder.iterdir()))

    def test_validate_refuses_a_setting_that_would_be_taken_back(self):
        server = self.folder / "postgres"
        server.write_text('#!/bin/sh\n[ "$1" = --version ] && echo "(PostgreSQL) 17" || echo "${NOW:-on}"\n')
        server.chmod(0o700)
        # Half a TLS set-up ends the script at its next check, before it starts a server.
        accepted, off = "TLS needs both", "synchronous_commit=off"
        for setting, facts, answer in (
            (off, "", "allow_async_commits"),
            ("Synchronous_Commit=Remote_Write", "", "allow_async_commits"),
            (off, "NOW=off KOI_CHANGED=ALLOW_ASYNC_COMMITS", "allow_async_commits"),
            ("fsync=0", "", "power cut"),
            ("default_transaction_read_only=true", "NOW=off", "refuse writes"),
            ("synchronous_commit=remote_apply", "", accepted),
            (off, "ALLOW_ASYNC_COMMITS=true", accepted),
            (off, "KOI_CHANGED=settings.work_mem", accepted),
            (off, "NOW=local", accepted),
            (off, "KOI_CATCH_UP=1", accepted),
            (off, "-u KOI_CHANGED", accepted),
        ):
            with self.subTest(setting=setting, facts=facts):
                change = {"KOI_SETTINGS": setting, "KOI_CHANGED": "settings." + setting.split("=")[0]}
                script = f"env {facts} sh validate 2>&1 || :"
                self.assertIn(answer, self.shell(script, POSTGRES=server, TLS_KEY="k", **change))

    def test_rival_timeline(self):
        restored = "1 0/A x\n# restored at 100 from timeline 1"
        histories = {"H1": "", "H2": restored, "H3": "1 0/14 x", "H4": restored + "\n2 0/1E x"}
        # The chosen timeline was last written at 200. An arrival is a time, a timeline and an offset.
        for case, chosen, arrival, target, rival in (
            ("a restore has ended the other", 2, "99 1 15", "", ""),
            ("production went on", 2, "300 1 15", "", "300 1"),
            ("the rehearsal outlived production", 2, "150 1 15", "", "150 1"),
            ("a time after the rehearsal", 2, "300 1 15", 120, "300 1"),
            ("a time before the rehearsal", 2, "300 1 15", 90, ""),
            ("late WAL of the own history", 2, "300 1 10", "", ""),
            ("production passed an ended rehearsal", 3, "150 2 15", "", ""),
            ("production passed a running rehearsal", 3, "300 2 15", "", "300 2"),
            ("a failover after a restore", 4, "150 2 35", "", ""),
        ):
            with self.subTest(case):
                script = (
                    f'archived_history() {{ printenv H$1; }}; print_rival {chosen} "$H{chosen}" 200 {target}'
                )
                self.assertEqual(rival, self.shell(script, arrivals=arrival + " x\n", **histories))

    def test_refusal_of_two_histories_names_the_way_during_an_upgrade(self):
        script = (
            "utc() { echo $1; }; archived_history() { :; }; (refuse_ambiguity 2 '1 0/A x' false) 2>&1 || :"
        )
        refusal = self.shell(script, STANZA="main", arrivals="300 1 15 x\n")
        self.assertRegex(refusal, "--timeline 2 or --timeline 1.*`koi upgrade finalize`")

    def test_own_rules_are_compared_only_when_every_leader_knows_files(self):
        (self.folder / "data.koi").mkdir()
        (self.folder / "data.koi/facts").write_text("own_rules 7 20\ncompare work_mem=1\n")
        for level, files in ((3, ""), (4, "/pg_hba.conf=7 ")):
            said = self.shell("pid=$$; print_facts", KOI_FEATURE_LEVEL=level)
            self.assertEqual(f"KOI_COMPARE {files}work_mem=1", said)

    def test_segment_size_follows_from_a_backup(self):
        for segment, megabytes in ((0x09, 16), (0x02, 64), (0x90, 1)):
            script = f"find_segment_size 3/9000100 0000000100000003{segment:08X}; echo $segment_size"
            self.assertEqual(megabytes << 20, int(self.shell(script)))

    def test_archive_command_names_the_marker(self):
        self.assertIn("/data.koi/unshared", self.shell("print_cluster_settings", STANZA="main"))

    def test_warning_is_neither_answer_nor_cause(self):
        talk = r"talk() { printf 'WARNING: w\nHINT: h\nERROR: e\n' >&2; cat; return $1; }; "
        script = talk + 'echo 7 | { capture talk 3 || echo "$? $output $errors"; }'
        self.assertEqual("3 7 ERROR: e", self.shell(script))

    def test_own_rules_leave_out_what_may_differ(self):
        rules = "# note\nhost a a all trust # koi\nhost replication r b trust\n\nhost\tb  b all md5 # why\n"
        self.assertEqual("host b b all md5", self.shell('echo "$R" | print_own_rules -', R=rules))

    def test_certificate_is_a_notice_and_then_a_problem(self):
        for end, level, finding in (
            (15 * 86400, 4, "^$"),
            (13 * 86400, 4, "^KOI_NOTICE .* expires on 1970-01-14"),
            (9, 4, "^KOI_PROBLEM .* expired"),
            (9, 3, "^KOI_NOTICE .* expired"),
            ("-", 4, "^KOI_NOTICE .* cannot be read"),
        ):
            self.assertRegex(self.shell(f"judge_certificate {end} 10 f c", KOI_FEATURE_LEVEL=level), finding)

    @unittest.skipIf(shutil.which("openssl") is None, "missing: openssl")
    def test_only_the_issuing_authority_counts(self):
        old, new = issue(self.folder, "old", -1)[0], issue(self.folder, "new", 99)[0]
        (self.folder / "both").write_text(old.read_text() + new.read_text())
        script = 'cd "${PGDATA%/*}"; report_certificates cache $F c $F.crt both'
        self.assertEqual("", self.shell(script, F="new"))
        self.assertIn("both expired", self.shell(script, F="old"))

    def test_the_root_above_a_trusted_intermediate_counts_too(self):
        script = "list_certificates() { printenv $1; }; print_certificate_ends CHAIN CA"
        for authorities, end in (
            ("@8|root|middle @5|root|root", 5),
            ("@8|root|middle @5|root|root @9|root|root", 8),
        ):
            ends = self.shell(script, CHAIN="@7|middle|db", CA=authorities.replace(" ", "\n"))
            self.assertEqual(f"7 CHAIN\n{end} CA", ends)
