package dev.koi.core.message;

import dev.koi.core.agreed.HighWater;
import dev.koi.core.collect.Bytes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * How the leader of a store at level 2 passes the agreed state to the other nodes. Changes and
 * snapshots are opaque here; they have the encoding of the log.
 */
public sealed interface StateSync extends Message.Sync {

  /**
   * Committed changes, in order. Each raises the revision by one.
   *
   * @param base the revision to which the first one applies
   * @param omitted null if these are all changes that follow {@code base}
   */
  record Changes(long base, List<Bytes> changes, @Nullable Omitted omitted) implements StateSync {

    public Changes {
      changes = List.copyOf(changes);
    }
  }

  /**
   * Changes of groups that the receiver cannot hold, which lie between or around those that it
   * gets.
   *
   * @param highWater of all groups, for the receiver's state file (SAFETY E11)
   */
  record Omitted(int count, HighWater highWater) {

    public Omitted {
      if (count <= 0) {
        throw new IllegalArgumentException("at least one change is omitted");
      }
    }
  }

  /**
   * Asks the leader for what follows a revision.
   *
   * @param revision what the sender has; 0: nothing
   * @param snapshot the revision of the snapshot that it is receiving, 0 if none
   * @param offset how many bytes of that it has
   */
  record Request(long revision, long snapshot, int offset) implements StateSync {}

  /** A part of the state at a revision, which takes {@code size} bytes in all. */
  record Page(long revision, int size, int offset, Bytes bytes) implements StateSync {

    public Page {
      if (offset < 0 || bytes.size() == 0 || (long) offset + bytes.size() > size) {
        throw new IllegalArgumentException("a page lies within its snapshot");
      }
    }
  }
}
