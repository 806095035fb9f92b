"""Client for the koi cluster manager. docs/reference/api.md describes it."""

from .client import Client
from .errors import KoiError, Refused, Unreachable
from .views import (
    Definition,
    Event,
    Evidence,
    Group,
    Node,
    NodeBehind,
    Problem,
    Revision,
    Rollout,
    RolloutStep,
    Service,
    Status,
    Value,
)

__all__ = [
    "Client",
    "Definition",
    "Event",
    "Evidence",
    "Group",
    "KoiError",
    "Node",
    "NodeBehind",
    "Problem",
    "Refused",
    "Revision",
    "Rollout",
    "RolloutStep",
    "Service",
    "Status",
    "Unreachable",
    "Value",
]
