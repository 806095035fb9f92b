package dev.koi.cli.render;

import dev.koi.cli.render.Table.Cell;
import dev.koi.config.Durations;
import dev.koi.core.message.NodeState;
import dev.koi.wire.api.GroupsView;
import dev.koi.wire.api.StatusView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** {@code koi group list} and {@code koi group show}. */
public final class GroupsText {

  /** The column at which the values of {@link #show} begin. */
  private static final int VALUE_COLUMN = 11;

  private GroupsText() {}

  /** One line for each group. */
  public static String list(GroupsView view, Look look) {
    if (view.groups().isEmpty()) {
      return "no groups\n";
    }
    List<String> headers =
        new ArrayList<>(
            List.of("GROUP", "TYPE", "MASTER", "PHASE", "SINCE", "STANDBYS", "FAILURES"));
    if (look.wide()) {
      headers.addAll(List.of("EPOCH", "CLASS", "FAILBACK", "RUNNERS", "PREFER"));
    }
    Table table = new Table(headers);
    for (GroupsView.Entry entry : view.groups()) {
      StatusView.Group group = entry.status();
      GroupsView.Settings settings = entry.settings();
      List<Cell> row = new ArrayList<>();
      row.add(Cell.of(group.name()));
      row.add(Cell.of(settings.type()));
      row.add(Cell.of(StatusText.orDash(group.master())));
      row.add(Cell.of(phase(entry, look), StatusText.ink(group.phase())));
      row.add(Cell.of(Ages.since(group.since(), look.now())));
      row.add(Cell.of(Integer.toString(group.standbys())));
      row.add(Cell.of(Long.toString(group.failures())));
      if (look.wide()) {
        row.add(Cell.of(epoch(group)));
        row.add(Cell.of(settings.groupClass()));
        row.add(Cell.of(failback(settings)));
        row.add(Cell.of(names(settings.runners(), "any")));
        row.add(Cell.of(preferred(settings)));
      }
      table.row(row);
    }
    StringBuilder out = new StringBuilder();
    table.appendTo(out, look);
    return out.toString();
  }

  /** Everything about the groups of the view, which is usually one. */
  public static String show(GroupsView view, Look look) {
    StringBuilder out = new StringBuilder();
    for (GroupsView.Entry entry : view.groups()) {
      out.append(out.isEmpty() ? "" : "\n");
      facts(entry, out, look);
      addresses(List.of(entry.status())).appendAsSection(out, look);
      nodes(entry, out, look);
      ReplicasText.table(List.of(entry.status())).appendAsSection(out, look);
      services(entry, out, look);
      ProblemsText.appendTo(out, entry.problems(), look);
    }
    return out.toString();
  }

  /** Each service of these groups, and where clients reach it. */
  static Table addresses(List<StatusView.Group> groups) {
    Table table = new Table(List.of("SERVICE", "GROUP", "ADDRESS")).foldingTheLast();
    for (StatusView.Group group : groups) {
      for (StatusView.GroupService service : group.knownServices()) {
        table.row(
            List.of(
                Cell.of(service.name()),
                Cell.of(group.name()),
                Cell.of(names(service.addresses(), "-"))));
      }
    }
    return table;
  }

  private static String preferred(GroupsView.Settings settings) {
    List<String> all = new ArrayList<>(settings.prefer());
    if (settings.preferZone() != null) {
      all.add("zone " + settings.preferZone());
    }
    return names(all, "-");
  }

  private static void facts(GroupsView.Entry entry, StringBuilder out, Look look) {
    StatusView.Group group = entry.status();
    GroupsView.Settings settings = entry.settings();
    String origin = settings.origin().equals("command") ? ", declared by 'koi package init'" : "";
    String since = group.since() == null ? "" : ", since " + Ages.since(group.since(), look.now());
    Map<String, String> facts = new LinkedHashMap<>();
    facts.put("group", group.name());
    facts.put("type", settings.type() + origin);
    facts.put("master", StatusText.orDash(group.master()));
    facts.put("phase", phase(entry, look) + since);
    facts.put("epoch", epoch(group));
    facts.put("failures", Long.toString(group.failures()));
    facts.put("class", settings.groupClass());
    facts.put(
        "lease",
        "without renewal: demotion after "
            + Ages.text(settings.demoteAfterMillis())
            + ", failover after "
            + Ages.text(settings.failoverAfterMillis()));
    facts.put("runners", names(settings.runners(), "any"));
    facts.put("prefer", preferred(settings));
    facts.put("failback", failback(settings));
    facts.put("resources", names(settings.resources(), "-"));
    if (group.replication() != null) {
      facts.put("replicas", ReplicasText.summary(group.replication()));
    }
    facts.forEach((key, value) ->
        out.append(key)
            .repeat(' ', VALUE_COLUMN - key.length())
            .append(Words.foldBehind(VALUE_COLUMN, Words.oneLine(value), look.width()))
            .append('\n'));
  }

  private static void nodes(GroupsView.Entry entry, StringBuilder out, Look look) {
    Table table =
        new Table(List.of("NODE", "STATE", "FAILURES", "ELIGIBLE", "REASON")).foldingTheLast();
    for (GroupsView.Runner node : entry.nodes()) {
      table.row(
          List.of(
              Cell.of(node.name()),
              Cell.of(StateNames.of(node.state()), StatusText.ink(node.state())),
              Cell.of(Long.toString(node.failures())),
              Cell.of(node.eligible() ? "yes" : "no"),
              Cell.of(node.reason())));
    }
    table.appendAsSection(out, look);
  }

  private static void services(GroupsView.Entry entry, StringBuilder out, Look look) {
    Table table =
        new Table(List.of("NODE", "SERVICE", "STATE", "RUNS", "MESSAGE")).foldingTheLast();
    for (GroupsView.Runner node : entry.nodes()) {
      String tense = node.state() == NodeState.DISCONNECTED ? "was " : "";
      for (StatusView.Service service : node.services()) {
        String message = service.message();
        table.row(
            List.of(
                Cell.of(node.name()),
                Cell.of(service.name()),
                Cell.of(
                    tense + StateNames.of(service.state()), service.failed() ? Ink.BAD : Ink.PLAIN),
                Cell.of(StatusText.orDash(service.action())),
                Cell.of(message == null ? "" : message)));
      }
    }
    table.appendAsSection(out, look);
  }

  private static String phase(GroupsView.Entry entry, Look look) {
    return StatusText.phase(entry.status(), look)
        + (entry.settings().removed() ? " (removed)" : "");
  }

  private static String epoch(StatusView.Group group) {
    Long epoch = group.epoch();
    return epoch == null ? "-" : epoch.toString();
  }

  private static String failback(GroupsView.Settings settings) {
    Long millis = settings.failbackMillis();
    return millis == null ? "never" : "after " + Durations.text(Duration.ofMillis(millis));
  }

  private static String names(List<String> names, String ifEmpty) {
    return names.isEmpty() ? ifEmpty : String.join(", ", names);
  }
}
