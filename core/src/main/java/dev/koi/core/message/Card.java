package dev.koi.core.message;

import dev.koi.core.agreed.FeatureLevel;
import dev.koi.core.agreed.HighWater;
import dev.koi.core.name.Incarnation;
import dev.koi.core.name.Machine;
import dev.koi.core.name.NodeId;
import dev.koi.core.name.NodeName;
import dev.koi.core.name.ZoneName;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * How a node introduces itself.
 *
 * @param incarnation its node id and this run of it
 * @param priority who leads, before the node id; higher leads
 * @param uptime since its daemon started
 * @param machine on which it runs, null if it does not say
 * @param highWater what it has heard to be agreed, on its disk
 * @param supportedLevel the highest {@link FeatureLevel} that its program supports
 * @param diskFence whether its own fence only takes the shared disks away
 * @param zone null if it has no label
 * @param distant whether it is a copy for disasters (SAFETY C1, C2)
 * @param memoryBytes what its machine or container has; 0 if it does not say
 */
public record Card(
    Incarnation incarnation,
    NodeName name,
    boolean elector,
    boolean runner,
    int priority,
    String version,
    Duration uptime,
    @Nullable Machine machine,
    HighWater highWater,
    int supportedLevel,
    boolean diskFence,
    @Nullable ZoneName zone,
    boolean distant,
    long memoryBytes) {

  /** Of a node that does not say how much memory it has. */
  public Card(
      Incarnation incarnation,
      NodeName name,
      boolean elector,
      boolean runner,
      int priority,
      String version,
      Duration uptime,
      @Nullable Machine machine,
      HighWater highWater,
      int supportedLevel,
      boolean diskFence,
      @Nullable ZoneName zone,
      boolean distant) {
    this(
        incarnation, name, elector, runner, priority, version, uptime, machine, highWater,
        supportedLevel, diskFence, zone, distant, 0);
  }

  /** Of a node without a disk fence and a zone. */
  public Card(
      Incarnation incarnation,
      NodeName name,
      boolean elector,
      boolean runner,
      int priority,
      String version,
      Duration uptime,
      @Nullable Machine machine,
      HighWater highWater,
      int supportedLevel) {
    this(
        incarnation, name, elector, runner, priority, version, uptime, machine, highWater,
        supportedLevel, false, null, false);
  }

  public boolean supports(int level) {
    return supportedLevel >= level;
  }

  /** The same at another age. */
  Card at(Duration newUptime) {
    return new Card(
        incarnation, name, elector, runner, priority, version, newUptime, machine, highWater, supportedLevel,
        diskFence, zone, distant, memoryBytes);
  }

  /** The same with another label. */
  public Card inZone(@Nullable ZoneName label) {
    return new Card(
        incarnation, name, elector, runner, priority, version, uptime, machine, highWater, supportedLevel,
        diskFence, label, distant, memoryBytes);
  }

  /** The same as a distant node, or as an ordinary one. */
  public Card withDistant(boolean isDistant) {
    return new Card(
        incarnation, name, elector, runner, priority, version, uptime, machine, highWater, supportedLevel,
        diskFence, zone, isDistant, memoryBytes);
  }

  public NodeId id() {
    return incarnation.node();
  }
}
