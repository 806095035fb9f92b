package dev.koi.node.quorum;

import dev.koi.core.elector.LeaseServer;
import dev.koi.core.elector.LeaseServer.Confirmation;
import dev.koi.core.elector.LeaseServer.Renewal;
import dev.koi.core.elector.LeaseView;
import dev.koi.node.consensus.Fate;
import java.util.ArrayList;
import java.util.List;

/**
 * Confirms renewals with a linearizable read: the store confirms this leader's term in a round that
 * is sent after the read was asked for. It answers all waiting reads with one round.
 */
public final class ReadIndexConfirmer implements Confirmer {

  private final Backend store;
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
    long begun = generation;
    KeyValueStore replica = store.replica();
    if (replica == null) {
      return;
    }
    replica.read(
        fate -> {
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
  }
}
