package dev.koi.node.rollout;

import dev.koi.core.agreed.Change;
import dev.koi.core.declare.DeclarationPlan;
import dev.koi.core.elector.Situation;
import dev.koi.core.heard.Peer;
import dev.koi.core.impact.Impact;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeId;
import dev.koi.core.name.NodeName;
import dev.koi.core.rollout.DefinitionLog;
import dev.koi.core.rollout.DrillAdmission;
import dev.koi.core.rollout.GroupChange;
import dev.koi.core.rollout.NodePlan;
import dev.koi.core.rollout.Operation;
import dev.koi.core.rollout.PriorFault;
import dev.koi.core.rollout.Procedure;
import dev.koi.core.rollout.Revision;
import dev.koi.core.rollout.RolloutOptions;
import dev.koi.core.rollout.RolloutPreview;
import dev.koi.core.rollout.RolloutStep;
import dev.koi.core.rollout.TakenAddress;
import dev.koi.core.rollout.TakeoverPlan;
import dev.koi.core.rollout.Target;
import dev.koi.core.rollout.UpgradeOffer;
import dev.koi.wire.api.ChangeAnswer;
import dev.koi.wire.api.ChangeRequest;
import dev.koi.wire.api.ImpactView;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Judges a proposed change by the plans of all nodes that are heard. */
final class ChangeReview {

  /** An answer must fit into a message. */
  private static final int MAX_STEPS = 300;

  private static final int MAX_NOTES = 30;

  private final Situation at;
  private final DefinitionLog log;
  private final ChangeRequest request;
  private final Procedure procedure;
  private final Map<NodeId, NodePlan> plans;
  private final Map<List<String>, List<String>> errors = new LinkedHashMap<>();
  private final Map<List<String>, List<String>> warnings = new LinkedHashMap<>();
  private List<ImpactView> impacts = List.of();

  ChangeReview(
      Situation at, DefinitionLog log, ChangeRequest request, Map<NodeId, NodePlan> plans) {
    this.at = at;
    this.log = log;
    this.request = request;
    this.procedure = Procedure.of(request.operation());
    this.plans = plans;
  }

  /**
   * Whether a failure restores the former revision. Without a new replicated service, that would
   * stop a database that was adopted or has taken writes.
   */
  boolean isTakenBackOnFailure() {
    return !isStoreBehind() && plans.values().stream().noneMatch(NodePlan::addsReplicatedService);
  }

  /** Whether a node has a revision that the store has lost, so that none is known to go back to. */
  private boolean isStoreBehind() {
    return highestOfNodes() > log.highest();
  }

  private long highestOfNodes() {
    return plans.values().stream().mapToLong(NodePlan::revision).max().orElse(0);
  }

  /** The number that the definition has, or gets. */
  long revision() {
    Revision current = log.currentRevision();
    boolean same =
        current.bundle().equals(request.bundle()) && current.failure() == null && !isStoreBehind();
    return !procedure.installsRevision() || same
        ? log.current()
        : Math.max(log.highest(), highestOfNodes()) + 1;
  }

  /**
   * The answer, short of starting the change; null while the services have not answered.
   *
   * @param members the nodes that the store knows
   * @param declarations what the new settings would do to the agreed groups; null if they stay
   */
  @Nullable ChangeAnswer answer(
      Target target,
      Set<NodeName> members,
      @Nullable DeclarationPlan declarations,
      DraftImpacts services) {
    plans.forEach((id, plan) -> {
      String node = at.heard().nameOf(id, at.agreed()).text();
      plan.errors().forEach(error -> note(errors, node, error.place(), error.text()));
      plan.warnings().forEach(warning -> note(warnings, node, "", warning));
    });
    boolean empty = !procedure.hasWork(plans.values());
    if (declarations != null) {
      declarations.errors().forEach(this::error);
    }
    if (errors.isEmpty()) {
      checkRestart(empty);
      checkWayBack();
      checkMaintenance(empty);
      checkRestartOfDaemons();
      plans.forEach(this::checkAddresses);
    }
    noteAbsent(members);
    if (!errors.isEmpty()) {
      return answer(ChangeAnswer.State.REFUSED, List.of(), List.of());
    }
    if (empty && revision() == log.current()) {
      return answer(ChangeAnswer.State.UNCHANGED, List.of(), List.of());
    }
    List<Change.GroupDeclared> declared = declarations == null ? List.of() : declarations.changes();
    RolloutPreview preview =
        RolloutPreview.of(at, target.with(withTakeover(target.options())), plans, declared);
    if (preview.obstacle() != null) {
      error(preview.obstacle().words());
      return answer(ChangeAnswer.State.REFUSED, preview.steps(), List.of());
    }
    TakeoverPlan takeover = new TakeoverPlan(at, plans);
    boolean restores = log.restores(revision(), isTakenBackOnFailure());
    takeover.cautions(target.options(), declared, restores).forEach(this::caution);
    takeover.rollbackCautions(log).forEach(this::caution);
    preview.cautions().forEach(this::caution);
    List<String> interruptions = new ArrayList<>(preview.interruptions());
    if (procedure.changesNothing(preview)) {
      return answer(ChangeAnswer.State.UNCHANGED, List.of(), List.of());
    }
    List<Impact> answers = services.of(preview.scope(), at.now());
    if (answers == null) {
      return null;
    }
    noteImpacts(answers);
    if (isStoreBehind()) {
      note(
          warnings,
          null,
          "",
          "the nodes have a later revision than the store, so a failure is not taken back");
    }
    if (interruptions.size() > MAX_NOTES) {
      int more = interruptions.size() - MAX_NOTES;
      interruptions.subList(MAX_NOTES, interruptions.size()).clear();
      interruptions.add("and " + more + " more");
    }
    return answer(ChangeAnswer.State.PLANNED, preview.steps(), interruptions);
  }

  /** The probe of a drill names the same work, which is printed once. */
  private void noteImpacts(List<Impact> answers) {
    impacts = ImpactView.of(answers);
    for (Impact impact : answers) {
      if (impact.isCaution()) {
        warnings.remove(List.of("", DrillAdmission.interrupts(impact.text())));
        caution(impact.words());
      }
    }
  }

  RolloutOptions withTakeover(RolloutOptions options) {
    return options.takingOver(new TakeoverPlan(at, plans).toStore());
  }

  /** The faults that the change must not be blamed for; null if they cannot be stored. */
  @Nullable List<PriorFault> priorFaults() {
    boolean all =
        plans.values().stream().anyMatch(plan -> plan.settings() == NodePlan.Reload.RESTART);
    Set<GroupName> changed = groups();
    return PriorFault.toStore(at, group -> all || changed.contains(group));
  }

  private List<UpgradeOffer> offers() {
    return plans.values().stream()
        .flatMap(plan -> Stream.ofNullable(plan.upgrade()))
        .sorted(Comparator.comparing(UpgradeOffer::node))
        .toList();
  }

  private SortedSet<GroupName> groups() {
    return plans.values().stream()
        .flatMap(plan -> plan.groups().stream())
        .map(GroupChange::group)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private void checkRestart(boolean empty) {
    Operation operation = request.operation();
    if (operation == null || operation.service() == null) {
      if (operation != null && empty) {
        error("the nodes that it concerns are not heard, run an older koi, or lack the service");
      }
      return;
    }
    if (empty && procedure.reportsEarlierRun() && !warnings.isEmpty()) {
      return;
    }
    String name = operation.service().text();
    if (groups().size() > 1) {
      error("the groups %s have a service %s: name one with --group".formatted(groups(), name));
    } else if (empty && at.heard().named(name).isPresent()) {
      error(
          "%1$s is a node: to restart its services, use `koi stop %1$s`, then `koi start %1$s`"
              .formatted(name));
    } else if (empty) {
      String where =
          operation.node() == null ? "no node that is heard has a" : operation.node() + " has no";
      String group = operation.group() == null ? "" : " in group " + operation.group();
      error("%s service %s%s; `koi tree` lists the services".formatted(where, name, group));
    }
  }

  /** Its way back is the current revision, which must be known to work. */
  private void checkWayBack() {
    if (procedure.needsWayBack()
        && (!isTakenBackOnFailure()
            || log.currentRevision().failure() != null
            || revision() == log.current())) {
      error("the nodes do not all have the current revision; `koi config history` shows why");
    }
  }

  private void checkMaintenance(boolean empty) {
    if (at.agreed().maintenance() && !empty) {
      error("the cluster is in maintenance, so no script runs: `koi maintenance off` comes first");
      return;
    }
    groups().stream()
        .filter(at.agreed()::maintenance)
        .forEach(
            group -> error("group " + group + " or its master is in maintenance: end that first"));
  }

  private void checkAddresses(NodeId node, NodePlan plan) {
    for (TakenAddress taken : plan.taken()) {
      if (taken.refuses(at.agreed().group(taken.group()), resources())) {
        String name = at.heard().nameOf(node, at.agreed()).text();
        note(errors, name, taken.error().place(), taken.error().text());
        warnings.remove(List.of("", NodePlan.CAUTION + taken.caution()));
      } else if (taken.isOnOwnMaster(at)) {
        warnings.remove(List.of("", NodePlan.CAUTION + taken.caution()));
      }
    }
  }

  private Set<String> resources() {
    return at.heard().fresh(at.now(), at.settings().patience()).stream()
        .flatMap(peer -> Stream.ofNullable(peer.report()))
        .flatMap(report -> report.groups().stream())
        .flatMap(group -> group.resources().stream())
        .collect(Collectors.toSet());
  }

  /** Together they could move a master twice. */
  private void checkRestartOfDaemons() {
    for (NodePlan plan : plans.values()) {
      if (plan.settings() == NodePlan.Reload.RESTART
          && plan.groups().stream().anyMatch(GroupChange::interrupts)) {
        error(
            "the settings (%s) restart all services of a node: apply them apart from the changed services"
                .formatted(String.join(", ", plan.keys())));
      }
    }
  }

  private void noteAbsent(Set<NodeName> members) {
    Set<NodeName> absent = new TreeSet<>(members);
    at.heard().peers().values().forEach(peer -> absent.add(peer.card().name()));
    String later = request.operation() == null ? "gets the definition later" : "is left out";
    for (Peer peer : at.heard().fresh(at.now(), at.settings().patience())) {
      String node = peer.card().name().text();
      absent.remove(peer.card().name());
      if (!plans.containsKey(peer.id())) {
        note(warnings, node, "", "it runs an older koi, and " + later);
      } else if (at.agreed().spec().nodeMaintenance().containsKey(peer.id())) {
        note(warnings, node, "", "it is in maintenance, and " + later);
      }
    }
    absent.forEach(node -> note(warnings, node.text(), "", "it is not heard, and " + later));
  }

  private void caution(String text) {
    note(warnings, null, "", NodePlan.CAUTION + text);
  }

  private void error(String text) {
    note(errors, null, "", text);
  }

  /** The same words of several nodes make one note. */
  private static void note(
      Map<List<String>, List<String>> notes, @Nullable String node, String place, String text) {
    List<String> nodes = notes.computeIfAbsent(List.of(place, text), _ -> new ArrayList<>());
    if (node != null && nodes.size() < MAX_NOTES) {
      nodes.add(node);
    }
  }

  private ChangeAnswer answer(
      ChangeAnswer.State state, List<RolloutStep> steps, List<String> interruptions) {
    if (steps.size() > MAX_STEPS) {
      note(warnings, null, "", "only %d of %d steps are shown".formatted(MAX_STEPS, steps.size()));
    }
    List<String> nodes =
        at.heard().peers().values().stream().map(peer -> peer.card().name().text()).toList();
    return new ChangeAnswer(
        state,
        -1,
        nodes,
        revision(),
        notes(errors),
        notes(warnings),
        DefinitionViews.steps(steps.subList(0, Math.min(steps.size(), MAX_STEPS))),
        interruptions,
        offers().isEmpty() ? null : offers(),
        impacts,
        plans.values().stream()
            .flatMap(plan -> plan.weakenings().stream())
            .distinct()
            .limit(MAX_NOTES)
            .toList());
  }

  private static List<ChangeAnswer.Note> notes(Map<List<String>, List<String>> notes) {
    return notes.entrySet().stream()
        .sorted(Comparator.comparing(note -> !note.getKey().getLast().startsWith(NodePlan.CAUTION)))
        .limit(MAX_NOTES)
        .map(note ->
            new ChangeAnswer.Note(
                note.getValue().stream().distinct().sorted().toList(),
                note.getKey().getFirst(),
                note.getKey().getLast()))
        .toList();
  }
}
