"""Takes a fix out of the installed template scripts, to show that a run finds the fault that it prevents."""

from dataclasses import dataclass

from .installation import edit
from .machines import Site


@dataclass(frozen=True)
class Revert:
    database: str
    action: str  # that exposes the fault
    violation: str  # a regular expression for what the run must report
    edits: tuple[tuple[str, str, str], ...]  # a script, a regular expression and its replacement
    busy: bool = False

    def apply(self, site: Site) -> None:
        """Raises LookupError if a script has changed so that an edit no longer applies."""
        for machine in site.machines:
            folder = machine.run(f"echo /etc/koi/services/*-{self.database}").strip()
            for script, pattern, replacement in self.edits:
                edit(machine, f"{folder}/{script}", pattern, replacement)


# The driver cannot be edited, so its scripts get around the fixes.
EARLY_REWIND = """. ./server.sh
if is_running && ! is_ready; then
  stop_server fast 600000
  master="host=$KOI_MASTER_ADDRESS user=koi_replication dbname=postgres password=$(cat secrets/replication)"
  "$BIN/psql" -d "$master" -c CHECKPOINT
  "$BIN/pg_rewind" -D "$PGDATA" --source-server="$master" --no-ensure-shutdown
  echo "$KOI_EPOCH" | tee "$STATE/cloned" >"$STATE/incomplete"
fi
"""

REVERTS = {
    # pg_rewind runs on a server that was stopped in the middle of its crash recovery.
    "early-rewind": Revert(
        "postgresql",
        "long-recovery",
        "the data differs",
        (("follow", r"^ask_driver follow$", EARLY_REWIND + r"\g<0>"),),
    ),
    # A former master does not archive the segments that it left behind.
    "unarchived-wal": Revert(
        "postgresql",
        "archive-backlog",
        "the WAL archive has a hole",
        (("follow", r"^ask_driver follow$", r': >"$STATE/unshared"; \g<0>'),),
    ),
    # Status does not mind a lowered synchronous_commit.
    "asynchronous-ok": Revert(
        "postgresql",
        "unsafe-setting",
        "acknowledged writes are lost",
        (("status", r"^\. \./lib\.sh$", r"\g<0>; export ALLOW_ASYNC_COMMITS=true"),),
    ),
    # A former master is cloned instead of rewound.
    "needless-clone": Revert(
        "postgresql",
        "power-master",
        "it could have been rewound",
        (("follow", r"^ask_driver follow$", r"export KOI_KEEP_DATA=1; \g<0>"),),
        busy=True,
    ),
    # A crashed Redis master ranks above its replicas, whatever its files hold.
    "short-aof": Revert(
        "redis",
        "shortened-aof",
        "acknowledged writes are lost",
        (
            (
                "history.sh",
                r"elif \[\[ \$files == short && \(\$state == master .*; then$",
                "elif false; then",
            ),
            (
                "history.sh",
                r'info\[run_id\]=\$CRASHED\n +save_state frozen "\$term" "\$\{record.*$',
                'save_state frozen "$epoch-$((count + 1))-0" 0',
            ),
        ),
    ),
}
