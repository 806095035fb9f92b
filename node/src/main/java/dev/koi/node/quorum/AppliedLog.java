package dev.koi.node.quorum;

import dev.koi.core.agreed.Change;
import dev.koi.core.agreed.ChangeHistory;
import dev.koi.core.agreed.PendingChanges;
import dev.koi.node.consensus.ReplicatedState;
import java.util.ArrayList;
import java.util.List;

/**
 * The state that a replica has applied, with the cluster changes on their way into and out of it.
 */
public final class AppliedLog {

  private final ReplicatedState state = new ReplicatedState(this::record);
  private final ChangeHistory history = new ChangeHistory();
  private final PendingChanges pending = new PendingChanges();
  private final Runnable changed;
  private List<Change> committed = new ArrayList<>();

  /** Begins empty; {@code changed} is run after each cluster change that is applied. */
  public AppliedLog(Runnable changed) {
    this.changed = changed;
  }

  /** The backend applies entries and restores snapshots here. */
  public ReplicatedState state() {
    return state;
  }

  /** The latest committed changes. */
  public ChangeHistory history() {
    return history;
  }

  /** What this node has proposed and is undecided. The backend adds and removes. */
  public PendingChanges pending() {
    return pending;
  }

  /** Removes and returns the changes that were applied since the last call. */
  public List<Change> committed() {
    List<Change> all = committed;
    committed = new ArrayList<>();
    return all;
  }

  /** The feature level that a new member must support: an older one would stop at a new entry. */
  public int requiredLevel() {
    return pending.level(state.agreed().level());
  }

  private void record(Change change) {
    committed.add(change);
    history.add(state.agreed().revision(), change);
    changed.run();
  }
}
