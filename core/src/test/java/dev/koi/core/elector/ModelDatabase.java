package dev.koi.core.elector;

import dev.koi.core.message.PrepareAnswer;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.ZoneName;
import dev.koi.core.replication.Position;
import dev.koi.core.replication.Replica;
import dev.koi.core.replication.ReplicaFacts;
import dev.koi.core.replication.ReplicaReport;
import dev.koi.core.replication.ReplicaSet;
import dev.koi.core.replication.ReplicationPolicy;
import dev.koi.core.replication.SyncAssignment;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * A replicated log on one node, with the runner's side of the protocol. A record is a unique
 * number, and the position is the number of records.
 */
final class ModelDatabase {

  final Replica replica;
  final List<Integer> log = new ArrayList<>();

  /** The node is off: it neither reports nor replicates. */
  boolean down;

  /** The leader does not hear it, nor it the leader; its database goes on. */
  boolean unheard;

  /** It receives nothing from the master. */
  boolean cut;

  /** Its {@code sync} and {@code follow} do not finish. */
  boolean slow;

  /** It does not give its final position. */
  boolean late;

  /** It does not take a grant. */
  boolean deaf;

  /** Its settings keep it from acknowledging writes. */
  boolean barred;

  /** Its status reports a problem that would be critical on a master. */
  boolean unusable;

  boolean distant;

  /** Its label; null if it has none. */
  ZoneName zone;

  /** A restore has replaced its data. */
  boolean restored;

  /** It has the new version, which cannot replicate with the old one. */
  boolean upgraded;

  /** What its script {@code prepare} answers; null if it has none. */
  PrepareAnswer prepare;

  /** Its {@code promote} does not end. */
  boolean replays;

  boolean ready = true;
  boolean replicated = true;

  /**
   * The epoch in which it accepts writes, and the assignment that it enforces; null on a standby.
   */
  Epoch promoted;

  SyncAssignment enforced;
  ModelDatabase source;

  private Epoch lineage = Epoch.NONE;
  private int mark;

  /** Its data is converted, and the new version has not run on it. */
  private boolean converted;

  private ReplicaReport.State state = ReplicaReport.State.IDLE;
  private ReplicaReport.Applied applied;
  private ReplicaReport.FinalAnswer answer;

  ModelDatabase(Replica replica) {
    this.replica = replica;
  }

  Position position() {
    return Position.of(converted ? 0 : log.size());
  }

  void convert() {
    upgraded = true;
    converted = true;
    answer = null;
  }

  void undoConversion() {
    upgraded &= !converted;
    converted = false;
  }

  void promote(ReplicaSet set) {
    promoted = set.epoch();
    converted = false;
    mark = log.size();
    lineage = set.epoch();
    state = ReplicaReport.State.MASTER;
    source = null;
    sync(set.sync());
  }

  void beginReplay(ReplicaSet set) {
    lineage = set.epoch();
    answer = null;
  }

  void sync(SyncAssignment assignment) {
    if (!assignment.equals(enforced)) {
      enforced = assignment;
      applied = new ReplicaReport.Applied(assignment.number(), position());
    }
  }

  /** It is neither master nor standby any more. */
  void detach() {
    promoted = null;
    enforced = null;
    applied = null;
    source = null;
    state = ReplicaReport.State.IDLE;
  }

  void answer(Epoch vacancy) {
    detach();
    answer =
        late ? null : new ReplicaReport.FinalAnswer(vacancy, position(), null, replays ? 1 : 0);
  }

  void follow(ReplicaSet set, ModelDatabase master) {
    if (source != null && lineage.equals(set.epoch())) {
      return;
    }
    detach();
    state = ReplicaReport.State.JOINING;
    if (!slow
        && !cut
        && upgraded == master.upgraded
        && set.isOf(Objects.requireNonNullElse(master.promoted, Epoch.NONE))) {
      int common = 0;
      while (common < Math.min(log.size(), master.log.size())
          && log.get(common).equals(master.log.get(common))) {
        common++;
      }
      log.subList(common, log.size()).clear();
      mark = Math.min(mark, master.log.size());
      lineage = set.epoch();
      source = master;
      state = ReplicaReport.State.FOLLOWING;
    }
  }

  /** Copies at most so many records from the master that it follows. */
  void receive(int records) {
    if (source != null && !cut && !down && lineage.equals(source.promoted)) {
      for (int i = 0; i < records && log.size() < source.log.size(); i++) {
        log.add(source.log.get(log.size()));
      }
      raiseMark();
    }
  }

  boolean isFollowing(ModelDatabase master) {
    return source == master && lineage.equals(master.promoted);
  }

  void raiseMark() {
    mark = Math.max(mark, log.size());
  }

  /** Keeps only the first records, as a restored backup does. */
  void wipe(int kept) {
    detach();
    answer = null;
    log.subList(Math.min(kept, log.size()), log.size()).clear();
  }

  ReplicaReport report(ReplicationPolicy policy) {
    var own =
        new ReplicationPolicy(
            policy.syncReplicas(),
            policy.blocks(),
            policy.hasSyncScript(),
            !barred && !distant,
            policy.maxLag(),
            policy.otherZone());
    Long lag = source == null ? null : position().lagBehind(source.position());
    return replicated
        ? new ReplicaReport(
            own,
            state,
            lineage,
            position(),
            converted || log.size() < mark,
            applied,
            answer,
            lag,
            null,
            ReplicaFacts.NONE)
        : null;
  }
}
