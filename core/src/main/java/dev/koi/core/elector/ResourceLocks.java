package dev.koi.core.elector;

import dev.koi.core.agreed.GrantScope;
import dev.koi.core.agreed.GroupSpec;
import dev.koi.core.agreed.GroupState;
import dev.koi.core.agreed.Holder;
import dev.koi.core.agreed.PendingChanges;
import dev.koi.core.heard.Peer;
import dev.koi.core.message.GroupReport;
import dev.koi.core.message.Held;
import dev.koi.core.name.GroupName;
import dev.koi.core.reason.ElectorReason.Obstacle;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * SAFETY E10: a resource is not granted while another group that has it is held, is about to be, or
 * is reported as promoted. A group has the resources of its settings, and those that its nodes
 * report of their services. One instance serves one decision; it is indexed on first use.
 */
final class ResourceLocks {

  private final Situation at;
  private final PendingChanges pending;
  private final Map<String, Obstacle.ResourceInUse> granted = new TreeMap<>();

  /** The groups whose settings name each resource, removed groups included. */
  private final Map<String, List<GroupName>> declared = new TreeMap<>();

  /** The resources of services that a node holds, or may still have promoted. */
  private final Map<String, List<Obstacle.ResourceInUse>> promoted = new TreeMap<>();

  private boolean indexed;

  ResourceLocks(Situation at, PendingChanges pending) {
    this.at = at;
    this.pending = pending;
  }

  /** What keeps this vacant group from one of its resources; null if nothing does. */
  @Nullable Obstacle conflict(GroupName name) {
    GroupSpec spec = at.agreed().spec().group(name);
    SortedSet<String> resources = ofServices(name, GroupReport::ready);
    if (spec != null) {
      resources.addAll(spec.resources());
    }
    if (resources.isEmpty()) {
      return null;
    }
    index();
    for (String resource : resources) {
      Obstacle.ResourceInUse use = granted.get(resource);
      if (use == null || use.by().equals(name)) {
        use = reported(resource, name);
      }
      if (use != null) {
        return use;
      }
    }
    return null;
  }

  /** Records a grant, also one of this decision. */
  void lock(GroupName name, Holder holder) {
    GrantScope scope = holder.scope();
    GroupSpec spec = at.agreed().spec().groups().get(name);
    if (scope == null && spec != null) {
      scope = GrantScope.of(spec);
    }
    if (scope != null) {
      scope
          .resources()
          .forEach(r -> granted.put(r, new Obstacle.ResourceInUse(r, name, holder.node())));
    }
    Peer peer = at.heard().peer(holder.node());
    GroupReport report = peer == null ? null : peer.group(name);
    // A new leader may never have heard the holder; the group's other nodes have the same services.
    for (String resource : report == null ? ofServices(name, _ -> true) : report.resources()) {
      granted.putIfAbsent(resource, new Obstacle.ResourceInUse(resource, name, holder.node()));
    }
  }

  /** The resources of the group's services, on the nodes that are heard and whose report passes. */
  private SortedSet<String> ofServices(GroupName name, Predicate<GroupReport> counts) {
    SortedSet<String> resources = new TreeSet<>();
    for (Peer peer : at.heard().reporting(name)) {
      GroupReport report = peer.group(name);
      if (report != null
          && peer.isFresh(at.now(), at.settings().patience())
          && counts.test(report)) {
        resources.addAll(report.resources());
      }
    }
    return resources;
  }

  private Obstacle.@Nullable ResourceInUse reported(String resource, GroupName asking) {
    for (GroupName other : declared.getOrDefault(resource, List.of())) {
      if (other.equals(asking)) {
        continue;
      }
      for (Peer peer : at.heard().freshReporting(other, at.now(), at.settings().patience())) {
        GroupReport report = peer.group(other);
        if (report != null && (mayHold(report, resource) || report.stray() || report.cleaning())) {
          return new Obstacle.ResourceInUse(resource, other, peer.id());
        }
      }
    }
    return promoted.getOrDefault(resource, List.of()).stream()
        .filter(use -> !use.by().equals(asking))
        .findFirst()
        .orElse(null);
  }

  /**
   * Whether the reported epoch may have the resource: it does not if its grant is known not to name
   * it.
   */
  private boolean mayHold(GroupReport report, String resource) {
    Held held = report.held();
    if (held == null) {
      return false;
    }
    GroupState state = at.agreed().group(report.group());
    GrantScope scope = state.holder() == null ? null : state.holder().scope();
    return scope == null
        || !held.epoch().equals(state.epoch())
        || scope.resources().contains(resource);
  }

  private void index() {
    if (indexed) {
      return;
    }
    indexed = true;
    for (var entry : at.agreed().groups().entrySet()) {
      Holder holder = entry.getValue().holder();
      if (holder != null) {
        lock(entry.getKey(), holder);
      }
    }
    pending.grants().forEach(grant -> lock(grant.group(), grant.holder()));
    for (Peer peer : at.heard().fresh(at.now(), at.settings().patience())) {
      for (GroupReport report :
          peer.report() == null ? List.<GroupReport>of() : peer.report().groups()) {
        if (report.held() != null || report.stray() || report.cleaning()) {
          for (String resource : report.resources()) {
            var use = new Obstacle.ResourceInUse(resource, report.group(), peer.id());
            promoted.computeIfAbsent(resource, _ -> new ArrayList<>()).add(use);
          }
        }
      }
    }
    for (var entry : at.agreed().spec().groups().entrySet()) {
      for (String resource : entry.getValue().resources()) {
        declared.computeIfAbsent(resource, _ -> new ArrayList<>()).add(entry.getKey());
      }
    }
  }
}
