package dev.koi.core.replication;

import dev.koi.core.name.Epoch;
import dev.koi.core.name.NodeId;
import dev.koi.core.name.ZoneName;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the standbys of the master's own zone out of its sync assignment, so that each acknowledged
 * write is in two zones (SAFETY Z1, Z4). It only chooses among standbys. {@link SetChanges} carries
 * the choice out like any other, so no proof rests on a label (SAFETY Z2).
 */
public final class ZoneStandbys {

  /**
   * The standbys that the master shall not count on.
   *
   * @param awaitsPositions whether more will follow once a remote standby has caught up
   */
  public record Exclusion(Set<Replica> excluded, boolean awaitsPositions) {
    public static final Exclusion NONE = new Exclusion(Set.of(), false);
  }

  private final Replica master;
  private final ZoneName zone;
  private final ReplicationPolicy policy;
  private final HeardReplicas heard;

  private ZoneStandbys(
      Replica master, ZoneName zone, ReplicationPolicy policy, HeardReplicas heard) {
    this.master = master;
    this.zone = zone;
    this.policy = policy;
    this.heard = heard;
  }

  /** Returns null if zones do not matter for the assignment of this master. */
  public static @Nullable ZoneStandbys of(Replica master, HeardReplicas heard) {
    ReplicaReport report = heard.report(master);
    ZoneName zone = heard.zones().get(master);
    if (report == null || zone == null) {
      return null;
    }
    ReplicationPolicy policy = report.policy();
    return policy.hasSyncScript()
            && policy.syncReplicas() > 0
            && policy.otherZone() != OtherZone.OFF
        ? new ZoneStandbys(master, zone, policy, heard)
        : null;
  }

  /** The master's zone. */
  public ZoneName zone() {
    return zone;
  }

  public boolean isRequired() {
    return policy.otherZone() == OtherZone.REQUIRE;
  }

  /** Whether the node is known to be in another zone than the master. */
  public boolean isRemote(Replica node) {
    ZoneName other = heard.zones().get(node);
    return other != null && !other.equals(zone);
  }

  /** A new leader may not know a silent standby at all. That one is neither local nor remote. */
  private boolean isLocal(Replica node) {
    return !isRemote(node) && (heard.isHeard(node) || heard.zones().containsKey(node));
  }

  /**
   * The exclusion while the set's epoch is held.
   *
   * @param overdue the standbys whose {@link SetChanges#grace} is over
   */
  public Exclusion exclusion(ReplicaSet set, Set<Replica> overdue, Set<NodeId> drained) {
    SortedSet<Replica> named = set.sync().standbys();
    SortedSet<Replica> all = new TreeSet<>(heard.reports().keySet());
    all.addAll(named);
    List<Replica> local =
        local(
            all,
            Comparator.comparing((Replica node) -> !mayAcknowledge(node, set.epoch()))
                .thenComparing(node -> drained.contains(node.id()))
                .thenComparing(node -> !named.contains(node)));
    List<Replica> kept = kept(local);
    Set<Replica> surplus = new TreeSet<>(local.subList(kept.size(), local.size()));
    if (isRequired()) {
      return new Exclusion(surplus, false);
    }
    long needed =
        policy.syncReplicas()
            - kept.stream()
                .filter(node -> mayAcknowledge(node, set.epoch()) && !drained.contains(node.id()))
                .count();
    List<Replica> remote =
        named.stream()
            .filter(node -> !isLocal(node) && !SetChanges.isBarred(node, heard))
            .filter(node -> !overdue.contains(node) && !drained.contains(node.id()))
            .toList();
    if (remote.size() < needed) {
      return Exclusion.NONE;
    }
    if (SetChanges.caughtUp(set, heard, remote) >= needed) {
      return new Exclusion(surplus, false);
    }
    // The remote standbys may be far behind. Writes must neither stall nor lack a copy for them.
    boolean lacksCopies = set.sync().count() < policy.syncReplicas();
    boolean awaitsPositions = surplus.removeIf(node -> lacksCopies || named.contains(node));
    return new Exclusion(surplus, awaitsPositions);
  }

  /**
   * The standbys of a grant to this master.
   *
   * @param inherited the last master and its standbys, as far as they are heard
   * @param leaving the nodes that are not expected to follow soon
   */
  SortedSet<Replica> atGrant(
      Set<Replica> inherited, Epoch ended, Position start, Set<NodeId> leaving) {
    SortedSet<Replica> standbys = new TreeSet<>(inherited);
    heard
        .reports()
        .forEach((node, report) -> {
          if (isRemote(node)
              && report.lineage().equals(ended)
              && !report.wiped()
              && report.policy().mayAcknowledge()
              && (isRequired() || !leaving.contains(node.id()))) {
            standbys.add(node);
          }
        });
    List<Replica> local =
        local(standbys, Comparator.comparing(node -> leaving.contains(node.id())));
    List<Replica> kept = kept(local);
    long current =
        standbys.stream()
            .filter(node -> isRemote(node) && !leaving.contains(node.id()))
            .filter(node -> hasAnswered(node, ended, start))
            .count();
    if (isRequired() || current + kept.size() >= policy.syncReplicas()) {
      standbys.removeAll(local.subList(kept.size(), local.size()));
    }
    return standbys;
  }

  /** Whether writes need a remote standby, and none follows in this epoch. */
  boolean lacksRequiredStandby(Epoch epoch) {
    return isRequired()
        && heard.reports().keySet().stream()
            .noneMatch(node -> isRemote(node) && mayAcknowledge(node, epoch));
  }

  /** Whether enough of the standbys that follow in this epoch remain for a write without these. */
  public boolean sufficeWithout(Set<NodeId> lost, Epoch epoch) {
    List<Replica> left =
        heard.reports().keySet().stream()
            .filter(node -> !node.equals(master) && !lost.contains(node.id()))
            .filter(node -> mayAcknowledge(node, epoch))
            .toList();
    return left.size() >= policy.syncReplicas()
        && (!isRequired() || left.stream().anyMatch(this::isRemote));
  }

  private List<Replica> local(Collection<Replica> nodes, Comparator<Replica> bestFirst) {
    return nodes.stream()
        .filter(node -> !node.equals(master) && isLocal(node))
        .sorted(bestFirst)
        .toList();
  }

  /** SAFETY Z1: with one standby less than a write needs, a remote one must acknowledge it too. */
  private List<Replica> kept(List<Replica> local) {
    return local.subList(0, Math.min(local.size(), policy.syncReplicas() - 1));
  }

  private boolean mayAcknowledge(Replica node, Epoch epoch) {
    return heard.standby(node, epoch) instanceof Condition.Usable
        && !SetChanges.isBarred(node, heard);
  }

  private boolean hasAnswered(Replica node, Epoch vacancy, Position position) {
    ReplicaReport report = heard.report(node);
    ReplicaReport.FinalAnswer answer = report == null ? null : report.answer();
    return answer != null && answer.vacancy().equals(vacancy) && position.equals(answer.position());
  }
}
