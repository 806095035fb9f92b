package dev.koi.cli.keepalived;

import dev.koi.cli.keepalived.Translation.Content;
import java.util.Collections;
import java.util.List;
import java.util.Map;

/**
 * What moves together according to one node's file: a sync group, or an instance that is in none.
 *
 * @param addresses in their usual spelling, with their lines
 * @param bonus what its checks add to the priority while they pass
 */
record NodeGroup(
    String node,
    String name,
    Statement block,
    List<Instance> instances,
    Map<String, Statement> addresses,
    Map<String, Content> services,
    List<Tracking.Weighted> weighted,
    int bonus) {

  /** While all checks pass. */
  int priority() {
    int configured = instances.getFirst().priority();
    return configured == Instance.OWNER_PRIORITY
        ? configured
        : Math.min(configured + bonus, Instance.OWNER_PRIORITY - 1);
  }

  boolean preempts() {
    return instances.stream().allMatch(instance -> instance.preemptMillis() != null);
  }

  long preemptMillis() {
    return instances.stream()
        .map(Instance::preemptMillis)
        .mapToLong(millis -> millis == null ? 0 : millis)
        .max()
        .orElse(0);
  }

  boolean sharesAddressWith(NodeGroup other) {
    return !Collections.disjoint(addresses.keySet(), other.addresses.keySet());
  }

  /** VRRP knows instances by these, so their names may differ between nodes. */
  boolean hasRouterIdsOf(NodeGroup other) {
    return routerIds().equals(other.routerIds());
  }

  private List<Integer> routerIds() {
    return instances.stream().map(Instance::routerId).sorted().toList();
  }
}
