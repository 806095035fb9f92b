"""Real-time priority for what reads the clock, so that the products' work does not delay a time stamp."""

import contextlib
import os
from collections.abc import Iterator

from bench.comparison.options import say

PRIORITY = 90  # above koi and keepalived


@contextlib.contextmanager
def real_time() -> Iterator[None]:
    """For this thread, and not for the programs that it starts."""
    try:
        os.sched_setscheduler(0, os.SCHED_FIFO | os.SCHED_RESET_ON_FORK, os.sched_param(PRIORITY))
    except PermissionError:
        say("no real-time priority: time stamps may be late")
    try:
        yield
    finally:
        os.sched_setscheduler(0, os.SCHED_OTHER, os.sched_param(0))
