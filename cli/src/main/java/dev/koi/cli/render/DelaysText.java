package dev.koi.cli.render;

import dev.koi.cli.render.Table.Cell;
import dev.koi.core.delay.Delay;
import dev.koi.wire.api.DelaysView;
import dev.koi.wire.api.DoctorReport.LeaseUse;
import dev.koi.wire.api.DoctorReport.ProfileVerdict;
import dev.koi.wire.api.DoctorReport.TimeOuts;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The part of {@code koi doctor} about the longest delays, the leases and the profiles. */
public final class DelaysText {

  private static final List<Delay.Kind> COLUMNS =
      List.of(
          Delay.Kind.PAUSE,
          Delay.Kind.GUARDS,
          Delay.Kind.FLUSH,
          Delay.Kind.ROUND_TRIP,
          Delay.Kind.SILENCE,
          Delay.Kind.RENEWAL);

  private DelaysText() {}

  public static String render(Map<String, DelaysView> nodes, TimeOuts timeOuts, Look look) {
    StringBuilder out = new StringBuilder("The longest delays:\n");
    delays(nodes).appendAsSection(out, look);
    Table leases = new Table(List.of("GROUP", "CLOSEST TO LOSING ITS LEASE", "ON", "WHEN"));
    timeOuts.leases().forEach(use -> leases.row(lease(use)));
    leases.appendAsSection(out, look);
    Table profiles = new Table(List.of("PROFILE", "WOULD HAVE HELD")).foldingTheLast();
    timeOuts
        .profiles()
        .forEach(each -> profiles.row(List.of(Cell.of(each.profile()), verdict(each))));
    profiles.appendAsSection(out, look);
    String sentence =
        "These delays include real outages, in which a failover is right. Choose a slower profile"
            + " only if a healthy master was replaced.";
    if (timeOuts.leases().stream().anyMatch(LeaseUse::lost)) {
      sentence +=
          " A master that was only suspended has kept its clients, as `koi failovers` shows. To"
              + " wait longer for a silent one, set time.failover_after.";
    }
    if (!timeOuts.unknownNodes().isEmpty()) {
      sentence +=
          " The delays of " + String.join(", ", timeOuts.unknownNodes()) + " are not known.";
    }
    WhyText.paragraph(out.append('\n'), "", sentence, look);
    return out.toString();
  }

  private static Table delays(Map<String, DelaysView> nodes) {
    Table table =
        new Table(
            List.of(
                "NODE",
                "IN THE LAST",
                "PAUSE",
                "GUARDS",
                "FLUSH",
                "ROUND TRIP",
                "SILENCE",
                "RENEWAL"));
    nodes.forEach((node, view) -> {
      List<Cell> cells =
          new ArrayList<>(List.of(Cell.of(node), Cell.of(Ages.text(view.spanMillis()))));
      for (Delay.Kind kind : COLUMNS) {
        cells.add(
            Cell.of(
                view.longest().stream()
                    .filter(each -> each.kind().equals(kind.word()))
                    .findFirst()
                    .map(each -> Ages.micros(each.micros()))
                    .orElse("-")));
      }
      table.row(cells);
    });
    return table;
  }

  private static List<Cell> lease(LeaseUse use) {
    String unanswered = Ages.micros(use.unansweredMicros());
    String limit = Ages.micros(use.limitMicros());
    return List.of(
        Cell.of(use.group()),
        use.lost()
            ? Cell.of("lost it: " + unanswered + " of " + limit, Ink.BAD)
            : Cell.of(unanswered + " of " + limit),
        Cell.of(use.node()),
        Cell.of(Ages.text(use.ageMillis()) + " ago"));
  }

  private static Cell verdict(ProfileVerdict verdict) {
    DelaysView.Longest delay = verdict.delay();
    Long limit = verdict.limitMicros();
    if (delay == null || limit == null) {
      return Cell.of("yes", Ink.GOOD);
    }
    String took = Ages.micros(delay.micros());
    String what =
        switch (Delay.Kind.named(delay.kind())) {
          case PAUSE -> verdict.node() + " paused for " + took;
          case GUARDS -> "the guards of " + verdict.node() + " were " + took + " late";
          case ROUND_TRIP ->
              "a round trip from " + verdict.node() + " to " + delay.about() + " took " + took;
          case SILENCE -> verdict.node() + " did not hear " + delay.about() + " for " + took;
          case RENEWAL -> "a renewal of " + delay.about() + " was " + took + " late";
          case FLUSH, LEASE -> delay.kind() + " on " + verdict.node() + " took " + took;
          case null -> delay.kind() + " on " + verdict.node() + " took " + took;
        };
    return Cell.of(
        "no: %s, %s ago; it allows %s"
            .formatted(what, Ages.text(delay.ageMillis()), Ages.micros(limit)));
  }
}
