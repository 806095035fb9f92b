package dev.koi.node.status;

import dev.koi.core.agreed.Agreed;
import dev.koi.core.agreed.FeatureLevel;
import dev.koi.core.agreed.GroupSpec;
import dev.koi.core.agreed.Holder;
import dev.koi.core.heard.Peer;
import dev.koi.core.message.GroupDigests;
import dev.koi.core.message.GroupReport;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeId;
import dev.koi.core.name.NodeName;
import dev.koi.core.problem.Finding;
import dev.koi.core.problem.ProblemKind;
import dev.koi.core.replication.ReplicaSet;
import dev.koi.core.runner.ScriptDigests;
import dev.koi.core.status.Groups;
import dev.koi.core.time.Moment;
import dev.koi.node.base.TimingText;
import dev.koi.wire.api.StatusView;
import dev.koi.wire.api.StatusView.Problem;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.function.ToLongFunction;

/**
 * Reports how groups are set up differently on their nodes, and what an administrator has drained
 * or put into maintenance. What is the same for several groups is one line.
 */
final class GroupProblems {

  private final ClusterView cluster;
  private final Agreed agreed;
  private final Moment now;

  /** The text has {@code %s} where the groups go. */
  private final Map<Problem, List<GroupName>> found = new LinkedHashMap<>();

  private GroupProblems(ClusterView cluster, Moment now) {
    this.cluster = cluster;
    this.agreed = cluster.agreed();
    this.now = now;
  }

  static List<Problem> of(ClusterView cluster, SortedSet<GroupName> groups, Moment now) {
    GroupProblems problems = new GroupProblems(cluster, now);
    for (GroupName group : groups) {
      List<Peer> runners =
          Groups.concerned(cluster.agreed(), group, cluster.heard()).stream()
              .filter(peer -> peer.isFresh(now, cluster.self().patience()))
              .toList();
      problems.maintenance(group);
      problems.settings(group, runners);
      problems.earlierTimes(group);
      problems.scriptsOfOlderNodes(group, runners);
    }
    List<Problem> all = new ArrayList<>();
    problems.found.forEach((p, names) ->
        all.add(GroupNames.about(names, p, p.text().formatted(GroupNames.list(names)))));
    return all;
  }

  /** Drained nodes, and nodes in maintenance, whether they are heard or not. */
  static List<Problem> ofNodes(ClusterView cluster) {
    Agreed agreed = cluster.agreed();
    List<Problem> problems = new ArrayList<>();
    for (NodeId node : agreed.spec().drained()) {
      String name = cluster.nameOf(node).text();
      List<GroupName> held =
          agreed.groups().keySet().stream()
              .filter(group -> agreed.group(group).isHeldBy(node))
              .toList();
      String text =
          "Drained: it takes no group"
              + (held.isEmpty() ? "" : ", and still holds " + GroupNames.list(held))
              + acknowledged(agreed, node);
      problems.add(
          Problem.of(
              ProblemKind.NODE_DRAINED,
              text,
              name,
              "run `koi undrain " + name + "` when it may take groups again"));
    }
    agreed
        .spec()
        .nodeMaintenance()
        .forEach((node, until) -> {
          String name = cluster.nameOf(node).text();
          problems.add(
              Problem.of(
                  ProblemKind.NODE_IN_MAINTENANCE,
                  "In maintenance"
                      + end(until)
                      + ": no script runs there, and its groups do not fail over",
                  name,
                  "run `koi maintenance off --node " + name + "` to end it"));
        });
    return problems;
  }

  /** A service without a {@code sync} script cannot be told to stop counting on a standby. */
  private static String acknowledged(Agreed agreed, NodeId node) {
    List<GroupName> groups = new ArrayList<>();
    agreed
        .groups()
        .forEach((name, state) -> {
          ReplicaSet set = state.replicas();
          if (set != null
              && set.required() > 0
              && set.sync().standbys().size() > set.required()
              && set.sync().standbys().stream().anyMatch(each -> each.id().equals(node))) {
            groups.add(name);
          }
        });
    return groups.isEmpty()
        ? ""
        : "; a failover of " + GroupNames.list(groups) + " waits if only it has the last writes";
  }

  /** For this node's report: the groups of its koi.conf that wait for the feature level. */
  static List<Finding> findings(ClusterView cluster) {
    if (cluster.agreed().level() >= FeatureLevel.GROUPS || cluster.agreed().revision() == 0) {
      return List.of();
    }
    List<GroupName> waiting =
        cluster.self().configuration().groups().sections().keySet().stream()
            .filter(group -> !group.equals(GroupName.DEFAULT))
            .toList();
    return waiting.isEmpty()
        ? List.of()
        : List.of(
            ProblemKind.UPGRADE_NOT_FINALIZED
                .of(
                    "Configured but not run at feature level 1: " + GroupNames.list(waiting),
                    "upgrade every node, then run `koi upgrade finalize`")
                .asNotice());
  }

  private static String end(long untilMillis) {
    StatusView.Maintenance maintenance = GroupViews.maintenance(untilMillis);
    return maintenance == null || maintenance.until() == null
        ? ""
        : " until " + maintenance.until();
  }

  private void maintenance(GroupName group) {
    Long until = agreed.spec().groupMaintenance().get(group);
    if (until != null) {
      add(
          group,
          Problem.of(
              ProblemKind.GROUP_IN_MAINTENANCE,
              "%s is in maintenance"
                  + end(until)
                  + ": its scripts do not run, and it does not fail over",
              null,
              "run `koi maintenance off --group " + group + "` to end it"));
    }
  }

  /** The level 2 release sends one digest for all scripts, which an upgrade changes. */
  private void scriptsOfOlderNodes(GroupName group, List<Peer> runners) {
    long none = ScriptDigests.ofGroup(List.of());
    List<Peer> older =
        runners.stream()
            .filter(peer -> digests(peer, group).services().isEmpty())
            .filter(peer -> digests(peer, group).scripts() != none)
            .toList();
    compare(
        group,
        older,
        GroupDigests::scripts,
        "scripts",
        "unless that is intended, copy the same scripts to every runner");
  }

  private void settings(GroupName group, List<Peer> runners) {
    GroupSpec spec = agreed.spec().group(group);
    if (spec == null) {
      return;
    }
    long replicated = GroupDigests.ofSettings(spec);
    if (spec.type() == GroupSpec.Type.PACKAGE && !anyHas(runners, group, replicated)) {
      // Its lease may come from its control script, and then no koi.conf equals the replicated
      // settings.
      replicated = GroupDigests.UNKNOWN;
      compare(
          group,
          runners,
          GroupDigests::settings,
          "settings",
          "write the same group section on every runner");
    }
    for (Peer peer : runners) {
      GroupReport report = peer.group(group);
      String node = peer.card().name().text();
      if (report != null && GroupDigests.differ(report.digests().settings(), replicated)) {
        add(
            group,
            Problem.of(
                ProblemKind.GROUP_SETTINGS_DIFFER,
                "Its settings of %s differ from the cluster's, which are in force",
                node,
                "compare `koi group show GROUP` with its koi.conf; correct the file, or run `koi"
                    + " reconfigure "
                    + node
                    + "` to apply it"));
      }
      boolean listed = spec.runners().contains(peer.card().name());
      if (report == null && listed && !Groups.isStarting(agreed, peer, now)) {
        add(
            group,
            Problem.of(
                ProblemKind.GROUP_SETTINGS_DIFFER,
                "Listed as a runner of %s, which its koi.conf does not have",
                node,
                SettingAdvice.addGroup(
                    cluster,
                    group,
                    "add the group to its koi.conf, then run `koi reconfigure " + node + "`")));
      }
    }
  }

  /**
   * An epoch keeps the lease of its grant. {@link ClassProblems} covers a group without settings.
   */
  private void earlierTimes(GroupName group) {
    GroupSpec spec = agreed.spec().group(group);
    Holder holder = agreed.group(group).holder();
    if (spec != null
        && !spec.removed()
        && holder != null
        && !holder.timing().equals(spec.timing())) {
      add(
          group,
          Problem.of(
              ProblemKind.GROUP_SETTINGS_DIFFER,
              "The master of %s keeps " + TimingText.difference(holder.timing(), spec.timing()),
              null,
              "run `koi move GROUP NODE`: the settings apply from the next move or failover"));
    }
  }

  /** Names the nodes that differ from the majority; in a tie, from the master. */
  private void compare(
      GroupName group,
      List<Peer> runners,
      ToLongFunction<GroupDigests> part,
      String what,
      String next) {
    ToLongFunction<Peer> digestOf = peer -> part.applyAsLong(digests(peer, group));
    Map<Long, Integer> counts = new HashMap<>();
    List<Peer> known = new ArrayList<>();
    for (Peer peer : runners) {
      long digest = digestOf.applyAsLong(peer);
      if (digest != GroupDigests.UNKNOWN) {
        known.add(peer);
        counts.merge(digest, 1, Integer::sum);
      }
    }
    if (counts.size() < 2) {
      return;
    }
    Peer reference =
        known.stream()
            .max(
                Comparator.comparing(
                        (Peer peer) -> counts.getOrDefault(digestOf.applyAsLong(peer), 0))
                    .thenComparing(peer -> agreed.group(group).isHeldBy(peer.id()))
                    .thenComparing(peer -> peer.card().name(), Comparator.reverseOrder()))
            .orElseThrow();
    NodeName name = reference.card().name();
    for (Peer peer : known) {
      if (digestOf.applyAsLong(peer) != digestOf.applyAsLong(reference)) {
        add(
            group,
            Problem.of(
                ProblemKind.GROUP_SETTINGS_DIFFER,
                "Its " + what + " of %s differ from those on " + name,
                peer.card().name().text(),
                next));
      }
    }
  }

  private static boolean anyHas(List<Peer> runners, GroupName group, long settings) {
    return runners.stream().anyMatch(peer -> digests(peer, group).settings() == settings);
  }

  private static GroupDigests digests(Peer peer, GroupName group) {
    GroupReport report = peer.group(group);
    return report == null ? GroupDigests.NONE : report.digests();
  }

  private void add(GroupName group, Problem problem) {
    found.computeIfAbsent(problem, _ -> new ArrayList<>()).add(group);
  }
}
