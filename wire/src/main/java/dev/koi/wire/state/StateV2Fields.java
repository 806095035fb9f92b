package dev.koi.wire.state;

import dev.koi.core.agreed.DurableState;
import dev.koi.core.agreed.FeatureLevel;
import dev.koi.core.agreed.GroupRun;
import dev.koi.core.agreed.GroupSpec;
import dev.koi.core.agreed.HighWater;
import dev.koi.core.agreed.Marks;
import dev.koi.core.agreed.Pledge;
import dev.koi.core.agreed.Traces;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.ServiceName;
import dev.koi.core.replication.DataRecord;
import dev.koi.core.replication.Position;
import dev.koi.wire.datagram.Fields;
import dev.koi.wire.datagram.ReplicationFields;
import dev.koi.wire.datagram.SpecFields;
import dev.koi.wire.proto.StateProto;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** The body of a state of version 2, which has one entry for each group. */
final class StateV2Fields {

  private StateV2Fields() {}

  static StateProto.State write(DurableState state) {
    StateProto.State.Builder b =
        StateProto.State.newBuilder()
            .setNode(
                StateProto.Node.newBuilder()
                    .setId(Fields.uuid(state.nodeId()))
                    .setClean(state.clean())
                    .setHighEpoch(state.highWater().epoch().number())
                    .setLongestWaitNanos(Fields.nanos(state.highWater().electorWait()))
                    .setLevel(state.highWater().level())
                    .setMaintenance(state.maintenance())
                    .setSpec(SpecFields.encode(state.spec())));
    SortedSet<GroupName> names = new TreeSet<>(state.groups().keySet());
    names.addAll(state.pledges().keySet());
    names.addAll(state.namedRuns().keySet());
    names.addAll(state.maintainedGroups());
    names.addAll(state.replicas().keySet());
    if (state.lastRun() != null) {
      names.add(GroupName.DEFAULT);
    }
    names.forEach(name -> b.addGroups(group(state, name)));
    return b.build();
  }

  private static StateProto.Group group(DurableState state, GroupName name) {
    StateProto.Group.Builder b =
        StateProto.Group.newBuilder()
            .setName(name.text())
            .setMaintenance(state.maintainedGroups().contains(name));
    Marks marks = state.groups().get(name);
    if (marks != null) {
      b.setMarks(StateCodec.write(name, marks).toBuilder().clearGroup());
    }
    Pledge pledge = state.pledges().get(name);
    if (pledge != null) {
      b.setPledge(StateCodec.write(name, pledge).toBuilder().clearGroup());
    }
    DataRecord data = state.replicas().get(name);
    if (data != null) {
      b.setData(
          StateProto.Data.newBuilder()
              .setLineage(data.lineage().number())
              .setMark(ReplicationFields.position(data.mark()))
              .setLost(data.lost()));
    }
    GroupRun run = state.run(name);
    if (run != null) {
      b.setRun(run(run));
    }
    return b.build();
  }

  private static StateProto.Run run(GroupRun run) {
    Traces traces = run.traces();
    StateProto.Run.Builder b =
        StateProto.Run.newBuilder()
            .setIncarnation(Fields.incarnation(run.incarnation()))
            .addAllLeftovers(traces.leftovers())
            .setIsPackage(traces.type() == GroupSpec.Type.PACKAGE);
    traces.services().forEach(name -> b.addServices(name.text()));
    String folder = traces.folder();
    return folder == null ? b.build() : b.setFolder(folder).build();
  }

  static DurableState read(StateProto.State p) {
    SortedSet<GroupName> names = new TreeSet<>();
    SortedMap<GroupName, Marks> marks = new TreeMap<>();
    SortedMap<GroupName, Pledge> pledges = new TreeMap<>();
    SortedMap<GroupName, GroupRun> runs = new TreeMap<>();
    SortedSet<GroupName> maintained = new TreeSet<>();
    SortedMap<GroupName, DataRecord> replicas = new TreeMap<>();
    for (StateProto.Group group : p.getGroupsList()) {
      GroupName name = new GroupName(group.getName());
      Fields.require(names.add(name), "group " + group.getName() + " occurs twice");
      if (group.hasMarks()) {
        marks.put(name, StateCodec.marks(group.getMarks()));
      }
      if (group.hasPledge()) {
        pledges.put(name, StateCodec.pledge(group.getPledge()));
      }
      if (group.hasRun()) {
        runs.put(name, run(group.getRun()));
      }
      if (group.hasData()) {
        StateProto.Data data = group.getData();
        Position mark = ReplicationFields.position(data.getMark());
        replicas.put(name, new DataRecord(new Epoch(data.getLineage()), mark, data.getLost()));
      }
      if (group.getMaintenance()) {
        maintained.add(name);
      }
    }
    StateProto.Node node = p.getNode();
    Fields.require(node.getLevel() >= FeatureLevel.GROUPS, "version 2 needs feature level 2");
    GroupRun ofDefault = runs.remove(GroupName.DEFAULT);
    return new DurableState(
        Fields.uuid(node.getId()),
        node.getClean(),
        ofDefault == null ? null : ofDefault.incarnation(),
        ofDefault == null ? Traces.NONE : ofDefault.traces(),
        new HighWater(
            new Epoch(node.getHighEpoch()),
            Fields.duration(node.getLongestWaitNanos()),
            node.getLevel()),
        node.getMaintenance(),
        marks,
        pledges,
        runs,
        maintained,
        SpecFields.decode(node.getSpec()),
        replicas);
  }

  private static GroupRun run(StateProto.Run p) {
    Set<ServiceName> services =
        p.getServicesList().stream().map(ServiceName::new).collect(Collectors.toSet());
    return new GroupRun(
        Fields.incarnation(p.getIncarnation()),
        new Traces(
            Set.copyOf(p.getLeftoversList()),
            services,
            p.getFolder().isEmpty() ? null : p.getFolder(),
            p.getIsPackage() ? GroupSpec.Type.PACKAGE : GroupSpec.Type.SCRIPT));
  }
}
