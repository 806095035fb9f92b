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

    def apply(self, site: Site) -> None:
        """Raises LookupError if a script has changed so that an edit no longer applies."""
        for machine in site.machines:
            folder = machine.run(f"echo /etc/koi/services/*-{self.database}").strip()
            for script, pattern, replacement in self.edits:
                edit(machine, f"{folder}/{script}", pattern, replacement)


REVERTS = {
    # pg_rewind runs on a server that was stopped in the middle of its crash recovery.
    "early-rewind": Revert(
        "postgresql",
        "long-recovery",
        "the data differs",
        (("rewind.sh", r"^  stop_at_end_of_wal \|\| return 1$", "  stop_server fast 600000; read_control"),),
    ),
    # A former master does not archive the segments that it left behind.
    "unarchived-wal": Revert(
        "postgresql",
        "archive-backlog",
        "the WAL archive has a hole",
        (("archive.sh", r"^spool_unarchived_wal\(\) \{$", r"\g<0> return 0"),),
    ),
    # Status does not mind a lowered synchronous_commit.
    "asynchronous-ok": Revert(
        "postgresql",
        "unsafe-setting",
        "acknowledged writes are lost",
        (("health.sh", r"^check_durability\(\) \{$", r"\g<0> return 0"),),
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
            ("history.sh", r"elif \[\[ \$state == master && \$\{record.*; then$", "elif false; then"),
        ),
    ),
}
