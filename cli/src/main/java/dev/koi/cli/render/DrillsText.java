package dev.koi.cli.render;

import dev.koi.wire.api.DrillsView;
import dev.koi.wire.api.ProofView;
import dev.koi.wire.api.StatusView;
import java.time.Duration;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Collectors;

/** What drills have proven, and their history. */
public final class DrillsText {

  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss xxx", Locale.ROOT);

  private DrillsText() {}

  /** For {@code koi status}. */
  static Table proofs(List<StatusView.Group> groups, Look look) {
    Table table = new Table(List.of("GROUP", "DRILL")).foldingTheLast();
    for (StatusView.Group group : groups) {
      for (ProofView proof : Objects.requireNonNullElse(group.proofs(), List.<ProofView>of())) {
        String doubt =
            switch (proof.state()) {
              case "old" -> " (old)";
              case "changed" -> " (changed since)";
              default -> "";
            };
        String text =
            "%s %s %s%s: %s"
                .formatted(
                    subject(proof),
                    proof.hasFailed() ? "failed" : "proven",
                    Ages.since(proof.time(), look.now()),
                    doubt,
                    proof.text());
        Ink ink = proof.hasFailed() ? Ink.BAD : doubt.isEmpty() ? Ink.PLAIN : Ink.DOUBTFUL;
        table.row(List.of(Table.Cell.of(group.name()), Table.Cell.of(text, ink)));
      }
    }
    return table;
  }

  private static String subject(ProofView proof) {
    return proof.subject().equals(ProofView.BACKUP) ? "backup" : "failover to " + proof.node();
  }

  /** For {@code koi drill report}. No line is cut. */
  public static String report(DrillsView view, ZoneId zone) {
    if (view.drills().isEmpty()) {
      return "No drill has run. `koi drill --dry-run` shows what one would do.\n";
    }
    List<String> lines = new ArrayList<>();
    for (DrillsView.Entry drill : view.drills()) {
      lines.add(
          "%s  %s  %s after %s, %s"
              .formatted(
                  TIME.format(drill.started().atZone(zone)),
                  drill.group(),
                  drill.outcome(),
                  Ages.text(Duration.between(drill.started(), drill.ended()).toMillis()),
                  drill.scheduled()
                      ? "scheduled"
                      : "by " + Objects.requireNonNullElse(drill.by(), "a holder of the key")));
      if (drill.reason() != null) {
        lines.add("  reason: " + drill.reason());
      }
      drill.results().stream().filter(r -> !r.hasFailed()).forEach(r -> lines.add(line(r)));
      if (drill.message() != null) {
        lines.add("  " + drill.message());
      }
      lines.add("");
    }
    lines.removeLast();
    return lines.stream()
        .map(line -> (line.startsWith(" ") ? "  " : "") + Words.oneLine(line) + "\n")
        .collect(Collectors.joining());
  }

  private static String line(ProofView result) {
    Long writes = result.writes();
    return "  %s (%s): %s%s"
        .formatted(
            subject(result),
            result.fault() == null ? "on " + result.node() : result.fault(),
            result.text(),
            writes == null || writes == 0 ? "" : " of " + writes + " test writes");
  }
}
