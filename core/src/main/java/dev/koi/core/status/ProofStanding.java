package dev.koi.core.status;

import dev.koi.core.agreed.Agreed;
import dev.koi.core.elector.Candidates;
import dev.koi.core.elector.Situation;
import dev.koi.core.heard.Peer;
import dev.koi.core.message.Evidence;
import dev.koi.core.message.GroupReport;
import dev.koi.core.message.NodeState;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * What a node's evidence is worth now.
 *
 * @param age of its last pass; null if it has none for the present master
 * @param needed whether the verdict OK needs it
 */
public record ProofStanding(
    NodeId node, Evidence evidence, State state, @Nullable Duration age, boolean needed) {

  /** The worst comes first. */
  public enum State {
    FAILED,
    OLD,
    MISSING,
    UNPROVABLE,
    PROVEN
  }

  /** The evidence of the nodes that are heard, as far as it concerns their present roles. */
  public static List<ProofStanding> of(
      Assessment.Facts facts, Function<Peer, List<Evidence>> evidenceOf) {
    List<ProofStanding> all = new ArrayList<>();
    for (Peer peer : facts.heard().fresh(facts.now(), facts.patience())) {
      if (!facts.agreed().spec().nodeMaintenance().containsKey(peer.id())) {
        for (Evidence each : evidenceOf.apply(peer)) {
          if (applies(each, peer, facts)) {
            all.add(of(each, peer, facts));
          }
        }
      }
    }
    return all;
  }

  private static ProofStanding of(Evidence evidence, Peer peer, Assessment.Facts facts) {
    GroupName group = evidence.group();
    Epoch epoch = group == null ? Epoch.NONE : facts.agreed().group(group).epoch();
    // A distant copy may have no route to the clients' address.
    boolean needed = !(peer.card().distant() && evidence.kind() == Evidence.Kind.CLIENT);
    return of(peer.id(), evidence, epoch, peer.uptime(facts.now()), needed);
  }

  static ProofStanding of(
      NodeId node, Evidence evidence, Epoch epoch, Duration uptime, boolean needed) {
    if (!evidence.epoch().equals(Epoch.NONE) && !evidence.epoch().equals(epoch)) {
      return new ProofStanding(node, evidence, State.MISSING, null, needed);
    }
    State state =
        switch (evidence.outcome()) {
          case FAILED -> State.FAILED;
          case PENDING -> State.MISSING;
          case UNPROVABLE -> State.UNPROVABLE;
          case PASSED -> uptime.compareTo(evidence.expires()) > 0 ? State.OLD : State.PROVEN;
        };
    Duration passed = evidence.passed();
    return new ProofStanding(
        node, evidence, state, passed == null ? null : uptime.minus(passed).abs(), needed);
  }

  private static boolean applies(Evidence evidence, Peer peer, Assessment.Facts facts) {
    GroupName group = evidence.group();
    Agreed agreed = facts.agreed();
    if (group == null) {
      return !agreed.maintenance();
    }
    if (!facts.promoted().contains(group) || !Groups.needsMaster(agreed, group)) {
      return false;
    }
    return switch (evidence.kind()) {
      case CLIENT -> !agreed.group(group).isHeldBy(peer.id());
      case SUCCESSOR -> !agreed.group(group).isHeldBy(peer.id()) && counts(peer, group, facts);
      case OWNER -> agreed.group(group).isHeldBy(peer.id());
      case FIREWALL -> agreed.group(group).isHeldBy(peer.id()) || counts(peer, group, facts);
      case STANDBY ->
          agreed.group(group).isHeldBy(peer.id())
              && facts
                  .heard()
                  .named(evidence.subject())
                  .filter(each -> counts(each, group, facts))
                  .isPresent();
      case POOLER, GUARDS, START, CHECKS, OTHER -> true;
    };
  }

  private static boolean counts(Peer peer, GroupName group, Assessment.Facts facts) {
    Situation at = facts.situation();
    return at != null
        && isReadyStandby(peer, group)
        && !SingleLosses.isSetAside(facts.agreed(), group, peer.id())
        && Candidates.mayServe(new Candidates(at).fitness(peer, group));
  }

  /** Whether the node must check that it could take the group over, by its own report. */
  public static boolean isReadyStandby(Peer peer, GroupName group) {
    GroupReport report = peer.group(group);
    return report != null
        && report.state() == NodeState.SLAVE
        && report.exclusion() == null
        && !peer.card().distant();
  }

  /** Those that stand in the way of OK. One client is enough to prove that a master serves. */
  public static List<ProofStanding> gaps(List<ProofStanding> all) {
    return all.stream()
        .filter(each -> each.needed && each.state != State.PROVEN && each.state != State.UNPROVABLE)
        .filter(each -> each.state == State.FAILED || all.stream().noneMatch(each::isCoveredBy))
        .toList();
  }

  private boolean isCoveredBy(ProofStanding other) {
    return evidence.kind() == Evidence.Kind.CLIENT
        && other.evidence.kind() == Evidence.Kind.CLIENT
        && other.state == State.PROVEN
        && Objects.equals(evidence.group(), other.evidence.group());
  }
}
