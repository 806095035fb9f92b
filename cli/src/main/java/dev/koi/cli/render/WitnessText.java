package dev.koi.cli.render;

import dev.koi.cli.render.Table.Cell;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** {@code koi witness list}. */
public final class WitnessText {

  private WitnessText() {}

  public static String render(List<WitnessRow> rows) {
    if (rows.isEmpty()) {
      return "This witness has no clusters. Add one with `koi witness add NAME TOKEN`.\n";
    }
    Table table = new Table(List.of("CLUSTER", "WITNESS", "PORT", "VERDICT", "LEADER"));
    StringBuilder problems = new StringBuilder();
    for (WitnessRow row : rows) {
      table.row(
          List.of(
              cell(row.name()),
              cell(row.state().word()),
              cell(row.port()),
              cell(row.verdict() == null ? null : row.verdict().word()),
              cell(row.leader())));
      if (row.problem() != null) {
        String indented = Words.lines(row.problem()).replace("\n", "\n  ");
        problems.append(row.name()).append(": ").append(indented).append('\n');
      }
    }
    StringBuilder out = new StringBuilder();
    table.appendTo(out, Look.plain(Instant.now()).unlimited());
    return problems.isEmpty() ? out.toString() : out + "\n" + problems;
  }

  private static Cell cell(@Nullable Object value) {
    return Cell.of(Objects.requireNonNullElse(value, "-").toString());
  }
}
