"""A node's copy of the cluster definition, as the real daemon and the commands treat it."""

import os
import zipfile
from unittest import mock

from definition_case import DefinitionCase, witness

KEYS = 'file note { text "grün €\\n" }\n  secret key.pem { text "hunter2-file" }'
SETTINGS = "time { auto_recover_time 7s }\nfence { defaults { password hunter2-fence } }\n"


class CopyTest(DefinitionCase):
    def setUp(self):
        super().setUp()
        self.master_name = self.begin_with(witness(KEYS) + SETTINGS)

    def test_export_is_the_same_in_any_locale(self):
        with mock.patch.dict(os.environ, LC_ALL="C"):
            export = self.obeyed(self.site["a"], "export")
        self.assertIn("grün €", export)
        self.assertFalse(self.apply(export)["changed"])

    def test_commands_name_the_definition_and_show_no_secret(self):
        machine = self.site["a"]
        refused = machine.koi("config", "set", "time.auto_recover_time", "9s")
        self.assertEqual(1, refused.returncode)
        self.assertIn("belongs to the cluster definition", refused.stdout)
        archive = self.site.folder / "support.zip"
        said = machine.koi("doctor", "--bundle", str(archive)).stdout + self.obeyed(machine, "config", "list")
        with zipfile.ZipFile(archive) as files:
            said += "".join(files.read(name).decode() for name in files.namelist())
        self.assertIn("fence.defaults.password", said)
        self.assertNotIn("hunter2", said)

    def test_daemon_completes_the_journal_before_it_reads_its_settings(self):
        machine = self.site.others(self.master_name)[0]
        machine.kill()
        copy = machine.folder / "etc/koi.conf.cluster"
        (copy / "settings.conf").rename(copy / "staged")
        (copy / "settings.conf").write_text("time { with this no daemon starts")
        (copy / "journal").write_text(f'move "{copy}/staged" {{ to "{copy}/settings.conf" }}\n')
        machine.start()
        self.assertEqual(self.master_name, self.settle())
        self.assertFalse((copy / "journal").exists())
