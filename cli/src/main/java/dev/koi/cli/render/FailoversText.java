package dev.koi.cli.render;

import dev.koi.cli.render.Table.Cell;
import dev.koi.wire.api.FailoversView;
import dev.koi.wire.api.FailoversView.Failover;
import dev.koi.wire.api.FailoversView.Step;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** {@code koi failovers}: a line each, or each with its steps. */
public final class FailoversText {

  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss", Locale.ROOT);
  private static final int LABEL_WIDTH = 12;
  private static final String UNSEEN = "; no running node saw it begin";

  private FailoversText() {}

  public static String render(FailoversView view, boolean detailed, ZoneId zone, Look look) {
    StringBuilder out = new StringBuilder(failovers(view, detailed, zone, look));
    if (!detailed || view.failovers().isEmpty()) {
      Table table = new Table(List.of("SUSPENDED", "GROUP", "MASTER", "RESUMED AFTER"));
      for (FailoversView.Suspension suspension : view.suspensions()) {
        table.row(
            List.of(
                Cell.of(TIME.format(suspension.began().atZone(zone))),
                Cell.of(suspension.group()),
                Cell.of(suspension.node()),
                Cell.of(time(suspension.outageMillis()))));
      }
      table.appendAsSection(out, look);
    }
    return out.toString();
  }

  private static String failovers(FailoversView view, boolean detailed, ZoneId zone, Look look) {
    if (view.failovers().isEmpty()) {
      return "No failover is on record.\n";
    }
    StringBuilder out = new StringBuilder();
    if (detailed) {
      view.failovers().forEach(failover -> explain(out, failover, zone, look));
      return out.toString();
    }
    Table table = new Table(List.of("BEGAN", "GROUP", "FROM", "TO", "OUTAGE", "CAUSE"));
    for (Failover failover : view.failovers()) {
      Long outage = failover.outageMillis();
      Cell open = failover.groupRemoved() ? Cell.of("group removed") : Cell.of("ongoing", Ink.BAD);
      table.row(
          List.of(
              Cell.of(TIME.format(failover.began().atZone(zone))),
              Cell.of(failover.group()),
              Cell.of(orDash(failover.from())),
              Cell.of(orDash(failover.to())),
              outage == null ? open : Cell.of(outage(failover, outage)),
              failover.isRehearsed()
                  ? Cell.of(failover.cause() + " (drill)")
                  : Cell.of(failover.cause(), failover.planned() ? Ink.PLAIN : Ink.DOUBTFUL)));
    }
    table.appendTo(out, look);
    return out.append("\n`koi failovers 1` explains the latest.\n").toString();
  }

  private static void explain(StringBuilder out, Failover failover, ZoneId zone, Look look) {
    String nobody = failover.groupRemoved() ? "" : ", no new master yet";
    String title =
        "%s: %s from %s%s"
            .formatted(
                failover.group(),
                failover.planned() ? "planned change" : "failover",
                failover.from() == null ? "an unknown node" : failover.from(),
                failover.to() == null ? nobody : " to " + failover.to());
    out.append(out.isEmpty() ? "" : "\n")
        .append(Ink.HEADER.paint(Words.oneLine(title), look))
        .append('\n');
    Long outage = failover.outageMillis();
    String open =
        failover.groupRemoved()
            ? "ended with the removal of the group"
            : "ongoing; `koi why " + failover.group() + "` says what blocks a promotion";
    line(out, "Began", TIME.format(failover.began().atZone(zone)), look);
    line(out, "Cause", failover.why(), look);
    line(out, "Ordered by", failover.by(), look);
    line(out, "Reason", failover.reason(), look);
    line(
        out,
        "Outage",
        outage == null
            ? open
            : outage(failover, outage)
                + " without a master"
                + (failover.outageIsMinimum() ? UNSEEN : ""),
        look);
    Table steps = new Table(List.of("AT", "TOOK", "NODE", "STEP", "RESULT")).foldingTheLast();
    for (Step step : failover.steps()) {
      String output = step.output() == null ? "" : step.output();
      steps.row(
          List.of(
              Cell.of("+" + time(step.startMillis())),
              Cell.of(time(step.durationMillis())),
              Cell.of(orDash(step.node())),
              Cell.of(step.service() == null ? step.name() : step.service() + "/" + step.name()),
              step.failed() ? Cell.of("FAILED " + output, Ink.BAD) : Cell.of(output)));
    }
    steps.appendAsSection(out, look);
  }

  private static void line(StringBuilder out, String label, @Nullable String text, Look look) {
    if (text != null) {
      String plain = Words.oneLine(text);
      out.append(label).repeat(' ', LABEL_WIDTH - label.length());
      out.append(look.wide() ? plain : Words.foldBehind(LABEL_WIDTH, plain, look.width()))
          .append('\n');
    }
  }

  private static String outage(Failover failover, long millis) {
    return (failover.outageIsMinimum() ? "at least " : "") + time(millis);
  }

  private static String orDash(@Nullable String name) {
    return name == null ? "-" : name;
  }

  private static String time(long millis) {
    if (millis < 1_000) {
      return millis + " ms";
    }
    return millis < 600_000
        ? String.format(Locale.ROOT, "%.2f s", millis / 1_000.0)
        : millis / 60_000 + " min";
  }
}
