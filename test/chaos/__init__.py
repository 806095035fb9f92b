"""Real daemons under faults that are drawn from a seed; see docs/internals/chaos.md."""
