package dev.koi.core.rollout;

import dev.koi.core.agreed.FeatureLevel;
import dev.koi.core.agreed.GroupState;
import dev.koi.core.elector.GroupReplicas;
import dev.koi.core.elector.Situation;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeName;
import dev.koi.core.replication.HeardReplicas;
import dev.koi.core.replication.ReplicaFacts;
import dev.koi.core.replication.ReplicaReport;
import dev.koi.core.replication.ReplicaSet;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Decides which group and node an {@link Operation} on a replicated service concerns, or refuses
 * it.
 */
public final class ReplicaOperations {
  /** Nodes may be lost when a restore is needed, so it also names a way without them. */
  public static final String TIMELINE_NEEDS_UPGRADE =
      "--timeline needs feature level 4. Run `koi upgrade finalize`: it needs no master, and names"
          + " each node to upgrade, start or remove first. Or restore on a new cluster, which has"
          + " that level from `koi init` on";

  public static final String TARGET_NEEDS_UPGRADE =
      "--backup, --to-position and --to-point need feature level 4. Run `koi upgrade finalize`, or"
          + " give a time with --to";

  public static final String FULL_NEEDS_UPGRADE =
      "--full needs feature level 4. Run `koi upgrade finalize`";

  /** The result. */
  public sealed interface Outcome {}

  /** The operation, with its group, and with its node if it runs on one. */
  public record Accepted(Operation operation) implements Outcome {}

  /** It cannot be done now. */
  public record Refused(String why) implements Outcome {}

  final Situation at;
  final GroupName group;
  final HeardReplicas heard;
  private final Operation asked;
  private final GroupState state;

  private ReplicaOperations(Situation at, Operation asked, GroupName group, HeardReplicas heard) {
    this.at = at;
    this.asked = asked;
    this.group = group;
    this.state = at.agreed().group(group);
    this.heard = heard;
  }

  /**
   * Finds the group, and then lets {@code admission} decide. An operation that names its service is
   * accepted as it is.
   */
  static Outcome resolve(
      Operation asked,
      Situation at,
      boolean needsBackups,
      Function<ReplicaOperations, Outcome> admission) {
    if (asked.service() != null) {
      return new Accepted(asked);
    }
    SortedMap<GroupName, GroupReplicas> replicated = new TreeMap<>();
    for (GroupName name :
        asked.group() == null ? at.agreed().groups().keySet() : Set.of(asked.group())) {
      GroupReplicas replicas = GroupReplicas.of(name, at);
      if (replicas != null) {
        replicated.put(name, replicas);
      }
    }
    List<GroupName> able =
        replicated.entrySet().stream()
            .filter(each ->
                mayDo(
                    needsBackups,
                    each.getValue().heard().reports().values().stream()
                        .map(ReplicaReport::facts)
                        .toList()))
            .map(Map.Entry::getKey)
            .toList();
    if (!able.isEmpty()) {
      replicated.keySet().retainAll(able);
    }
    if (replicated.size() > 1) {
      return new Refused(
          "the groups %s have a replicated service: name one with --group"
              .formatted(replicated.keySet()));
    }
    if (replicated.isEmpty()) {
      return new Refused(
          (asked.group() == null ? "no group has a" : "group " + asked.group() + " has no")
              + " replicated service");
    }
    GroupName group = replicated.firstKey();
    return new ReplicaOperations(at, asked, group, replicated.firstEntry().getValue().heard())
        .resolve(admission);
  }

  /** Only a service that says so is ruled out: one that is down may be the one to restore. */
  static boolean mayDo(boolean needsBackups, Collection<ReplicaFacts> replicas) {
    return !needsBackups || replicas.stream().noneMatch(ReplicaFacts::withoutBackups);
  }

  private Outcome resolve(Function<ReplicaOperations, Outcome> admission) {
    NodeName node = asked.node();
    if (node != null
        && heard.reports().keySet().stream().noneMatch(replica -> replica.name().equals(node))) {
      return new Refused(
          "%s is not heard, or has no replica of %s; `koi status` lists the replicas"
              .formatted(node, group));
    }
    if (asked.asksForFullBackup() && at.agreed().level() < FeatureLevel.FULL_BACKUP) {
      return new Refused(FULL_NEEDS_UPGRADE);
    }
    return admission.apply(this);
  }

  String noMaster() {
    return group + " has no master; `koi why " + group + "` says why";
  }

  @Nullable NodeName master() {
    ReplicaSet set = state.replicas();
    return set != null && GroupHealth.isPromoted(at, group) ? set.master().name() : null;
  }

  Outcome on(@Nullable NodeName node) {
    return new Accepted(
        new Operation(asked.verb(), null, group, node, null, null, asked.full(), null));
  }
}
