package dev.koi.core.replication;

/** Whether a write waits for a standby outside the master's zone: the key {@code other_zone}. */
public enum OtherZone {
  /** It does while there is such a standby. */
  PREFER,
  /** It always does, so writes block without one. */
  REQUIRE,
  /** Any standby will do. */
  OFF,
}
