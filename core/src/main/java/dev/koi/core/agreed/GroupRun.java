package dev.koi.core.agreed;

import dev.koi.core.name.Incarnation;

/**
 * The run of this node's daemon that worked on a group last, and what it may have left. An epoch in
 * {@link Marks#held} is that run's.
 */
public record GroupRun(Incarnation incarnation, Traces traces) {}
