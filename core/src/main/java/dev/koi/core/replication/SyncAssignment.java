package dev.koi.core.replication;

import dev.koi.core.name.NodeName;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * What the master is told in {@code promote} and {@code sync}: acknowledge a write only when {@code
 * count} of these standbys hold it.
 *
 * @param number grows with each new assignment, also across epochs
 * @param count may exceed the number of standbys; then writes block
 */
public record SyncAssignment(long number, SortedSet<Replica> standbys, int count) {

  public SyncAssignment {
    standbys = Collections.unmodifiableSortedSet(new TreeSet<>(standbys));
    if (number < 0 || count < 0) {
      throw new IllegalArgumentException(
          "the number and the count of a sync assignment are not negative");
    }
  }

  /** The names of the standbys, sorted, each once. */
  public List<NodeName> names() {
    return standbys.stream().map(Replica::name).distinct().toList();
  }
}
