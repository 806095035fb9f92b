package dev.koi.core.agreed;

import dev.koi.core.lease.Profile;
import dev.koi.core.lease.Timing;
import dev.koi.core.name.Cast;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeName;
import dev.koi.core.replication.Position;
import dev.koi.core.replication.Replica;
import dev.koi.core.replication.ReplicaSet;
import dev.koi.core.replication.SyncAssignment;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Settings of groups and agreed states for tests. */
public final class Specs {

  public static final Timing LEASE = Profile.FAST.lease();
  public static final GroupSpec ANY_RUNNER = GroupSpec.of(LEASE);

  /** As {@code koi package init} declares it. */
  public static final GroupSpec PACKAGE =
      spec(GroupSpec.Type.PACKAGE, GroupSpec.Origin.COMMAND, List.of());

  private Specs() {}

  public static GroupSpec runners(String... names) {
    return spec(
        GroupSpec.Type.SCRIPT, GroupSpec.Origin.FILE, Stream.of(names).map(NodeName::new).toList());
  }

  private static GroupSpec spec(
      GroupSpec.Type type, GroupSpec.Origin origin, List<NodeName> runners) {
    return new GroupSpec(type, origin, LEASE, runners, List.of(), null, new TreeSet<>(), false);
  }

  /** The state at level 2 after these changes. */
  public static Agreed agreed(Change... changes) {
    return Agreed.EMPTY
        .replay(new Change.LevelRaised(FeatureLevel.GROUPS))
        .replay(List.of(changes));
  }

  public static Change declared(GroupSpec spec) {
    return new Change.GroupDeclared(Cast.DB, spec);
  }

  public static Holder holder(String letter) {
    return new Holder(Cast.run(letter), LEASE, null, new NodeName(letter));
  }

  /** The grant of epoch 1. */
  public static Change granted(GroupName group, String letter) {
    return new Change.Granted(group, new Epoch(1), holder(letter), null);
  }

  /** Master a replicates synchronously to b. */
  public static ReplicaSet replicas(long epoch, long version) {
    Replica a = new Replica(Cast.node("a"), new NodeName("a"));
    Replica b = new Replica(Cast.node("b"), new NodeName("b"));
    SyncAssignment sync = new SyncAssignment(1, new TreeSet<>(Set.of(b)), 1);
    return new ReplicaSet(
        version,
        new Epoch(epoch),
        a,
        Position.ZERO,
        true,
        new TreeSet<>(Set.of(a, b)),
        1,
        sync,
        List.of());
  }
}
