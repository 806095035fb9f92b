package dev.koi.node.status;

import dev.koi.core.agreed.FeatureLevel;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeName;
import dev.koi.core.problem.ProblemKind;
import dev.koi.core.replication.OtherZone;
import dev.koi.core.status.Assessment.Cause;
import dev.koi.node.status.ProblemOrder.Consequence;
import dev.koi.wire.api.StatusView.Problem;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Describes the causes of a verdict that concern zones. */
final class ZoneProblems {

  /** Stands for the groups in a text. No name can contain it. */
  private static final String GROUPS = "<groups>";

  private ZoneProblems() {}

  /** What is the same for several groups is one problem. */
  static List<Consequence> of(List<Cause> causes) {
    List<Consequence> all = new ArrayList<>();
    Map<Consequence, List<GroupName>> ofGroups = new LinkedHashMap<>();
    for (Cause cause : causes) {
      if (cause instanceof Cause.ZonesInactive) {
        all.add(Consequence.alone(inactive()));
      } else if (cause instanceof Cause.ZoneNotSet(List<NodeName> nodes)) {
        all.add(Consequence.alone(notSet(nodes)));
      } else if (cause instanceof Cause.QuorumNeedsZone quorum) {
        all.add(Consequence.alone(quorum(quorum)));
      } else if (cause instanceof Cause.NoStandbyOutside none) {
        ofGroups.computeIfAbsent(noStandby(none), _ -> new ArrayList<>()).add(none.group());
      } else if (cause instanceof Cause.MembersOutsideUnfit unfit) {
        ofGroups.computeIfAbsent(unfit(unfit), _ -> new ArrayList<>()).add(unfit.group());
      } else if (cause instanceof Cause.WritesInOneZone writes) {
        ofGroups.computeIfAbsent(writes(writes), _ -> new ArrayList<>()).add(writes.group());
      }
    }
    ofGroups.forEach((each, groups) -> {
      String text = each.problem().text().replace(GROUPS, GroupNames.list(groups));
      all.add(new Consequence(GroupNames.about(groups, each.problem(), text), each.nodes()));
    });
    return all;
  }

  private static Problem inactive() {
    return Problem.of(
        ProblemKind.UPGRADE_NOT_FINALIZED,
        "The nodes' zones count only from feature level " + FeatureLevel.ZONES,
        null,
        "upgrade every node, then run `koi upgrade finalize`");
  }

  private static Problem notSet(List<NodeName> nodes) {
    return Problem.of(
        ProblemKind.ZONE_NOT_SET,
        "No zone is set on %s, so koi cannot tell what the loss of a zone would do"
            .formatted(GroupNames.list(nodes)),
        null,
        "run `koi config set node.zone NAME` and `koi reconfigure` there");
  }

  private static Problem quorum(Cause.QuorumNeedsZone cause) {
    return Problem.of(
        ProblemKind.QUORUM_NEEDS_ZONE,
        "Zone %s has %d of the %d voters (%s): without it, every master stops"
            .formatted(
                cause.zone(),
                cause.voters().size(),
                cause.known(),
                GroupNames.list(cause.voters())),
        null,
        "place the voters so that no zone has half of them; two zones need a witness in a third"
            + " (docs/explanation/zones.md)");
  }

  private static Consequence noStandby(Cause.NoStandbyOutside cause) {
    String next =
        cause.standbys().isEmpty()
            ? "add a node in another zone; if the group is meant for this zone, list its nodes in"
                + " the group's `runners`"
            : "`koi group show GROUP` says what keeps %s from it"
                .formatted(GroupNames.list(cause.standbys()));
    return new Consequence(
        Problem.of(
            ProblemKind.NO_STANDBY_IN_OTHER_ZONE,
            "No standby outside zone %s can take over %s".formatted(cause.zone(), GROUPS),
            null,
            next),
        cause.standbys().stream().map(NodeName::text).toList());
  }

  private static Consequence unfit(Cause.MembersOutsideUnfit cause) {
    String members = GroupNames.list(cause.members());
    return new Consequence(
        Problem.of(
            ProblemKind.NO_STANDBY_IN_OTHER_ZONE,
            ("After the loss of zone %s, the last writes to %s may be only on %s, which cannot take"
                    + " over")
                .formatted(cause.zone(), GROUPS, members),
            null,
            "`koi group show GROUP` says what keeps %s from it".formatted(members)),
        cause.members().stream().map(NodeName::text).toList());
  }

  private static Consequence writes(Cause.WritesInOneZone cause) {
    String next;
    if (cause.policy().otherZone() == OtherZone.OFF) {
      next = "nothing, if that is intended; otherwise remove `other_zone off` from the service";
    } else if (cause.policy().hasSyncScript()) {
      next =
          "wait until a standby in another zone has caught up; if it lasts, check that one of them"
              + " may acknowledge writes (`synchronous`)";
    } else {
      next =
          ("set `sync_replicas %d` in the service, and let clients wait for as many replicas; or"
                  + " accept it with `other_zone off`")
              .formatted(Math.max(cause.replicas(), cause.policy().syncReplicas()));
    }
    return Consequence.alone(
        Problem.of(
            ProblemKind.WRITES_IN_ONE_ZONE,
            "Acknowledged writes to %s may be in zone %s alone, so no failover would follow its loss"
                .formatted(GROUPS, cause.zone()),
            null,
            next));
  }
}
