package dev.koi.core.recovery;

import dev.koi.core.agreed.Agreed;
import dev.koi.core.agreed.GroupState;
import dev.koi.core.agreed.HighWater;
import dev.koi.core.agreed.Holder;
import dev.koi.core.join.JoinRecords;
import dev.koi.core.join.JoinedNode;
import dev.koi.core.lease.Arming;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeId;
import dev.koi.core.name.NodeName;
import dev.koi.core.store.Command;
import dev.koi.core.store.Store;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Predicate;

/**
 * Turns the state of one store into the first state of another (SAFETY E11). The old store may have
 * gone on after this state was taken, so nothing in it says who is master now.
 */
public final class Recovery {

  /**
   * Revisions go on this far ahead, so that none that the old store gave out later is given again.
   */
  public static final long REVISION_GAP = 1_000_000_000L;

  private Recovery() {}

  /**
   * Every group is vacant and without an epoch, so its next grant is a first one: it waits for the
   * longest lease and for nodes of the old store, and begins a generation above {@link
   * HighWater#of} the old state. A replica set stays, and counts as outdated because its epoch is
   * not the group's. Consent to a loss of data, and a move that was under way, do not carry over.
   */
  public static Agreed vacated(Agreed old) {
    SortedMap<GroupName, GroupState> groups = new TreeMap<>();
    old.groups()
        .forEach((name, group) -> groups.put(name, vacated(group, old.isHeldAsPackage(name))));
    return new Agreed(
        old.revision(), old.maintenance(), groups, old.wishes(), old.fenceTargets(), old.spec());
  }

  /**
   * What the node that founds the new store records of the old one. It has an epoch even if the old
   * state has none: the old store may have granted one later, so the longest lease is waited for.
   */
  public static HighWater origin(Agreed old) {
    return HighWater.of(old).max(new HighWater(Epoch.NONE.next(), Duration.ZERO));
  }

  private static GroupState vacated(GroupState group, boolean heldAsPackage) {
    SortedSet<NodeId> lostOwners = new TreeSet<>(group.lostOwners());
    Holder holder = group.holder();
    if (heldAsPackage && holder != null) {
      lostOwners.add(holder.node());
    }
    return new GroupState(
        Epoch.NONE,
        null,
        null,
        group.manual(),
        null,
        Arming.ARMED,
        false,
        List.of(),
        false,
        lostOwners,
        group.replicas(),
        false);
  }

  /**
   * Changes the records of who belongs to the cluster, as entries of this index would.
   *
   * @param voters get their votes back once they have given up the old store
   * @param isOurs whether a recorded node belongs to this cluster; a backup may be of another one
   */
  public static void readmit(
      Store store,
      long index,
      Collection<NodeName> voters,
      Predicate<JoinedNode> isOurs,
      UUID client) {
    JoinRecords records = new JoinRecords(store);
    List<Command> commands = new ArrayList<>(List.of(JoinRecords.markRecovered()));
    if (StoreTakeover.recordedIn(store) != null) {
      commands.add(StoreTakeover.forget());
    }
    records.nodes().stream()
        .filter(isOurs.negate())
        .forEach(n -> commands.add(JoinRecords.forget(n.name())));
    for (NodeName name : records.pending()) {
      JoinedNode node = records.node(name);
      if (node == null || !isOurs.test(node)) {
        commands.add(JoinRecords.clearPending(name));
      }
    }
    voters.forEach(name -> commands.add(JoinRecords.setPending(name)));
    long sequence = 0;
    for (Command command : commands) {
      store.apply(new Store.Request(client, ++sequence, command), index);
    }
  }
}
