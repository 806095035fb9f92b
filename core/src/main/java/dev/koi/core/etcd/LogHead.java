package dev.koi.core.etcd;

import dev.koi.core.name.Epoch;
import java.util.UUID;

/**
 * The end of the log in etcd. Each write replaces it, on condition that it is unchanged.
 *
 * @param cluster {@code cluster.id}
 * @param sequence counts the entries; an entry is a batch of commands
 * @param id random: after a restore the same sequence may name another entry
 * @param index counts the commands
 * @param term of the leader that wrote it
 * @param restored the floor that was set when a loss of entries was last detected; {@link
 *     Epoch#NONE}: never
 */
public record LogHead(
    int cluster,
    UUID store,
    long sequence,
    long id,
    long index,
    long term,
    RestoreGuard guard,
    Epoch restored) {

  /** The head after an entry with this many commands. */
  public LogHead next(long nextId, int commands, RestoreGuard nextGuard) {
    return new LogHead(
        cluster, store, sequence + 1, nextId, index + commands, term, nextGuard, restored);
  }

  /** False if this head proves that the log no longer contains {@code earlier}. */
  public boolean mayContinue(LogHead earlier) {
    return store.equals(earlier.store) && (sequence > earlier.sequence || equals(earlier));
  }
}
