package dev.koi.core.rollout;

import dev.koi.core.agreed.Agreed;
import dev.koi.core.agreed.FeatureLevel;
import dev.koi.core.agreed.GroupState;
import dev.koi.core.elector.GroupReplicas;
import dev.koi.core.elector.Situation;
import dev.koi.core.heard.Peer;
import dev.koi.core.message.GroupReport;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeName;
import dev.koi.core.replication.HeardReplicas;
import dev.koi.core.replication.Replica;
import dev.koi.core.replication.ReplicaFacts;
import dev.koi.core.replication.ReplicaReport;
import dev.koi.core.replication.ReplicaSet;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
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

  private final Situation at;
  private final Operation asked;
  private final GroupName group;
  private final GroupState state;
  private final HeardReplicas heard;

  private ReplicaOperations(Situation at, Operation asked, GroupName group, HeardReplicas heard) {
    this.at = at;
    this.asked = asked;
    this.group = group;
    this.state = at.agreed().group(group);
    this.heard = heard;
  }

  /** A restart or reload, which names its service, is accepted as it is. */
  public static Outcome resolve(Operation asked, Situation at) {
    if (asked.verb() == Operation.Verb.HAND_BACK) {
      return HandBackRollout.resolve(asked, at);
    }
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
            .filter(
                each ->
                    mayDo(
                        asked.verb(),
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
        .resolve();
  }

  /** Only a service that says so is ruled out: one that is down may be the one to restore. */
  static boolean mayDo(Operation.Verb verb, Collection<ReplicaFacts> replicas) {
    return (verb != Operation.Verb.BACKUP && verb != Operation.Verb.RESTORE)
        || replicas.stream().noneMatch(ReplicaFacts::withoutBackups);
  }

  private Outcome resolve() {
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
    NodeName master = master();
    String noMaster = group + " has no master; `koi why " + group + "` says why";
    return switch (asked.verb()) {
      case REINIT ->
          master == null
              ? new Refused(noMaster + ". Until then the data of each replica may be needed")
              : master.equals(node) || node == null
                  ? new Refused(
                      "%s is the master of %s, and only a standby can be copied anew"
                          .formatted(master, group))
                  : on(node);
      case BACKUP -> master == null ? new Refused(noMaster) : on(master);
      case RESTORE -> restore(master);
      case UPGRADE -> upgrade(master);
      case PRUNE, RESTART, RELOAD, HAND_BACK, DRILL -> on(node);
    };
  }

  private Outcome upgrade(@Nullable NodeName master) {
    Outcome outcome = UpgradeAdmission.resolve(asked, at, group, master, heard);
    String refusal =
        outcome instanceof Accepted && NodeUpgrade.isOne(asked)
            ? NodeUpgrade.refusal(at, group, heard)
            : null;
    return refusal == null ? outcome : new Refused(refusal);
  }

  /** The master can archive its latest writes first, and nothing moves. */
  private Outcome restore(@Nullable NodeName master) {
    Operation.Restore restore = Objects.requireNonNull(asked.restore());
    if (restore.timeline() != null && at.agreed().level() < FeatureLevel.RESTORE_TIMELINE) {
      return new Refused(TIMELINE_NEEDS_UPGRADE);
    }
    if (restore.namesMoreThanATime() && at.agreed().level() < FeatureLevel.RESTORE_TARGETS) {
      return new Refused(TARGET_NEEDS_UPGRADE);
    }
    NodeName node = asked.node();
    if (master != null && node != null && !master.equals(node)) {
      return new Refused(
          "a restore runs on the master, which is %s; leave out --node".formatted(master));
    }
    if (master == null && state.holder() != null) {
      return new Refused(group + " is changing its master; try again when `koi status` shows one");
    }
    String objection = "no node that is heard has a replica of " + group;
    for (Replica replica : heard.reports().keySet()) {
      if (replica
          .name()
          .equals(master == null ? Objects.requireNonNullElse(node, replica.name()) : master)) {
        objection = objection(replica);
        if (objection == null) {
          return new Accepted(
              new Operation(
                  asked.verb(),
                  null,
                  group,
                  replica.name(),
                  restore.in(state.epoch(), Operation.Stage.PREPARE),
                  null,
                  null,
                  null));
        }
      }
    }
    return new Refused(objection);
  }

  /** Why the node could not be promoted after the restore, whatever its data. */
  private @Nullable String objection(Replica replica) {
    Peer peer = at.heard().peer(replica.id());
    GroupReport report = peer == null ? null : peer.group(group);
    String why =
        at.agreed().wish(group, replica.id()).stopped()
            ? "it is stopped (`koi start " + replica + "`)"
            : at.agreed().spec().drained().contains(replica.id())
                ? "it is drained (`koi undrain " + replica + "`)"
                : report == null ? null : report.exclusion();
    return why == null ? null : replica + " could not be promoted after the restore: " + why;
  }

  private @Nullable NodeName master() {
    ReplicaSet set = state.replicas();
    return set != null && GroupHealth.isPromoted(at, group) ? set.master().name() : null;
  }

  private Outcome on(@Nullable NodeName node) {
    return new Accepted(
        new Operation(asked.verb(), null, group, node, null, null, asked.full(), null));
  }

  /** Continues "it was stopped" by what that means for the data; empty unless it is a restore. */
  public static String resultOfStopping(@Nullable Operation operation, Agreed agreed) {
    if (operation != null
        && operation.verb() == Operation.Verb.HAND_BACK
        && operation.node() != null) {
      return (", but standbys that have left do not return, and writes may wait for them. To"
              + " finish, run `koi service hand-back %s --group %s`")
          .formatted(operation.service(), operation.group());
    }
    if (operation != null && NodeUpgrade.isOne(operation)) {
      return NodeUpgrade.resultOfStopping(operation);
    }
    Operation.Restore restore = operation == null ? null : operation.restore();
    if (operation == null || restore == null) {
      return "";
    }
    GroupState state = agreed.group(Objects.requireNonNull(operation.group()));
    if (restore.stage() == Operation.Stage.PREPARE) {
      return ", and no data is changed";
    }
    if (restore.stage() == Operation.Stage.PROMOTE && !state.epoch().equals(restore.epoch())) {
      return ", but too late: the restored data counts, and the former data is set aside. For"
          + " another time, restore again";
    }
    return ", after the group had stopped: %s may have the restored data. `koi status` says how to go on"
        .formatted(operation.node());
  }

  static List<String> deletions(ReplicaFacts facts, NodeName node) {
    String warning = "; it may hold acknowledged writes that the master lacks";
    return facts.setAside().stream()
        .map(
            copy ->
                "%s on %s is deleted%s"
                    .formatted(copy, node, facts.soleCopies().contains(copy) ? warning : ""))
        .toList();
  }

  /** What the user must agree to before one node's step. */
  static List<String> consequences(Operation operation, Peer peer, GroupName group) {
    NodeName node = peer.card().name();
    GroupReport report = peer.group(group);
    ReplicaReport replica = report == null ? null : report.replica();
    return switch (operation.verb()) {
      case REINIT ->
          List.of(
              "the data of %s on %s is replaced by a copy of the master's".formatted(group, node));
      case PRUNE -> deletions(replica == null ? ReplicaFacts.NONE : replica.facts(), node);
      case RESTORE ->
          List.of(
              ("group %s stops for a moment, and returns to %s on all nodes;"
                      + " later changes are then only in the data that is set aside")
                  .formatted(group, RestoreRollout.goal(operation)));
      case HAND_BACK ->
          node.equals(operation.node())
              ? List.of(
                  "service %s is stopped, leaves koi, and no longer fails over from %s"
                      .formatted(operation.service(), node))
              : List.of();
      case UPGRADE ->
          NodeUpgrade.isOne(operation) && node.equals(operation.node())
              ? List.of(
                  "after the master of %s has moved, only a backup leads back to the old version"
                      .formatted(group))
              : List.of();
      case RESTART, RELOAD, BACKUP, DRILL -> List.of();
    };
  }
}
