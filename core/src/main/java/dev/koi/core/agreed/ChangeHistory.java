package dev.koi.core.agreed;

import java.util.ArrayDeque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The latest committed changes, kept so that a node that is a little behind needs no snapshot. */
public final class ChangeHistory {

  /** Enough for a release, a grant and two orders for each of 255 groups. */
  public static final int CAPACITY = 1_024;

  private final ArrayDeque<Change> changes = new ArrayDeque<>();
  private long latest;

  /** Adds the change that led to this revision. After a gap, what came before is dropped. */
  public void add(long revision, Change change) {
    if (revision != latest + 1) {
      changes.clear();
    } else if (changes.size() == CAPACITY) {
      changes.removeFirst();
    }
    changes.add(change);
    latest = revision;
  }

  /** The changes that lead from one revision to another; null if not all of them are kept. */
  public @Nullable List<Change> between(long from, long to) {
    long oldest = latest - changes.size();
    if (from == to) {
      return List.of();
    }
    return from < oldest || from > to || to > latest
        ? null
        : changes.stream().skip(from - oldest).limit(to - from).toList();
  }
}
