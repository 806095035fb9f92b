package dev.koi.core.service;

import java.util.List;
import java.util.stream.Stream;

/** The client library for which a connection string is written. */
public enum DatabaseDriver {
  LIBPQ("libpq"),
  PQ("lib/pq"),
  JDBC("jdbc"),
  MARIADB("mariadb"),
  /** A URL without options, for libraries that refuse those of the others. */
  PLAIN("plain");

  private final String word;

  DatabaseDriver(String word) {
    this.word = word;
  }

  public String word() {
    return word;
  }

  public static List<String> words() {
    return Stream.of(values()).map(DatabaseDriver::word).toList();
  }

  /**
   * The driver with this name, in any case.
   *
   * @throws IllegalArgumentException if there is none
   */
  public static DatabaseDriver parse(String text) {
    return Stream.of(values())
        .filter(each -> each.word.equalsIgnoreCase(text))
        .findFirst()
        .orElseThrow(() ->
            new IllegalArgumentException(
                "expected one of " + String.join(", ", words()) + ", found '" + text + "'"));
  }
}
