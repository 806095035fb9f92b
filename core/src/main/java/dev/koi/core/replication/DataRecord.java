package dev.koi.core.replication;

import dev.koi.core.name.Epoch;
import org.jspecify.annotations.Nullable;

/**
 * What a node's state file says about the data of its replica.
 *
 * @param lineage the last epoch in which it was made master or finished {@code follow}
 * @param mark the high-water mark: a replica below it has lost data. It is saved every few seconds
 * @param lost data was lost, and {@code mark} may be below what the replica had acknowledged. It
 *     stays so until the master has told its position
 */
public record DataRecord(Epoch lineage, Position mark, boolean lost) {

  /** Of a node that never held data. */
  public static final DataRecord NONE = new DataRecord(Epoch.NONE, Position.ZERO, false);

  /** Of a standby after a hand-back: its master goes on without it (SAFETY D10). */
  public static final DataRecord LEFT_BEHIND = new DataRecord(Epoch.NONE, Position.ZERO, true);

  /** Whether a replica at this position may lack a write that it has acknowledged. */
  public boolean isWipedAt(@Nullable Position position) {
    return lost || (position != null && mark.isAfter(position));
  }

  public DataRecord reached(Position position) {
    return new DataRecord(lineage, mark.max(position), lost);
  }

  /**
   * Before {@code follow}, which may rewind the data or copy it anew. A partial copy could pass an
   * old mark.
   *
   * @param position null if it is unknown
   */
  public DataRecord beforeFollow(@Nullable Position position) {
    Position known = position == null ? Position.ZERO : position;
    return new DataRecord(lineage, mark.max(known), isWipedAt(known));
  }

  /**
   * After {@code follow}. The mark stays until the master has told its position, because the
   * replica may have acknowledged writes during an earlier {@code follow} that did not end.
   */
  public DataRecord followed(Epoch epoch) {
    return new DataRecord(epoch, mark, lost);
  }

  /**
   * The master's position, read after the loss, covers every write that this replica has
   * acknowledged.
   */
  public DataRecord masterIsAt(Position master) {
    return new DataRecord(lineage, lost ? master : mark.min(master), false);
  }
}
