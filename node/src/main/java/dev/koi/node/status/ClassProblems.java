package dev.koi.node.status;

import dev.koi.core.agreed.GroupSpec;
import dev.koi.core.agreed.Holder;
import dev.koi.core.heard.Peer;
import dev.koi.core.lease.GroupClass;
import dev.koi.core.lease.Timing;
import dev.koi.core.message.GroupReport;
import dev.koi.core.name.GroupName;
import dev.koi.core.problem.ProblemKind;
import dev.koi.core.status.Groups;
import dev.koi.core.time.Moment;
import dev.koi.node.base.TimingText;
import dev.koi.wire.api.StatusView.Problem;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;

/** What a person should know of how surely a group ends: its class, and the guards that see to it. */
final class ClassProblems {

  private final ClusterView cluster;

  ClassProblems(ClusterView cluster) {
    this.cluster = cluster;
  }

  void list(List<Problem> problems, SortedSet<GroupName> groups, Moment now) {
    boolean withDefault = groups.isEmpty() || groups.contains(GroupName.DEFAULT);
    for (Peer peer : cluster.heard().fresh(now, cluster.self().patience())) {
      if (peer.card().runner() && peer.report() != null) {
        if (withDefault && Groups.concerns(cluster.agreed(), GroupName.DEFAULT, peer)) {
          lacking(problems, peer);
        }
        cannotKeep(problems, peer, groups);
        unguarded(problems, peer);
        late(problems, peer);
      }
    }
    if (withDefault && cluster.agreed().spec().group(GroupName.DEFAULT) == null) {
      differing(problems);
    }
  }

  /** By the class that would be granted next: so it is seen before the first grant. */
  private void lacking(List<Problem> problems, Peer peer) {
    Timing lease =
        Groups.timing(cluster.agreed(), GroupName.DEFAULT, cluster.self().configuration().time().lease());
    GroupClass asked = peer.guards().asked();
    if (!lease.kind().isAtLeast(asked)) {
      problems.add(
          Problem.of(
              ProblemKind.GROUP_SETTINGS_CONFLICT,
              "never master: its koi.conf asks for class " + asked.word() + ", and that of "
                  + cluster.self().settings().name() + " for " + lease.kind().word(),
              peer.card().name().text(),
              "set the same class on every node: the leader's setting applies"));
    } else if (!peer.guards().keep(lease)) {
      String needs =
          lease.kind() == GroupClass.WATCHDOG
              ? "a watchdog device, and its guards have none with the required timeout"
              : "cgroup v2, and its guards have none";
      problems.add(
          Problem.of(
              ProblemKind.CLASS_UNSUPPORTED,
              "never master: class " + lease.kind().word() + " needs " + needs,
              peer.card().name().text(),
              "run 'koi config check' on that node, or see its log"));
    }
  }

  private void cannotKeep(List<Problem> problems, Peer peer, SortedSet<GroupName> groups) {
    List<GroupName> unfit = new ArrayList<>();
    for (GroupReport report : Groups.reports(peer)) {
      GroupName name = report.group();
      GroupSpec spec = name.equals(GroupName.DEFAULT) ? null : cluster.agreed().spec().group(name);
      if (spec != null && groups.contains(name) && !peer.guards().keep(spec.timing())) {
        unfit.add(name);
      }
    }
    if (!unfit.isEmpty()) {
      problems.add(
          Problem.of(
              ProblemKind.CLASS_UNSUPPORTED,
              "Never master of " + GroupNames.list(unfit)
                  + ": its guards lack the cgroup v2 or the watchdog device that the class needs",
              peer.card().name().text(),
              "run `koi config check` there").inGroups(unfit));
    }
  }

  private static void unguarded(List<Problem> problems, Peer peer) {
    if (peer.guards().off()) {
      problems.add(
          Problem.of(
              ProblemKind.GUARDS_OFF,
              "unguarded: a daemon that is killed or paused leaves its services running",
              peer.card().name().text(),
              "set node.guard to on"));
    }
  }

  private static void late(List<Problem> problems, Peer peer) {
    if (peer.guards().late()) {
      problems.add(
          Problem.of(
              ProblemKind.GUARDS_LATE,
              "its guards were late in the last minute: it is chosen last as master",
              peer.card().name().text(),
              "check the CPU load on that machine and on its hypervisor"));
    }
  }

  /** The P of an epoch never changes (SAFETY, Words), whatever a file says by now. */
  private void differing(List<Problem> problems) {
    Timing here = cluster.self().configuration().time().lease();
    cluster.agreed().groups().forEach(
        (group, state) -> {
          Holder holder = state.holder();
          if (group.equals(GroupName.DEFAULT) && holder != null && !holder.timing().equals(here)) {
            problems.add(
                Problem.of(
                    ProblemKind.GROUP_SETTINGS_DIFFER,
                    group + " is held by " + TimingText.of(holder.timing()) + ", and the settings here say "
                        + TimingText.of(here),
                    cluster.self().settings().name().text(),
                    "after a recent change, run `koi move default NODE`; otherwise set the same values on"
                        + " every node").inGroup(group));
          }
        });
  }
}
