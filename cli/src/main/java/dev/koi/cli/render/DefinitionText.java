package dev.koi.cli.render;

import dev.koi.cli.render.Table.Cell;
import dev.koi.core.name.GroupName;
import dev.koi.wire.api.DefinitionView;
import dev.koi.wire.api.DefinitionView.Step;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The cluster definition, its history and its roll-outs. */
public final class DefinitionText {
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss", Locale.ROOT);

  private DefinitionText() {}

  /** A file that {@code koi apply} accepts. */
  public static String export(DefinitionView view) {
    List<String> lines = Objects.requireNonNullElse(view.lines(), List.of());
    return "; `koi apply` refuses this file if the cluster has left this revision meanwhile.\n"
        + "revision "
        + view.revision()
        + "\n\n"
        + lines.stream().map(line -> line + "\n").collect(Collectors.joining());
  }

  public static String difference(List<String> lines, Look look) {
    StringBuilder out = new StringBuilder();
    for (String line : lines) {
      Ink ink =
          line.startsWith("    +")
              ? Ink.GOOD
              : line.startsWith("    -") ? Ink.BAD : line.startsWith(" ") ? Ink.PLAIN : Ink.HEADER;
      out.append(ink.paint(Words.oneLine(line.replace("\t", "    ")), look)).append('\n');
    }
    return lines.isEmpty() ? "" : out.append('\n').toString();
  }

  /** What a change will do, in order. */
  public static String plan(List<Step> steps, List<String> interruptions, Look look) {
    StringBuilder out = new StringBuilder();
    Table table = new Table(List.of("NODE", "GROUP", "STEP")).foldingTheLast();
    steps.forEach(step ->
        table.row(
            List.of(Cell.of(step.node()), Cell.of(orDash(step.group())), Cell.of(step.action()))));
    if (!table.isEmpty()) {
      table.appendTo(out, look);
    }
    interruptions.forEach(text ->
        out.append(Ink.DOUBTFUL.paint("Interrupts: " + Words.oneLine(text), look)).append('\n'));
    return out.isEmpty() ? "" : out.append('\n').toString();
  }

  /** One line for a step and its state. */
  public static String progress(Step step, Look look) {
    String state = String.format(Locale.ROOT, "%-9s", Words.oneLine(step.state()));
    return ink(step.state()).paint(state, look) + step(step);
  }

  /** The same without the state. */
  public static String step(Step step) {
    String group =
        step.group() == null || step.group().equals(GroupName.DEFAULT.text())
            ? ""
            : ", group " + step.group();
    return Words.oneLine(
            step.node()
                + group
                + ": "
                + step.action()
                + (step.progress() == null ? "" : " (" + step.progress() + ")"))
        + "\n";
  }

  /** How a roll-out stands, while the cluster has this revision. */
  public static String outcome(DefinitionView.Rollout rollout, long revision) {
    boolean apply = rollout.service() == null;
    String what =
        apply
            ? "The roll-out of revision " + rollout.revision()
            : "The " + rollout.kind() + " of " + rollout.service();
    String why = ": " + rollout.failure();
    return switch (rollout.state()) {
      case "running" -> what + " is under way.";
      case "done" -> what + " is done" + Step.exceptSkipped(rollout.steps()) + ".";
      case "taking-back" -> what + (apply ? " is being taken back" : " is ending") + why;
      case "taken-back" ->
          what + " was taken back, and revision " + revision + " is restored" + why;
      default -> what + (isFailedDrill(rollout) ? " has failed" : " has stopped") + why;
    };
  }

  private static boolean isFailedDrill(DefinitionView.Rollout rollout) {
    return rollout.kind().equals("drill")
        && rollout.steps().stream().anyMatch(step -> step.state().equals("failed"));
  }

  public static String history(DefinitionView view, ZoneId zone, Look look) {
    StringBuilder out = new StringBuilder();
    Table table = new Table(List.of("REVISION", "STATE", "TIME", "BY", "CHANGE")).foldingTheLast();
    for (DefinitionView.Revision revision : view.history()) {
      String reason = revision.reason() == null ? "" : " (" + revision.reason() + ")";
      String failure = revision.failure() == null ? "" : "; " + revision.failure();
      table.row(
          List.of(
              Cell.of(Long.toString(revision.number())),
              Cell.of(revision.state(), ink(revision.state())),
              Cell.of(TIME.format(Instant.ofEpochMilli(revision.timeMillis()).atZone(zone))),
              Cell.of(orDash(revision.by())),
              Cell.of(revision.summary() + reason + failure)));
    }
    if (table.isEmpty()) {
      out.append(
          "The cluster has no definition. `koi export --local` makes one from the nodes' files.\n");
    } else {
      table.appendTo(out, look);
    }
    DefinitionView.Rollout rollout = view.rollout();
    if (rollout != null && !rollout.state().equals("done")) {
      out.append('\n').append(Words.oneLine(outcome(rollout, view.revision()))).append('\n');
      rollout.steps().forEach(step -> out.append(progress(step, look)));
    }
    view.behind()
        .forEach(node -> out.append(Words.oneLine(node.node() + ": " + node.why())).append('\n'));
    return out.toString();
  }

  private static Ink ink(String state) {
    return switch (state) {
      case "done", "current" -> Ink.GOOD;
      case "failed", "taken-back" -> Ink.BAD;
      default -> Ink.PLAIN;
    };
  }

  private static String orDash(@Nullable String text) {
    return text == null ? "-" : text;
  }
}
