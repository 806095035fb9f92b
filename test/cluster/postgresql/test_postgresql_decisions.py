"""What the PostgreSQL template decides in shell, as tables and without a server."""

import os
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

from dated_certificates import issue
from postgresql_scripts import TEMPLATE

LIBRARIES = "postgresql/lib certificates"


class DecisionsTest(unittest.TestCase):
    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))

    def shell(self, script, **variables):
        environment = {"PATH": os.environ["PATH"], "POSTGRES": "/none", "PGDATA": f"{self.folder}/data"}
        environment |= {key: str(value) for key, value in variables.items()}
        command = ["sh", "-c", f"for each in {LIBRARIES}; do . ./$each.sh; done\n{script}"]
        done = subprocess.run(
            command, cwd=TEMPLATE.parent, env=environment, text=True, capture_output=True, check=False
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
