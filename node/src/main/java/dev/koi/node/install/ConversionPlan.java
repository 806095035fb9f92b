package dev.koi.node.install;

import dev.koi.core.name.GroupName;
import dev.koi.core.rollout.GroupChange;
import dev.koi.core.rollout.NodePlan;
import dev.koi.core.rollout.Operation;
import dev.koi.core.rollout.ServiceChange;
import dev.koi.core.rollout.Target;
import dev.koi.core.rollout.Upgrade;
import dev.koi.services.definition.Definition;
import dev.koi.services.definition.DefinitionCipher;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** What this node has to do in one stage of a conversion: run a script, or install its revision. */
final class ConversionPlan {

  private ConversionPlan() {}

  static NodePlan of(LocalNode node, Target target, Definition wanted, boolean check)
      throws IOException {
    Operation operation = Objects.requireNonNull(target.operation());
    Upgrade upgrade = Objects.requireNonNull(operation.upgrade());
    if (upgrade.isInFirstStage()) {
      return check ? checked(node, target, wanted) : OperationPlan.of(node, target, false);
    }
    if (upgrade.stepOf(true, false) == null) {
      return NodePlan.of(0, List.of()); // Clients wait in these stages, so no file is read.
    }
    NodePlan revision =
        copyPlan(node, target, wanted).planned(DefinitionCipher.redactor(wanted)).plan();
    if (!revision.errors().isEmpty()) {
      return revision;
    }
    ServiceChange.Kind kind =
        upgrade.stepOf(node.name().equals(operation.node()), revision.groups().isEmpty());
    if (kind == null) {
      return revision.with(List.of());
    }
    return kind.stops()
        ? revision.with(revision.groups().stream().map(change -> as(kind, change)).toList())
        : OperationPlan.of(node, target, false);
  }

  private static GroupChange as(ServiceChange.Kind kind, GroupChange change) {
    return new GroupChange(
        change.group(),
        change.services().stream()
            .map(each -> new ServiceChange(each.service(), kind, each.scope()))
            .toList());
  }

  /** Only the group's replicated service gets the revision in the course of the conversion. */
  static CopyPlan copyPlan(LocalNode node, Target target, Definition wanted) throws IOException {
    GroupName group = Objects.requireNonNull(Objects.requireNonNull(target.operation()).group());
    CopyPlan plan = new CopyPlan(node, target, wanted, group::equals);
    plan.services.removeIf(service ->
        service.wanted() == null || service.wanted().conf().options().replication() == null);
    return plan;
  }

  /** The script's check comes last, because it takes longest. */
  private static NodePlan checked(LocalNode node, Target target, Definition wanted)
      throws IOException {
    CopyPlan plan = copyPlan(node, target, wanted);
    NodePlan steps = OperationPlan.of(node, target, false);
    if (plan.errors.isEmpty() && plan.services.size() != steps.groups().size()) {
      plan.errors.add(
          new NodePlan.Finding(
              "", "its replicated service is not the one of the cluster definition"));
    }
    if (plan.errors.isEmpty()) {
      PlanCheck.run(plan);
    }
    NodePlan revision = plan.planned(DefinitionCipher.redactor(wanted)).plan();
    if (!revision.errors().isEmpty()) {
      return revision;
    }
    NodePlan script = OperationPlan.of(node, target, true);
    return new NodePlan(
        revision.revision(),
        NodePlan.Reload.NONE,
        List.of(),
        script.groups(),
        script.errors(),
        Stream.concat(revision.warnings().stream(), script.warnings().stream()).toList(),
        List.of(),
        script.upgrade(),
        List.of(),
        List.of());
  }
}
