"""The named groups of a run, and their sections in koi.conf."""

from dataclasses import dataclass

DEFAULT = "default"
# Without a store koi runs no more.
MAX_GROUPS = 16


@dataclass
class Section:
    """The settings of one named group."""

    profile: str
    prefer: str | None = None
    removed: bool = False


def folder_of(group: str) -> str:
    """The group's services folder, below /etc/koi."""
    return "services" if group == DEFAULT else f"groups/{group}"


class Layout:
    """The group default and `count` - 1 named ones. Every second named group has profile normal."""

    def __init__(self, count: int, profile: str) -> None:
        self.sections = {f"g{n}": Section(profile if n % 2 else "normal") for n in range(1, count)}

    def declared(self) -> list[str]:
        return [DEFAULT, *(name for name, section in self.sections.items() if not section.removed)]

    def text(self) -> str:
        lines = []
        for name in self.declared()[1:]:
            section = self.sections[name]
            lines += [f"group {name} {{", f'  folder "/etc/koi/{folder_of(name)}"']
            lines.append(f"  profile {section.profile}")
            if section.prefer is not None:
                lines += [f'  prefer "{section.prefer}"', '  failback "after 1s"']
            lines.append("}")
        return "".join(line + "\n" for line in lines)
