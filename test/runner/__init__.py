"""bin/test: runs the parts of test/plan.toml, judges them, and records what has passed."""
