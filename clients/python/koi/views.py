"""The JSON of `koi -o json` as types. Answers may have more fields than are listed here."""

from __future__ import annotations

from typing import NamedTuple, TypedDict


class Problem(TypedDict):
    text: str
    node: str | None
    since: str | None
    next: str | None
    code: str
    notice: bool


class Group(TypedDict):
    name: str
    master: str | None
    epoch: int | None
    phase: str
    manual: bool
    since: str | None


class Service(TypedDict):
    group: str
    name: str
    state: str
    action: str | None
    failed: bool
    message: str | None


class Node(TypedDict):
    name: str
    id: str
    elector: bool
    runner: bool
    state: str
    address: str | None
    services: list[Service]


class Evidence(TypedDict):
    kind: str
    node: str | None
    group: str | None
    state: str
    claim: str
    why: str | None


class Status(TypedDict):
    verdict: str
    observer: str
    leader: str | None
    maintenance: bool
    problems: list[Problem]
    groups: list[Group]
    nodes: list[Node]
    evidence: list[Evidence] | None  # None without a leader; a daemon up to 0.5.0 leaves it out


class Event(TypedDict):
    id: str
    time: str
    node: str
    what: str
    about: str | None
    group: str | None
    service: str | None
    epoch: int | None
    why: str


class Revision(TypedDict):
    number: int
    state: str
    timeMillis: int
    by: str | None
    reason: str | None
    summary: str
    failure: str | None


class RolloutStep(TypedDict):
    node: str
    group: str | None
    action: str
    state: str


class Rollout(TypedDict):
    id: int
    kind: str
    state: str
    revision: int
    service: str | None
    startedMillis: int
    by: str | None
    failure: str | None
    steps: list[RolloutStep]


class NodeBehind(TypedDict):
    node: str
    why: str


class Definition(TypedDict):
    revision: int
    lines: list[str] | None
    history: list[Revision]
    rollout: Rollout | None
    behind: list[NodeBehind]


class Value(NamedTuple):
    """The value of a key, and the revision that `Client.cas` compares."""

    value: str
    revision: int
