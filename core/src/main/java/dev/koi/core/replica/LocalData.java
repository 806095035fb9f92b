package dev.koi.core.replica;

import dev.koi.core.replication.DataRecord;
import dev.koi.core.replication.Position;
import dev.koi.core.replication.ReplicaReport;
import dev.koi.core.time.Moment;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** What is known of the data on this node: its record, and the latest reading of its position. */
final class LocalData {

  private static final Duration SAVE_INTERVAL = Duration.ofSeconds(5);

  private DataRecord record;
  private @Nullable Position position;
  private boolean read;
  private boolean detached;
  private @Nullable Moment marked;

  /** Unlike {@link DataRecord#lost}, a {@code follow} from an unknown position does not set it. */
  private boolean seenWiped;

  LocalData(DataRecord record) {
    this.record = record;
    this.seenWiped = record.lost();
  }

  /** The highest position that it has had; null if there is none, or it was seen to lose data. */
  @Nullable Position reached() {
    return seenWiped || record.mark().isZero() ? null : record.mark();
  }

  /** Whether it had data, and the latest call found none. */
  boolean isEmptied() {
    return ReplicaReport.isEmptied(record.isWipedAt(position), position);
  }

  /** As it shall be on disk. */
  DataRecord record() {
    return record;
  }

  void record(DataRecord next) {
    record = next;
  }

  /** Null if the latest call failed, or is out of date. */
  @Nullable Position position() {
    return position;
  }

  /**
   * Whether {@code position} was called since the data last changed in another way than by growing.
   */
  boolean isRead() {
    return read;
  }

  /** Whether that was a final call, so that the data does not grow either. */
  boolean isFinal() {
    return detached;
  }

  /** The service was started, stopped or given another role. */
  void invalidate() {
    position = null;
    read = false;
    detached = false;
    marked = null;
  }

  /** A call of {@code position} has ended; null: it failed. */
  void read(@Nullable Position next, boolean isFinal, Moment now) {
    position = next;
    read = true;
    detached = isFinal;
    seenWiped = next == null ? seenWiped : record.isWipedAt(next);
    boolean due = marked == null || now.since(marked).compareTo(SAVE_INTERVAL) >= 0;
    if (next != null && (due || isFinal || record.mark().isZero())) {
      record = record.reached(next);
      marked = now;
    }
  }
}
