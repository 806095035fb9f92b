package dev.koi.node.status;

import dev.koi.core.agreed.FeatureLevel;
import dev.koi.core.message.Evidence;
import dev.koi.core.name.GroupName;
import dev.koi.core.problem.ProblemKind;
import dev.koi.core.status.Assessment;
import dev.koi.core.status.ProofStanding;
import dev.koi.core.status.ProofStanding.State;
import dev.koi.wire.api.EvidenceView;
import dev.koi.wire.api.StatusView.Problem;
import dev.koi.wire.api.WhyView;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/** Puts the proofs behind the verdict into words. */
final class ProofViews {

  private static final String NO_PROBE =
      "no service has a probe with `probe_interval`, or no other node runs the group";

  private ProofViews() {}

  /** The worst come first. A master that nobody probes gets an entry that says so. */
  static List<EvidenceView> of(
      List<ProofStanding> proofs, Assessment.Facts facts, ClusterView cluster) {
    List<EvidenceView> views = new ArrayList<>();
    Set<GroupName> unprobed = new TreeSet<>(facts.promoted());
    for (ProofStanding each : proofs) {
      Evidence.Kind kind = each.evidence().kind();
      GroupName group = each.evidence().group();
      if (group != null && (kind == Evidence.Kind.CLIENT || kind == Evidence.Kind.POOLER)) {
        unprobed.remove(group);
      }
      views.add(view(each, cluster));
    }
    // A node with many groups leaves out proofs that have passed.
    unprobed.removeIf(group ->
        facts.heard().reporting(group).stream()
            .anyMatch(peer -> peer.health().evidence().size() >= HealthMonitor.MAX_EVIDENCE));
    for (GroupName group : unprobed) {
      if (facts.agreed().level() >= FeatureLevel.PROOFS && !facts.agreed().maintenance(group)) {
        String claim = claim(Evidence.Kind.CLIENT, group.text(), "");
        views.add(
            new EvidenceView(
                "client", null, group.text(), EvidenceView.UNPROVABLE, null, claim, NO_PROBE));
      }
    }
    views.sort(
        Comparator.comparing(
                (EvidenceView each) -> State.valueOf(each.state().toUpperCase(Locale.ROOT)))
            .thenComparing(EvidenceView::kind)
            .thenComparing(each -> Objects.toString(each.node(), "")));
    return views;
  }

  private static EvidenceView view(ProofStanding proof, ClusterView cluster) {
    Evidence evidence = proof.evidence();
    String group = Objects.toString(evidence.group(), null);
    return new EvidenceView(
        evidence.kind().name().toLowerCase(Locale.ROOT),
        cluster.nameOf(proof.node()).text(),
        group,
        proof.state().name().toLowerCase(Locale.ROOT),
        proof.age() == null ? null : (Long) proof.age().toMillis(),
        claim(evidence.kind(), Objects.toString(group, ""), evidence.subject()),
        proof.state() == State.PROVEN ? null : why(proof));
  }

  /** Those of a group, and of the nodes that could be its master. */
  static List<EvidenceView> about(WhyView.Group group, List<EvidenceView> all) {
    List<String> nodes =
        group.nodes().stream().filter(WhyView.Node::eligible).map(WhyView.Node::node).toList();
    return all.stream()
        .filter(each ->
            each.group() == null
                ? nodes.contains(Objects.toString(each.node(), ""))
                : each.group().equals(group.group()))
        .toList();
  }

  /** The problem for a gap, with {@code groups} in the place of its group's name. */
  static Problem problem(ProofStanding gap, String groups, String node) {
    Evidence evidence = gap.evidence();
    String next;
    if (evidence.kind() == Evidence.Kind.OWNER) {
      next = "wait a few seconds, or see the database's own problem";
    } else if (gap.state() == State.MISSING && evidence.detail().isEmpty()) {
      next = "wait a few seconds";
    } else if (evidence.kind() == Evidence.Kind.START) {
      next = "see the log there, and correct that before koinode or the machine restarts";
    } else if (evidence.kind() == Evidence.Kind.STANDBY) {
      next = "check the firewall on " + evidence.subject() + ", and the server's log there";
    } else if (evidence.kind() == Evidence.Kind.FIREWALL) {
      next =
          "correct the firewall or the routes there; if the port is meant to be closed, a handover"
              + " of the master's koinode forgets those clients";
    } else if (evidence.kind() == Evidence.Kind.SUCCESSOR && gap.state() == State.FAILED) {
      next = "correct that; koi repeats the check by itself";
    } else {
      next = "see the log there; koi repeats the check by itself";
    }
    String text =
        "no proof that " + claim(evidence.kind(), groups, evidence.subject()) + ": " + why(gap);
    return Problem.of(ProblemKind.PROOF_MISSING, text, node, next);
  }

  private static String claim(Evidence.Kind kind, String group, String subject) {
    return switch (kind) {
      case CLIENT -> ("the master of " + group + " serves a new client " + subject).strip();
      case POOLER -> "the pooler of " + group + " on " + subject + " serves a new client";
      case OWNER -> "the master of " + group + " admits the user " + subject;
      case SUCCESSOR -> "it could take over " + group;
      case STANDBY -> "the standby " + subject + " of " + group + " accepts a new client";
      case FIREWALL -> "its firewall and routes admit the recent clients of " + group;
      case GUARDS -> "its guards can arm, and start a program";
      case START -> "its koinode would start again";
      case CHECKS -> "its periodic checks run in time";
      case OTHER -> "a check of a later release passes";
    };
  }

  private static String why(ProofStanding proof) {
    String detail = proof.evidence().detail();
    String cause = detail.isEmpty() ? "" : ": " + detail;
    return switch (proof.state()) {
      case MISSING -> "the check has not passed yet" + cause;
      case OLD -> "the check has not passed for too long" + cause;
      case FAILED, UNPROVABLE, PROVEN -> detail.isEmpty() ? "the check has failed" : detail;
    };
  }
}
