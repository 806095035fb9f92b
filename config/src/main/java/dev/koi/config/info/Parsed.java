package dev.koi.config.info;

import java.util.List;

/**
 * What could be read, and every mistake: a mistake does not hide the next one.
 *
 * @param warnings about text that is valid but probably not meant, such as typographic quotes
 * @param unterminated the files whose last line has no line end
 */
public record Parsed(
    List<Entry> entries, List<Mistake> mistakes, List<Mistake> warnings, List<String> unterminated) {

  public Parsed {
    entries = List.copyOf(entries);
    mistakes = List.copyOf(mistakes);
    warnings = List.copyOf(warnings);
    unterminated = List.copyOf(unterminated);
  }
}
