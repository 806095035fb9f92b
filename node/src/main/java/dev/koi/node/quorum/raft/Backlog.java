package dev.koi.node.quorum.raft;

import dev.koi.core.raft.Entry;
import dev.koi.core.raft.RaftOutput.Persist;
import dev.koi.core.raft.Write;
import dev.koi.core.time.Moment;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * Entries that are on their way to this member's disk, which keeps them in memory. Others may agree without
 * it, and faster than it writes: then a leader must not take more, and soon not lead any more.
 */
final class Backlog {

  /** What may wait before no more is taken from people. */
  static final long MOST_BYTES = 8L << 20;

  /** A disk that hangs for a moment is no reason for another leader. */
  static final Duration PATIENCE = Duration.ofSeconds(2);

  private final Deque<Part> parts = new ArrayDeque<>();
  private long bytes;
  private @Nullable Moment fullSince;

  private record Part(long ticket, long bytes) {}

  void add(Persist persist) {
    long more = 0;
    for (Write write : persist.writes()) {
      if (write instanceof Write.Append append) {
        for (Entry entry : append.entries()) {
          more += entry.bytes();
        }
      }
    }
    if (more > 0) {
      parts.add(new Part(persist.ticket(), more));
      bytes += more;
    }
  }

  /** Everything up to this ticket is on the disk. */
  void written(long ticket) {
    while (!parts.isEmpty() && parts.getFirst().ticket() <= ticket) {
      bytes -= parts.removeFirst().bytes();
    }
  }

  boolean isFull() {
    return bytes > MOST_BYTES;
  }

  /**
   * Whether it has been full for so long, as far as was asked. Said once, and again when as much time has
   * passed: who is told may have found nobody else to lead.
   */
  boolean isStuck(Moment now) {
    if (!isFull()) {
      fullSince = null;
      return false;
    }
    Moment since = fullSince == null ? now : fullSince;
    boolean stuck = now.since(since).compareTo(PATIENCE) >= 0;
    fullSince = stuck ? now : since;
    return stuck;
  }
}
