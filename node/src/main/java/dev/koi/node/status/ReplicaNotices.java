package dev.koi.node.status;

import dev.koi.core.elector.GroupReplicas;
import dev.koi.core.name.GroupName;
import dev.koi.core.replication.LagLimit;
import dev.koi.core.replication.Replica;
import dev.koi.core.replication.ReplicaReport;
import dev.koi.core.replication.ReplicaSet;
import dev.koi.core.status.Assessment;
import dev.koi.wire.api.StatusView;
import dev.koi.wire.text.LagAmounts;
import java.util.ArrayList;
import java.util.List;

/** What status says about replicas without changing the verdict. */
final class ReplicaNotices {
  private static final int MAX_NAMES = 8;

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
      ReplicaReport master =
          set == null || replicas == null ? null : replicas.heard().report(set.master());
      if (set != null && set.lagLimit() != null) {
        notices.add(asynchronous(group, set.lagLimit()));
      }
      if (set != null && replicas != null && master != null) {
        replicas
            .heard()
            .reports()
            .forEach(
                (node, report) -> {
                  List<String> names = report.facts().settingsOtherThan(master.facts());
                  if (!names.isEmpty()) {
                    notices.add(differing(group, node, set.master(), names));
                  }
                });
      }
    }
    return notices;
  }

  private static StatusView.Problem asynchronous(GroupName group, LagLimit limit) {
    return ProblemList.problem(
        ("Replication of %s is asynchronous: a failover can lose up to %s"
                + " of acknowledged writes, and those of the master's last seconds")
            .formatted(group, LagAmounts.format(limit.max())),
        null,
        "nothing, if that is intended; to lose none, remove sync_replicas and max_failover_lag from"
            + " the service");
  }

  private static StatusView.Problem differing(
      GroupName group, Replica node, Replica master, List<String> names) {
    String more = names.size() > MAX_NAMES ? " and " + (names.size() - MAX_NAMES) + " more" : "";
    return ProblemList.problem(
        "The replica of %s runs with other settings than the master %s: %s%s"
            .formatted(
                group,
                master,
                String.join(", ", names.subList(0, Math.min(names.size(), MAX_NAMES))),
                more),
        node.name().text(),
        "unless that is intended, put them into the service's `settings`, and remove them from the"
            + " nodes' own files");
  }
}
