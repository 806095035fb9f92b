"""Which rivals are installed, and in which version."""

import re
import subprocess
from pathlib import Path

from bench.comparison.hosts import ENVIRONMENT, missing_programs
from harness.pgclient import server_programs

IPADDR2 = Path("/usr/lib/ocf/resource.d/heartbeat/IPaddr2")
PROGRAMS = {
    "keepalived": ("keepalived",),
    "Pacemaker": ("pacemakerd", "corosync", "crm_mon"),
    "etcd": ("etcd",),
    "Patroni": ("patroni", "etcd"),
    "HAProxy": ("haproxy",),
    "PgBouncer": ("pgbouncer",),
    "PostgreSQL": ("pg_createcluster",),
}
PACKAGES = {
    "keepalived": "keepalived",
    "Pacemaker": "pacemaker pacemaker-cli-utils corosync resource-agents",
    "etcd": "etcd-server",
    "Patroni": "patroni etcd-server",
    "HAProxy": "haproxy",
    "PgBouncer": "pgbouncer",
    "PostgreSQL": "postgresql",
}


def reason_to_skip(product: str) -> str | None:
    missing = (
        missing_programs(*PROGRAMS.get(product, ()))
        or (product == "Pacemaker" and not IPADDR2.exists())
        or (product == "PostgreSQL" and server_programs() is None)
    )
    return f"not installed: apt-get install {PACKAGES[product]}" if missing else None


def version(program: str, option: str = "--version") -> str:
    done = subprocess.run([program, option], env=ENVIRONMENT, capture_output=True, text=True)
    found = re.search(r"\d+(\.\d+)+", done.stdout + done.stderr)
    return found.group() if found else "of unknown version"
