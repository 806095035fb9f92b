package dev.koi.core.elector;

import dev.koi.core.agreed.Change;
import dev.koi.core.agreed.GroupState;
import dev.koi.core.agreed.Proof;
import dev.koi.core.elector.Fencing.Output;
import dev.koi.core.name.GroupName;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Node b holds db and mail, of class fence, and web, which is graceful. The leases end after 720
 * ms, 2,046 ms and 2,046 ms.
 */
abstract class FencingCase {

  static final Duration TIMEOUT = Duration.ofSeconds(10);
  static final GroupName DB = new GroupName("db");
  static final GroupName MAIL = new GroupName("mail");
  static final GroupName WEB = new GroupName("web");

  final GroupCluster cluster =
      new GroupCluster()
          .run(
              "nodes a b c",
              "group db class=fence prefer=b",
              "group mail class=fence prefer=b profile=normal",
              "group web prefer=b profile=normal",
              "+2200");
  final List<Output> outputs = new ArrayList<>();
  Fencing fencing = new Fencing(100);
  Fencing.Means means;

  FencingCase(boolean diskOnly) {
    means = new Fencing.Means(TIMEOUT, _ -> true, _ -> diskOnly, 2, _ -> true);
  }

  void pass(long millis) {
    for (long passed = 0; passed < millis; passed += 20) {
      cluster.run("+20");
      for (Output output : fencing.lead(cluster.situation(), 1, cluster.pending, means)) {
        outputs.add(output);
        if (output instanceof Output.Propose(Change change)) {
          cluster.propose(change);
        }
      }
    }
  }

  <T extends Output> List<T> all(Class<T> kind) {
    return outputs.stream().filter(kind::isInstance).map(kind::cast).toList();
  }

  GroupState state(GroupName group) {
    return cluster.agreed.group(group);
  }

  boolean wasFreedByFence(GroupName group) {
    return state(group).freed().stream().anyMatch(freed -> freed.proof() instanceof Proof.Fenced);
  }
}
