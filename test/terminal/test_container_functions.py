"""Functions of the template container that need no Podman."""

import re
import subprocess
import unittest

from harness.debian import ROOT

TEMPLATE = ROOT / "templates/container"


def bash(script, **variables):
    done = subprocess.run(
        ["bash", "-uc", script],
        env={"PATH": "/usr/bin:/bin", **variables},
        capture_output=True,
        text=True,
        check=True,
    )
    return done.stdout


class ContainerFunctionsTest(unittest.TestCase):
    def check_health(self, pause):
        """Runs a check that fails once, with a clock that advances by `pause` ms at each reading."""
        text = (TEMPLATE / "service").read_text(encoding="utf-8")
        functions = re.findall(
            r"(?ms)^(?:copy_unless_paused|run_health_check_undisturbed)\(\) \{.*?^\}", text
        )
        return bash(
            "\n".join(functions)
            + f"""
            set_now() {{ now=$((${{now:-0}} + {pause})); }}
            run_health_check() {{ [[ -e $folder/ran ]] || {{ : >"$folder/ran"; echo late; false; }}; }}
            folder=$(mktemp -d); run_health_check_undisturbed; echo "[$?]"; rm -r "$folder"
            """
        )

    def test_a_failed_health_check_is_repeated_only_if_it_has_stood_still(self):
        self.assertEqual("late[1]\n", self.check_health(pause=50))
        self.assertEqual("[0]\n", self.check_health(pause=900))

    def test_a_login_is_passed_in_the_file_and_the_authority_is_mounted(self):
        script = (
            f'. "{TEMPLATE}/arguments.sh"; single_line_variables; set_arguments ""; echo "${{arguments[*]}}"'
        )
        login = {"DATABASE_URL": "postgresql://u:secret@db/shop", "DATABASE_CA_FILE": "/run/ca/ca.pem"}
        *variables, arguments = bash(script, KOI_LOGIN="1", **login).splitlines()
        self.assertEqual([f"{name}={value}" for name, value in login.items()], variables)
        self.assertIn("--volume=/run/ca:/run/ca:ro", arguments)
        self.assertNotIn("secret", arguments)
        self.assertNotRegex(bash(script, **login), "DATABASE|/run/ca")
