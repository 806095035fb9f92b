package dev.koi.core.rollout;

import dev.koi.core.name.GroupName;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What one node has to do to reach a revision, or to restart a service.
 *
 * @param revision the highest revision that the node has begun to install
 * @param keys the settings that change, for people
 * @param errors why the node cannot do it
 * @param taken only the leader can tell whether these are errors; each is also among the warnings
 * @param upgrade null unless the node has checked an upgrade
 * @param running the units that the change takes over, if the node has checked it
 * @param weakenings the protections that the change gives up; each is also among the warnings
 */
public record NodePlan(
    long revision,
    Reload settings,
    List<String> keys,
    List<GroupChange> groups,
    List<Finding> errors,
    List<String> warnings,
    List<TakenAddress> taken,
    @Nullable UpgradeOffer upgrade,
    List<RunningUnit> running,
    List<String> weakenings) {

  /**
   * Begins a warning about which a user on a terminal is asked. It is part of the text, so that an
   * older leader passes it on and an older command prints it.
   */
  public static final String CAUTION = "caution: ";

  /** Begins a line among the warnings that only informs. A script may print it too. */
  public static final String NOTE = "note: ";

  /** A line of a service's script behind the service's name. A note stays one. */
  public static String about(String place, String line) {
    return line.startsWith(NOTE)
        ? NOTE + place + ": " + line.substring(NOTE.length())
        : place + ": " + line;
  }

  /** What a change of the settings takes. */
  public enum Reload {
    NONE,
    /** Only group sections change. The first node that reloads changes them for all. */
    GROUPS,
    IN_PLACE,
    /** The daemon restarts all its services. */
    RESTART,
  }

  /**
   * An error.
   *
   * @param place {@code GROUP/SERVICE}; empty if it is about the settings or the node
   */
  public record Finding(String place, String text) {
    @Override
    public String toString() {
      return place.isEmpty() ? text : place + ": " + text;
    }
  }

  public NodePlan {
    keys = List.copyOf(keys);
    groups = List.copyOf(groups);
    errors = List.copyOf(errors);
    warnings = List.copyOf(warnings);
    taken = taken == null ? List.of() : List.copyOf(taken); // An older node sends none.
    running = running == null ? List.of() : List.copyOf(running);
    weakenings = weakenings == null ? List.of() : List.copyOf(weakenings);
  }

  /** A plan that only changes services. */
  public static NodePlan of(long revision, List<GroupChange> groups) {
    return new NodePlan(
        revision,
        Reload.NONE,
        List.of(),
        groups,
        List.of(),
        List.of(),
        List.of(),
        null,
        List.of(),
        List.of());
  }

  /** The plan of a node that cannot make one. */
  public static NodePlan refused(long revision, String why) {
    List<Finding> errors = List.of(new Finding("", why));
    return new NodePlan(
        revision,
        Reload.NONE,
        List.of(),
        List.of(),
        errors,
        List.of(),
        List.of(),
        null,
        List.of(),
        List.of());
  }

  public boolean isEmpty() {
    return settings == Reload.NONE && groups.isEmpty();
  }

  /** Only the addition of a replicated service concerns all nodes at once. */
  public boolean addsReplicatedService() {
    return groups.stream()
        .flatMap(group -> group.services().stream())
        .anyMatch(service ->
            service.kind() == ServiceChange.Kind.ADD
                && service.scope() == ServiceChange.Scope.ALL_NODES);
  }

  public @Nullable GroupChange change(GroupName group) {
    return groups.stream().filter(change -> change.group().equals(group)).findFirst().orElse(null);
  }

  /** What is left when this group is done. */
  public NodePlan without(GroupName group) {
    List<GroupChange> left = groups.stream().filter(c -> !c.group().equals(group)).toList();
    return with(left);
  }

  /** The same with other steps for the groups. */
  public NodePlan with(List<GroupChange> other) {
    return new NodePlan(
        revision, settings, keys, other, errors, warnings, taken, upgrade, running, weakenings);
  }

  /** What is left when the settings are done. */
  public NodePlan withoutSettings() {
    return new NodePlan(
        revision,
        Reload.NONE,
        List.of(),
        groups,
        errors,
        warnings,
        taken,
        upgrade,
        running,
        weakenings);
  }
}
