package dev.koi.wire.datagram;

import dev.koi.core.message.NodeHealth;
import dev.koi.wire.proto.HealthProto;

/** Converts a node's health to and from its wire format. */
final class HealthFields {

  private HealthFields() {}

  static HealthProto.NodeHealth health(NodeHealth health) {
    HealthProto.NodeHealth.Builder builder =
        HealthProto.NodeHealth.newBuilder().addAllLimitations(health.limitations());
    for (NodeHealth.Finding finding : health.findings()) {
      builder.addFindings(
          HealthProto.Finding.newBuilder()
              .setText(finding.text())
              .setNext(finding.next())
              .setEndangersFailover(finding.endangersFailover()));
    }
    return builder.build();
  }

  static NodeHealth health(HealthProto.NodeHealth health) {
    return new NodeHealth(
        health.getFindingsList().stream()
            .map(f -> new NodeHealth.Finding(f.getText(), f.getNext(), f.getEndangersFailover()))
            .toList(),
        health.getLimitationsList());
  }
}
