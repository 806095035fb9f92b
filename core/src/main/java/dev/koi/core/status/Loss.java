package dev.koi.core.status;

import dev.koi.core.name.GroupName;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What the loss of one node, one zone or the gateway would do to the services.
 *
 * @param effects of the groups that would notice it
 * @param unprotected the groups whose acknowledged writes may be on the lost nodes alone, without a
 *     limit
 * @param maxLags the groups whose failover may lose writes, each with its limit
 */
public record Loss(
    Control control,
    SortedMap<GroupName, Effect> effects,
    List<GroupName> unprotected,
    SortedMap<GroupName, Long> maxLags) {

  public Loss {
    effects = Collections.unmodifiableSortedMap(new TreeMap<>(effects));
    unprotected = List.copyOf(unprotected);
    maxLags = Collections.unmodifiableSortedMap(new TreeMap<>(maxLags));
  }

  /** Whether the other nodes could still decide. */
  public enum Control {
    KEPT,
    /** The leader of a pair renews leases alone, but commits only after a fence (SAFETY P2, P3). */
    NO_COMMITS,
    NO_QUORUM,
  }

  /** What clients would see. */
  public enum Service {
    CONTINUES,
    /** It returns by itself. */
    INTERRUPTED,
    /** Until the node returns, or a person acts. */
    STOPS,
  }

  /** What would happen to one group. */
  public enum Effect {
    /** Writes wait until the master has been told to do without the standby. */
    WRITES_PAUSE(Service.CONTINUES),
    FAILS_OVER(Service.INTERRUPTED),
    /** Its next lease needs a fence of the lost node. */
    AWAITS_FENCE(Service.INTERRUPTED),
    /** Its master is elsewhere, but its lease may not outlast the election of another leader. */
    MISSES_LEADER(Service.INTERRUPTED),
    WRITES_WAIT(Service.STOPS),
    NO_QUORUM(Service.STOPS),
    NO_GRANT(Service.STOPS),
    NO_SUCCESSOR(Service.STOPS),
    AWAITS_DATA(Service.STOPS),
    /** The successor may be a node that has failed a drill. */
    FAILED_DRILL(Service.STOPS),
    /** Its lease does not end by time, as in maintenance. */
    PINNED(Service.STOPS),
    /** The gateway could not replace the lost peer (SAFETY P9, P10). */
    NEEDS_PEER(Service.STOPS),
    NO_MASTER_NOW(Service.STOPS);

    private final Service service;

    Effect(Service service) {
      this.service = service;
    }

    public Service service() {
      return service;
    }
  }

  /** The worst of all groups. */
  public Service service() {
    if (!groups(Service.STOPS).isEmpty()) {
      return Service.STOPS;
    }
    return groups(Service.INTERRUPTED).isEmpty() ? Service.CONTINUES : Service.INTERRUPTED;
  }

  /** The groups with an effect of this kind. */
  public List<GroupName> groups(Service service) {
    return effects.entrySet().stream()
        .filter(entry -> entry.getValue().service() == service)
        .map(Map.Entry::getKey)
        .toList();
  }
}
