"""What the tests need to run the scripts of a template with a driver as koi would."""

import os
import pwd
import shutil
import subprocess
from pathlib import Path

from harness.machines import ROOT

LIB = Path(os.environ.get("KOI_TEST_LIB") or (ROOT / "build/drivers").resolve().parent)
PASSWORD = "5ecre7" * 10
NODE_NAMES = ("db-1", "Db.2", "c'\"),*")


def install_service(folder, template):
    folder.chmod(0o755)
    shutil.copytree(template, folder / "service")
    for shared in ("certificates.sh", "common.sh", "driver.sh"):
        shutil.copy(template.parent / shared, folder / "service")
    shutil.copytree(LIB / "drivers", folder / "lib/drivers")  # the checkout may be private
    shutil.copy(LIB / "koi-guard", folder / "lib")
    (folder / "service/secrets").mkdir()
    (folder / "service/secrets/replication").write_text(PASSWORD + "\n")


def spawn_script(node, user, command, variables):
    environment = {
        "PATH": os.environ["PATH"],
        "KOI_DEMO": node.root,
        "KOI_DEMO_NODE": node.name,
        "KOI_NODE": node.name,
        "KOI_LIB": node.root / "lib",
        "LISTEN": node.address,
        **variables,
    }
    account = pwd.getpwnam(user)
    return subprocess.Popen(
        command,
        cwd=node.service,
        env={key: str(value) for key, value in environment.items()},
        user=account.pw_uid,
        group=account.pw_gid,
        text=True,
        start_new_session=True,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
    )


def sync_variables(standbys):
    names = " ".join(each.name for each in standbys)
    return {"KOI_SYNC_STANDBYS": names, "KOI_SYNC_REPLICAS": min(1, len(standbys))}
