"""bin/chaos --admin: the package under systemd, with a database, under faults and administrators' work.

Start with run.py, which takes the actions from deck.py and applies the rules of checks.py.
"""

from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]
