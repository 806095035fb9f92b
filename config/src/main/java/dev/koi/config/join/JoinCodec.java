package dev.koi.config.join;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.koi.config.Configuration.Endpoint;
import dev.koi.config.TiebreakChoice;
import dev.koi.core.agreed.FeatureLevel;
import dev.koi.core.join.NodeRole;
import dev.koi.core.name.NodeName;
import dev.koi.core.name.Tiebreak;
import dev.koi.wire.proto.JoinProto;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Requests and answers as protobuf. What cannot be read is null: its sender is not answered or
 * believed.
 */
final class JoinCodec {

  private JoinCodec() {}

  static byte[] encode(JoinRequest request) {
    return JoinProto.JoinRequest.newBuilder()
        .setName(request.name().text())
        .setAttempt(request.attempt())
        .setVoter(request.voter())
        .setHost(Objects.requireNonNullElse(request.host(), ""))
        .setPort(request.port())
        .setReplace(request.replace())
        .setSupportedLevel(request.supportedLevel())
        .setInheritsRole(request.inheritsRole())
        .setInheritsPort(request.inheritsPort())
        .build()
        .toByteArray();
  }

  static @Nullable JoinRequest request(byte[] bytes) {
    try {
      JoinProto.JoinRequest p = JoinProto.JoinRequest.parseFrom(bytes);
      String host = orNull(p.getHost());
      // Every member writes the address into a file that it must be able to read again.
      Endpoint checked =
          Endpoint.of(new Endpoint(host == null ? "::1" : host, p.getPort()).text(), 0);
      return new JoinRequest(
          new NodeName(p.getName()),
          p.getAttempt(),
          p.getVoter(),
          host,
          checked.port(),
          p.getReplace(),
          Math.max(p.getSupportedLevel(), FeatureLevel.GROUPS),
          p.getInheritsRole(),
          p.getInheritsPort());
    } catch (InvalidProtocolBufferException | IllegalArgumentException _) {
      return null;
    }
  }

  static byte[] encode(JoinAnswer answer) {
    JoinProto.JoinAnswer.Builder out = JoinProto.JoinAnswer.newBuilder();
    switch (answer) {
      case JoinAnswer.Granted granted ->
          out.setGranted(
              JoinProto.JoinGrant.newBuilder()
                  .setClusterId(granted.clusterId())
                  .setKeyFile(Objects.requireNonNullElse(granted.keyFile(), ""))
                  .setPassword(Objects.requireNonNullElse(granted.password(), ""))
                  .addAllTransport(write(granted.transport()))
                  .addAllElectors(granted.electors().stream().map(NodeName::text).toList())
                  .setProfile(granted.profile())
                  .setTiebreak(granted.tiebreak().usesStore() ? granted.tiebreak().word() : "")
                  .addAllNotes(granted.notes())
                  .setAllowsDistant(granted.allowsDistant())
                  .setFormerRole(granted.formerRole() == null ? "" : granted.formerRole().text())
                  .setPort(Objects.requireNonNullElse(granted.port(), 0)));
      case JoinAnswer.Refused refused -> out.setRefused(refused.why());
      case JoinAnswer.Retry retry ->
          out.setRetry(
              JoinProto.JoinRetry.newBuilder()
                  .setWhy(retry.why())
                  .addAllLeader(write(retry.leader())));
      case JoinAnswer.UnknownToken _ ->
          throw new IllegalArgumentException("there is no key to seal it");
    }
    return out.build().toByteArray();
  }

  static @Nullable JoinAnswer answer(byte[] bytes) {
    try {
      JoinProto.JoinAnswer p = JoinProto.JoinAnswer.parseFrom(bytes);
      return switch (p.getKindCase()) {
        case GRANTED -> granted(p.getGranted());
        case REFUSED -> new JoinAnswer.Refused(p.getRefused());
        case RETRY ->
            new JoinAnswer.Retry(p.getRetry().getWhy(), read(p.getRetry().getLeaderList()));
        case KIND_NOT_SET -> null;
      };
    } catch (InvalidProtocolBufferException | IllegalArgumentException _) {
      return null;
    }
  }

  private static JoinAnswer granted(JoinProto.JoinGrant p) {
    return new JoinAnswer.Granted(
        p.getClusterId(),
        orNull(p.getKeyFile()),
        orNull(p.getPassword()),
        read(p.getTransportList()),
        p.getElectorsList().stream().map(NodeName::new).toList(),
        p.getProfile(),
        p.getNotesList(),
        p.getTiebreak().isEmpty() ? Tiebreak.NONE : TiebreakChoice.parse(p.getTiebreak()).kind(),
        p.getAllowsDistant(),
        NodeRole.parse(p.getFormerRole()),
        p.getPort() == 0 ? null : p.getPort());
  }

  private static List<JoinProto.JoinEndpoint> write(List<Endpoint> endpoints) {
    return endpoints.stream()
        .map(e ->
            JoinProto.JoinEndpoint.newBuilder()
                .setHost(e.host())
                .setPort(e.port())
                .setMulticast(e.multicast())
                .build())
        .toList();
  }

  private static List<Endpoint> read(List<JoinProto.JoinEndpoint> endpoints) {
    return endpoints.stream()
        .map(p -> new Endpoint(p.getHost(), p.getPort(), p.getMulticast()))
        .toList();
  }

  private static @Nullable String orNull(String text) {
    return text.isEmpty() ? null : text;
  }
}
