package dev.koi.cli.render;

import dev.koi.cli.render.Table.Cell;
import dev.koi.wire.api.SimulationView;
import java.util.List;

/** {@code koi simulate}. */
public final class SimulationText {

  private SimulationText() {}

  public static String render(SimulationView view, Look look) {
    StringBuilder out = new StringBuilder();
    WhyText.paragraph(out, "", view.summary(), look);
    Table moves = new Table(List.of("GROUP", "FROM", "TO", "WHY")).foldingTheLast();
    for (SimulationView.Move move : view.moves()) {
      Cell nowhere = move.stays() ? Cell.of("(stays)") : Cell.of("(no master)", Ink.BAD);
      moves.row(
          List.of(
              Cell.of(move.group()),
              Cell.of(move.from() == null ? "-" : move.from()),
              move.to() == null ? nowhere : Cell.of(move.to(), Ink.GOOD),
              Cell.of(move.why())));
    }
    moves.appendAsSection(out, look);
    out.append('\n');
    view.impacts().forEach(impact -> WhyText.paragraph(out, "! ", impact.text() + ".", look));
    view.warnings().forEach(warning -> WhyText.paragraph(out, "! ", warning, look));
    return out.append("Nothing was changed.\n").toString();
  }
}
