package dev.koi.node.quorum;

import dev.koi.core.elector.LeaseServer;
import dev.koi.core.elector.LeaseServer.Confirmation;
import dev.koi.core.elector.LeaseServer.Renewal;
import dev.koi.core.elector.LeaseView;
import dev.koi.core.time.Moment;
import dev.koi.node.consensus.Fate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Confirms renewals with a linearizable read: the store confirms this leader's term in a round that
 * is sent after the read was asked for. It answers all waiting reads with one round.
 */
public final class ReadIndexConfirmer implements Confirmer {

  /**
   * With many groups a renewal waits for a common round, for at most this fraction of its interval:
   * 10 ms with profile normal. Otherwise nearly each would have a round of its own.
   */
  private static final int ROUNDS_PER_INTERVAL = 15;

  private final Backend store;
  private List<Renewal> waiting = new ArrayList<>();
  private @Nullable Moment lastRound;

  /** When the round of {@link #waiting} begins; null if none waits. */
  private @Nullable Moment nextRound;

  private List<Confirmation> completed = new ArrayList<>();

  /** Counts the terms that have ended, so that a late read of an earlier one completes nothing. */
  private long generation;

  public ReadIndexConfirmer(Backend store) {
    this.store = store;
  }

  @Override
  public LeaseServer.Mode mode() {
    return LeaseServer.Mode.LOG;
  }

  @Override
  public void confirm(List<Renewal> renewals, LeaseView view) {
    waiting.addAll(renewals);
    for (Renewal renewal : renewals) {
      Moment due = roundFor(renewal, view);
      nextRound = nextRound == null ? due : nextRound.min(due);
    }
    beginDueRound(view.now());
  }

  private Moment roundFor(Renewal renewal, LeaseView view) {
    return lastRound == null || !view.agreed().spec().hasManyGroups()
        ? view.now()
        : lastRound.plus(
            Duration.ofNanos(renewal.timing().renew().toNanos() / ROUNDS_PER_INTERVAL));
  }

  @Override
  public void step(Supplier<LeaseView> view, Moment now) {
    beginDueRound(now);
  }

  @Override
  public @Nullable Moment nextRetry() {
    return nextRound;
  }

  /** The read is asked for after all these renewals arrived (SAFETY E3). */
  private void beginDueRound(Moment now) {
    if (nextRound == null || now.isBefore(nextRound)) {
      return;
    }
    List<Renewal> renewals = waiting;
    waiting = new ArrayList<>();
    nextRound = null;
    lastRound = now;
    long begun = generation;
    KeyValueStore replica = store.replica();
    if (replica == null) {
      return;
    }
    replica.read(fate -> {
      if (fate instanceof Fate.Done<Void> && generation == begun) {
        complete(renewals);
      }
    });
  }

  private void complete(List<Renewal> renewals) {
    for (Renewal renewal : renewals) {
      completed.add(new Confirmation(renewal.renew(), List.of(renewal.from()), false));
    }
  }

  @Override
  public List<Confirmation> completed() {
    if (completed.isEmpty()) {
      return List.of();
    }
    List<Confirmation> taken = completed;
    completed = new ArrayList<>();
    return taken;
  }

  @Override
  public void dropAll() {
    generation++;
    completed.clear();
    waiting.clear();
    nextRound = null;
  }
}
