package dev.koi.node.guarding;

import dev.koi.core.guard.Leftover;
import dev.koi.core.lease.Timing;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What this node's configuration says about guarding one group.
 *
 * @param removalTimeout how long the removal of one leftover may take
 * @param lease what koi.conf here asks for; null if it does not say
 */
public record GuardedGroup(
    List<Leftover> leftovers, Duration removalTimeout, @Nullable Timing lease) {

  public GuardedGroup {
    leftovers = List.copyOf(leftovers);
  }
}
