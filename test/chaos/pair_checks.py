"""What `--tiebreak manual` and `fence` promise beyond one master, judged by the services' log."""

from chaos.oracle import Line


class EpochHistory:
    """No epoch repeats, and only a new store may have lower ones (SAFETY P7)."""

    def __init__(self) -> None:
        self.latest: dict[str, tuple[str, int]] = {}
        self.used: set[tuple[str, int]] = set()

    def violations(self, lines: list[Line], new_store: bool) -> list[str]:
        found = []
        for line in lines:
            if line.word != "begin" or line.epoch is None:
                continue
            holder, before = self.latest.get(line.group, ("", 0))
            if (holder, before) == (line.node, line.epoch):
                continue  # promote ran again under the same grant
            promotion = f"{line.node} was promoted in {line.group} with epoch {line.epoch}"
            may_fall = new_store and line.epoch >> 32 != before >> 32
            if (line.group, line.epoch) in self.used:
                found.append(f"{promotion}, which was used before")
            elif line.epoch < before and not may_fall:
                found.append(f"{promotion} after {before}, in the same store")
            self.latest[line.group] = (line.node, line.epoch)
            self.used.add((line.group, line.epoch))
        return found


def interrupted_groups(lines: list[Line], node: str, masters: dict[str, str]) -> list[str]:
    """Those of this node's groups whose process was ended."""
    ended = {line.group for line in lines if line.node == node and line.word != "alive"}
    return [group for group, master in masters.items() if master == node and ended & {group, "-"}]
