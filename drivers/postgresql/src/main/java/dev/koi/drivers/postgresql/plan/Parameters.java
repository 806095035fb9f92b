package dev.koi.drivers.postgresql.plan;

import dev.koi.drivers.kit.contract.Invocation;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;

/**
 * The service's parameters that several parts of the driver need. lib.sh has resolved the paths.
 */
public record Parameters(Invocation call) {
  public static final String REPLICATION_ROLE = "koi_replication";

  public String data() {
    return call.require("PGDATA");
  }

  /**
   * What belongs to this node stays outside the data directory, which a clone or a rewind replaces.
   */
  public String state() {
    return data() + ".koi";
  }

  public String config() {
    return call.get("CONFIG_DIR", data());
  }

  public String port() {
    return call.require("PGPORT");
  }

  public String listen() {
    return call.get("LISTEN");
  }

  public String stanza() {
    return call.get("STANZA");
  }

  public boolean hasStanza() {
    return call.has("STANZA");
  }

  public boolean isRehearsal() {
    return call.flag("REHEARSAL");
  }

  /** A rehearsal only restores from the stanza. */
  public boolean writesToStanza() {
    return hasStanza() && !isRehearsal();
  }

  public boolean keepsLogicalSlots() {
    return call.flag("LOGICAL_SLOTS");
  }

  /** How long recovery, replication or archiving may stand still before that is reported. */
  public Duration stallLimit() {
    return Duration.ofSeconds(call.number("STALL_SECONDS", 20));
  }

  /** The node's entry in the parameter {@code hosts}. */
  public Optional<String> replicationHost(String node) {
    return Arrays.stream(call.get("REPLICATION_HOSTS").split(",", -1))
        .filter(pair -> pair.startsWith(node + "="))
        .map(pair -> pair.substring(node.length() + 1))
        .findFirst();
  }
}
