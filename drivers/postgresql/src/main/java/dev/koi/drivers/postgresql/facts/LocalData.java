package dev.koi.drivers.postgresql.facts;

import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * This node's data, as {@code follow} finds it.
 *
 * @param database null if there is none, or if it is incomplete
 */
public record LocalData(Set<Trait> traits, @Nullable Database database) {

  /** What the markers, the data directory and koi say about it. */
  public enum Trait {
    /** It is the result of a clone or a rewind, and has not become consistent. */
    INCOMPLETE,
    /** It is a complete copy of this very master. */
    FRESH_CLONE,
    /** An earlier plan found that it has nothing which the master lacks. */
    REDUNDANT,
    REINIT_ORDERED,
    /** It was a primary before koi managed it. */
    INDEPENDENT,
    USER_DATA,
    /** It was a standby of koi's, and was promoted by hand. */
    DIVERGED,
    /** It is a restored backup that needs WAL to become consistent. */
    BACKUP,
    RESTORED_BY_HAND,
    /** Commits beyond the fork may have been acknowledged (safety rules D6 and D9). */
    MAY_HOLD_ACKNOWLEDGED,
    /** The WAL that follows its own was received from this very master, and waits for replay. */
    RECEIVED_WAL,
    /** Clones in a row have lost their WAL before they could stream. */
    CLONED_IN_VAIN
  }

  /**
   * Where a database stands.
   *
   * @param position the end of its WAL; for a backup, where its recovery begins
   * @param history that of the position's timeline; null if the file is missing
   */
  public record Database(String systemId, Position position, @Nullable TimelineHistory history) {

    /** Where the master's history leaves this one; empty if this one is no part of it. */
    public Optional<Long> fork(MasterFacts master) {
      return history == null || !systemId.equals(master.systemId())
          ? Optional.empty()
          : master.history().forkFrom(history, master.lsn());
    }
  }

  public boolean is(Trait trait) {
    return traits.contains(trait);
  }
}
