package dev.koi.drivers.postgresql.plan;

import dev.koi.drivers.kit.contract.Text;
import java.util.ArrayList;
import java.util.List;

/** Turns the text of a pg_hba.conf that no server has read yet into the rows of locked-out.sql. */
public final class HostRules {

  private static final String ADMITS_ALL = "host all all all - trust";
  private static final String ADMITS_NONE = "host all all all - reject";

  private HostRules() {}

  /**
   * A line for each rule for TCP: type, databases, users, address, mask or {@code -}, and method. A
   * line with quotes or another file may admit anyone, so that no client is wrongly named.
   */
  public static String rows(String file) {
    List<String> rows = new ArrayList<>();
    for (String line : Text.lines(file.replace("\r", "").replace("\\\n", ""))) {
      List<String> words = Text.words(Text.before(line, "#").replaceAll(",\\s+", ","));
      if (words.isEmpty() || words.getFirst().equals("local")) {
        continue;
      }
      boolean masked = words.size() > 5 && words.get(4).matches("[0-9a-fA-F]*[.:][0-9a-fA-F.:]*");
      int method = masked ? 5 : 4;
      if (words.size() <= method
          || !words.getFirst().startsWith("host")
          || words.subList(1, method).stream()
              .anyMatch(word -> Text.containsAny(word, "\"", "@"))) {
        rows.add(ADMITS_ALL);
      } else {
        String mask = masked ? words.get(4) : "-";
        rows.add(String.join(" ", words.subList(0, 4)) + " " + mask + " " + words.get(method));
      }
    }
    rows.add(ADMITS_NONE);
    return String.join("\n", rows);
  }
}
