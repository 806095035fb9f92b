"""Which part of `bin/test --all` runs a module of the slow tier. `bin/test --part NAME` runs one part."""

from fnmatch import fnmatch
from pathlib import Path

from harness import tiers

# The first part with a matching pattern has the module.
PATTERNS = {
    "admin": ["*/slow_*admin*"],
    "upgrade": ["*/slow_*upgrade*", "*/slow_*handover*", "*/slow_level2*"],
    "replicas": ["*/slow_replica_*"],
    "postgresql": ["*/slow_postgresql*", "*/slow_pair_postgresql"],
    "redis": ["*/slow_redis*", "*/slow_replication*"],
    "definition": ["*/slow_definition*"],
    "manual": ["*/slow_manual*"],
    "package": ["package/*"],
    "services": ["*/slow_*template*", "*/slow_service*", "*/slow_vip*", "*/slow_leftover*", "*/slow_*fence*"],
    "etcd": ["*/slow_etcd*", "*/slow_backends*"],
    "store": [
        "*/*_store_*",
        "*/slow_recovery*",
        "*/slow_join*",
        "*/slow_rotation*",
        "*/slow_input*",
        "*/slow_witness*",
        "*/slow_pair*",
    ],
    "interfaces": [
        "*/slow_dashboard*",
        "*/slow_doctor*",
        "*/slow_explain*",
        "*/slow_http*",
        "*/slow_monitoring*",
        "terminal/*",
    ],
    "bench": ["*/slow_bench*", "*/slow_rivals*", "*/slow_scale*"],
}

# Of all other modules, those that measure time; and the rest.
TIMING, DAEMON = "timing", "daemon"

NAMES = [*PATTERNS, TIMING, DAEMON]


def part_of(file: Path) -> str:
    name = f"{file.parent.name}/{file.stem}"
    for part, patterns in PATTERNS.items():
        if any(fnmatch(name, pattern) for pattern in patterns):
            return part
    return TIMING if tiers.runs_alone(file) else DAEMON
