package dev.koi.node.rollout;

import dev.koi.core.drill.DrillProgress;
import dev.koi.core.drill.DrillResult;
import dev.koi.core.elector.Situation;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeId;
import dev.koi.core.rollout.DrillRepairs;
import dev.koi.core.rollout.NodeProgress;
import dev.koi.core.rollout.Operation;
import dev.koi.core.rollout.RolloutOptions;
import dev.koi.core.rollout.Target;
import dev.koi.core.time.Moment;
import dev.koi.wire.api.Bundle;
import dev.koi.wire.api.NodeRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * On the leader: finds out whether the cause of a failed drill is gone, where that needs no
 * failover.
 */
final class DrillRechecks {

  private static final Duration INTERVAL = Duration.ofSeconds(30);
  private static final Duration LONGEST_CHECK = Duration.ofMinutes(2);

  private record Check(
      GroupName group, DrillResult failure, List<NodeId> nodes, NodeChannels channels) {}

  private final DefinitionStore store;
  private final DrillArchive archive;
  private final NodeChannels.Sender sender;
  private @Nullable Check check;
  private @Nullable Moment due;
  private int turn;

  DrillRechecks(DefinitionStore store, DrillArchive archive, NodeChannels.Sender sender) {
    this.store = store;
    this.archive = archive;
    this.sender = sender;
  }

  /** Call it while nothing is rolled out. Returns whether an answer is awaited. */
  boolean step(Situation at) {
    if (due == null) {
      due = at.now().plus(INTERVAL);
    }
    if (check != null) {
      await(check, at);
    } else if (!at.now().isBefore(due) && store.isFree(at.now())) {
      due = at.now().plus(INTERVAL);
      beginNext(at);
    }
    return check != null;
  }

  private void beginNext(Situation at) {
    List<Map.Entry<GroupName, DrillResult>> open = new ArrayList<>();
    for (GroupName group : archive.groups()) {
      for (DrillResult failure : archive.proofs(group).failures()) {
        if (DrillRepairs.isPromotedSince(at, group, failure)) {
          archive.resolve(group, failure);
          return;
        }
        if (DrillRepairs.recheck(at, group, failure) != null) {
          open.add(Map.entry(group, failure));
        }
      }
    }
    if (open.isEmpty()) {
      return;
    }
    turn = (turn + 1) % open.size();
    GroupName group = open.get(turn).getKey();
    DrillResult failure = open.get(turn).getValue();
    Operation operation = Objects.requireNonNull(DrillRepairs.recheck(at, group, failure));
    Target target = Target.of(sender.entropy().draw(), operation, RolloutOptions.DEFAULT);
    NodeId standby = Objects.requireNonNull(Objects.requireNonNull(operation.drill()).leg()).toId();
    NodeId master = Objects.requireNonNull(at.agreed().group(group).holder()).node();
    NodeChannels channels = new NodeChannels(NodeRequest.Kind.CHECK, target, Bundle.EMPTY, sender);
    check = new Check(group, failure, List.of(master, standby), channels);
    due = at.now().plus(LONGEST_CHECK);
  }

  private void await(Check current, Situation at) {
    current.channels().update(at.heard(), at.now());
    current.channels().send(at.now());
    Map<NodeId, NodeProgress> all = current.channels().progress();
    List<DrillProgress.State> states =
        current.nodes().stream()
            .flatMap(node -> Stream.ofNullable(all.get(node)))
            .flatMap(progress -> Stream.ofNullable(progress.drill()))
            .map(DrillProgress::state)
            .toList();
    boolean passed = states.equals(List.of(DrillProgress.State.DONE, DrillProgress.State.DONE));
    if (passed && !store.isFree(at.now())) {
      return;
    }
    if (passed) {
      archive.resolve(current.group(), current.failure());
    }
    if (passed
        || states.contains(DrillProgress.State.FAILED)
        || !at.now().isBefore(Objects.requireNonNull(due))) {
      check = null;
      due = at.now().plus(INTERVAL);
    }
  }
}
