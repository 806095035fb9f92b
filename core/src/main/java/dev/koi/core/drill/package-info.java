/**
 * Probes, and what drills have proven. A drill itself is a roll-out: see {@code
 * dev.koi.core.rollout.DrillRollout}.
 */
@NullMarked
package dev.koi.core.drill;

import org.jspecify.annotations.NullMarked;
