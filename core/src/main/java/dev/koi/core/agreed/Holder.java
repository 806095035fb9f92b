package dev.koi.core.agreed;

import dev.koi.core.lease.Timing;
import dev.koi.core.name.Incarnation;
import dev.koi.core.name.Machine;
import dev.koi.core.name.NodeId;
import dev.koi.core.name.NodeName;
import org.jspecify.annotations.Nullable;

/**
 * Who was granted a group, and with which lease parameters.
 *
 * @param incarnation the run of the runner that was granted; a later run of the same node is no holder
 * @param timing the P of this epoch, fixed for as long as it lasts
 * @param machine on which it ran then, null if it did not say
 * @param name of its node then: who asks a fence agent may never have heard it; null if it is not known
 * @param scope what the grant covers; null if it was made at level 1, or adopted
 */
public record Holder(
    Incarnation incarnation,
    Timing timing,
    @Nullable Machine machine,
    @Nullable NodeName name,
    @Nullable GrantScope scope) {

  /** A grant that names no resources. */
  public Holder(Incarnation incarnation, Timing timing, @Nullable Machine machine, @Nullable NodeName name) {
    this(incarnation, timing, machine, name, null);
  }

  /** One that did not say on which machine it runs. */
  public Holder(Incarnation incarnation, Timing timing) {
    this(incarnation, timing, null, null);
  }

  /**
   * Whether what goes by its node's id is its disk in another machine, or a copy of it.
   *
   * @param now on which machine its node runs by now, null if it does not say
   */
  public boolean isElsewhere(@Nullable Machine now) {
    return machine != null && now != null && !machine.isSameAs(now);
  }

  public NodeId node() {
    return incarnation.node();
  }
}
