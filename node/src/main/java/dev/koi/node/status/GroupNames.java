package dev.koi.node.status;

import dev.koi.core.agreed.FeatureLevel;
import dev.koi.core.name.GroupName;
import dev.koi.core.status.Groups;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.Refusal;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.Response;
import dev.koi.wire.api.StatusView.Problem;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Checks the group that a request names, and writes the names of groups in messages. */
public final class GroupNames {

  private static final int MAX_LISTED = 5;
  private static final Pattern PLACEHOLDER =
      Pattern.compile("(?<=--group |koi group show |koi move |koi package run )GROUP\\b");

  private GroupNames() {}

  /** The refusal for a group that does not exist; null if it does, or if none is named. */
  public static @Nullable Response unknown(ClusterView cluster, Request request) {
    return unknown(cluster, request.group(), request.command(), request.node());
  }

  /** The same for a group that this command is about. */
  public static @Nullable Response unknown(
      ClusterView cluster, @Nullable String group, Command command) {
    return unknown(cluster, group, command, null);
  }

  private static @Nullable Response unknown(
      ClusterView cluster, @Nullable String group, Command command, @Nullable String node) {
    if (group == null) {
      return null;
    }
    GroupName name = new GroupName(group);
    if (name.equals(GroupName.DEFAULT) && cluster.agreed().spec().groups().isEmpty()) {
      return null;
    }
    if (Groups.isKnown(cluster.agreed(), cluster.heard(), name)) {
      return null;
    }
    if (cluster.heard().named(group).isPresent()) {
      String hint =
          command == Command.MOVE || command == Command.PROMOTE
              ? filledIn(
                  "To make it a master, run `koi move GROUP " + group + "`.", meant(cluster, node))
              : "Run `koi status " + group + "` for the node, or `koi why` for all groups.";
      return Response.refused(Refusal.UNKNOWN_GROUP, group + " is a node, not a group. " + hint);
    }
    String next =
        cluster.agreed().level() < FeatureLevel.GROUPS
            ? "named groups need feature level 2; run `koi upgrade finalize`"
            : "`koi group list` shows the groups";
    return Response.refused(
        Refusal.UNKNOWN_GROUP, "No group " + group + " is known in this cluster: " + next + ".");
  }

  /** The group that stands in the node's place if the two are swapped; else all groups. */
  private static Collection<GroupName> meant(ClusterView cluster, @Nullable String node) {
    Set<GroupName> all = Groups.inUse(cluster.agreed(), cluster.heard());
    List<GroupName> swapped = all.stream().filter(group -> group.text().equals(node)).toList();
    return swapped.isEmpty() ? all : swapped;
  }

  /** The refusal for a node that is not known. If a group has that name, it says what to type. */
  public static Response unknownNode(ClusterView cluster, Request request) {
    String name = String.valueOf(request.node());
    String text = "no node " + name + " is known in this cluster";
    if (GroupName.isLegal(name)
        && Groups.inUse(cluster.agreed(), cluster.heard()).contains(new GroupName(name))) {
      // Level 1 has only the group default, and refuses orders that name it.
      String option = cluster.agreed().level() < FeatureLevel.GROUPS ? "" : " --group " + name;
      text += ": " + name + " is a group. " + forGroup(request, name, option);
    } else {
      text += forService(cluster, request, name);
    }
    return Response.refused(Refusal.UNKNOWN_NODE, text);
  }

  /** What to type if a service has this name; empty if none has. */
  private static String forService(ClusterView cluster, Request request, String name) {
    List<String> groups =
        cluster.heard().peers().values().stream()
            .flatMap(peer -> Groups.reports(peer).stream())
            .filter(report ->
                report.services().stream().anyMatch(each -> each.name().text().equals(name)))
            .map(report -> report.group().text())
            .distinct()
            .sorted()
            .toList();
    if (groups.isEmpty()) {
      return "";
    }
    String group = groups.size() == 1 ? groups.getFirst() : "GROUP";
    String option = cluster.agreed().level() < FeatureLevel.GROUPS ? "" : " --group " + group;
    String everywhere =
        request.command() == Command.STOP
            ? " To leave the whole group without a master, run `koi demote" + option + "`."
            : "";
    return ": %s is a service of the %s %s. %s%s"
        .formatted(
            name,
            groups.size() == 1 ? "group" : "groups",
            list(groups),
            forGroup(request, group, option),
            everywhere);
  }

  private static String forGroup(Request request, String group, String option) {
    Command command = request.command();
    if (command == Command.STATUS || command == Command.EVENTS) {
      return "Run `koi " + command.word() + option + "`.";
    }
    if (command == Command.MAINTENANCE) {
      String state = Boolean.TRUE.equals(request.on()) ? "on" : "off";
      return "Run `koi maintenance " + state + option + "`.";
    }
    if (Set.of(Command.START, Command.STOP, Command.RECOVER, Command.PROMOTE).contains(command)) {
      return "Name the node too: `koi " + command.word() + " NODE" + option + "`.";
    }
    return command == Command.DRAIN || command == Command.MOVE
        ? "To move it to another node, run `koi move " + group + " NODE`."
        : "`koi status" + option + "` lists the nodes.";
  }

  /** The text with the group's name in its commands, if it is about exactly one group. */
  static String filledIn(String text, Collection<GroupName> groups) {
    return groups.size() == 1
        ? PLACEHOLDER.matcher(text).replaceAll(Matcher.quoteReplacement(list(groups)))
        : text;
  }

  /** One problem for all the groups that have it. */
  static Problem about(List<GroupName> groups, Problem problem, String text) {
    String next = problem.next();
    return problem
        .inGroups(groups)
        .reworded(
            text,
            next == null ? null : filledIn(next, groups),
            problem.commands().stream().map(command -> filledIn(command, groups)).toList());
  }

  /** Such as "a, b, c, d, e and 12 more". */
  public static String list(Collection<?> names) {
    List<String> first = names.stream().limit(MAX_LISTED).map(Object::toString).toList();
    int more = names.size() - first.size();
    return String.join(", ", first) + (more == 0 ? "" : " and " + more + " more");
  }

  /** What limits a suggested command to the group. {@code default} needs nothing. */
  public static String option(GroupName group) {
    return group.equals(GroupName.DEFAULT) ? "" : " --group " + group;
  }

  /** What puts the group before a text about it. {@code default} is not named. */
  public static String prefix(GroupName group) {
    return group.equals(GroupName.DEFAULT) ? "" : group + ": ";
  }
}
