package dev.koi.wire.state;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.koi.core.agreed.DurableState;
import dev.koi.core.agreed.FeatureLevel;
import dev.koi.core.agreed.HighWater;
import dev.koi.core.agreed.Marks;
import dev.koi.core.agreed.Pledge;
import dev.koi.core.agreed.Traces;
import dev.koi.core.lease.Arming;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.ServiceName;
import dev.koi.wire.datagram.Fields;
import dev.koi.wire.proto.Proto;
import dev.koi.wire.proto.StateProto;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.zip.CRC32C;

/**
 * What a daemon saves of its state.
 *
 * <pre>
 *   0  4  "KOIS"
 *   4  4  version: 1, or 2 once feature level 2 was active
 *   8  4  length n of the body
 *  12  n  DurableState of koi.proto; in version 2, State of state.proto
 * 12+n 4  CRC32C of all before
 * </pre>
 *
 * <p>The checksum is looked at before the version, so that a flipped bit is called damage and not
 * "written by a newer koi". Numbers are big-endian.
 */
public final class StateCodec {

  private static final int MAGIC = 0x4b4f4953;
  private static final int VERSION_1 = 1;
  private static final int VERSION_2 = 2;
  private static final int HEAD = 12;
  private static final int CHECKSUM = 4;

  /** What the frame adds to a body. */
  public static final int FRAME_BYTES = HEAD + CHECKSUM;

  private StateCodec() {}

  /** All of it. */
  public static byte[] encode(DurableState state) {
    return state.highWater().level() >= FeatureLevel.GROUPS
        ? frame(VERSION_2, StateV2Fields.write(state).toByteArray())
        : frame(VERSION_1, write(state).toByteArray());
  }

  /** Whether these bytes claim to be a frame of version 2. */
  public static boolean isVersion2(byte[] file) {
    ByteBuffer in = ByteBuffer.wrap(file);
    return file.length >= HEAD && in.getInt() == MAGIC && in.getInt() == VERSION_2;
  }

  /** Any bytes in a frame that a level 1 program refuses for its version. */
  public static byte[] frameOfVersion2(byte[] body) {
    return frame(VERSION_2, body);
  }

  /**
   * The reverse of {@link #frameOfVersion2}.
   *
   * @throws DamagedState if it is no such frame
   */
  public static byte[] bodyOfVersion2(byte[] file) throws DamagedState {
    byte[] body = unframe(file);
    if (!isVersion2(file)) {
      throw new DamagedState("version 1 where version 2 is expected");
    }
    return body;
  }

  private static byte[] frame(int version, byte[] body) {
    ByteBuffer file = ByteBuffer.allocate(HEAD + body.length + CHECKSUM);
    file.putInt(MAGIC).putInt(version).putInt(body.length).put(body);
    file.putInt(checksum(file.array(), file.position()));
    return file.array();
  }

  /**
   * The state in a file.
   *
   * @throws DamagedState if these are not exactly the bytes that {@link #encode} wrote
   */
  public static DurableState decode(byte[] file) throws DamagedState {
    return body(isVersion2(file) ? VERSION_2 : VERSION_1, unframe(file));
  }

  private static byte[] unframe(byte[] file) throws DamagedState {
    if (file.length < HEAD + CHECKSUM) {
      throw new DamagedState(
          "only " + file.length + " bytes; a state file has at least " + (HEAD + CHECKSUM));
    }
    ByteBuffer in = ByteBuffer.wrap(file);
    if (in.getInt() != MAGIC) {
      throw new DamagedState("it does not begin with KOIS, so it is no state file");
    }
    int version = in.getInt();
    long length = Integer.toUnsignedLong(in.getInt());
    long expected = HEAD + length + CHECKSUM;
    if (file.length != expected) {
      throw new DamagedState(file.length + " bytes where its head says " + expected);
    }
    int end = file.length - CHECKSUM;
    int said = in.getInt(end);
    int found = checksum(file, end);
    if (said != found) {
      throw new DamagedState(String.format("checksum %08x where %08x is written", found, said));
    }
    if (version != VERSION_1 && version != VERSION_2) {
      throw new NewerState(
          "version " + Integer.toUnsignedString(version) + "; this koi reads versions 1 and 2");
    }
    return Arrays.copyOfRange(file, HEAD, end);
  }

  private static DurableState body(int version, byte[] body) throws DamagedState {
    try {
      return version == VERSION_1
          ? read(Proto.DurableState.parseFrom(body))
          : StateV2Fields.read(StateProto.State.parseFrom(body));
    } catch (InvalidProtocolBufferException e) {
      throw new DamagedState(
          "the checksum is right but the body is not protobuf: " + e.getMessage());
    } catch (IllegalArgumentException e) {
      throw new DamagedState("the checksum is right but a value is not: " + e.getMessage());
    }
  }

  private static Proto.DurableState write(DurableState state) {
    Proto.DurableState.Builder b =
        Proto.DurableState.newBuilder()
            .setNodeId(Fields.uuid(state.nodeId()))
            .setClean(state.clean())
            .setLongestWaitNanos(Fields.nanos(state.highWater().electorWait()))
            .setHighEpoch(state.highWater().epoch().number())
            .setMaintenance(state.maintenance());
    if (state.lastRun() != null) {
      b.setLastRun(Fields.incarnation(state.lastRun()));
    }
    b.addAllLeftovers(state.traces().leftovers());
    state.traces().services().forEach(name -> b.addServices(name.text()));
    state.groups().forEach((name, marks) -> b.addGroups(write(name, marks)));
    state.pledges().forEach((name, pledge) -> b.addPledges(write(name, pledge)));
    return b.build();
  }

  static Proto.Pledge write(GroupName name, Pledge pledge) {
    return Proto.Pledge.newBuilder()
        .setGroup(name.text())
        .setEpoch(pledge.epoch().number())
        .setHolder(Fields.incarnation(pledge.holder()))
        .setTiming(Fields.timing(pledge.timing()))
        .setArming(pledge.arming().number())
        .setPinned(pledge.arming().pinned())
        .build();
  }

  static Proto.Marks write(GroupName name, Marks marks) {
    return Proto.Marks.newBuilder()
        .setGroup(name.text())
        .setHighest(marks.highest().number())
        .setDead(marks.dead().number())
        .setHeld(marks.held().number())
        .build();
  }

  private static DurableState read(Proto.DurableState p) {
    SortedMap<GroupName, Marks> groups = new TreeMap<>();
    for (Proto.Marks m : p.getGroupsList()) {
      if (groups.put(new GroupName(m.getGroup()), marks(m)) != null) {
        throw new IllegalArgumentException("group " + m.getGroup() + " occurs twice");
      }
    }
    SortedMap<GroupName, Pledge> pledges = new TreeMap<>();
    for (Proto.Pledge said : p.getPledgesList()) {
      if (pledges.put(new GroupName(said.getGroup()), pledge(said)) != null) {
        throw new IllegalArgumentException("a pledge of group " + said.getGroup() + " occurs twice");
      }
    }
    return new DurableState(
        Fields.uuid(p.getNodeId()),
        p.getClean(),
        p.hasLastRun() ? Fields.incarnation(p.getLastRun()) : null,
        new Traces(Set.copyOf(p.getLeftoversList()), services(p)),
        new HighWater(new Epoch(p.getHighEpoch()), Fields.duration(p.getLongestWaitNanos())),
        p.getMaintenance(),
        groups,
        pledges);
  }

  private static Set<ServiceName> services(Proto.DurableState p) {
    return p.getServicesList().stream().map(ServiceName::new).collect(Collectors.toSet());
  }

  static Marks marks(Proto.Marks p) {
    return new Marks(new Epoch(p.getHighest()), new Epoch(p.getDead()), new Epoch(p.getHeld()));
  }

  static Pledge pledge(Proto.Pledge p) {
    return new Pledge(
        new Epoch(p.getEpoch()),
        Fields.incarnation(p.getHolder()),
        Fields.timing(p.getTiming()),
        new Arming(p.getArming(), p.getPinned()));
  }

  private static int checksum(byte[] bytes, int length) {
    CRC32C crc = new CRC32C();
    crc.update(bytes, 0, length);
    return (int) crc.getValue();
  }
}
