"""A template's messages name the place where the service was declared."""

import subprocess
import tempfile
import unittest
from pathlib import Path

TEMPLATES = Path(__file__).resolve().parents[2] / "templates"


class TemplateAdviceTest(unittest.TestCase):
    def test_a_local_service_has_a_variable_and_a_defined_one_a_parameter(self):
        folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        command = ["sh", "-c", '. "$0"; parameter_place device FS_DEVICE', TEMPLATES / "common.sh"]

        def place():
            return subprocess.check_output(command, cwd=folder, text=True).strip()

        self.assertEqual("FS_DEVICE in service.conf", place())
        (folder / ".cluster").touch()
        self.assertEqual("the parameter device in the cluster definition", place())
