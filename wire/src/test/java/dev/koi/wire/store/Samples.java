package dev.koi.wire.store;

import dev.koi.core.agreed.Agreed;
import dev.koi.core.agreed.Change;
import dev.koi.core.agreed.ClusterSpec;
import dev.koi.core.agreed.GrantScope;
import dev.koi.core.agreed.GroupSpec;
import dev.koi.core.agreed.Holder;
import dev.koi.core.agreed.Proof;
import dev.koi.core.agreed.Recall;
import dev.koi.core.agreed.Wish;
import dev.koi.core.lease.Arming;
import dev.koi.core.lease.Profile;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.Incarnation;
import dev.koi.core.name.Machine;
import dev.koi.core.name.NodeId;
import dev.koi.core.name.NodeName;
import dev.koi.core.replication.Position;
import dev.koi.core.replication.Replica;
import dev.koi.core.replication.ReplicaSet;
import dev.koi.core.replication.SyncAssignment;
import dev.koi.core.store.Command;
import dev.koi.core.store.Comparison;
import dev.koi.core.store.Key;
import dev.koi.core.store.Store;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;

/** One of each kind and shape, as the golden files hold them. */
final class Samples {

  static final UUID CLIENT = new UUID(0xcccc_0000_0000_4000L, 0x8000_0000_0000_0005L);

  private static final NodeId A =
      new NodeId(new UUID(0xaaaa_0000_0000_4000L, 0x8000_0000_0000_0001L));
  private static final Incarnation RUN_A =
      new Incarnation(A, new UUID(0x1111_0000_0000_4000L, 0x8000_0000_0000_0003L), 0x5a5aL);
  private static final Holder HOLDER = new Holder(RUN_A, Profile.NORMAL.lease());
  private static final Holder ON_MACHINE =
      new Holder(
          RUN_A, Profile.NORMAL.lease(), new Machine(new UUID(6, 7), true), null);
  private static final GroupName GROUP = GroupName.DEFAULT;
  private static final Epoch SEVEN = new Epoch(7);
  private static final String FISH = "J\u00fcrgen \ud83d\udc1f";

  private Samples() {}

  static SortedMap<String, Proposal> proposals() {
    SortedMap<String, Proposal> all = new TreeMap<>();
    commands().forEach((name, command) -> all.put(name, ofStore(command)));
    changes().forEach((name, change) -> all.put(name, new Proposal.OfCluster(change)));
    return all;
  }

  static SortedMap<String, Command> commands() {
    SortedMap<String, Command> all = new TreeMap<>();
    Key key = new Key("a/b");
    all.put("set", new Command.Set(key, FISH));
    all.put("set-empty", new Command.Set(key, ""));
    all.put("unset", new Command.Unset(key));
    for (Comparison comparison : Comparison.values()) {
      String name = comparison.name().toLowerCase(Locale.ROOT).replace('_', '-');
      all.put("set-if-" + name, new Command.SetIf(key, comparison, "1", "2"));
    }
    all.put("swap", new Command.Swap(key, 300, "2"));
    all.put("swap-empty", new Command.Swap(key, 0, ""));
    all.put("swap-remove", new Command.Swap(key, 300, null));
    all.put(
        "import",
        new Command.Import(
            new TreeMap<>(
                Map.of(
                    new Key("b"), "1",
                    new Key("a/c"), "",
                    new Key("\uff5e"), "last",
                    new Key("\ud83d\udc1f"), "before it, as UTF-16 has it"))));
    all.put("nothing", new Command.Nothing());
    return all;
  }

  static SortedMap<String, Change> changes() {
    SortedMap<String, Change> all = new TreeMap<>();
    all.put("granted", new Change.Granted(GROUP, SEVEN, HOLDER, null));
    all.put("adopted", new Change.Adopted(GROUP, SEVEN, HOLDER));
    all.put("released", new Change.Released(GROUP, SEVEN, RUN_A, new Proof.Demoted(), 0));
    all.put(
        "released-booted",
        new Change.Released(GROUP, SEVEN, RUN_A, new Proof.Rebooted(), 1_800_000_000_000L));
    all.put(
        "released-restarted",
        new Change.Released(GROUP, SEVEN, RUN_A, new Proof.Restarted(), 1_800_000_000_000L));
    all.put(
        "released-by-guard",
        new Change.Released(GROUP, SEVEN, RUN_A, new Proof.TakenDown(), 1_800_000_000_000L));
    all.put(
        "released-confirmed-dead",
        new Change.Released(
            GROUP, SEVEN, RUN_A, new Proof.ConfirmedDead("root", FISH), 1_800_000_000_000L));
    all.put("fencing", new Change.Fencing(GROUP, SEVEN, RUN_A));
    all.put(
        "released-fenced",
        new Change.Released(GROUP, SEVEN, RUN_A, new Proof.Fenced(), 1_800_000_000_000L));
    Holder named = new Holder(RUN_A, Profile.NORMAL.lease(), null, new NodeName("a"));
    all.put("granted-by-name", new Change.Granted(GROUP, SEVEN, named, null));
    all.put("granted-on-machine", new Change.Granted(GROUP, SEVEN, ON_MACHINE, null));
    all.put("lapsed", new Change.Lapsed(GROUP, SEVEN, false));
    all.put("recalled-move", new Change.Recalled(GROUP, SEVEN, Recall.MOVE));
    all.put("recalled-manual", new Change.Recalled(GROUP, SEVEN, Recall.MANUAL));
    all.put("recalled-idle", new Change.Recalled(GROUP, SEVEN, Recall.IDLE));
    all.put("steered", new Change.Steered(GROUP, true, null));
    all.put("steered-target", new Change.Steered(GROUP, false, A));
    all.put("maintained-on", new Change.Maintained(true));
    all.put("maintained-off", new Change.Maintained(false));
    all.put("unconfirmed", new Change.Unconfirmed(GROUP, SEVEN, RUN_A));
    all.put("armed", new Change.Armed(GROUP, SEVEN, new Arming(3, true)));
    all.put("spared", new Change.Spared(A));
    all.put("wished", new Change.Wished(A, new Wish(true, 2)));
    all.putAll(changesOfLevel2());
    all.put("lapsed-owner-lost", new Change.Lapsed(GROUP, SEVEN, true));
    all.put("lost-owners-cleared", new Change.LostOwnersCleared(GROUP, SEVEN));
    all.putAll(changesOfReplication());
    all.put("replication-ended", new Change.ReplicasChanged(GROUP, SEVEN, null));
    all.put("level6-maintenance-timed", new Change.MaintenanceTimed(1_800_000_000_000L));
    return all;
  }

  private static Map<String, Change> changesOfReplication() {
    Map<String, Change> all = new LinkedHashMap<>();
    all.put("replication-granted", new Change.Granted(GROUP, SEVEN, ON_MACHINE, replicas(4)));
    all.put("replication-changed", new Change.ReplicasChanged(GROUP, SEVEN, replicas(5)));
    all.put("replication-accepts-loss", new Change.Steered(GROUP, false, A, true));
    return all;
  }

  /** With a master, a standby and a member that is leaving. */
  private static ReplicaSet replicas(long version) {
    Replica master = new Replica(A, new NodeName("a"));
    Replica standby = new Replica(new NodeId(new UUID(2, 2)), new NodeName("b"));
    Replica leaving = new Replica(new NodeId(new UUID(3, 3)), new NodeName("c"));
    return new ReplicaSet(
        version,
        SEVEN,
        master,
        Position.of(2, 500),
        version > 4,
        new TreeSet<>(List.of(master, standby, leaving)),
        1,
        new SyncAssignment(3, new TreeSet<>(List.of(standby)), 2),
        List.of(
            new ReplicaSet.Branch(new Epoch(5), Position.ZERO),
            new ReplicaSet.Branch(SEVEN, Position.of(2, 500))));
  }

  private static Map<String, Change> changesOfLevel2() {
    GroupName web = new GroupName("web");
    GroupSpec spec =
        new GroupSpec(
            GroupSpec.Type.PACKAGE,
            GroupSpec.Origin.COMMAND,
            Profile.NORMAL.lease(),
            List.of(new NodeName("b"), new NodeName("a")),
            List.of(new NodeName("b")),
            Duration.ZERO,
            new TreeSet<>(List.of("10.0.0.1", "nginx.service")),
            false);
    Holder holder = new Holder(RUN_A, spec.timing(), null, new NodeName("a"), GrantScope.of(spec));
    GroupSpec removed = GroupSpec.of(Profile.FAST.lease()).asRemoved();
    Map<String, Change> all = new LinkedHashMap<>();
    all.put("level2-raised", new Change.LevelRaised(2));
    all.put("level2-declared", new Change.GroupDeclared(web, spec));
    all.put("level2-removed", new Change.GroupDeclared(new GroupName("old"), removed));
    all.put("level2-granted", new Change.Granted(web, SEVEN, holder, null));
    all.put("level2-wished", new Change.GroupWished(web, A, new Wish(true, 2)));
    all.put("level2-undrained", new Change.Drained(A, false));
    all.put("level2-drained", new Change.Drained(A, true));
    all.put("level2-group-maintenance-off", new Change.GroupMaintained(web, false, 0));
    all.put("level2-group-maintenance-on", new Change.GroupMaintained(web, true, 1_800_000_000_000L));
    all.put("level2-node-maintenance-off", new Change.NodeMaintained(A, false, 0));
    all.put("level2-node-maintenance-on", new Change.NodeMaintained(A, true, ClusterSpec.NO_END));
    return all;
  }

  static SortedMap<String, Image> images() {
    SortedMap<String, Image> all = new TreeMap<>();
    all.put("snapshot-empty", new Image(new Store(), Agreed.EMPTY));
    all.put("snapshot", new Image(store(), agreed()));
    all.put("level2-snapshot", new Image(new Store(), Agreed.EMPTY.replay(changesOfLevel2().values())));
    all.put(
        "replication-snapshot", new Image(new Store(), Agreed.EMPTY.replay(changesOfReplication().values())));
    all.put("snapshot-freed", new Image(new Store(), freed()));
    return all;
  }

  /** With an outcome of each kind, and each reason to refuse. */
  private static Store store() {
    Key key = new Key("a/b");
    List<Command> commands =
        List.of(
            new Command.Set(key, FISH),
            new Command.Unset(new Key("c")),
            new Command.SetIf(key, Comparison.SAME, "1", "2"),
            new Command.SetIf(key, Comparison.SAME, FISH, FISH),
            new Command.Set(new Key("a"), "1"),
            new Command.Set(key, "x".repeat(Store.MAX_VALUE_BYTES + 1)),
            new Command.Set(new Key("\uff5e"), ""),
            new Command.Set(new Key("\ud83d\udc1f"), "300"));
    Store store = new Store();
    long index = 100;
    for (Command command : commands) {
      index++;
      store.apply(new Store.Request(new UUID(200 - index, 3), index, command), index);
    }
    return store;
  }

  private static Agreed agreed() {
    return Agreed.EMPTY
        .replay(new Change.Granted(GROUP, SEVEN, HOLDER, null))
        .replay(new Change.Recalled(GROUP, SEVEN, Recall.MOVE))
        .replay(new Change.Steered(new GroupName("db"), true, A))
        .replay(new Change.Wished(A, new Wish(true, 2)))
        .replay(new Change.Maintained(true));
  }

  private static Agreed freed() {
    Proof proof = new Proof.Rebooted();
    return Agreed.EMPTY
        .replay(new Change.Granted(GROUP, SEVEN, ON_MACHINE, null))
        .replay(new Change.Released(GROUP, SEVEN, RUN_A, proof, 1_800_000_000_000L));
  }

  private static Proposal ofStore(Command command) {
    return new Proposal.OfStore(new Store.Request(CLIENT, 4, command));
  }
}
