package dev.koi.wire.datagram;

import dev.koi.core.agreed.Agreed;
import dev.koi.core.agreed.GrantScope;
import dev.koi.core.agreed.GroupSpec;
import dev.koi.core.agreed.GroupState;
import dev.koi.core.agreed.Holder;
import dev.koi.core.agreed.Recall;
import dev.koi.core.agreed.Wish;
import dev.koi.core.lease.Arming;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeId;
import dev.koi.core.name.NodeName;
import dev.koi.wire.proto.Proto;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * What is agreed, each way: heartbeats carry it, and so do the log and the snapshots of {@link
 * dev.koi.wire.store}. Mistakes are told as {@link Fields} does.
 */
public final class AgreedFields {

  private AgreedFields() {}

  /** Groups by name and wishes by node id, each in the order of core's maps. */
  public static Proto.Agreed agreed(Agreed agreed) {
    Proto.Agreed.Builder b =
        Proto.Agreed.newBuilder()
            .setRevision(agreed.revision())
            .setMaintenance(agreed.maintenance());
    agreed.groups().forEach((name, state) -> b.addGroups(groupState(name, state)));
    agreed.wishes().forEach((node, wish) -> b.addWishes(wish(node, wish)));
    agreed.fenceTargets().forEach(node -> b.addFenceTargets(Fields.node(node)));
    return b.setSpec(SpecFields.encode(agreed.spec())).build();
  }

  /**
   * The reverse of {@link #agreed(Agreed)}.
   *
   * @throws IllegalArgumentException if a value is none, or a group or a node occurs twice
   */
  public static Agreed agreed(Proto.Agreed p) {
    Fields.require(p.getRevision() >= 0, "a revision is less than 2^63");
    SortedMap<GroupName, GroupState> groups = new TreeMap<>();
    for (Proto.GroupState group : p.getGroupsList()) {
      GroupState before = groups.put(new GroupName(group.getGroup()), groupState(group));
      Fields.require(before == null, "a group occurs once in what is agreed");
    }
    SortedMap<NodeId, Wish> wishes = new TreeMap<>();
    for (Proto.Wish wish : p.getWishesList()) {
      Wish before = wishes.put(Fields.node(wish.getNode()), wish(wish));
      Fields.require(before == null, "a node's wish occurs once in what is agreed");
    }
    SortedSet<NodeId> fenceTargets = new TreeSet<>();
    p.getFenceTargetsList().forEach(node -> fenceTargets.add(Fields.node(node)));
    return new Agreed(
        p.getRevision(), p.getMaintenance(), groups, wishes, fenceTargets, SpecFields.decode(p.getSpec()));
  }

  public static Proto.Wish wish(NodeId node, Wish wish) {
    return Proto.Wish.newBuilder()
        .setNode(Fields.node(node))
        .setStopped(wish.stopped())
        .setRecoveries(wish.recoveries())
        .build();
  }

  /** What is wished; of which node the message says too. */
  public static Wish wish(Proto.Wish p) {
    return new Wish(p.getStopped(), p.getRecoveries());
  }

  public static Proto.Holder holder(Holder holder) {
    Proto.Holder.Builder b =
        Proto.Holder.newBuilder()
            .setIncarnation(Fields.incarnation(holder.incarnation()))
            .setTiming(Fields.timing(holder.timing()));
    if (holder.machine() != null) {
      b.setMachine(ProofFields.machine(holder.machine()));
    }
    if (holder.name() != null) {
      b.setName(holder.name().text());
    }
    GrantScope scope = holder.scope();
    if (scope != null) {
      b.setScope(
          Proto.GrantScope.newBuilder()
              .setIsPackage(scope.type() == GroupSpec.Type.PACKAGE)
              .addAllResources(scope.resources()));
    }
    return b.build();
  }

  public static Holder holder(Proto.Holder p) {
    return new Holder(
        Fields.incarnation(p.getIncarnation()),
        Fields.timing(p.getTiming()),
        p.hasMachine() ? ProofFields.machine(p.getMachine()) : null,
        p.getName().isEmpty() ? null : new NodeName(p.getName()),
        p.hasScope() ? scope(p.getScope()) : null);
  }

  private static GrantScope scope(Proto.GrantScope p) {
    return new GrantScope(
        p.getIsPackage() ? GroupSpec.Type.PACKAGE : GroupSpec.Type.SCRIPT,
        new TreeSet<>(p.getResourcesList()));
  }

  public static Proto.Recall recall(Recall recall) {
    return Words.recall(recall);
  }

  public static Recall recall(Proto.Recall p) {
    return Words.recall(p);
  }

  private static Proto.GroupState groupState(GroupName name, GroupState state) {
    Proto.GroupState.Builder b =
        Proto.GroupState.newBuilder()
            .setGroup(name.text())
            .setEpoch(state.epoch().number())
            .setManual(state.manual());
    if (state.holder() != null) {
      b.setHolder(holder(state.holder()));
    }
    if (state.recall() != null) {
      b.setRecall(Words.recall(state.recall()));
    }
    if (state.target() != null) {
      b.setTarget(Fields.node(state.target()));
    }
    b.setArming(state.hold().number()).setPinned(state.hold().pinned());
    b.setUnconfirmed(state.unconfirmed()).setFencing(state.fencing());
    state.freed().forEach(freed -> b.addFreed(ProofFields.freed(freed)));
    state.lostOwners().forEach(node -> b.addLostOwners(Fields.node(node)));
    if (state.replicas() != null) {
      b.setReplicas(ReplicationFields.set(state.replicas()));
    }
    return b.setAcceptsLoss(state.acceptsLoss()).build();
  }

  private static GroupState groupState(Proto.GroupState p) {
    return new GroupState(
        new Epoch(p.getEpoch()),
        p.hasHolder() ? holder(p.getHolder()) : null,
        p.hasRecall() ? Words.recall(p.getRecall()) : null,
        p.getManual(),
        p.hasTarget() ? Fields.node(p.getTarget()) : null,
        new Arming(p.getArming(), p.getPinned()),
        p.getUnconfirmed(),
        p.getFreedList().stream().map(ProofFields::freed).toList(),
        p.getFencing(),
        new TreeSet<>(p.getLostOwnersList().stream().map(Fields::node).toList()),
        p.hasReplicas() ? ReplicationFields.set(p.getReplicas()) : null,
        p.getAcceptsLoss());
  }
}
