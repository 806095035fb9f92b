"""Client for the koi cluster manager. docs/python.md describes it."""

from .client import Client
from .errors import KoiError, Refused, Unreachable
from .views import Event, Group, Node, Problem, Service, Status, Value

__all__ = [
    "Client",
    "Event",
    "Group",
    "KoiError",
    "Node",
    "Problem",
    "Refused",
    "Service",
    "Status",
    "Unreachable",
    "Value",
]
