package dev.koi.node.runner;

import dev.koi.core.agreed.FeatureLevel;
import dev.koi.core.message.ServiceProblem;
import dev.koi.core.name.GroupName;
import dev.koi.core.problem.ProblemKind;
import dev.koi.core.replica.StandbyState;
import dev.koi.core.runner.ServiceSpec;
import dev.koi.core.service.ServiceOptions;
import dev.koi.core.service.StandbyOf;
import dev.koi.node.events.Diary;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What {@code standby_of} and {@code promotable} in a group's services hold against this node. */
final class ReplicaTies {
  private static final String NEEDS_LEVEL =
      "a distant node can become master only from feature level " + FeatureLevel.DISTANT_NODES;

  private final GroupName group;
  private final Function<GroupName, StandbyState> standbys;
  private final Diary diary;
  private final BooleanSupplier distantTooEarly;
  private List<StandbyOf> rules = List.of();
  private boolean promotable = true;

  /** With {@code distantTooEarly}, the leader may not know what {@code node.distant} means. */
  ReplicaTies(
      GroupName group,
      Function<GroupName, StandbyState> standbys,
      Diary diary,
      BooleanSupplier distantTooEarly) {
    this.distantTooEarly = distantTooEarly;
    this.group = group;
    this.standbys = standbys;
    this.diary = diary;
  }

  void found(List<ServiceSpec> services) {
    rules =
        services.stream()
            .flatMap(service -> Stream.ofNullable(service.options().standbyOf()))
            .toList();
    promotable =
        services.stream()
            .flatMap(service -> Stream.ofNullable(service.options().replication()))
            .allMatch(ServiceOptions.Replicated::promotable);
  }

  /** Whether the group, which runs here, must be given up now; logs why. */
  boolean mustLeave() {
    String why = objection(true);
    if (why != null) {
      diary.info("Giving up " + group + " on this node: " + why);
    }
    return why != null;
  }

  /** Whether one of its services may only run beside a standby of that group. */
  boolean concern(GroupName other) {
    return !other.equals(group) && rules.stream().anyMatch(rule -> rule.group().equals(other));
  }

  /** Why the group must not run here, by the state of another group's replica; null if it may. */
  @Nullable String objection(boolean runsHere) {
    for (StandbyOf rule : rules) {
      String why =
          rule.group().equals(group)
              ? null
              : standbys.apply(rule.group()).objection(rule, runsHere);
      if (why != null) {
        return why;
      }
    }
    return null;
  }

  /**
   * Why this node is no candidate; null if it is one. A master that is not promotable stays until
   * it moves.
   */
  @Nullable String exclusion(boolean runsHere) {
    if (distantTooEarly.getAsBoolean()) {
      return NEEDS_LEVEL;
    }
    return promotable ? objection(runsHere) : "it is never promoted (promotable false)";
  }

  List<ServiceProblem> problems() {
    if (distantTooEarly.getAsBoolean()) {
      return List.of(
          ServiceProblem.of(
              ProblemKind.UPGRADE_NOT_FINALIZED.of(
                  NEEDS_LEVEL, "upgrade every node, then run `koi upgrade finalize`")));
    }
    return rules.stream().anyMatch(rule -> rule.group().equals(group))
        ? List.of(
            ServiceProblem.of(
                ProblemKind.SERVICE_MISCONFIGURED.of(
                    "standby_of names the service's own group " + group + ", and has no effect",
                    "put that service into a group of its own")))
        : List.of();
  }
}
