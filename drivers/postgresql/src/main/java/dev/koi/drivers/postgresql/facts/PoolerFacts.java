package dev.koi.drivers.postgresql.facts;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.kit.contract.Text;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * What the console of a PgBouncer shows.
 *
 * @param paused whether the pooler is paused as a whole
 * @param sharesPort whether the next session may reach another process
 */
public record PoolerFacts(boolean paused, boolean sharesPort, List<Database> databases) {
  public static final String SEPARATOR = "\u001f";

  /**
   * An entry of its section {@code databases}.
   *
   * @param ours whether it leads to this server
   * @param session whether a client keeps its server connection, so that a pause would never end
   * @param keepsMinimum whether it has a {@code min_pool_size}
   * @param busy the pids of the server processes that work for a client now
   */
  public record Database(
      String name,
      boolean ours,
      boolean session,
      boolean keepsMinimum,
      boolean paused,
      List<String> busy) {}

  /**
   * An entry of the template's parameter {@code servers}.
   *
   * @param ours whether it leads to this server
   */
  public record Server(String host, boolean ours) {}

  /** A row of a SHOW command. The columns differ between versions. */
  public record Row(Map<String, String> fields) {

    /** Returns an empty text for a column that this version lacks. */
    public String get(String column) {
      return fields.getOrDefault(column, "");
    }

    public boolean is(String column, String value) {
      return get(column).equals(value);
    }
  }

  /** Parses a table whose first line has the names of the columns. */
  public static List<Row> rows(List<String> lines) {
    if (lines.isEmpty() || lines.getFirst().isEmpty()) {
      throw Failure.unparsable("the answer of PgBouncer", Text.ofLines(lines));
    }
    String[] columns = lines.getFirst().split(SEPARATOR, -1);
    return lines.stream().skip(1).map(line -> row(columns, line.split(SEPARATOR, -1))).toList();
  }

  private static Row row(String[] columns, String[] values) {
    Map<String, String> fields = new HashMap<>();
    for (int i = 0; i < Math.min(columns.length, values.length); i++) {
      fields.put(columns[i], values[i]);
    }
    return new Row(fields);
  }
}
