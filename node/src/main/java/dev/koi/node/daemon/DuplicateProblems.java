package dev.koi.node.daemon;

import dev.koi.core.time.Moment;
import dev.koi.node.links.AddressText;
import dev.koi.node.links.Duplicate;
import dev.koi.wire.api.StatusView.Problem;
import java.net.InetSocketAddress;
import java.util.List;

/** Reports two live nodes that claim one identity. */
final class DuplicateProblems {

  private DuplicateProblems() {}

  static List<Problem> of(Cluster cluster, Moment now) {
    return cluster.links().duplicates(now).stream()
        .filter(Duplicate::certain)
        .map(duplicate -> problem(cluster, duplicate))
        .toList();
  }

  private static Problem problem(Cluster cluster, Duplicate duplicate) {
    InetSocketAddress believed = duplicate.believed();
    String first = believed == null ? "this node" : AddressText.of(believed);
    String second = AddressText.of(duplicate.ignored());
    String name = cluster.nameOf(duplicate.node()).text();
    return ProblemList.problem(
        "Two running nodes have the identity of %s: %s and %s. One was started from a copy of the other's disk"
                .formatted(name, first, second)
            + (duplicate.node().equals(cluster.self().id()) ? "" : "; " + second + " is ignored"),
        name,
        "Stop koinode on the copy. To use the copy as a new node, empty its node.state_dir and give it its own"
            + " node.name");
  }
}
