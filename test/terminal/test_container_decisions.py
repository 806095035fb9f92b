"""What the container template concludes from the answers of a played Podman and firewall.

package/containers tests the same scripts with the real programs.
"""

import os
import shlex
import subprocess
import tempfile
import unittest
from pathlib import Path

TEMPLATE = Path(__file__).resolve().parents[2] / "templates/container"

# The file `rules` is the firewall. An exit code in `nft` or `iptables` makes that program fail.
FIREWALL = f"""set -u
. {shlex.quote(str(TEMPLATE))}/koi-forwarding.sh
STATE_FOLDER=. NAME=shop server_pid=1
write_state() {{ echo "$2" >"$1"; }}
timeout() {{ [[ ! -e ${{2%-save}} ]] || return "$(<"${{2%-save}}")"; }}
awk() {{ [[ -e rules ]]; }}
engine() {{ echo "$*" >>calls; eval "$RELOAD"; }}
"""


class ContainerDecisionsTest(unittest.TestCase):
    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))

    def test_a_writable_root_may_hold_data(self):
        def impact(read_only):
            podman = self.folder / "podman"
            podman.write_text(f'#!/bin/sh\ncase "$*" in *ReadonlyRootfs*) echo {read_only} ;; esac\n')
            podman.chmod(0o755)
            service = self.folder / read_only
            service.mkdir()
            for file in (*TEMPLATE.glob("*.sh"), TEMPLATE.parent / "common.sh"):
                (service / file.name).symlink_to(file)
            variables = {"KOI_IS_PROMOTED": "1", "KOI_IMPACT": "move", "KOI_GROUP_MOUNTS": ""}
            variables["PATH"] = f"{self.folder}:{os.environ['PATH']}"
            return subprocess.check_output([TEMPLATE / "impact"], cwd=service, env=variables, text=True)

        self.assertEqual(("KOI_UNKNOWN\n", ""), (impact("false"), impact("true")))

    def check(self, before="", reload=":"):
        """Returns the program that is recorded after one more check, and the number of reloads so far."""
        script = f"{FIREWALL}{before}\ntouch calls; check_forwarding 2>/dev/null; wc -l <calls"
        variables = {"PATH": os.environ["PATH"], "RELOAD": reload}
        reloads = subprocess.check_output(["bash", "-c", script], cwd=self.folder, env=variables)
        state = self.folder / "forwarding.1"
        return state.read_text().split()[0] if state.exists() else None, int(reloads)

    def test_rules_that_were_lost_before_the_first_look_are_restored(self):
        self.assertEqual(("nft", 1), self.check("echo 127 >iptables", reload="touch rules"))

    def test_a_look_that_fails_is_repeated(self):
        self.assertEqual((None, 0), self.check("echo 124 >nft"))
        self.assertEqual(("nft", 0), self.check("rm nft; touch rules"))

    def test_a_reload_that_fails_proves_nothing(self):
        self.assertEqual((None, 1), self.check(reload="return 137"))
        self.assertEqual((None, 2), self.check(reload="echo 124 >nft"))

    def test_a_network_without_rules_is_reloaded_once(self):
        self.assertEqual(("none", 1), self.check())
        self.assertEqual(("none", 1), self.check())

    def test_a_network_that_podman_cannot_reload_has_no_rules(self):
        refusal = """echo 'Error: "pasta" is not supported: invalid network mode'; return 125"""
        self.assertEqual(("none", 1), self.check(reload=refusal))

    def test_firewalld_needs_the_unit_that_follows_its_reloads(self):
        def warning(firewalld, follower, network=""):
            script = f"""{FIREWALL}CONTAINER_NETWORK={network}
                systemctl() {{ [[ $1 == is-active ]] && echo {firewalld} || echo {follower}; }}
                check_firewalld"""
            return subprocess.check_output(["bash", "-c", script], text=True)

        self.assertIn("enable --now netavark-firewalld-reload", warning("active", "disabled"))
        for quiet in (("active", "enabled"), ("inactive", "disabled"), ("active", "disabled", "host")):
            self.assertEqual("", warning(*quiet))
