"""The rules of a run, as pure functions of what was observed. Each returns a violation's text, or None."""

import itertools
import math
import re
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass

# How long status may go on saying OK after something broke.
DETECTION_SECONDS = 30.0
# With `defaults 2`: how long a new client may fail before no node says OK.
LOGIN_SECONDS = 45.0
# Advice may cost clients as much as one move of the master.
ADVICE_PAUSE_SECONDS = 20.0
# Status is not known to have said OK between two answers that are further apart.
MAX_SAMPLE_GAP_SECONDS = 5.0
# Fewer failures can be one connection to a dead master, and a client that did not get a processor.
MIN_FAILED_WRITES = 3


class Violation(Exception):
    """koi broke a rule."""


@dataclass(frozen=True)
class Write:
    """One attempt. `error` is None if it was acknowledged. Times are those of time.monotonic()."""

    row: int
    sent: float
    ended: float
    error: str | None = None


@dataclass(frozen=True)
class Sample:
    """The verdict that one node gave. `awaits`: its only cause is a proof that has not been tried yet."""

    time: float
    verdict: str
    awaits: bool = False


@dataclass(frozen=True)
class Span:
    begin: float
    end: float = math.inf


@dataclass(frozen=True)
class Contents:
    """What one server holds: the numbered rows, and a digest of all its data."""

    is_primary: bool
    rows: frozenset[int]
    digest: str


def abbreviate(items: Sequence[object]) -> str:
    shown = items if len(items) <= 6 else [*items[:4], "...", items[-1]]
    return ", ".join(map(str, shown))


def lost_writes(writes: Sequence[Write], rows: Collection[int], unprotected: Sequence[Span]) -> str | None:
    """A write is excused only if it was under way during one of the `unprotected` spans."""
    lost = [
        write.row
        for write in writes
        if write.error is None
        and write.row not in rows
        and not any(write.ended >= span.begin and write.sent <= span.end for span in unprotected)
    ]
    return f"{len(lost)} acknowledged writes are lost: rows {abbreviate(lost)}" if lost else None


def unequal_data(contents: Mapping[str, Contents]) -> str | None:
    (first, expected), *others = contents.items()
    for node, found in others:
        if different := sorted(found.rows ^ expected.rows):
            return f"the data differs: only one of {first} and {node} has rows {abbreviate(different)}"
        if found.digest != expected.digest:
            return f"the data differs: {first} has {expected.digest}, but {node} has {found.digest}"
    return None


def unbalanced_accounts(totals: Mapping[str, tuple[int, int, int]]) -> str | None:
    """Each node gives the sum of all payments, that of all balances, and a digest of the balances."""
    for node, (paid, balance, _) in totals.items():
        if paid != balance:
            return (
                f"the data is wrong: on {node} the payments add up to {paid}, and the accounts to {balance}"
            )
    return f"the accounts differ: {dict(totals)}" if len(set(totals.values())) > 1 else None


def defined_value(export: str, key: str) -> str | None:
    """The value of a key that the text of `koi export` has at most once."""
    found = re.search(rf'^ *{key} +"?(.*?)"?$', export, re.MULTILINE)
    return found[1] if found else None


def unequal_setting(defined: str, servers: Mapping[str, str]) -> str | None:
    others = [f"{node} has {value!r}" for node, value in servers.items() if value != defined]
    return f"the definition says {defined!r}, but the server on {', '.join(others)}" if others else None


def ok_spans(samples: Sequence[Sample]) -> list[Span]:
    """The times during which one node said OK without interruption."""
    spans: list[Span] = []
    continues = False
    for sample in samples:
        if sample.verdict != "OK":
            continues = False
        elif continues and sample.time - spans[-1].end <= MAX_SAMPLE_GAP_SECONDS:
            spans[-1] = Span(spans[-1].begin, sample.time)
        else:
            spans.append(Span(sample.time, sample.time))
            continues = True
    return spans


def seconds_ok(samples: Sequence[Sample], since: float) -> float:
    """How long the node has said OK, up to its last answer and not counting the time before `since`."""
    if not samples or samples[-1].verdict != "OK":
        return 0.0
    span = ok_spans(samples)[-1]
    return max(0.0, span.end - max(span.begin, since))


def seconds_not_ok(samples: Sequence[Sample], since: float) -> float:
    """The same for the answers that have found a fault."""

    def finds_fault(sample: Sample) -> bool:
        return sample.verdict != "OK" and not sample.awaits and sample.time >= since

    last = list(itertools.takewhile(finds_fault, reversed(samples)))
    return last[0].time - last[-1].time if last else 0.0


def outages(writes: Sequence[Write]) -> list[list[Write]]:
    return [list(run) for failed, run in itertools.groupby(writes, lambda w: bool(w.error)) if failed]


def ok_without_logins(samples: Mapping[str, Sequence[Sample]], logins: Sequence[Write]) -> str | None:
    """Whether some node said OK, if only once, when no new client had been served for too long."""
    for outage, (node, answers) in itertools.product(outages(logins), samples.items()):
        begin, end = outage[0].sent, outage[-1].sent
        for sample in answers if end - begin >= LOGIN_SECONDS else ():
            if sample.verdict == "OK" and begin + LOGIN_SECONDS <= sample.time <= end:
                seconds = sample.time - begin
                return f"status on {node} said OK after {seconds:.0f} s without a login: {outage[-1].error}"
    return None


def harmful_advice(line: str, typed: float, logins: Sequence[Write]) -> str | None:
    """Whether clients who were served when the command was typed have then waited too long."""
    before = [each for each in logins if each.ended <= typed]
    if not before or before[-1].error:
        return None
    for outage in outages(logins[len(before) :]):
        if (seconds := outage[-1].ended - outage[0].sent) > ADVICE_PAUSE_SECONDS:
            return f"after the advised `{line}`, no client was served for {seconds:.0f} s: {outage[-1].error}"
    return None


def false_ok(samples: Mapping[str, Sequence[Sample]], writes: Sequence[Write]) -> str | None:
    """Whether some node said OK for the detection time while every write failed."""
    for node, answers in samples.items():
        for span, outage in itertools.product(ok_spans(answers), outages(writes)):
            failed = [write for write in outage if span.begin <= write.sent and write.ended <= span.end]
            seconds = failed[-1].ended - failed[0].sent if failed else 0.0
            if len(failed) >= MIN_FAILED_WRITES and seconds >= DETECTION_SECONDS:
                return f"status on {node} said OK for {seconds:.0f} s while writes failed: {failed[-1].error}"
    return None


def archive_holes(files: Collection[str], history: str, first: str, last: str, size: int) -> str | None:
    """Whether a recovery from segment `first` to segment `last` finds its files in the archive.

    `history` is the history file of the timeline of `last`, and `size` that of a segment in bytes. The
    segment in which a timeline begins is read from that timeline.
    """
    per_id = 2**32 // size

    def number(name: str) -> int:
        return int(name[8:16], 16) * per_id + int(name[16:], 16)

    ends = []  # each earlier timeline, and the segment in which it ends
    for line in history.splitlines():
        if line.strip() and not line.startswith("#"):
            timeline, position = line.split()[:2]
            high, low = position.split("/")
            ends.append((int(timeline), (int(high, 16) * 2**32 + int(low, 16)) // size))
    newest = int(last[:8], 16)
    needed = [f"{newest:08X}.history"] if ends else []
    for segment in range(number(first), number(last) + 1):
        owner = next((timeline for timeline, end in ends if segment < end), newest)
        needed.append(f"{owner:08X}{segment // per_id:08X}{segment % per_id:08X}")
    missing = [name for name in needed if name not in files]
    return f"the WAL archive has a hole: {len(missing)} missing: {abbreviate(missing)}" if missing else None
