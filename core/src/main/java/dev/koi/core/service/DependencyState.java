package dev.koi.core.service;

import dev.koi.core.time.Moment;
import org.jspecify.annotations.Nullable;

/**
 * What a node knows of the services that one of its own starts after.
 *
 * @param obstacle null if all are usable
 * @param since from when that has been so without a break, under the same masters
 */
public record DependencyState(
    Dependencies of, @Nullable DependencyObstacle obstacle, Moment since) {}
