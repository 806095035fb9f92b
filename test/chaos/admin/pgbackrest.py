"""Debian's PostgreSQL with a repository of pgBackRest that all machines share."""

import re

from .machines import Machine
from .postgresql import PostgreSQL

CONFIGURATION = """[global]
repo1-path=/archive
repo1-retention-full=2
repo1-bundle=y
compress-type=lz4
"""


class PgBackRest(PostgreSQL):
    parameters = "stanza=main backup_interval=5m"

    def prepare(self, machine: Machine) -> None:
        super().prepare(machine)
        machine.path("/etc/pgbackrest.conf").write_text(CONFIGURATION)
        machine.run(f"sed -i '/^archive_/d' {self.config}/conf.d/site.conf")

    def archived_files(self) -> set[str]:
        """A segment has its checksum after its name."""
        names = (file.name for file in self.archive.glob("archive/main/*/**/0*"))
        return {re.sub(r"-[0-9a-f]{40}.*", "", name) for name in names}
