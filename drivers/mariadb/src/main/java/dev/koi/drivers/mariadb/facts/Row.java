package dev.koi.drivers.mariadb.facts;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.kit.contract.Text;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** One row of an answer, by column name. NULL is the empty text. */
public record Row(Map<String, String> values) {

  /** Makes one row of an answer with a name and a value in each, as SHOW STATUS gives it. */
  public static Row ofPairs(List<Row> rows) {
    Map<String, String> values = new HashMap<>();
    rows.forEach(row -> values.put(row.text("Variable_name"), row.text("Value")));
    return new Row(values);
  }

  public String text(String column) {
    String value = values.get(column);
    if (value == null) {
      throw Failure.unparsable("an answer without " + column, values.keySet().toString());
    }
    return value;
  }

  public long number(String column) {
    return Text.number(column, text(column));
  }

  public boolean flag(String column) {
    return switch (text(column)) {
      case "1", "ON" -> true;
      case "0", "OFF" -> false;
      default -> throw Failure.unparsable(column, text(column));
    };
  }
}
