package dev.koi.wire.datagram;

import com.google.protobuf.ByteString;
import dev.koi.core.collect.Bytes;
import dev.koi.core.message.ConnectionSync;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeName;
import dev.koi.wire.proto.ConnectionsProto;
import dev.koi.wire.proto.ConnectionsProto.ConnectionLists;
import dev.koi.wire.proto.Proto;
import java.util.Map;
import java.util.TreeMap;

/** The messages that share the TCP connections of virtual IPs. */
final class ConnectionMessages {

  private ConnectionMessages() {}

  static Proto.Envelope.Builder write(ConnectionSync message, Proto.Envelope.Builder envelope) {
    return switch (message) {
      case ConnectionSync.Lists m -> envelope.setConnectionLists(write(m));
      case ConnectionSync.Locate m ->
          envelope.setLocate(ConnectionsProto.Locate.newBuilder().setNode(Fields.node(m.node())));
      case ConnectionSync.Located m ->
          envelope.setLocated(
              ConnectionsProto.Located.newBuilder()
                  .setNode(Fields.node(m.node()))
                  .setHost(ByteString.copyFrom(m.host().view()))
                  .setPort(m.port()));
    };
  }

  private static ConnectionLists.Builder write(ConnectionSync.Lists m) {
    var lists =
        ConnectionLists.newBuilder()
            .setGroup(m.group().text())
            .setSender(m.sender().text())
            .setWantsReply(m.wantsReply());
    for (Map.Entry<Long, Long> each : m.versions().entrySet()) {
      lists.addVersions(
          ConnectionLists.Version.newBuilder().setList(each.getKey()).setVersion(each.getValue()));
    }
    return m.update() == null ? lists : lists.setUpdate(write(m.update()));
  }

  private static ConnectionLists.Update.Builder write(ConnectionSync.Update m) {
    var update = ConnectionLists.Update.newBuilder().setList(m.list()).setAfter(m.after());
    for (ConnectionSync.Page page : m.pages()) {
      update.addPages(
          ConnectionLists.Page.newBuilder()
              .setIndex(page.index())
              .setVersion(page.version())
              .setEntries(ByteString.copyFrom(page.entries().view())));
    }
    return update;
  }

  static ConnectionSync.Lists read(ConnectionLists p) {
    Map<Long, Long> versions = new TreeMap<>();
    p.getVersionsList().forEach(each -> versions.put(each.getList(), each.getVersion()));
    return new ConnectionSync.Lists(
        new GroupName(p.getGroup()),
        new NodeName(p.getSender()),
        versions,
        p.hasUpdate() ? read(p.getUpdate()) : null,
        p.getWantsReply());
  }

  private static ConnectionSync.Update read(ConnectionLists.Update p) {
    return new ConnectionSync.Update(
        p.getList(), p.getAfter(), p.getPagesList().stream().map(each -> read(each)).toList());
  }

  private static ConnectionSync.Page read(ConnectionLists.Page p) {
    return new ConnectionSync.Page(
        p.getIndex(), p.getVersion(), Bytes.wrap(p.getEntries().toByteArray()));
  }

  static ConnectionSync.Locate read(ConnectionsProto.Locate p) {
    return new ConnectionSync.Locate(Fields.node(p.getNode()));
  }

  static ConnectionSync.Located read(ConnectionsProto.Located p) {
    return new ConnectionSync.Located(
        Fields.node(p.getNode()), Bytes.wrap(p.getHost().toByteArray()), p.getPort());
  }
}
