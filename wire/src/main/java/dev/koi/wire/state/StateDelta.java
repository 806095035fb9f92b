package dev.koi.wire.state;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.koi.wire.proto.StateProto;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The difference between two encoded states of version 2: the entries of the groups that changed,
 * and the node's own entry if it did.
 */
public final class StateDelta {

  private StateDelta() {}

  /**
   * What turns one state into the other; no bytes if they are equal.
   *
   * @throws DamagedState if either is no state of version 2
   */
  public static byte[] between(byte[] before, byte[] after) throws DamagedState {
    StateProto.State old = parse(StateCodec.bodyOfVersion2(before));
    StateProto.State next = parse(StateCodec.bodyOfVersion2(after));
    StateProto.State.Builder delta = StateProto.State.newBuilder();
    if (!next.getNode().equals(old.getNode())) {
      delta.setNode(next.getNode());
    }
    SortedMap<String, StateProto.Group> gone = byName(old);
    for (StateProto.Group group : next.getGroupsList()) {
      if (!group.equals(gone.remove(group.getName()))) {
        delta.addGroups(group);
      }
    }
    gone.keySet().forEach(name -> delta.addGroups(removal(name)));
    return delta.build().toByteArray();
  }

  /**
   * The encoded state after these differences, in their order.
   *
   * @throws DamagedState if the state is not of version 2, or a difference is none
   */
  public static byte[] apply(byte[] state, List<byte[]> deltas) throws DamagedState {
    StateProto.State first = parse(StateCodec.bodyOfVersion2(state));
    StateProto.State.Builder result = first.toBuilder().clearGroups();
    SortedMap<String, StateProto.Group> groups = byName(first);
    for (byte[] bytes : deltas) {
      StateProto.State delta = parse(bytes);
      if (delta.hasNode()) {
        result.setNode(delta.getNode());
      }
      for (StateProto.Group group : delta.getGroupsList()) {
        groups.compute(group.getName(), (name, _) -> group.equals(removal(name)) ? null : group);
      }
    }
    return StateCodec.frameOfVersion2(result.addAllGroups(groups.values()).build().toByteArray());
  }

  private static StateProto.Group removal(String name) {
    return StateProto.Group.newBuilder().setName(name).build();
  }

  private static SortedMap<String, StateProto.Group> byName(StateProto.State state) {
    SortedMap<String, StateProto.Group> groups = new TreeMap<>();
    state.getGroupsList().forEach(group -> groups.put(group.getName(), group));
    return groups;
  }

  private static StateProto.State parse(byte[] body) throws DamagedState {
    try {
      return StateProto.State.parseFrom(body);
    } catch (InvalidProtocolBufferException e) {
      throw new DamagedState(
          "the checksum is right but the body is not protobuf: " + e.getMessage());
    }
  }
}
