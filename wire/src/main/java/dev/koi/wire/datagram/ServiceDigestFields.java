package dev.koi.wire.datagram;

import dev.koi.core.message.ServiceDigest;
import dev.koi.core.name.ServiceName;
import dev.koi.wire.proto.Proto;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** A service's digest to its protobuf message and back. */
final class ServiceDigestFields {

  private ServiceDigestFields() {}

  static Proto.ServiceDigest write(ServiceDigest digest) {
    return Proto.ServiceDigest.newBuilder()
        .setName(digest.name().text())
        .setNodeSpecific(digest.nodeSpecific())
        .setTemplate(digest.template())
        .addAllSettings(write(digest.settings()))
        .addAllFiles(write(digest.files()))
        .addAllEdited(digest.edited())
        .setDrifted(digest.drifted())
        .build();
  }

  private static List<Proto.NamedHash> write(SortedMap<String, Integer> hashes) {
    return hashes.entrySet().stream()
        .map(e -> Proto.NamedHash.newBuilder().setName(e.getKey()).setHash(e.getValue()).build())
        .toList();
  }

  static ServiceDigest read(Proto.ServiceDigest p) {
    return new ServiceDigest(
        new ServiceName(p.getName()),
        p.getNodeSpecific(),
        p.getTemplate(),
        read(p.getSettingsList()),
        read(p.getFilesList()),
        p.getEditedList(),
        p.getDrifted());
  }

  private static SortedMap<String, Integer> read(List<Proto.NamedHash> entries) {
    SortedMap<String, Integer> hashes = new TreeMap<>();
    entries.forEach(entry -> hashes.put(entry.getName(), entry.getHash()));
    return hashes;
  }
}
