"""What `--tiebreak manual` and `fence` change in a run."""

from typing import Any

from chaos.oracle import Log
from chaos.pair_checks import EpochHistory, interrupted_groups
from chaos.pair_stage import FENCE_DELAY, lease_wait
from chaos.table import Round
from chaos.tiebreaks import TIEBREAKS, Majority


class Manual(Majority):
    """Runs on a PairStage."""

    word = "manual"
    store = True
    epochs_grow = fails_over = False

    def cluster_keys(self, usual: str) -> str:
        return f"{usual}\n  tiebreak {self.word}"

    def build(self, stage: Any) -> None:
        self.log, self.epochs = Log(stage.log.path), EpochHistory()
        self.wait: float = stage.wait

    def bound(self, text: str) -> float:
        """One lease wait each to miss the peer, to restart it, and before a grant."""
        return 2 * self.wait + lease_wait(text)

    def violations(self, stage: Any, row: Round, masters: dict[str, str]) -> list[str]:
        lines = self.log.new()
        found = self.epochs.violations(lines, new_store=row.kind == "confirm-dead")
        since, leader = stage.previous_rest
        if row.kind in ("power", "kill-daemon", "stop-daemon", "clean-stop") and row.nodes[0] != leader:
            groups = interrupted_groups([line for line in lines if line.seconds > since], leader, masters)
            found += [f"{group} was interrupted on the leader by the loss of its peer" for group in groups]
        if stage.switch.requests and row.kind in ("move", "clean-stop", "wipe"):
            found.append(f"{stage.switch.requests[0]} was fenced during planned work")
        stage.switch.requests.clear()
        return found


class Fence(Manual):
    word = "fence"
    fails_over = True

    def bound(self, text: str) -> float:
        """A leader that was not ready in its first turn fences after two delays."""
        return super().bound(text) + 2 * FENCE_DELAY


TIEBREAKS.update(manual=Manual, fence=Fence)
