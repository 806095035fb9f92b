package dev.koi.cli.render;

import dev.koi.cli.render.Table.Cell;
import dev.koi.wire.api.ReplicationView;
import dev.koi.wire.api.StatusView;
import java.util.List;

/** The replicas of groups, for {@code koi status} and {@code koi group show}. */
final class ReplicasText {

  private ReplicasText() {}

  /** One row for each replica; empty if none of the groups is replicated. */
  static Table table(List<StatusView.Group> groups) {
    Table table = new Table(List.of("GROUP", "REPLICA", "STATE", "POSITION", "LAG", "SET"));
    for (StatusView.Group group : groups) {
      ReplicationView replication = group.replication();
      for (ReplicationView.Node node :
          replication == null ? List.<ReplicationView.Node>of() : replication.replicas()) {
        Long lag = node.lag();
        table.row(
            List.of(
                Cell.of(group.name()),
                Cell.of(node.node()),
                Cell.of(node.state(), ink(node.state())),
                Cell.of(StatusText.orDash(node.position())),
                Cell.of(lag == null ? "-" : lag.toString()),
                Cell.of(node.synchronous() ? "sync" : node.member() ? "member" : "-")));
      }
    }
    return table;
  }

  /** What the replica set promises. */
  static String summary(ReplicationView view) {
    long members = view.replicas().stream().filter(ReplicationView.Node::member).count();
    if (members == 0) {
      return "no replica set before the first master";
    }
    return view.required() == 0
        ? "acknowledged writes may be on the master alone; a failover needs its position"
        : "acknowledged writes are on %s of %s members; a failover needs the position of %s"
            .formatted(view.required() + 1, members, view.quorum());
  }

  private static Ink ink(String state) {
    return switch (state) {
      case "master" -> Ink.GOOD;
      case "following", "answered" -> Ink.PLAIN;
      case "follow-failed", "wiped", "diverged", "not-heard" -> Ink.BAD;
      default -> Ink.DOUBTFUL;
    };
  }
}
