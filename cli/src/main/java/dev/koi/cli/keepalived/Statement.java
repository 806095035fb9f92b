package dev.koi.cli.keepalived;

import java.math.BigDecimal;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A keyword with its values, or an entry of a list such as {@code virtual_ipaddress}.
 *
 * @param text as written, for commands, which have their own quoting
 * @param subject what messages call it: its keyword, or for an entry that of its list
 * @param block null if no braces follow
 * @param lastLine that of the closing brace
 */
record Statement(
    Place place,
    String text,
    List<String> words,
    String subject,
    @Nullable List<Statement> block,
    int lastLine) {

  String keyword() {
    return words.getFirst();
  }

  List<Statement> children() {
    return block == null ? List.of() : block;
  }

  /** The statements in its block that have this keyword. */
  List<Statement> all(String keyword) {
    return children().stream().filter(child -> child.keyword().equals(keyword)).toList();
  }

  /** The one that counts if a keyword is repeated. */
  @Nullable Statement last(String keyword) {
    List<Statement> all = all(keyword);
    return all.isEmpty() ? null : all.getLast();
  }

  /** The one that counts for the few keywords whose repetitions keepalived ignores. */
  @Nullable Statement first(String keyword) {
    List<Statement> all = all(keyword);
    return all.isEmpty() ? null : all.getFirst();
  }

  boolean has(String keyword) {
    return last(keyword) != null;
  }

  /** The entries of all lists in its block that have this keyword. */
  List<Statement> entries(String keyword) {
    return all(keyword).stream().flatMap(list -> list.children().stream()).toList();
  }

  String word(int index) throws ImportException {
    if (index >= words.size() || words.get(index).isEmpty()) {
      throw error("a value is missing");
    }
    return words.get(index);
  }

  int number(int index, int min, int max) throws ImportException {
    String word = word(index).strip();
    if (!word.matches("[-+]?[0-9]{1,10}")
        || Long.parseLong(word) < min
        || Long.parseLong(word) > max) {
      throw error("expected a whole number from " + min + " to " + max);
    }
    return Integer.parseInt(word);
  }

  /** Its value, which is in seconds. */
  long millis() throws ImportException {
    if (!word(1).matches("[0-9]{1,7}(\\.[0-9]{0,6})?|\\.[0-9]{1,6}")) {
      throw error("expected a number of seconds");
    }
    return new BigDecimal(word(1)).movePointRight(3).longValue();
  }

  ImportException error(String cause) {
    return new ImportException(place, subject + ": " + cause);
  }
}
