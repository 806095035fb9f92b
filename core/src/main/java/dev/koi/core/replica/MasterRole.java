package dev.koi.core.replica;

import dev.koi.core.message.Action;
import dev.koi.core.message.Message;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.NodeId;
import dev.koi.core.name.NodeName;
import dev.koi.core.replication.DataRecord;
import dev.koi.core.replication.Position;
import dev.koi.core.replication.ReplicaReport;
import dev.koi.core.replication.ReplicaSet;
import dev.koi.core.replication.SyncAssignment;
import dev.koi.core.runner.ReplicaSnapshot;
import dev.koi.core.runner.ReplicatedService;
import dev.koi.core.runner.ReplicatedService.Stage;
import dev.koi.core.service.ReplicaAction;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The replica of a node that has taken an epoch: the check before its promotion, and its sync
 * assignment.
 */
final class MasterRole {

  private final Epoch epoch;
  private final LocalData data;

  /** The latest set of this epoch; null before one is known. */
  private @Nullable ReplicaSet set;

  private boolean verified;

  /** What {@code promote} is told; null until the promotion may begin. */
  private @Nullable SyncAssignment initial;

  private boolean begun;
  private boolean promoted;
  private @Nullable String refusal;

  /** The number of the assignment that the service enforces; null if that is unknown. */
  private @Nullable Long inForce;

  private ReplicaReport.@Nullable Applied applied;

  /** What the latest monitoring call that answered has said (SAFETY D6). */
  private boolean unprotected;

  /** The cluster's members as the service was last told them; null before that. */
  private @Nullable SortedSet<NodeName> toldMembers;

  /** Requests of standbys that wait for the next monitoring call, and for the one that runs. */
  private final Map<NodeId, Message.PositionRequest> waiting = new TreeMap<>();

  private final Map<NodeId, Message.PositionRequest> answering = new TreeMap<>();

  MasterRole(Epoch epoch, LocalData data) {
    this.epoch = epoch;
    this.data = data;
  }

  Epoch epoch() {
    return epoch;
  }

  /** Whether its promotion has begun. */
  boolean hasBegun() {
    return begun;
  }

  /** The assignment for {@code promote}; null unless the service may be promoted now. */
  @Nullable SyncAssignment promotesWith() {
    return begun || refusal != null ? null : initial;
  }

  /** Why the epoch must be given back; null if it need not. */
  @Nullable String refusal() {
    return refusal;
  }

  ReplicaReport.@Nullable Applied applied() {
    return unprotected ? ReplicaReport.Applied.UNPROTECTED : applied;
  }

  /**
   * Whether the data must be read before it is promoted, because it was restarted since its answer.
   */
  boolean needsFinal() {
    return set != null && !begun && refusal == null && !data.isFinal();
  }

  /**
   * Takes note of a promotion, also of one that began in the step in which the epoch was given up.
   */
  void observe(ReplicatedService service) {
    if (!begun && initial != null && service.mayBePromoted()) {
      begun = true;
      data.invalidate();
    }
    if (initial != null && !promoted && service.stage() == Stage.PROMOTED) {
      promoted = true;
      inForce =
          service.spec().scripts().containsKey(Action.PROMOTE)
              ? Long.valueOf(initial.number())
              : null;
    }
  }

  /** Decides whether the service may become or stay master. */
  void decide(ReplicatedService service, @Nullable ReplicaSet agreed, DataRecord durable) {
    set = agreed != null && agreed.isOf(epoch) ? agreed : set;
    if (set == null || refusal != null) {
      return; // the leader recalls a grant that was made without comparing positions
    }
    if (begun) {
      if (service.stage() != Stage.PROMOTING && service.stage() != Stage.PROMOTED) {
        refusal = "it stopped being master by itself, and a restart may lose data";
      } else if (!service.settings().has(ReplicaAction.SYNC)) {
        inForce = set.sync().number();
      }
    } else if (service.stage() != Stage.READY) {
      refusal = "it is no ready standby any more";
    } else if (data.isFinal()) {
      verify(set, durable);
    }
  }

  private void verify(ReplicaSet granted, DataRecord durable) {
    Position position = data.position();
    Position held = position == null ? Position.ZERO : position;
    if (!held.reaches(granted.start())) {
      refusal =
          "it was chosen at position %s, and is now at %s"
              .formatted(granted.start(), position == null ? "an unknown one" : position);
      return;
    }
    if (!verified) {
      verified = true;
      data.record(new DataRecord(epoch, held, false));
    }
    if (initial == null && durable.lineage().equals(epoch)) {
      initial = granted.sync();
    }
  }

  /** The assignment that {@code sync} must apply; null if it is in force. */
  @Nullable SyncAssignment pendingSync() {
    return set == null || !promoted || (inForce != null && inForce == set.sync().number())
        ? null
        : set.sync();
  }

  /** The call that applies an assignment, with the members of the set and of the cluster. */
  ReplicaTask.Sync syncTask(SyncAssignment assignment, SortedSet<NodeName> clusterMembers) {
    SortedSet<NodeName> setMembers = new TreeSet<>();
    if (set != null) {
      set.members().forEach(member -> setMembers.add(member.name()));
    }
    return new ReplicaTask.Sync(assignment, setMembers, clusterMembers);
  }

  /** {@code sync} runs again when a node has left the cluster, to release what is kept for it. */
  void observeMembers(SortedSet<NodeName> clusterMembers) {
    if (clusterMembers.isEmpty() || (promoted && inForce == null)) {
      return; // a `sync` that runs may have the earlier members
    }
    if (toldMembers != null && !clusterMembers.containsAll(toldMembers)) {
      forgetSync();
    }
    toldMembers = clusterMembers;
  }

  /** Returns whether this is news. */
  boolean noteUnprotected(boolean said) {
    boolean changed = unprotected != said;
    unprotected = said;
    return changed;
  }

  /** {@code sync} begins, or somebody may have changed the service by hand. */
  void forgetSync() {
    inForce = null;
    applied = null;
  }

  void synced(SyncAssignment assignment) {
    inForce = assignment.number();
  }

  /** Whether the leader or a standby waits for a fresh position. */
  boolean isPositionAwaited() {
    return !waiting.isEmpty()
        || (inForce != null && (applied == null || applied.number() != inForce));
  }

  void requested(NodeId from, Message.PositionRequest request) {
    waiting.put(from, request);
  }

  /** A monitoring call begins. Returns the assignment that is in force before it, if one is. */
  @Nullable Long monitorBegins() {
    answering.putAll(waiting);
    waiting.clear();
    return inForce;
  }

  /**
   * A monitoring call has answered. Returns the replies to standbys.
   *
   * @param before what {@link #monitorBegins} returned
   */
  List<ReplicaOutput> monitored(@Nullable Long before, Position position) {
    if (before != null && (applied == null || applied.number() != before)) {
      applied = new ReplicaReport.Applied(before, position);
    }
    List<ReplicaOutput> replies = new ArrayList<>();
    answering.forEach((to, request) ->
        replies.add(
            new ReplicaOutput.Send(
                to, new Message.PositionReply(request.group(), request.nonce(), position))));
    answering.clear();
    return replies;
  }

  /** Of a successor, whose predecessor had promoted the service and applied this assignment. */
  static MasterRole resume(Epoch epoch, LocalData data, long assignment) {
    MasterRole role = new MasterRole(epoch, data);
    role.begun = true;
    role.promoted = true;
    role.inForce = assignment;
    return role;
  }

  /** Null unless it is promoted and enforces the latest assignment. */
  ReplicaSnapshot.@Nullable Master snapshot() {
    boolean settled = promoted && refusal == null && pendingSync() == null;
    return settled && inForce != null ? new ReplicaSnapshot.Master(inForce) : null;
  }
}
