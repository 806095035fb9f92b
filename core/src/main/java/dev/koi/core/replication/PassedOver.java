package dev.koi.core.replication;

import dev.koi.core.name.NodeName;

/** A replica with a higher position than the one that was granted, and why it was not chosen. */
public record PassedOver(NodeName node, Cause cause) {

  /** In the order in which {@link Succession} applies them. */
  public enum Cause {
    NO_CANDIDATE,
    LAST_RESORT,
    DISTANT,
    NEWER_VERSION,
    MUST_RECOVER,
  }
}
