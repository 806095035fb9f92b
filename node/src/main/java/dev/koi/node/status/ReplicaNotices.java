package dev.koi.node.status;

import dev.koi.config.text.LagAmounts;
import dev.koi.core.elector.GroupReplicas;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeName;
import dev.koi.core.problem.ProblemKind;
import dev.koi.core.replication.LagLimit;
import dev.koi.core.replication.ReplicaFacts;
import dev.koi.core.replication.ReplicaSet;
import dev.koi.core.status.Assessment;
import dev.koi.wire.api.StatusView;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;

/** What status says about replicas without changing the verdict. */
final class ReplicaNotices {
  private static final int MAX_NAMES = 8;

  /** Begins a name in {@code KOI_COMPARE} that stands for a file instead of a setting. */
  private static final String FILE = "/";

  private ReplicaNotices() {}

  static List<StatusView.Problem> of(Assessment.Facts facts) {
    List<StatusView.Problem> notices = new ArrayList<>();
    for (GroupName group : facts.groups()) {
      ReplicaSet set = facts.agreed().group(group).replicas();
      GroupReplicas replicas =
          set == null
              ? null
              : GroupReplicas.of(
                  group, facts.agreed(), facts.heard(), facts.patience(), facts.now());
      if (set != null && set.lagLimit() != null) {
        notices.add(asynchronous(group, set.lagLimit()));
      }
      if (set != null && replicas != null) {
        SortedMap<NodeName, ReplicaFacts> said = new TreeMap<>();
        replicas.heard().reports().forEach((node, report) -> said.put(node.name(), report.facts()));
        notices.addAll(of(group, set.master().name(), said));
      }
    }
    return notices;
  }

  static List<StatusView.Problem> of(
      GroupName group, NodeName master, SortedMap<NodeName, ReplicaFacts> replicas) {
    List<StatusView.Problem> notices = new ArrayList<>();
    ReplicaFacts ofMaster = replicas.getOrDefault(master, ReplicaFacts.NONE);
    replicas.forEach((node, facts) -> {
      List<String> names = new ArrayList<>(facts.settingsOtherThan(ofMaster));
      for (String file : names.stream().filter(name -> name.startsWith(FILE)).toList()) {
        names.remove(file);
        if (compares(facts, file) && compares(ofMaster, file)) {
          notices.add(differingFile(group, node, master, file.substring(FILE.length())));
        }
      }
      if (!names.isEmpty()) {
        notices.add(differing(group, node, master, names));
      }
    });
    String holders = nodesWith(ReplicaFacts::setAside, replicas);
    if (!holders.isEmpty()) {
      notices.add(setAside(group, holders, nodesWith(ReplicaFacts::soleCopies, replicas)));
    }
    return notices;
  }

  /** The scripts of an earlier release name no files. */
  private static boolean compares(ReplicaFacts facts, String name) {
    return facts.settings() != null && facts.settings().containsKey(name);
  }

  private static String nodesWith(
      Function<ReplicaFacts, List<String>> copies, SortedMap<NodeName, ReplicaFacts> replicas) {
    return String.join(
        ", ",
        replicas.entrySet().stream()
            .filter(each -> !copies.apply(each.getValue()).isEmpty())
            .map(each -> each.getKey().text())
            .toList());
  }

  private static StatusView.Problem setAside(GroupName group, String holders, String soleHolders) {
    String text = "Former data of %s is set aside on %s".formatted(group, holders);
    if (!soleHolders.isEmpty()) {
      text += soleHolders.equals(holders) ? ", and" : "; that on " + soleHolders;
      text += " may hold acknowledged writes that the master lacks";
    }
    return StatusView.Problem.of(
            ProblemKind.DATA_SET_ASIDE,
            text,
            null,
            "`koi replica list` shows it, and `koi replica prune --group %s` deletes it"
                .formatted(group))
        .inGroup(group);
  }

  private static StatusView.Problem differingFile(
      GroupName group, NodeName node, NodeName master, String file) {
    return StatusView.Problem.of(
            ProblemKind.REPLICA_SETTINGS_DIFFER,
            "The node's own %s for %s differs from that of the master %s"
                .formatted(file, group, master),
            node.text(),
            "move the lines that must survive a failover into the service's file " + file)
        .inGroup(group);
  }

  private static StatusView.Problem asynchronous(GroupName group, LagLimit limit) {
    return StatusView.Problem.of(
            ProblemKind.REPLICATION_ASYNCHRONOUS,
            ("Replication of %s is asynchronous: a failover can lose up to %s"
                    + " of acknowledged writes, and those of the master's last seconds")
                .formatted(group, LagAmounts.format(limit.max())),
            null,
            "nothing, if that is intended; to lose none, remove sync_replicas and max_failover_lag"
                + " from the service")
        .inGroup(group);
  }

  private static StatusView.Problem differing(
      GroupName group, NodeName node, NodeName master, List<String> names) {
    String more = names.size() > MAX_NAMES ? " and " + (names.size() - MAX_NAMES) + " more" : "";
    return StatusView.Problem.of(
            ProblemKind.REPLICA_SETTINGS_DIFFER,
            "The replica of %s runs with other settings than the master %s: %s%s"
                .formatted(
                    group,
                    master,
                    String.join(", ", names.subList(0, Math.min(names.size(), MAX_NAMES))),
                    more),
            node.text(),
            "unless that is intended, put them into the service's `settings`, and remove them from"
                + " the nodes' own files")
        .inGroup(group);
  }
}
