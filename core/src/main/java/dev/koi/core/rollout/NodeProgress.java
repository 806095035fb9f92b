package dev.koi.core.rollout;

import dev.koi.core.drill.DrillProgress;
import dev.koi.core.message.Message;
import dev.koi.core.name.GroupName;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * How far one node is.
 *
 * @param plan what is left, including what is running; null while the node is making it
 * @param changed the groups whose services it has changed in this operation
 * @param failure why a step failed; null if none did
 * @param report the number of its first report that shows all finished steps
 * @param note what the script of a running step has last reported as its progress; null if nothing
 * @param drill null unless the operation is one
 */
public record NodeProgress(
    @Nullable NodePlan plan,
    boolean settingsRunning,
    List<GroupName> running,
    List<GroupName> changed,
    @Nullable String failure,
    long report,
    @Nullable String note,
    @Nullable DrillProgress drill) {

  public static final NodeProgress UNKNOWN =
      new NodeProgress(null, false, List.of(), List.of(), null, 0, null, null);

  public NodeProgress {
    running = List.copyOf(running);
    changed = List.copyOf(changed);
  }

  /** Of a node that has not begun. */
  public static NodeProgress of(NodePlan plan) {
    return new NodeProgress(plan, false, List.of(), List.of(), null, 0, null, null);
  }

  public boolean isBusy() {
    return plan == null
        || settingsRunning
        || !running.isEmpty()
        || (drill != null && drill.isBusy());
  }

  /**
   * Whether the node may lack services of the revision, given its latest report. A new machine
   * reports no group before it has a plan, and would otherwise look like one that needs none.
   */
  public boolean mayLackServices(Message.@Nullable Report latest) {
    if (plan != null && !plan.groups().isEmpty()) {
      return true;
    }
    return latest == null
        || (latest.groups().isEmpty() && (plan == null || latest.sequence() < report));
  }

  /** Why the node cannot go on; null if it can. */
  public @Nullable String obstacle() {
    return plan == null || plan.errors().isEmpty() ? failure : plan.errors().getFirst().toString();
  }

  /** The same with a step that was ordered; a null group stands for the settings. */
  public NodeProgress started(@Nullable GroupName group) {
    return group == null
        ? new NodeProgress(plan, true, running, changed, failure, report, note, drill)
        : new NodeProgress(
            plan, settingsRunning, plus(running, group), changed, failure, report, note, drill);
  }

  public NodeProgress asOfReport(long number) {
    return new NodeProgress(plan, settingsRunning, running, changed, failure, number, note, drill);
  }

  public NodeProgress with(@Nullable DrillProgress part) {
    return new NodeProgress(plan, settingsRunning, running, changed, failure, report, note, part);
  }

  /** The same as if a step had succeeded. */
  NodeProgress finished(@Nullable GroupName group) {
    NodePlan before = Objects.requireNonNull(plan);
    return group == null
        ? new NodeProgress(
            before.withoutSettings(), false, running, changed, failure, report, note, drill)
        : new NodeProgress(
            before.without(group), false, running, changed, failure, report, note, drill);
  }

  private static List<GroupName> plus(List<GroupName> groups, GroupName one) {
    return Stream.concat(groups.stream(), Stream.of(one)).distinct().toList();
  }
}
