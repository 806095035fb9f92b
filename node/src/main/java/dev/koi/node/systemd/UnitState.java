package dev.koi.node.systemd;

import dev.koi.core.name.GroupName;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/** Turns changes of the daemon's state into the messages of sd_notify(3), each sent once. */
final class UnitState {

  private static final int MAX_NAMES = 8;

  private enum Phase {
    STARTING,
    RUNNING,
    RELOADING,
    STOPPING
  }

  private final Consumer<String> messages;
  private Phase phase = Phase.STARTING;
  private String status = "Waiting for a leader";

  UnitState(Consumer<String> messages) {
    this.messages = messages;
  }

  /**
   * The daemon has its socket and its state. It need not have a leader: that may take other nodes.
   */
  void running(boolean reloading) {
    if (phase == Phase.STARTING || (phase == Phase.RELOADING && !reloading)) {
      phase = Phase.RUNNING;
      messages.accept("READY=1\nSTATUS=" + status);
    }
    if (phase == Phase.RUNNING && reloading) {
      phase = Phase.RELOADING;
      messages.accept(
          "RELOADING=1\nMONOTONIC_USEC="
              + System.nanoTime() / 1000
              + "\nSTATUS=Reloading the configuration");
    }
  }

  /** The groups whose lease this node holds. */
  void role(Set<GroupName> held, boolean hasLeader) {
    String text = describe(held, hasLeader);
    if (!text.equals(status) && phase == Phase.RUNNING) {
      messages.accept("STATUS=" + text);
    }
    status = text;
  }

  void stopping() {
    if (phase != Phase.STOPPING) {
      phase = Phase.STOPPING;
      messages.accept("STOPPING=1\nSTATUS=Demoting and stopping the services");
    }
  }

  /** The last status, which systemd shows until the next start. */
  void ended(String text) {
    phase = Phase.STOPPING;
    messages.accept("STATUS=" + text.lines().findFirst().orElse(""));
  }

  private static String describe(Set<GroupName> held, boolean hasLeader) {
    if (held.isEmpty()) {
      return hasLeader ? "Master of no group" : "Waiting for a leader";
    }
    List<String> names = held.stream().map(GroupName::toString).sorted().toList();
    String groups = names.size() > MAX_NAMES ? names.size() + " groups" : String.join(", ", names);
    return "Master of " + groups + (hasLeader ? "" : "; waiting for a leader");
  }
}
