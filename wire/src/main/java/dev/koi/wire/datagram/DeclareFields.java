package dev.koi.wire.datagram;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.koi.core.message.Declarations;
import dev.koi.core.message.Declarations.Definition;
import dev.koi.core.message.Declarations.Purpose;
import dev.koi.core.message.Message;
import dev.koi.core.name.GroupName;
import dev.koi.wire.proto.DeclareProto;
import dev.koi.wire.proto.DeclareProto.DeclarePurpose;
import dev.koi.wire.proto.SpecProto;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** Definitions of groups and the leader's answer, each way. */
final class DeclareFields {

  private DeclareFields() {}

  static DeclareProto.Declare write(Message.Declare message) {
    Declarations declarations = message.declarations();
    var out = DeclareProto.Declare.newBuilder().setId(message.id());
    out.setPurpose(
        switch (declarations.purpose()) {
          case AUTOMATIC -> DeclarePurpose.DECLARE_PURPOSE_AUTOMATIC;
          case RECONFIGURE -> DeclarePurpose.DECLARE_PURPOSE_RECONFIGURE;
          case PACKAGE_INIT -> DeclarePurpose.DECLARE_PURPOSE_PACKAGE_INIT;
        });
    declarations
        .groups()
        .forEach((name, definition) ->
            out.addGroups(
                DeclareProto.GroupDefinition.newBuilder()
                    .setSpec(SpecFields.group(name, definition.spec()).toByteString())
                    .setLacksScript(definition.lacksScript())
                    .setLeaseFromScript(definition.leaseFromScript())));
    declarations.dropped().forEach(name -> out.addDropped(name.text()));
    return out.build();
  }

  static Message.Declare read(DeclareProto.Declare in) {
    Purpose purpose =
        switch (in.getPurpose()) {
          case DECLARE_PURPOSE_AUTOMATIC -> Purpose.AUTOMATIC;
          case DECLARE_PURPOSE_RECONFIGURE -> Purpose.RECONFIGURE;
          case DECLARE_PURPOSE_PACKAGE_INIT -> Purpose.PACKAGE_INIT;
          case DECLARE_PURPOSE_UNSPECIFIED, UNRECOGNIZED ->
              throw new IllegalArgumentException("a declaration without a known purpose");
        };
    SortedMap<GroupName, Definition> groups = new TreeMap<>();
    for (DeclareProto.GroupDefinition each : in.getGroupsList()) {
      SpecProto.GroupSpec spec = spec(each.getSpec());
      Fields.require(!spec.getRemoved(), "a definition is not that of a removed group");
      groups.put(
          new GroupName(spec.getGroup()),
          new Definition(SpecFields.group(spec), each.getLacksScript(), each.getLeaseFromScript()));
    }
    SortedSet<GroupName> dropped = new TreeSet<>();
    in.getDroppedList().forEach(name -> dropped.add(new GroupName(name)));
    return new Message.Declare(in.getId(), new Declarations(purpose, groups, dropped));
  }

  static DeclareProto.Declared write(Message.Declared message) {
    return DeclareProto.Declared.newBuilder()
        .setId(message.id())
        .addAllNotes(message.notes())
        .addAllErrors(message.errors())
        .build();
  }

  static Message.Declared read(DeclareProto.Declared in) {
    return new Message.Declared(in.getId(), in.getNotesList(), in.getErrorsList());
  }

  private static SpecProto.GroupSpec spec(ByteString bytes) {
    try {
      return SpecProto.GroupSpec.parseFrom(bytes);
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalArgumentException(
          "the definition of a group is not protobuf: " + e.getMessage(), e);
    }
  }
}
