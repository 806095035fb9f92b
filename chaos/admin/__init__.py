"""bin/chaos --admin: the package under systemd, with a database, under faults and administrators' work.

Start with run.py, which takes the actions from deck.py and applies the rules of checks.py.
"""

import sys
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]

sys.path += [str(ROOT / folder) for folder in ("test/package", "test/cluster", "dist/demo", "clients/python")]
