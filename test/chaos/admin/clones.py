"""Whether a clone was needed, as a pure function of the nodes' files. Nothing that koi says counts."""

import math
from collections.abc import Collection, Sequence
from dataclasses import dataclass
from enum import Enum

REWIND, CLONE = "pg_rewind", "pg_basebackup"


@dataclass(frozen=True)
class Checkpoint:
    timeline: int
    position: int
    redo: int


@dataclass(frozen=True)
class Wal:
    """What one data directory holds. Positions are in bytes."""

    system: int
    switches: tuple[tuple[int, int], ...]  # each earlier timeline, and where it ended
    files: frozenset[tuple[int, int]]  # the timeline and the number of each segment that was written to
    segment_size: int

    @property
    def timeline(self) -> int:
        return max(self.files)[0]

    @property
    def last_segment(self) -> int:
        return max(self.files)[1]

    def timeline_at(self, position: int) -> int:
        return next((timeline for timeline, end in self.switches if position < end), self.timeline)

    def is_whole_from(self, segment: int) -> bool:
        """The segment in which a timeline begins belongs to that timeline."""
        numbers = range(segment, self.last_segment + 1)
        return all((self.timeline_at((n + 1) * self.segment_size - 1), n) in self.files for n in numbers)

    def fork(self, other: "Wal") -> float:
        """Where the two histories part; infinite on the same timeline."""
        begin = 0.0
        paths = ([*wal.switches, (wal.timeline, math.inf)] for wal in (self, other))
        for (timeline, end), (other_timeline, other_end) in zip(*paths, strict=False):
            if timeline != other_timeline:
                break
            begin = min(end, other_end)
            if end != other_end:
                break
        return begin


@dataclass(frozen=True)
class Copy:
    """The moment before a node runs pg_rewind or pg_basebackup."""

    program: str
    boot: int  # differs after a loss of power
    own: Wal | None
    master: Wal
    ordered: bool = False


class Verdict(Enum):
    ORDERED = "it was ordered"
    NO_DATA = "it had no copy of this database"
    INTERRUPTED = "a loss of power or a failover interrupted its last rewind or clone"
    MASTER_LACKS_WAL = "the master no longer had the WAL that it needed"
    NO_COMMON_CHECKPOINT = "it no longer had the WAL from the last common checkpoint"
    NO_OWN_CHECKPOINT = "pg_rewind 15 needs a checkpoint on its last timeline"
    AGAIN = "its last clone did not end as a standby, although nothing interrupted it"
    COULD_FOLLOW = "it could have followed as it was"
    COULD_REWIND = "it could have been rewound"

    @property
    def is_violation(self) -> bool:
        return self in (Verdict.AGAIN, Verdict.COULD_FOLLOW, Verdict.COULD_REWIND)


def judge(clone: Copy, earlier: Sequence[Copy], checkpoints: Collection[Checkpoint], version: int) -> Verdict:
    """`earlier` are the node's copies since it last was a standby, and `checkpoints` those of all nodes.

    A rewind discards only what the master lacks, and a run fails if that lacks an acknowledged row. So
    acknowledged commits are never a reason for a clone in a run that passes.
    """
    undisturbed = [c for c in earlier if (c.boot, c.master.timeline) == (clone.boot, clone.master.timeline)]
    if any(copy.program == CLONE for copy in undisturbed):
        return Verdict.AGAIN
    if clone.ordered:
        return Verdict.ORDERED
    if len(undisturbed) < len(earlier):
        return Verdict.INTERRUPTED
    own, master = [*earlier, clone][0].own, clone.master  # a rewind that failed has changed the files
    if own is None or own.system != master.system:
        return Verdict.NO_DATA
    fork, size = own.fork(master), own.segment_size
    if not master.is_whole_from(int(min(own.last_segment * size, fork)) // size):
        return Verdict.MASTER_LACKS_WAL
    if fork >= (own.last_segment + 1) * size:
        return Verdict.COULD_FOLLOW
    common = [c.redo for c in checkpoints if c.position < fork and c.timeline == own.timeline_at(c.position)]
    if not common or not own.is_whole_from(max(common) // size):
        return Verdict.NO_COMMON_CHECKPOINT
    if version <= 15 and all(checkpoint.timeline != own.timeline for checkpoint in checkpoints):
        return Verdict.NO_OWN_CHECKPOINT
    return Verdict.COULD_REWIND
