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


REVERTS: dict[str, Revert] = {}
