"""Finds the commands that status recommends, and that the administrator of a run is willing to type."""

import re
import shlex
from collections.abc import Mapping
from typing import Any

from koi import Problem

QUOTED_COMMAND = re.compile(r"[`']((?:koi|systemctl) [^`']+)[`']")
# These repair a node. None gives up data, a member or the store.
REPAIR = re.compile(
    r"koi (recover|start|stop|restart|handover|reconfigure|service refresh)\b|systemctl (re)?start koinode$"
)
ACCEPT_LOSS = "--accept-data-loss"
FOR_A_LOSS = re.compile(f"{ACCEPT_LOSS}|replica forget|member remove|confirm-dead|force-new-cluster")


def recommended(problem: Problem, candidate: str | None = None) -> list[str]:
    """Shell lines. Loss of data is accepted only with a `candidate`, the node that is to become master."""
    lines = []
    for quoted in QUOTED_COMMAND.findall(problem["next"] or ""):
        for command in re.split(r"\s*(?:;|&&)\s*", quoted):
            accepts_loss = ACCEPT_LOSS in command
            if (candidate is None) if accepts_loss else not REPAIR.match(command):
                continue
            node = candidate if accepts_loss else problem["node"]
            words = [node if word == "NODE" and node else word for word in command.split()]
            if not any(word.isupper() for word in words):  # a placeholder that only a person can fill
                lines.append(shlex.join(words))
                if accepts_loss:
                    return lines  # further ones are alternatives
    return lines


def offered(problem: Mapping[str, Any], standby: str) -> list[str]:
    """A problem's commands, except those that are advised only if a machine or its data is lost."""
    lines = []
    for command in [] if problem["notice"] else problem["commands"]:
        words = [standby if word == "NODE" else word for word in command.split()]
        if not FOR_A_LOSS.search(command) and not any(word.isupper() for word in words):
            lines.append(shlex.join(words))
    return lines
